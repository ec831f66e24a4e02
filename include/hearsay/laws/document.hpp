// SPDX-License-Identifier: BSL-1.0
#pragma once

/// Random mutations of a `document`, for the laws of types that contain one. This header needs the target
/// hearsay::document, so hearsay/laws.hpp does not include it.

#include <array>
#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <utility>

#include <hearsay/document.hpp>
#include <hearsay/laws/mutate.hpp>
#include <hearsay/laws/plain.hpp>

namespace hearsay::laws {

/// @cond

/// Each mutation is also made to a copy in plain JSON. If the two differ afterwards, it throws, which breaks
/// the law `total`.
template <>
struct mutate<document> {
  using json = nlohmann::json;

  static document apply(document& x, replica& me, source& c) {
    json plain = x.get();
    json_path path;
    for (int depth = 0; depth < 3 && x.kind(path) >= json_kind::list && x.size(path) != 0 && c.below(3) != 0;
         ++depth) {
      const auto at = static_cast<std::size_t>(c.below(2 * c.elements()) % x.size(path));
      path = x.kind(path) == json_kind::list ? path / at : path / x.keys(path)[at];
    }
    document delta = change(x, me, c, path, plain);
    if (x.get().dump() != plain.dump() && !shows_early_edit(x, delta))
      throw std::logic_error("the document is " + x.get().dump() + ", but plain JSON is " + plain.dump());
    return delta;
  }

 private:
  // Ann creates a list and edits an element, and Bob gets only the edit. When he creates the same list, the
  // two count as one, so his new element has Ann's edit.
  static bool shows_early_edit(const document& x, const document& delta,
                               hearsay::detail::slot_number from = 0) {
    using hearsay::detail::no_slot;
    const auto &all = hearsay::detail::causal_access::store(x),
               &made = hearsay::detail::causal_access::store(delta);
    for (auto each = made.empty() ? no_slot : made[from].first; each != no_slot; each = made[each].next) {
      const auto same = all.find(made, each);
      if (same == no_slot) continue;
      const bool has_more = !made[each].birth.empty() && (all.dots_of(same, {}) != made.dots_of(each, {}) ||
                                                          all.last_move(same) != nullptr);
      if (has_more || shows_early_edit(x, delta, each)) return true;
    }
    return false;
  }

  // A value for the document, and the same as plain JSON.
  static std::pair<json, json> value(source& c) {
    const auto number = static_cast<std::int64_t>(c.below(c.elements()));
    const auto both = [](const json& one) { return std::pair(one, one); };
    switch (c.below(c.elements() == 1 ? 4 : 9)) {
      case 0:
        return both(number);
      case 1:
        return both(json::array({number, json::object()}));
      case 2:
        return {as_text("x\u00e9"), "x\u00e9"};
      case 3:
        return {as_counter(number + 1), number + 1};
      case 4:
        return both(json::object());
      case 5:
        return both({{"a", {{"b", nullptr}}}, {"c/~", -0.5 * static_cast<double>(number)}});
      case 6:
        return {as_atom({number, true}), {number, true}};
      case 7:
        return {json::array({{{"n", as_counter(2)}}, as_text()}), json::array({{{"n", 2}}, ""})};
      default:
        return both(std::string(static_cast<std::size_t>(number % 30), 's'));
    }
  }

  static document change(document& x, replica& me, source& c, const json_path& path, json& plain) {
    const json::json_pointer pointer(path.str());
    json& at = plain.at(pointer);
    const json_kind kind = x.kind(path);
    const auto what = c.weighted(std::array<std::uint64_t, 3>{6, path.str().empty() ? 0u : 2u, 2});
    if (what == 2) {
      c.note("erase({})", path.str());
      pointer.empty() ? void(plain = json::object())
                      : plain.patch_inplace({{{"op", "remove"}, {"path", path.str()}}});
      return x.erase(me, path);
    }
    if (what == 0 && kind == json_kind::counter) {
      c.note("increment({})", path.str());
      at = at.get<std::int64_t>() - 1;
      return x.increment(me, path, -1);
    }
    if (what == 0 && kind == json_kind::text) {
      const std::size_t count = c.flip() ? x.size(path) : 0;
      const std::string typed = count == 0 || c.flip() ? "y" : "";
      c.note("splice({}, 0, {}, {})", path.str(), count, typed);
      at = typed + (count == 0 ? at.get<std::string>() : "");
      return x.splice(me, path, 0, count, typed);
    }
    const auto position = [&](std::size_t bound) {
      return static_cast<std::size_t>(c.below(2 * c.elements()) % bound);
    };
    if (what == 0 && kind == json_kind::list && at.size() > 1 && c.flip()) {
      const std::size_t from = position(at.size()), to = position(at.size());
      c.note("move({}/{}, {})", path.str(), from, to);
      plain.patch_inplace({{{"op", "move"}, {"from", (path / from).str()}, {"path", (path / to).str()}}});
      return x.move(me, path / from, to);
    }
    const auto [typed, untyped] = value(c);
    if (what == 0 && kind == json_kind::list) {
      const std::size_t index = position(at.size() + 1);
      c.note("insert({}/{}, {})", path.str(), index, untyped.dump());
      at.insert(at.begin() + static_cast<std::ptrdiff_t>(index), untyped);
      return x.insert(me, path / index, typed);
    }
    const bool adds_key = what == 0 && kind == json_kind::map;
    const json_path where =
        adds_key ? path / std::string(1, static_cast<char>('a' + c.below(c.elements()) % 26)) : path;
    c.note("set({}, {})", where.str(), untyped.dump());
    plain[json::json_pointer(where.str())] = untyped;
    return x.set(me, where, typed);
  }
};

/// A document with a list, a text, a counter and a map. `mutate` tries other shapes.
template <std::same_as<document> T>
struct plain<T> {
  using json = nlohmann::json;
  struct type {
    json root = json::object();
    bool operator==(const type&) const = default;
    fmt::appender print(fmt::appender out) const { return fmt::format_to(out, "{}", root.dump()); }
  };
  enum kind : std::size_t { insert, move, erase, patch, splice, increment, set, set_default, erase_key };

  static T apply(T& x, type& all, replica& me, source& c) {
    const std::size_t what = detail::pick<12, 4, 2, 1, 2, 1, 2, 1, 1>(c);
    const int number = c.item<int>();
    const std::string key = what <= patch                   ? "list"
                            : what == splice                ? "text"
                            : what == increment             ? "sum"
                            : what == erase_key && c.flip() ? c.one_of(std::array{"list", "text", "sum"})
                                                            : c.item<std::string>() + "/";
    const json_path path = json_path() / key;
    constexpr std::array names{"insert",    "move", "erase",       "patch", "splice",
                               "increment", "set",  "set_default", "erase"};
    detail::note_call(c, names.at(what), key, number);
    if (what == erase_key) return all.root.erase(key), x.erase(me, path);
    json& at = all.root[key];
    if (what == set || (what == set_default && at.is_null())) at = {{"n", number}};
    if (what == set) return x.set(me, path, at);
    if (what == set_default) return x.set_default(me, path, {{"n", number}});
    if (what == increment)
      return at = (at.is_null() ? 0 : at.get<std::int64_t>()) + number, x.increment(me, path, number);
    if (what == splice && at.is_null()) return at = "", x.set(me, path, as_text());
    if (what == splice) {
      auto& characters = at.get_ref<std::string&>();
      const std::size_t position = c.below(characters.size() + 1),
                        count = position < characters.size() && c.flip() ? 1 : 0;
      characters.replace(position, count, std::to_string(number));
      return x.splice(me, path, position, count, std::to_string(number));
    }
    if (at.empty()) return x.set(me, path, at = json::array({number}));
    const std::size_t from = c.below(at.size() + (what == insert ? 1 : 0)),
                      to = what == insert ? from : c.below(at.size());
    c.note("at {} and {}", from, to);
    const json element = what == insert ? json(number) : at[from];
    if (what != insert) at.erase(from);
    if (what == erase) return x.erase(me, path / from);
    at.insert(at.begin() + static_cast<std::ptrdiff_t>(to), element);
    if (what == patch)
      return x.patch(me, {{{"op", "move"}, {"from", (path / from).str()}, {"path", (path / to).str()}}});
    return what == insert ? x.insert(me, path / to, element) : x.move(me, path / from, to);
  }
  static type value(const document_contents& x) { return {x.get()}; }
};
/// @endcond
}  // namespace hearsay::laws
