// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/crdt/bytes.hpp>
#include <hearsay/crdt/strips.hpp>
#include <hearsay/gossip/detail/authors.hpp>
#include <hearsay/gossip/detail/state_hash.hpp>
#include <hearsay/gossip/object_key.hpp>
#include <hearsay/gossip/options.hpp>
#include <hearsay/wire/limits.hpp>

namespace hearsay::gossip {

/// Entries that a node has removed because their deadline had passed on its clock. See `ended_entries`.
struct ended_note {
  std::uint64_t until = 0;  ///< none of the deadlines is later, in milliseconds since the Unix epoch
  bytes removals;           ///< the encoded result of `hearsay::expire`

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(until, removals);
  }
};

/// What a node has written to an object that it opened after an erasure, before it learned of the erasure.
struct own_updates {
  std::vector<bytes> deltas;  ///< the encoded deltas that it has flushed
  bool whole_state = false;   ///< true if the state contains nothing else, so that `deltas` are not needed
  bool imported = false;      ///< true if the deltas contain events of other writers
};

/// A replicated object, without its type. The engine uses this interface.
///
/// The program may use the object for any time, in an update or a read, and the engine never waits for that.
/// So the engine reaches the state only through the guard that `try_turn` returns, and the updates that wait
/// for a flush only through that of `try_flush`. A guard is null while the object is busy.
class object {
 public:
  /// A decoded delta, or a part of a state.
  struct decoded {
    /// For deletion through the base class.
    virtual ~decoded() = default;
    timestamp newest;      ///< see `hearsay::newest`
    timestamp deciding;    ///< see `hearsay::newest_deciding`
    std::size_t size = 0;  ///< how many bytes it had
  };
  /// The parts of one delta.
  using decoded_parts = std::vector<std::shared_ptr<decoded>>;

  /// Describes how merges have changed the state since the object last returned a `merged`.
  struct merged {
    bool changed = false;     ///< true if the state has changed, or probably will
    bool updated = false;     ///< true if the object has erased entries again, so that it needs a flush
    bool unfinished = false;  ///< true if parts are left for further calls of `content::merge`
    std::string failure;      ///< the message of an exception that a listener threw
    std::string collision;    ///< why a delta was not fully merged: two replicas use the same id
    std::string error;        ///< the message of an exception that ended a merge; its other parts are dropped
  };
  /// The result of `content::tidy`.
  struct tidied {
    bool updated = false;    ///< true if the object needs a flush
    bool aged = false;       ///< true if `content::ages` has changed
    std::size_t wasted = 0;  ///< the memory of its tombstones, if that exceeds `much_waste` and its live data
  };
  /// The result of `content::prepare_hash`.
  enum class progress : std::uint8_t {
    more,     ///< call it again
    done,     ///< `hash` takes a moment, until the next change
    changed,  ///< the state has changed meanwhile
  };

  /// The hash of an object without content. An object that is open but empty thus equals one that another
  /// node does not know.
  static constexpr std::uint64_t no_content = state_hash::no_content;
  /// Tombstones that take less memory are no problem to report.
  static constexpr std::size_t much_waste = std::size_t{16} << 20;
  /// How many steps the engine makes before it turns to other work. A step merges or hashes one part.
  static constexpr std::size_t steps_at_once = 8;
  /// A budget for `content::merge` that leaves nothing.
  static constexpr std::size_t all_at_once = std::numeric_limits<std::size_t>::max();
  /// If the program interrupts the steps, the engine tries again after this pause.
  static constexpr duration step_pause = std::chrono::milliseconds(5);
  /// After this many pauses in a row, it drops the steps so far, and turns to other objects.
  static constexpr unsigned most_pauses = 40;

  /// The longest time for which `flush_waits` delays an update.
  static constexpr duration longest_flush_wait = std::chrono::milliseconds(100);

  /// The state of a locked object.
  class content {
   public:
    /// Takes over the parts of a delta, and merges about `budget` bytes of all parts that are left. Neither
    /// the program nor a listener sees the state before all are merged: a thread of the program that locks
    /// the object earlier merges the rest itself. After the last part, the entries end whose deadline has
    /// passed at `wall`, and the object adds the `receipt`.
    virtual merged merge(decoded_parts parts, std::uint64_t wall, std::size_t budget = all_at_once,
                         const causal_context& receipt = {}) = 0;
    /// All receipts of the object; see `gossip::receipts`.
    virtual const causal_context& all_receipts() = 0;
    /// True if merging the delta would change nothing. O(state).
    virtual bool knows(const decoded& delta) const = 0;
    /// True if the state is bottom.
    virtual bool empty() const = 0;
    /// True if the state contains updates that wait for a flush.
    virtual bool has_pending() const = 0;
    /// The next part of the state without the events in `seen`; see `hearsay::part`. Null if `seen` covers
    /// it. The part does not show that entries have ended whose deadline may be after the time `wall`.
    virtual std::unique_ptr<decoded> part(cursor& at, std::size_t max_bytes, const causal_context& seen = {},
                                          std::uint64_t wall = 0) const = 0;

    /// Does a step of the work for `hash`.
    virtual progress prepare_hash(const expiry& expired) = 0;
    /// The `state_hash`. Nothing while updates wait for a flush, or if encoding the state throws. O(state)
    /// after a change.
    virtual std::optional<std::uint64_t> hash(const expiry& expired) = 0;

    /// @name Steps of a comparison with the state of a peer; see `hearsay::comparable`
    /// Each takes less than a millisecond.
    /// @{
    /// Hashes the next entries. Throws what encoding them throws.
    virtual void add_hash(state_hash& to, const expiry& expired) = 0;
    /// Adds events that the state has seen.
    virtual void add_events(cursor& at, causal_context& to) const = 0;
    /// Adds live entries to the sums of their pieces.
    virtual void add_sums(cursor& at, const strips& all, std::vector<strips::tally>& to,
                          const expiry& expired) const = 0;
    /// Changes the sums as if the state had merged a part that it lacks.
    virtual void add_sums(const decoded& part, const strips& all, std::vector<strips::tally>& to,
                          const expiry& expired) const = 0;
    /// Returns what the asker lacks in the pieces whose sums differ, or null. `wall` is as in `part`.
    virtual std::unique_ptr<decoded> difference(cursor& at, const strips& all,
                                                std::vector<strips::tally>& unequal, const expiry& expired,
                                                std::uint64_t wall) const = 0;
    /// @}

    /// @name Entries with deadlines; see `ended_entries`. Times are milliseconds since the Unix epoch.
    /// @{
    /// The first deadline of an entry; see `hearsay::next_deadline`.
    virtual deadline next_deadline() const = 0;
    /// Removes the entries whose deadline has passed at `wall`, and calls the listeners.
    virtual merged expire(std::uint64_t wall) = 0;
    /// The latest time of a note about ended entries, or 0 if there is no note.
    virtual std::uint64_t ended_until() const = 0;
    /// Drops the notes up to this time. Their entries then count as removed, on other nodes too.
    virtual void confirm_endings(std::uint64_t wall) = 0;
    /// Forgets the events in the notes after this time, so that a peer can send their entries again.
    virtual void undo_endings(std::uint64_t wall) = 0;
    /// The notes, for the storage.
    virtual std::vector<ended_note> endings() const = 0;
    /// Takes over a note from the storage. Throws `decode_error`.
    virtual void restore(const ended_note& note) = 0;
    /// @}

    /// Takes over `options::keep_removals`.
    virtual void adopt(duration keep_removals) = 0;
    /// Removes the tombstones that are due; see `sweeper`. O(state) if there are tombstones.
    virtual tidied tidy(const expiry& expired, instant now) = 0;
    /// The ages of the tombstones, for the storage.
    virtual const bytes& ages() const = 0;
    /// Takes them over from the storage, before the first call of `tidy`.
    virtual void restore_ages(bytes saved) = 0;

    /// Ends the turn. The guard calls this.
    virtual void release() noexcept = 0;

   protected:
    ~content() = default;
  };

  /// Updates that were removed from an object for a flush.
  struct taken_updates {
    /// For deletion through the base class.
    virtual ~taken_updates() = default;
    /// Encodes the updates that are not in `deltas` yet.
    virtual void encode(std::size_t part_bytes, std::size_t update_bytes, const wire::limits& limits) = 0;

    /// An encoded delta.
    struct encoded {
      std::vector<bytes> parts;  ///< one or more; those with removals come last
      causal_context receipt;    ///< see `gossip::receipts`
    };
    std::vector<encoded> deltas;  ///< the encoded deltas
    /// Why an element could not be encoded. It is left out, and stays on this node.
    std::string failure;
  };
  /// Objects that must be flushed together with this one.
  using tied_objects = std::set<std::weak_ptr<object>, std::owner_less<>>;
  /// The updates of a locked object that wait for a flush.
  class updates {
   public:
    /// The objects that one of these updates has changed, too.
    virtual const tied_objects& ties() const = 0;
    /// Removes and returns the updates, and forgets the ties.
    virtual std::unique_ptr<taken_updates> take() = 0;
    /// Ends the turn. The guard calls this.
    virtual void release_updates() noexcept = 0;

   protected:
    ~updates() = default;
  };

  /// Unlocks an object at the end of a guard.
  struct unlock {
    void operator()(content* locked) const noexcept { locked->release(); }          ///< for a `turn`
    void operator()(updates* locked) const noexcept { locked->release_updates(); }  ///< for a `flush_turn`
  };
  /// Keeps the program out of the object.
  using turn = std::unique_ptr<content, unlock>;
  /// Keeps the program from updating the object. It can still read.
  using flush_turn = std::unique_ptr<updates, unlock>;
  /// What the engine wants a turn for.
  enum class purpose : std::uint8_t {
    any,    ///< the state must not contain half a delta
    merge,  ///< only to call `content::merge`, which continues an unfinished merge
  };

  /// Creates an object without content. `ends` is true if its entries can have deadlines.
  object(object_key key, std::string type_name, bool ends)
      : key_(std::move(key)), type_name_(std::move(type_name)), ends_(ends) {}
  object(const object&) = delete;
  object& operator=(const object&) = delete;
  /// For deletion through the base class.
  virtual ~object() = default;

  /// The name, type and era of the object.
  const object_key& key() const { return key_; }
  /// The stable name of the type.
  const std::string& type_name() const { return type_name_; }
  /// True if entries of this type can have deadlines.
  bool ends() const { return ends_; }
  /// The ids under which this node writes to the object.
  virtual gossip::authors& authors() = 0;
  /// Takes over the options of a node, before the program gets the object.
  void adopt(const options& sizes) {
    part_bytes_ = sizes.flush_bytes;
    update_bytes_ = sizes.update_bytes;
    wire_ = sizes.wire;
    private_turn()->adopt(sizes.keep_removals);
  }

  /// Locks the state. Returns null while the program uses the object, or while a merge is unfinished.
  [[nodiscard]] virtual turn try_turn(purpose wanted = purpose::any) = 0;
  /// Locks an object that the program does not have. This waits only for a `fork`.
  [[nodiscard]] virtual turn private_turn() = 0;
  /// Locks the updates that wait for a flush. Returns null while an update is running.
  [[nodiscard]] virtual flush_turn try_flush() = 0;
  /// True while new updates should wait, so that a flush can lock this object and those that are tied to it.
  bool flush_waits() const { return flush_waits_; }
  /// Sets that. It has no effect on an object without ties.
  void set_flush_waits(bool waits) { flush_waits_ = waits && tied_; }

  /// @name Orders
  /// The next thread that locks the object first carries out all orders, whether it belongs to the engine or
  /// to the program.
  /// @{
  /// Removes the content and begins a new era. With `own`, these deltas and the updates that wait for
  /// a flush remain, and the next flush sends all of them.
  virtual void erase(std::uint64_t era, std::optional<own_updates> own = {}) = 0;
  /// Schedules the whole state for the next flush.
  virtual void resend() = 0;
  /// Transfers the rights of a writer to `heir`, unless that is 0, and issues the writer's last receipt. The
  /// writer must never update the object again. Returns false if the type has neither rights nor sums.
  virtual bool retire(replica_id writer, replica_id heir) = 0;
  /// @}

  /// @name Functions of the type, which need no lock
  /// @{
  /// Returns an object of the same name and type, without content.
  virtual std::unique_ptr<object> blank() const = 0;
  /// Decodes a delta without merging it. Throws `decode_error`.
  virtual std::unique_ptr<decoded> decode(std::span<const std::byte> delta,
                                          const wire::limits& limits) const = 0;
  /// Encodes a delta in parts of about `max_bytes`. Throws what the type throws.
  virtual std::vector<bytes> encode(const decoded& delta, std::size_t max_bytes = all_at_once) const = 0;
  /// Removes from a part what only says that something was removed, and returns it; see
  /// `hearsay::take_removals`. Null if there is nothing.
  virtual std::unique_ptr<decoded> take_removals(decoded& part) const = 0;
  /// Removes from a delta what a stamp after a time in milliseconds decides, and returns it encoded.
  virtual bytes take_later(decoded& delta, std::uint64_t than) const = 0;
  /// @}

 protected:
  object_key key_;
  std::string type_name_;
  bool ends_;
  std::atomic<bool> tied_ = false;  // `updates::ties` is not empty
  std::atomic<bool> flush_waits_ = false;
  std::size_t part_bytes_ = 32 * 1024;        // see `options::flush_bytes`
  std::size_t update_bytes_ = 16 << 20;       // see `options::update_bytes`
  wire::limits wire_ = wire::limits::none();  // see `options::wire`
};

}  // namespace hearsay::gossip
