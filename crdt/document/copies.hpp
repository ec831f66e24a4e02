// SPDX-License-Identifier: BSL-1.0
//
// The copies with which a replica rescues a list, a text or a counter. docs/internals/documents.md has the
// model.
#pragma once

#include <cstdint>
#include <set>
#include <utility>

#include <hearsay/document/detail/path_store.hpp>

namespace hearsay::detail {

/// A copy has a base of its own, its *seal*. The counter of a seal has this bit, which no replica reaches, 32
/// bits of the hash of its path, and a byte for its *generation*: how often the content has been copied.
/// Its writer is a hash of the first base.
inline constexpr std::uint64_t seal_bit = std::uint64_t{1} << 40;
/// A later copy gets no seal. This ends an exchange of copies and removals with a replica that never learns
/// that its claim has gone.
inline constexpr std::uint64_t last_generation = 64;

/// The counter of generation 0.
inline std::uint64_t before_seals(const path_store& store, slot_number x) {
  return seal_bit | (store.hash_of(x) >> 32 << 8);
}
inline std::uint64_t before_seals(dot seal) { return seal.counter >> 8 << 8; }

inline bool is_copy(replica_id by) { return by == derived_writer(derivation::rescue, false, by.value); }
inline bool is_seal(dot base) {
  return is_copy(base.by) && base.counter / seal_bit == 1 &&
         base.counter <= before_seals(base) + last_generation;
}

/// The writer with which a replica claims its first content. Unlike other claims, that keeps no default.
inline replica_id first_claimant(replica_id author) {
  return derived_writer(derivation::first_content, true, stable_hash(author.value, 0xc1a1'0000));
}
inline bool is_first_content(dot event) { return derivation_of(event.by) == derivation::first_content; }

/// Whether a state or a delta has seen an event, and has no leaf for it.
inline bool is_removed(const path_store& store, const causal_context& seen, dot event) {
  return seen.contains(event) && store.for_each(event.by, {event.counter, event.counter},
                                                [](interval, const path_store::leaf&) { return false; });
}

/// What a rescue makes of an erased container, and the new id of each old one.
struct container_copy : path_store::repair {
  renaming names{};
  std::uint64_t renamings = 0;  ///< how often `names` applies
};
/// The copy for an undo. `erased` has the leaves with the dots `taken`, and the state has `seen` all others.
container_copy copy_erased(const path_store& erased, const causal_context& taken, slot_number x,
                           json_kind kind, const causal_context& seen);

/// The kind of a marker whose content a `set` can keep, or else `absent`.
json_kind kept_kind(const path_store::leaf& leaf);
bool is_live_sum(const path_store::leaf& leaf);
/// Whether a counter has a copy of one of its sums. Rarely, that of another sum passes for it.
bool has_copy_of_sum(const path_store& store, slot_number counter, dot sum);

/// What rescues have brought back of a container, and its seals. Sums that are erased do not count.
causal_context copies_at(const path_store& store, slot_number x, json_kind kind);

/// The containers that have a copied leaf or a seal `among` these dots.
std::set<std::pair<slot_number, json_kind>> copied_containers(const path_store& store,
                                                              const causal_context& among);

/// Adds the seals `among` these dots that have gone before, if `removed` has copies of their container. A
/// replica that still has one of them, and a claim, then notices the loss.
void add_dead_seals(const path_store& store, const causal_context& among, causal_context& removed);

/// Makes a delta erase the copied sums among `removed`, instead of removing them. The writer of a sum can
/// continue it, and the next copy then needs the same dot.
void keep_copied_sums(const path_store& store, const causal_context& removed, path_store& delta);

}  // namespace hearsay::detail
