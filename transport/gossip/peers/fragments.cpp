// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/peers/fragments.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <chrono>
#include <span>
#include <utility>

namespace hearsay::gossip {
namespace {

constexpr duration keep_unmoved = std::chrono::minutes(1);
constexpr std::size_t exchange_overhead = 128;  // of a frame with a single batch

}  // namespace

dot batch_in(const large_item& item) { return wire::decode<dot>(item.id); }

std::size_t fragments::largest_part(const options& limits) {
  return std::max(limits.wire.frame_bytes / 2, limits.update_bytes);
}

fragments::way fragments::way_to(const peer& to, std::size_t size, const demand& demand) {
  const wire::limits& most = with_.options.wire;
  const bool fits = size + exchange_overhead <= most.frame_bytes && size <= most.elements;
  if (fits && size <= demand.bytes() + demand.bytes() / 4) return way::whole;
  if (to.takes_fragments) return *to.takes_fragments ? way::pulled : fits ? way::whole : way::never;
  with_.out.send(to.endpoint, hello{with_.options.endpoint, false});  // the peer will ask again
  return way::later;
}

void fragments::announce(const peer& to, dot batch, std::size_t size) {
  with_.out.send(to.endpoint, fragment{.of = {large_item::sort::batch, wire::encode(batch)}, .total = size});
}

void fragments::announce(const peer& to, bytes chunk, instant now) {
  kept_.erase(to.id);
  std::size_t size = chunk.size();
  for (const auto& [reader, each] : kept_) size += each.body.size();
  if (size > with_.options.set_aside_bytes) {
    std::erase_if(kept_, [&](const auto& each) {
      const bool idle = each.second.used + keep_unmoved / 12 <= now;
      size -= idle ? each.second.body.size() : 0;
      return idle;
    });
  }
  // To drop a chunk that is being read would let no reader finish. This one asks again.
  if (size > with_.options.set_aside_bytes && !kept_.empty()) return;
  const large_item name{large_item::sort::chunk, wire::encode(wire::hash(chunk))};
  with_.out.send(to.endpoint, fragment{.of = name, .total = chunk.size()});
  kept_.emplace(to.id, kept_chunk{name, std::move(chunk), now});
}

void fragments::on_request(const peer& from, const next_fragment& asked, instant now) {
  std::span<const std::byte> whole;
  const bool batch = asked.of.is == large_item::sort::batch;
  if (batch) {
    const dot name = batch_in(asked.of);
    if (with_.log.shows(name.by, name.counter, from.hidden_batches))
      whole = *with_.log.find(name.by, name.counter);
  } else if (const auto held = kept_.find(from.id); held != kept_.end() && held->second.name == asked.of) {
    held->second.used = now;
    whole = held->second.body;
  }
  const auto rest =
      whole.subspan(static_cast<std::size_t>(std::min<std::uint64_t>(asked.offset, whole.size())));
  const auto data = rest.first(
      std::min({rest.size(), std::size_t{asked.size}, download::largest_fragment(with_.options.wire)}));
  if (batch) {
    with_.stats.payload_out += data.size();
    with_.stats.partial_answers += data.size() < rest.size() ? 1 : 0;
  }
  with_.out.send(from.endpoint,
                 fragment{asked.of, whole.size(), asked.offset, asked.time, {data.begin(), data.end()}});
}

void fragments::pull(const peer& from, const fragment& announced, instant now) {
  // Beside its largest part, a batch has receipts, and a chunk has other parts.
  const std::uint64_t most = std::uint64_t{largest_part(with_.options)} + with_.options.wire.frame_bytes;
  if (announced.total == 0 || announced.total > most)
    throw decode_error(
        fmt::format("a peer has announced {} bytes, but the limit is {}: in C++, set the option update_bytes "
                    "to the same size on all nodes",
                    announced.total, most));
  auto known = arriving_.find(announced.of);
  if (known != arriving_.end()) {
    const arriving& old = known->second;
    if (old.pulled && (old.from == from.id || old.pulled->moving(now))) return;
    if (old.total != announced.total) known = (arriving_.erase(known), arriving_.end());
  }
  if (known == arriving_.end()) {
    const dot batch = announced.of.is == large_item::sort::batch ? batch_in(announced.of) : dot{};
    if (!make_room(announced.of, announced.total, now)) return;
    known = arriving_.emplace(announced.of, arriving{.total = announced.total, .batch = batch}).first;
  }
  arriving& item = known->second;
  item.from = from.id;
  item.moved = now;
  // The first window is small: a whole demand takes a second at 128 kbit/s, and pings would wait behind it.
  item.pulled.emplace(
      announced.of, item.total, item.data.size(),
      link_pace{demand{from.room}.bytes() / 4, from.shortest_trip, with_.peers.wait_for(from) / 2},
      with_.options.wire, now);
  ask(item, now);
}

bool fragments::make_room(const large_item& fresh, std::uint64_t size, instant now) {
  if (fresh.is == large_item::sort::chunk) {  // it answers a later question than the one that is here
    std::erase_if(arriving_, [&](const auto& each) { return each.first.is == fresh.is; });
    return true;
  }
  const auto fits = [&] {
    std::uint64_t all = size;
    std::size_t batches = 0;
    for (const auto& [name, each] : arriving_) {
      if (name.is == fresh.is) all += each.total, ++batches;
    }
    return batches == 0 || (batches < most_batches && all <= with_.options.set_aside_bytes);
  };
  if (fits()) return true;
  std::erase_if(arriving_, [&](const auto& each) {
    return each.first.is == fresh.is && !(each.second.pulled && each.second.pulled->moving(now));
  });
  return fits();
}

std::optional<bytes> fragments::on_fragment(peer& from, fragment answer, instant now) {
  const auto known = arriving_.find(answer.of);
  if (known == arriving_.end() || !known->second.pulled || known->second.from != from.id) return std::nullopt;
  arriving& item = known->second;
  const auto is_pulled = [](const auto& each) { return each.second.pulled.has_value(); };
  item.pulled->take(std::move(answer), now, std::ranges::count_if(arriving_, is_pulled) == 1);
  for (bytes next; !(next = item.pulled->pop()).empty(); item.moved = now)
    item.data.insert(item.data.end(), next.begin(), next.end());
  if (item.moved == now) with_.trains.still_arriving(item.batch.by, now);
  if (!item.pulled->complete()) return ask(item, now), std::nullopt;

  from.shortest_trip = item.pulled->pace().shortest;
  peer_table::on_pulled(from, item.pulled->pace().window);
  arriving whole = std::move(item);
  arriving_.erase(known);
  assert(whole.data.size() == whole.total);
  // The ledger trusts the origin of a batch. But other peers may have sent a part of these bytes.
  if (whole.batch != dot{} && !is_intact(whole.data, whole.batch))
    throw decode_error("the fragments of a batch do not match its checksum");
  return std::move(whole.data);
}

void fragments::ask(arriving& item, instant now) {
  const peer* const from = with_.peers.find(item.from);
  if (from == nullptr || item.pulled->failed(now)) return item.pulled.reset();
  while (const auto request = item.pulled->request(now)) with_.out.send(from->endpoint, *request);
}

bool fragments::brings_batch(replica_id origin, instant now) const {
  return std::ranges::any_of(arriving_, [&](const auto& each) {
    return each.second.batch.by == origin && each.second.pulled && each.second.pulled->moving(now);
  });
}

bool fragments::brings_chunk(replica_id from) const {
  return std::ranges::any_of(arriving_, [&](const auto& each) {
    return each.first.is == large_item::sort::chunk && each.second.from == from && each.second.pulled;
  });
}

std::uint64_t fragments::arriving_bytes() const {
  std::uint64_t sum = 0;
  for (const auto& [name, each] : arriving_) sum += each.data.size();
  return sum;
}

void fragments::tick(instant now) {
  std::erase_if(kept_, [now](const auto& each) { return each.second.used + keep_unmoved <= now; });
  std::erase_if(arriving_, [&](const auto& each) {
    const dot batch = each.second.batch;
    const bool overtaken = batch != dot{} && !with_.origins.is_next(batch);
    return overtaken || (!each.second.pulled && each.second.moved + keep_unmoved <= now);
  });
  for (auto& [name, each] : arriving_) {
    if (each.pulled) ask(each, now);
  }
}

instant fragments::next() const {
  instant first = instant::max();
  for (const auto& [reader, each] : kept_) first = std::min(first, each.used + keep_unmoved);
  for (const auto& [name, each] : arriving_)
    first = std::min(first, each.pulled ? each.pulled->next() : each.moved + keep_unmoved);
  return first;
}

}  // namespace hearsay::gossip
