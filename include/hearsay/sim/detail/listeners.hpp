// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <set>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include <hearsay/gossip/object.hpp>
#include <hearsay/sim/detail/any_state.hpp>
#include <hearsay/sim/detail/mirror.hpp>
#include <hearsay/sim/mutex.hpp>

namespace hearsay::sim::detail {

/// What the listeners of an object have received between two reads.
struct listener_report {
  std::vector<state_ptr> changes;  ///< the arguments of `on_change`; `view` checks the state after each call
  std::string failure;             ///< the first rule that a listener has found broken
};

/// Check 3 of the oracle: subscribes to an object, and compares the calls with the states that are read.
///
/// A further kind of listener subscribes in the constructor, and is compared in `report`. Listeners note
/// failures with `fail`, because the engine catches their exceptions.
template <crdt T>
class listeners {
  using object = gossip::replicated<T, mutex>;
  using key = typename object::erased;
  static constexpr bool names_keys = requires(object & each, typename object::erase_listener listen) {
    each.on_erase(listen, gossip::listen_options());
  };

 public:
  /// The object must not call its listeners after the end of this instance.
  explicit listeners(object& of) : watchers_(of) {
    of.on_change([this](const T& changes) { on_change(changes); }, {.local = true});
    if constexpr (names_keys) {
      of.on_erase(
          [this, &of](const std::vector<key>& keys) { of.read([&](const T& now) { on_erase(keys, now); }); },
          {.local = true});
    }
  }
  listeners(const listeners&) = delete;
  listeners& operator=(const listeners&) = delete;

  /// Whether a listener was called since the last report.
  bool called() const { return !report_.changes.empty() || !named_.empty(); }

  /// Compares the calls since the last report with the state that is read now. `now` has to stay valid
  /// until the next report has returned.
  listener_report report(const T& now) {
    if constexpr (names_keys) {
      for (const auto& entry : before_ ? *before_ : now) {
        if (!now.contains(key_of(entry)) && !named_.contains(key_of(entry)))
          fail("on_erase has not named a key that is gone", key_of(entry));
      }
    }
    if (const char* const rule = watchers_.difference(now); rule != nullptr && report_.failure.empty())
      report_.failure = rule;
    before_ = &now;
    named_.clear();
    written_.clear();
    return std::exchange(report_, {});
  }

  /// True during an update on this node. An update can add a key and erase it again.
  bool updating = false;

 private:
  void on_change(const T& changes) {
    report_.changes.push_back(state_of<T>::make(changes));
    if constexpr (names_keys) {
      for (const auto& entry : changes) written_.insert(key_of(entry));
    }
  }

  void on_erase(const std::vector<key>& keys, const T& now) {
    for (const key& each : keys) {
      const bool first = named_.insert(each).second;
      const bool was_there = written_.erase(each) != 0 || (first && before_ && before_->contains(each));
      if (now.contains(each)) fail("on_erase names a key that is there", each);
      if (!was_there && !updating && before_) fail("on_erase names a key that was not there", each);
    }
  }

  template <class Entry>
  static const key& key_of(const Entry& entry) {
    if constexpr (std::is_same_v<Entry, key>) {
      return entry;
    } else {
      return entry.first;
    }
  }

  void fail(const char* rule, const key& which) {
    if (!report_.failure.empty()) return;
    report_.failure = rule;
    if constexpr (fmt::is_formattable<key>::value) report_.failure += fmt::format(": {}", which);
  }

  watchers<T> watchers_;
  const T* before_ = nullptr;                        // the state at the last report
  std::set<key, hearsay::detail::ascending> named_;  // the keys that `on_erase` has named since
  std::set<key, hearsay::detail::ascending>
      written_;  // the keys that `on_change` has shown since, unless they were named later
  listener_report report_;
};

}  // namespace hearsay::sim::detail
