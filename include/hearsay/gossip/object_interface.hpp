// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/crdt/bytes.hpp>
#include <hearsay/crdt/strips.hpp>
#include <hearsay/gossip/object_key.hpp>
#include <hearsay/gossip/options.hpp>
#include <hearsay/gossip/state_hash.hpp>
#include <hearsay/wire/limits.hpp>

namespace hearsay::gossip {

/// A replicated object, without its type. The engine uses this interface.
///
/// The program may use the object for any time, in an update or a read. The engine never waits for that. Each
/// function says what it does meanwhile.
class object {
 public:
  /// A decoded delta, ready to be merged.
  struct decoded {
    /// For deletion through the base class.
    virtual ~decoded() = default;
    timestamp newest;  ///< the latest stamp in the delta
  };

  /// Creates an object without content.
  object(object_key key, std::string type_name) : key_(std::move(key)), type_name_(std::move(type_name)) {}
  object(const object&) = delete;
  object& operator=(const object&) = delete;
  /// For deletion through the base class.
  virtual ~object() = default;

  /// The name, type and era of the object.
  const object_key& key() const { return key_; }
  /// The stable name of the type.
  const std::string& type_name() const { return type_name_; }

  /// Decodes a delta without merging it. Throws `decode_error`.
  virtual std::unique_ptr<decoded> decode(std::span<const std::byte> delta,
                                          const wire::limits& limits) const = 0;
  /// The result of `merge`.
  struct merged {
    bool changed = false;   ///< true if the state has changed
    std::string failure;    ///< the message of an exception that a listener threw
    std::string collision;  ///< why the delta was not fully merged: two replicas use the same id
    bool busy = false;      ///< true if the program uses the object, and nothing was merged
  };
  /// Merges a delta and calls the listeners.
  virtual merged merge(const decoded& delta) = 0;
  /// True if merging the delta would change nothing. O(state).
  virtual bool knows(const decoded& delta) const = 0;
  /// Returns an object of the same name and type, without content.
  virtual std::unique_ptr<object> blank() const = 0;
  /// True if the object has no content. False while the program uses it.
  virtual bool empty() const = 0;
  /// Removes the content and begins a new era. With `keep_pending`, updates that wait for a flush remain.
  ///
  /// If the program uses the object, this and the next functions that return nothing take effect as soon as
  /// it does not. They keep their order, and no other function of the engine precedes them.
  virtual void erase(std::uint64_t era, bool keep_pending) = 0;
  /// Schedules the whole state for the next flush.
  virtual void resend() = 0;
  /// Replaces the state by that of another object of the same type. Updates that wait for a flush remain.
  virtual void replace(const object& with) = 0;
  /// The result of `take_pending`.
  struct pending {
    std::vector<bytes> pieces;  ///< the encoded delta, in pieces
    std::string failure;        ///< the message of an exception that was thrown while encoding
    bool busy = false;          ///< true if an update is running, and nothing was removed
  };
  /// Removes and returns the updates since the last call, in pieces of about `max_bytes`. An element that
  /// cannot be encoded within `limits` is left out and stays on this node.
  virtual pending take_pending(std::size_t max_bytes, const wire::limits& limits) = 0;
  /// The result of `prepare_hash`.
  enum class progress : std::uint8_t {
    more,     ///< call it again
    done,     ///< `hash` takes a moment, until the next change
    changed,  ///< the state has changed meanwhile, or the program uses the object
  };
  /// Does a step of the work for `hash`.
  virtual progress prepare_hash(const expiry& expired) const = 0;
  /// The `state_hash`. Nothing while the program uses the object or updates wait for a flush, or if encoding
  /// the state throws. O(state) after a change.
  virtual std::optional<std::uint64_t> hash(const expiry& expired = {}) const = 0;
  /// The hash of an object without content. An object that is open but empty thus equals one that another
  /// node does not know.
  static constexpr std::uint64_t no_content = state_hash::no_content;
  /// The next encoded part of the state without the events in `seen`; see `hearsay::part`. Empty if `seen`
  /// covers it. Nothing while the program uses the object.
  virtual std::optional<bytes> part(cursor& at, std::size_t max_bytes,
                                    const causal_context& seen = {}) const = 0;
  /// Removes from a decoded part what only says that something was removed, and returns it; see
  /// `hearsay::take_removals`. Null if there is nothing.
  virtual std::unique_ptr<decoded> take_removals(decoded& part) const = 0;
  /// Removes from a decoded delta what is stamped later than a time in milliseconds, and returns it encoded.
  virtual bytes take_later(decoded& delta, std::uint64_t than) const = 0;

  /// @name Steps of a comparison with the state of a peer; see `hearsay::comparable`
  /// Each takes less than a millisecond. It returns false, and does nothing, while the program uses the
  /// object.
  /// @{
  /// How many steps the engine makes before it turns to other work.
  static constexpr std::size_t steps_at_once = 8;
  /// If the program interrupts the steps, the engine tries again after this pause.
  static constexpr duration step_pause = std::chrono::milliseconds(5);
  /// After this many pauses in a row, it drops the steps so far, and turns to other objects.
  static constexpr unsigned most_pauses = 40;
  /// Hashes the next entries. Also false if encoding them throws.
  virtual bool add_hash(state_hash& to, const expiry& expired) const = 0;
  /// Adds events that the state has seen.
  virtual bool add_events(cursor& at, causal_context& to) const = 0;
  /// Adds live entries to the sums of their pieces.
  virtual bool add_sums(cursor& at, const strips& all, std::vector<strips::tally>& to,
                        const expiry& expired) const = 0;
  /// Adds encoded parts with what the asker lacks in the pieces whose sums differ.
  virtual bool add_difference(cursor& at, const strips& all, std::vector<strips::tally>& unequal,
                              const expiry& expired, std::vector<bytes>& to) const = 0;
  /// @}
  /// The first deadline of an entry; see `hearsay::next_deadline`. Nothing while the program uses the object.
  virtual std::optional<deadline> next_deadline() const = 0;
  /// Removes the entries whose deadline has passed at `wall`, in milliseconds, and calls the listeners.
  virtual merged expire(std::uint64_t wall) = 0;
  /// Removes writers from the state: those that had no live events, and for which `expired.gone` was true, at
  /// every call for the time `after`. Also removes expired tombstones. O(w log n) for w writers, and O(state)
  /// if there are tombstones. Returns true if this has made the first update since the last flush. Does
  /// nothing while the program uses the object.
  virtual bool fold(const expiry& expired, duration after, instant now) = 0;
  /// Returns at most `most` of the writers that `fold` will remove, and how long they have met its
  /// conditions. A node that copies the object continues to count from there. None while the program uses the
  /// object.
  virtual std::vector<departure> departures(std::size_t most, instant now) const = 0;
  /// Takes over the `departures` of another node.
  virtual void learn(const std::vector<departure>& departed, instant now) = 0;

 protected:
  object_key key_;
  std::string type_name_;
};

}  // namespace hearsay::gossip
