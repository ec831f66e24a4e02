// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/batch_requests.hpp"

#include <algorithm>

namespace hearsay::gossip {

void batch_requests::add(exchange& body, std::vector<version_vector::entry>& lacking, bool ranked,
                         const peer& from, instant now) {
  std::ranges::sort(lacking, {}, &version_vector::entry::origin);
  body.request.origins_tag = with_.versions.origins_tag();
  body.demand = peer_table::demand_for(from, now);
  for (const auto& [origin, theirs] : lacking) {
    const std::uint64_t own = with_.versions.at(origin), received = with_.origins.received(origin);
    if (requested(origin, theirs, from, now) || with_.fragments.brings_batch(origin, now)) continue;
    if (own == 0 && with_.versions.entries().size() >= with_.options.max_origins) continue;
    if (ranked && own > 0 && own == received) {
      body.request.add(*with_.versions.rank(origin), own, theirs - own);
    } else {
      body.missing.push_back({origin, received});
    }
    open_[origin] = {theirs, now + with_.peers.wait_for(from), from.id, body.demand.time};
  }
}

// The backlog explains why this node cannot read the digest.
bool batch_requests::only_backlog(const digest& body, const peer& from, instant now) const {
  const auto coming = [&](replica_id origin) {
    return requested(origin, backlog, from, now) && open_.at(origin).peer != from.id;
  };
  const auto no_news = [&](const vector_sketch::entry& told) {
    if (told.rank >= with_.versions.entries().size()) return false;
    const auto& [origin, own] = with_.versions.entries()[told.rank];
    return vector_sketch::resolve(told, own) <= own || coming(origin);
  };
  return body.hot.origins_tag == with_.versions.origins_tag() &&
         std::ranges::all_of(body.hot.entries, no_news) &&
         std::ranges::any_of(open_, [&](const auto& each) { return coming(each.first); });
}

// True if these batches are on their way. Only a much faster or an untried peer takes over a backlog.
bool batch_requests::requested(replica_id origin, std::uint64_t sequence, const peer& from,
                               instant now) const {
  const auto found = open_.find(origin);
  if (found == open_.end()) return false;
  const auto& asked = found->second;
  const peer* const sender = with_.peers.find(asked.peer);
  const bool faster = asked.sequence == backlog && sender != nullptr && 3 * from.rtt < sender->rtt;
  return asked.until > now && asked.sequence >= sequence && !faster;
}

void batch_requests::end(replica_id origin, std::uint64_t received) {
  const auto found = open_.find(origin);
  if (found != open_.end() && received >= found->second.sequence) open_.erase(found);
}

std::vector<version_vector::entry> batch_requests::end_answered(replica_id by, std::uint32_t time) {
  std::vector<version_vector::entry> wanted;
  std::erase_if(open_, [&](const auto& each) {
    const auto& [origin, asked] = each;
    if (asked.peer != by || asked.time != time) return false;
    wanted.push_back(
        {origin, asked.sequence == backlog ? with_.origins.received(origin) + 1 : asked.sequence});
    return true;
  });
  return wanted;
}

bool batch_requests::end_overdue(instant now) {
  return std::erase_if(open_, [now](const auto& each) { return each.second.until <= now; }) != 0;
}

instant batch_requests::all_due() const {
  instant last{0};
  for (const auto& [origin, asked] : open_) last = std::max(last, asked.until);
  return last;
}

}  // namespace hearsay::gossip
