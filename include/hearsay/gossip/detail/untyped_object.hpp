// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <hearsay/crdt/detail/sendable.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/gossip/detail/object_interface.hpp>
#include <hearsay/gossip/detail/object_state.hpp>

namespace hearsay::gossip {

/// The part of `replicated` that depends neither on the data type nor on the mutex. It decides whose turn it
/// is, and carries out the orders of the engine.
class untyped_object : public object, protected object_state, private object::updates {
 public:
  ~untyped_object() override;
  using object::adopt;

  /// The next flush takes the updates of this object only together with those of another one. Call it within
  /// an update of both; see `update_together`.
  void tie(const std::shared_ptr<object>& other);

  gossip::authors& authors() final { return authors_; }
  turn try_turn(purpose wanted = purpose::any) override;
  turn private_turn() override;
  flush_turn try_flush() override;

  void erase(std::uint64_t era, std::optional<own_updates> own) override;
  void resend() override;
  bool retire(replica_id writer, replica_id heir) override;

  std::unique_ptr<decoded> decode(std::span<const std::byte> delta,
                                  const wire::limits& limits) const override;
  std::vector<bytes> encode(const decoded& delta, std::size_t max_bytes) const override;
  std::unique_ptr<decoded> take_removals(decoded& part) const override;
  bytes take_later(decoded& delta, std::uint64_t than) const override;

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

  untyped_object(std::string name, const std::string& type, const any_value::traits& facts,
                 const wire::limits& most, any_value* state);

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
  /// Begins the receipts of another writer, before its first update.
  void begin_writer(replica& writer);
  /// Encodes the delta if it is `full`, and wakes the listeners. Sets `failure` if it is null and a listener
  /// has thrown.
  void after_update(bool full, std::exception_ptr& failure);

  const wire::limits most_;
  hearsay::detail::size_limits limits_;
  std::size_t holders_ = 0;   // how often the state is locked
  std::size_t updating_ = 0;  // how many updates are running within each other

 private:
  void release() noexcept override;
  const tied_objects& ties() const override;
  std::unique_ptr<taken_updates> take() override;
  void release_updates() noexcept override;

  void catch_up();
  void order(std::function<void()> work);
  void with_orders(hearsay::detail::function_ref<void()> use);

  tied_objects ties_;
  std::vector<std::function<void()>> orders_;
  std::atomic<bool> ordered_ = false;  // true until all orders are carried out
};

}  // namespace hearsay::gossip
