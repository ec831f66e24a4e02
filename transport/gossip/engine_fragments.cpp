// SPDX-License-Identifier: BSL-1.0
//
// The functions of the engine that pass fragments to those whom they concern.
#include <utility>
#include <variant>

#include <hearsay/gossip/engine.hpp>

namespace hearsay::gossip {

void engine::on_fragment(peer& from, fragment body, instant now) {
  if (body.of.is == large_item::sort::file) {
    if (take_file_) take_file_(from.id, std::move(body));
    return;
  }
  const large_item item = body.of;
  const bool batch = item.is == large_item::sort::batch;
  if (body.answers == 0) {
    if (batch) rounds_.on_announced(from, body, now);
    if (!batch && comparison_.awaits(from)) fragments_.pull(from, body, now);
    return;
  }
  std::optional<bytes> whole = fragments_.on_fragment(from, std::move(body), now);
  if (!whole) return;
  // Neither message answers a demand: the time of the whole says nothing about that of a frame.
  if (batch) {
    const dot name = batch_in(item);
    exchange alone;
    alone.runs.push_back({name.by, name.counter, {}});
    alone.runs.back().batches.push_back(std::move(*whole));
    return rounds_.on_exchange(from, std::move(alone), now);
  }
  auto answer = read<chunk>(*whole, options_.wire);
  answer.answers = 0;
  comparison_.on_chunk(from, std::move(answer), now);
}

void engine::on_next(peer& from, next_fragment body, instant now) {
  if (body.time == 0) throw decode_error("a request for a fragment has no time");
  if (body.of.is != large_item::sort::file) {
    delivery_.progressed(now);
    fragments_.on_request(from, body, now);
  } else if (take_file_) {
    take_file_(from.id, std::move(body));
  } else {
    out_.send(from.endpoint, fragment{.of = std::move(body.of), .answers = body.time});
  }
}

void engine::send(replica_id to, const file_message& body) {
  const peer* const remote = peers_.find(to);
  if (remote == nullptr || remote->takes_fragments == false) return;
  // A node of an earlier version ignores the message, and its hello saves further ones.
  if (!remote->takes_fragments) out_.send(remote->endpoint, hello{options_.endpoint, false});
  std::visit([&](const auto& message) { out_.send(remote->endpoint, message); }, body);
}

}  // namespace hearsay::gossip
