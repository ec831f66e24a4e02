// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <memory>
#include <optional>
#include <stdexcept>
#include <type_traits>
#include <vector>

#include <hearsay/dynamic/any_object.hpp>

#include "states.hpp"
#include "whole_value.hpp"

namespace hearsay {
namespace dynamic {
namespace {

using news_listener = std::function<void(const json&)>;

json news_json(bool all, json values) {
  json made{{"all", all}};
  made["values"] = std::move(values);
  return made;
}

/// Notes that a counter, a text or a tree has changed. The value is read when the listener is called.
template <single_value T>
class value_inbox final : public gossip::inbox_of<T> {
 public:
  value_inbox() : gossip::inbox_of<T>(gossip::inbox::kind::entries, true) {}

  void note(const T&, const T&, const gossip::touched_keys<T>&) override { changed_ = true; }
  void restart(const T&, const T&) override { changed_ = true; }
  bool complete() override { return changed_; }
  void clear() override { changed_ = true; }

  std::optional<json> take(const T& state) {
    if (!changed_) return std::nullopt;
    json values;
    try {
      values[only_key] = whole_json(state);
    } catch (const std::overflow_error&) {
      if constexpr (!structured<T>) values[only_key] = fmt::format("{}", state);
    }
    changed_ = false;
    return std::optional<json>(std::in_place, news_json(true, std::move(values)));
  }

 private:
  bool changed_ = true;
};

/// Selects the specializations below.
struct value_listener {
  news_listener listen;
};

template <class T>
struct copy_listener {
  std::function<void(typename gossip::copy_inbox<T>::news&)> listen;
};

}  // namespace
}  // namespace dynamic

template <>
template <>
subscription shared<document>::watch(dynamic::copy_listener<document> listen, watch_options) const {
  return subscribe(std::make_shared<gossip::copy_inbox<document>>(), std::move(listen.listen));
}
template <>
template <>
subscription shared<tree<document>>::watch(dynamic::copy_listener<tree<document>> listen,
                                           watch_options) const {
  return subscribe(std::make_shared<gossip::copy_inbox<tree<document>>>(), std::move(listen.listen));
}

// `on_change` has no first call, and the general `watch` refuses a counter and copies the state of a text.
template <>
template <>
subscription shared<common::counter>::watch(dynamic::value_listener listen, watch_options) const {
  return subscribe(std::make_shared<dynamic::value_inbox<common::counter>>(), std::move(listen.listen));
}
template <>
template <>
subscription shared<common::text>::watch(dynamic::value_listener listen, watch_options) const {
  return subscribe(std::make_shared<dynamic::value_inbox<common::text>>(), std::move(listen.listen));
}
template <>
template <>
subscription shared<tree<document>>::watch(dynamic::value_listener listen, watch_options) const {
  return subscribe(std::make_shared<dynamic::value_inbox<tree<document>>>(), std::move(listen.listen));
}

namespace dynamic {
namespace {

subscription watch_as_json(const shared<document>& object, news_listener listen) {
  return object.on_patch([listen = std::move(listen)](const json& patch) {
    json made{{"all", patch.front().at("path").get_ref<const std::string&>().empty()}};
    made["patch"] = patch;
    listen(made);
  });
}

template <class T>
subscription watch_as_json(const shared<T>& object, news_listener listen) {
  if constexpr (single_value<T>) {
    return object.watch(value_listener{std::move(listen)});
  } else {
    return object.watch([listen = std::move(listen)](const news<T>& changed) {
      listen(news_json(changed.again, values_in(changed)));
    });
  }
}

}  // namespace

subscription follow(shared<document>& object, std::function<void(document& changes, bool again)> listen) {
  return object.watch(copy_listener<document>{
      [listen = std::move(listen)](auto& news) { listen(news.changes, news.again); }});
}

json whole_value(const gossip::object& of) {
  const std::optional<kind> found = kind_of_type(of.type_name());
  if (!found) return json::object();
  json made = with_type(*found, [&]<class T>(std::type_identity<T>) {
    return static_cast<const detail::node_object<T>&>(of).read([](const T& state) -> json {
      if constexpr (std::same_as<T, common::text>) {
        return json_of(common::snapshot(state));
      } else {
        json only;
        only["value"] = whole_json(state);
        return only;
      }
    });
  });
  made["kind"] = to_string(*found);
  return made;
}

}  // namespace dynamic

node_options merge_all_kinds(node_options options) {
  options.gossip.make_object = [others = std::move(options.gossip.make_object)](
                                   const std::string& name, std::uint32_t type, const wire::limits& most) {
    for (const kind each : all_kinds) {
      auto made = dynamic::with_type(each, [&]<class T>(std::type_identity<T>) {
        return gossip::type_tag(type_name<T>()) == type ? detail::new_object<T>(name, most) : nullptr;
      });
      if (made) return made;
    }
    return others ? others(name, type, most) : nullptr;
  };
  return options;
}

std::optional<kind> kind_of_type(std::string_view type) {
  for (const kind each : all_kinds) {
    if (dynamic::with_type(each, []<class T>(std::type_identity<T>) { return type_name<T>(); }) == type)
      return each;
  }
  return std::nullopt;
}

any_object::any_object(node& of, kind type, const std::string& name)
    : handle_(dynamic::with_type(
          type, [&]<class T>(std::type_identity<T>) { return detail::any_handle(of.open<T>(name)); })) {}

bool any_object::exists(const node& in, kind type, const std::string& name) {
  return dynamic::with_type(type, [&]<class T>(std::type_identity<T>) { return in.exists<T>(name); });
}

const std::string& any_object::name() const {
  return std::visit([](const auto& object) -> const std::string& { return object.name(); }, handle_);
}

any_object::json any_object::value() const {
  const auto look = [](const auto& state) { return dynamic::whole_json(state); };
  return std::visit([&](const auto& object) { return object.read(look); }, handle_);
}

any_object::json any_object::at(std::string_view key) const {
  const auto look = [&](const auto& state) { return dynamic::json_at(state, key); };
  return std::visit([&](const auto& object) { return detail::handle_access::peek(object, look); }, handle_);
}

bool any_object::is_bottom() const {
  const auto look = [](const auto& state) { return state.is_bottom(); };
  return std::visit([&](const auto& object) { return object.read(look); }, handle_);
}

any_object::outcome any_object::apply(const json& operation) const {
  outcome result;
  const auto change = [&](auto& state, replica& me) {
    result = dynamic::apply_to(state, me, type(), operation);
  };
  std::visit([&](auto& object) { object.update(change); }, handle_);
  return result;
}

any_object::json any_object::query(const json& question) const {
  const auto look = [&](const auto& state) { return dynamic::answer(state, question); };
  if (type() == kind::text) return as<common::text>().read(look);
  return type() == kind::tree ? as<tree<document>>().read(look) : as<document>().read(look);
}

subscription any_object::watch(std::function<void(const json& news)> listen) const {
  return std::visit([&](auto& object) { return dynamic::watch_as_json(object, std::move(listen)); }, handle_);
}

subscription any_object::watch_items(std::function<void(const json& news)> listen) const {
  const auto tell = [copy = std::make_shared<tree<document>>(), listen = std::move(listen)](auto& news) {
    listen(dynamic::news_json(news.again, dynamic::values_in(news, *copy)));
  };
  return as<tree<document>>().watch(dynamic::copy_listener<tree<document>>{tell});
}

subscription any_object::on_change(std::function<void()> listen) const {
  return std::visit(
      [&]<class T>(const shared<T>& object) {
        return object.on_change([listen = std::move(listen)](const T&) { listen(); }, {.local = true});
      },
      handle_);
}

void any_object::require(kind wanted) const {
  if (wanted == type()) return;
  throw std::invalid_argument(
      fmt::format("'{}' was opened with the kind {}, not {}", name(), to_string(type()), to_string(wanted)));
}

}  // namespace hearsay
