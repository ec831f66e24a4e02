// SPDX-License-Identifier: BSL-1.0
//
// How a default gives way. An edit of it may still be on its way, so a repair only hides it, by a *veil*.
// That edit removes the dot of the veil, whichever of the two comes first.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include <hearsay/document/detail/path_store.hpp>

#include "notes.hpp"

namespace hearsay::detail {

inline bool is_default(dot event) noexcept { return derivation_of(event.by) == derivation::default_value; }
/// The dot of the note that hides the marker or the birth of a default.
inline dot veil_of(dot event) noexcept { return {event.by, event.counter | std::uint64_t{1} << 41}; }
inline bool is_veiled(const path_store& store, slot_number x, dot event) noexcept {
  return has_note(store, x, note::veil, veil_of(event));
}
/// Whether only defaults have written the content of these kinds at a node.
bool is_untouched(const path_store& store, slot_number x, path_store::kinds which);
/// What defaults contribute to the counter at a node.
std::int64_t default_amount(const path_store& store, slot_number x);
/// Whether a default has marked a map whose content was erased with an earlier version of that default.
bool is_hollow(const path_store& store, slot_number x, dot marker) noexcept;
/// The kinds that have markers at a node, but only veiled ones.
path_store::kinds veiled_kinds(const path_store& store, slot_number x) noexcept;
/// The characters of the defaults that have given way to another text at this node.
causal_context veiled_characters(const path_store& store, slot_number x);
/// Their numbers, by their positions in the stored text.
std::map<std::size_t, std::size_t> veiled_ranges(const path_store& store, slot_number x);

/// The text of a node, in which veiled characters count as erased. It is a copy only if there are any.
class shown_text {
 public:
  shown_text(const path_store& store, slot_number x);

  const dot_text& operator*() const noexcept { return stored_ != nullptr ? *stored_ : copy_; }
  const dot_text* operator->() const noexcept { return &**this; }
  std::string str() const { return (**this).substr(0, (**this).size()); }

 private:
  const dot_text* stored_ = nullptr;
  dot_text copy_;
};

/// Whether nobody has typed between these characters, or has erased any.
bool is_intact(const dot_text& text, const causal_context& characters);

/// Veils the untouched defaults at a node to which somebody else has written.
void veil_defaults(const path_store& store, const causal_context& seen, slot_number x,
                   path_store::repair& to);
/// Calls `f(dot)` for the veils of a node that an edit within its content of this kind has to remove. They
/// need not be there yet.
void for_each_lifted_veil(const path_store& store, slot_number x, json_kind kind, function_ref<void(dot)> f);

}  // namespace hearsay::detail
