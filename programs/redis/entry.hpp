// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/detail/stores/dot_fields.hpp>
#include <hearsay/crdt/detail/stores/dot_map.hpp>
#include <hearsay/crdt/detail/stores/dot_values.hpp>
#include <hearsay/crdt/lww_field.hpp>
#include <hearsay/crdt/or_counter.hpp>

#include "change.hpp"

/// What the replicated map holds under one key.
///
/// It merges and is encoded like a `record` of lww_field, or_counter, mv_register and or_map. But it is made
/// of the stores of these types alone, because their contexts and deadlines would make a small hash 40 %
/// larger.
namespace redis {

/// A deadline. It is none of hearsay, which would remove content that another server has extended meanwhile.
struct ending {
  std::int64_t at = never;
  hearsay::timestamp
      of_text{};  ///< the string that its writer saw. A concurrent SET without a deadline stays

  friend auto operator<=>(const ending&, const ending&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(at, of_text);
  }
};

/// A write of a text. It is encoded like one of an lww_field that never ends.
struct text_write {
  std::string value;
  hearsay::timestamp written{};

  hearsay::timestamp rank() const noexcept { return written; }
  friend bool operator==(const text_write&, const text_write&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    hearsay::deadline endless;
    archive(value, written, endless);
  }
};

using texts = hearsay::detail::without_context<hearsay::detail::dot_writes<text_write>>;
using endings = hearsay::detail::without_context<hearsay::detail::dot_values<ending>>;

/// A field or a member. Its value is the last text, plus the increments that the writer of the text has not
/// seen.
using cell = hearsay::detail::dot_fields<std::tuple<texts, hearsay::or_counter>>;
using cells = hearsay::detail::without_context<hearsay::detail::dot_map<std::string, cell>>;

/// A key. It begins like a cell.
using entry =
    hearsay::detail::dot_fields<std::tuple<texts, hearsay::or_counter, endings, cells, cells, cells>>;
enum field : std::size_t { text_field, count_field, ends_field, hash_field, set_field, scores_field };

/// The writer of a change, and where its dots go.
struct writer {
  hearsay::replica& me;
  hearsay::causal_context& context;  ///< of the state
  hearsay::causal_context& seen;     ///< the context of the delta
};

/// Applies a change to `now`, and adds what it has written to `news`, which is empty.
void write(const writer& by, entry& now, entry& news, const change& what);

/// @name What Redis has to show
/// @{
std::optional<kind> type_of(const entry& in);
std::int64_t deadline_of(const entry& in);
std::optional<std::string> text_of(const entry& in, const slot& at);
std::vector<slot> members_of(const entry& in, kind type);
/// @}

/// The events that the value of a slot consists of.
hearsay::causal_context dots_of(const entry& in, const slot& at);

}  // namespace redis
