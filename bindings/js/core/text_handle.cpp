// SPDX-License-Identifier: BSL-1.0
#include "text_handle.hpp"

#include "text_positions.hpp"

namespace hearsay::js {

// An erasure can bring new content with the fingerprints of the old one. The news tell of that, if there are
// any.
detail::marked_editor& text_handle::editor() {
  if (era_ != era() && !is_followed()) editor_.forget();
  era_ = era();
  return editor_;
}

void text_handle::write(std::string_view inserted, std::string_view, std::size_t at, std::size_t count) {
  edit(at, count, inserted, nullptr);
}

void text_handle::edit(std::size_t at, std::size_t count, std::string_view inserted,
                       const std::vector<marked_span>* named) {
  change([&](common::text& state, replica& me) { editor().replace(state, me, at, count, inserted, named); });
  if (editor_.is_held() && (count != 0 || !inserted.empty()))
    held_steps_.push_back({at, count, inserted}), announce();
}

void text_handle::mark(const json& given) {
  change([&](common::text& state, replica& me) {
    const std::size_t from = given.at("from"), to = given.at("to");
    const bool adds = !given.at("value").is_null();
    const marked_span span{from, std::max(from, to) - from, given.at("name"), adds ? given.at("value") : "",
                           given.value("grows", false)};
    editor().mark(state, me, span, adds);
  });
  announce();
}

void text_handle::revert(bool redo) {
  change([&](common::text& state, replica& me) { editor_.revert(state, me, redo); });
  announce();
}

json text_handle::apply(const json& operation) {
  const std::string what = operation.at("do");
  if (what == "edit") {
    std::vector<marked_span> named;
    for (const json& each : operation.at("marks"))
      named.push_back({0, 0, each.at("name"), each.value("value", ""), each.value("grows", false)});
    edit(operation.at("at"), operation.at("count"), operation.at("text").get<std::string>(), &named);
  }
  if (what == "mark") mark(operation);
  if (what == "restore") {
    const common::text_snapshot version = dynamic::version_in(operation.at("version"));
    change([&](common::text& state, replica& me) { editor().restore(state, me, version); });
  }
  if (what == "end_step") history_.end_step();
  if (what == "undo" || what == "redo") revert(what == "redo");
  if (what == "hold")
    editor_.hold(operation.at("held") == true && is_followed() ? &seen_ : nullptr), announce();
  return nullptr;
}

json text_handle::query(const json& question) {
  const std::string what = question.value("ask", "");
  if (what == "history") return {{"can_undo", history_.can_undo()}, {"can_redo", history_.can_redo()}};
  if (what != "spans" && what != "anchors" && what != "positions") return object_handle::query(question);
  return read([&](const common::text& state) -> json {
    const detail::dot_text& in = detail::causal_access::store(editor_.shown(state));
    if (what == "positions") return positions_of(in, question.at("anchors"));
    if (what == "anchors") return anchors_of(in, question);
    json::array_t all;
    for (marked_span& each : editor().index(state).spans(question.at("from"), question.at("to"))) {
      all.emplace_back(each.position), all.emplace_back(each.position + each.count);
      all.emplace_back(std::move(each.name)), all.emplace_back(std::move(each.value));
      all.emplace_back(each.grows);
    }
    return all;
  });
}

json text_handle::take_news() {
  json steps = std::exchange(held_steps_, json::array());
  if (!editor_.is_held()) {
    deliver([&](const gossip::copy_inbox<common::text>::news& found) {
      if (found.again) return editor_.forget(), void(steps = (seen_ = found.changes->text).str());
      for (const text_edit& each : editor_.apply(seen_, found.changes->text))
        steps.push_back({each.position, each.removed, each.inserted});
    });
  }
  json ranges = read([this](const common::text& state) { return editor_.index(state).take_changed(); });
  return text_news(std::move(steps), std::move(ranges));
}

void text_handle::unfollow() {
  object_handle::unfollow();
  seen_ = {};
  editor_.hold(nullptr), editor_.forget();
  held_steps_.clear();
}

}  // namespace hearsay::js
