// SPDX-License-Identifier: BSL-1.0
#include "inner_text_handle.hpp"

#include <algorithm>

#include "crdt/document/route.hpp"
#include "crdt/document/text_edits.hpp"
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

std::size_t characters_in(std::string_view bytes) {
  return static_cast<std::size_t>(std::ranges::count_if(bytes, detail::begins_character));
}

// A copy of the characters at a path, with their dots.
text text_at(const document& state, const json_path& path) {
  const detail::path_store& store = detail::causal_access::store(state);
  text made;
  if (const auto& more = store[detail::route(path).require(store)].more)
    detail::causal_access::store(made) = more->text;
  return made;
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
  const auto edits =
      is_followed() ? detail::text_edits(shown_, current, shown_) : std::vector<detail::text_edit>();
  const std::string_view old = shown_;
  std::size_t done = 0, at = 0;
  for (const auto& [from, to, inserted] : edits) {
    at += units_in(old.substr(done, from - done));
    steps_.push_back({at, units_in(old.substr(from, to - from)), inserted});
    at += units_in(inserted), done = to;
  }
  shown_ = std::move(current);
}

void inner_text_handle::write(std::string_view inserted, std::string_view, std::size_t at,
                              std::size_t count) {
  if (!held_) whole_.read([this](const document& state) { catch_up(state); });
  const std::string_view front = first_units(shown_, at),
                         gone = first_units(std::string_view(shown_).substr(front.size()), count);
  if (gone.empty() && inserted.empty()) return;
  std::string edited = std::string(shown_).replace(front.size(), gone.size(), inserted);
  const gossip::instant time = now();
  if (!typed_at_ || time - *typed_at_ >= typing_pause) whole_.apply({{"do", "begin_step"}});
  whole_.change_at(path_, [&](document& state, replica& me) {
    make_text(state, me);
    if (held_ && string_in(state) != shown_) return void(state.assign(me, path_, shown_, edited));
    state.splice(me, path_, characters_in(front), characters_in(gone), inserted);
  });
  if (is_followed()) steps_.push_back({at, count, inserted});
  shown_ = std::move(edited);
  typed_at_ = time;
}

json inner_text_handle::apply(const json& operation) {
  const std::string what = operation.at("do");
  if (what == "mark")
    throw std::invalid_argument("a text within a document has no marks: use the function text of the space");
  if (what == "hold") {
    held_ = operation.at("held") == true && is_followed();
  } else {
    typed_at_.reset();
    whole_.apply(operation);
  }
  return announce(), nullptr;
}

json inner_text_handle::query(const json& question) {
  return whole_.read([&](const document& state) -> json {
    if (!question.contains("ask")) return held_ ? shown_ : string_in(state);
    if (question["ask"] == "marks") return json::array();
    if (state.kind(path_) != json_kind::text || (held_ && string_in(state) != shown_)) return nullptr;
    const text copy = text_at(state, path_);
    return question["ask"] == "anchors" ? anchors_of(copy, question)
                                        : positions_of(copy, question.at("anchors"));
  });
}

json inner_text_handle::take_news() {
  const bool first = !is_followed();
  if (!held_) whole_.read([this](const document& state) { catch_up(state); });
  deliver([](bool) {});
  return first ? json(shown_) : std::exchange(steps_, json::array());
}

void inner_text_handle::unfollow() {
  object_handle::unfollow();
  shown_ = {};
  steps_.clear();
  held_ = false;
}

}  // namespace hearsay::js
