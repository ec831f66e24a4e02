// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include <hearsay/gossip/engine.hpp>

#include "transport/gossip/engine_parts.hpp"
#include "transport/gossip/ledger/exports.hpp"
#include "transport/gossip/ledger/table_hash.hpp"
#include "transport/gossip/roles/rules.hpp"
#include "transport/gossip/status/report.hpp"

namespace hearsay::gossip {
namespace {

// A batch and a part travel as vectors of bytes.
options within_limits(options all) {
  all.flush_bytes = std::min(all.flush_bytes, all.wire.elements / 2);
  all.chunk_bytes = std::min(all.chunk_bytes, all.wire.elements / 2);
  all.update_bytes =
      std::min(all.update_bytes, std::numeric_limits<std::size_t>::max() / 4);  // no sum overflows
  if (role_rules(all).has_only_attached_peers && (all.members || !all.seeds.empty()))
    throw option_error("role", "a node of a space has no members and no seeds: remove these options");
  return all;
}

void require_erasable(const std::string& name, const options& limits) {
  if (name.empty() || name.size() > limits.max_name_bytes || name.starts_with(reserved_names))
    throw std::invalid_argument(
        fmt::format("cannot erase '{}': the name is empty, too long or reserved", name));
}

group& joined(const engine_parts& parts) {
  if (!parts.group)
    throw std::logic_error(
        "this node has no members: set node_options::name, or gossip::options::members, on all nodes");
  return *parts.group;
}

reported_parts reported(engine_parts& all) {
  return {all.options,     all.identity,         all.ledger, all.peers,  all.seeds,  all.contacts,
          all.group.get(), engine::members_name, all.clocks, all.limits, all.survey, all.catching_up,
          all.usage};
}

}  // namespace

engine::engine(gossip::options options, replica self, std::uint64_t seed, instant now, gossip::start how)
    : options_(within_limits(with_current_names(std::move(options)))),
      identity_(std::move(self)),
      parts_(std::make_unique<engine_parts>(options_, identity_, seed, now, how)) {
  if (role_rules(options_).starts_banned) set_ban(write_ban::reader);
  for (const std::string& each : options_.seeds) add_peer(each, now);
  parts_->join(now);
  parts_->catching_up.tick(now);
}

engine::~engine() = default;

std::shared_ptr<object> engine::open(const std::shared_ptr<object>& fresh, instant now) {
  return opening::run(fresh, [&](opening& steps) { return open(steps, now); });
}

std::shared_ptr<object> engine::open(opening& steps, instant now) {
  const object_key& key = steps.object()->key();
  const object_table::entry* const before = objects().find({key.name, key.type, objects().era(key.name)});
  const bool first_use = before == nullptr || !before->used;
  std::shared_ptr<object> state = parts_->ledger.open(steps, now);
  if (!state) return nullptr;
  if (first_use && objects().incomplete().contains(state->key())) parts_->comparison.hurry();
  if (first_use) parts_->ids.check_opened(state->key(), now);
  if (first_use) parts_->succession.check_opened(state, now);
  parts_->limits.check();
  return state;
}

void engine::erase(const std::string& name, instant now) {
  require_writer();
  require_erasable(name, options_);
  parts_->ledger.direct.erase(name, now);
}

void engine::import(std::vector<object_delta> parts, instant now) {
  require_writer();
  // The cluster may have entries that this node has not got yet; see `direct_writes::takes_receipts`.
  if (!parts_->catching_up.knows_cluster() && !parts.empty()) parts.back().receipt.reset();
  // What a new process has from its disk may be erased by now, and the import has to outlive that.
  parts_->ledger.direct.import(std::move(parts), now, !parts_->catching_up.done());
}

void engine::restore(std::vector<object_delta> parts, instant now, std::optional<timestamp> shown) {
  require_writer();
  if (parts.empty()) return;
  const object_key first = parts.front().object;
  require_erasable(first.name, options_);
  for (const object_delta& each : parts) {
    if (each.object.name != first.name || each.object.era != first.era || each.object.type == 0)
      throw std::invalid_argument(fmt::format(
          "cannot restore '{}': pass only parts of objects with this name, from one era", first.name));
  }
  parts_->ledger.direct.restore(std::move(parts), shown, now);
}

void engine::check_restore(object_delta part, instant now, timestamp shown) {
  require_writer();
  std::vector<whole_delta> content;
  add_part(content, std::move(part));
  parts_->ledger.direct.check_restore(content.front(), shown, now);
}

std::string engine::adopt_era(const std::string& name, std::uint64_t era, instant now) {
  require_writer();
  if (era <= objects().era(name) || !valid_era(name, era)) return {};
  if (!parts_->catching_up.knows_cluster()) return "this node has not caught up";
  if (parts_->group && parts_->group->misses_others()) return "a member is dead";
  if (peers().known() == 0 && (role_rules(options_).relies_on_server || parts_->seeds.has_others()))
    return "this node is not connected";
  if (const char* const doubt = parts_->survey.doubt()) return doubt;
  for (const object_key& each : keys_named(objects().all(), name)) {
    const std::shared_ptr<object>& state = objects().at(each).state;
    if (!objects().is_current(each) || (state && !state->looks_empty()))
      return "the cluster has content under this name";
  }
  parts_->ledger.direct.adopt_era(name, era, now);
  return {};
}

void engine::take_over(std::vector<object_delta> parts, instant now) {
  parts_->ledger.direct.take_over(std::move(parts), now);
}

void engine::touched(std::shared_ptr<object> object, instant now) {
  parts_->ledger.flushes.touched(std::move(object), now);
}

std::uint64_t engine::own_sent() const { return parts_->sender.own_sent(); }

instant engine::collects_until() const { return parts_->ledger.flushes.collects_until(); }

wire::fault engine::receive(std::span<const std::byte> bytes, instant now,
                            const std::optional<verified_peer>& from, arrival how) {
  return parts_->dispatcher.receive(bytes, now, from, how);
}

void engine::stored(instant now) {
  // No checkpoint runs during a comparison, and only a checkpoint saves what that has brought so far.
  if (stopped()) parts_->comparison.stop();
  parts_->housekeeping.stored(now);
}

void engine::tick(instant now) {
  parts_->accepted.tick(now);
  parts_->ids.check_clock(now);
  if (parts_->group) parts_->group->tick(now);
  parts_->housekeeping.tick(now);
  parts_->ledger.retention.expire_entries(now);
  parts_->ledger.batches.retry(now);
  if (parts_->ledger.flushes.next() <= now) parts_->ledger.own.flush(now);
  stored(now);
  for (peer* remote : parts_->peers.due_for_hello(parts_->random, now)) {
    parts_->out.send(remote->endpoint, hello{options_.endpoint, false});
    if (!remote->seed || remote->unanswered != seed_list::silent_after) continue;
    if (!parts_->group && remote->id != replica_id{}) parts_->contacts.lost({}, remote->endpoint);
    parts_->seeds.on_silent(*remote, now);
  }
  parts_->contacts.tick(now);
  parts_->fragments.tick(now);
  parts_->rounds.tick(now);
  parts_->pushes.tick(now);
  parts_->comparison.tick(now);
  parts_->answers.tick(now);
  parts_->folds.tick(now);
  parts_->catching_up.tick(now);
  parts_->succession.tick(now);
  parts_->limits.check();
  parts_->delivery.tick(now);
  if (parts_->group) {
    parts_->presences.remove([this](replica_id who) {
      const membership::member* const member = parts_->group->known().find(who);
      return member && !member->here();
    });
  }
  if (parts_->presences.next() <= now) parts_->presences.tick(now);
}

instant engine::next_tick() const {
  return std::min({parts_->fragments.next(), parts_->rounds.next(), parts_->pushes.next(),
                   parts_->peers.next_hello(), parts_->ledger.flushes.next(),
                   parts_->ledger.batches.next_retry(), parts_->comparison.next(), parts_->answers.next(),
                   parts_->presences.next(), parts_->housekeeping.next(), parts_->ledger.ttls.next(),
                   parts_->contacts.next(), parts_->delivery.next(), parts_->folds.next(),
                   parts_->succession.next(), parts_->catching_up.next(), parts_->rejoining.next(),
                   parts_->group ? parts_->group->next() : instant::max()});
}

std::optional<outgoing> engine::poll() { return parts_->out.poll(); }

std::vector<event> engine::take_events() { return parts_->events.take(); }

std::vector<problem> engine::health(instant now) const {
  const std::vector<diagnosis> all = health_of(reported(*parts_), known_members(), now);
  return {all.begin(), all.end()};
}

void engine::begin_survey(instant now) {
  // No vector would show them otherwise. But a server would never take the new origin of a reader.
  if (!role_rules(parts_->options).has_only_attached_peers)
    parts_->ledger.copied.announce_leftovers(parts_->identity.id(), now);
  parts_->survey.ask(now);
  parts_->usage.begin(now);
}

bool engine::measure(instant now) { return parts_->usage.measure(now); }

bool engine::awaits_survey() const { return parts_->survey.awaits_answers(); }

engine_status engine::status(instant now) { return status_of(reported(*parts_), known_members(), now); }

instant engine::count_entries(instant now) {
  parts_->usage.tick(now);
  return parts_->usage.next();
}

void engine::renew_identity(instant now) { parts_->ids.renew(now); }

void engine::retire(instant now) { parts_->ids.retire(now); }

void engine::keep_writer() { parts_->succession.keep_own_id(); }

void engine::stop(std::optional<duration> timeout, instant now, bool for_good) {
  parts_->succession.end(false, now);
  if (!parts_->joining.done()) parts_->comparison.stay_behind();
  parts_->presences.withdraw(now);
  parts_->ending.stop(timeout, for_good, now);
}

bool engine::stopped() const { return parts_->ending.stopped(); }

std::string engine::close(instant now) { return parts_->ending.close(now); }

bool engine::waiting() const { return parts_->waits.active(); }

export_wait engine::prepare_export(instant now) {
  parts_->exports.begin(now);
  return {{parts_->ledger.origins, parts_->ledger.gaps, parts_->ledger.recorder,
           [this](instant time) { return parts_->survey.has_expired_early(time); },
           [this](instant time) { return parts_->exports.silent_nodes(time); }},
          [this](instant time) { return parts_->exports.progress(time); },
          now};
}

void engine::add_peer(const std::string& endpoint, instant now) { set_seed(endpoint, {endpoint}, now); }

void engine::set_seed(const std::string& seed, std::vector<std::string> endpoints, instant now) {
  if (!parts_->seeds.contains(seed)) parts_->catching_up.on_new_seed();
  parts_->seeds.set(seed, std::move(endpoints), now);
  parts_->catching_up.tick(now);
}

void engine::resolving_seeds(bool resolving) {
  if (!parts_->seeds.set_resolving(resolving)) return;
  if (resolving) parts_->catching_up.on_new_seed();
  parts_->catching_up.reconsider();
}

void engine::reached(const std::string& endpoint, replica_id who, instant now) {
  parts_->seeds.reached(endpoint, who, now);
  parts_->catching_up.tick(now);
}

void engine::unreachable(const std::string& endpoint, const std::string& why) {
  if (peer* const remote = parts_->peers.at(endpoint)) {
    remote->failure = why;
    // Its process has ended, or it will dial this node again.
    if (!why.empty() && remote->closed && !remote->seed && !remote->member) parts_->peers.drop(endpoint);
  }
  parts_->seeds.unreachable(endpoint, why);
  parts_->catching_up.reconsider();
}

void engine::set_endpoint(const std::string& endpoint, instant now) {
  const std::size_t most = std::min(options_.max_name_bytes, membership::max_name_bytes);
  if (endpoint.empty() || endpoint.size() > most)
    throw std::invalid_argument(fmt::format("the endpoint '{}' must have 1 to {} bytes", endpoint, most));
  options_.endpoint = endpoint;
  parts_->peers.drop(endpoint);
  if (parts_->group) parts_->group->moved(now);
  reconnect(now);
}

void engine::reconnect(instant now) {
  parts_->peers.schedule_hellos(now);
  parts_->rounds.wake(now);
  parts_->rejoining.begin(now);
  if (parts_->group) parts_->group->reconnect();
}

void engine::lost(const std::string& endpoint, instant now) {
  if (peer* const remote = parts_->peers.at(endpoint)) remote->closed = true;
  parts_->seeds.lost(endpoint, now);
  if (parts_->group) parts_->group->lost(endpoint, now);
}

bool engine::flush(instant now) {
  parts_->ledger.own.flush(now);
  return !parts_->ledger.flushes.pending();
}

std::uint64_t engine::touches() const { return parts_->ledger.flushes.touches(); }

bool engine::has_flushed(std::uint64_t touches) const { return parts_->ledger.flushes.has_flushed(touches); }

const membership::members& engine::known_members() const {
  static const auto& none = *new membership::members();
  return parts_->group ? parts_->group->known() : none;
}

std::vector<std::pair<replica_id, membership::member>> engine::members() const {
  return parts_->group ? parts_->group->members() : std::vector<std::pair<replica_id, membership::member>>();
}

void engine::set_tags(membership::tag_map tags, instant now) {
  joined(*parts_).set_tags(std::move(tags), now);
}

void engine::leave(instant now) {
  joined(*parts_);
  parts_->succession.end(false, now);
  parts_->ending.leave(now);
}

void engine::leave_for_now(instant now) {
  joined(*parts_).plan_return();
  leave(now);
}

void engine::forget(const std::string& name, instant now) { joined(*parts_).forget(name, now); }

bool engine::handed_over() const {
  return parts_->ending.handed_over() && parts_->ledger.own.unsent().empty();
}

bool engine::left(instant now) const { return parts_->ending.left(now); }

std::map<replica_id, std::uint64_t> engine::unacknowledged() const {
  return parts_->group ? parts_->group->unacknowledged() : std::map<replica_id, std::uint64_t>();
}

std::uint64_t engine::sealed() const { return parts_->ledger.own.sealed(); }

std::size_t engine::copies(std::uint64_t sequence) const {
  const auto has_them = [&](const auto& each) { return sealed() - each.second >= sequence; };
  return static_cast<std::size_t>(std::ranges::count_if(unacknowledged(), has_them));
}

std::shared_ptr<const copy_count> engine::sync(std::size_t copies, instant now) {
  if (!role_rules(options_).relies_on_server) joined(*parts_);
  return parts_->delivery.sync({.copies = copies, .reports_discards = true}, now);
}

std::shared_ptr<const copy_count> engine::count_copies(std::size_t copies, instant now) {
  if (!role_rules(options_).relies_on_server) joined(*parts_);
  return parts_->delivery.sync({.copies = copies}, now);
}

wait_start engine::start_wait(instant now) {
  if (!stopped()) flush(now);
  return parts_->ledger.discards.start_wait();
}

std::string engine::take_discarded(const wait_start& since) { return parts_->ledger.discards.take(since); }

void engine::call_roll(const std::shared_ptr<roll_call>& call, instant now) {
  joined(*parts_);
  parts_->delivery.call_roll(call, now);
}

bool engine::knows_members() const { return parts_->members.are_known(); }

std::shared_ptr<const copy_count> engine::count_all_voters(instant now) {
  if (!role_rules(options_).relies_on_server) joined(*parts_);
  parts_->holders.forget_plans();
  return parts_->delivery.sync({.counts_paused = true}, now);
}

void engine::seal_empty(instant now) { parts_->ledger.own.seal_empty(now); }

const membership::detector* engine::detector() const {
  return parts_->group ? &parts_->group->detector() : nullptr;
}

void engine::attach(const std::string& endpoint, replica_id id, role as, instant now) {
  assert(role_rules(options_).has_only_attached_peers &&
         "only the nodes of a space drop the frames of a reader");
  if (id == replica_id{} || id == self().id()) return;
  if (ban() == write_ban::deleted) return;  // see `drop_copy`
  const bool known = parts_->peers.at(endpoint) != nullptr;
  const peer& remote = parts_->dispatcher.attach(endpoint, id, as, now);
  if (as == role::server && role_rules(options_).relies_on_server) {
    // A client may just have taken the time of this server, and must not catch up while it hides what is due.
    parts_->ledger.postponed.retry_early_ones(now);
    parts_->ledger.batches.retry(now);
  }
  if (known || as == role::server) return;
  if (remote.is_client()) hide_log(endpoint);  // it may have what was erased before this user got in
  parts_->rounds.offer_to(remote, now);
}

void engine::detach(const std::string& endpoint, instant now) {
  parts_->partners.on_detached(endpoint);
  const peer* const remote = parts_->peers.at(endpoint);
  if (remote == nullptr) return;
  const replica_id id = remote->id;
  const bool client = remote->attached != role::server;
  parts_->peers.drop(endpoint);
  parts_->comparison.leave(id);
  if (client) parts_->presences.end(id, now);
}

void engine::hide_log(const std::string& endpoint) {
  if (peer* const remote = parts_->peers.at(endpoint)) remote->hidden_batches = log().appended();
}

std::uint64_t engine::size(instant now) { return parts_->usage.size(now); }

std::uint64_t engine::growth() const { return parts_->usage.growth(options_.max_name_bytes); }

replica_id engine::copies_from() const { return parts_->comparison.partner(); }

std::vector<ticket> engine::take_tickets() {
  assert(is_written() && "the next holder needs the batches in which this node has removed sums");
  std::vector<ticket> all;
  while (auto next = parts_->ledger.tickets.take()) all.insert(all.begin(), static_cast<ticket&&>(*next));
  return all;
}

void engine::add_tickets(std::vector<ticket> spares) {
  for (ticket& each : spares) parts_->ledger.tickets.add({std::move(each)});
}

grant engine::retire_at_once(instant now) {
  assert(is_confirmed() && "updates cannot outlive an erasure once their ticket has left");
  return parts_->succession.end_at_once([&] { retire(now); }, now);
}

void engine::inherit(grant left, instant now) {
  for (ticket& each : left.tickets) parts_->ledger.tickets.add({std::move(each), left.batches, now});
  parts_->ledger.tickets.update(now);
}

void engine::compact_storage() {
  parts_->ledger.written.eras_known(false);  // or the batches of offline writes would stay
  if (parts_->ledger.recorder) parts_->ledger.recorder->copied();
}

// Only a new era empties an object that the program holds. Neither a peer nor the storage may learn of these
// eras, because they would erase the objects on a restored server.
void engine::drop_copy(instant now) {
  assert(role_rules(options_).may_drop_copy);
  flush(now);
  for (const auto& [key, each] : written().objects) {
    if (key.type != 0 && !written().is_delivered(key)) parts_->ledger.discards.add(key.name, each.last);
  }
  set_ban(write_ban::deleted);
  while (!peers().all().empty()) detach(std::string(peers().all().begin()->first), now);
  if (parts_->ledger.recorder) parts_->ledger.recorder->drop();
  for (const object_info& each : objects().list()) parts_->ledger.erased.erase(each.name, now);
}

void engine::adopt_writes_of(const engine& other) {
  parts_->ledger.written.adopt(other.written(), self().id());
  parts_->ledger.discards.adopt(other.parts_->ledger.discards);
  if (parts_->ledger.recorder) parts_->ledger.recorder->copied();  // so that a write takes the note along
}

bool engine::is_confirmed() const {
  return !pending() && parts_->waits.confirmed() >= parts_->ledger.written.number;
}

bool engine::is_written() const {
  const auto& records = parts_->ledger.recorder;
  if (pending() || transferring()) return false;
  if (!records) return true;
  // Any other checkpoint only saves room, and an engine that stops leaves that to the next process.
  return records->has_written(records->copies()) && (!records->running() || parts_->ending.is_stopping());
}

bool engine::has_caught_up_with(const std::string& endpoint) const {
  return parts_->partners.has_caught_up_with(endpoint);
}

bool engine::lags() const { return parts_->partners.lags(); }

bool engine::is_damaged() const {
  return role_rules(options_).starts_caught_up && parts_->partners.is_damaged();
}

void engine::accept_damage(instant now) {
  if (is_damaged()) parts_->ledger.durability.note_caught_up();
  parts_->catching_up.tick(now);
}

void engine::on_files(std::function<void(replica_id from, file_message)> take) {
  parts_->dispatcher.on_files(std::move(take));
}

void engine::send(replica_id to, const file_message& body) {
  const peer* const remote = parts_->peers.find(to);
  // A node that only dials out has few peers, and these may keep no files.
  const membership::member* const member = remote == nullptr ? known_members().find(to) : nullptr;
  if (remote != nullptr ? remote->takes_fragments == false
                        : member == nullptr || !member->here() || member->is_leaf())
    return;
  const std::string& endpoint = remote != nullptr ? remote->endpoint : member->profile.endpoint;
  // A node of an earlier version ignores the message, and its hello saves further ones.
  if (remote == nullptr || !remote->takes_fragments)
    parts_->out.send(endpoint, hello{options_.endpoint, false});
  std::visit([&](const auto& message) { parts_->out.send(endpoint, message); }, body);
}

presence_table& engine::presences() { return parts_->presences; }

std::optional<std::uint64_t> engine::hash() const {
  return objects().incomplete().empty() ? hash_of_all(objects(), parts_->ledger.retention.expired())
                                        : std::nullopt;
}

deadline engine::hash_from() const { return parts_->ledger.retention.expired().deadlines_before; }

std::uint64_t engine::expired_until() const { return parts_->ledger.ttls.expired_until(); }

const version_vector& engine::versions() const { return parts_->ledger.versions; }

const object_table& engine::objects() const { return parts_->ledger.objects; }

const batch_log& engine::log() const { return parts_->ledger.log; }

const own_writes& engine::written() const { return parts_->ledger.written; }

const peer_table& engine::peers() const { return parts_->peers; }

const counters& engine::stats() const { return parts_->stats; }

void engine::require_sent() const {
  if (parts_->waits.has_late_updates()) throw storage_error("updates are not saved: the node has stopped");
  const auto all = parts_->ledger.own.unsent();
  if (all.empty()) return;
  throw storage_error(fmt::format(
      "an update of '{}' can be neither saved nor sent: {}. Everything else was saved. Erase the object to "
      "continue without this update",
      all.begin()->first.name, all.begin()->second));
}

bool engine::can_save() const {
  const storage* const disk = options_.storage.get();
  return parts_->ledger.own.unsent().empty() &&
         (disk == nullptr || parts_->ledger.durability.failure().empty() || disk->only_slow());
}

bool engine::published() const { return parts_->ledger.own.published(); }

bool engine::awaits_storage() const { return !published() || parts_->inquiries.owes_answers(); }

bool engine::pending() const { return parts_->ledger.flushes.pending() || !published(); }

bool engine::transferring() const { return parts_->comparison.active(); }

void engine::open_known_types(instant now) { parts_->ledger.opener.open_known_types(now); }

bool engine::caught_up() const { return parts_->catching_up.done() && has_joined(); }

bool engine::cannot_catch_up() const { return parts_->catching_up.is_blocked() && has_joined(); }

bool engine::has_joined() const {
  return parts_->joining.done() && parts_->rejoining.done() && parts_->succession.has_chosen();
}

}  // namespace hearsay::gossip
