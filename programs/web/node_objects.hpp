// SPDX-License-Identifier: BSL-1.0
//
// Objects of a node, as objects that pages follow.
#pragma once

#include <algorithm>
#include <cstddef>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include <hearsay/common.hpp>
#include <hearsay/dynamic.hpp>
#include <hearsay/node.hpp>

#include "object.hpp"

namespace web {

using document_fields = hearsay::common::text_fields;
/// A text that pages can mark.
using document = hearsay::common::text;

/// `most` is the number of characters that pages can type into a text.
std::shared_ptr<object> for_pages(hearsay::any_object of, std::size_t most);
std::shared_ptr<object> for_pages(hearsay::shared<hearsay::text> text, std::size_t most);

/// Values that pages can write. The answer to a write tells from which version on a page sees it.
class written_values : public values {
 protected:
  /// Shows the value that `read()` returns now, and returns the answer to a write. The value in the news of a
  /// listener may be older than that of an answer, and would make a page forget its write for a moment.
  json show_current(const std::string& key, const auto& read) {
    const std::lock_guard lock(showing_);
    json value = read();
    set(key, value);
    return {{"seen", version()}, {"value", std::move(value)}};
  }

 private:
  std::mutex showing_;
};

/// A map whose values are converted from and to JSON. Pages can set and remove keys.
template <class V>
class shared_map : public written_values {
  using map = hearsay::lww_map<std::string, V>;

 public:
  explicit shared_map(hearsay::shared<map> of) : of_(std::move(of)) {
    changes_ = of_.watch([this](const hearsay::news<map>& news) {
      for (const auto& each : news.entries) show_key(each.key);
      if (news.again) std::ranges::for_each(keys(), [&](const std::string& key) { show_key(key); });
    });
  }

  json ask(page&, const json& request) override {
    const std::string key = request.at("key");
    const json& value = request.at("value");
    std::optional<V> wanted;
    if (!value.is_null()) wanted = exactly<V>(value);
    of_.update(
        [&](map& all, hearsay::replica& me) { wanted ? all.put(me, key, *wanted) : all.erase(me, key); });
    return show_key(key);
  }

 private:
  json show_key(const std::string& key) {
    return show_current(key, [&] {
      return of_.read([&](const map& all) { return all.contains(key) ? json(*all.get(key)) : json(); });
    });
  }

  hearsay::shared<map> of_;
  hearsay::subscription changes_;  // the first to be destroyed
};

}  // namespace web
