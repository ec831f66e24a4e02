// SPDX-License-Identifier: BSL-1.0
//
// The functions of hearsay.h for objects. They use the typed handles, since JSON would cost more than the
// work.
#include <fmt/format.h>

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "border.hpp"
#include "handles.hpp"
#include "transport/dynamic/carry_out.hpp"
#include "transport/dynamic/document_operations.hpp"
#include "transport/dynamic/structured.hpp"

namespace hearsay::c {
namespace {

using dynamic::operation;

/// The types for which a function exists.
template <class... T>
struct one_of {
  template <class U>
  static constexpr bool has = (std::same_as<U, T> || ...);
};
using maps = one_of<common::map, common::expiring_map>;
using sets_and_maps = one_of<common::set, common::map, common::expiring_map>;
using keyed = one_of<common::counters, common::set, common::map, common::expiring_map>;
using structured = one_of<document, tree<document>>;
using sized = one_of<common::counters, common::set, common::map, common::expiring_map, common::text>;

[[noreturn]] void refuse_kind(const any_object& object, std::string_view what) {
  throw failure(HEARSAY_WRONG_KIND,
                fmt::format("'{}' has the kind {}, which {}", object.name(), to_string(object.type()), what));
}

template <class Kinds, class Use>
void with_handle(any_object& object, const Use& use) {
  object.visit([&]<class T>(shared<T>& typed) {
    if constexpr (Kinds::template has<T>) {
      use(typed);
    } else {
      refuse_kind(object, "this function is not for");
    }
  });
}

/// Calls `look(state)` under the lock of the object.
template <class Kinds, class Look>
void read(hearsay_object* handle, const Look& look) {
  required(handle, "object")->state->require_own_process();
  with_handle<Kinds>(handle->object, [&](const auto& typed) {
    typed.read([&](const auto& state) { return look(state), 0; });
  });
}

constinit thread_local bool reads_wait = true;  // see `hearsay_let_reads_wait`

/// The same for a short function, which need not wait for a long one.
template <class Kinds, class Look>
void peek(hearsay_object* handle, const Look& look) {
  required(handle, "object")->state->require_own_process();
  with_handle<Kinds>(handle->object, [&](const auto& typed) {
    if (reads_wait) return detail::handle_access::peek(typed, look);
    if (!detail::handle_access::try_peek(typed, look))
      throw failure(HEARSAY_TIMEOUT, "another thread is using the object");
  });
}

/// Calls `change(state, me)` as one update.
template <class Kinds, class Change>
void update(hearsay_object* handle, const Change& change) {
  const node_state& node = *required(handle, "object")->state;
  node.require_own_process();
  with_handle<Kinds>(handle->object, [&](auto& typed) {
    typed.update([&](auto& state, replica& me) {
      node.require_running();  // under the lock; see `end_writes`
      change(state, me);
    });
  });
}

hearsay_status found_if(bool found) {
  return found ? hearsay_status{HEARSAY_OK} : failed(HEARSAY_NOT_FOUND, "the key or element is not there");
}

/// Calls `work`, for which a path or an item that is not there is no fault of the caller.
template <class Work>
void with_paths(const Work& work) {
  try {
    work();
  } catch (const std::out_of_range& error) {
    throw failure(HEARSAY_NOT_FOUND, error.what());
  }
}

/// Calls `write(state, me, path, value)` as one update of a document.
template <class Write>
hearsay_status write_at(hearsay_object* handle, const char* path, std::size_t path_size, const char* value,
                        const Write& write) {
  return guarded([&] {
    const json_path at{std::string(bytes_of(path, path_size, "path"))};
    const json parsed = parse_value(value);
    update<one_of<document>>(
        handle, [&](document& state, replica& me) { with_paths([&] { write(state, me, at, parsed); }); });
  });
}

std::optional<std::chrono::milliseconds> lifetime_of(hearsay_object* handle, std::int64_t ttl_ms) {
  if (ttl_ms == 0) return std::nullopt;
  if (ttl_ms < 0) throw std::invalid_argument(fmt::format("a TTL cannot be negative, but is {} ms", ttl_ms));
  const any_object& object = required(handle, "object")->object;
  if (object.type() != kind::counters && object.type() != kind::expiring_map)
    refuse_kind(object, "has no TTLs: open an expiring map");
  return std::chrono::milliseconds(ttl_ms);
}

const std::string& value_of(const std::string& entry) { return entry; }
const std::string& value_of(const lww_field_contents<std::string>& entry) { return *entry.get(); }

void hand_out(std::string_view bytes, char** data, std::size_t* size) {
  *data = copy_of(bytes);
  if (size != nullptr) *size = bytes.size();
}

/// Entries that refer to the state.
template <class T>
std::vector<hearsay_entry> entries_of(const T& state) {
  std::vector<hearsay_entry> all;
  all.reserve(state.size());
  for (const auto& each : state) {
    if constexpr (std::same_as<T, common::set>) {
      all.push_back({each.data(), each.size(), "", 0, 0});
    } else if constexpr (std::same_as<T, common::counters>) {
      all.push_back({each.first.data(), each.first.size(), "", 0, each.second});
    } else {
      const std::string& value = value_of(each.second);
      all.push_back({each.first.data(), each.first.size(), value.data(), value.size(), 0});
    }
  }
  return all;
}

/// Copies entries and their bytes into one block for `hearsay_free`.
hearsay_entry* packed(const std::vector<hearsay_entry>& all) {
  std::size_t size = 0;
  for (const hearsay_entry& each : all) size += sizeof each + each.key_size + each.value_size + 2;
  auto* const made = static_cast<hearsay_entry*>(allocate(size));
  char* end = reinterpret_cast<char*>(std::ranges::copy(all, made).out);
  const auto move_in = [&](const char*& bytes, std::size_t count) {
    end = std::copy_n(std::exchange(bytes, end), count + 1, end);  // with the zero of the string
  };
  for (hearsay_entry& each : std::span(made, all.size())) {
    move_in(each.key, each.key_size);
    move_in(each.value, each.value_size);
  }
  return made;
}

/// The position and the size of a slice, by the rules of Python.
std::pair<std::size_t, std::size_t> slice_of(std::size_t characters, std::int64_t begin, std::int64_t end) {
  const auto size = static_cast<std::int64_t>(characters);
  const auto within = [&](std::int64_t at) {
    return std::clamp<std::int64_t>(at < 0 ? at + size : at, 0, size);
  };
  return {within(begin), std::max(within(begin), within(end)) - within(begin)};
}

}  // namespace
}  // namespace hearsay::c

using namespace hearsay::c;
namespace common = hearsay::common;

void hearsay_let_reads_wait(int32_t wait) { reads_wait = wait != 0; }

hearsay_status hearsay_open(hearsay_node* node, hearsay_kind kind, const char* name,
                            hearsay_object** object) {
  reset(object);
  return guarded([&] {
    required(object, "object");
    required(node, "node")->state->require_own_process();
    if (kind < 1 || std::cmp_greater(kind, hearsay::all_kinds.size()))
      throw std::invalid_argument(fmt::format("there is no kind with the number {}", kind));
    const hearsay::kind type = hearsay::all_kinds[static_cast<std::size_t>(kind - 1)];
    auto opened = std::make_unique<hearsay_object>(
        hearsay_object{node->state, hearsay::any_object(*node->node, type, required(name, "name"))});
    node->state->add_object(opened->object);
    *object = opened.release();
  });
}

void hearsay_close(hearsay_object* object) {
  if (object == nullptr || object->state->inherited()) return;
  object->state->remove_object(object->object);
  delete object;
}

hearsay_status hearsay_to_json(hearsay_object* object, char** json) {
  reset(json);
  return guarded([&] {
    required(json, "json");
    required(object, "object")->state->require_own_process();
    *json = text_of(object->object.value());
  });
}

hearsay_status hearsay_counter_add(hearsay_object* counter, int64_t amount, int64_t* total) {
  reset(total);
  return guarded([&] {
    update<one_of<common::counter>>(counter, [&](common::counter& state, hearsay::replica& me) {
      const std::int64_t before = total != nullptr ? state.value() : 0;  // may throw, so it comes first
      carry_out(state, me, operation{.by = amount});
      if (total != nullptr) *total = before + amount;
    });
  });
}

hearsay_status hearsay_counter_get(hearsay_object* counter, int64_t* total) {
  reset(total);
  return guarded([&] {
    required(total, "total");
    peek<one_of<common::counter>>(counter, [&](const common::counter& state) { *total = state.value(); });
  });
}

hearsay_status hearsay_counters_add(hearsay_object* counters, const char* key, size_t key_size,
                                    int64_t amount, int64_t ttl_ms, int64_t* total) {
  reset(total);
  return guarded([&] {
    const operation wanted{
        .key = bytes_of(key, key_size, "key"), .by = amount, .lifetime = lifetime_of(counters, ttl_ms)};
    update<one_of<common::counters>>(counters, [&](common::counters& state, hearsay::replica& me) {
      const std::int64_t before = total != nullptr ? state.value(wanted.key) : 0;
      carry_out(state, me, wanted);
      if (total != nullptr) *total = before + amount;
    });
  });
}

hearsay_status hearsay_counters_get(hearsay_object* counters, const char* key, size_t key_size,
                                    int64_t* total) {
  reset(total);
  return guarded([&] {
    required(total, "total");
    const std::string_view wanted = bytes_of(key, key_size, "key");
    std::optional<std::int64_t> found;
    peek<one_of<common::counters>>(counters,
                                   [&](const common::counters& state) { found = state.get(wanted); });
    *total = found.value_or(0);
    return found_if(found.has_value());
  });
}

hearsay_status hearsay_set_add(hearsay_object* set, const char* element, size_t element_size) {
  return guarded([&] {
    const operation wanted{.key = bytes_of(element, element_size, "element")};
    update<one_of<common::set>>(set,
                                [&](auto& state, hearsay::replica& me) { carry_out(state, me, wanted); });
  });
}

hearsay_status hearsay_map_put(hearsay_object* map, const char* key, size_t key_size, const char* value,
                               size_t value_size, int64_t ttl_ms) {
  return guarded([&] {
    const operation wanted{.key = bytes_of(key, key_size, "key"),
                           .value = bytes_of(value, value_size, "value"),
                           .lifetime = lifetime_of(map, ttl_ms)};
    update<maps>(map, [&](auto& state, hearsay::replica& me) { carry_out(state, me, wanted); });
  });
}

hearsay_status hearsay_map_get(hearsay_object* map, const char* key, size_t key_size, char** value,
                               size_t* value_size) {
  reset(value, value_size);
  return guarded([&] {
    required(value, "value");
    const std::string_view wanted = bytes_of(key, key_size, "key");
    peek<maps>(map, [&](const auto& state) {
      if (const auto* const found = state.get(wanted)) hand_out(value_of(*found), value, value_size);
    });
    return found_if(*value != nullptr);
  });
}

hearsay_status hearsay_map_take(hearsay_object* map, const char* key, size_t key_size, char** value,
                                size_t* value_size) {
  reset(value, value_size);
  return guarded([&] {
    required(value, "value");
    const operation wanted{.key = bytes_of(key, key_size, "key"), .removes = true};
    std::unique_ptr<char, void (*)(void*)> taken(nullptr, hearsay_free);
    std::size_t size = 0;
    update<maps>(map, [&](auto& state, hearsay::replica& me) {
      const auto* const found = state.get(wanted.key);
      if (found == nullptr) return;
      taken.reset(copy_of(value_of(*found)));
      size = value_of(*found).size();
      carry_out(state, me, wanted);
    });
    *value = taken.release();
    if (value_size != nullptr) *value_size = size;
    return found_if(*value != nullptr);
  });
}

hearsay_status hearsay_map_get_or_put(hearsay_object* map, const char* key, size_t key_size,
                                      const char* fresh, size_t fresh_size, int64_t ttl_ms, char** value,
                                      size_t* value_size) {
  reset(value, value_size);
  return guarded([&] {
    required(value, "value");
    const operation wanted{.key = bytes_of(key, key_size, "key"),
                           .value = bytes_of(fresh, fresh_size, "fresh"),
                           .lifetime = lifetime_of(map, ttl_ms)};
    std::unique_ptr<char, void (*)(void*)> copy(nullptr, hearsay_free);
    std::size_t size = 0;
    update<maps>(map, [&](auto& state, hearsay::replica& me) {
      const auto* const found = state.get(wanted.key);
      const std::string_view stays = found != nullptr ? std::string_view(value_of(*found)) : wanted.value;
      copy.reset(copy_of(stays));
      size = stays.size();
      if (found == nullptr) carry_out(state, me, wanted);
    });
    *value = copy.release();
    if (value_size != nullptr) *value_size = size;
  });
}

hearsay_status hearsay_set_toggle(hearsay_object* set, const hearsay_entry* entries, size_t count) {
  return guarded([&] {
    std::vector<std::string_view> all;
    for (const hearsay_entry& each : std::span(count != 0 ? required(entries, "entries") : entries, count))
      all.push_back(bytes_of(each.key, each.key_size, "key"));
    update<one_of<common::set>>(set, [&](common::set& state, hearsay::replica& me) {
      for (const std::string_view each : all) require_sendable(state, std::string(each));
      for (const std::string_view each : all)
        carry_out(state, me, operation{.key = each, .removes = state.contains(each)});
    });
  });
}

hearsay_status hearsay_write_all(hearsay_object* object, const hearsay_entry* entries, size_t count,
                                 int64_t ttl_ms) {
  return guarded([&] {
    const auto lifetime = lifetime_of(object, ttl_ms);
    std::vector<operation> all;
    all.reserve(count);
    for (const hearsay_entry& each : std::span(count != 0 ? required(entries, "entries") : entries, count)) {
      all.push_back({.key = bytes_of(each.key, each.key_size, "key"),
                     .removes = each.value == nullptr,
                     .value = each.value != nullptr ? bytes_of(each.value, each.value_size, "value") : "",
                     .lifetime = lifetime});
    }
    update<sets_and_maps>(object, [&](auto& state, hearsay::replica& me) {
      for (const operation& each : all) {  // a mutator that throws would leave the entries before it
        if (!each.removes) require_sendable(state, std::string(each.key), std::string(each.value));
      }
      for (const operation& each : all) {
        if (!each.removes || state.contains(each.key)) carry_out(state, me, each);
      }
    });
  });
}

hearsay_status hearsay_size(hearsay_object* object, size_t* size) {
  reset(size);
  return guarded([&] {
    required(size, "size");
    peek<sized>(object, [&]<class T>(const T& state) {
      if constexpr (std::same_as<T, common::text>) {
        *size = state->text.size();
      } else {
        *size = state.size();
      }
    });
  });
}

hearsay_status hearsay_contains(hearsay_object* object, const char* key, size_t key_size) {
  return guarded([&] {
    const std::string_view wanted = bytes_of(key, key_size, "key");
    bool found = false;
    peek<keyed>(object, [&](const auto& state) { found = state.contains(wanted); });
    return found_if(found);
  });
}

hearsay_status hearsay_remove(hearsay_object* object, const char* key, size_t key_size) {
  return guarded([&] {
    const operation wanted{.key = bytes_of(key, key_size, "key"), .removes = true};
    bool found = false;
    update<keyed>(object, [&](auto& state, hearsay::replica& me) {
      found = state.contains(wanted.key);
      if (found) carry_out(state, me, wanted);
    });
    return found_if(found);
  });
}

hearsay_status hearsay_clear(hearsay_object* object) {
  return guarded([&] {
    update<keyed>(object, []<class T>(T& state, hearsay::replica& me) {
      if constexpr (std::same_as<T, common::map>) {
        std::vector<std::string> keys;
        for (const auto& each : state) keys.push_back(each.first);
        for (const std::string& key : keys) state.erase(me, key);
      } else {
        state.clear(me);
      }
    });
  });
}

hearsay_status hearsay_entries(hearsay_object* object, hearsay_entry** entries, size_t* count) {
  reset(entries, count);
  return guarded([&] {
    required(entries, "entries");
    required(count, "count");
    read<keyed>(object, [&](const auto& state) {
      const std::vector<hearsay_entry> all = entries_of(state);
      *entries = packed(all);
      *count = all.size();
    });
    std::ranges::sort(std::span(*entries, *count), {},
                      [](const hearsay_entry& each) { return std::string_view(each.key, each.key_size); });
  });
}

hearsay_status hearsay_text_get(hearsay_object* text, int64_t begin, int64_t end, char** characters,
                                size_t* size) {
  reset(characters, size);
  return guarded([&] {
    required(characters, "characters");
    read<one_of<common::text>>(text, [&](const common::text& state) {
      const auto [at, count] = slice_of(state->text.size(), begin, end);
      hand_out(state->text.substr(at, count), characters, size);
    });
  });
}

hearsay_status hearsay_text_splice(hearsay_object* text, int64_t begin, int64_t end, const char* characters,
                                   size_t size) {
  return guarded([&] {
    const std::string_view inserted = bytes_of(characters, size, "characters");
    update<one_of<common::text>>(text, [&](common::text& state, hearsay::replica& me) {
      const auto [at, count] = slice_of(state->text.size(), begin, end);
      carry_out(state, me, operation{.value = inserted, .at = at, .count = count});
    });
  });
}

hearsay_status hearsay_apply(hearsay_object* object, const char* operation, char** outcome) {
  reset(outcome);
  return guarded([&] {
    const json wanted = parse_object(operation, "members of the operation");
    hearsay::any_object::outcome result;
    update<structured>(object, [&](auto& state, hearsay::replica& me) {
      with_paths([&] { result = hearsay::dynamic::carry_out(state, me, wanted); });
    });
    if (outcome == nullptr) return;
    *outcome = !result.value.is_null()
                   ? text_of({{"existed", result.existed}, {"value", std::move(result.value)}})
                   : hearsay::c::copy_of(result.existed ? R"({"existed":true,"value":null})"
                                                        : R"({"existed":false,"value":null})");
  });
}

hearsay_status hearsay_document_set(hearsay_object* document, const char* path, size_t path_size,
                                    const char* value) {
  return write_at(document, path, path_size, value, [](auto& state, auto& me, auto& at, const json& parsed) {
    json spare;
    state.set(me, at, hearsay::dynamic::keeping_kind(state, at, parsed, spare));
  });
}

hearsay_status hearsay_document_insert(hearsay_object* document, const char* path, size_t path_size,
                                       const char* value) {
  return write_at(document, path, path_size, value,
                  [](auto& state, auto& me, auto& at, const json& parsed) { state.insert(me, at, parsed); });
}

hearsay_status hearsay_query(hearsay_object* object, const char* question, char** answer) {
  reset(answer);
  return guarded([&] {
    required(answer, "answer");
    const json wanted = parse_object(question, "members of the question");
    json found;
    read<structured>(object, [&](const auto& state) {
      with_paths([&] { found = hearsay::dynamic::answer(state, wanted); });
    });
    *answer = text_of(found);
  });
}
