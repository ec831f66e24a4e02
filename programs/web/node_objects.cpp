// SPDX-License-Identifier: BSL-1.0
#include "node_objects.hpp"

#include <stdexcept>
#include <vector>

#include "open_text.hpp"
#include "person.hpp"
#include "shared_document.hpp"

namespace web {
namespace {

text_access access_to(hearsay::shared<hearsay::text> text, std::size_t most) {
  return {[text](const auto& look) { text.read(look); },
          [text](const person&, const auto& change) mutable { text.update(change); }, most};
}

text_access access_to(hearsay::shared<document> both, std::size_t most) {
  return {
      .read = [both](const auto& look) { both.read([&](const document& now) { look(now->text); }); },
      .update =
          [both](const person&, const auto& change) mutable {
            both.update([&](document& now, hearsay::replica& me) {
              now.update(&document_fields::text, [&](hearsay::text& text) { change(text, me); });
            });
          },
      .most = most,
      .read_marks = [both](const auto& look) { both.read([&](const document& now) { look(now->marks); }); },
      .update_marks =
          [both](const auto& change) mutable {
            both.update([&](document& now, hearsay::replica& me) {
              now.update(&document_fields::marks,
                         [&](hearsay::marks& marks) { change(marks, now->text, me); });
            });
          }};
}

/// A text that is an object of the node.
class shared_text : public open_text {
 public:
  template <class T>
  shared_text(hearsay::shared<T> text, std::size_t most) : open_text(access_to(text, most)) {
    changes_ = text.on_change([this](const T&) { refresh(); }, {.local = true});
  }

 private:
  hearsay::subscription changes_;
};

/// An object of any other kind. A counter has the one key "value".
class shared_values : public written_values {
 public:
  explicit shared_values(hearsay::any_object of) : of_(std::move(of)) {
    // The listener's first call may come after a page has begun to follow, which would see an empty object.
    for (const std::string& key : first_keys()) show_key(key);
    changes_ = of_.watch([this](const json& news) {
      if (news.at("all")) {
        for (const std::string& key : keys()) show_key(key);
      }
      for (const auto& each : news.at("values").items()) show_key(each.key());
    });
  }

  json ask(page&, const json& request) override {
    json operation = request;
    for (const char* const of_request : {"page", "id", "object", "kind"}) operation.erase(of_request);
    of_.apply(operation);
    return show_key(operation.value("key", "value"));
  }

 private:
  std::vector<std::string> first_keys() const {
    const auto keys_of = [](const auto& map) {
      std::vector<std::string> all;
      for (const auto& [key, value] : map) all.push_back(key);
      return all;
    };
    if (of_.type() == hearsay::kind::counter) return {"value"};
    if (of_.type() == hearsay::kind::set) return of_.value();
    if (of_.type() == hearsay::kind::counters)
      return of_.as<hearsay::common::counters>().read(keys_of);  // `value` may overflow
    return keys_of(of_.value().get<json::object_t>());
  }

  json show_key(const std::string& key) {
    return show_current(key, [&] {
      try {
        return of_.at(key);
      } catch (const std::overflow_error&) {
        if (of_.type() != hearsay::kind::counter) return json();
        return of_.as<hearsay::common::counter>().read([](const auto& count) { return shown(count); });
      }
    });
  }

  hearsay::any_object of_;
  hearsay::subscription changes_;  // the first to be destroyed
};

}  // namespace

std::shared_ptr<object> for_pages(hearsay::any_object of, std::size_t most) {
  if (of.type() == hearsay::kind::text) return std::make_shared<shared_text>(of.as<document>(), most);
  if (of.type() == hearsay::kind::document) return std::make_shared<shared_document>(of);
  if (of.type() == hearsay::kind::tree)
    throw std::invalid_argument(
        fmt::format("'{}' is a tree, and pages cannot open trees; use a document", of.name()));
  return std::make_shared<shared_values>(std::move(of));
}

std::shared_ptr<object> for_pages(hearsay::shared<hearsay::text> text, std::size_t most) {
  return std::make_shared<shared_text>(std::move(text), most);
}

}  // namespace web
