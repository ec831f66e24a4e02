// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include <hearsay/gossip/engine.hpp>
#include <hearsay/sim/choice.hpp>
#include <hearsay/sim/detail/any_state.hpp>
#include <hearsay/sim/detail/listeners.hpp>
#include <hearsay/sim/mutex.hpp>

namespace hearsay::sim::detail {

/// What the program finds when it locks an object.
struct reading {
  std::shared_ptr<const any_state> state;  ///< the same pointer as before if nothing has changed
  std::optional<listener_report> calls;    ///< empty without listeners, or if nothing has changed
};

/// An object that one process has opened, without its type.
class handle {
 public:
  virtual ~handle() = default;
  /// Calls `look` under the lock of a read.
  virtual void read(const std::function<void(const reading&)>& look) = 0;
  /// Calls `look`, makes some changes, and calls `made` with their delta, all under the lock of one update.
  /// The delta is null if the changes had no effect.
  virtual void update(gossip::engine& node, gossip::instant now, std::size_t changes, choice& draw,
                      const std::function<void(const reading&)>& look,
                      const std::function<void(state_ptr)>& made) = 0;
  /// See `gossip::replicated::tie`.
  virtual void tie(const handle& other) = 0;
  virtual std::shared_ptr<gossip::object> object() const = 0;
};

/// An object that a storm can use, without its type.
struct subject {
  std::string name;
  std::shared_ptr<const any_state> bottom;
  bool waits_for_stamps = false;  ///< true if entries with stamps in the future are set aside
  bool tidied = false;    ///< true if nodes change the state by themselves; see `history::accept_tidying`
  bool divisible = true;  ///< false if a state always travels in one frame
  std::function<std::unique_ptr<handle>(gossip::engine& node, gossip::instant now, bool listen)> open;
};

template <class T>
using change_of = std::function<T(T& state, replica& me, choice& draw)>;

/// An open object of type `T`.
template <crdt T>
class handle_of final : public handle {
 public:
  handle_of(std::shared_ptr<gossip::replicated<T, mutex>> object, change_of<T> change, bool listen)
      : object_(std::move(object)), change_(std::move(change)) {
    if (listen) listeners_.emplace(*object_);
  }

  void read(const std::function<void(const reading&)>& look) override {
    object_->read([&](const T& state) { look(take(state)); });
  }

  void update(gossip::engine& node, gossip::instant now, std::size_t changes, choice& draw,
              const std::function<void(const reading&)>& look,
              const std::function<void(state_ptr)>& made) override {
    const auto change = [&](T& state, replica& me) {
      look(take(state));
      if (listeners_) listeners_->updating = true;
      T delta;
      for (std::size_t left = changes; left > 0; --left) delta.merge(change_(state, me, draw));
      made(hearsay::is_bottom(delta) ? nullptr : state_of<T>::make(delta));
      return delta;
    };
    node.update(object_, change, now);
    if (listeners_) listeners_->updating = false;
  }

  void tie(const handle& other) override { object_->tie(other.object()); }
  std::shared_ptr<gossip::object> object() const override { return object_; }

 private:
  // Copies the state, unless it is the same as before.
  reading take(const T& state) {
    const auto mark = std::pair(object_->key().era, hearsay::fingerprint_of(state));
    const bool same = last_ && (mark == mark_ || last_->value == state);
    mark_ = mark;
    if (same && !(listeners_ && listeners_->called())) return {last_, {}};
    const auto before = std::exchange(last_, state_of<T>::make(state));  // the listeners still refer to it
    return {last_, listeners_ ? std::optional(listeners_->report(last_->value)) : std::nullopt};
  }

  std::shared_ptr<gossip::replicated<T, mutex>> object_;
  change_of<T> change_;
  std::optional<listeners<T>> listeners_;
  std::shared_ptr<state_of<T>> last_;
  std::pair<std::uint64_t, decltype(hearsay::fingerprint_of(std::declval<const T&>()))> mark_{};
};

template <class T>
concept divisible = requires(const T& state, cursor& at) {
  state.part(at, std::size_t{1});
};

template <crdt T>
subject subject_of(const std::string& name, change_of<T> change) {
  constexpr gossip::any_value::traits facts = gossip::value_of<T>::facts;
  const auto open = [name, change](gossip::engine& node, gossip::instant now,
                                   bool listen) -> std::unique_ptr<handle> {
    return std::make_unique<handle_of<T>>(node.open<T, mutex>(name, now), change, listen);
  };
  return {name,
          state_of<T>::make({}),
          hearsay::detail::stamped<T> && !hearsay::detail::causal_type<T>,
          facts.restampable || facts.sums || facts.rights,
          divisible<T>,
          open};
}

}  // namespace hearsay::sim::detail
