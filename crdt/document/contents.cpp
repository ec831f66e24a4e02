// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <stdexcept>

#include <hearsay/document/document.hpp>

#include "defaults.hpp"
#include "route.hpp"
#include "values.hpp"

namespace hearsay {
namespace {

using json = nlohmann::json;

// The rest of a route that has ended at an atom.
std::optional<json> within_atom(const detail::path_store& store, const detail::route& wanted,
                                detail::route::spot reached) {
  if (detail::shown_kind(store, reached.at) != json_kind::scalar) return std::nullopt;
  json atom = detail::json_of(store, reached.at);
  json* at = &atom;
  for (std::size_t i = reached.steps; i < wanted.tokens.size(); ++i) {
    const detail::route::token& step = wanted.tokens[i];
    const std::string_view key = detail::view_of(step.text);
    if (at->is_object() && !step.is_id() && at->contains(key)) {
      at = &at->at(key);
    } else if (const auto index = step.index(); at->is_array() && index && *index < at->size()) {
      at = &at->at(*index);
    } else {
      return std::nullopt;
    }
  }
  return std::optional<json>(std::in_place, std::move(*at));
}

json read_value(const detail::path_store& store, const json_path& path, bool typed) {
  const detail::route wanted(path);
  const auto reached = wanted.follow(store);
  if (reached.steps == wanted.tokens.size()) return detail::json_of(store, reached.at, typed);
  auto found = within_atom(store, wanted, reached);
  if (!found) wanted.refuse(store, reached);
  return std::move(*found);
}

void add_remnants(const detail::path_store& store, detail::slot_number x, const json_path& path,
                  std::vector<json_path>& found) {
  const json_kind kind = store.kind_of(x);
  if (kind == json_kind::map && !store.is_marked(x, kind) && !has_note(store, x, detail::note::claim))
    return found.push_back(path);
  for (auto each = store[x].first; kind >= json_kind::list && each != detail::no_slot;
       each = store[each].next) {
    const detail::path_step step = store[each].step();
    if (store[each].shown && store[each].first != detail::no_slot &&
        step.is_element == (kind == json_kind::list))
      add_remnants(store, each, step.is_element ? path / step.id() : path / step.name, found);
  }
}

}  // namespace

json document_contents::get(const json_path& path) const { return read_value(store_, path, false); }
json document_contents::copy(const json_path& path) const { return read_value(store_, path, true); }

std::optional<json> document_contents::find(const json_path& path) const {
  return contains(path) ? std::optional<json>(std::in_place, get(path)) : std::nullopt;
}

json_kind document_contents::kind(const json_path& path) const {
  const detail::route wanted(path);
  const auto reached = wanted.follow(store_);
  if (reached.steps == wanted.tokens.size()) return detail::shown_kind(store_, reached.at);
  return within_atom(store_, wanted, reached) ? json_kind::scalar : json_kind::absent;
}

std::size_t document_contents::size(const json_path& path) const {
  const detail::route wanted(path);
  const detail::slot_number x = wanted.require(store_);
  if (x == detail::no_slot) return 0;
  const json_kind found = detail::shown_kind(store_, x);
  if (found == json_kind::map) return store_[x].keys;
  if (found == json_kind::list) return store_[x].elements;
  if (found == json_kind::text) return detail::shown_text(store_, x)->size();
  throw std::invalid_argument(
      fmt::format("document: {} is a {}, which has no size", wanted.quoted(), to_string(found)));
}

std::vector<std::string> document_contents::keys(const json_path& path) const {
  const detail::slot_number x = detail::route(path).require(store_, json_kind::map);
  std::vector<std::string> all;
  for (auto each = x == detail::no_slot ? x : store_[x].first; each != detail::no_slot;
       each = store_[each].next) {
    if (store_[each].shown && !store_[each].is_element) all.emplace_back(detail::view_of(store_[each].name));
  }
  std::ranges::sort(all);
  return all;
}

std::vector<json> document_contents::conflicts(const json_path& path) const {
  const detail::slot_number x = detail::route(path).require(store_);
  std::vector<json> lost;
  if (x == detail::no_slot) return lost;
  const auto& here = store_[x];
  const json_kind shown = store_.kind_of(x);
  const auto add = [&](json_kind which, bool has_content) {
    if (which < shown && !veiled_kinds(store_, x).has(which) && (has_content || store_.is_marked(x, which)))
      lost.push_back(detail::json_of(store_, x, which, false));
  };
  add(json_kind::list, here.elements != 0);
  add(json_kind::text, here.more && here.more->text.size() != 0 && !store_.has_long_strings(x));
  add(json_kind::counter, here.more && here.more->sums.live());
  const detail::json_item* const winner = shown == json_kind::scalar ? store_.scalar(x) : nullptr;
  here.items.for_each([&](dot, const detail::json_item& each) {
    const bool differs = each.announced() != 0 ? &each != winner && store_.has_long_strings(x)
                                               : winner == nullptr || each.bytes() != winner->bytes();
    if (each.is_scalar() && differs) lost.push_back(detail::json_of(store_, x, each, false));
  });
  return lost;
}

std::vector<json_path> document_contents::remnants(const json_path& path) const {
  std::vector<json_path> found;
  if (const detail::slot_number x = detail::route(path).require(store_); x != detail::no_slot)
    add_remnants(store_, x, stable(path), found);
  std::ranges::sort(found, {}, &json_path::str);
  return found;
}

std::size_t document_contents::index(const json_path& element) const {
  const detail::slot_number x = detail::route(element).require(store_);
  if (x != detail::no_slot && store_[x].is_element) return store_.position(x);
  throw std::invalid_argument(
      fmt::format("document: {} is no element of a list, and so has no index", detail::quoted(element)));
}

std::vector<dot> document_contents::ids(const json_path& list) const {
  const detail::slot_number x = detail::route(list).require(store_, json_kind::list);
  std::vector<dot> all;
  for (auto each = store_[x].front; all.size() < store_[x].elements; each = store_.next_element(each))
    all.push_back(store_[each].step().id());
  return all;
}

json_path document_contents::stable(const json_path& path) const {
  detail::route wanted(path);
  wanted.pin(store_, {wanted.require(store_), wanted.tokens.size()});
  return wanted.path();
}

std::string document_contents::printed() const { return get().dump(); }

}  // namespace hearsay
