// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/crdt/text.hpp>
#include <hearsay/laws/alphabet.hpp>
#include <hearsay/laws/mutate.hpp>
#include <hearsay/laws/print.hpp>

namespace hearsay::laws {

/// @cond

/// Each character is a node of a tree, and its writer chooses its parent among the characters that it sees.
/// An erased character stays in the tree.
template <>
struct model<text> {
  struct op {
    bool erases;
    std::uint64_t place, amount;
    std::size_t position(std::size_t size) const { return static_cast<std::size_t>(place % (size + 1)); }
    std::size_t count(std::size_t size) const {
      return (std::min)(static_cast<std::size_t>(amount + 1), size - position(size));
    }
    const std::vector<std::string>& characters() const {
      static const std::array<std::vector<std::string>, 4> strings{
          {{"a"}, {"b", "c"}, {"\u00fc", "\U0001f600", "d"}, std::vector<std::string>(300, "x")}};
      return strings[static_cast<std::size_t>(amount)];
    }
  };

  static op draw(source& c) {
    const bool erases = c.weighted(std::array<std::uint64_t, 2>{5, 3}) != 0;
    const auto place = c.below(2 * c.elements());
    constexpr std::array<std::uint64_t, 4> amounts{20, 10, 10, 1};
    const auto possible = std::min<std::uint64_t>(c.elements(), amounts.size());
    return {erases, place, c.weighted(std::span(amounts).first(static_cast<std::size_t>(possible)))};
  }

  struct id {
    std::size_t replica;  // 0 for the beginning of the text
    std::size_t number;
    friend auto operator<=>(const id&, const id&) = default;
  };
  struct character {
    id parent;
    bool right;
    std::string text;
  };
  struct history {
    std::map<id, character> all;
    std::vector<std::vector<id>> inserted, erased;  // by each operation

    // The characters and tombstones that remain of some operations, in the order of the text.
    std::vector<id> order(const operation_set& seen) const {
      std::set<id> there;
      for (std::size_t i = 0; i < inserted.size(); ++i) {
        if (!seen.test(i)) continue;
        there.insert(inserted[i].begin(), inserted[i].end());
        there.insert(erased[i].begin(), erased[i].end());
      }
      std::map<std::pair<id, bool>, std::vector<id>> children;
      std::set<std::tuple<id, bool, id>> orphans;
      for (const auto& each : there) {
        const auto& [parent, right, text] = all.at(each);
        if (parent == id{} || there.contains(parent)) {
          children[{parent, right}].push_back(each);
        } else {
          orphans.emplace(parent, right, each);
        }
      }
      std::vector<id> found;
      std::vector<std::pair<id, bool>> left;  // nodes still to visit, and whether only the node itself
      const auto visit = [&](const id& top) {
        left.emplace_back(top, false);
        while (!left.empty()) {
          const auto node = left.back().first;
          const bool itself = left.back().second;
          left.pop_back();
          if (itself) {
            if (node != id{}) found.push_back(node);
            continue;
          }
          const auto push = [&](bool right) {
            const auto& some = children[{node, right}];
            for (auto at = some.rbegin(); at != some.rend(); ++at) left.emplace_back(*at, false);
          };
          push(true);
          left.emplace_back(node, true);
          push(false);
        }
      };
      visit({});
      for (const auto& orphan : orphans) visit(std::get<2>(orphan));
      return found;
    }
    std::set<id> gone(const operation_set& seen) const {
      std::set<id> found;
      for (std::size_t i = 0; i < erased.size(); ++i) {
        if (seen.test(i)) found.insert(erased[i].begin(), erased[i].end());
      }
      return found;
    }
  };

  static std::string expected(std::span<const issued<op>> all, const operation_set& seen) {
    history past;
    std::map<std::size_t, std::size_t> numbers;
    for (const auto& operation : all) {
      auto order = past.order(operation.saw);
      const auto gone = past.gone(operation.saw);
      std::vector<std::size_t> visible;  // indices into `order`
      for (std::size_t i = 0; i < order.size(); ++i) {
        if (!gone.contains(order[i])) visible.push_back(i);
      }
      const auto position = operation.what.position(visible.size());
      auto& inserted = past.inserted.emplace_back();
      auto& erased = past.erased.emplace_back();
      if (operation.what.erases) {
        for (std::size_t i = 0; i < operation.what.count(visible.size()); ++i)
          erased.push_back(order[visible[position + i]]);
        continue;
      }
      const auto next = position == 0 ? 0 : visible[position - 1] + 1;
      const auto before = next == 0 ? id{} : order[next - 1];
      const bool has_right = std::ranges::any_of(order, [&](const id& each) {
        const auto& node = past.all.at(each);
        return node.parent == before && node.right;
      });
      auto parent = has_right ? order[next] : before;
      auto right = !has_right;
      for (const auto& text : operation.what.characters()) {
        const id fresh{operation.replica + 1, ++numbers[operation.replica]};
        past.all.emplace(fresh, character{parent, right, text});
        inserted.push_back(fresh);
        parent = fresh;
        right = true;
      }
    }
    std::string text;
    const auto gone = past.gone(seen);
    for (const auto& each : past.order(seen)) {
      if (!gone.contains(each)) text += past.all.at(each).text;
    }
    return text;
  }
  static std::string value(const text_contents& x) { return x.str(); }
};

template <>
struct mutate<text> {
  static text apply(text& x, replica& me, source& c) {
    const auto op = model<text>::draw(c);
    const auto position = op.position(x.size());
    if (op.erases) {
      c.note("erase({}, {})", position, op.count(x.size()));
      return x.erase(me, position, op.count(x.size()));
    }
    std::string string;
    for (const auto& each : op.characters()) string += each;
    if (c.verbose()) c.note("insert({}, {})", position, print(string));
    return x.insert(me, position, string);
  }
};

/// @endcond
}  // namespace hearsay::laws
