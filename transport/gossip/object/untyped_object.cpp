// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <cassert>
#include <iterator>
#include <utility>

#include <hearsay/gossip/detail/object/untyped_object.hpp>

namespace hearsay::gossip {
namespace {

void add_derived_writers(const any_value& of, bool rescuing, std::vector<replica_id>& to) {
  using hearsay::detail::derivation;
  causal_context events;
  for (cursor at; (of.type().sums || of.type().repairs) && !at.end;) of.add_events(at, events);
  events.for_each_replica([&](replica_id by) {
    const derivation found = hearsay::detail::derivation_of(by);
    if (found != derivation::none && (found == derivation::rescue) == rescuing) to.push_back(by);
  });
}

void keep_written_by(any_value& value, const std::vector<replica_id>& writers) {
  const value_ptr all = value.blank(), events = value.blank();
  all->move_from(value);
  value.assign(*events);
  for (const replica_id each : writers) all->written_by(each, *events), value.merge(*events);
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
  if (ordered_) catch_up();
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

void object::erase(std::uint64_t era, std::optional<own_updates> own) {
  key_.era = era;
  order([this, era, own = std::move(own)] {
    gather();
    const value_ptr kept = state_.blank();
    if (own) {
      if (own->whole_state) add_all_to_pending();
      for (const bytes& each : own->deltas) kept->merge(*state_.parse(each, most_));
      pending_.merge_into(*kept);
    }
    if (own && !own->whole_state) {
      const value_ptr rescued = rescues_ ? state_.rescue_from_erasure(*kept) : nullptr;
      std::vector<replica_id> writers = authors_.used();
      std::ranges::copy(authors_.continued(), std::back_inserter(writers));
      // The rescues that merges have caused concern the content that is erased now.
      add_derived_writers(*kept, false, writers);
      inherited_.subtract_from(*kept);
      if (rescued) add_derived_writers(*rescued, true, writers), kept->merge(*rescued);
      // An import can bring back the events of other writers, and nodes before version 0.4 use their dots
      // again. Removals of their old events would hit those.
      if (!own->imported) keep_written_by(*kept, writers);
    }
    if (own) {
      for (const bytes& each : own->imports) kept->merge(*state_.parse(each, most_));
    }
    pending_ = {};
    inherited_ = {};
    authors_.begin_era(era, own.has_value());
    restart(*kept);
    add_all_to_pending();
  });
}

void object::resend() {
  order([this] { add_all_to_pending(); });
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

void object::note_inherited(replica_id author) {
  // An outer update may have lent a value of the state to the program.
  const value_ptr copy = updating_ != 0 ? state_.copy() : nullptr;
  inherited_.note(copy ? *copy : state_, author);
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

// Finishes the merge that is under way, and carries out the orders.
void object::catch_up() {
  merge_arriving(all_at_once);
  while (ordered_) {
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
