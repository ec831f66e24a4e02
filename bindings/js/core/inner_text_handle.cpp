// SPDX-License-Identifier: BSL-1.0
#include "inner_text_handle.hpp"

#include "text_positions.hpp"

namespace hearsay::js {
namespace {

std::size_t units_of(char byte) {
  return !detail::begins_character(byte) ? 0 : static_cast<unsigned char>(byte) >= 0xf0 ? 2 : 1;
}

std::size_t units_in(std::string_view bytes) {
  std::size_t sum = 0;
  for (const char each : bytes) sum += units_of(each);
  return sum;
}

// The beginning of a string with so many units.
std::string_view first_units(std::string_view of, std::size_t count) {
  std::size_t size = 0, units = 0;
  while (size < of.size() && (units < count || !detail::begins_character(of[size])))
    units += units_of(of[size++]);
  if (units != count) throw std::out_of_range("text: the edit ends after the text, or splits a character");
  return of.substr(0, size);
}

}  // namespace

std::string inner_text_handle::string_in(const document& state) const {
  const json_kind found = state.kind(path_);
  json value = found == json_kind::text || found == json_kind::scalar ? state.get(path_) : json();
  return value.is_string() ? std::move(value.get_ref<std::string&>()) : std::string();
}

void inner_text_handle::make_text(document& state, replica& me) const {
  if (state.kind(path_) == json_kind::text) return;
  const json before = state.find(path_).value_or(json());
  if (!before.is_string() && !before.is_null())
    throw std::invalid_argument(
        fmt::format("{} has a value of the type {}, which is no text: replace it by a string",
                    detail::quoted(path_), before.type_name()));
  const std::string characters = string_in(state);
  // Equal defaults count once, so the string is not doubled if two people edit it at the same time. But the
  // erasure of an element would end its id.
  if (!characters.empty() && !path_.str().empty() && !detail::route(path_).tokens.back().is_id()) {
    state.erase(me, path_);
    state.set_default(me, path_, as_text(characters));
  }
  if (state.kind(path_) != json_kind::text || string_in(state) != characters)
    state.set(me, path_, as_text(characters));
}

void inner_text_handle::catch_up(const document& state) {
  std::string current = string_in(state);
  const std::string_view old = view_.shown;
  const auto edits = is_followed() ? detail::text_edits(old, current, old) : std::vector<detail::text_edit>();
  std::size_t done = 0, at = 0;
  for (const auto& [from, to, inserted] : edits) {
    at += units_in(old.substr(done, from - done));
    view_.steps.push_back({at, units_in(old.substr(from, to - from)), inserted});
    at += units_in(inserted), done = to;
  }
  view_.shown = std::move(current);
}

void inner_text_handle::write(std::string_view inserted, std::string_view, std::size_t at,
                              std::size_t count) {
  if (const std::uint64_t running = whole_.running_update(); running != 0 && running != saved_in_) {
    whole_.on_failure([this, before = view_] { view_ = before; });
    saved_in_ = running;
  }
  if (!held_) whole_.read([this](const document& state) { catch_up(state); });
  const std::string_view front = first_units(view_.shown, at),
                         gone = first_units(std::string_view(view_.shown).substr(front.size()), count);
  if (gone.empty() && inserted.empty()) return;
  // Undo leaves the old characters alone, since others may have edited them by then.
  const auto keep_string = [this](document& state, replica& me) {
    if (state.kind(path_) == json_kind::scalar && !string_in(state).empty()) make_text(state, me);
  };
  whole_.change_at(path_, keep_string, [&](document& state, replica& me) {
    make_text(state, me);
    if (!held_) return void(state.splice(me, path_, characters_in(front), characters_in(gone), inserted));
    if (!view_.dots) view_.dots.emplace(view_.shown, *characters_at(state, path_));
    view_.dots->splice(state, me, path_, characters_in(front), characters_in(gone), inserted);
  });
  if (is_followed()) view_.steps.push_back({at, count, inserted});
  view_.shown.replace(front.size(), gone.size(), inserted);
  if (held_) announce();  // the document has not changed if others have removed the same characters
}

void inner_text_handle::hold(bool held) {
  if (std::exchange(held_, held) == held) return;
  view_.dots.reset();
  whole_.read([&](const document& state) {
    if (held && state.kind(path_) == json_kind::text)
      view_.dots.emplace(view_.shown, *characters_at(state, path_));
  });
}

json inner_text_handle::apply(const json& operation) {
  const std::string what = operation.at("do");
  if (what == "mark")
    throw std::invalid_argument("a text within a document has no marks: use the function text of the space");
  what == "hold" ? hold(operation.at("held") == true && is_followed()) : void(whole_.apply(operation));
  return announce(), nullptr;
}

json inner_text_handle::query(const json& question) {
  return whole_.read([&](const document& state) -> json {
    if (!question.contains("ask")) return held_ ? view_.shown : string_in(state);
    if (question["ask"] == "marks") return json::array();
    if (state.kind(path_) != json_kind::text || (held_ && string_in(state) != view_.shown)) return nullptr;
    text copy;
    detail::causal_access::store(copy) = *characters_at(state, path_);
    return question["ask"] == "anchors" ? anchors_of(copy, question)
                                        : positions_of(copy, question.at("anchors"));
  });
}

json inner_text_handle::take_news() {
  const bool first = !is_followed();
  if (!held_) whole_.read([this](const document& state) { catch_up(state); });
  deliver([](bool) {});
  return first ? json(view_.shown) : std::exchange(view_.steps, json::array());
}

void inner_text_handle::unfollow() {
  object_handle::unfollow();
  view_ = {};
  held_ = false;
}

}  // namespace hearsay::js
