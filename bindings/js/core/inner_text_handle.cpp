// SPDX-License-Identifier: BSL-1.0
#include "inner_text_handle.hpp"

#include "text_positions.hpp"

namespace hearsay::js {
namespace {

[[noreturn]] void refuse_marks() {
  throw std::invalid_argument(
      "a text within a document has no marks and no versions: use the function text of the space");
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
  if (std::exchange(erased_, false)) view_.text.follow(string_in(state)), view_.of.reset();
  if (std::exchange(view_.of, state.fingerprint()) == state.fingerprint()) return;
  if (state.kind(path_) != json_kind::text) return view_.text.follow(string_in(state));
  view_.text.follow(*characters_at(state, path_));
}

// Calls `edit` when the path has a text. It gets the steps of undo, unless they record it already.
void inner_text_handle::edit_text(
    detail::function_ref<void(document&, replica&, dynamic::undo_steps*)> edit) {
  whole_.change_together([&](document& state, replica& me, dynamic::undo_steps& steps) {
    // Undo leaves the old characters alone, since others may have edited them by then.
    if (state.kind(path_) == json_kind::scalar && !string_in(state).empty()) make_text(state, me);
    if (state.kind(path_) == json_kind::text && !held_) return edit(state, me, &steps);
    steps.write(state, me, path_, [&] { make_text(state, me), edit(state, me, nullptr); });
  });
}

void inner_text_handle::write(std::string_view inserted, std::string_view, std::size_t at,
                              std::size_t count) {
  if (const std::uint64_t running = whole_.running_update(); running != 0 && running != saved_in_) {
    whole_.on_failure([this, before = view_] { view_ = before; });
    saved_in_ = running;
  }
  if (count == 0 && inserted.empty()) return void(first_units(query(json::object()).get<std::string>(), at));
  if (held_) return write_held(inserted, at, count);
  if (is_followed()) whole_.read([this](const document& state) { catch_up(state); });
  std::size_t byte = 0;
  edit_text([&](document& state, replica& me, dynamic::undo_steps* steps) {
    const detail::shown_text before = characters_at(state, path_);
    const std::size_t from = in_characters(*before, at), size = in_characters(*before, at + count) - from;
    byte = detail::converted(*before, from, text_unit::characters, text_unit::utf8);
    steps != nullptr ? steps->splice(state, me, path_, from, size, inserted)
                     : void(state.splice(me, path_, from, size, inserted));
  });
  if (!is_followed()) return;
  whole_.read([&](const document& state) {
    const detail::shown_text after = characters_at(state, path_);
    view_.text.edit(byte, at, count, inserted, detail::undoing::runs_in(*after, 0, after->size()));
    view_.of = state.fingerprint();
  });
}

void inner_text_handle::write_held(std::string_view inserted, std::size_t at, std::size_t count) {
  const std::string_view shown = view_.text.shown(), front = first_units(shown, at),
                         gone = first_units(shown.substr(front.size()), count);
  edit_text([&](document& state, replica& me, dynamic::undo_steps*) {
    if (!view_.dots) view_.dots.emplace(shown, *characters_at(state, path_));
    view_.dots->splice(state, me, path_, characters_in(front), characters_in(gone), inserted);
  });
  view_.text.edit(front.size(), at, count, inserted, view_.dots->runs());
  announce();  // the document has not changed if others have removed the same characters
}

void inner_text_handle::hold(bool held) {
  if (std::exchange(held_, held) == held) return;
  view_.dots.reset(), view_.of.reset();
  whole_.read([&](const document& state) {
    if (held && state.kind(path_) == json_kind::text)
      view_.dots.emplace(view_.text.shown(), *characters_at(state, path_));
  });
}

json inner_text_handle::apply(const json& operation) {
  const std::string what = operation.at("do");
  if (what == "mark" || what == "edit" || what == "restore") refuse_marks();
  what == "hold" ? hold(operation.at("held") == true && is_followed()) : void(whole_.apply(operation));
  return announce(), nullptr;
}

json inner_text_handle::query(const json& question) {
  const std::string what = question.value("ask", "");
  if (what == "history") return whole_.query(question);
  if (what == "spans") return json::array();
  if (what == "snapshot" || what == "difference") refuse_marks();
  return whole_.read([&](const document& state) -> json {
    if (what.empty()) return held_ ? view_.text.shown() : string_in(state);
    if (state.kind(path_) != json_kind::text || (held_ && string_in(state) != view_.text.shown()))
      return nullptr;
    const detail::shown_text in = characters_at(state, path_);
    return what == "anchors" ? anchors_of(*in, question) : positions_of(*in, question.at("anchors"));
  });
}

json inner_text_handle::take_news() {
  const bool first = !is_followed();
  deliver([this](bool erased) { erased_ |= erased; });
  if (!held_) whole_.read([this](const document& state) { catch_up(state); });
  json steps = view_.text.take_steps();
  return text_news(first ? json(view_.text.shown()) : std::move(steps));
}

void inner_text_handle::unfollow() {
  object_handle::unfollow();
  view_ = {};
  held_ = false;
}

}  // namespace hearsay::js
