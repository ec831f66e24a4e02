// SPDX-License-Identifier: BSL-1.0
#include <hearsay/crdt/detail/journal.hpp>

namespace hearsay::detail {

void journal::tell_any(const void* state, const std::type_info& type, const void* change, bool merged) {
  for (journal* each = top(); each != nullptr; each = each->outer_) {
    if (each->begin_ == state) {
      if (*each->type_ == type)
        return each->add(change, merged);  // a product and its first field share an address
    } else if (!merged && *each->type_ == type) {
      each->copied_ = true;
    }
  }
}

void journal::keep_any(const void* state, const std::type_info& type) {
  for (journal* each = top(); each != nullptr; each = each->outer_) {
    if (each->begin_ == state && *each->type_ == type) return each->keep();
  }
}

}  // namespace hearsay::detail
