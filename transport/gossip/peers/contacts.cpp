// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/peers/contacts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {
namespace {

constexpr duration hello_pause = std::chrono::seconds(30);
constexpr std::uint64_t report_pause = 60'000;  // ms; a node that returns meets many peers at once

std::uint64_t milliseconds_in(duration time) {
  return static_cast<std::uint64_t>(std::chrono::ceil<std::chrono::milliseconds>(time).count());
}

}  // namespace

contacts::contacts(const needs& with, saved_contacts saved, instant now)
    : with_(with), all_(std::move(saved)), saved_last_(all_.last), next_hello_(now + hello_pause) {
  check("this node was away", all_.last);
  tell();
}

// The longest absence that the program has promised, in milliseconds. 0 if there is none to break.
std::uint64_t contacts::promised() const {
  const duration keep = with_.options.keep_removals;
  return keep == duration::max() ? 0 : milliseconds_in(keep);
}

void contacts::check(const std::string& who, std::uint64_t since) {
  const std::uint64_t wall = with_.identity.wall(), away = wall - std::min(wall, since);
  if (promised() == 0 || since == 0 || away < promised()) return;
  // This node's own absence explains that of its peers.
  if (reported_at_ != 0 && (since < reported_at_ || wall < reported_at_ + report_pause)) return;
  reported_at_ = wall;
  constexpr std::uint64_t minute = 60'000, hour = 60 * minute;
  with_.events.add(
      event_kind::storage_old, {}, {},
      fmt::format(
          "{} for {}, longer than the option keep_removals promises. Counts under erased keys can be lost, "
          "text that was typed within erased text can move, and an erased key can return. Raise the option, "
          "or set it to 0",
          who,
          away >= 2 * hour ? fmt::format("{} hours", away / hour)
                           : fmt::format("{} minutes", away / minute)));
}

bool contacts::heard() {
  check("this node was away", all_.last);
  const std::uint64_t before = std::exchange(all_.last, with_.identity.wall());
  // So the next process overestimates its absence by at most a sixteenth of the promise.
  if (promised() != 0 && (all_.last < saved_last_ || all_.last - saved_last_ > promised() / 16)) save();
  const auto& members = with_.options.members;
  return members && before != 0 && all_.last > before + milliseconds_in(members->forget_after);
}

void contacts::lost(const std::string& name, const std::string& endpoint) {
  const bool known = std::ranges::count(all_.lost, endpoint, &lost_peer::endpoint) != 0;
  if (known || (name.empty() && promised() == 0)) return;  // a seed gets its hellos anyway
  if (all_.lost.size() >= most_lost) all_.lost.erase(all_.lost.begin());
  all_.lost.push_back({name, endpoint, with_.identity.wall()});
  save();
}

void contacts::add(std::vector<lost_peer> members) {
  const std::vector<lost_peer> before = all_.lost;
  for (lost_peer& each : members) {
    const auto is_same = [&](const auto& own) {
      return own.name == each.name || own.endpoint == each.endpoint;
    };
    each.since = std::min(each.since, with_.identity.wall());
    if (std::ranges::none_of(all_.lost, is_same)) all_.lost.push_back(std::move(each));
  }
  std::ranges::stable_sort(all_.lost, {}, &lost_peer::since);
  all_.lost.erase(all_.lost.begin(),
                  all_.lost.end() - std::min<std::ptrdiff_t>(std::ssize(all_.lost), most_lost));
  if (all_.lost != before) save();
}

void contacts::found(const std::string& name, const std::string& endpoint) {
  const auto back = [&](const lost_peer& each) {
    const bool same = each.endpoint == endpoint || (!name.empty() && each.name == name);
    if (same) check(fmt::format("the node at {} was away", endpoint), each.since);
    return same;
  };
  if (std::erase_if(all_.lost, back) != 0) save();
}

void contacts::save() {
  saved_last_ = promised() == 0 ? 0 : all_.last;  // without a promise, nothing keeps it current
  with_.durability.save_contacts({saved_last_, all_.lost});
  tell();
}

void contacts::tell() {
  constexpr std::size_t number_bytes = 16;  // for the time and the lengths of the strings
  // The other half of a frame is for the rest of the hello.
  const std::size_t room = std::min(most_told_bytes, with_.options.wire.frame_bytes / 2);
  std::vector<lost_peer> told;
  std::size_t size = 0;
  for (auto each = all_.lost.rbegin(); each != all_.lost.rend(); ++each) {
    if (each->name.empty()) continue;
    size += each->name.size() + each->endpoint.size() + number_bytes;
    if (size > room || told.size() == with_.options.wire.elements) break;
    told.push_back(*each);
  }
  with_.out.set_lost(std::move(told));
}

void contacts::tick(instant now) {
  if (next() > now) return;
  next_hello_ = now + hello_pause;
  const lost_peer& to = all_.lost[all_.lost.size() - 1 - turn_++ % all_.lost.size()];
  if (!to.name.empty()) with_.out.send(to.endpoint, hello{with_.options.endpoint, false});
}

instant contacts::next() const {
  // The keeper dials for all processes of its folder.
  const bool dials = with_.options.members && !role_rules(with_.options).has_keeper;
  return dials && !all_.lost.empty() ? next_hello_ : instant::max();
}

}  // namespace hearsay::gossip
