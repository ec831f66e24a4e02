// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>
#include <cereal/types/string.hpp>
#include <cereal/types/vector.hpp>

#include <cstdint>
#include <string>
#include <vector>

#include <hearsay/crdt/counter_map.hpp>
#include <hearsay/crdt/lww_field.hpp>
#include <hearsay/crdt/lww_map.hpp>
#include <hearsay/crdt/marks.hpp>
#include <hearsay/crdt/or_map.hpp>
#include <hearsay/crdt/or_set.hpp>
#include <hearsay/crdt/pn_counter.hpp>
#include <hearsay/crdt/product.hpp>
#include <hearsay/crdt/text.hpp>

/// The types that C++ programs have in common with the command `hearsay` and with web pages. An object of one
/// of these types is the same object for all of them (docs/guide/kinds.md):
///
///     auto visits = node.open<hearsay::common::counter>("visits");  // hearsay incr visits
namespace hearsay::common {

/// A number that goes up and down.
using counter = pn_counter;
/// Counters by key, each with an optional deadline.
using counters = counter_map<std::string>;
/// A set of strings.
using set = or_set<std::string>;
/// Strings by key. The last write to a key wins.
using map = lww_map<std::string, std::string>;

/// The fields of a `common::text`.
struct text_fields {
  hearsay::text text;    ///< the characters
  hearsay::marks marks;  ///< their formats and comments
};
/// A text with marks. A plain `hearsay::text` of the same name is another object.
using text = product<text_fields>;

/// A version of a text. It is a plain value, which you can keep wherever you like.
struct text_snapshot {
  std::string value{};               ///< the characters
  std::vector<marked_span> marks{};  ///< as `marks::spans` returns them

  /// Whether both have the same characters and marks.
  friend bool operator==(const text_snapshot&, const text_snapshot&) = default;
  /// Encodes or decodes the version with cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(CEREAL_NVP(value), CEREAL_NVP(marks));
  }
};

/// How a range of characters differs between two versions.
enum class text_change : std::uint8_t {
  same,       ///< nothing
  added,      ///< only the later version has them
  removed,    ///< only the earlier version has them
  formatted,  ///< both have them, but with other marks
};

/// Neighbouring characters to which the same has happened.
struct text_part {
  text_change change{};  ///< what has happened
  text_snapshot
      content{};  ///< the characters, with their marks in the later version unless they were removed

  /// Compares the members.
  friend bool operator==(const text_part&, const text_part&) = default;
};

/// The current version of a text.
inline text_snapshot snapshot(const text& of) { return {of->text.str(), of->marks.spans(of->text)}; }

/// Compares two versions: their lines, then the words of the lines that differ, and then the marks of equal
/// words. The parts are in the order of the text. Throws std::invalid_argument if a version is not valid
/// UTF-8, or if one of its marks ends after it or overlaps another one of that name.
std::vector<text_part> difference(const text_snapshot& before, const text_snapshot& after);

/// Makes a text equal to a version, and returns the delta. This is an ordinary edit of what differs, so the
/// concurrent typing of others stays in its place. If two writers restore at once, the words that return are
/// there twice. Throws like `difference`, and then changes nothing.
text restore(text& x, replica& by, const text_snapshot& version);

/// Strings by key, each with an optional deadline.
using expiring_map = or_map<std::string, lww_field<std::string>>;

}  // namespace hearsay::common
