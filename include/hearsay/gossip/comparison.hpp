// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include <hearsay/gossip/message.hpp>
#include <hearsay/gossip/resources.hpp>

namespace hearsay::gossip {

/// Compares the objects of this node with those of a peer, and copies what this node lacks. This is how a
/// node gets what no log has any more: a new node, one that was away, and one with an incomplete object.
///
/// This node asks, and the peer keeps nothing between two answers. This node merges live entries at once.
/// Removals wait for the end, since the value that replaced a removed one may come later, or never. Only at
/// the end does this node claim to have the batches of the peer. docs/gossip.md has the rules, and their
/// reasons.
class comparison {
 public:
  /// Creates an object without a running comparison.
  explicit comparison(const resources& shared) : shared_(shared) {}

  /// True while this node compares its objects.
  bool active() const { return run_.has_value(); }

  /// Tells a peer to compare its objects with those of this node. Does nothing if it was told a moment ago.
  void offer_to(peer& to, instant now);
  /// Begins a comparison with a peer that has more batches, or the same ones. Throws `decode_error` if the
  /// offer is malformed.
  void on_offer(const peer& from, const offer& body, instant now);
  /// Begins a comparison with a peer, unless there is one.
  void compare(const peer& with, instant now) {
    if (!run_ || !run_->all) begin(with.id, true, now);
  }
  /// Processes an answer. Throws `decode_error` if it is malformed.
  void on_chunk(peer& from, chunk body, instant now);
  /// Notes that batches have arrived. They may be the last ones that a comparison waits for.
  void on_batches(instant now);

  /// Asks what is next, repeats what was not answered, and begins repairs.
  void tick(instant now);
  /// When `tick` must be called next.
  instant next() const;

 private:
  // A part that has arrived.
  struct arrived {
    object_key object;
    bytes part;
    bool whole;  // everything that this node lacked of the object, so nothing of it has to wait
  };
  // What waits for the end, for each object.
  struct withheld {
    std::vector<std::unique_ptr<object::decoded>> removals{};
    std::vector<bytes> parts{};         // of an object that the program has not opened
    std::unique_ptr<object> fresh{};    // receives all parts if the object is outdated
    std::vector<departure> departed{};  // see `object::learn`
    causal_context lacks{};             // the batches that the peer lacks
    std::vector<strips> unasked{};      // halves of questions whose answers were too large
    unsigned splits = 0;                // of such questions
    bool refused = false;               // a part could not be merged or kept
  };
  // A question while this node adds what it has of the object, in steps.
  struct survey {
    state_hash hash{};
    question asked{};
    cursor at{};
    std::vector<strips::tally> tallies{};
    unsigned pauses = 0;  // in a row, while the program uses the object
  };
  // The next fetch, while this node adds its questions.
  struct draft {
    std::optional<survey> current{};
    fetch body{};
    std::size_t room = 0;  // in bytes
    object_key last{};     // that was considered
  };
  struct run {
    replica_id peer;
    bool all = true;                        // false: a repair of incomplete objects, which claims nothing
    std::optional<claims> first{}, last{};  // of the peer, before its first answer and after the last one
    std::optional<object_key> done{};  // up to here, all objects were asked about; nothing: no more are left
    std::map<object_key, question> open{};  // what to ask next
    std::set<object_key> busy{};            // objects that the program was using
    std::optional<draft> next{};
    fetch asked{};
    bool waits = false;  // for the answer
    std::deque<arrived> parts{};
    std::map<object_key, withheld> held{};
    std::size_t held_bytes = 0;  // in `withheld::parts`
    unsigned tries = 0;
    unsigned passes = 0;
    instant again = instant::max();  // when to compare everything again
    instant retry{0};
    instant merge = instant::max();    // when to merge more of `parts`
    instant pull = instant::max();     // when to request the last batches again
    instant give_up = instant::max();  // if the last batches do not come
  };

  void begin(replica_id peer, bool all, instant now);
  void stop();
  void pass(instant now);
  void proceed(instant now);
  void ask(instant now);
  void send(instant now);
  bool compose(draft& next, instant now);
  std::optional<question> next_question(draft& next);
  enum class ready : std::uint8_t { yes, not_yet, busy, never };
  ready prepare(survey& of, const expiry& expired, instant now);
  void take(piece& found, const question* asked, replica_id from, instant now);
  void advance(const question& asked, const piece* found);
  bool split(const question& asked);
  void merge(instant now);
  bool release(instant now);
  void finish(instant now);
  void pull(instant now);
  void repair(instant now);

  resources shared_;
  std::optional<run> run_;
  std::uint32_t number_ = 0;    // of the last question
  std::size_t incomplete_ = 0;  // number of incomplete objects at the last tick
  duration repair_pause_{0};
  instant repair_at_{0};
};

}  // namespace hearsay::gossip
