// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <map>
#include <random>
#include <set>

#include <hearsay/spaces/server.hpp>

#include "transport/spaces/channels.hpp"
#include "transport/spaces/partners.hpp"

namespace hearsay::spaces {
namespace {

constexpr duration join_time = std::chrono::seconds(10);         // for which a connection may have no channel
constexpr duration burst_time = std::chrono::milliseconds(250);  // by which a client may be ahead of its rate
constexpr std::size_t message_cost = 256;  // bytes that each message counts beside its own
constexpr std::size_t join_cost = 16'384;  // the same for one with a token

server_options checked(server_options all) {
  if (!all.authorize)
    throw option_error("authorize", "a server needs a function that checks tokens: set authorize");
  if (!all.time) throw option_error("time", "a server needs a clock: set time");
  const server_limits& most = all.limits;
  if (most.space_bytes == 0 || most.rate == 0 || most.unsent_bytes == 0 || most.sleep_after <= duration{0})
    throw option_error("limits", "space_bytes, rate, unsent_bytes and sleep_after must be above 0");
  all.limits.sleep_after = std::min(most.sleep_after, gossip::for_ever);
  return all;
}

}  // namespace

/// Owns the connections, and passes their messages to the parts that they concern.
struct server::parts {
  struct caller {
    instant check_at;       // when it has to have a channel, or be a partner
    instant busy_until{0};  // when its messages so far are used up at its rate
  };

  parts(server_options given, store& to, host& with, std::uint64_t seed, instant now)
      : options(checked(std::move(given))),
        disk(to),
        around(with),
        random(seed),
        registry(table, options, now) {}

  bool add(connection which, instant now) {
    if (stopping || callers.size() >= options.limits.connections) {
      outages.on_busy(fmt::format("a server may have {} connections", options.limits.connections), now);
      around.close(which);
      return false;
    }
    callers[which] = {now + join_time};
    checks.emplace(now + join_time, which);
    return true;
  }

  void drop(connection which, instant now) {
    const auto gone = callers.extract(which);
    if (gone.empty()) return;
    checks.erase({gone.mapped().check_at, which});
    channels.drop_all(which, now);
    partners.drop(which, now);
  }

  void close(connection which, instant now) {
    if (callers.contains(which)) drop(which, now), around.close(which);
  }

  void charge(connection from, caller& who, std::size_t size, instant now) {
    const auto takes = static_cast<std::int64_t>(std::uint64_t{size} * 1'000'000'000 / options.limits.rate);
    who.busy_until = std::max(who.busy_until, now) + duration(takes);
    if (who.busy_until > now + burst_time) around.pause(from, who.busy_until - burst_time);
  }

  void on(connection from, join body, instant now) { channels.on_join(from, std::move(body), now); }
  void on(connection from, carried body, instant now) { channels.on_frame(from, std::move(body), now); }
  void on(connection from, probe, instant) {
    partners.has(from) ? out.send({from}, pulse{disk.failure().empty(), options.time()})
                       : channels.on_probe(from);
  }
  void on(connection from, handover body, instant now) { channels.on_handover(from, std::move(body), now); }
  void on(connection from, retry body, instant now) {
    channels.on_retry({from, body.channel}, /*withdrawn=*/false, now);
  }
  void on(connection from, no_room body, instant now) {
    channels.on_retry({from, body.channel}, /*withdrawn=*/true, now);
  }
  void on(connection from, const channel_end& body, instant now) {
    body.channel == 0 ? partners.on_refused(from, body.text, now) : channels.drop({from, body.channel}, now);
  }
  template <class Body>
  void on(connection from, Body body, instant now) {
    if constexpr (requires { partners.on(from, std::move(body), now); })
      partners.on(from, std::move(body), now);
  }

  bool serves(const std::string& space) const {
    return !stopping && !registry.is_erased(space) && !moved.contains(space);
  }

  bool has_loose_ends() const {
    return !table.dismissed.empty() || !registry.added.empty() || !out.stuck.empty();
  }

  // The parts cannot call those that stand after them.
  void tie_loose_ends(instant now) {
    while (has_loose_ends()) {
      for (auto& [client, cause, text] : std::exchange(table.dismissed, {}))
        channels.close(client, cause, std::move(text), now);
      for (const registry_entries& added : std::exchange(registry.added, {})) {
        for (const auto& [user, time] : added.revoked) {
          channels.check_user(user, now);
          partners.check_user(user);
        }
        partners.pass_on(added, now);
      }
      for (const connection each : std::exchange(out.stuck, {})) close(each, now);
    }
  }

  // It costs no timer to notice that the last channel of a connection has ended: each is looked at now and
  // then.
  void check_callers(instant now) {
    while (!checks.empty() && checks.begin()->first <= now) {
      const connection which = checks.extract(checks.begin()).value().second;
      if (!channels.has_open(which) && !partners.has(which)) {
        close(which, now);
      } else {
        // Many are due together, so that an idle server wakes rarely.
        const instant next = (now / join_time + 6) * join_time;
        checks.emplace(callers.at(which).check_at = next, which);
      }
    }
  }

  const server_options options;
  store& disk;
  host& around;
  std::mt19937_64 random;
  server_stats stats;
  spaces::outages outages{stats};
  post out{around, options.limits, stats};
  first_copies copies{options, disk, stats};
  moved_spaces moved{disk};
  expiry_mark expiries{disk};
  spaces::comparisons comparisons{{disk, out, stats, copies, moved}};
  space_table table{{options, disk, around, out, stats, random, copies, moved, expiries, comparisons}};
  spaces::registry registry;
  token_checks tokens{{options, disk, around, registry, outages}};
  spaces::channels channels{
      {options, disk, around, out, stats, table, registry, tokens, copies, outages, moved}};
  spaces::partners partners{{options, disk, around, out, stats, table, comparisons, registry, tokens, random,
                             copies, outages, moved, expiries}};
  std::map<connection, caller> callers;
  std::set<std::pair<instant, connection>> checks;
  bool stopping = false;
};

server::server(server_options options, store& disk, host& around, std::uint64_t seed, instant now)
    : parts_(std::make_unique<parts>(std::move(options), disk, around, seed, now)) {}

server::~server() = default;

void server::on_open(connection from, instant now) { parts_->add(from, now); }

void server::on_dialled(connection to, const std::string& prefix, const std::string& token, instant now) {
  if (parts_->add(to, now)) parts_->partners.on_dialled(to, prefix, token);
}

void server::on_message(connection from, std::span<const std::byte> data, instant now) {
  parts_->tie_loose_ends(now);  // of deferred work
  const auto who = parts_->callers.find(from);
  if (who == parts_->callers.end()) return;
  parts_->partners.on_heard(from, now);
  try {
    std::optional<message> found = decode(data);
    const bool has_token =
        found && (std::holds_alternative<join>(*found) || std::holds_alternative<follow>(*found));
    if (!parts_->partners.has(from))
      parts_->charge(from, who->second, data.size() + (has_token ? join_cost : message_cost), now);
    if (found) std::visit([&](auto& body) { parts_->on(from, std::move(body), now); }, *found);
  } catch (const decode_error&) {
    parts_->close(from, now);
  }
  parts_->tie_loose_ends(now);
}

void server::on_close(connection which, instant now) { parts_->drop(which, now); }

bool server::is_partner(connection which) const { return parts_->partners.has(which); }

void server::stored(instant now) {
  if (!parts_->stopping) parts_->registry.stored(parts_->disk.confirmed());
  parts_->table.stored(now);
  parts_->channels.stored(now);
}

void server::tick(instant now) {
  parts_->tie_loose_ends(now);
  parts_->channels.tick(now);
  parts_->check_callers(now);
  parts_->table.tick(now);
  parts_->partners.tick(now);
  parts_->outages.on_copies(parts_->comparisons.unfinished(), parts_->comparisons.finished(), now);
  parts_->outages.tick(now);
  parts_->tie_loose_ends(now);
}

instant server::next_tick() const {
  if (parts_->has_loose_ends()) return instant{0};
  return std::min({parts_->channels.next(), parts_->table.next(), parts_->partners.next(),
                   parts_->outages.next(),
                   parts_->checks.empty() ? instant::max() : parts_->checks.begin()->first});
}

void server::check(const grant& allowed) const { parts_->registry.check(allowed); }

std::uint64_t server::erase(const std::string& space, instant now) {
  if (parts_->stopping) throw std::logic_error("the server is stopping");
  // The operator may only want to tidy up, but the deletion would reach the new server.
  if (is_moved(space))
    throw std::invalid_argument(
        fmt::format("the space '{}' has moved: to delete it for all its users, ask its new server", space));
  return parts_->registry.erase(space, now);
}

std::uint64_t server::process() const { return parts_->partners.process(); }

std::vector<std::uint64_t> server::followers_of(const std::string& space) const {
  return parts_->partners.followers_of(space);
}

bool server::is_erased(const std::string& space) const { return parts_->registry.is_erased(space); }

bool server::is_saving_removal(const std::string& space) const {
  return parts_->registry.is_saving(space) || parts_->moved.is_saving(space);
}

void server::hold(const std::string& space, instant now) {
  check_name(space);
  parts_->moved.hold(space, now);
  parts_->table.dismiss(space, has_moved(), now);
  parts_->tie_loose_ends(now);
}

std::uint64_t server::erase_moved(const std::string& space, instant now) {
  check_name(space);
  if (parts_->stopping) throw std::logic_error("the server is stopping");
  parts_->moved.add(space);
  return parts_->table.erase(space, has_moved(), now);
}

bool server::is_moved(const std::string& space) const { return parts_->moved.contains(space); }

std::uint64_t server::revoke(const std::string& user, instant now) {
  if (parts_->stopping) throw std::logic_error("the server is stopping");
  const std::uint64_t write = parts_->registry.revoke(user, now);
  parts_->tie_loose_ends(now);
  return write;
}

void server::require_copied(const std::string& spaces) const {
  if (parts_->copies.lacks(spaces)) throw not_copied();
}

void server::repair(const std::string& space, instant now) {
  check_name(space);
  if (parts_->serves(space)) parts_->table.repair(space, false, now);
}

void server::accept_damage(const std::string& space, instant now) {
  if (space != registry::space_name) check_name(space);
  if (parts_->serves(space)) parts_->table.repair(space, true, now);
}

std::function<std::unique_ptr<gossip::engine>()> server::copy_of(const std::string& space, instant now) {
  check_name(space);
  return [&of = *parts_, space, seed = parts_->random(), now] {
    gossip::options all = engine_options(of.options);
    all.storage = std::make_shared<space_storage>(of.disk, space);  // nobody hands its writes over
    return std::make_unique<gossip::engine>(all, replica(replica_id{seed | 1}, clock(of.options.time)), seed,
                                            now);
  };
}

void server::stop(instant now) {
  parts_->stopping = true;
  parts_->tie_loose_ends(now);
  while (!parts_->callers.empty()) parts_->close(parts_->callers.begin()->first, now);
  parts_->table.stop(now);
}

bool server::stopped() const { return parts_->stopping && parts_->table.empty(); }

server_stats server::stats() const {
  server_stats all = parts_->stats;
  all.connections = parts_->callers.size();
  all.outages = parts_->outages.describe();
  if (parts_->partners.has_silent(outages::least_time))
    all.outages.emplace_back(
        "a partner is connected, but does not answer. Check that server, and the network");
  if (const std::int64_t lead = parts_->partners.clock_lead(); lead != 0)
    all.outages.push_back(
        fmt::format("the clock of a partner is {} s {} this server's. Correct the wrong one, since the "
                    "server that is ahead drops entries with a TTL too early",
                    std::abs(lead) / 1000, lead > 0 ? "ahead of" : "behind"));
  all.comparing += parts_->partners.unknown();  // each may have any number of further spaces
  if (all.comparing == 0 && !parts_->copies.is_saved()) all.comparing = 1;
  all.catching_up = parts_->partners.catching_up();
  return all;
}

}  // namespace hearsay::spaces
