// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <tuple>

#include <hearsay/crdt.hpp>
#include <hearsay/sim.hpp>

namespace churn {

namespace gossip = hearsay::gossip;
namespace sim = hearsay::sim;

/// Makes the writes of a storm, and checks them. Each write leaves a token of its own, so a reader can tell
/// which writes it has. Throws `sim::violation` at the moment when a process uses a dot again, or continues a
/// sum that it does not have in full.
class witness {
 public:
  enum object : std::uint8_t { total, hits, set, map, leases, objects };
  using token = std::uint64_t;
  using content = std::set<std::pair<object, token>>;
  using handles = std::array<std::shared_ptr<gossip::object>, objects>;

  static constexpr std::array names{"total", "hits", "set", "map", "leases"};
  static constexpr token bits = 60;  // a count is a power of two
  static constexpr token keys = 3;   // of `hits`

  static handles open_all(gossip::engine& node, gossip::instant now) {
    return {open<total>(node, now), open<hits>(node, now), open<set>(node, now), open<map>(node, now),
            open<leases>(node, now)};
  }

  /// `lifetime` is for `leases`, whose tokens nobody reads.
  void write(gossip::engine& node, object to, std::chrono::milliseconds lifetime, gossip::instant now) {
    const token next = next_.at(to)++;
    if ((to == total && next >= bits) || (to == hits && next >= bits * keys)) return;
    const std::uint64_t era = node.objects().era(names.at(to));
    const auto use = [&](hearsay::dot event, token owner) {
      if (dots_.try_emplace({to, era, event}, owner).first->second != owner)
        throw sim::violation(fmt::format("the dot {} of '{}' is used twice", event, names.at(to)));
    };
    const auto last_dot = [](const auto& delta, hearsay::replica& me) {
      return hearsay::dot{me.author(), delta.context().max(me.author())};
    };
    const auto count = [&](hearsay::g_counter& state, hearsay::replica& me) {
      const std::uint64_t sum = state.increment(me, token{1} << next).value();
      if (sum != (sums_[{era, me.author()}] += token{1} << next))
        throw sim::violation(fmt::format("{} continues a sum that it lacks in part", me.author()));
    };
    const auto hit = [&](auto& state, auto& me) {
      use(last_dot(state.increment(me, next % keys, token{1} << next / keys), me), next % keys);
    };
    const auto add = [&](auto& state, auto& me) { use(last_dot(state.add(me, next), me), next); };
    const auto lease = [&](auto& state, auto& me) {
      use(last_dot(state.increment(me, next, me.time().after(lifetime)), me), next);
    };
    const auto put = [&](auto& state, auto& me) { state.put(me, next, true); };
    if (to == total) node.update(open<total>(node, now), count, now);
    if (to == hits) node.update(open<hits>(node, now), hit, now);
    if (to == set) node.update(open<set>(node, now), add, now);
    if (to == map) node.update(open<map>(node, now), put, now);
    if (to == leases) node.update(open<leases>(node, now), lease, now);
    eras_[{to, next}] = era;
    writes_[{to, next}] = writer_of(node, to, era);
  }

  /// Removes one in `keys` of the tokens that a node shows of an object.
  void remove(gossip::engine& node, object from, token key, gossip::instant now) {
    for (const auto& each : read(node, now)) {
      if (each.first != from || from == total || each.second % keys != key) continue;
      removed_.insert(each);
      const token which = each.second;
      const auto erase_key = [&](auto& state, auto& me) { state.erase(me, from == hits ? key : which); };
      const auto remove_element = [&](auto& state, auto& me) { state.remove(me, which); };
      if (from == hits) node.update(open<hits>(node, now), erase_key, now);
      if (from == set) node.update(open<set>(node, now), remove_element, now);
      if (from == map) node.update(open<map>(node, now), erase_key, now);
    }
  }

  void erase(gossip::engine& node, object which, gossip::instant now) {
    node.erase(names.at(which), now);
    erasures_.at(which).insert(node.objects().era(names.at(which)));
  }

  /// The tokens that a node shows. Opens its objects.
  static content read(gossip::engine& node, gossip::instant now) {
    content found;
    const auto add_bits = [&](object of, std::uint64_t sum, token step, token first) {
      for (token bit = 0; bit < 64; ++bit) {
        if ((sum >> bit & 1) != 0) found.emplace(of, first + bit * step);
      }
    };
    open<total>(node, now)->read([&](const auto& state) { add_bits(total, state.value(), 1, 0); });
    open<hits>(node, now)->read([&](const auto& state) {
      for (token key = 0; key < keys; ++key) add_bits(hits, static_cast<token>(state.value(key)), keys, key);
    });
    open<set>(node, now)->read([&](const auto& state) {
      for (const token each : state) found.emplace(set, each);
    });
    open<map>(node, now)->read([&](const auto& state) {
      for (const auto& [each, value] : state) found.emplace(map, each);
    });
    return found;
  }

  /// Checks that the writes of a running process have outlived the erasures from before it opened the
  /// objects.
  void judge_survivors(gossip::engine& node, gossip::instant now) const {
    const content shown = read(node, now);
    for (const auto& [each, by] : writes_) {
      const std::uint64_t era = node.objects().era(names.at(each.first));
      if (by.node == node.self().id() && by.opened > gossip::era_start(era) && each.first != leases &&
          !shown.contains(each) && !removed_.contains(each))
        throw sim::violation(
            fmt::format("token {} of '{}' has not outlived an erasure", each.second, names.at(each.first)));
    }
  }

  /// Judges what a calm cluster shows. `before` is what any of its nodes had when the faults ended.
  void judge(gossip::engine& node, content before, gossip::instant now) {
    const content shown = read(node, now);
    const auto fail = [](const auto& each, const char* what) {
      throw sim::violation(fmt::format("token {} of '{}' {}", each.second, names.at(each.first), what));
    };
    for (const auto& each : shown) {
      if (!eras_.contains(each)) fail(each, "was never written");
      if (gone_.contains(each)) fail(each, "is back");
      const writer& by = writes_.at(each);
      if (node.objects().era(names.at(each.first)) > by.era &&
          std::max(by.opened, by.own_since) <=
              gossip::era_start(*erasures_.at(each.first).upper_bound(by.era)))
        fail(each, "has outlived a later erasure");
    }
    before.insert(shown_.begin(), shown_.end());
    for (const auto& each : before) {
      const std::uint64_t era = node.objects().era(names.at(each.first));
      if (shown.contains(each)) {
        // A write that all nodes had cannot outlive a later erasure.
        if (shown_.contains(each) && eras_.at(each) != era) fail(each, "has outlived an erasure");
        eras_.at(each) = era;
      } else if (!removed_.contains(each) && eras_.at(each) == era) {
        fail(each, "is lost");
      } else if (shown_.contains(each)) {
        gone_.insert(each);
      }
    }
    shown_ = shown;
  }

 private:
  using types = std::tuple<hearsay::g_counter, hearsay::counter_map<token>, hearsay::or_set<token>,
                           hearsay::lww_map<token, bool>, hearsay::counter_map<token>>;

  struct writer {
    hearsay::replica_id node;
    std::uint64_t opened = 0;  // when it opened the object, by its clock
    std::uint64_t own_since =
        0;                  // when an earlier process with its disk did, whose clock may have been ahead
    std::uint64_t era = 0;  // of the object at the write
  };

  static writer writer_of(const gossip::engine& node, object which, std::uint64_t era) {
    for (const auto& [key, entry] : node.objects().all()) {
      if (key.name == names.at(which) && entry.state)
        return {node.self().id(), entry.opened, entry.own_since, era};
    }
    return {node.self().id(), 0, 0, era};
  }

  template <object Which>
  static std::shared_ptr<gossip::replicated<std::tuple_element_t<Which, types>>> open(gossip::engine& node,
                                                                                      gossip::instant now) {
    return node.open<std::tuple_element_t<Which, types>>(names.at(Which), now);
  }

  std::array<token, objects> next_{};
  std::map<std::tuple<object, std::uint64_t, hearsay::dot>, token> dots_;  // in each era
  std::map<std::pair<std::uint64_t, hearsay::replica_id>, std::uint64_t> sums_;
  std::map<content::value_type, std::uint64_t> eras_;  // of all tokens
  std::map<content::value_type, writer> writes_;
  std::array<std::set<std::uint64_t>, objects> erasures_;  // their eras
  content removed_;                                        // by some process, which may have crashed
  content shown_;                                          // in the last calm
  content gone_;                                           // since an earlier one
};

}  // namespace churn
