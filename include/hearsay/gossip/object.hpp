// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <concepts>
#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include <hearsay/crdt/concepts.hpp>
#include <hearsay/crdt/detail/journal.hpp>
#include <hearsay/crdt/type_name.hpp>
#include <hearsay/gossip/detail/object/concurrent_reads.hpp>
#include <hearsay/gossip/detail/object/listeners.hpp>
#include <hearsay/gossip/detail/object/untyped_object.hpp>
#include <hearsay/gossip/detail/object/watch_inbox.hpp>
#include <hearsay/wire/frame.hpp>

namespace hearsay::detail {

inline replica& replica_of(replica& writer) { return writer; }
replica& replica_of(const std::invocable auto& writer) { return writer(); }

}  // namespace hearsay::detail

namespace hearsay::gossip {

/// A mutex that does nothing, for objects that only one thread uses.
struct no_mutex {
  void lock() {}                    ///< does nothing
  bool try_lock() { return true; }  ///< always succeeds
  void unlock() {}                  ///< does nothing
};

/// A replicated object of type `T`. The functions for the program lock `Mutex`, which must be recursive. The
/// engine only tries to lock it; see `object`.
template <crdt T, class Mutex = no_mutex>
class replicated final : public object {
 public:
  /// A function that receives the new part of the state.
  using listener = std::function<void(const T& changes)>;
  /// The keys of a map, or the elements of a set.
  using erased = typename touched_keys<T>::key;
  /// A function that receives those that are there no longer.
  using erase_listener = std::function<void(const std::vector<erased>& keys)>;
  /// Identifies a listener for `ignore`.
  using place = std::shared_ptr<inbox>;

  /// Creates an object without content. `most` are the limits of the nodes that receive its updates.
  explicit replicated(std::string name, const wire::limits& most = wire::limits::none())
      : object(std::move(name), hearsay::type_name<T>(), value_of<T>::facts, most, &typed_) {}

  /// Calls `change(state, me)`, which changes the state through its mutators, and joins all changes into the
  /// pending delta. `change` may return the delta, and has to if the mutators of `T` do not report their
  /// changes (hearsay::report). Then calls `notify()` if this was the first update since the last flush. It
  /// still holds the lock then, so the `sync` of a later update cannot miss the object.
  ///
  /// `writer` is the node's replica, or a function that returns it. Pass a function if another thread runs
  /// the engine: the node can take a new id until the object is locked.
  ///
  /// Returns true if it is time for a flush: the pending entries nearly fill a batch.
  ///
  /// Exceptions of `change` and of listeners are passed on. All changes that were made before are pending. A
  /// mutator throws, and changes nothing, if a value cannot be sent.
  template <class Writer, class Change, class Notify>
  bool update(Writer&& writer, Change&& change, Notify&& notify) {
    hearsay::detail::require_change<T, Change, replica>();
    const auto call = [&](void* any, replica& me, [[maybe_unused]] delta_receiver returned) {
      T& state = *static_cast<T*>(any);
      if constexpr (std::is_void_v<std::invoke_result_t<Change&, T&, replica&>>) {
        std::invoke(change, state, me);
      } else {
        const T& delta = std::invoke(change, state, me);
        returned(&delta);
      }
    };
    return start_update([&]() -> replica& { return hearsay::detail::replica_of(writer); }, call,
                        [&] { notify(); });
  }

  /// Calls `look(state)` under the lock and returns the result.
  template <class Look>
  decltype(auto) read(Look&& look) const {
    const read_turn mine(const_cast<replicated&>(*this));
    return std::invoke(std::forward<Look>(look), std::as_const(typed_.value));
  }
  /// The same for a short function of the library, which locks nothing. It may run beside a `read`.
  template <class Look>
  auto peek(const Look& look) const {
    const std::conditional_t<has_guests, peek_turn, program_turn> mine(const_cast<replicated&>(*this));
    return look(typed_.value);
  }
  /// Like `peek`, but returns false if it would have to wait, or to finish a merge.
  template <class Look>
  bool try_peek(const Look& look) {
    if (!mutexes_[state_lock].lock_at_once()) return false;
    const std::lock_guard locked(mutexes_[state_lock], std::adopt_lock);
    return !has_orders() && arriving_.empty() && (look(std::as_const(typed_.value)), true);
  }
  /// Locks the object. If `Mutex` has a function `lock_soon`, this gives up after a short time.
  std::unique_lock<Mutex> lock_soon() {
    Mutex& mutex = mutexes_[state_lock];
    if constexpr (requires { mutex.lock_soon(); }) {
      return mutex.lock_soon() ? std::unique_lock(mutex, std::adopt_lock) : std::unique_lock<Mutex>();
    } else {
      return std::unique_lock(mutex);
    }
  }
  /// Keeps flushes out, as an update does. The caller has locked the object.
  std::unique_lock<Mutex> lock_writing() { return std::unique_lock(mutexes_[writing_lock]); }
  /// Like `read`, for the thread of the engine. Returns false, and does not call `look`, if `try_turn` fails.
  template <class Look>
  [[nodiscard]] bool try_read(Look&& look) {
    const turn mine = try_turn();
    if (mine) std::invoke(std::forward<Look>(look), std::as_const(typed_.value));
    return mine != nullptr;
  }

  /// @name Listeners that are called at once
  /// Such a listener runs under the lock, on the thread that merges or updates, when the state is whole.
  /// See the functions of `shared` with the same names. Each function returns the listener's place.
  /// @{

  /// Calls `listen(changes)` with the part of the state that is new.
  place on_change(listener listen, listen_options options = {}) {
    return call_at_once(std::make_shared<change_inbox<T>>(options), std::move(listen));
  }
  /// Calls `listen(keys)` with the keys of a map, or the elements of a set, that are there no longer.
  place on_erase(erase_listener listen,
                 listen_options options = {}) requires hearsay::detail::erases_keys<T> {
    return call_at_once(std::make_shared<erase_inbox<T>>(options), std::move(listen));
  }
  /// Calls `listen(news)` with the entries that have changed, and first with all entries.
  template <class Listen>
  place watch(Listen listen, watch_options options = {}) requires hearsay::detail::has_keys<T> {
    return call_at_once(std::make_shared<watch_inbox<T>>(options), std::move(listen));
  }
  /// Removes a listener.
  void ignore(const place& which) {
    const program_turn mine(*this);
    listeners_.remove(*which);
  }
  /// @}

  /// @name Listeners that are called later
  /// @{

  /// Collects news in a `change_inbox`, an `erase_inbox` or a `watch_inbox`. Calls `wake()` under the lock
  /// when there are some. The caller then calls `deliver` once, at any time and on any thread.
  template <std::derived_from<inbox_of<T>> Inbox>
  void subscribe(const std::shared_ptr<Inbox>& box, inbox::waker wake) {
    const program_turn mine(*this);
    if constexpr (hearsay::detail::reports_keys<T> && !std::same_as<Inbox, change_inbox<T>>)
      listeners_.collect_keys(hearsay::detail::container_of(typed_.value), &touched_keys<T>::make);
    listeners_.add(box, std::move(wake));
    if (updating_ == 0) listeners_.complete();
  }
  /// Takes the news out of an inbox, and calls `listen(news)` without the lock. If the program keeps the
  /// object locked, calls `wake()` again and returns: the program may be waiting for the end of this call.
  /// Returns how many updates and merges were in the news.
  template <std::derived_from<inbox_of<T>> Inbox, class Listen>
  std::size_t deliver(Inbox& box, Listen& listen) {
    const auto locked = [&](const auto& work) {
      const std::unique_lock<Mutex> held = lock_soon();
      held ? read(work) : inboxes::wake_again(box);
      return held.owns_lock();
    };
    std::exception_ptr failure;
    std::size_t updates = 0;
    if (!inboxes::in_call(box)) {
      try {
        decltype(box.take(typed_.value)) taken;
        if (!locked([&](const T& state) { updates = inboxes::begin_call(box), taken = box.take(state); }))
          return 0;
        if (auto&& found = box.finish(std::move(taken))) listen(*found);
      } catch (...) {
        failure = std::current_exception();
        inboxes::call_failed(box);
      }
    }
    locked([&](const T&) { listeners_.end_call(box); });
    if (failure) std::rethrow_exception(failure);
    return updates;
  }
  /// @}

  std::unique_ptr<object> blank() const override {
    return std::unique_ptr<object>(new replicated(key_.name, most_));
  }

 private:
  struct counted {
    explicit counted(std::size_t& of) : count(++of) {}
    counted(const counted&) = delete;
    counted& operator=(const counted&) = delete;
    ~counted() { --count; }
    std::size_t& count;
  };

  // The program's use of the object.
  class program_turn {
   public:
    [[gnu::always_inline]] explicit program_turn(replicated& of)
        : lock_(of.mutexes_[state_lock]), held_(of.holders_) {
      of.begin_use();
    }

   private:
    std::lock_guard<Mutex> lock_;
    counted held_;
  };

  static constexpr bool has_guests = hearsay::detail::reads_concurrently<T> && requires(Mutex & mutex) {
    mutex.admit_guests();
  };

  // The same for a `read`. Within another use, the state may have half an update.
  class read_turn : program_turn {
   public:
    explicit read_turn(replicated& of) : program_turn(of), of_(of) {
      if constexpr (has_guests) {
        if (of.holders_ == 1) of.mutexes_[state_lock].admit_guests();
      }
    }
    ~read_turn() {
      if (of_.holders_ == 1) of_.dismiss_guests();
    }

   private:
    replicated& of_;
  };

  // The same for `peek`.
  class peek_turn {
   public:
    explicit peek_turn(replicated& of) : mutex_(of.mutexes_[state_lock]) {
      if (mutex_.lock_or_join()) {
        const std::lock_guard first(mutex_, std::adopt_lock);
        locked_.emplace(of);
      } else if (of.has_orders()) {  // after `node::erase`, nobody may see the old content
        mutex_.leave();
        locked_.emplace(of);
      }
    }
    peek_turn(const peek_turn&) = delete;
    peek_turn& operator=(const peek_turn&) = delete;
    ~peek_turn() {
      if (!locked_) mutex_.leave();
    }

   private:
    Mutex& mutex_;
    std::optional<program_turn> locked_;
  };

  void dismiss_guests() noexcept {
    if constexpr (has_guests) mutexes_[state_lock].dismiss_guests();
  }

  bool run_update(writer_source writer, any_change change, notifier notify) override {
    const program_turn mine(*this);
    dismiss_guests();  // for the rest of an outer `read`, so that its updates show together
    const std::lock_guard writing(mutexes_[writing_lock]);
    replica& node = writer();
    replica renamed(node, authors_.use(node));
    replica& me = renamed.author() == node.author() ? node : renamed;
    if constexpr (value_of<T>::facts.restampable || value_of<T>::facts.sums) {
      if (!receipts_.writes_as(me)) begin_writer(me);
    }
    ++version_;
    const bool waiting = has_unsent();
    const bool observed = !listeners_.empty() && listeners_.collect(true);
    std::exception_ptr failure = observed ? observe(change, me) : record(change, me, recent_, noted());
    ++pending_.updates;
    if (!waiting && has_unsent()) notify();
    if (value_of<T>::facts.restampable && updating_ == 0) rename_foreign();
    const bool full =
        (pending_.written >= pending_.next_look || pending_.updates % 1000 == 0) && fills_batch();
    if (full || !listeners_.empty()) after_update(full, failure);
    if (failure) std::rethrow_exception(failure);
    return full || !pending_.deltas.empty();
  }
  // Calls `change`, and joins what it changes into `changes`, or notes its `dots`.
  [[gnu::always_inline]] std::exception_ptr record(const any_change& change, replica& me,
                                                   std::optional<T>& changes, causal_context* dots) {
    const counted running(updating_);
    hearsay::detail::journal_of<T> journal(typed_.value, changes, true, &limits_, dots);
    const auto call = [&](T& state) {
      change(&state, me, [&](const void* delta) { journal.take(*static_cast<const T*>(delta)); });
    };
    if constexpr (value_of<T>::facts.restampable) {
      const auto tell = [&](const receipts::rival_writes& pair) { receipts_.observe(pair, me); };
      const hearsay::detail::write_observer observer(typed_.value, tell);
      return journal.run(call);
    } else {
      return journal.run(call);
    }
  }
  // The same if a listener collects the updates of this node.
  [[gnu::noinline]] std::exception_ptr observe(const any_change& change, replica& me) {
    std::exception_ptr failure;
    if constexpr (hearsay::detail::reports_keys<T>) {
      if (!listeners_.need_delta(true)) {
        listeners_.observe_keys(&typed_.value, true, [&] {
          const auto before = fingerprint_of(typed_.value);
          failure = record(change, me, recent_, noted());
          return !(fingerprint_of(typed_.value) == before);
        });
        return failure;
      }
    }
    std::optional<T> changes;
    listeners_.observe(&typed_.value, true, [&] {
      failure = record(change, me, changes, nullptr);
      return changes ? &*changes : nullptr;
    });
    if (changes) recent_ ? recent_->merge(*changes) : void(recent_.emplace(*changes));
    return failure;
  }

  bool has_unsent() const { return recent_ || !noted_.empty(); }
  causal_context* noted() { return value_of<T>::sliced ? &noted_ : nullptr; }

  // True if the recent updates should leave now. Those of a writer that keeps changing the same few entries
  // should not, because later ones replace them.
  [[gnu::cold, gnu::noinline]] bool fills_batch() {
    constexpr std::size_t few_entries = 100;
    const std::size_t step = (std::min)(part_bytes_ / 8 * 7, update_bytes_ / 16);
    if (pending_.written >= update_bytes_ / 16) return true;
    pending_.next_look = pending_.written + step;
    if (pending_.written < step && pending_.updates < 1000) return false;
    std::size_t entries = noted_.intervals();  // removals leave only intervals
    if constexpr (value_of<T>::sliced)
      entries += hearsay::detail::slice<T>{typed_.value, noted_}.leaves(few_entries);
    if (!recent_) return entries >= few_entries;
    if constexpr (requires { recent_->metrics(); }) {
      const hearsay::metrics size = recent_->metrics();
      return entries + size.dots + size.intervals >= few_entries;
    }
    return true;  // a type of the program that does not report its size
  }

  [[gnu::cold]] void copy_noted() override {
    if constexpr (value_of<T>::sliced) {
      if (noted_.empty()) return;
      T deltas = hearsay::detail::slice<T>{typed_.value, noted_}.copy();
      recent_ ? recent_->merge(deltas) : void(recent_.emplace(std::move(deltas)));
      noted_ = {};
    }
  }
  bool has_recent() const override { return recent_.has_value(); }
  void take_recent(any_value& into) override {
    if (into.is_bottom()) {
      value_of<T>::set(into, std::move(*recent_));
    } else {
      static_cast<value_of<T>&>(into).value.merge(*recent_);
    }
    recent_.reset();
  }
  void lock_mutex(lock_name which) override { mutexes_[which].lock(); }
  bool try_lock_mutex(lock_name which) override { return mutexes_[which].try_lock(); }
  void unlock_mutex(lock_name which) noexcept override { mutexes_[which].unlock(); }

  template <class Inbox, class Listen>
  place call_at_once(std::shared_ptr<Inbox> box, Listen listen) {
    subscribe(box,
              [this, &to = *box, listen = std::move(listen)]() mutable { return deliver(to, listen), true; });
    return box;
  }

  value_of<T> typed_;        // the state
  std::optional<T> recent_;  // the join of the latest updates; see `object_state::has_recent`
  Mutex mutexes_[3];         // by `lock_name`
};

/// Calls `change(state of a, state of b, me)` in an update of both objects. One batch or train then has the
/// changes of both. `notify(object)` and the other arguments are as in `replicated::update`.
template <class A, class B, class Mutex, class Writer, class Change, class Notify>
bool update_together(const std::shared_ptr<replicated<A, Mutex>>& a,
                     const std::shared_ptr<replicated<B, Mutex>>& b, Writer&& writer, Change&& change,
                     const Notify& notify) {
  static_assert(reports_changes<A> && reports_changes<B>,
                "hearsay: an update of two objects needs types whose mutators report their changes. See "
                "hearsay/crdt/report.hpp");
  static_assert(std::is_invocable_v<Change&, A&, B&, replica&> &&
                    !std::is_invocable_v<Change&, A, B&, replica&> &&
                    !std::is_invocable_v<Change&, A&, B, replica&>,
                "hearsay: `update` calls this function with both states and the writer, all by reference: "
                "[](auto& first, auto& second, auto& me) { ... }");
  // Such updates agree on the order of the names. The program may lock the two objects in the other order, so
  // a thread that cannot get the second lock releases the first one.
  const bool in_order = std::tie(a->key().name, a->key().type) <= std::tie(b->key().name, b->key().type);
  std::unique_lock<Mutex> first, second;
  for (bool a_first = in_order; !second; a_first = !a_first) {
    first = {};
    first = a_first ? a->lock_soon() : b->lock_soon();
    if (first) second = a_first ? b->lock_soon() : a->lock_soon();
  }
  // The updates would take these in the order of the arguments, which ThreadSanitizer reports as a cycle.
  const auto writing_first = in_order ? a->lock_writing() : b->lock_writing();
  const auto writing_second = in_order ? b->lock_writing() : a->lock_writing();
  // The node can change its writer at any time, and both objects have to note the one that `change` gets.
  replica& chosen = hearsay::detail::replica_of(writer);
  bool many = false;
  const auto in_a = [&](A& state_of_a, replica&) {
    const auto in_both = [&](B& state_of_b, replica& me) {
      a->tie(b);
      b->tie(a);
      change(state_of_a, state_of_b, me);
    };
    many = b->update(chosen, in_both, [&] { notify(b); });
  };
  // Within the two reads, neither object begins another era.
  return a->read([&](const A&) {
    return b->read([&](const B&) {
      agree(a->authors(), b->authors());
      return a->update(chosen, in_a, [&] { notify(a); }) || many;
    });
  });
}

}  // namespace hearsay::gossip
