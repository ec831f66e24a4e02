// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>

#include "undo_actions.hpp"

namespace hearsay::detail::undoing {

/// Brings back an erased value. The content of its lists, texts and counters gets the dots that a repair
/// would give it, so it is there once, whoever else brings it back. `erased` has the leaves that the erase
/// has taken. Does nothing if they do not suffice.
void revive(document& x, replica& by, const std::string& path, const picture& old, const document& erased,
            new_ids& renamed);

}  // namespace hearsay::detail::undoing
