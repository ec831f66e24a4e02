// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/stamp_check.hpp"

#include <fmt/format.h>

#include <chrono>
#include <vector>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {
namespace {

constexpr std::int64_t longest_wait_ms = 10'000;  // until a stamp is tried again: the clock may be corrected

// Returns by how many milliseconds a stamp is too far in the future, or 0. If the wall clock was set back,
// stamps that follow on those accepted before are accepted, too.
std::int64_t too_early(timestamp stamp, clock& time, timestamp accepted, duration lead) {
  const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(lead).count();
  const auto by = [&] {
    const std::uint64_t most = std::max(time.wall() + static_cast<std::uint64_t>(ms),
                                        std::max(time.last(), accepted).milliseconds() + 1'000);
    return stamp.milliseconds() <= most ? 0 : static_cast<std::int64_t>(stamp.milliseconds() - most);
  };
  if (by() > 0) time.confirm(stamp);  // this node's own clock may have been corrected just now
  return by();
}

}  // namespace

// The storage gets the last stamp with each batch, so the next keeper knows it, too.
void stamp_check::read_clock() {
  if (!shares_clock_) return;
  clock& time = with_.identity.time();
  if (!time.is_future(time.last())) return time.witness(timestamp::from_milliseconds(time.wall()));
  const auto lead = static_cast<std::uint64_t>(with_.options.max_clock_lead / std::chrono::milliseconds(1));
  accept(timestamp::from_milliseconds(time.last().milliseconds() + lead));
}

void stamp_check::on_unread_delta() {
  if (!role_rules(with_.options).tells_accepted_stamps) return;
  clock& time = with_.identity.time();
  time.witness(timestamp::from_milliseconds(time.wall() + wall_clock::tolerance));
}

std::optional<refusal> stamp_check::check(const object& type, delta_parts& delta, replica_id writer,
                                          bool merged_before, instant now) {
  read_clock();
  const auto latest = [&](timestamp any_value::*which) {
    timestamp found;
    for (const auto& each : delta.decoded) found = std::max(found, *each.*which);
    return found;
  };
  const auto lead_of = [&](timestamp stamp) {
    return merged_before ? 0
                         : too_early(stamp, with_.identity.time(), accepted_, with_.options.max_clock_lead);
  };
  std::optional<refusal> waits;
  if (const auto lead = lead_of(latest(&any_value::newest)); lead > 0) {
    if (writer != replica_id{}) clock_leads_[writer] = static_cast<std::uint64_t>(lead);
    // Only stamps that decide have to wait. A causal type would lose the old value, and lack the new one.
    const timestamp deciding = latest(&any_value::deciding);
    if (const auto early = lead_of(deciding); early > 0) {
      waits =
          refusal{obstacle::future,
                  fmt::format("an update is stamped {} ms too far in the future and has to wait", early),
                  now + std::chrono::milliseconds(std::min(early, longest_wait_ms)), std::vector<bytes>()};
      const std::uint64_t limit = deciding.milliseconds() - static_cast<std::uint64_t>(early);
      for (const auto& each : delta.decoded) {
        if (each->deciding.milliseconds() > limit) waits->rest->push_back(type.take_later(*each, limit));
      }
    }
  }
  // A stamp from the future does not take the clock there.
  const timestamp newest = latest(&any_value::newest), deciding = latest(&any_value::deciding);
  if (!with_.identity.time().is_future(newest)) {
    with_.identity.time().witness(newest);
  } else {
    with_.identity.time().is_future(deciding) ? accept(deciding) : with_.identity.time().witness(deciding);
  }
  return waits;
}

void report_corrected_clock(event_list& events, timestamp last, std::uint64_t wall) {
  const std::uint64_t ahead = last.milliseconds() - wall, minutes = last.milliseconds() / 60'000;
  // fmt's own format for times needs locales, which would add 4 % to the module for browsers.
  const std::chrono::year_month_day day{
      std::chrono::sys_days(std::chrono::days(static_cast<int>(minutes / 60 / 24)))};
  events.add(
      event_kind::clock_corrected, {}, {},
      fmt::format("this node's clock was {} minutes ahead, and is right again. Peers accept the updates "
                  "that it made meanwhile at {}-{:02}-{:02} {:02}:{:02} UTC at the latest, and no earlier "
                  "those that it "
                  "makes to the same keys",
                  ahead / 60'000, int(day.year()), unsigned(day.month()), unsigned(day.day()),
                  minutes / 60 % 24, minutes % 60));
}

}  // namespace hearsay::gossip
