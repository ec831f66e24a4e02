// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/outages.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace hearsay::spaces {

void outages::series::add(const std::string& text, instant now) {
  constexpr std::size_t most_bytes = 256;
  if (count++ == 0) first = now;
  last = now;
  why = text.substr(0, most_bytes);
}

void outages::on_busy(const std::string& why, instant now) {
  ++stats_.busy;
  busy_.add(why, now);
}

void outages::on_refused_token(const std::string& why, instant now) {
  ++stats_.refused_tokens;
  tokens_.add(why, now);
}

void outages::on_follower(const std::string& user) {
  const auto same = std::ranges::find(followers_, user, &follower::user);
  if (!followers_.empty()) followers_.erase(same != followers_.end() ? same : followers_.begin());
}

void outages::on_revoked(const std::string& user) {
  std::erase_if(followers_, [&](const follower& each) { return each.user == user; });
}

void outages::on_copies(bool unfinished, std::uint64_t finished, instant now) {
  if (!unfinished || finished != copies_.finished) copies_ = {finished};
  if (unfinished) copies_.since = std::min(copies_.since, now);
  copies_.stuck = now - copy_time >= copies_.since;
}

void outages::tick(instant now) {
  for (series* const each : {&busy_, &tokens_, &own_token_, &itself_}) {
    if (each->end() <= now) *each = {};
  }
  for (follower& each : followers_) each.overdue = each.lost_at + least_time <= now;
}

gossip::instant outages::next() const {
  const auto recent = std::ranges::find(followers_, false, &follower::overdue);
  return std::min({busy_.end(), tokens_.end(), own_token_.end(), itself_.end(),
                   recent != followers_.end() ? recent->lost_at + least_time : instant::max()});
}

std::vector<std::string> outages::describe() const {
  std::vector<std::string> all;
  if (tokens_.lasts())
    all.push_back(
        fmt::format("the server has refused the last {} tokens, the last one with {:?}. Check its keys, its "
                    "audience and its clock",
                    tokens_.count, tokens_.why));
  if (busy_.lasts())
    all.push_back(
        fmt::format("the server has sent clients away {} times, the last one with {:?}. Remove that cause, "
                    "or raise the limit",
                    busy_.count, busy_.why));
  if (own_token_.count != 0)
    all.push_back(fmt::format(
        "a server that this one follows refuses its token with {:?}. Replace that token", own_token_.why));
  if (itself_.count != 0)
    all.emplace_back("an address that this server follows leads to itself. Let it follow only other servers");
  if (copies_.stuck)
    all.emplace_back(
        "no copy from a partner has finished for a minute, although some spaces differ. Check the network, "
        "the clocks and the status of that partner");
  for (const follower& each : followers_) {
    if (each.overdue)
      all.push_back(
          fmt::format("the follower {:?} is gone, and gets no updates. Start it or another one. If it is "
                      "retired, revoke its user",
                      each.user));
  }
  return all;
}

}  // namespace hearsay::spaces
