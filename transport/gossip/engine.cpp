// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <stdexcept>

#include <hearsay/gossip/engine.hpp>

namespace hearsay::gossip {
namespace {

constexpr duration warning_pause = std::chrono::minutes(1);  // between two reports of the same problem
constexpr duration first_identity_pause = std::chrono::seconds(1);
constexpr duration expiry_pause = std::chrono::minutes(1);  // without members, which have `fold_interval`

// A batch and a part travel as vectors of bytes.
options within_limits(options all) {
  all.flush_bytes = std::min(all.flush_bytes, all.wire.elements / 2);
  all.chunk_bytes = std::min(all.chunk_bytes, all.wire.elements / 2);
  all.update_bytes =
      std::min(all.update_bytes, std::numeric_limits<std::size_t>::max() / 4);  // no sum overflows
  return all;
}

}  // namespace

engine::engine(gossip::options options, replica self, std::uint64_t seed, instant now, gossip::start how)
    : options_(within_limits(with_current_names(std::move(options)))),
      random_(seed),
      ledger_(
          options_, std::move(self), [this](replica_id who) { return forgotten(who); }, stats_, events_),
      peers_(options_),
      out_(options_, ledger_.self().id(), stats_),
      answers_(shared_),
      comparison_(shared_),
      rounds_(
          shared_, comparison_, catching_up_, [this](const peer& by, auto entries) { on_shown(by, entries); },
          now),
      presences_(shared_),
      contacts_(shared_, load(how, now), now) {
  for (const std::string& each : options_.seeds) add_peer(each, now);
  join(now);
}

saved_contacts engine::load(gossip::start how, instant now) {
  if (how == start::same_writer && !options_.storage)
    throw std::invalid_argument(
        "an engine continues an earlier writer only from its storage: set options::storage");
  saved_contacts found =
      how == start::same_writer ? ledger_.load(now, [this] { return new_id(); }) : ledger_.load(now);
  ledger_.open_known_types(now);
  out_.set_sender(self().id());
  return found;
}

std::shared_ptr<object> engine::open(const std::shared_ptr<object>& fresh, instant now) {
  const object_key& key = fresh->key();
  const object_table::entry* const before = objects().find({key.name, key.type, objects().era(key.name)});
  const bool first_use = before == nullptr || !before->used;
  std::shared_ptr<object> state = ledger_.open(fresh, now);
  if (first_use && objects().incomplete().contains(state->key())) comparison_.hurry();
  if (first_use && ledger_.may_reuse_dots(state->key())) {
    events_.add(
        event_kind::id_in_use, {}, state->key().name,
        fmt::format("an earlier process with the id {} may have written to this object, and this node lacks "
                    "those updates. It takes a new id",
                    self().id()));
    ledger_.rename(new_id(), now);
    introduce(now);
  }
  return state;
}

void engine::retire(instant now) {
  const peer* const heir = peers_.latest();
  // Not `new_id`: no frame has this sender, and a node with a key would take the id for its connections.
  ledger_.retire(replica_id{random_() | 1}, heir != nullptr ? heir->id : replica_id{}, now);
}

// A known peer without an entry among the members is a node that runs without membership. It is still there.
bool engine::forgotten(replica_id who) { return group_ && !group_->known().find(who) && !peers_.find(who); }

void engine::join(instant now) {
  group_.reset();
  if (!options_.members) return;
  group_ = std::make_unique<group>(shared_, rounds_, contacts_, holders_, *options_.members, now);
}

// Takes a new id if another process uses this one. A single peer that knows too many batches may have a bug,
// so it counts only if there is no other peer.
void engine::check_identity(instant now) {
  std::set<replica_id>& witnesses = rounds_.id_witnesses();
  if (witnesses.size() < std::clamp<std::size_t>(peers_.known(), 1, 2) || now < next_identity_) return;
  events_.add(event_kind::id_in_use, *witnesses.begin(), {},
              fmt::format("another process uses the id {}: peers know later batches than this node has "
                          "made. This node takes a new id",
                          self().id()));
  witnesses.clear();
  renew_identity(now);
}

void engine::renew_identity(instant now) {
  // A peer with a bug can be the cause. Its damage ends soon after it, and costs little while it lasts.
  identity_pause_ = now > next_identity_ + warning_pause
                        ? first_identity_pause
                        : std::clamp(2 * identity_pause_, first_identity_pause, warning_pause);
  next_identity_ = now + identity_pause_;
  ledger_.renew(new_id(), now);
  introduce(now);
}

replica_id engine::new_id() {
  const std::uint64_t random = random_() | 1;
  return options_.make_id ? options_.make_id(random) : replica_id{random};
}

void engine::introduce(instant now) {
  out_.set_sender(self().id());
  holders_.forget_acks();
  peers_.schedule_hellos(now);
  join(now);
}

void engine::check_clock(instant now) {
  const replica_id before = self().id();
  if (ledger_.clock_is_ahead()) ledger_.correct_clock(new_id(), now);
  ledger_.undo_expiries(
      [&] {
        if (self().id() == before) ledger_.rename(new_id(), now);
        comparison_.stop();  // its questions were about entries that the objects no longer have
      },
      now);
  if (self().id() != before) introduce(now);
}

bool engine::most_disagree(std::map<replica_id, instant>& peers, replica_id by, instant now) {
  std::erase_if(peers, [&](const auto& each) { return each.second <= now || !peers_.find(each.first); });
  peers[by] = now + 2 * warning_pause;
  return 2 * peers.size() > peers_.known();
}

// Stamps from the future: either the writer's clock is wrong, or this node's.
void engine::report_clock_leads(instant now) {
  for (const auto& [origin, ms] : ledger_.take_clock_leads()) {
    peer* const writer = peers_.find(origin);
    if (!writer) continue;
    if (most_disagree(ahead_, origin, now)) {
      if (behind_until_ <= now)
        events_.add(
            event_kind::clock_behind, origin, {},
            fmt::format("this node's clock is {} s behind those of {} peers, so their updates have to "
                        "wait: set the clock",
                        (ms + 999) / 1000, ahead_.size()));
      behind_until_ = now + 2 * warning_pause;
      if (peers_.known() > 1) continue;  // the writer's clock is right
    }
    if (writer->next_warning > now) continue;
    writer->next_warning = now + warning_pause;
    out_.send(writer->endpoint, ahead{ms});
  }
}

wire::fault engine::receive(std::span<const std::byte> bytes, instant now,
                            const std::optional<verified_peer>& from, arrival how) {
  auto [frame, fault] = wire::open(bytes, wire::cluster_tag(options_.cluster), options_.wire);
  if (fault == wire::fault::none && from && frame.sender != from->id) fault = wire::fault::sender;
  if (fault != wire::fault::none) {
    ++stats_.refused;
    if (fault == wire::fault::cluster && group_ && next_other_cluster_ <= now) {
      next_other_cluster_ = now + warning_pause;
      events_.add(event_kind::other_cluster, {}, {},
                  fmt::format("a frame from another cluster than '{}' was refused", options_.cluster));
    }
    if (fault == wire::fault::version && next_other_version_ <= now) {
      next_other_version_ = now + warning_pause;
      events_.add(event_kind::other_version, {}, {},
                  fmt::format("a frame of wire version {} was refused, since this node speaks version {}: "
                              "upgrade the node with the lower one",
                              wire::version_of(bytes), wire::wire_version));
    }
    return fault;
  }
  try {
    if (frame.sender == replica_id{})
      throw decode_error("the sender of a frame has id 0, which no replica has");
    if (frame.kind == 0 || frame.kind >= kinds) {  // of a later version
      ++stats_.unknown_kinds;
    } else if (frame.sender != self().id()) {
      ++stats_.frames_in[frame.kind];
      stats_.bytes_in[frame.kind] += bytes.size();
      if (from && frame.kind == static_cast<std::uint8_t>(kind::hello) &&
          !read<hello>(frame.body, options_.wire).endpoint.ends_with(from->endpoint_end))
        throw decode_error("a hello names the endpoint of another node");
      if (contacts_.heard()) come_back(now);
      dispatch(frame, now);
      note_arrival(frame.sender, how, now);
    } else if (frame.kind == static_cast<std::uint8_t>(kind::hello)) {  // own endpoint among the seeds
      peers_.drop(read<hello>(frame.body, options_.wire).endpoint);
    }
  } catch (const decode_error& error) {
    ++stats_.refused;
    // The sender may have been removed from the table meanwhile.
    if (peer* const sender = peers_.find(frame.sender)) sender->demoted_until = now + options_.demotion_time;
    events_.add(event_kind::refused, frame.sender, {}, error.what());
  }
  report_clock_leads(now);
  rounds_.on_frame();
  delivery_.wake();
  catching_up_.check();
  check_identity(now);
  if (group_) group_->run_intents(now);  // a ping is answered at once
  return fault;
}

void engine::note_arrival(replica_id sender, arrival how, instant now) {
  if (const peer* const remote = peers_.find(sender)) peers_.set_one_way(*remote, how == arrival::one_way);
  if (group_) group_->arrived(sender, how >= arrival::dialled, how == arrival::through_nat, now);
}

// The other members have folded the origins in this node's version vector, so they seem to lack all their
// batches. Each peer would fetch the whole log, or every entry that was erased meanwhile. So this node
// catches up first.
void engine::come_back(instant now) {
  ledger_.forget_log();
  comparison_.hold_back(now);
}

void engine::dispatch(const wire::frame& frame, instant now) {
  if (const peer* const silent = peers_.find(frame.sender);
      silent && silent->unanswered >= seed_list::silent_after)
    contacts_.found({}, silent->endpoint);
  peer* from = peers_.on_frame(frame.sender, now);
  if (!from && group_) from = group_->restore_peer(frame.sender, now);
  const auto kind = static_cast<gossip::kind>(frame.kind);
  if (kind == kind::hello) return on_hello(frame.sender, read<hello>(frame.body, options_.wire), now);
  if (group_) group_->heard(frame.sender, now);
  const auto body = [&]<class Body>(Body) { return read<Body>(frame.body, options_.wire); };
  if (kind == kind::inquiry) return delivery_.on_inquiry(frame.sender, body(inquiry()), now);
  if (kind == kind::confirmation) return delivery_.on_confirmation(frame.sender, body(confirmation()), now);
  const bool about_members = kind >= kind::ping && kind <= kind::nack;
  if (about_members && group_) return group_->receive(frame, now);
  if (about_members || !from) {
    ++stats_.unknown_sender;  // the sender will say hello
    return;
  }
  if ((kind == kind::exchange || kind == kind::fragment) && delivery_.awaits_eras(*from, now)) return;
  switch (kind) {
    case kind::digest:
      return on_digest(*from, body(digest()), now);
    case kind::vector:
      return rounds_.on_vector(*from, body(full_vector()), now);
    case kind::exchange:
      return on_exchange(*from, body(exchange()), now);
    case kind::offer:
      rounds_.answered_by(*from);
      return comparison_.on_offer(*from, body(offer()), now);
    case kind::fetch:
      delivery_.progressed(now);
      return answers_.on_fetch(*from, body(fetch()), now);
    case kind::chunk:
      return comparison_.on_chunk(*from, body(chunk()), now);
    case kind::presence:
      return presences_.receive(from->id, body(presence()), now);
    case kind::fragment:
      return on_fragment(*from, body(fragment()), now);
    case kind::next:
      return on_next(*from, body(next_fragment()), now);
    default:
      return on_ahead(*from, body(ahead()), now);
  }
}

void engine::on_hello(replica_id sender, const hello& body, instant now) {
  if (body.endpoint.empty() || body.endpoint.size() > options_.max_name_bytes) {
    throw decode_error("the endpoint in a hello is empty, or longer than max_name_bytes allows");
  }
  if (group_) group_->on_hello(sender, body.endpoint, now);
  bool fresh = false;
  peer* const remote = peers_.on_hello(sender, body.endpoint, now, fresh);
  if (!remote) {
    events_.add(event_kind::no_room, sender, {},
                "a new peer was refused because there are too many (option max_peers)");
    return;
  }
  remote->takes_fragments = (body.abilities & hello::takes_fragments) != 0;
  remote->answers_inquiries = (body.abilities & hello::answers_inquiries) != 0;
  if (!body.answer) out_.answer(body.endpoint, hello{options_.endpoint, true});
  rounds_.on_hello(sender);
  seeds_.on_hello(sender, body.endpoint, now);
  contacts_.found({}, body.endpoint);
  if (!fresh) return;
  events_.add(event_kind::peer_joined, sender, {}, body.endpoint);
  presences_.greet(body.endpoint);
  comparison_.on_new_peer(now);
  delivery_.awaits_eras(*remote, now);
  rounds_.wake(now);
}

void engine::on_shown(const peer& by, std::span<const version_vector::entry> entries) {
  catching_up_.on_vector(by, entries);
  holders_.on_vector(by, entries, caught_up());
}

void engine::on_digest(peer& from, const digest& body, instant now) {
  from.last_digest = now;
  if (body.time != 0) {
    self().time().confirm(
        timestamp::from_milliseconds(body.time));  // this node's clock may have just been set
    // Two clocks that are fast at different times must not confirm each other.
    from.clock = std::min(body.time, self().time().wall());
  }
  rounds_.on_digest(from, body, now);
}

void engine::on_exchange(peer& from, exchange body, instant now) {
  // A member acknowledges a train only at its end. Until then, its requests show the progress.
  const auto own = std::ranges::find(body.missing, self().id(), &version_vector::entry::origin);
  if (own != body.missing.end() && std::exchange(from.requested, own->sequence) < own->sequence)
    delivery_.progressed(now);
  rounds_.on_exchange(from, std::move(body), now);
}

void engine::on_ahead(const peer& from, const ahead& body, instant now) {
  if (!most_disagree(behind_, from.id, now)) return;  // the peer's clock is wrong
  if (refused_until_ <= now) {
    events_.add(event_kind::stamps_refused, from.id, {},
                fmt::format("this node's clock is more than {} ms ahead of a peer's clock, so the peer sets "
                            "updates of this node aside",
                            body.by_ms));
  }
  refused_until_ = now + 2 * warning_pause;
}

void engine::tick(instant now) {
  check_clock(now);
  if (group_) group_->tick(now);
  expire(now);
  ledger_.end(now);
  ledger_.retry(now);
  if (ledger_.flush_at() <= now) ledger_.flush(now);
  stored(now);
  for (peer* remote : peers_.due_for_hello(random_, now)) {
    out_.send(remote->endpoint, hello{options_.endpoint, false});
    if (!remote->seed || remote->unanswered != seed_list::silent_after) continue;
    if (!group_ && remote->id != replica_id{}) contacts_.lost({}, remote->endpoint);
    seeds_.on_silent(*remote, now);
  }
  contacts_.tick(now);
  fragments_.tick(now);
  rounds_.tick(now);
  pushes_.tick(now);
  comparison_.tick(now);
  answers_.tick(now);
  catching_up_.check();
  delivery_.tick(now);
  if (group_) {
    presences_.remove([this](replica_id who) {
      const membership::member* const member = group_->known().find(who);
      return member && !member->here();
    });
  }
  if (presences_.next() <= now) presences_.tick(now);
}

void engine::expire(instant now) {
  if (next_expiry_ > now) return;
  next_expiry_ = now + (options_.members ? options_.members->fold_interval : expiry_pause);
  holders_.forget([this](replica_id who) {
    const membership::member* const member = known_members().find(who);
    return peers_.find(who) == nullptr && (member == nullptr || !member->here());
  });
  if (comparison_.active()) return;
  // Only audits detect that a node lacks batches of a folded origin. Members whose clocks are ahead look as
  // if they were forgotten, as long as what they have said of themselves waits.
  // A node that is cut off may have the only copy of some batches. Peers can confirm them only by their
  // origins.
  const bool cut_off =
      peers_.known() == 0 && expects_peers() && versions().entries().size() < options_.max_origins / 2;
  if (group_ && options_.audit_interval > duration{0} && !cut_off && !objects().waits_for_time())
    ledger_.fold(known_members().horizon(), now);
  ledger_.expire(peers_.agreed_time(self().time().wall(), now), now);
}

bool engine::expects_peers() const {
  return peers_.known() != 0 || !seeds_.empty() || !contacts_.all_lost().empty();
}

void engine::stored(instant now) {
  const bool unpublished = !published();
  ledger_.publish(now);
  report_storage();
  if (unpublished && published()) delivery_.wake();
  if (!comparison_.active()) ledger_.checkpoint(expects_peers(), now);
}

void engine::report_storage() {
  std::string failure = options_.storage ? options_.storage->failure() : std::string();
  if (failure.empty() == storage_failure_.empty()) return;
  events_.add(failure.empty() ? event_kind::storage_recovered : event_kind::storage_failed, {}, {},
              failure.empty() ? "updates are saved again" : "updates cannot be saved: " + failure);
  storage_failure_ = std::move(failure);
}

instant engine::next_tick() const {
  return std::min({fragments_.next(), rounds_.next(), pushes_.next(), peers_.next_hello(), ledger_.flush_at(),
                   ledger_.next_retry(), comparison_.next(), answers_.next(), presences_.next(), next_expiry_,
                   ledger_.next_end(), contacts_.next(), delivery_.next(),
                   group_ ? group_->next() : instant::max()});
}

void engine::reconnect(instant now) {
  peers_.schedule_hellos(now);
  rounds_.wake(now);
  if (group_) group_->reconnect();
}

void engine::lost(const std::string& endpoint, instant now) {
  if (peer* const remote = peers_.at(endpoint)) remote->closed = true;
  seeds_.lost(endpoint, now);
  if (group_) group_->lost(endpoint, now);
}

void engine::unreachable(const std::string& endpoint, const std::string& why) {
  if (peer* const remote = peers_.at(endpoint)) remote->failure = why;
  seeds_.unreachable(endpoint, why);
}

void engine::set_endpoint(const std::string& endpoint, instant now) {
  const std::size_t most = std::min(options_.max_name_bytes, membership::max_name_bytes);
  if (endpoint.empty() || endpoint.size() > most)
    throw std::invalid_argument(fmt::format("the endpoint '{}' must have 1 to {} bytes", endpoint, most));
  options_.endpoint = endpoint;
  peers_.drop(endpoint);
  if (group_) group_->moved(now);
  reconnect(now);
}

void engine::require_sent() const {
  if (delivery_.has_late_updates()) throw storage_error("updates are not saved: the node has stopped");
  const auto all = ledger_.unsent();
  if (all.empty()) return;
  throw storage_error(
      fmt::format("an update of '{}' can be neither saved nor sent: {}. Everything else was saved. {} to "
                  "continue without this update",
                  all.begin()->first.name, all.begin()->second,
                  all.begin()->first.type == 0 ? "Restart the process" : "Erase the object"));
}

void engine::erase(const std::string& name, instant now) {
  if (name.empty() || name.size() > options_.max_name_bytes || name.starts_with(reserved_names))
    throw std::invalid_argument(
        fmt::format("cannot erase '{}': the name is empty, too long or reserved", name));
  ledger_.erase(name, now);
}

const membership::members& engine::known_members() const {
  static const membership::members none;
  return group_ ? group_->known() : none;
}

std::vector<std::pair<replica_id, membership::member>> engine::members() const {
  return group_ ? group_->members() : std::vector<std::pair<replica_id, membership::member>>();
}

std::map<replica_id, std::uint64_t> engine::unacknowledged() const {
  return group_ ? group_->unacknowledged() : std::map<replica_id, std::uint64_t>();
}

group& engine::joined() {
  if (!group_)
    throw std::logic_error(
        "this node has no members: set node_options::name, or gossip::options::members, on all nodes");
  return *group_;
}

void engine::set_tags(membership::tag_map tags, instant now) { joined().set_tags(std::move(tags), now); }

void engine::leave(instant now) {
  joined();
  delivery_.leave(now);
}

std::shared_ptr<const copy_count> engine::sync(std::size_t copies, instant now) {
  joined();
  return delivery_.sync(copies, now);
}

std::size_t engine::copies(std::uint64_t sequence) const {
  const auto has_them = [&](const auto& each) { return sealed() - each.second >= sequence; };
  return static_cast<std::size_t>(std::ranges::count_if(unacknowledged(), has_them));
}

void engine::stop(std::optional<duration> timeout, instant now) {
  presences_.withdraw(now);
  delivery_.stop(timeout, now);
}

}  // namespace hearsay::gossip
