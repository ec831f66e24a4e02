// SPDX-License-Identifier: BSL-1.0
#include <hearsay/gossip/detail/object/any_value.hpp>

namespace hearsay::gossip {

value_ptr any_value::copy() const {
  value_ptr made = blank();
  made->assign(*this);
  return made;
}

value_ptr any_value::parse(std::span<const std::byte> from, const wire::limits& limits) const {
  value_ptr made = blank();
  made->decode(from, limits);
  return made;
}

timestamp any_value::expired_tombstones(const cutoffs& expired) const {
  const traits facts = type();
  return facts.restampable || (facts.tombstones && expired.keep != duration{0}) ? expired.tombstones_before
                                                                                : timestamp{};
}

}  // namespace hearsay::gossip
