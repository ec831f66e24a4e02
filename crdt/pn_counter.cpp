// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <stdexcept>
#include <utility>

#include <hearsay/crdt/pn_counter.hpp>

namespace hearsay {
namespace {

std::optional<std::int64_t> difference(detail::wide_sum added, detail::wide_sum taken) noexcept {
  const auto result = added - taken;  // in two's complement
  const auto value = static_cast<std::int64_t>(result);
  return static_cast<detail::wide_sum>(value) == result ? std::optional(value) : std::nullopt;
}

}  // namespace

std::int64_t pn_counter::value() const {
  const auto result = difference(sums_.up.total(), sums_.down.total());
  if (!result) throw std::overflow_error("pn_counter: the value does not fit into 64 bits");
  return *result;
}

hearsay::metrics pn_counter::metrics() const { return sums_.metrics({}, sizeof *this); }

void pn_counter::merge(const pn_counter& other) {
  sums_.join(other.sums_, nullptr);
  report_merge(*this, other);
}

pn_counter pn_counter::absorb(const pn_counter& delta) {
  pn_counter changes;
  sums_.join(delta.sums_, &changes.sums_);
  report_merge(*this, changes);
  return changes;
}

pn_counter pn_counter::part(cursor& at, std::size_t max_bytes) const {
  constexpr std::size_t entry_bytes = 17;  // an id and the longest varint
  pn_counter out;
  if (at.end) return out;
  auto room = std::max<std::size_t>(1, max_bytes / entry_bytes);
  at.end = sums_.part(at, room, out.sums_);
  return out;
}

summary pn_counter::summary(const range& within, const summary_key& key) const {
  return sums_.summary(within, key);
}

pn_counter pn_counter::part(const range& within, const summary_key&) const {
  pn_counter out;
  out.sums_ = sums_.part(within);
  return out;
}

std::string pn_counter::printed() const {
  using limits = std::numeric_limits<std::int64_t>;
  if (const auto result = difference(sums_.up.total(), sums_.down.total())) return fmt::format("{}", *result);
  return sums_.up.total() > sums_.down.total() ? fmt::format("over {}", limits::max())
                                               : fmt::format("under {}", limits::min());
}

pn_counter pn_counter::add(replica& by, bool down, std::uint64_t amount) {
  pn_counter delta;
  if (amount == 0) return delta;
  auto& sums = down ? sums_.down : sums_.up;
  if (sums.total() + amount > detail::max_sum ||
      !difference(sums_.up.total() + (down ? 0 : amount), sums_.down.total() + (down ? amount : 0))) {
    throw std::overflow_error("pn_counter: the value or a sum would not fit into 64 bits");
  }
  (down ? delta.sums_.down : delta.sums_.up).append(by.author(), sums.add(by.author(), amount));
  detail::report_in_place(*this, delta);
  return delta;
}

}  // namespace hearsay
