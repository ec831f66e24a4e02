// SPDX-License-Identifier: BSL-1.0
#include "text_handle.hpp"

#include "text_positions.hpp"

namespace hearsay::js {

void text_handle::write(std::string_view inserted, std::string_view, std::size_t at, std::size_t count) {
  change([&](common::text& state, replica& me) {
    const std::size_t from = in_characters(shown(state), at);
    const std::size_t size = count == 0 ? 0 : in_characters(shown(state), at + count) - from;
    if (size == 0 && inserted.empty()) return;
    if (!in_step_) typing_.end_step();
    state.update(&common::text_fields::text, [&](text& live) {
      const text delta = typing_.replace(held_ ? seen_ : live, me, from, size, inserted);
      if (held_) live.merge(delta), held_steps_.push_back({at, count, inserted}), announce();
    });
    if (!std::exchange(in_step_, true)) marks_.typed();
  });
}

void text_handle::mark(const json& given) {
  change([&](common::text& state, replica& me) {
    const text& in = shown(state);
    const std::size_t from = in_characters(in, given.at("from")), to = in_characters(in, given.at("to"));
    if (from >= to) return;
    const bool adds = !given.at("value").is_null(), joins = given.value("joins", false);
    const marked_span span{from, to - from, given.at("name"), adds ? given.at("value") : "",
                           given.value("grows", false)};
    state.update(&common::text_fields::marks,
                 [&](marks& all) { marks_.write(all, in, me, span, adds, joins); });
    if (!joins) in_step_ = false;
  });
  announce();
}

void text_handle::revert(bool redo) {
  change([&](common::text& state, replica& me) {
    in_step_ = held_ = false;
    bool typed = false;
    state.update(&common::text_fields::marks,
                 [&](marks& all) { typed = marks_.revert(all, state->text, me, redo); });
    if (typed)
      state.update(&common::text_fields::text,
                   [&](text& live) { redo ? typing_.redo(live, me) : typing_.undo(live, me); });
  });
  announce();
}

json text_handle::apply(const json& operation) {
  const std::string what = operation.at("do");
  if (what == "mark") mark(operation);
  if (what == "end_step") in_step_ = false;
  if (what == "undo" || what == "redo") revert(what == "redo");
  if (what == "hold") held_ = operation.at("held") == true && is_followed(), announce();
  return nullptr;
}

json text_handle::query(const json& question) {
  if (!question.contains("ask")) return object_handle::query(question);
  return read([&](const common::text& state) -> json {
    const text& in = shown(state);
    if (question["ask"] == "positions") return positions_of(in, question.at("anchors"));
    if (question["ask"] == "anchors") return anchors_of(in, question);
    json all = json::array();
    for (const marked_span& each : state->marks.spans(in)) {
      all.push_back({{"from", in_units(in, each.position)},
                     {"to", in_units(in, each.position + each.count)},
                     {"name", each.name},
                     {"value", each.value},
                     {"grows", each.grows}});
    }
    return all;
  });
}

json text_handle::take_news() {
  json steps = std::exchange(held_steps_, json::array());
  if (held_) return steps;
  deliver([&](const gossip::copy_inbox<common::text>::news& found) {
    if (found.again) return void(steps = (seen_ = found.changes->text).str());
    for (const text_edit& each : seen_.apply(found.changes->text, text_unit::utf16))
      steps.push_back({each.position, each.removed, each.inserted});
  });
  return steps;
}

void text_handle::unfollow() {
  object_handle::unfollow();
  seen_ = {};
  held_ = false;
  held_steps_.clear();
}

}  // namespace hearsay::js
