// SPDX-License-Identifier: BSL-1.0
#include <hearsay/crdt/detail/sendable.hpp>
#include <hearsay/crdt/detail/wording.hpp>

namespace hearsay::detail {

void wire_size::refuse_enum(const std::string& number) {
  throw std::invalid_argument(
      fmt::format("hearsay: the enum value {} cannot be sent, since it is outside the "
                  "`hearsay::wire::enum_range` of its type. "
                  "The value was not written. Extend the range on all nodes",
                  number));
}

void wire_size::refuse_empty_elements() {
  throw std::invalid_argument(
      "hearsay: a container cannot be sent, since its elements have no bytes on the wire. Nothing was "
      "changed. Store their number instead");
}

void component_limits::refuse(std::size_t string_bytes, std::size_t elements, std::size_t bytes,
                              std::size_t depth) const {
  const auto too_long = [](const std::string& value, const std::string& option, std::size_t limit,
                           const wording& remedy, const std::string& in_cpp = "raise the limit") {
    return worded<std::length_error>(fmt::format("hearsay: {} cannot be sent, since the limit", value) +
                                     only_in_cpp(option) +
                                     fmt::format(" is {}. The value was not written. Store it ", limit) +
                                     remedy + only_in_cpp(fmt::format(", or {} on all nodes", in_cpp)));
  };
  if (string_bytes > most_->string_bytes) {
    throw too_long(fmt::format("a string of {} bytes", string_bytes), " `gossip.wire.string_bytes`",
                   most_->string_bytes,
                   "in several pieces" + wording("", ", or as a value in a map of bytes", ""));
  }
  if (depth > most_->depth) {
    throw too_long(fmt::format("a value that is nested {} levels deep in its object", depth),
                   " `gossip.wire.depth`", most_->depth, "with fewer levels");
  }
  if (bytes > most_->value_bytes) {
    throw too_long(
        fmt::format("a value of {} bytes, with its keys,", bytes), "", most_->value_bytes,
        "in several pieces",
        fmt::format("set `gossip.wire.frame_bytes` to at least {} and `gossip.wire.elements` to at least {}",
                    2 * (bytes + 128), bytes + 1024));
  }
  throw too_long(fmt::format("a container of {} elements", elements), " `gossip.wire.elements`",
                 most_->elements, "in several pieces");
}

}  // namespace hearsay::detail
