// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>

#include <hearsay/laws/mutate.hpp>
#include <hearsay/laws/types/or_counter.hpp>
#include <hearsay/laws/types/text.hpp>
#include <hearsay/wire/field.hpp>

namespace hearsay::laws {

/// @cond
/// Changes one of two fields of each kind. There is no model, because the kinds have theirs.
template <std::same_as<named_fields> T>
struct mutate<T> {
  static T apply(T& x, replica& me, source& c) {
    const char* const name = c.flip() ? "b" : "a";
    const std::uint64_t kind = c.below(4);
    c.note("{} ", name);
    if (kind == 2)
      return x.update(me, field<or_counter>(name), [&](auto& sum) { mutate<or_counter>::apply(sum, me, c); });
    if (kind == 3)
      return x.update(me, field<text>(name), [&](auto& body) { mutate<text>::apply(body, me, c); });
    const bool removes = c.flip();
    const int value = c.item<int>();
    c.note("{}({})", kind == 0 ? removes ? "clear" : "set" : removes ? "remove" : "add", value);
    if (kind == 0) {
      return x.update(me, field<lww_field<int>>(name),
                      [&](auto& one) { removes ? one.clear(me) : one.set(me, value); });
    }
    return x.update(me, field<or_set<int>>(name),
                    [&](auto& all) { removes ? all.remove(me, value) : all.add(me, value); });
  }
};
/// @endcond

}  // namespace hearsay::laws
