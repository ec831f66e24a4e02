// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <cassert>
#include <iterator>
#include <utility>

#include <hearsay/gossip/detail/object/untyped_object.hpp>

#include "transport/gossip/object/stamps.hpp"

namespace hearsay::gossip {
namespace {

causal_context events_of(const any_value& value) {
  causal_context events;
  for (cursor at; !at.end;) value.add_events(at, events);
  return events;
}

// The rescues that merges have caused are left out, since they concern content that is erased.
void add_derived_writers(const any_value& of, std::vector<replica_id>& to) {
  using hearsay::detail::derivation;
  if (!of.type().sums && !of.type().repairs) return;
  events_of(of).for_each_replica([&](replica_id by) {
    const derivation found = hearsay::detail::derivation_of(by);
    if (found != derivation::none && found != derivation::rescue) to.push_back(by);
  });
}

bool replaces_copies(const any_value& rescue, const any_value& state) {
  bool found = false;
  events_of(rescue).intersection(events_of(state)).for_each_replica([&](replica_id by) {
    found |= hearsay::detail::derivation_of(by) == hearsay::detail::derivation::rescue;
  });
  return found;
}

value_ptr written_by(const any_value& all, const std::vector<replica_id>& writers) {
  value_ptr found = all.blank();
  const value_ptr events = all.blank();
  for (const replica_id each : writers) {
    all.written_by(each, *events);
    found->merge(*events);
  }
  return found;
}

value_ptr joined(const any_value& first, const decoded_parts& more) {
  value_ptr all = first.copy();
  for (const auto& each : more) all->merge(*each);
  return all;
}

bool has_totals(any_value& of, const std::vector<replica_id>& writers) {
  bool found = false;
  for (const replica_id each : writers)
    of.for_each_total(each, [&](std::uint64_t, const std::uint64_t& amount) { found |= amount != 0; });
  return found;
}

// Other nodes may have removed or replaced some of the writes before a late erasure has arrived.
// Returns true if so.
bool add_changes_from(const any_value& state, const causal_context& merged, any_value& writes) {
  const value_ptr current = state.blank();
  state.overlap(writes, *current);
  bool changed = writes.merge_news(*current);
  // If the state has merged an entry and lacks its key, the tombstone of that key has gone.
  const value_ptr tombstones = state.restamped(writes, [&](const receipts::rival_writes& pair) {
    const bool is_erased =
        pair.theirs.live && !pair.mine && merged.contains(receipts::event_of(pair.theirs.written));
    return is_erased ? std::optional(tombstone_for(pair.theirs.written)) : std::nullopt;
  });
  changed |= tombstones && writes.merge_news(*tombstones);
  const causal_context events = events_of(writes);
  // A part would also contain all content that has no dots.
  if (events.empty() || !written_by(state, {replica_id{}})->is_bottom()) return changed;
  const causal_context others = events_of(state).minus(events);
  for (cursor at; !at.end;) {
    state.part(at, 1 << 20, others, *current);
    changed |= writes.merge_news(*current);
  }
  return changed;
}

void replace_removals(any_value& of, any_value& by_those_of) {
  const value_ptr removals = of.blank();
  of.take_removals(*removals);
  by_those_of.take_removals(*removals);
  of.merge(*removals);
}

}  // namespace

object::object(std::string name, const std::string& type, const any_value::traits& facts,
               const wire::limits& most, any_value* state)
    : object_state(state, facts),
      key_{std::move(name), type_tag(type)},
      most_(most),
      limits_(hearsay::detail::size_limits::of(most)),
      type_name_(type),
      has_ttls_(facts.has_ttls) {
  limits_.written = &pending_.written;
}

object::~object() = default;

void object::adopt(const options& sizes) {
  const turn mine = private_turn();
  part_bytes_ = sizes.flush_bytes;
  update_bytes_ = sizes.update_bytes;
  wire_ = sizes.wire;
  rescues_ = sizes.repair_merges && state_.type().repairs;
  keep_removals_for(sizes.keep_removals);
}

object::turn object::try_turn(purpose wanted) {
  if (!try_lock_mutex(state_lock)) return nullptr;
  const bool used = holders_++ != 0;  // by this thread, further up the stack
  turn mine(this);
  if (used) return nullptr;
  carry_out_orders();
  return wanted == purpose::merge || arriving_.empty() ? std::move(mine) : nullptr;
}

bool object::looks_empty() {
  const turn locked = try_turn();
  return locked && locked->empty();
}

object::turn object::private_turn() {
  lock_mutex(state_lock);
  ++holders_;
  return turn(this);
}

void object::unlock::operator()(object_state* locked) const noexcept {
  auto& owner = static_cast<object&>(*locked);
  assert(owner.holders_ > 0);
  --owner.holders_;
  owner.unlock_mutex(state_lock);
}

void object::begin_writer(replica& writer) {
  if (updating_ != 0) return;  // the delta of the outer update has to stay where it is
  gather();
  // Without a pending delta, the receipt waits for the next one.
  pending_.receipt.merge(receipts_.issue());
  receipts_.begin(writer);
}

void object::after_update(bool full, std::exception_ptr& failure) {
  constexpr std::size_t most_encoded = 8;  // deltas that wait for a flush
  if (updating_ != 0) return;              // the outer update is not whole yet
  // The writer encodes a large delta itself, while the entries are in the cache of its processor. The node's
  // thread would neglect all other objects meanwhile.
  // If nobody flushes, because the node has stopped, it goes on joining: a join is never larger than the
  // state.
  if (full && pending_.deltas.size() < most_encoded) {
    close_delta(part_bytes_, most_);
    pending_.encode(part_bytes_, update_bytes_, most_);
  }
  if (!listeners_.collect(true)) return;
  listeners_.complete();
  if (const auto thrown = listeners_.take_failure(); !failure) failure = thrown;
}

object::flush_turn object::try_flush() {
  if (ordered_ && !try_turn()) return {};  // what is pending may belong to an earlier era
  if (!try_lock_mutex(writing_lock)) return {};
  flush_turn mine;
  mine.locked_.reset(this);
  return updating_ == 0 ? std::move(mine) : flush_turn();
}

void object::tie(const std::shared_ptr<object>& other) {
  ties_.insert(other);
  tied_ = true;
}
pending_updates object::take_pending() {
  assert(updating_ == 0 && "a flush never takes half an update");
  close_delta(part_bytes_, wire_);
  ties_.clear();
  tied_ = flush_waits_ = false;
  return std::exchange(pending_, {});
}

void object::erase(std::uint64_t era, std::optional<own_updates> own, decoded_parts content) {
  key_.era = era;
  order([this, era, own = std::move(own), content = std::move(content)] {
    gather();
    const bool updated = pending_.updates != 0 && !pending_.empty();
    const bool has_writes =
        own && own->outlive && (updated || own->whole_state || !own->deltas.empty() || !own->earlier.empty());
    const value_ptr kept = has_writes ? outliving(*own, content) : nullptr;
    // No erasure has seen an update that is in no batch yet.
    const bool discarded = pending_.discarded || (!kept && (has_writes || (updated && own)));
    const bool in_no_batch = pending_.discarded_pending || (discarded && updated);
    pending_ = {};
    pending_.discarded = discarded;
    pending_.discarded_pending = in_no_batch;
    authors_.begin_era(era, kept != nullptr);
    restart(kept ? *kept : *state_.blank(), content);
    pending_.updates = pending_.empty() ? 0 : 1;
  });
}

// Returns the writes that outlive an erasure, or null if they cannot be separated from what is erased.
value_ptr object::outliving(const own_updates& own, const decoded_parts& content) try {
  value_ptr kept = state_.blank();
  if (own.whole_state) add_all_to_pending();
  for (const bytes& each : own.deltas) kept->merge(*state_.parse(each, most_));
  pending_.merge_into(*kept);
  if (own.whole_state) return kept;
  // A total under the id of a ticket includes what the earlier holders have counted.
  if (has_totals(*kept, authors_.continued())) return nullptr;
  for (const bytes& each : own.earlier) kept->merge(*state_.parse(each, most_));
  const value_ptr as_imported = own.imported && own.earlier.empty() ? kept->copy() : nullptr;
  // A record of a document would lose a field whose new value is erased, and a sum would bring back erased
  // counts.
  const bool changed = own.delivered && add_changes_from(state_, receipts_.all(), *kept);
  if (changed && (state_.type().repairs || state_.type().sums)) return nullptr;
  // The new era can have the entries of an import, too. So those that others have removed are only left out.
  // Their removals would hit the same entries of a later import. Tombstones of texts and maps stay.
  if (changed && as_imported) replace_removals(*kept, *as_imported);
  pending_.discarded |= changed;  // a key is gone if the value that has replaced the own one is erased
  const value_ptr rescued = rescues_ ? state_.rescue_from_erasure(*joined(*kept, content)) : nullptr;
  // It would also bring back content that has arrived after the `set`, and that the erasure may have seen.
  if (rescued && own.delivered) return nullptr;
  // The copy of a copy does not remove the first originals, which a restore or an import can bring back
  // beside it.
  if (rescued && replaces_copies(*rescued, state_)) return nullptr;
  // The removals of a sweep or a repair would hit what a restore or an import brings back.
  if ((wrote_itself_ || own.reused_dots) && !own.imported) {
    std::vector<replica_id> writers = authors_.used();
    std::ranges::copy(authors_.continued(), std::back_inserter(writers));
    add_derived_writers(*kept, writers);
    const value_ptr all = std::exchange(kept, written_by(*kept, writers));
    // The program's removals are gone with them, which matters only if there is something to remove.
    if (!content.empty()) pending_.discarded |= joined(*kept, content)->merge_news(*all);
  }
  if (rescued) kept->merge(*rescued);
  // The change of a field cannot stay without its record.
  if (kept->has_partial_records() && joined(*kept, content)->has_partial_records()) return nullptr;
  return kept;
} catch (...) {  // from the type; the erasure has to happen anyway
  return nullptr;
}

void object::resend() {
  order([this] {
    wrote_itself_ = true;
    add_all_to_pending();
  });
}

bool object::retire(replica_id writer, replica_id heir) {
  if (const any_value::traits facts = state_.type(); !facts.sums && !facts.rights) return false;
  order([this, writer, heir] {
    gather();
    replica itself(writer), last(itself, authors_.use(itself));
    if (heir != replica_id{})
      update_itself([&](any_value& delta) { state_.transfer_all(last, heir, delta); });
    listeners_.complete();
    // The next holder of a ticket continues its sums.
    if (std::ranges::count(authors_.continued(), receipts_.author()) == 0)
      add_last_receipt(receipts_.finish(writer));
  });
  return true;
}

bool object::retire_ticket(replica_id ticket) {
  if (!state_.type().sums) return false;
  order([this, ticket] {
    gather();
    add_last_receipt(receipts_.finish_author(authors_.of_ticket(ticket)));
  });
  return true;
}

void object::add_last_receipt(const causal_context& receipt) {
  if (receipt.empty()) return;
  pending_.receipt.merge(receipt);
  pending_.add(*state_.blank());  // a receipt travels with a delta
}

void object::order(std::function<void()> work) {
  with_orders([&] {
    orders_.push_back(std::move(work));
    ordered_ = true;
  });
  static_cast<void>(try_turn());  // carries it out, unless the program uses the object
}

void object::catch_up() {
  carry_out_orders();
  merge_arriving(all_at_once);
}

void object::carry_out_orders() {
  while (ordered_) {
    merge_arriving(all_at_once);
    std::function<void()> next;
    with_orders([&] { next = orders_.front(); });
    try {
      next();
    } catch (...) {
      outcome_.error = describe(std::current_exception());
    }
    with_orders([&] {
      orders_.erase(orders_.begin());
      ordered_ = !orders_.empty();
    });
  }
}

void object::with_orders(hearsay::detail::function_ref<void()> use) {
  const auto unlock_orders = [](object* self) { self->unlock_mutex(orders_lock); };
  lock_mutex(orders_lock);
  const std::unique_ptr<object, decltype(unlock_orders)> held(this, unlock_orders);
  use();
}

value_ptr object::decode(std::span<const std::byte> delta, const wire::limits& limits) const {
  value_ptr made = state_.parse(delta, limits);
  made->read_stamps();
  made->size = delta.size();
  return made;
}

std::vector<bytes> object::encode(const any_value& delta, std::size_t max_bytes) const {
  if (max_bytes == all_at_once) return {delta.encode(wire::limits::none())};
  std::vector<bytes> parts;
  const value_ptr next = state_.blank();
  for (cursor at; !at.end;) {
    delta.part(at, max_bytes, {}, *next);
    parts.push_back(next->encode(wire::limits::none()));
  }
  return parts;
}

value_ptr object::take_removals(any_value& part) const {
  value_ptr removals = state_.blank();
  part.take_removals(*removals);
  if (removals->is_bottom()) return nullptr;
  return removals;
}

bytes object::take_later(any_value& all, std::uint64_t than) const {
  const value_ptr now = state_.blank(), later = state_.blank(), next = state_.blank();
  for (cursor at; !at.end;) {
    all.part(at, 1, {}, *next);
    next->read_stamps();
    (next->deciding.milliseconds() > than ? later : now)->merge(*next);
  }
  all.move_from(*now);
  all.read_stamps();
  return later->encode(wire::limits::none());
}

}  // namespace hearsay::gossip
