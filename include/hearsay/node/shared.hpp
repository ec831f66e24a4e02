// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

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

}  // namespace detail

/// A handle to a replicated object of type `T`, as `node::open` returns it. Copies refer to the same object.
/// A class can keep it as a member:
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
/// A handle keeps its object alive. After `node::stop` it still reads and updates the local copy, but sends
/// nothing.
template <crdt T>
class shared {
 public:
  /// A function that receives the changes of the object.
  using listener = std::function<void(const T& changes)>;
  /// A function that receives the keys of a map, or the elements of a set, that are there no longer.
  using erase_listener = typename detail::node_object<T>::erase_listener;

  /// Changes the object: `visits.update([](auto& counter, auto& me) { counter.increment(me); })`.
  ///
  /// Calls `change(state, me)` with a `T&` and the `replica&` that writes. `change` calls any number of
  /// mutators, and returns nothing. Their changes reach the other nodes together, within milliseconds. If
  /// `change` throws, `update` rethrows, and all changes made before that are still sent. Costs as much as
  /// `change` and a merge of its deltas. Never waits for the network. When 100 changed entries wait to be
  /// sent, it waits until the node's thread has taken them, so a program writes no faster than its node
  /// sends.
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
  void update(Change&& change) {
    core_.wait_for_disk();
    const bool many =
        with_lock([&] { return object_->update(core_.self(), change, [this] { core_.touched(object_); }); });
    if (many) core_.flush();
  }

  /// @name Reading
  /// All of these return copies, made under the lock. So a result stays as it is while others write.
  /// @{

  /// The result of `T::value()`, or a copy of the state if `T` has no such member.
  auto value() const {
    return object_->read([](const T& state) {
      if constexpr (requires { state.value(); }) {
        return state.value();
      } else {
        return state;
      }
    });
  }
  /// The value under a key of a counter_map, which is 0 if the key is not there.
  template <class Key>
  auto value(const Key& key) const requires requires(const T& state) {
    state.value(key);
  }
  {
    return object_->read([&](const T& state) { return state.value(key); });
  }
  /// The value of a register, the value under a key of a map, or a field of a product:
  /// `if (const auto price = prices.get("apple")) std::cout << *price;`. Does not copy the whole object.
  template <class... Key>
  requires requires(const T& state, const Key&... key) { state.get(key...); }
  auto get(const Key&... key) const {
    return object_->read([&](const T& state) {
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
    return object_->read([&](const T& state) { return state.contains(key); });
  }
  /// The number of elements, keys or characters.
  std::size_t size() const requires requires(const T& state) { state.size(); }
  {
    return object_->read([](const T& state) { return state.size(); });
  }
  /// Whether there are none.
  bool empty() const requires requires(const T& state) { state.empty(); }
  {
    return object_->read([](const T& state) { return state.empty(); });
  }
  /// Whether a flag is enabled.
  bool enabled() const requires requires(const T& state) { state.enabled(); }
  {
    return object_->read([](const T& state) { return state.enabled(); });
  }

  /// Calls `look(state)` with a `const T&` under the lock, and returns a copy of the result. Use it for
  /// everything else, and to read several things at one moment.
  template <class Look>
  auto read(Look&& look) const {
    return with_lock([&] { return object_->read(look); });
  }

  /// Prints the state, with fmt and with `<<`.
  fmt::appender print(fmt::appender out) const requires fmt::is_formattable<T>::value {
    return object_->read([&](const T& state) { return fmt::format_to(out, "{}", state); });
  }
  /// @}

  /// Calls `listen(changes)` after other nodes have changed the object, and with `{.local = true}` also after
  /// updates on this node. `changes` is the join of everything that is new since the last call.
  ///
  /// The listener runs outside the node's thread and holds no lock. A slow listener delays only itself. It
  /// may call every function of its object and its node, and may stop or destroy both. An exception
  /// becomes the event `listener_failed`. The first call may come before `on_change` has returned. No call
  /// begins after `node::stop`, which also destroys the listener.
  [[nodiscard]] subscription on_change(listener listen, gossip::listen_options options = {}) {
    return subscribe<T>(
        std::move(listen), [](T& all, const T& more) { all.merge(more); },
        [&](auto collect) { return object_->on_change(collect, options); });
  }

  /// The same for the keys of a map, or the elements of a set, that are there no longer, because they were
  /// erased or their deadline has passed: calls `listen(keys)` with a std::vector. The changes that
  /// `on_change` receives do not name them.
  [[nodiscard]] subscription on_erase(erase_listener listen,
                                      gossip::listen_options options = {}) requires detail::erases_keys<T> {
    return subscribe<std::vector<typename detail::node_object<T>::erased>>(
        std::move(listen),
        [](auto& all, const auto& more) { all.insert(all.end(), more.begin(), more.end()); },
        [&](auto collect) { return object_->on_erase(collect, options); });
  }

  /// The first form of `on_change`, which listens as long as the node runs: calls `listen(state, changes)`.
  template <class Listen>
  requires(std::invocable<Listen&, const T&, const T&> && !std::invocable<Listen&, const T&>)
      [[deprecated("keep the subscription of a listener with one argument")]] void on_change(Listen listen) {
    subscription kept = on_change(listener([object = object_, listen](const T& changes) {
      object->read([&](const T& state) { return listen(state, changes), 0; });
    }));
    kept.end_ = nullptr;
  }

  /// The name of the object.
  const std::string& name() const { return object_->key().name; }

 private:
  friend class node;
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

  // Joins the news of the object until the thread of the listeners calls `listen`.
  template <class News, class Listen, class Join, class Register>
  subscription subscribe(Listen listen, Join join, const Register& add) {
    struct inbox {
      std::mutex mutex;
      std::optional<News> unseen;
    };
    const auto in = std::make_shared<inbox>();
    const auto callback = core_.add_listener(name(), [in, listen = std::move(listen)] {
      std::unique_lock lock(in->mutex);
      const std::optional<News> news = std::exchange(in->unseen, std::nullopt);
      lock.unlock();
      listen(*news);
    });
    const auto collect = [in, callback, join](const News& news) {
      const std::lock_guard lock(in->mutex);
      if (in->unseen) {
        join(*in->unseen, news);
      } else {
        in->unseen.emplace(news);
        if (!callback->post()) in->unseen.reset();
      }
    };
    return subscription([object = object_, place = add(collect), callback] {
      object->ignore(place);
      callback->end();
    });
  }

  detail::core_ptr core_;
  std::shared_ptr<detail::node_object<T>> object_;
};

}  // namespace hearsay
