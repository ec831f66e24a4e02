// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include <hearsay/crdt/or_set.hpp>
#include <hearsay/laws/alphabet.hpp>
#include <hearsay/laws/mutate.hpp>
#include <hearsay/laws/print.hpp>
#include <hearsay/laws/types/observed.hpp>

namespace hearsay::laws {

/// @cond

/// An element is present if the state has seen an add of it, and no operation on it that had observed that
/// add.
template <class Element>
struct model<or_set<Element>> {
  enum kind : std::size_t { add, remove, clear };
  /// Some adds repeat one element many times, so that counters are whole 64-bit words apart. A few add many
  /// elements, so that tables grow.
  enum amount : std::size_t { once, often, many };
  struct op {
    std::size_t what;
    Element element;
    std::size_t how;

    bool touches(const Element& other) const {
      if (what == clear) return true;
      return how == many ? std::ranges::find(many_elements(), other) != many_elements().end()
                         : element == other;
    }
  };

  static constexpr int times = 64;
  static const std::vector<Element>& many_elements() {
    static const auto all = [] {
      std::vector<Element> elements;
      for (std::uint64_t i = 0; i < 70; ++i) {
        auto c = source::replay({i});
        c.elements(1000);
        elements.push_back(c.item<Element>());
      }
      return elements;
    }();
    return all;
  }

  static op draw(source& c) {
    const auto what = c.weighted(std::array<std::uint64_t, 3>{5, 3, 1});
    auto element = what == clear ? Element{} : c.item<Element>();
    constexpr std::array<std::uint64_t, 3> amounts{100, 7, 1};
    const auto possible = what == add ? std::min<std::uint64_t>(c.elements(), amounts.size()) : 1;
    return {what, std::move(element),
            c.weighted(std::span(amounts).first(static_cast<std::size_t>(possible)))};
  }

  static std::set<Element> expected(std::span<const issued<op>> all, const operation_set& seen) {
    std::set<Element> candidates;
    for (const auto& operation : all) {
      if (operation.what.what == add) candidates.insert(operation.what.element);
      if (operation.what.how == many) candidates.insert(many_elements().begin(), many_elements().end());
    }
    std::erase_if(candidates, [&](const Element& element) {
      const auto there = surviving(all, seen, [&](const op& later, const op& earlier) {
        return later.touches(element) && earlier.touches(element);
      });
      for (std::size_t i = 0; i < all.size(); ++i) {
        if (there.test(i) && all[i].what.what == add && all[i].what.touches(element)) return false;
      }
      return true;
    });
    return candidates;
  }

  static std::set<Element> value(const or_set_contents<Element>& x) { return {x.begin(), x.end()}; }

  /// @name For sets that are values of a map (see `observed`)
  /// @{
  using mark = Element;
  static std::optional<std::vector<mark>> new_marks(const op& x, const std::vector<mark>& there) {
    if (x.what == add) return x.how == many ? many_elements() : std::vector<mark>{x.element};
    for (const auto& element : there) {
      if (x.touches(element)) return std::vector<mark>();
    }
    return std::nullopt;
  }
  static bool removes(const op& x, const mark& element) { return x.touches(element); }
  static std::set<Element> result(const std::vector<mark>& left) { return {left.begin(), left.end()}; }
  /// @}
};

template <class Element>
struct mutate<or_set<Element>> {
  using model_type = model<or_set<Element>>;

  static or_set<Element> apply(or_set<Element>& x, replica& me, source& c) {
    return apply(x, me, c, model_type::draw(c));
  }

  static or_set<Element> apply(or_set<Element>& x, replica& me, source& c,
                               const typename model_type::op& op) {
    if (op.what == model_type::clear) {
      c.note("clear()");
      return x.clear(me);
    }
    if (c.verbose()) c.note("{}({})", op.what == model_type::add ? "add" : "remove", print(op.element));
    if (op.what == model_type::remove) return x.remove(me, op.element);
    if (op.how == model_type::many) {
      c.note(" and others, {} in all", model_type::many_elements().size());
      or_set<Element> delta;
      for (const auto& element : model_type::many_elements()) delta.merge(x.add(me, element));
      return delta;
    }
    auto delta = x.add(me, op.element);
    if (op.how == model_type::often) {
      c.note(" {} times", model_type::times);
      for (int i = 1; i < model_type::times; ++i) delta.merge(x.add(me, op.element));
    }
    return delta;
  }
};

/// @endcond
}  // namespace hearsay::laws
