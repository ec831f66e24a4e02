// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>

#include <hearsay/gossip/options.hpp>

#include "transport/gossip/delivery/tag_names.hpp"

namespace hearsay::gossip {
namespace {

duration keep_removals_of(const options& all) {
  const duration own = all.keep_removals, other = all.members ? all.members->keep_removals : duration{0};
  const auto seconds = [](duration time) { return fmt::format("{}s", time / std::chrono::seconds(1)); };
  if (own != duration{0} && other != duration{0} && own != other) {
    throw option_error(
        "keep_removals",
        fmt::format(
            "the option keep_removals is {}, but members->keep_removals is {}: set only the first of them",
            seconds(own), seconds(other)));
  }
  const duration kept = own != duration{0} ? own : other;
  if (kept < duration{0}) {
    throw option_error(
        "keep_removals",
        fmt::format("the option keep_removals is {}: set it to the longest absence of a node, or to 0 if "
                    "there is no limit",
                    seconds(kept)));
  }
  return kept;
}

void check_profile(const membership::options& own) {
  if (const std::string fault = membership::profile{own.name, "any", {}, own.tags}.fault(); !fault.empty())
    throw option_error(own.name.size() > membership::max_name_bytes ? "members->name" : "members->tags",
                       fault);
  check_tag_names(own.tags);
}

void limit_time(duration& time, const char* name, duration most) {
  if (time < duration{0}) {
    throw option_error(
        name,
        fmt::format(
            "the option {} is {}ns: it must not be negative. For no limit, set it to gossip::duration::max()",
            name, time.count()));
  }
  time = std::min(time, most);
}

// The protocol multiplies pauses, for example by the number of peers.
constexpr duration longest_interval = std::chrono::hours(24);

void limit_times(options& all) {
  limit_time(all.round_min, "round_min", longest_interval);
  limit_time(all.round_max, "round_max", longest_interval);
  limit_time(all.flush_delay, "flush_delay", longest_interval);
  limit_time(all.first_rtt, "first_rtt", longest_interval);
  limit_time(all.max_wait, "max_wait", longest_interval);
  limit_time(all.hello_min, "hello_min", longest_interval);
  limit_time(all.hello_max, "hello_max", longest_interval);
  limit_time(all.hot_window, "hot_window", for_ever);
  limit_time(all.hello_after, "hello_after", for_ever);
  limit_time(all.forget_peer, "forget_peer", for_ever);
  limit_time(all.demotion_time, "demotion_time", for_ever);
  limit_time(all.audit_interval, "audit_interval", for_ever);
  limit_time(all.max_clock_lead, "max_clock_lead", for_ever);
  limit_time(all.presence_ttl, "presence_ttl", for_ever);
}

void limit_times(membership::options& own) {
  limit_time(own.probe_interval, "members->probe_interval", longest_interval);
  limit_time(own.direct_timeout, "members->direct_timeout", longest_interval);
  limit_time(own.probe_timeout, "members->probe_timeout", longest_interval);
  limit_time(own.suspicion_min, "members->suspicion_min", longest_interval);
  limit_time(own.retry_min, "members->retry_min", longest_interval);
  limit_time(own.retry_max, "members->retry_max", longest_interval);
  limit_time(own.max_timer_delay, "members->max_timer_delay", for_ever);
  limit_time(own.forget_after, "members->forget_after", for_ever);
  limit_time(own.fold_interval, "members->fold_interval", for_ever);
  limit_time(own.report_after, "members->report_after", for_ever);
  limit_time(own.leave_timeout, "members->leave_timeout", for_ever);
  limit_time(own.leave_limit, "members->leave_limit", for_ever);
}

}  // namespace

options options::lan() {
  options all;
  all.members.emplace();
  return all;
}

options options::wan() {
  using namespace std::chrono_literals;
  options all = lan();
  all.round_min = 50ms;
  all.first_rtt = 300ms;
  all.max_wait = 2s;
  all.hello_min = 500ms;
  all.members->probe_interval = 3s;
  all.members->direct_timeout = 1s;
  all.members->probe_timeout = 3s;
  all.members->suspicion_min = 3s;
  all.members->report_after = 15s;
  all.members->leave_timeout = 15s;
  return all;
}

options with_current_names(options all) {
  if (all.members) check_profile(*all.members);
  all.silence.move_to(all.hello_after);
  all.demotion.move_to(all.demotion_time);
  all.audit.move_to(all.audit_interval);
  all.unopened_bytes.move_to(all.set_aside_bytes);
  all.keep_removals = keep_removals_of(all);
  limit_times(all);
  if (!all.members) return all;
  membership::options& own = *all.members;
  own.strangers.move_to(own.random_probe_every);
  own.late.move_to(own.max_timer_delay);
  own.retry.move_to(own.retry_max);
  own.forget.move_to(own.forget_after);
  own.fold.move_to(own.fold_interval);
  own.handover.move_to(own.handover_members);
  limit_times(own);
  return all;
}

}  // namespace hearsay::gossip
