// SPDX-License-Identifier: BSL-1.0
#include <fmt/chrono.h>
#include <fmt/format.h>

#include <stdexcept>

#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {
namespace {

duration keep_removals_of(const options& all) {
  const duration own = all.keep_removals, other = all.members ? all.members->keep_removals : duration{0};
  const auto seconds = [](duration time) { return std::chrono::duration_cast<std::chrono::seconds>(time); };
  if (own != duration{0} && other != duration{0} && own != other) {
    throw std::invalid_argument(fmt::format(
        "the option keep_removals is {}, but members->keep_removals is {}: set only the first of them",
        seconds(own), seconds(other)));
  }
  const duration kept = own != duration{0} ? own : other;
  if (kept < duration{0}) {
    throw std::invalid_argument(
        fmt::format("the option keep_removals is {}: set it to the longest absence of a node, or to 0 if "
                    "there is no limit",
                    seconds(kept)));
  }
  return kept;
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
  all.silence.move_to(all.hello_after);
  all.demotion.move_to(all.demotion_time);
  all.audit.move_to(all.audit_interval);
  all.unopened_bytes.move_to(all.set_aside_bytes);
  all.keep_removals = keep_removals_of(all);
  if (!all.members) return all;
  membership::options& own = *all.members;
  own.strangers.move_to(own.random_probe_every);
  own.late.move_to(own.max_timer_delay);
  own.retry.move_to(own.retry_max);
  own.forget.move_to(own.forget_after);
  own.fold.move_to(own.fold_interval);
  own.handover.move_to(own.handover_members);
  return all;
}

}  // namespace hearsay::gossip
