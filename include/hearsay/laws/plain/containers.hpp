// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <map>
#include <vector>

#include <hearsay/crdt/list.hpp>
#include <hearsay/crdt/or_map.hpp>
#include <hearsay/crdt/tree.hpp>
#include <hearsay/laws/plain.hpp>
#include <hearsay/laws/plain/collections.hpp>
#include <hearsay/laws/plain/nested.hpp>

// The plain models of the containers of causal types.
namespace hearsay::laws {

/// @cond
// A key can stay with a value that looks empty, such as a counter that is back at 0. The model leaves these
// out.
template <detail::plain_item K, has_plain V>
struct plain<or_map<K, V>> {
  using type = detail::plain_map<K, plain_type<V>>;
  static or_map<K, V> apply(or_map<K, V>& x, type& all, replica& me, source& c) {
    const std::size_t what = detail::pick<9, 1, 2>(c);
    if (what == 2) return detail::erase_keys(x, all, me, c);
    const auto key = c.item<K>();
    detail::note_call(c, what == 0 ? "update" : "put", key);
    if (what == 1) all.erase(key);
    const auto change =
        detail::change_nested<V>(all[key], me, c, [&] { c.flip() ? x.erase(me, key) : x.clear(me); });
    auto delta = what == 0 ? x.update(me, key, change) : x.put(me, key, change);
    if (all[key] == plain_type<V>()) all.erase(key);
    return delta;
  }
  static type value(const or_map_contents<K, V>& x) {
    type all;
    for (const auto& [key, each] : x) all.emplace(key, plain<V>::value(each));
    all = detail::counted(x, std::move(all));
    std::erase_if(all, [](const auto& each) { return each.second == plain_type<V>(); });
    return all;
  }
};

template <class T>
requires(hearsay::detail::causal_type<T> ? has_plain<T> : detail::plain_item<T>) struct plain<list<T>> {
  static constexpr bool nested = hearsay::detail::causal_type<T>;
  using type = std::vector<typename std::conditional_t<nested, plain<T>, std::type_identity<T>>::type>;
  enum kind : std::size_t { insert, move, change, erase, push_back, clear };

  static list<T> apply(list<T>& x, type& all, replica& me, source& c) {
    const std::size_t drawn = detail::pick<14, 5, 6, 3, 2, 1>(c), what = all.empty() ? insert : drawn;
    if (what == clear) return detail::note_call(c, "clear"), all.clear(), x.clear(me);
    const std::size_t position =
        what == push_back ? all.size() : c.below(all.size() + (what == insert ? 1 : 0));
    const auto at = [&](std::size_t i) { return all.begin() + static_cast<std::ptrdiff_t>(i); };
    if (what == erase) {
      const std::size_t count = (std::min)(c.below(std::size_t{3}), all.size() - position);
      all.erase(at(position), at(position + count));
      return detail::note_call(c, "erase", position, count), x.erase(me, position, count);
    }
    if (what == move) {
      const std::size_t to = c.below(all.size());
      typename type::value_type moved = std::move(all[position]);
      all.erase(at(position));
      all.insert(at(to), std::move(moved));
      return detail::note_call(c, "move", position, to), x.move(me, position, to);
    }
    if (what != change) all.emplace(at(position));
    if constexpr (nested) {
      detail::note_call(c, what == change ? "update" : "insert", position);
      const auto fill =
          detail::change_nested<T>(all[position], me, c, [&] { c.flip() ? x.erase(me, 0) : x.clear(me); });
      return what == change   ? x.update(me, position, fill)
             : what == insert ? x.insert(me, position, fill)
                              : x.push_back(me, fill);
    } else {
      const T next = all[position] = c.item<T>();
      detail::note_call(c, what == change ? "set" : "insert", position, next);
      return what == change   ? x.set(me, position, next)
             : what == insert ? x.insert(me, position, next)
                              : x.push_back(me, next);
    }
  }
  static type value(const list_contents<T>& x) {
    type all;
    for (const auto& each : x) {
      if constexpr (nested) {
        all.push_back(plain<T>::value(each));
      } else {
        all.push_back(each);
      }
    }
    return detail::counted(x, std::move(all));
  }
};

template <has_plain T>
struct plain<tree<T>> {
  using children = std::map<dot, std::vector<dot>>;  // of the items that have some
  using type = std::pair<children, std::map<dot, plain_type<T>>>;
  enum kind : std::size_t { insert, move, update, erase, empty_trash };

  static tree<T> apply(tree<T>& x, type& all, replica& me, source& c) {
    const std::size_t drawn = detail::pick<9, 5, 3, 2, 1>(c);
    const dot top = drawn == move && c.flip() ? tree_trash : tree_root;
    const std::size_t what = drawn == empty_trash || all.first.contains(top) ? drawn : insert;
    if (what == empty_trash)
      return detail::note_call(c, "empty_trash"), destroy(all, tree_trash), x.empty_trash(me);
    const auto change = [&](dot item) {
      return detail::change_nested<T>(all.second[item], me, c, [&x, &me, item] { x.erase(me, item); });
    };
    dot item = x.next_id(me);
    if (what != insert) {
      dot former = top;
      item = descend(all.first, c.one_of(all.first.at(top)), former, c);
      if (what == update) return detail::note_call(c, "update", item), x.update(me, item, change(item));
      std::erase(all.first.at(former), item);
      if (all.first.at(former).empty()) all.first.erase(former);
    }
    if (what == erase)
      return detail::note_call(c, "erase", item), all.first[tree_trash].push_back(item), x.erase(me, item);
    dot ignored;
    const dot parent = descend(all.first, tree_root, ignored, c);
    std::vector<dot>& siblings = all.first[parent];
    const std::size_t position = c.below(siblings.size() + 1);
    siblings.insert(siblings.begin() + static_cast<std::ptrdiff_t>(position), item);
    detail::note_call(c, what == move ? "move" : "insert", item, parent, position);
    if (what == move) return x.move(me, item, parent, position);
    return siblings.back() == item ? x.push_back(me, parent, change(item))
                                   : x.insert(me, parent, position, change(item));
  }
  static type value(const tree_contents<T>& x) {
    type all;
    for (const dot top : {tree_root, tree_trash}) {
      x.walk(top, [&](dot item, std::size_t) {
        all.first[x.parent(item)].push_back(item);
        all.second.emplace(item, plain<T>::value(*x.get(item)));
      });
    }
    all.second = detail::counted(x, std::move(all.second));
    return all;
  }

 private:
  // Draws `item` or one below it, and then sets `parent`.
  static dot descend(const children& all, dot item, dot& parent, source& c) {
    for (auto levels = detail::pick<3, 1, 1>(c); levels > 0 && all.contains(item); --levels)
      parent = std::exchange(item, c.one_of(all.at(item)));
    return item;
  }
  static void destroy(type& all, dot item) {
    all.second.erase(item);
    if (const auto below = all.first.extract(item)) {
      for (const dot each : below.mapped()) destroy(all, each);
    }
  }
};
/// @endcond

}  // namespace hearsay::laws
