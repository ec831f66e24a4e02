// SPDX-License-Identifier: BSL-1.0
#include "space_replica.hpp"

#include <algorithm>

#include "transport/gossip/ledger/own_writes.hpp"

namespace hearsay::js {

space_replica::space_replica(const spaces::client::options& given, spaces::connection_pool::member& link,
                             std::span<const std::byte> entries, bool stores)
    : link_(link), own_(entries, stores) {
  spaces::check_name(given.space);
  if (!given.servers.empty())
    client_.emplace(given, engine(), static_cast<host&>(*this), replica_id::random().value, now());
  writes_ = engine().written().number;
  changes_ = logged_ = log().noted.unsaved ? 1 : 0;
}

void space_replica::hand_over() {
  count_changes();
  const bool was_saved = saved_ == changes_ && !engine().pending() && guests_.empty();
  client().hand_over(now());
  // The next holder needs the last receipts, so they leave as a change does. But nobody would miss them.
  turn();
  if (was_saved) saved_ = changes_;
}

// Without their batches, offline writes cannot outlive an erasure. So this has to be worth it.
void space_replica::make_room() {
  constexpr std::size_t least_gain = 32 << 10;
  if (log().size() > engine().size(now()) + least_gain) engine().compact_storage();
}

void space_replica::pass_on(gossip::outgoing next) {
  if (next.endpoint.front() == tab)
    return tell(message::to_tab, next.frame, static_cast<std::uint32_t>(std::stoul(next.endpoint.substr(1))));
  for (guest& each : guests_) {
    if (next.endpoint == endpoint_of(slot_copy, each.slot)) each.copy.receive("host", next.frame, now());
  }
}

space_replica::guest::guest(std::uint32_t of, std::span<const std::byte> entries) : slot(of), copy(entries) {
  for (const replica_id origin : copy.engine.written().origins)
    written[origin] = copy.engine.versions().at(origin);
}

void space_replica::merge(std::uint32_t slot, std::span<const std::byte> entries) {
  local_copy& copy = guests_.emplace_back(slot, entries).copy;
  copy.engine.set_ban(gossip::write_ban::reader);  // so that it sweeps nothing
  copy.greet("host", now());
}

// Returns true when the guest is done.
bool space_replica::serve(guest& each, gossip::instant time) {
  const std::string endpoint = endpoint_of(slot_copy, each.slot);
  gossip::engine& other = each.copy.engine;
  each.copy.work(time);
  while (const auto next = other.poll()) own_.receive(endpoint, next->frame, time);
  const bool whole = other.versions().hash() == engine().versions().hash() && !other.pending() &&
                     !engine().transferring() && engine().objects().incomplete().empty();
  if (!whole && time < each.until) return false;
  engine().detach(endpoint, time);
  if (whole) {
    adopt_writes(each);
    own_.time.learn(each.copy.time);
    const record_log::notes& theirs = each.copy.log->noted;
    if (!theirs.unsaved && saved_ == changes_) ++saved_;
    if (theirs.complete && !std::exchange(log().noted.complete, true) && !theirs.may_write &&
        !(client_ && client_->is_admitted())) {
      log().noted.may_write = false;
      engine().set_ban(gossip::write_ban::reader);
    }
    ++changes_;
    merged_ = true;
  }
  tell(message::merged,
       std::string_view(!whole                         ? "it takes too long"
                        : each.copy.log->was_damaged() ? "it is damaged"
                                                       : ""),
       each.slot);
  return true;
}

void space_replica::adopt_writes(const guest& each) {
  // A new tab merges a free slot twice, and has been responsible for its writes since the first time.
  if (std::exchange(adopted_[each.slot], each.written) == each.written) return;
  const std::uint64_t before = engine().written().number;
  engine().adopt_writes_of(each.copy.engine);
  writes_ += engine().written().number - before;  // the notes of the slot say whether these are saved
}

void space_replica::count_changes() {
  if (std::exchange(writes_, engine().written().number) != engine().written().number) ++changes_;
  const std::uint64_t misses = engine().written().misses;
  // What the server lacks has to be saved again, also if a server has confirmed it before.
  if (std::exchange(misses_, misses) != misses && saved_ == changes_) ++changes_;
  if (engine().can_save() && !engine().pending() && (!merged_ || engine().is_written()))
    logged_ = changes_, merged_ = false;
  log().noted.unsaved = saved_ != changes_;
  // The next visit relies on this note. Objects that a peer has sent as a whole reach the log only with a
  // checkpoint.
  if (!log().noted.complete && engine().ban() != gossip::write_ban::deleted)
    log().noted.complete = engine().caught_up() && engine().is_written();
}

// A wait of the engine has a timer of 25 ms. So there is one only while the server can answer it.
void space_replica::confirm(gossip::instant time) {
  if (inquiry_ && inquiry_->enough) saved_ = std::max(saved_, asked_), inquiry_.reset();
  if (!client_->is_admitted() || (client_->problem() && awaited_until_ <= time)) return inquiry_.reset();
  if (!inquiry_ && saved_ != changes_) inquiry_ = engine().count_copies(2, time), asked_ = changes_;
}

gossip::instant space_replica::next() const {
  gossip::instant first = std::min(own_.next(), client_ ? client_->next_tick() : gossip::instant::max());
  for (const guest& each : guests_) first = std::min({first, each.copy.next(), each.until});
  return first;
}

gossip::duration space_replica::turn() {
  constexpr int most_steps = 16;  // the page has other work, too
  const gossip::instant time = now();
  if (engine().pending()) engine().flush(time);
  while (client_ && link_.deliver(*client_, time)) own_.work(time), client_->tick(time);
  count_changes();
  if (client_) confirm(time);  // before the update leaves, so that the inquiry becomes a part of it
  for (int step = 0; step < most_steps && (step == 0 || next() <= time || !guests_.empty()); ++step) {
    own_.work(time);
    count_changes();
    if (client_) {
      confirm(time);
      client_->tick(time);
    }
    guests_.remove_if([&](guest& each) { return serve(each, time); });
    while (auto frame = client_ ? std::nullopt : engine().poll()) pass_on(std::move(*frame));
  }
  if (client_) client_->tick(time), confirm(time);
  count_changes();
  report();
  return std::min<gossip::duration>(next() - time, std::chrono::minutes(1));
}

void space_replica::report() {
  using gossip::event_kind;
  for (const gossip::event& each : engine().take_events()) {
    if (each.kind != event_kind::erased && each.kind != event_kind::unopened_object &&
        each.kind != event_kind::repaired)
      tell(message::warning,
           each.object.empty() ? each.text : fmt::format("'{}': {}", each.object, each.text));
  }
  if (!client_) return;
  client_->take_events();
  const auto found = client_->problem();
  if (std::string text = found ? found->text : ""; text != problem_)
    tell(message::problem, problem_ = std::move(text));
}

}  // namespace hearsay::js
