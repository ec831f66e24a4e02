// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include <hearsay/crdt/detail/sendable.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/gossip/detail/object/object_state.hpp>
#include <hearsay/gossip/object_key.hpp>
#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {

/// What a node has written to an object before it learned that another node has erased it.
struct own_updates {
  bool outlive = false;          ///< false if the updates of this process are discarded
  std::vector<bytes> deltas{};   ///< the encoded deltas that this process has flushed
  std::vector<bytes> earlier{};  ///< those of earlier processes, which the engine sends again
  bool whole_state = false;      ///< true if the whole state remains
  bool imported = false;         ///< true if events of other writers outlive the erasure, too
  bool delivered = false;        ///< true if other nodes may have changed what the deltas have written
  bool reused_dots = false;      ///< true if some node may use its dots again in the new era
};

/// A replicated object, without its type and its mutex, which `replicated` adds. It decides whose turn
/// it is, and carries out the orders of the engine.
///
/// The program may use the object for any time, in an update or a read, and the engine never waits for that.
/// So the engine reaches the state only through the guard that `try_turn` returns, and the updates that wait
/// for a flush only through that of `try_flush`. A guard is null while the object is busy.
class object : protected object_state {
 public:
  /// How many steps the engine makes before it turns to other work. A step merges or hashes one part.
  static constexpr std::size_t steps_at_once = 8;
  /// If the program interrupts the steps, the engine tries again after this pause.
  static constexpr duration step_pause = std::chrono::milliseconds(5);
  /// After this many pauses in a row, it drops the steps so far, and turns to other objects.
  static constexpr unsigned most_pauses = 40;

  /// The longest time for which `flush_waits` delays an update.
  static constexpr duration longest_flush_wait = std::chrono::milliseconds(100);

  /// Objects that must be flushed together with this one.
  using tied_objects = std::set<std::weak_ptr<object>, std::owner_less<>>;

  /// Ends a `turn`.
  struct unlock {
    void operator()(object_state* locked) const noexcept;
  };
  /// Keeps the program out of the object.
  using turn = std::unique_ptr<object_state, unlock>;

  /// Keeps the program from updating the object. It can still read.
  class flush_turn {
   public:
    /// True if the object is locked.
    explicit operator bool() const { return locked_ != nullptr; }
    /// The objects that one of the pending updates has changed, too.
    const tied_objects& ties() const { return locked_->ties_; }
    /// Removes and returns the pending updates, and forgets the ties.
    pending_updates take() { return locked_->take_pending(); }

   private:
    friend object;
    struct unlock_writing {
      void operator()(object* locked) const noexcept { locked->unlock_mutex(writing_lock); }
    };
    std::unique_ptr<object, unlock_writing> locked_;
  };

  /// What the engine wants a turn for.
  enum class purpose : std::uint8_t {
    any,    ///< the state must not contain half a delta
    merge,  ///< only to call `object_state::merge`, which continues an unfinished merge
  };

  object(const object&) = delete;
  object& operator=(const object&) = delete;
  /// For deletion through the base class.
  virtual ~object();

  /// The name, type and era of the object.
  const object_key& key() const { return key_; }
  /// The stable name of the type.
  const std::string& type_name() const { return type_name_; }
  /// True if entries of this type can have deadlines.
  bool has_ttls() const { return has_ttls_; }
  /// See `holds_rights`.
  bool has_rights() const { return state_.type().rights; }
  /// True if its receipts number the deltas of each writer; see `receipts`.
  bool has_sums() const { return state_.type().sums; }

  /// The ids under which this node writes to the object.
  gossip::authors& authors() { return authors_; }
  /// Takes over the options of a node, before the program gets the object.
  void adopt(const options& sizes);

  /// Locks the state. Returns null while the program uses the object, or while a merge is unfinished.
  [[nodiscard]] turn try_turn(purpose wanted = purpose::any);
  /// True if the state is bottom. False while the program uses the object.
  bool looks_empty();
  /// Locks an object that the program does not have. This waits only for a `fork`.
  [[nodiscard]] turn private_turn();
  /// Locks the updates that wait for a flush. Returns null while an update is running.
  [[nodiscard]] flush_turn try_flush();
  /// The next flush takes the updates of this object only together with those of another one. Call it within
  /// an update of both; see `update_together`.
  void tie(const std::shared_ptr<object>& other);
  /// True while new updates should wait, so that a flush can lock this object and those that are tied to it.
  bool flush_waits() const { return flush_waits_; }
  /// Sets that. It has no effect on an object without ties.
  void set_flush_waits(bool waits) { flush_waits_ = waits && tied_; }

  /// @name Orders
  /// The next thread that locks the object first carries out all orders, whether it belongs to the engine or
  /// to the program.
  /// @{
  /// Removes the content and begins a new era. `own` is nothing for an erasure on this node. The next flush
  /// sends the updates that outlive it, or reports that pending ones are discarded. After a restore, readers
  /// and listeners see the object only with its new `content`.
  void erase(std::uint64_t era, std::optional<own_updates> own = {}, decoded_parts content = {});
  /// Schedules the whole state for the next flush.
  void resend();
  /// Transfers the rights of a writer to `heir`, unless that is 0, and issues the writer's last receipt. The
  /// writer must never update the object again. Returns false if the type has neither rights nor sums.
  bool retire(replica_id writer, replica_id heir);

  /// Issues the last receipt of a `ticket`, which nobody will use again. The object must have all updates of
  /// its holders. Returns false if the type has no sums.
  bool retire_ticket(replica_id ticket);
  /// @}

  /// @name Functions of the type, which need no lock
  /// @{
  /// Returns an object of the same name and type, without content.
  virtual std::unique_ptr<object> blank() const = 0;
  /// Decodes a delta without merging it. Throws `decode_error`.
  value_ptr decode(std::span<const std::byte> delta, const wire::limits& limits) const;
  /// Encodes a delta in parts of about `max_bytes`. Throws what the type throws.
  std::vector<bytes> encode(const any_value& delta, std::size_t max_bytes = all_at_once) const;
  /// Removes from a part what only says that something was removed, and returns it; see
  /// `hearsay::take_removals`. Null if there is nothing.
  value_ptr take_removals(any_value& part) const;
  /// Removes from a delta what a stamp after a time in milliseconds decides, and returns it encoded.
  bytes take_later(any_value& delta, std::uint64_t than) const;
  /// @}

 protected:
  /// The three mutexes of an object, in the order in which a thread locks them.
  enum lock_name : std::uint8_t {
    state_lock,    ///< guards the `object_state`
    writing_lock,  ///< Updates take it, too. A flush takes only this lock, so it does not wait for readers.
    orders_lock,   ///< guards `orders_`, and is never held for long
  };

  using writer_source = hearsay::detail::function_ref<replica&()>;
  using notifier = hearsay::detail::function_ref<void()>;
  using delta_receiver = hearsay::detail::function_ref<void(const void* delta)>;
  /// The program's function in an update. If it returns a delta, that goes to the receiver.
  using any_change = hearsay::detail::function_ref<void(void* state, replica& me, delta_receiver)>;

  object(std::string name, const std::string& type, const any_value::traits& facts, const wire::limits& most,
         any_value* state);

  /// See `replicated::update`. The call is virtual so that only the code that creates an object of a type
  /// compiles the journal of this type, and not every caller of `update`.
  bool start_update(writer_source writer, any_change change, notifier notify) {
    return run_update(writer, change, notify);
  }
  virtual bool run_update(writer_source writer, any_change change, notifier notify) = 0;

  virtual void lock_mutex(lock_name which) = 0;
  virtual bool try_lock_mutex(lock_name which) = 0;
  virtual void unlock_mutex(lock_name which) noexcept = 0;

  /// The program calls this when it has locked the object, so that it finds all that the engine has handed
  /// over. Only the outermost use on a thread does that work, since the others hold references into the
  /// state.
  void begin_use() {
    if (holders_ == 1 && (ordered_ || !arriving_.empty())) catch_up();
  }
  /// True if the next thread that locks the object will change it.
  bool has_orders() const { return ordered_; }
  /// Begins the receipts of another writer, before its first update.
  void begin_writer(replica& writer);
  /// Encodes the delta if it is `full`, and wakes the listeners. Sets `failure` if it is null and a listener
  /// has thrown.
  void after_update(bool full, std::exception_ptr& failure);

  object_key key_;
  std::size_t part_bytes_ = 32 * 1024;   // see `options::flush_bytes`
  std::size_t update_bytes_ = 16 << 20;  // see `options::update_bytes`
  const wire::limits most_;
  hearsay::detail::size_limits limits_;
  std::size_t holders_ = 0;   // how often the state is locked
  std::size_t updating_ = 0;  // how many updates are running within each other

 private:
  pending_updates take_pending();

  void catch_up();
  void carry_out_orders();
  value_ptr outliving(const own_updates& own, const decoded_parts& content);
  void add_last_receipt(const causal_context& receipt);
  void order(std::function<void()> work);
  void with_orders(hearsay::detail::function_ref<void()> use);

  std::string type_name_;
  bool has_ttls_;
  wire::limits wire_ = wire::limits::none();  // see `options::wire`
  tied_objects ties_;
  std::atomic<bool> tied_ = false;  // `ties_` is not empty
  std::atomic<bool> flush_waits_ = false;
  std::vector<std::function<void()>> orders_;
  std::atomic<bool> ordered_ = false;  // true until all orders are carried out
};

}  // namespace hearsay::gossip
