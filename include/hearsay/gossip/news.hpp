// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include <hearsay/gossip/detail/object/keyed.hpp>

namespace hearsay {

/// The options of `shared::watch`.
struct watch_options {
  /// True: each entry also has its old value. The subscription then keeps a copy of all entries. A call with
  /// `news::again` then also lists the removed keys.
  bool old = false;
};

/// What a listener of `shared::watch` receives: the entries of an object that have changed since its last
/// call. They lead from one state that the object really had to a later one.
///
/// | type | key | value |
/// |---|---|---|
/// | a set | an element | the same element |
/// | `lww_map`, `or_map` | a key | what `get` returns; a nested value is reported as a whole |
/// | `counter_map` | a key | its total |
/// | `list` | the id of an element | the element |
/// | `record`, `product` | the index of a field | a `std::variant` that holds the field under this index |
///
/// A value of an `or_map<K, V>` is a read-only copy of the type `V::contents`. A field always has a value,
/// even if it is empty. A key of a `counter_map` is left out while concurrent changes keep its total beyond
/// 64 bits. A listener can receive the removal of a key that it never saw.
template <class T>
struct news {
  using key_type = typename detail::keyed<T>::key;      ///< see above
  using value_type = typename detail::keyed<T>::value;  ///< see above

  /// The current value under one key.
  struct entry {
    key_type key;                     ///< the key
    std::optional<value_type> value;  ///< nothing if the key is not there
    std::optional<value_type> old{};  ///< the value that was reported last; only with `watch_options::old`
    std::size_t position = 0;         ///< in a list, the position of an element that is there
  };

  /// True if `entries` has all entries of the object, so that the listener has to drop those that it had.
  /// That is so in the first call, after `node::erase`, after the listener has thrown, and after it has
  /// fallen far behind. The node copies these entries in one `read`.
  bool again = false;
  /// The entries in the order of their keys. A list has the erased elements first, and then the others by
  /// ascending position: remove all these ids from your copy, and then insert the elements in this order.
  std::vector<entry> entries;
};

}  // namespace hearsay
