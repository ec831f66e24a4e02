// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <variant>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/dot.hpp>

/// A *derived writer* is no replica. Its id is a hash of what it writes, so replicas that write the same make
/// the same events, which count once. docs/internals/documents.md has the model.
///
/// > The hashes and the ids are part of the format. Replicas of all versions have to agree on them.
namespace hearsay::detail {

/// What a writer writes.
enum class derivation : std::uint8_t {
  none,           ///< it is a replica
  first_content,  ///< a new list or text
  default_value,  ///< see `document::set_default`
  rescue,         ///< a copy of what a concurrent removal has destroyed
};

/// The same on every machine.
std::uint64_t stable_hash(std::string_view bytes, std::uint64_t seed = 0) noexcept;
std::uint64_t stable_hash(std::uint64_t number, std::uint64_t seed) noexcept;
inline std::uint64_t stable_hash(dot event, std::uint64_t seed = 0) noexcept {
  return stable_hash(event.counter, stable_hash(event.by.value, seed));
}

/// `nested` is true if the hash covers the place of the value in a container, whose context it shares.
replica_id derived_writer(derivation of, bool nested, std::uint64_t hash) noexcept;
derivation derivation_of(replica_id writer) noexcept;
/// The number of such writers in a context. O(log n).
std::size_t count_derived(const causal_context& in, derivation of, bool nested) noexcept;
/// Whether a context has derived writers that are not `nested`. O(log n).
bool has_unnested_writers(const causal_context& in) noexcept;

/// Gives events other writers. Their counters stay.
struct renaming {
  enum class scope : std::uint8_t {
    rescue,         ///< all writers become ones that rescue a part of a document
    nested_rescue,  ///< the same for an item of a tree
    nesting,        ///< derived writers become `nested` ones
  };

  scope of;
  std::uint64_t salt;

  replica_id operator()(replica_id writer) const noexcept;
  dot operator()(dot event) const noexcept {
    return event.counter == 0 ? event : dot{(*this)(event.by), event.counter};
  }
};

/// Makes a store rename the dots that a leaf refers to, when it inserts the leaf.
template <class Leaf>
void rename([[maybe_unused]] Leaf& leaf, [[maybe_unused]] const renaming& names) {
  if constexpr (requires { leaf.names = &names; }) {
    leaf.names = &names;
  } else if constexpr (requires { leaf.inner; }) {
    rename(leaf.inner, names);
  } else if constexpr (requires { leaf.valueless_by_exception(); }) {
    std::visit([&](auto& each) { rename(each, names); }, leaf);
  }
}

/// Copies the leaves with these dots into another store, under their new names.
template <class Store>
void copy_renamed(const Store& from, const causal_context& dots, const renaming& names, Store& to) {
  dots.for_each_interval([&](replica_id by, interval within) {
    from.for_each(by, within, [&](interval run, typename Store::leaf leaf) {
      rename(leaf, names);
      return to.insert(names(by), run, leaf), true;
    });
  });
}

/// Adds to `to` all dots of `seen` whose writers are in `among`, under their new names. So a renamed copy
/// also tells which events were dead, and the copies of two replicas merge as the originals would.
void add_renamed(const causal_context& seen, const causal_context& among, const renaming& names,
                 causal_context& to);

}  // namespace hearsay::detail
