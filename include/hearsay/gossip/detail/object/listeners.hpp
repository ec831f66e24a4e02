// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <exception>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include <hearsay/crdt/concepts.hpp>
#include <hearsay/crdt/detail/function_ref.hpp>
#include <hearsay/gossip/detail/object/keyed.hpp>
#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {

/// The message of an exception.
std::string describe(const std::exception_ptr& error);

/// The keys that one change has touched, without their type.
struct any_keys {
  /// For deletion through the base class.
  virtual ~any_keys() = default;
  /// See `detail::key_collector`.
  virtual void add(const void* key, bool shown) noexcept = 0;
  /// Empties the list for the next change.
  virtual void clear() noexcept = 0;
};

/// The news that wait for one listener. The lock of the object guards it.
class inbox {
 public:
  /// What a listener receives.
  enum class kind : std::uint8_t {
    changes,   ///< see `replicated::on_change`
    erasures,  ///< see `replicated::on_erase`
    entries,   ///< see `replicated::watch`
  };
  /// Arranges a call of `replicated::deliver`, at once or on another thread. Returns false if none will come.
  using waker = std::function<bool()>;

  /// Creates an empty inbox. With `local`, it also collects the updates of this node.
  inbox(kind of, bool local) : kind_(of), local_(local) {}
  inbox(const inbox&) = delete;
  inbox& operator=(const inbox&) = delete;
  /// For deletion through the base class.
  virtual ~inbox() = default;

  /// True if the inbox collects a change that this node, or another one, has made.
  bool collects(bool local) const { return local_ || !local; }
  /// False if the keys of a change are enough, so that nobody has to build its delta.
  virtual bool needs_delta() const { return true; }
  /// The state has absorbed `changes`. `changes` is null after an exception or if no inbox needs it, and
  /// `keys` is null unless they are collected. The pointers have the types that `inbox_of` names.
  virtual void note_any(const void* state, const void* changes, const any_keys* keys) = 0;
  /// The state was erased or replaced.
  virtual void restart_any(const void* state, const void* before) = 0;
  /// The state is whole again. Returns true if there are news.
  virtual bool complete() = 0;
  /// Drops the news. An inbox of `watch` then has all entries in its next news.
  virtual void clear() = 0;

 private:
  friend class inboxes;

  kind kind_;
  bool local_;
  waker wake_;
  std::uint64_t due_ = 0;    // the place in the queue of calls, or 0 without news
  std::size_t updates_ = 0;  // how many are in the news
  bool called_ = false;      // from the wake-up to the end of the call
  // Only the thread that calls the listener uses these.
  bool running_ = false;  // from `begin_call` to `end_call`
  bool failed_ = false;   // the listener has thrown
};

/// The inboxes of one object. This class decides when their listeners run. A listener for changes and one for
/// erasures never run at the same time, because a program that keeps a copy from both needs them in order.
class inboxes {
 public:
  /// Adds an inbox.
  void add(std::shared_ptr<inbox> box, inbox::waker wake);
  /// Removes an inbox.
  void remove(inbox& box);
  /// True if there is no inbox.
  bool empty() const { return all_.empty(); }
  /// True if an inbox collects such a change.
  bool collect(bool local) const;
  /// True if such an inbox needs more than the keys.
  bool need_delta(bool local) const;
  /// From now on, `observe` collects the keys of the container at this address, in a list from `make`. That
  /// costs a copy of each key.
  void collect_keys(const void* container, std::unique_ptr<any_keys> (*make)()) {
    container_ = container;
    make_keys_ = make;
  }
  /// Calls `change()`, which changes the state and returns a pointer to the changes, or null if there are
  /// none. Call `complete` when the state is whole.
  void observe(const void* state, bool local, hearsay::detail::function_ref<const void*()> change);
  /// The same unless `need_delta`. `change()` returns only whether it has changed the state.
  void observe_keys(const void* state, bool local, hearsay::detail::function_ref<bool()> change);
  /// The state was erased or replaced.
  void restart(const void* state, const void* before);
  /// Wakes the listeners that have news. Call it when the state is whole.
  void complete();
  /// A listener takes its news. Returns how many updates and merges have made them.
  static std::size_t begin_call(inbox& box) {
    return box.due_ = 0, box.running_ = true, std::exchange(box.updates_, 0);
  }
  /// The listener has returned.
  void end_call(inbox& box);
  /// @name For the thread that calls the listener, which needs no lock for these
  /// @{
  static bool in_call(const inbox& box) {
    return box.running_;
  }                                                            ///< true between `begin_call` and `end_call`
  static void call_failed(inbox& box) { box.failed_ = true; }  ///< notes that the listener has thrown
  static void wake_again(inbox& box) { box.wake_(); }          ///< arranges another `replicated::deliver`
  /// @}
  /// Removes and returns the first exception of a listener that `inbox::waker` called at once.
  std::exception_ptr take_failure() { return std::exchange(failure_, nullptr); }

 private:
  void collect_from(const void* state, bool local, const void* const& changes,
                    hearsay::detail::function_ref<bool()> change);
  void for_each(bool local, hearsay::detail::function_ref<void(inbox&)> f);
  void failed() noexcept;  // remembers the current exception
  void wake();

  std::vector<std::shared_ptr<inbox>> all_;  // in the order in which they were added
  const void* container_ = nullptr;
  std::unique_ptr<any_keys> (*make_keys_)() = nullptr;
  std::unique_ptr<any_keys> spare_keys_;  // so that an update allocates no memory
  std::uint64_t last_due_ = 0;
  std::exception_ptr failure_;
};

/// The keys that one change has touched.
template <class T>
struct touched_keys final : any_keys {
  using key = void*;  ///< `T` has no keys

  void add(const void*, bool) noexcept override {}
  void clear() noexcept override {}
};
/// The same for a type with keys.
template <hearsay::detail::has_keys T>
struct touched_keys<T> final : any_keys {
  using key = typename hearsay::detail::keyed<T>::key;  ///< a key, an element, or the index of a field

  std::vector<std::pair<key, bool>> all;  ///< in order, each with whether the key was there before
  bool incomplete = false;                ///< true if memory ran out

  /// Returns an empty list.
  static std::unique_ptr<any_keys> make() { return std::unique_ptr<any_keys>(new touched_keys); }
  void add(const void* which, bool shown) noexcept override {
    try {
      all.emplace_back(*static_cast<const key*>(which), shown);
    } catch (...) {
      incomplete = true;
    }
  }
  void clear() noexcept override {
    constexpr std::size_t most_kept = 4096;
    all.capacity() > most_kept ? void(all = decltype(all)()) : all.clear();
    incomplete = false;
  }
};

/// An inbox for an object of type `T`.
template <crdt T>
class inbox_of : public inbox {
 public:
  using inbox::inbox;
  /// The state has absorbed `changes`, which may be only a part of a delta.
  virtual void note(const T& state, const T& changes, const touched_keys<T>& keys) = 0;
  /// The state was erased or replaced.
  virtual void restart(const T& state, const T& before) = 0;
  /// Turns the result of `take` into what the listener gets, without the lock.
  template <class Taken>
  static Taken&& finish(Taken&& taken) {
    return std::forward<Taken>(taken);
  }

 private:
  void note_any(const void* state, const void* changes, const any_keys* keys) final {
    const touched_keys<T> none{};
    const auto& touched = keys != nullptr ? static_cast<const touched_keys<T>&>(*keys) : none;
    if (changes == nullptr) return note(*static_cast<const T*>(state), T{}, touched);
    note(*static_cast<const T*>(state), *static_cast<const T*>(changes), touched);
  }
  void restart_any(const void* state, const void* before) final {
    restart(*static_cast<const T*>(state), *static_cast<const T*>(before));
  }
};

/// Joins the changes for `replicated::on_change`.
template <crdt T>
class change_inbox final : public inbox_of<T> {
 public:
  /// Creates an empty inbox.
  explicit change_inbox(listen_options options) : inbox_of<T>(inbox::kind::changes, options.local) {}

  void note(const T&, const T& changes, const touched_keys<T>&) override {
    joined_ ? joined_->merge(changes) : void(joined_.emplace(changes));
  }
  void restart(const T& state, const T&) override { joined_.emplace(state); }
  bool complete() override { return joined_.has_value(); }
  void clear() override { joined_.reset(); }
  /// Removes and returns the news.
  std::optional<T> take(const T&) { return std::exchange(joined_, std::nullopt); }

 private:
  std::optional<T> joined_;
};

/// Joins the changes for a listener that keeps a copy of the state.
template <crdt T>
class copy_inbox final : public inbox_of<T> {
 public:
  /// What brings the copy up to date.
  struct news {
    bool again;  ///< whether `changes` is the whole state, which replaces the copy
    T changes;   ///< otherwise, a delta

    /// Brings the copy of a `document` up to date, and returns the JSON Patch that does the same to its
    /// value.
    auto patch(T& copy) {
      if (!again) return copy.apply(changes);
      copy = std::move(changes);
      return copy.whole_patch();
    }
  };

  /// Creates an inbox whose first news are the whole state.
  copy_inbox() : inbox_of<T>(inbox::kind::entries, true) {}

  void note(const T&, const T& changes, const touched_keys<T>&) override {
    if (is_bottom(changes)) clear();  // a merge has thrown, and what it has changed is unknown
    if (again_) return;
    again_ = true;  // in case this merge throws
    joined_.merge(changes);
    again_ = false;
  }
  void restart(const T&, const T&) override { clear(); }
  bool complete() override { return again_ || !is_bottom(joined_); }
  void clear() override { again_ = true, joined_ = T(); }
  /// Removes and returns the news.
  std::optional<news> take(const T& state) {
    if (!complete()) return std::nullopt;
    news made{again_, again_ ? T(state) : std::move(joined_)};
    again_ = false;
    joined_ = T();
    return made;
  }

 private:
  bool again_ = true;
  T joined_;
};

/// Collects the keys for `replicated::on_erase`.
template <hearsay::detail::erases_keys T>
class erase_inbox final : public inbox_of<T> {
  using key = typename touched_keys<T>::key;

 public:
  /// Creates an empty inbox.
  explicit erase_inbox(listen_options options) : inbox_of<T>(inbox::kind::erasures, options.local) {}

  bool needs_delta() const override { return false; }
  void note(const T& state, const T&, const touched_keys<T>& keys) override {
    for (const auto& [each, shown] : keys.all) {
      if (were_there_.try_emplace(each, shown).first->second && !state.contains(each)) gone_.insert(each);
    }
  }
  void restart(const T& state, const T& before) override {
    hearsay::detail::keyed<T>::for_each_key(before, [&](const key& each) {
      if (!state.contains(each)) gone_.insert(each);
    });
  }
  bool complete() override {
    were_there_.clear();
    return !gone_.empty();
  }
  void clear() override { gone_.clear(); }
  /// Removes and returns the news, without the keys that are back.
  std::optional<std::vector<key>> take(const T& state) {
    std::vector<key> keys;
    for (const key& each : std::exchange(gone_, {})) {
      if (!state.contains(each)) keys.push_back(each);
    }
    return keys.empty() ? std::nullopt : std::optional(std::move(keys));
  }

 private:
  std::map<key, bool, hearsay::detail::ascending> were_there_;  // before the delta that is being merged
  std::set<key, hearsay::detail::ascending> gone_;
};

}  // namespace hearsay::gossip
