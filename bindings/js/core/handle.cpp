// SPDX-License-Identifier: BSL-1.0
#include "handle.hpp"

#include <hearsay/wire.hpp>

#include "document_handle.hpp"
#include "inner_text_handle.hpp"
#include "text_handle.hpp"

namespace hearsay {

// See `detail::merge_and_tell`. `absorb` would build a stored text a second time, only to report that it is
// new.
bool merge_news(common::text& state, const common::text& delta) {
  if (!state.is_bottom()) return !state.absorb(delta).is_bottom();
  return state.merge(delta), !state.is_bottom();
}

}  // namespace hearsay

namespace hearsay::js {
namespace {

json keyed_news(bool all, json values) { return json::array({all, std::move(values)}); }

/// A map, a set or counters. The news are `[all, values]`, as in `any_object::watch`.
template <class T>
class keyed_handle final : public object_handle<T, gossip::watch_inbox<T>> {
 public:
  using object_handle<T, gossip::watch_inbox<T>>::object_handle;

  /// Sets a key of a map.
  void write(std::string_view key, std::string_view value, std::size_t, std::size_t) override {
    this->change([&](T& state, replica& me) { dynamic::carry_out(state, me, {.key = key, .value = value}); });
  }
  json take_news() override {
    json made;
    this->deliver([&](const news<T>& found) { made = keyed_news(found.again, dynamic::values_in(found)); });
    return made;
  }
};

/// The same with the one key "value".
class counter_handle final : public object_handle<common::counter> {
 public:
  using object_handle::object_handle;

  json take_news() override {
    deliver([](const auto&) {});
    return read([](const common::counter& state) {
      json values;
      try {
        values["value"] = state.value();
      } catch (const std::overflow_error&) {
        values["value"] = fmt::format("{}", state);
      }
      return keyed_news(true, std::move(values));
    });
  }
};

/// The same with the values of `any_object::watch_items`.
class tree_handle final : public object_handle<tree<document>> {
 public:
  using object_handle::object_handle;

  json take_news() override {
    json made;
    deliver([&](const auto& found) { made = keyed_news(found.again, dynamic::values_in(found, seen_)); });
    return made;
  }
  void unfollow() override { object_handle::unfollow(), seen_ = {}; }

 private:
  tree<document> seen_;
};

/// The same with the strings that other nodes publish, by their ids. It has the topic of a
/// `presence<std::string>`.
class presence_handle final : public handle {
 public:
  presence_handle(gossip::engine& in, const std::string& name, std::uint32_t number)
      : table_(in.presences()), topic_(wire::hash(name + '\0' + type_name<std::string>())) {
    table_.on_change(topic_, [number] { tell(message::changed, std::string_view(), number); });
  }

  /// Publishes a string, or with null nothing.
  json apply(const json& value) override {
    table_.publish(topic_,
                   value.is_null() ? std::nullopt : std::optional(wire::encode(value.get<std::string>())),
                   now());
    return nullptr;
  }
  json query(const json&) override {
    json all = json::object();
    for (const auto& [who, value] : table_.all(topic_)) {
      try {
        std::string text = wire::decode<std::string>(value);
        all[fmt::format("{}", who)] = std::move(text);
      } catch (const decode_error&) {
        continue;
      }
    }
    return all;
  }
  json take_news() override { return keyed_news(true, query({})); }
  void unfollow() override {}

 private:
  gossip::presence_table& table_;
  const std::uint64_t topic_;
};

}  // namespace

std::unique_ptr<handle> open_handle(gossip::engine& in, std::string_view kind, const std::string& name,
                                    std::uint32_t number) {
  if (kind == "presence") return std::make_unique<presence_handle>(in, name, number);
  const hearsay::kind type = kind_named(kind).value();
  return dynamic::with_type(type, [&]<class T>(std::type_identity<T>) -> std::unique_ptr<handle> {
    if constexpr (std::same_as<T, common::counter>) {
      return std::make_unique<counter_handle>(in, type, name, number);
    } else if constexpr (std::same_as<T, common::text>) {
      return std::make_unique<text_handle>(in, type, name, number);
    } else if constexpr (std::same_as<T, document>) {
      return std::make_unique<document_handle>(in, type, name, number);
    } else if constexpr (std::same_as<T, tree<document>>) {
      return std::make_unique<tree_handle>(in, type, name, number);
    } else {
      return std::make_unique<keyed_handle<T>>(in, type, name, number);
    }
  });
}

std::unique_ptr<handle> open_inner_text(handle& whole, const std::string& path, std::uint32_t number) {
  return std::make_unique<inner_text_handle>(dynamic_cast<document_handle&>(whole), path, number);
}

std::shared_ptr<gossip::object> make_object(const std::string& name, std::uint32_t type,
                                            const wire::limits& most) {
  for (const kind each : all_kinds) {
    auto made =
        dynamic::with_type(each, [&]<class T>(std::type_identity<T>) -> std::shared_ptr<gossip::object> {
          return gossip::type_tag(type_name<T>()) == type
                     ? std::make_shared<gossip::replicated<T>>(name, most)
                     : nullptr;
        });
    if (made) return made;
  }
  return nullptr;
}

}  // namespace hearsay::js
