// SPDX-License-Identifier: BSL-1.0
//
// Calls the functions of hearsay.h with any arguments. A model says what the sets and maps have to hold.
#include <hearsay.h>

#include <array>
#include <cstdint>
#include <initializer_list>
#include <limits>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tests/fuzz/fuzz.hpp"

namespace {

using fuzz::require;

class caller {
 public:
  explicit caller(std::string_view input) : in_(input) {
    require(hearsay_node_open(R"({"listen": "inproc://fuzz", "log": "watch", "stop_timeout_ms": 0})",
                              &node_) == HEARSAY_OK,
            "a node starts");
    for (hearsay_kind kind = 1; kind <= 6; ++kind)
      require(hearsay_open(node_, kind, "x", &objects_.at(static_cast<std::size_t>(kind))) == HEARSAY_OK,
              "it opens");
    require(hearsay_open(node_, HEARSAY_BYTES_MAP, "y", &objects_[bytes_map]) == HEARSAY_OK, "it opens");
  }
  caller(const caller&) = delete;
  caller& operator=(const caller&) = delete;
  ~caller() {
    hearsay_node_close(node_);
    for (hearsay_object* each : objects_) hearsay_close(each);
    hearsay_watch_close(watch_);
  }

  void run() {
    for (int step = 0; step < 100 && !in_.empty(); ++step) {
      kind_ = below(objects_.size());
      text_ = nullptr;
      const hearsay_status status = below(4) == 0 ? call_node() : call_object();
      require(status >= HEARSAY_OK && status < HEARSAY_NO_MEMORY, "no error is unexpected");
      require(status == HEARSAY_OK || (text_ == nullptr && *hearsay_error() != '\0'),
              "an error has a reason and no result");
      hearsay_free(text_);
      for (const hearsay_kind each : {HEARSAY_SET, HEARSAY_MAP, HEARSAY_EXPIRING_MAP})
        compare(static_cast<std::size_t>(each));
      compare(bytes_map);
    }
  }

 private:
  static constexpr std::size_t bytes_map = 7;  // its place among the objects

  /// Bytes, and a pointer and a size that may be wrong in ways that the library can see.
  struct argument {
    std::string bytes;
    std::size_t form;
    const char* data() const { return form == 0 ? nullptr : bytes.c_str(); }
    std::size_t size() const { return form == 1 ? HEARSAY_STRLEN : form == 2 ? SIZE_MAX - 1 : bytes.size(); }
    std::string meant() const { return form == 1 ? bytes.c_str() : bytes; }
  };

  std::size_t below(std::size_t bound) {
    if (in_.empty()) return bound - 1;
    const auto byte = static_cast<unsigned char>(in_.front());
    in_.remove_prefix(1);
    return byte % bound;
  }
  std::int64_t number() {
    using limits = std::numeric_limits<std::int64_t>;
    constexpr std::array<std::int64_t, 8> all{
        0, 0, 1, -1, 3, limits::max(), limits::min(), limits::max() - 1};
    return all.at(below(all.size()));
  }
  // None that ends during the run.
  std::int64_t ttl() { return below(2) == 0 ? 0 : number() / 4; }
  argument bytes(std::size_t most = 4) {
    const std::size_t size = below(most), form = below(32);
    argument made{std::string(in_.substr(0, size)), form};
    in_.remove_prefix(made.bytes.size());
    if (form == 3) made.bytes.resize(70'000, 'x');
    return made;
  }
  template <class T>
  T* maybe(T* pointer) {
    return below(16) == 0 ? nullptr : pointer;
  }

  hearsay_status call_node() {
    hearsay_node* const node = maybe(node_);
    const std::size_t which = below(16);
    const argument given = bytes(200);
    const std::string text = given.bytes.c_str();
    hearsay_node* other = nullptr;
    hearsay_object* opened = nullptr;
    switch (which) {
      case 0:  // The last option is unknown, so no socket is opened.
        require(hearsay_node_open(('{' + text + R"(, "\udbff\udfff": 0})").c_str(), maybe(&other)) ==
                    HEARSAY_INVALID,
                "it is refused");
        return HEARSAY_INVALID;
      case 1:
        return hearsay_node_info(node, given.data(), maybe(&text_));
      case 2:
        return hearsay_node_info(
            node, std::array{"self", "members", "objects", "health", "stats", "worker"}.at(below(6)), &text_);
      case 3:
        return hearsay_node_add_peer(node, maybe(('x' + text).c_str()));
      case 4:
        return hearsay_node_set_tags(node, given.data());
      case 5:
        return hearsay_node_erase(node, text == "x" ? "" : given.data());
      case 6:
        return hearsay_node_sync(node, static_cast<std::size_t>(number()), 0);
      case 7:
        return hearsay_node_catch_up(node, number(), 0);
      case 8:
        return (below(2) == 0 ? hearsay_node_export : hearsay_node_import)(
            node, maybe(("/dev/null/" + text).c_str()));
      case 9: {
        const hearsay_status status =
            hearsay_open(node, static_cast<hearsay_kind>(number()), given.data(), maybe(&opened));
        hearsay_close(opened);
        return status;
      }
      case 10:
        hearsay_watch_close(std::exchange(watch_, nullptr));
        return hearsay_watch_object(objects_.at(kind_), maybe(&watch_));
      case 11:
        hearsay_watch_close(std::exchange(watch_, nullptr));
        return (below(2) == 0 ? hearsay_watch_events : hearsay_watch_log)(node, maybe(&watch_));
      case 12:
        require((hearsay_watch_fd(watch_) < 0) == (watch_ == nullptr), "a watch has a descriptor");
        return hearsay_watch_next(watch_, 0, maybe(&text_));
      case 13:
        hearsay_watch_stop(watch_);
        return hearsay_new_secret(maybe(&text_));
      case 14:
        return text.empty() ? hearsay_node_set_online(node, 1) : call_structured(text);
      default:
        if (below(4) != 0) return hearsay_node_leave(nullptr);
        hearsay_node_stop(node);
        return HEARSAY_OK;
    }
  }

  /// Puts together operations and questions of which most are nearly right.
  hearsay_status call_structured(const std::string& text) {
    const auto any = [&](std::initializer_list<const char*> all) {
      return std::string(all.begin()[below(all.size())]);
    };
    hearsay_object* object = nullptr;
    const bool is_tree = below(2) == 0, asks = below(4) == 0;
    if (const auto status = hearsay_open(node_, is_tree ? HEARSAY_TREE : HEARSAY_DOCUMENT, "x", &object))
      return status;
    const std::string path =
        R"(,"path":")" + any({"", "/a", "/a/0", "/a/-", "/a/b/c", "/~@1", text.c_str()}) + '"';
    const std::string value = R"(,"value":)" + any({"[1,{}]", R"("a","as":{"":"text"})",
                                                    R"([2],"as":{"/0":"counter"})", text.c_str()});
    const std::string parent = R"(,"parent":")" + any({"root", "trash", "0000000000000001:1"}) + '"';
    const std::string members =
        asks ? R"("ask":")" + any({"value", "kind", "keys", "size", "conflicts", "children"}) + '"' +
                   (is_tree ? R"(,"item":"root")" : path)
        : is_tree
            ? any({(R"("do":"insert")" + parent + value).c_str(), R"("do":"empty_trash")",
                   R"("do":"erase","item":"root")"})
            : any({(R"("do":"set")" + path + value).c_str(), (R"("do":"insert")" + path + value).c_str(),
                   (R"("do":"erase")" + path).c_str(), (R"("do":"add","by":-1)" + path).c_str(),
                   (R"("do":"splice","count":0,"text":"x")" + path).c_str(),
                   (R"("do":"patch","patch":[{"op":"move","from":"/a/0")" + path + "}]").c_str()});
    const auto status =
        (asks ? hearsay_query : hearsay_apply)(object, maybe(('{' + members + '}').c_str()), maybe(&text_));
    if (!asks) {
      (is_tree ? hearsay_document_insert : hearsay_document_set)(object, maybe("/a"), HEARSAY_STRLEN,
                                                                 maybe(text.c_str()));
    }
    hearsay_close(object);
    return status;
  }

  hearsay_status call_object() {
    hearsay_object* const object = objects_.at(kind_);
    auto& model = models_.at(kind_);
    const std::size_t which = below(20);
    const argument key = bytes(), value = bytes();
    const auto then = [](hearsay_status status, const auto& follow) {
      if (status == HEARSAY_OK) follow();
      return status;
    };
    const auto matches = [&] {
      require(std::string(text_, size_) == model.at(key.meant()), "a read finds the value");
    };
    switch (which) {
      case 0:
        return hearsay_to_json(object, maybe(&text_));
      case 1:
        return hearsay_counter_add(object, number(), maybe(&total_));
      case 2:
        return hearsay_counter_get(object, maybe(&total_));
      case 3:
        return hearsay_counters_add(object, key.data(), key.size(), number(), number(), maybe(&total_));
      case 4:
        return hearsay_counters_get(object, key.data(), key.size(), maybe(&total_));
      case 5:
        return then(hearsay_set_add(object, key.data(), key.size()), [&] { model[key.meant()]; });
      case 6:
        return then(hearsay_map_put(object, key.data(), key.size(), value.data(), value.size(), ttl()),
                    [&] { model[key.meant()] = value.meant(); });
      case 7:
        return then(hearsay_map_get(object, key.data(), key.size(), maybe(&text_), &size_), matches);
      case 8:
        return then(hearsay_map_take(object, key.data(), key.size(), maybe(&text_), &size_), [&] {
          matches();
          model.erase(key.meant());
        });
      case 9: {
        const std::array<std::array<argument, 2>, 2> pairs{{{key, value}, {bytes(), bytes()}}};
        std::vector<hearsay_entry> all;
        for (const auto& [k, v] : pairs) all.push_back({k.data(), k.size(), v.data(), v.size(), 0});
        const std::size_t count = below(8) == 0 ? SIZE_MAX : all.size();
        return then(hearsay_write_all(object, maybe(all.data()), count, ttl()), [&] {
          for (const auto& [k, v] : pairs) {
            model[k.meant()] = kind_ == HEARSAY_SET ? "" : v.meant();
            if (v.data() == nullptr) model.erase(k.meant());
          }
        });
      }
      case 10:
        return hearsay_size(object, maybe(&size_));
      case 11:
        return hearsay_contains(object, key.data(), key.size());
      case 12:
        return then(hearsay_remove(object, key.data(), key.size()), [&] { model.erase(key.meant()); });
      case 13:
        return then(hearsay_clear(object), [&] { model.clear(); });
      case 14:
        return hearsay_text_get(object, number(), number(), maybe(&text_), maybe(&size_));
      case 16:
        return hearsay_map_ttl(object, key.data(), key.size(), maybe(&total_));
      case 17:
        return hearsay_map_touch(object, key.data(), key.size(), ttl());
      case 18:
        return then(hearsay_map_trim(object, 0, static_cast<std::size_t>(number()), maybe(&size_)),
                    [&] { model.clear(); });
      case 19:
        return read_damaged_pieces();
      default:
        return hearsay_text_splice(object, number(), number(), value.data(), value.size());
    }
  }

  /// Another program can write any entries into a map of bytes.
  hearsay_status read_damaged_pieces() {
    hearsay_object *raw = nullptr, *whole = nullptr;
    hearsay_open(node_, HEARSAY_EXPIRING_MAP, "z", &raw);
    hearsay_open(node_, HEARSAY_BYTES_MAP, "z", &whole);
    const std::string tag = "0123456789abcdef",
                      head = "\xffpieces " + tag.substr(below(2)) + ' ' + bytes(24).bytes,
                      piece = tag.substr(below(2)) + bytes().bytes;
    hearsay_map_put(raw, "k", 1, head.data(), head.size(), 0);
    hearsay_map_put(raw, below(2) == 0 ? "\3770 k" : "\3771 k", 4, piece.data(), piece.size(), 0);
    const hearsay_status status = hearsay_map_get(whole, "k", 1, &text_, &size_);
    hearsay_entry* versions = nullptr;
    std::size_t count = 0;
    if (hearsay_map_versions(whole, "k", 1, &versions, &count) == HEARSAY_OK)
      require(hearsay_map_put_if(whole, "k", 1, head.data(), head.size(), 0, versions, count) !=
                  HEARSAY_NOT_FOUND,
              "the versions stay");
    hearsay_free(versions);
    hearsay_map_evict(whole, SIZE_MAX, 300, nullptr);
    hearsay_close(raw);
    hearsay_close(whole);
    return status;
  }

  void compare(std::size_t kind) {
    hearsay_entry* all = nullptr;
    std::size_t count = 0;
    require(hearsay_entries(objects_.at(kind), &all, &count) == HEARSAY_OK, "entries can be read");
    require(count == models_.at(kind).size(), "the object has as many entries as its model");
    const hearsay_entry* each = all;
    for (const auto& [key, value] : models_.at(kind)) {
      require(std::string_view(each->key, each->key_size) == key &&
                  std::string_view(each->value, each->value_size) == value,
              "the object equals its model");
      ++each;
    }
    hearsay_free(all);
  }

  std::string_view in_;
  hearsay_node* node_ = nullptr;
  std::array<hearsay_object*, 8> objects_{};  // by kind; the first is null
  std::array<std::map<std::string, std::string>, 8> models_;
  hearsay_watch* watch_ = nullptr;
  std::size_t kind_ = 0, size_ = 0;
  std::int64_t total_ = 0;
  char* text_ = nullptr;
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  caller({reinterpret_cast<const char*>(data), size}).run();
  return 0;
}
