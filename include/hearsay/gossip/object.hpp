// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <exception>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/crdt/bytes.hpp>
#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/concepts.hpp>
#include <hearsay/crdt/detail/component.hpp>
#include <hearsay/crdt/detail/erased_keys.hpp>
#include <hearsay/crdt/detail/journal.hpp>
#include <hearsay/crdt/errors.hpp>
#include <hearsay/crdt/strips.hpp>
#include <hearsay/crdt/type_name.hpp>
#include <hearsay/gossip/departed.hpp>
#include <hearsay/gossip/object_interface.hpp>
#include <hearsay/wire/codec.hpp>
#include <hearsay/wire/frame.hpp>

namespace hearsay::gossip {

/// Selects the changes that a listener receives.
struct listen_options {
  bool local = false;  ///< true: changes made on this node, too; false: only changes from other nodes
};

/// A mutex that does nothing, for objects that only one thread uses.
struct no_mutex {
  void lock() {}                    ///< does nothing
  bool try_lock() { return true; }  ///< always succeeds
  void unlock() {}                  ///< does nothing
};

/// What a set or a map can erase; void* for other types.
template <class T>
struct erased_key {
  using type = void*;  ///< nothing
};
/// The key of a map, or the element of a set.
template <hearsay::detail::erases_keys T>
struct erased_key<T> {
  using type = typename hearsay::detail::store_of<T>::key_type;  ///< a key or an element
};

/// A replicated object of type `T`, with the delta that waits for a flush. The functions for the program lock
/// `Mutex`, which must be recursive, and those of `object` try to.
template <crdt T, class Mutex = no_mutex>
class replicated final : public object {
 public:
  /// A function that receives the new part of the state.
  using listener = std::function<void(const T& changes)>;
  /// The keys of a map, or the elements of a set.
  using erased = typename erased_key<T>::type;
  /// A function that receives those that are there no longer.
  using erase_listener = std::function<void(const std::vector<erased>& keys)>;

  /// See `update`.
  static constexpr std::size_t most_pending = 100;

  /// Creates an object without content. `most` are the limits of the nodes that receive its updates.
  explicit replicated(std::string name, const wire::limits& most = wire::limits::none())
      : object({std::move(name), type_tag(hearsay::type_name<T>())}, hearsay::type_name<T>()), most_(most) {}

  /// Calls `change(state, me)`, which changes the state through its mutators, and joins all changes into the
  /// pending delta. `change` may return the delta, and has to if the mutators of `T` do not report their
  /// changes (hearsay::report). Then calls `notify()` if this was the first update since the last flush. It
  /// still holds the lock then, so the `sync` of a later update cannot miss the object.
  ///
  /// Returns true if it is time for a flush: `most_pending` entries are pending, after as many updates. Looks
  /// at every tenth update only.
  ///
  /// Exceptions of `change` and of listeners are passed on. All changes that were made before are pending. A
  /// mutator throws `std::length_error`, and changes nothing, if a value exceeds the limits.
  template <class Change, class Notify>
  bool update(replica& me, Change&& change, Notify&& notify) {
    hearsay::detail::require_change<T, Change, replica>();
    const std::lock_guard lock(mutex_), writing(writing_);
    ++changes_;
    const bool waiting = pending_.has_value();
    const bool local = std::ranges::any_of(listeners_, [](const auto& each) { return each.second.local; });
    const auto limits = part_limits(most_);
    std::optional<T> changes;
    std::exception_ptr failure;
    with_erasures(true, [&] {
      hearsay::detail::journal_of<T> journal(state_, local ? changes : pending_, true, &limits);
      failure = journal.run(change, me);
    });
    if (changes) {
      add_pending(*changes);
      for (const auto& [listen, options] : listeners_) {
        try {
          if (options.local) listen(*changes);
        } catch (...) {
          if (!failure) failure = std::current_exception();
        }
      }
    }
    if (!waiting && pending_) notify();
    const bool many =
        ++updates_ >= most_pending && updates_ % 10 == 0 && pending_ && pending_entries() >= most_pending;
    if (failure) std::rethrow_exception(failure);
    return many;
  }

  /// Calls `look(state)` under the lock and returns the result.
  template <class Look>
  decltype(auto) read(Look&& look) const {
    const std::lock_guard lock(mutex_);
    return std::invoke(std::forward<Look>(look), std::as_const(state_));
  }

  /// The same for the engine. Returns false, and does not call `look`, while the program uses the object.
  template <class Look>
  bool try_read(Look&& look) const {
    const turn mine(*this);
    if (mine) std::invoke(std::forward<Look>(look), std::as_const(state_));
    return static_cast<bool>(mine);
  }

  /// Registers a listener. It is called whenever the state has changed, under the lock and on the thread that
  /// merges or updates. Its argument is the part of the state that is new. See `listen_options` for changes
  /// made on this node. Returns the listener's place for `ignore`.
  auto on_change(listener listen, listen_options options = {}) {
    const std::lock_guard lock(mutex_);
    return listeners_.emplace(listeners_.end(), std::move(listen), options);
  }
  /// Registers a listener for the keys of a map, or the elements of a set, that are there no longer. It must
  /// not throw. Returns its place for `ignore`.
  auto on_erase(erase_listener listen, listen_options options = {}) requires hearsay::detail::erases_keys<T> {
    const std::lock_guard lock(mutex_);
    return erasures_.emplace(erasures_.end(), std::move(listen), options);
  }
  /// Removes such a listener.
  void ignore(typename std::list<std::pair<erase_listener, listen_options>>::iterator place) {
    const std::lock_guard lock(mutex_);
    erasures_.erase(place);
  }
  /// Removes a listener. A listener must not call this.
  void ignore(typename std::list<std::pair<listener, listen_options>>::iterator place) {
    const std::lock_guard lock(mutex_);
    listeners_.erase(place);
  }

  std::unique_ptr<decoded> decode(std::span<const std::byte> delta,
                                  const wire::limits& limits) const override {
    auto made = std::make_unique<typed>();
    made->value = wire::decode<T>(delta, limits);
    made->newest = hearsay::newest(made->value);
    return made;
  }

  merged merge(const decoded& delta) override {
    merged result;
    const turn mine(*this);
    result.busy = !mine;
    if (result.busy) return result;
    ++changes_;
    T changes;
    try {
      with_erasures(false,
                    [&] { changes = hearsay::absorb(state_, static_cast<const typed&>(delta).value); });
    } catch (const collision_error& error) {
      result.collision = error.what();
      return result;
    }
    tell(changes, result);
    return result;
  }

  std::optional<deadline> next_deadline() const override {
    const turn mine(*this);
    return mine ? std::optional(hearsay::next_deadline(state_)) : std::nullopt;
  }
  merged expire(std::uint64_t wall) override {
    merged result;
    const turn mine(*this);
    result.busy = !mine;
    if (result.busy) return result;
    T ended;
    with_erasures(false, [&] { ended = hearsay::expire(state_, wall); });
    if (!is_bottom(ended)) ++changes_;
    tell(ended, result);
    return result;
  }

  bool knows(const decoded& delta) const override {
    T copy = read([](const T& now) { return now; });
    return is_bottom(hearsay::absorb(copy, static_cast<const typed&>(delta).value));
  }

  std::unique_ptr<object> blank() const override { return std::make_unique<replicated>(key_.name, most_); }

  bool empty() const override {
    const turn mine(*this);
    return mine && is_bottom(state_);
  }

  void erase(std::uint64_t era, bool keep_pending) override {
    key_.era = era;
    when_free([this, keep_pending] {
      if (!keep_pending) pending_.reset();
      state_ = pending_ ? *pending_ : T{};
      ++changes_;
      departed_ = {};
    });
  }

  void resend() override {
    when_free([this] {
      if (!is_bottom(state_)) pending_.emplace(state_);
    });
  }

  void replace(const object& with) override {
    when_free(
        [this, fresh = static_cast<const replicated&>(with).read([](const T& x) { return x; })]() mutable {
          state_ = std::move(fresh);
          if (pending_) state_.merge(*pending_);
          ++changes_;
        });
  }

  pending take_pending(std::size_t max_bytes, const wire::limits& limits) override {
    pending result;
    std::optional<T> taken;
    if (later_.empty() || turn(*this)) {  // else what is pending may belong to an earlier era
      const std::unique_lock mine(writing_, std::try_to_lock);
      result.busy = !mine;
      if (mine) {
        taken.swap(pending_);
        updates_ = 0;
      }
    } else {
      result.busy = true;
    }
    std::size_t size = max_bytes;
    for (cursor at; taken && !at.end;) {
      cursor next = at;
      try {
        result.pieces.push_back(encode_part(*taken, next, size, limits));
      } catch (const std::exception& error) {
        // Something in this part cannot be encoded. Encode its elements one by one.
        if (std::exchange(size, 1) > 1) continue;
        result.failure = error.what();
        if (next == at) break;
      }
      at = next;
    }
    return result;
  }

  std::optional<std::uint64_t> hash(const expiry& expired = {}) const override {
    while (prepare_hash(expired) == progress::more) {
    }
    const turn mine(*this);
    return mine && !pending_ && hash_.version() == changes_ ? hash_.value() : std::nullopt;
  }
  progress prepare_hash(const expiry& expired) const override {
    const turn mine(*this);
    if (!mine) return progress::changed;
    if (hash_.version().value_or(changes_) != changes_ && !std::exchange(hash_, {}).value())
      return progress::changed;
    return add_hash(hash_, expired) && !hash_.value() ? progress::more : progress::done;
  }

  bool add_hash(state_hash& to, const expiry& expired) const override {
    const turn mine(*this);
    if (!mine) return false;
    if (!to.version() && hash_.version() == changes_) to = hash_;
    try {
      to.step(state_, changes_, expired);
    } catch (const std::exception&) {
      to = {};
      return false;
    }
    if (to.value() && to.version() == changes_) hash_ = to;
    return true;
  }
  bool add_events(cursor& at, causal_context& to) const override {
    return try_read([&](const T& state) { compared{state, 0}.add_events(at, to); });
  }
  bool add_sums(cursor& at, const strips& all, std::vector<strips::tally>& to,
                const expiry& expired) const override {
    strips lasting = all;
    lasting.endings_from = expired.endings_before;
    return try_read([&](const T& state) {
      compared{state, 0}.add_sums(at, lasting, to, expired.tombstones_before, *expired.key);
    });
  }
  bool add_difference(cursor& at, const strips& all, std::vector<strips::tally>& unequal,
                      const expiry& expired, std::vector<bytes>& to) const override {
    T found;  // is encoded without the lock
    const bool free = try_read([&](const T& state) {
      found = compared{state, 0}.difference(at, all, unequal, expired.tombstones_before, *expired.key);
    });
    for (cursor next{.end = is_bottom(found)}; !next.end;)
      to.push_back(encode_part(found, next, 32 * 1024, wire::limits::none()));
    return free;
  }
  std::unique_ptr<decoded> take_removals(decoded& part) const override {
    auto made = std::make_unique<typed>();
    made->value = hearsay::take_removals(static_cast<typed&>(part).value);
    return is_bottom(made->value) ? nullptr : std::move(made);
  }

  bytes take_later(decoded& delta, std::uint64_t than) const override {
    T& all = static_cast<typed&>(delta).value;
    T now, later;
    for (cursor at; !at.end;) {
      const T next = hearsay::part(all, at, 1);
      (hearsay::newest(next).milliseconds() > than ? later : now).merge(next);
    }
    all = std::move(now);
    delta.newest = hearsay::newest(all);
    return wire::encode(later);
  }

  bool fold(const expiry& expired, duration after, instant now) override {
    const turn mine(*this);
    if (!mine) return false;
    forget_tombstones(state_, expired.tombstones_before);
    const auto due = departed_.settle(departed_from(state_, expired.gone), after, now);
    if (!due.empty()) {
      forget_writers(state_, [&](replica_id by) { return std::ranges::binary_search(due, by); });
      ++changes_;
    }
    if (now < collect_at_) return false;
    collect_at_ = now + expired.collect_every;
    T removed = collect(state_);
    if (is_bottom(removed)) return false;
    ++changes_;
    const bool first = !pending_;
    add_pending(removed);
    return first;
  }
  std::vector<departure> departures(std::size_t most, instant now) const override {
    const turn mine(*this);
    return mine ? departed_.tell(most, now) : std::vector<departure>();
  }
  void learn(const std::vector<departure>& departures, instant now) override {
    if (departures.empty()) return;
    when_free([=, this] {
      departed_.learn(departures, departed_from(state_, [](replica_id) { return true; }), now);
    });
  }

  std::optional<bytes> part(cursor& at, std::size_t max_bytes, const causal_context& seen) const override {
    std::optional<T> found;  // is encoded without the lock
    try_read([&](const T& state) {
      found.emplace(seen.empty() ? hearsay::part(state, at, max_bytes)
                                 : hearsay::part(state, at, max_bytes, seen));
    });
    if (!found) return std::nullopt;
    return !seen.empty() && is_bottom(*found) ? bytes() : wire::encode(*found, wire::limits::none());
  }

 private:
  using compared = hearsay::detail::component<T>;
  struct typed final : decoded {
    T value;
  };

  // The engine's use of the object. It first does what has waited for it. False if the program uses the
  // object.
  class turn {
   public:
    explicit turn(const replicated& of) : lock_(of.mutex_, std::try_to_lock) {
      if (lock_ && !of.later_.empty()) {
        for (const auto& work : std::exchange(of.later_, {})) work();
      }
    }
    explicit operator bool() const noexcept { return lock_.owns_lock(); }

   private:
    std::unique_lock<Mutex> lock_;
  };

  // Calls the listeners, unless the delta is bottom.
  void tell(const T& changes, merged& result) const {
    result.changed = !is_bottom(changes);
    if (!result.changed) return;
    for (const auto& [listen, options] : listeners_) {
      try {
        listen(changes);
      } catch (const std::exception& error) {
        result.failure = error.what();
      } catch (...) {
        result.failure = "an exception that is not a std::exception";
      }
    }
  }

  // Calls `change`, and then the listeners for the keys that it has erased.
  template <class Change>
  void with_erasures(bool local, const Change& change) {
    if constexpr (hearsay::detail::erases_keys<T>) {
      const auto listens = [&](const auto& each) { return each.second.local || !local; };
      if (std::ranges::any_of(erasures_, listens)) {
        hearsay::detail::erased_keys<erased> collected(&hearsay::detail::causal_access::store(state_));
        change();
        const std::vector<erased> gone =
            collected.take([&](const erased& each) { return !state_.contains(each); });
        if (gone.empty()) return;
        for (const auto& each : erasures_)
          if (listens(each)) each.first(gone);
        return;
      }
    }
    change();
  }

  // Does something at once, or when the engine uses the object next.
  void when_free(std::function<void()> work) {
    if (const turn mine(*this); mine) return work();
    later_.push_back(std::move(work));
  }

  std::size_t pending_entries() const {
    if constexpr (requires { pending_->metrics(); }) {
      const hearsay::metrics size = pending_->metrics();
      return size.dots + size.intervals;  // removals leave only intervals
    } else {
      return most_pending;  // a type of the program that does not tell
    }
  }

  void add_pending(const T& delta) {
    if (pending_) {
      pending_->merge(delta);
    } else {
      pending_.emplace(delta);
    }
  }
  // What fits into a part, with its dots and the names of the object and its type.
  static hearsay::detail::size_limits part_limits(const wire::limits& most) {
    return hearsay::detail::size_limits::of(most);
  }

  static bytes encode_part(const T& state, cursor& at, std::size_t max_bytes, const wire::limits& limits) {
    bytes made = wire::encode(hearsay::part(state, at, max_bytes), limits);
    if (made.size() > limits.frame_bytes / 2)
      throw std::length_error("a single element is longer than half a frame");
    return made;
  }

  const wire::limits most_;
  // Updates lock both, so that updates can be sent while the program reads.
  mutable Mutex mutex_;
  Mutex writing_;            // guards `pending_` and `updates_` from `take_pending`, which needs nothing else
  std::size_t updates_ = 0;  // since the last call of `take_pending`
  T state_;
  std::optional<T> pending_;
  std::uint64_t changes_ = 0;  // of the state
  mutable state_hash hash_;    // of the state, or of an earlier one
  departed_writers departed_;
  instant collect_at_{0};                             // when to call `collect` next
  mutable std::vector<std::function<void()>> later_;  // used by the engine only
  std::list<std::pair<listener, listen_options>> listeners_;
  std::list<std::pair<erase_listener, listen_options>> erasures_;
};

}  // namespace hearsay::gossip
