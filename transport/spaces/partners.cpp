// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/partners.hpp"

#include <fmt/format.h>

namespace hearsay::spaces {

bool partners::has(server::connection which) const {
  const auto found = all_.find(which);
  return found != all_.end() && found->second.admitted;
}

// A partner may not know yet that a space was deleted, for example after it was restored from a backup.
bool partners::shares(server::connection with, const std::string& space) const try {
  check_name(space);
  return has(with) && space.starts_with(all_.at(with).prefix) && !with_.registry.is_erased(space) &&
         !with_.moved.stays_away(space);
} catch (const std::invalid_argument&) {
  return false;
}

void partners::on_dialled(server::connection to, const std::string& prefix, const std::string& token) {
  all_[to] = {.prefix = prefix, .dialled = true};
  with_.out.send({to}, caller_id{process_});
  with_.out.send({to}, follow{prefix, token});
}

// A new server would take its own empty list for its first copy.
void partners::on(server::connection from, caller_id body, instant now) {
  if (body.process != process_) {
    const bool dialled = all_.contains(from) && all_.at(from).dialled;
    if (processes_.emplace(from, body.process).second && !dialled)
      with_.out.send({from}, caller_id{process_});
    return;
  }
  with_.outages.on_following_itself(now);
  with_.out.stuck.push_back(from);
}

std::vector<std::uint64_t> partners::followers_of(const std::string& space) const {
  std::vector<std::uint64_t> found, unfit;
  for (const auto& [which, its_process] : processes_) {
    if (!has(which) || !space.starts_with(all_.at(which).prefix)) continue;
    // A follower with another time may have dropped entries that this server has.
    const partner& at = all_.at(which);
    (at.dialled || at.clock_lead != 0 ? unfit : found).push_back(its_process);
  }
  // Two servers that follow each other could each erase a space with the checksum of the other one.
  std::erase_if(found, [&](std::uint64_t each) { return std::ranges::count(unfit, each) != 0; });
  return found;
}

// True for a follower of all spaces that has no other connection. One with a prefix leaves after its move.
bool partners::is_only_link(const partner& at) const {
  const auto follows_all = [](const partner& each) { return each.allowed && each.prefix.empty(); };
  return follows_all(at) && std::ranges::none_of(all_, [&](const auto& each) {
           const partner& other = each.second;
           return &other != &at && follows_all(other) && other.allowed->user == at.allowed->user;
         });
}

void partners::on(server::connection from, follow body, instant now) {
  const auto [at, fresh] = all_.try_emplace(from, partner{std::move(body.prefix)});
  if (at->second.dialled && !at->second.admitted) return admit(from, at->second, now);
  if (!fresh) return;
  // A partner can revoke any user, whatever the prefix is.
  with_.tokens.check(std::move(body.token), "*",
                     [this, from](const token_checks::verdict& found, instant then) {
                       const auto still = all_.find(from);
                       if (still == all_.end()) return;
                       if (found.refused) return refuse(from, *found.refused);
                       if (found.allowed.access != right::admin)
                         return refuse(from, refusal("a server needs the access 'admin'"));
                       still->second.allowed = found.allowed;
                       still->second.expires = with_.tokens.end_of(found.allowed, then);
                       with_.out.send({from}, follow{still->second.prefix, {}});
                       admit(from, still->second, then);
                     });
}

void partners::admit(server::connection which, partner& at, instant now) {
  at.admitted = true;
  on_heard(which, now);
  send_probe(which, at, now);  // its answer precedes the list, without which no space counts as equal
  at.next_page = "";
  ++with_.stats.partners;
  if (at.dialled) with_.outages.on_own_token_accepted();
  if (is_only_link(at)) with_.outages.on_follower(at.allowed->user);
  with_.host.trust(which);
  // Version 0.4 sends no `caller_id`, and answers no probe.
  with_.table.add_partner(which, at.prefix, processes_.contains(which), now);
  if (at.prefix.empty()) return;
  const registry_filter::needs parts{with_.options, with_.out, with_.registry};
  at.filter = std::make_unique<registry_filter>(parts, link{which}, at.prefix, with_.random(), now);
}

void partners::refuse(server::connection which, const refusal& why) {
  all_.at(which).expires = instant::max();
  with_.out.send({which}, end_of(0, why.cause(), why.what()));
  with_.out.stuck.push_back(which);
}

void partners::on_refused(server::connection by, const std::string& why, instant now) {
  const auto found = all_.find(by);
  if (found == all_.end()) return;
  if (found->second.dialled) {
    with_.host.log(fmt::format("the server that this one follows refuses its token: {:?}", why));
    with_.outages.on_own_token_refused(why, now);
  }
  with_.out.stuck.push_back(by);
}

void partners::on(server::connection from, const list& body, instant) {
  if (has(from) && !all_.at(from).listing) all_.at(from).asked_page = body.after;
}

// A new follower admits clients to the spaces of a page, so it needs the revocations first.
bool partners::may_request(server::connection which, const partner& at) const {
  if (!at.next_page || with_.comparisons.copying_from(which) >= most_compared) return false;
  return !with_.stats.copying ||
         (at.filter ? at.filter->has_delivered() : with_.table.has_copied_pinned(which));
}

instant partners::answer_due(const partner& at) const {
  // A filter starts empty, so the partner cannot tell by itself when it has all.
  if (!at.asked_page || (at.filter && !at.filter->has_delivered())) return instant::max();
  if (at.dialled || !with_.copies.lacks(at.prefix + '*')) return instant{0};
  // A follower would take the list of this new server for all spaces. But that follower may be the very
  // server whose list this one waits for.
  instant due = instant::max();
  for (const auto& [which, each] : all_) due = each.dialled ? std::min(due, each.overdue) : due;
  return at.asked_page->empty() ? due : instant{0};
}

// The messages that have waited while this process was stopped do not show that the partner still runs.
void partners::notice_own_pause(partner& at, instant now) {
  if (now - probe_pause <= at.probe_at) return;
  at.stale_until = now + probe_pause;
  at.silence = std::max(at.silence, 2 * probe_pause);
}

void partners::on_heard(server::connection from, instant now) {
  if (!has(from)) return;
  partner& at = all_.at(from);
  notice_own_pause(at, now);
  at.probe_at = now + probe_pause;
  if (at.stale_until <= now) at.silence = {};
}

instant partners::turn_probe_at(server::connection which) const {
  return has(which) ? with_.comparisons.queue_of(which).probe_at() : instant::max();
}

void partners::send_probe(server::connection to, partner& at, instant now) {
  at.time.on_probe(now);
  with_.out.send({to}, probe());  // version 0.4 ignores it, but makes rounds for its registry
}

void partners::on(server::connection from, const pulse& body, instant now) {
  if (!has(from)) return;
  all_.at(from).time.on_pulse(body.time, now);
  with_.comparisons.on_pulse(from, now);
}

std::int64_t partners::clock_lead() const {
  const auto wrong = std::ranges::find_if(all_, [](const auto& each) { return each.second.clock_lead != 0; });
  return wrong == all_.end() ? 0 : wrong->second.clock_lead;
}

bool partners::has_silent(duration time) const {
  return std::ranges::any_of(all_, [time](const auto& each) { return each.second.silence >= time; });
}

bool partners::is_known(server::connection which, const partner& at) const {
  return at.listed && at.silence <= probe_pause && with_.comparisons.queue_of(which).empty();
}

std::size_t partners::unknown() const {
  return static_cast<std::size_t>(std::ranges::count_if(
      all_, [this](const auto& each) { return each.second.admitted && !is_known(each.first, each.second); }));
}

void partners::check_gap(server::connection which, partner& at) const {
  if (at.silence > probe_pause) at.missed = gap::during_silence;
  if (at.missed == gap::none || !is_known(which, at) || with_.comparisons.copying_from(which) != 0) return;
  // No list names the spaces that have changed during a silence. Their frames arrive before the answer to the
  // last probe. Version 0.4 answers none.
  const bool has_all_frames = at.time.unanswered() == 0 || !processes_.contains(which);
  if (at.missed == gap::before_list ||
      (has_all_frames && with_.stats.comparing == 0 && !with_.table.has_waiting_frames()))
    at.missed = gap::none;
}

std::size_t partners::catching_up() const {
  std::size_t unconnected = with_.options.follows.size(), copying = 0;
  for (const auto& [which, at] : all_) {
    if (at.admitted && at.dialled && unconnected != 0) --unconnected;
    if (at.admitted && at.missed != gap::none) ++copying;
  }
  return unconnected + copying;
}

void partners::send_page(server::connection to, partner& at) {
  at.listing = true;
  with_.comparisons.hold_reports(to);
  const auto page = std::make_shared<std::optional<listed>>();
  with_.host.defer(
      server::host::work_kind::disk,
      [&disk = with_.disk, prefix = at.prefix, after = *std::exchange(at.asked_page, std::nullopt), page] {
        try {
          *page = listed{disk.list(prefix, after, page_size)};
        } catch (const std::exception&) {  // the partner dials again, and loading reports the cause
          page->reset();
        }
      },
      [this, to, page](instant now) {
        if (!has(to)) return;
        all_.at(to).listing = false;
        if (!*page) return with_.out.stuck.push_back(to);
        with_.out.send({to}, **page);
        with_.comparisons.release_reports(to);
        // The page comes from the disk, which may have lacked the latest writes.
        for (const stored_space& each : (*page)->page) with_.table.announce_again(each.name, now);
      });
}

void partners::on(server::connection from, const listed& body, instant now) {
  if (!has(from)) return;
  partner& at = all_.at(from);
  at.listed = body.page.empty();
  at.overdue = instant::max();
  if (at.listed && at.dialled) with_.copies.on_list_end(at.prefix);
  if (!at.listed) at.next_page = body.page.back().name;
  const bool must_wake = with_.expiries.is_after(with_.options.time());
  for (const stored_space& each : body.page) {
    if (each.name.starts_with(at.prefix))
      with_.moved.on_listed(each.name, at.dialled && at.prefix.empty() && with_.stats.copying);
    if (!shares(from, each.name)) continue;
    if (at.dialled) with_.copies.on_listed(at.prefix, each.name);
    with_.table.compare(each.name, from, each.rests_with, must_wake, now);
  }
}

void partners::on(server::connection from, relayed body, instant now) {
  const bool for_registry = body.space == registry::space_name && has(from);
  if (for_registry && all_.at(from).filter) return all_.at(from).filter->receive(body.frame, now);
  if (for_registry || shares(from, body.space))
    with_.table.receive(body.space, {from}, std::move(body.frame), now);
}

// Each server has hashed the states at its own time, and both have just had the time for an audit.
void partners::on(server::connection from, const rested& body, instant now) {
  if (shares(from, body.space)) with_.table.on_rested(body.space, from, body.with.vector, now);
}

void partners::drop(server::connection which, instant now) {
  if (has(which)) {
    const partner& gone = all_.at(which);
    --with_.stats.partners;
    if (gone.dialled) with_.copies.on_lost(gone.prefix);
    if (is_only_link(gone) && !gone.revoked) with_.outages.on_lost_follower(gone.allowed->user, now);
  }
  all_.erase(which);
  processes_.erase(which);
  with_.table.remove_partner(which, now);
}

void partners::check_user(const std::string& user) {
  with_.outages.on_revoked(user);
  for (auto& [which, each] : all_) {
    try {
      if (each.allowed && each.allowed->user == user) with_.registry.check(*each.allowed);
    } catch (const refusal& why) {
      each.revoked = true;
      refuse(which, why);
    }
  }
}

void partners::pass_on(const registry_entries& added, instant now) {
  for (const auto& [which, each] : all_) {
    if (each.filter) each.filter->pass_on(added, now);
  }
}

// The lists that this server has read with a fast clock did not show which entries it lacks.
void partners::check_own_clock() {
  const std::uint64_t wall = with_.options.time();
  const bool went_back = std::exchange(wall_, wall) > wall + wall_clock::tolerance;
  for (auto& [which, each] : all_) {
    each.lists_again |= went_back && each.admitted && with_.expiries.is_after(wall);
    if (!each.listed || !std::exchange(each.lists_again, false)) continue;
    each.listed = false;
    each.next_page = "";
  }
}

void partners::tick(instant now) {
  check_own_clock();
  for (auto& [which, each] : all_) {
    if (each.filter) each.filter->tick(now);
    if (each.expires <= now) refuse(which, refusal("it has expired", reason::expired));
    if (each.probe_at <= now) {
      notice_own_pause(each, now);
      each.probe_at = now + probe_pause;
      each.silence += probe_pause;
      send_probe(which, each, now);
    }
    if (turn_probe_at(which) <= now) {
      send_probe(which, each, now);
      with_.comparisons.on_probe(which, each.time.unanswered(), now);
    }
    if (each.time.next() <= now) send_probe(which, each, now);
    each.clock_lead = each.time.lead(with_.options.time(), now);
    check_gap(which, each);
    if (answer_due(each) <= now) send_page(which, each);
    if (!may_request(which, each)) continue;
    if (each.next_page->empty()) each.overdue = now + list_patience;
    with_.out.send({which}, list{*std::exchange(each.next_page, std::nullopt)});
  }
}

instant partners::next() const {
  instant first = instant::max();
  for (const auto& [which, each] : all_) {
    if (each.filter) first = std::min(first, each.filter->next());
    first = std::min({first, each.probe_at, each.time.next(), turn_probe_at(which), answer_due(each),
                      may_request(which, each) ? instant{0} : each.expires});
  }
  return first;
}

}  // namespace hearsay::spaces
