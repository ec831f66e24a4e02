// SPDX-License-Identifier: BSL-1.0
#pragma once

namespace hearsay {

/// Fixes the order in which the members of a `record` or a `product` are stored:
///
///     using crdt_stored = hearsay::stored<&todo::created, &todo::title, &todo::done>;
///
/// Stored data has the places of the members, not their names. Without this list, the places are those of the
/// declarations, so sorting the struct makes a program misread its data. With it, the declarations can have
/// any order and any names, and a member that is added or removed does not compile. Never change the list. To
/// add it to an existing struct, list the members in the order that they have today. `named_fields` are left
/// out.
template <auto... Members>
struct stored {};

/// Names the members without which a `record` does not exist. Each must be an `lww_field`:
///
///     using crdt_required = hearsay::required<&todo::created, &todo::done>;
///
/// An or_map or a list shows a record only while all of these have a value. So a program can read them
/// without a check, and an erase takes the whole record, whatever others have changed or moved concurrently.
/// For the erase to win always, require a member that is written only when the record is created.
///
/// A new record has to get all required members in one call of `update`, `put` or `insert`. Otherwise that
/// call throws `std::invalid_argument` and changes nothing. If a required member is cleared or reaches its
/// deadline, the record is gone.
///
/// The list changes no bytes, so it can be added later. It then hides the records that lack such a member.
template <auto... Members>
struct required {};

}  // namespace hearsay
