// SPDX-License-Identifier: BSL-1.0
#include "tests/storm/objects.hpp"

#include <hearsay/document.hpp>

#include "transport/dynamic/states.hpp"

namespace storm {
namespace {

namespace dynamic = hearsay::dynamic;
using hearsay::document;
using any_pointer = std::shared_ptr<gossip::object>;

template <class T>
auto as(const any_pointer& object) {
  return std::static_pointer_cast<gossip::replicated<T>>(object);
}

any_pointer empty_object(kind type, const std::string& name, const hearsay::wire::limits& most) {
  return dynamic::with_type(type, [&]<class T>(std::type_identity<T>) -> any_pointer {
    return std::make_shared<gossip::replicated<T>>(name, most);
  });
}

json value_of(const auto& state) { return dynamic::whole_json(state); }

json value_of(const hearsay::common::text& state) { return dynamic::answer(state, {{"ask", "snapshot"}}); }

json value_of(const hearsay::tree<document>& state) {
  json all = dynamic::whole_json(state);
  for (const json& id : dynamic::answer(state, {{"ask", "orphans"}})) {
    const json content = dynamic::answer(state, {{"ask", "value"}, {"item", id}, {"path", ""}});
    all.push_back({{"id", id}, {"value", content}});
    for (const json& below : dynamic::answer(state, {{"ask", "items"}, {"item", id}})) all.push_back(below);
  }
  return all;
}

}  // namespace

handle::handle(gossip::engine& node, kind type, const std::string& name, gossip::instant now)
    : node_(&node), type_(type), object_(node.open(empty_object(type, name, node.options().wire), now)) {}

json handle::value() const {
  return dynamic::with_type(type_, [this]<class T>(std::type_identity<T>) {
    return as<T>(object_)->read([](const T& state) { return value_of(state); });
  });
}

json handle::trash() const {
  return as<hearsay::tree<document>>(object_)->read([](const auto& state) {
    return dynamic::answer(state, {{"ask", "items"}, {"item", "trash"}});
  });
}

hearsay::replica_id handle::apply(const json& operation, gossip::instant now) const {
  hearsay::replica_id author;
  dynamic::with_type(type_, [&]<class T>(std::type_identity<T>) {
    const auto change = [&](T& state, hearsay::replica& me) {
      dynamic::apply_to(state, me, type_, operation);
      author = me.author();
    };
    node_->update(as<T>(object_), change, now);
  });
  return author;
}

std::function<void(gossip::instant)> handle::apply_with_undo(const json& operation,
                                                             gossip::instant now) const {
  const auto history = std::make_shared<hearsay::document_history>();
  const auto change = [&](document& state, hearsay::replica& me) {
    history->record(state, me, operation.at("path").get<std::string>(),
                    [&] { dynamic::apply_to(state, me, type_, operation); });
  };
  node_->update(as<document>(object_), change, now);
  return [history, node = node_, object = as<document>(object_)](gossip::instant then) {
    const auto undo = [&](document& state, hearsay::replica& me) { history->undo(state, me); };
    node->update(object, undo, then);
  };
}

hearsay::dot handle::last_dot(hearsay::replica_id author) const {
  const auto last = [&](const hearsay::common::set& state) { return state.context().max(author); };
  return {author, as<hearsay::common::set>(object_)->read(last)};
}

any_pointer make_object(const std::string& name, std::uint32_t type, const hearsay::wire::limits& most) {
  const auto tag = []<class T>(std::type_identity<T>) { return gossip::type_tag(hearsay::type_name<T>()); };
  for (const kind each : hearsay::all_kinds) {
    if (dynamic::with_type(each, tag) == type) return empty_object(each, name, most);
  }
  return nullptr;
}

}  // namespace storm
