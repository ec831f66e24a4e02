// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include <hearsay/gossip/detail/ledger/object_table.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/comparison/copies.hpp"
#include "transport/gossip/ledger/retention.hpp"

namespace hearsay::gossip {

/// Chooses and composes the questions of one `comparison`. It owns what is still to be asked, and what this
/// node has learned about each object.
///
/// > An object has at most one open question, which stays until its answer has arrived, or the object is
/// > skipped or erased.
///
/// A question first names the events that this node has seen, so that the peer sends exactly what is new.
/// Then come sums of equal intervals, whose borders both nodes can compute.
class questions {
 public:
  struct needs {
    const gossip::options& options;
    const object_table& objects;
    const gossip::retention& retention;
    gossip::copies& copies;
  };

  explicit questions(const needs& with) : with_(with) {}

  // What this node has learned about an object, apart from its parts.
  struct notes {
    causal_context lacks{};                // what the peer lacks; see `gaps::encode`
    bool from_state = false;               // the peer has opened the object
    std::size_t received = 0;              // bytes of parts
    std::vector<strips> unasked{};         // halves of questions whose answers were too large
    unsigned splits = 0;                   // of such questions
    instant busy_since = instant::max();   // at this node or at the peer
    bool has_receipts = false;             // all pages have arrived in this pass
    std::optional<std::uint64_t> early{};  // the last `piece::early` of this copy
    bool needs_all = false;                // see `copies::mark_whole`
    causal_context covered{};              // events whose sums this node does not ask about
  };
  // A question while this node adds what it has of the object, in steps.
  struct survey {
    state_hash hash{};
    question asked{};
    cursor at{};
    std::vector<strips::tally> tallies{};
    std::size_t parts = 0;  // of the peer that are in `tallies`
    unsigned pauses = 0;    // in a row, while the program uses the object
  };
  // The next fetch, while this node adds its questions.
  struct draft {
    std::optional<survey> current{};
    fetch body{};
    std::size_t room = 0;  // in bytes
    object_key last{};     // that was considered
    bool paused = false;   // the program has interrupted the last step
  };

  /// Forgets everything.
  void clear();
  /// Forgets what holds only for one pass over the objects.
  void begin_pass();
  /// Asks about all objects of the peer.
  void ask_about_all() { done_ = object_key(); }
  /// Makes this the next question about its object.
  void ask(const question& next) { open_.insert_or_assign(next.object, next); }
  /// Asks no more about an object.
  void drop(const object_key& key) { open_.erase(key); }
  /// The same for an object that a program keeps locked. It becomes incomplete.
  void skip(const object_key& key);
  /// Notes that an object is locked. Skips it, and returns true, if that has lasted for long.
  bool skip_if_stuck(const object_key& key, instant now);
  /// True if nothing is left to ask.
  bool finished() const { return !done_ && open_.empty(); }

  /// Makes a step for the next fetch. Returns true if it is complete. `lagging` is true if this node lacks
  /// batches of the peer.
  bool compose(draft& next, bool lagging, instant now);
  /// Takes the answer to a question. `found` is null if the peer has nothing to say. Returns true if that was
  /// the last question about the object.
  bool advance(const question& asked, const piece* found);
  /// Notes how far an answer has covered `fetch::others`. See `chunk::until`.
  void advance_others(const fetch& asked, const std::optional<object_key>& until);

  /// The notes about an object. Creates them if there are none.
  notes& notes_on(const object_key& key) { return about_[key]; }
  /// The notes about all objects.
  const std::map<object_key, notes>& all_notes() const { return about_; }

 private:
  enum class ready : std::uint8_t { yes, not_yet, busy, never };

  std::size_t shorten(question& asked);
  std::optional<question> next_question(draft& next);
  ready prepare(survey& of, const cutoffs& expired, bool lagging);
  bool split(const question& asked);

  const needs with_;
  std::optional<object_key> done_;  // up to here, all objects were asked about; nothing: no more are left
  std::map<object_key, question> open_;  // what to ask next
  std::set<object_key> busy_;            // objects that the program was using
  std::map<object_key, notes> about_;
};

}  // namespace hearsay::gossip
