// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/channels.hpp"

#include <fmt/format.h>

#include <hearsay/version.hpp>

#include "transport/gossip/ledger/ticket_pool.hpp"

namespace hearsay::spaces {

std::pair<channels::iterator, channels::iterator> channels::of_connection(server::connection which) const {
  return {all_.lower_bound({which}), all_.lower_bound({which + 1})};
}

bool channels::has_open(server::connection of) const {
  const auto [first, last] = of_connection(of);
  return std::any_of(first, last, [](const auto& each) { return each.second.allowed.has_value(); });
}

void channels::on_join(server::connection from, join body, instant now) {
  const link at{from, body.channel};
  if (at.is_partner()) throw decode_error("a channel has the number 0");
  try {
    check_name(body.space);
  } catch (const std::invalid_argument& error) {
    return close(at, reason::forbidden, error.what(), now);
  }
  const auto [first, last] = of_connection(from);
  if (const std::size_t most = with_.options.limits.connection_channels;
      !all_.contains(at) && std::cmp_greater_equal(std::distance(first, last), most))
    return close(at, reason::busy, fmt::format("{}{} channels", connection_is_full, most), now);
  channel& which = all_.try_emplace(at, channel{body.space}).first->second;
  if (which.space != body.space)
    return close(at, reason::forbidden, "a channel cannot change its space", now);
  which.check = ++checks_;
  with_.tokens.check(std::move(body.token), std::move(body.space),
                     [this, at, number = checks_](const token_checks::verdict& found, instant then) {
                       const auto still = all_.find(at);
                       if (still != all_.end() && still->second.check == number)
                         on_verdict(at, still->second, found, then);
                     });
}

std::optional<refusal> channels::over_limit(const channel& which, const token_checks::verdict& found,
                                            instant now) {
  const server_limits& most = with_.options.limits;
  const auto busy = [](const std::string& text) { return refusal(text, reason::busy); };
  const bool opens = !which.allowed;
  if (opens && with_.table.clients_of(which.space) >= most.space_channels)
    return busy(fmt::format("a space may have {} clients", most.space_channels));
  if (found.allowed.access == right::admin || (!opens && which.allowed->access != right::read))
    return std::nullopt;
  if (const auto known = by_user_.find(found.allowed.user); opens && known != by_user_.end()) {
    if (known->second.size() >= most.user_channels)
      return busy(fmt::format("a user may have {} channels", most.user_channels));
    const auto is_here = [&](link each) { return all_.at(each).space == which.space; };
    if (std::cmp_greater_equal(std::ranges::count_if(known->second, is_here), most.user_space_channels))
      return busy(fmt::format("a user may have {} clients in one space", most.user_space_channels));
  }
  if (hour_ends_ <= now) created_.clear(), hour_ends_ = now + std::chrono::hours(1);
  if (found.creates && created_[found.allowed.user]++ >= most.new_spaces)
    return busy(fmt::format("a user may open {} new spaces in an hour", most.new_spaces));
  return std::nullopt;
}

void channels::on_verdict(link at, channel& which, const token_checks::verdict& found, instant now) {
  std::optional<refusal> refused = found.refused;
  // The server reports a deletion only to clients with a valid token for that space.
  if (!refused && with_.registry.is_saving(which.space))
    refused = refusal("the server is saving a change of this space", reason::busy);
  if (!refused && with_.registry.is_erased(which.space)) refused = was_deleted();
  if (!refused && (with_.moved.contains(which.space) || with_.moved.is_held(which.space, now)))
    refused = has_moved();
  if (!refused && which.allowed && which.allowed->user != found.allowed.user)
    refused = refusal("a channel cannot change its user");
  if (!refused && with_.copies.lacks(which.space)) refused = not_copied();
  if (!refused) refused = over_limit(which, found, now);
  if (refused) return close(at, refused->cause(), refused->what(), now);

  const grant& allowed = found.allowed;
  if (!std::exchange(which.allowed, allowed)) ++with_.stats.channels;
  by_user_[allowed.user].insert(at);
  expiries_.erase({which.expires, at});
  which.expires = with_.tokens.end_of(allowed, now);
  expiries_.emplace(which.expires, at);
  const bool may_write = allowed.access != right::read;
  with_.host.trust(at.connection);
  with_.out.send(
      at, joined{at.channel, allowed.user, may_write,
                 static_cast<std::uint64_t>((which.expires - now) / std::chrono::milliseconds(1)),
                 with_.options.time(),
                 HEARSAY_VERSION_MAJOR * 1'000'000 + HEARSAY_VERSION_MINOR * 1'000 + HEARSAY_VERSION_PATCH,
                 milliseconds_of(allowed.issued)});
  if (!with_.disk.failure().empty()) on_probe(at.connection);
  with_.table.admit(
      which.space, at,
      {allowed.user, may_write, allowed.bytes != 0 ? allowed.bytes : with_.options.limits.space_bytes}, now);
}

void channels::on_frame(server::connection from, carried body, instant now) {
  const auto found = all_.find({from, body.channel});
  // The channel may have been closed while the frame was on its way.
  if (found != all_.end() && found->second.allowed && now < found->second.expires)
    with_.table.receive(found->second.space, found->first, std::move(body.frame), now);
}

void channels::on_probe(server::connection from) {
  if (has_open(from))
    with_.out.send(of_connection(from).first->first,
                   pulse{with_.disk.failure().empty(), with_.options.time()});
}

void channels::on_handover(server::connection from, handover body, instant now) {
  const auto& tickets = body.left.tickets;
  if (tickets.size() != 1 || tickets[0].writer == replica_id{} ||
      tickets[0].traces.size() > gossip::ticket_pool::most_traces)
    throw decode_error("a handover has no single valid ticket");
  const auto found = all_.find({from, body.channel});
  if (found == all_.end() || !with_.options.reuse_writers) return;
  const channel& which = found->second;
  if (which.allowed && which.allowed->access != right::read && now < which.expires)
    with_.table.inherit(which.space, std::move(body.left), now);
}

void channels::on_retry(link from, bool withdrawn, instant now) {
  const auto found = all_.find(from);
  if (found != all_.end() && found->second.allowed)
    with_.table.on_retry(found->second.space, from, withdrawn, now);
}

void channels::close(link which, reason cause, std::string text, instant now) {
  if (cause == reason::busy) {
    // A new follower sends clients on by design, and its status says so.
    const auto found = all_.find(which);
    const bool is_new = found != all_.end() && with_.copies.lacks(found->second.space);
    is_new ? void(++with_.stats.busy) : with_.outages.on_busy(text, now);
  }
  // The client drops its copy, which may have the only record of some writes. A crash must not undo the
  // deletion after that.
  if (const auto found = all_.find(which);
      cause == reason::deleted && found != all_.end() && with_.registry.is_saving(found->second.space)) {
    channel waiting{found->second.space};
    drop(which, now);
    all_.emplace(which, std::move(waiting));
    deleted_.insert(which);
    return;
  }
  drop(which, now);
  with_.out.send(which, end_of(which.channel, cause, std::move(text)));
}

void channels::stored(instant now) {
  for (const link each : std::exchange(deleted_, {})) close(each, reason::deleted, was_deleted().what(), now);
}

void channels::drop(link which, instant now) {
  deleted_.erase(which);
  const auto gone = all_.extract(which);
  if (gone.empty() || !gone.mapped().allowed) return;
  const channel& was = gone.mapped();
  --with_.stats.channels;
  expiries_.erase({was.expires, which});
  const auto user = by_user_.find(was.allowed->user);
  user->second.erase(which);
  if (user->second.empty()) by_user_.erase(user);
  with_.table.remove(was.space, which, now);
}

void channels::drop_all(server::connection of, instant now) {
  for (auto [next, last] = of_connection(of); next != last;) drop(next++->first, now);
}

void channels::check_user(const std::string& user, instant now) {
  const auto found = by_user_.find(user);
  if (found == by_user_.end()) return;
  for (const link each : std::set(found->second)) {
    try {
      with_.registry.check(*all_.at(each).allowed);
    } catch (const refusal& why) {
      close(each, why.cause(), why.what(), now);
    }
  }
}

void channels::tick(instant now) {
  while (next() <= now) close(expiries_.begin()->second, reason::expired, "it has expired", now);
}

}  // namespace hearsay::spaces
