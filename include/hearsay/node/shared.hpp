// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <hearsay/crdt/detail/key_sorter.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/optional_copy.hpp>
#include <hearsay/node/detail/core.hpp>
#include <hearsay/node/subscription.hpp>

namespace hearsay {

namespace detail {

/// What `contains` takes if its argument has no type, such as `{2, "bob"}`: a key, or an element.
template <class T>
struct key_type {
  using type = void*;
};
template <class T>
requires requires { typename T::key_type; }
struct key_type<T> {
  using type = typename T::key_type;
};
template <class T>
requires(
    requires { typename T::value_type; } && !requires { typename T::key_type; }) struct key_type<T> {
  using type = typename T::value_type;
};
template <class T>
using key_of = typename key_type<T>::type;

/// For the bindings.
struct handle_access {
  /// See `gossip::replicated::peek`.
  static auto peek(const auto& handle, const auto& look) { return handle.object_->peek(look); }
  /// See `gossip::replicated::try_peek`.
  static bool try_peek(const auto& handle, const auto& look) { return handle.object_->try_peek(look); }
  /// The time at which the node ends entries, in milliseconds since the Unix epoch.
  static std::uint64_t wall(const auto& handle) { return handle.core_.self().time().wall(); }
};

}  // namespace detail

/// A handle to a replicated object of type `T`, as `node::open` returns it. Copies refer to the same object.
/// As with a pointer, a `const` handle can change its object, so a lambda can capture one by value. A class
/// can keep it as a member:
///
///     class shop {
///       hearsay::node node_;
///       hearsay::shared<hearsay::pn_counter> stock_ = node_.open<hearsay::pn_counter>("stock");
///     };
///
/// Any number of threads may use a handle. Reads and updates lock the object, and the functions passed to
/// them run under this lock. They may use the same object, other objects and the node. However long they
/// take, everything else goes on: other objects, the node, and the updates that arrive for this object, which
/// are merged afterwards. Code that locks two objects has to lock them in the same order everywhere.
/// Listeners hold no lock.
///
/// A read or an update also waits for the rest of a large update that is being merged, and for up to 10 ms if
/// the node's thread needs the object. A thread that has waited for 10 ms goes before those that come later.
/// A running update keeps the node from sending earlier ones.
///
/// A handle keeps its object alive. After `node::stop` it still reads and updates the local copy, but sends
/// nothing.
template <crdt T>
class shared {
 public:
  /// A function that receives the changes of the object.
  using listener = std::function<void(const T& changes)>;
  /// A function that receives the keys of a map, or the elements of a set, that are there no longer.
  using erase_listener = std::function<void(const std::vector<typename gossip::touched_keys<T>::key>& keys)>;

  /// Changes the object: `visits.update([](auto& counter, auto& me) { counter.increment(me); })`.
  ///
  /// Calls `change(state, me)` with a `T&` and the `replica&` that writes. `change` calls any number of
  /// mutators, and returns nothing. Their changes reach the other nodes within milliseconds. Every disk,
  /// reader and listener gets all of them or none, up to `gossip.update_bytes` (docs/guide/node.md, Whole
  /// updates). If `change` throws, `update` rethrows, and all changes made before that are still sent. Costs
  /// as much as `change` and the encoding of its deltas. Needs no answer of a peer. When the unsent changes
  /// fill a batch, it waits until the node's thread has taken them, so a program writes no faster than its
  /// node sends.
  ///
  /// If `T` is a type of your own whose mutators do not report their changes (hearsay::report), `change`
  /// returns the delta, or the join of several deltas.
  ///
  /// A value that is too long to be sent makes the mutator throw `std::length_error`, and changes nothing.
  /// The limits are 64 KiB for a string and half a MiB for a value (`gossip::options::wire`).
  ///
  /// With `node_options::data_dir`, the update is on the disk within milliseconds; `node::sync` waits for
  /// that. If more than `unsaved_bytes` wait for the disk, `update` waits, too. If nothing can be saved, for
  /// example because the disk is full, it throws `gossip::storage_error` and changes nothing.
  ///
  /// If the numbers of this node's id are used up (2^64 of them), the node takes a new id and calls `change`
  /// again. Changes that it has made before stay. Within another update or a read, the outermost one is
  /// repeated instead.
  template <class Change>
  void update(Change&& change) const {
    core_.wait_to_update(*object_);
    const bool many =
        with_lock([&] { return object_->update(writer(), change, [this] { core_.touched(object_); }); });
    if (many) core_.flush();
  }
  /// The same for a function that returns something else than a delta. Returns a copy of that:
  ///
  ///     const auto total = visits.update([](auto& counter, auto& me) {
  ///       counter.increment(me);
  ///       return counter.value();
  ///     });
  template <detail::has_result<T, replica> Change>
  auto update(Change&& change) const {
    return detail::with_result<T, replica>(change, [this](auto plain) { this->update(plain); });
  }

  /// @name Reading
  /// All of these return copies of one moment. So a result stays as it is while others write. Those that take
  /// constant time usually do not wait for a running `read`. They do wait if that `read` has made an update,
  /// or if the object was erased meanwhile. They also wait for a `product`, and for a type that is or
  /// contains a class with your own serialization functions, because the const functions of that class might
  /// fill a cache.
  /// @{

  /// The result of `T::value()`, or a copy of the state if `T` has no such member.
  auto value() const {
    const auto copy = [](const T& state) {
      if constexpr (requires { state.value(); }) {
        return state.value();
      } else {
        return state;
      }
    };
    if constexpr (requires(const T& state) { state.size(); }) {
      return object_->read(copy);  // takes long
    } else {
      return object_->peek(copy);
    }
  }
  /// The value under a key of a counter_map, which is 0 if the key is not there.
  template <class Key>
  auto value(const Key& key) const requires requires(const T& state) {
    state.value(key);
  }
  {
    return object_->peek([&](const T& state) { return state.value(key); });
  }
  /// The value of a register, the value under a key of a map, or a field of a product:
  /// `if (const auto price = prices.get("apple")) std::cout << *price;`. Does not copy the whole object.
  template <class... Key>
  requires requires(const T& state, const Key&... key) { state.get(key...); }
  auto get(const Key&... key) const {
    return object_->peek([&](const T& state) {
      if constexpr (std::is_pointer_v<decltype(state.get(key...))>) {
        return optional_copy<std::remove_cvref_t<decltype(*state.get(key...))>>(state.get(key...));
      } else {
        return state.get(key...);
      }
    });
  }
  /// Whether a set has this element, or a map this key.
  template <class Key = detail::key_of<T>>
  requires requires(const T& state, const Key& key) { state.contains(key); }
  bool contains(const Key& key) const {
    return object_->peek([&](const T& state) { return state.contains(key); });
  }
  /// The keys of a map in ascending order; see `sorted_keys`.
  auto keys() const requires requires(const T& state) { state.sorted(); }
  {
    sort_keys();
    return object_->read([](const T& state) { return keys_of(state.sorted()); });
  }
  /// Those that begin with these bytes.
  auto keys(std::string_view prefix) const requires requires(const T& state) { state.with_prefix(prefix); }
  {
    sort_keys();
    return object_->read([&](const T& state) { return keys_of(state.with_prefix(prefix)); });
  }
  /// The number of elements, keys or characters.
  std::size_t size() const requires requires(const T& state) { state.size(); }
  {
    return object_->peek([](const T& state) { return state.size(); });
  }
  /// Whether there are none.
  bool empty() const requires requires(const T& state) { state.empty(); }
  {
    return object_->peek([](const T& state) { return state.empty(); });
  }
  /// Whether a flag is enabled.
  bool enabled() const requires requires(const T& state) { state.enabled(); }
  {
    return object_->peek([](const T& state) { return state.enabled(); });
  }

  /// Calls `look(state)` with a `const T&` under the lock, and returns a copy of the result. Use it for
  /// everything else, and to read several things at one moment.
  template <class Look>
  auto read(Look&& look) const {
    return with_lock([&] { return object_->read(look); });
  }

  /// Whether the content can be printed.
  static constexpr bool prints = detail::can_print<T>;
  /// Prints the state, with fmt and with `<<`.
  fmt::appender print(fmt::appender out) const requires prints {
    return object_->read([&](const T& state) { return detail::print_value(out, state); });
  }
  /// @}

  /// Keeps a listener informed of the entries of a set, a map, a list, a record or a product:
  ///
  ///     std::map<std::string, int> copy;
  ///     auto watching = prices.watch([&](const auto& news) {
  ///       if (news.again) copy.clear();
  ///       for (const auto& each : news.entries) each.value ? void(copy[each.key] = *each.value) :
  ///       void(copy.erase(each.key));
  ///     });
  ///
  /// Calls `listen` with a `const hearsay::news<T>&`, first with all entries, and then with those that have
  /// changed for any reason, updates on this node included. After each call, such a copy equals a state that
  /// the object really had. A slow listener skips states, and what waits for it is never larger than the keys
  /// of the object. Without `watch_options::old`, it may be told of a key that has not changed.
  ///
  /// The listener runs outside the node's thread and holds no lock. It may call every function of its object
  /// and its node, and may stop or destroy both. An exception becomes the event `listener_failed`, and the
  /// next call has all entries. The first call may come before `watch` has returned. No call begins after
  /// `node::stop`, which also destroys the listener.
  ///
  /// The threads of listeners end after five idle seconds. A listener waits for a running update or read of
  /// its object. After a call for 16 updates or more, it rests for up to a millisecond, so that it does not
  /// slow down a busy writer.
  template <class Listen>
  [[nodiscard]] subscription watch(Listen listen, watch_options options = {}) const {
    static_assert(detail::has_keys<T>,
                  "hearsay: `watch` is for sets, maps, lists, records and products. Use `on_change` for a "
                  "counter, a register, a flag or a text");
    if constexpr (detail::has_keys<T>) {
      static_assert(
          std::is_invocable_v<Listen&, const news<T>&>,
          "hearsay: `watch` calls its listener with one argument: [](const auto& news) { for (const auto& "
          "each : news.entries) ... }");
      return subscribe(std::make_shared<gossip::watch_inbox<T>>(options),
                       std::function<void(const news<T>&)>(std::move(listen)));
    } else {
      return {};
    }
  }

  /// Calls `listen(changes)` after other nodes have changed the object, and with `{.local = true}` also after
  /// updates on this node. `changes` is the delta: the join of everything that is new since the last call.
  /// After `node::erase`, it is the whole state. The listener runs like one of `watch`.
  ///
  /// A slow listener delays itself, and the listeners of `on_erase` for the same object.
  [[nodiscard]] subscription on_change(listener listen, gossip::listen_options options = {}) const {
    return subscribe(std::make_shared<gossip::change_inbox<T>>(options), std::move(listen));
  }

  /// The same for the keys of a map, or the elements of a set, that are there no longer, because they or the
  /// object were erased, or their deadline has passed: calls `listen(keys)` with a std::vector. Keys that are
  /// back at the time of the call are left out. It never runs at the same time as a listener of `on_change`
  /// for the same object.
  [[nodiscard]] subscription on_erase(
      erase_listener listen, gossip::listen_options options = {}) const requires detail::erases_keys<T> {
    return subscribe(std::make_shared<gossip::erase_inbox<T>>(options), std::move(listen));
  }

  /// Keeps a listener informed of a `document`, by JSON Patches (RFC 6902):
  ///
  ///     nlohmann::json copy;
  ///     auto following = plan.on_patch([&](const nlohmann::json& patch) { copy.patch_inplace(patch); });
  ///
  /// The first patch replaces the whole value. So does the one after `node::erase`, or after an exception of
  /// the listener. The others have what has changed for any reason, updates on this node included. Changes
  /// merge while they wait. The subscription keeps a copy of the document. The listener runs like one of
  /// `watch`.
  template <class Listen>
  [[nodiscard]] subscription on_patch(Listen listen) const requires requires(const T& state) {
    listen(state.whole_patch());
  }
  {
    using box = gossip::copy_inbox<T>;
    const auto follow = [copy = std::make_shared<T>(),
                         listen = std::move(listen)](typename box::news& news) mutable {
      if (const auto patch = news.patch(*copy); !patch.empty()) listen(patch);
    };
    return subscribe(std::make_shared<box>(), std::function<void(typename box::news&)>(follow));
  }

  /// The first form of `on_change`, which listens as long as the node runs: calls `listen(state, changes)`.
  template <class Listen>
  requires(std::invocable<Listen&, const T&, const T&> && !std::invocable<Listen&, const T&>)
      [[deprecated("keep the subscription of a listener with one argument")]] void on_change(
          Listen listen) const {
    subscription kept = on_change(listener([object = object_, listen](const T& changes) {
      object->read([&](const T& state) { return listen(state, changes), 0; });
    }));
    kept.end_ = nullptr;
  }

  /// The name of the object.
  const std::string& name() const { return object_->key().name; }

 private:
  friend class node;
  friend detail::handle_access;
  shared(detail::core_ptr core, std::shared_ptr<detail::node_object<T>> object)
      : core_(std::move(core)), object_(std::move(object)) {}

  // Calls `use`, which locks the object. On an `exhausted_error`, takes a new id and calls `use` again. This
  // waits for the node's thread, which may be waiting for any object that the calling thread has locked. So
  // only the outermost call does it, when all locks are released.
  template <class Use>
  auto with_lock(const Use& use) const {
    const auto counted = [&] {
      const detail::lock_count held;
      return use();
    };
    try {
      return counted();
    } catch (const exhausted_error&) {
      if (detail::lock_count::held > 0) throw;
    }
    core_.renew_identity();
    return counted();
  }

  void sort_keys() const {
    const auto locked = [this](detail::function_ref<void()> work) {
      object_->read([&](const T&) { work(); });
    };
    if constexpr (requires(const T& state) { detail::key_sorter::sort(state, locked); })
      detail::key_sorter::sort(*object_->peek([](const T& state) { return &state; }), locked);
  }
  static auto keys_of(const auto& entries) {
    std::vector<detail::key_of<T>> all;
    for (const auto& each : entries) all.push_back(each.first);
    return all;
  }
  // The node can take a new id until the object is locked.
  auto writer() const {
    return [this]() -> replica& { return core_.self(); };
  }

  template <class Inbox, class Listen>
  subscription subscribe(std::shared_ptr<Inbox> box, Listen listen) const {
    const auto callback = core_.add_listener(name(), [object = object_, box, listen = std::move(listen)] {
      detail::rest_after(object->deliver(*box, listen));
    });
    object_->subscribe(
        box, [callback, here = detail::process_mark()] { return !here.inherited() && callback->post(); });
    return subscription([object = object_, box, callback] {
      callback->end();
      object->ignore(box);
    });
  }

  detail::core_ptr core_;
  std::shared_ptr<detail::node_object<T>> object_;
};

}  // namespace hearsay
