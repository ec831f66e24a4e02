// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <memory>
#include <string>
#include <string_view>

#include "tests/storm/dice.hpp"
#include "tests/storm/judge.hpp"
#include "tests/storm/objects.hpp"

namespace storm {

/// One call of a user.
struct turn {
  const handle& object;
  dice& draw;
  gossip::instant now;
  copy process;       ///< its memory
  std::uint64_t era;  ///< of the object there

  void apply(const json& operation) const { object.apply(operation, now); }
};

/// What the users of one object do to it. A call that finds nothing to do returns an empty change.
class workload {
 public:
  explicit workload(kind of) : type(of) {}
  workload(const workload&) = delete;
  workload& operator=(const workload&) = delete;
  virtual ~workload() = default;

  /// Adds something new.
  virtual change write(const turn& at) = 0;
  /// Removes, replaces or moves something that the user sees.
  virtual change edit(const turn& at) = 0;
  /// The marks in a value. Unless a workload says otherwise, each is a text such as "<7>".
  virtual view read(const json& value) const;
  /// Throws `sim::violation` if a value, on which all nodes agree, has half of a record.
  virtual void check_whole(const json&) const {}
  /// Sets the defaults of the program, so that the edits show which an object has stored for them.
  virtual void set_defaults(const handle&, gossip::instant) const {}

  const kind type;

 protected:
  /// Adds a new mark to a change, and returns its text.
  std::string add_mark(change& to, const place& where = {});
  /// The same as a number in which each mark is a bit. Returns 0 if none is free.
  std::int64_t add_bit(change& to);
  static view bits_of(const json& number, mark first);
  static marks marks_in(const json& value);
  static mark first_mark(const json& value) { return *marks_in(value).begin(); }

  static constexpr mark bits = 52;  // a document replaces a counter that is set to a larger number

 private:
  mark last_ = 1000;
  mark used_bits_ = 0;
  mark calls_ = 0;  // of `add_bit`
};

/// One for each kind, and two for texts; the last three are for documents.
inline constexpr auto workload_names =
    std::to_array<std::string_view>({"counter", "counters", "set", "map", "text", "rich_text", "expiring_map",
                                     "tree", "records", "saved_state", "lists"});

std::unique_ptr<workload> make_workload(std::string_view name);
/// The part of that function for a text with formats and versions.
std::unique_ptr<workload> make_rich_text_workload();
/// The part for documents and trees.
std::unique_ptr<workload> make_document_workload(std::string_view name);

}  // namespace storm
