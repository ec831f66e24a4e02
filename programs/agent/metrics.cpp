// SPDX-License-Identifier: BSL-1.0
#include "metrics.hpp"

#include <boost/pfr/core.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <set>
#include <string_view>
#include <type_traits>
#include <vector>

#include "output.hpp"

namespace program {
namespace {

struct metric {
  std::string_view name, help;
};

// In the order of the fields.
constexpr metric gossip_metrics[] = {
    {"frames_received", "Frames received, by kind"},
    {"frames_sent", "Frames sent, by kind"},
    {"frame_bytes_received", "Bytes of the frames received, by kind"},
    {"frame_bytes_sent", "Bytes of the frames sent, by kind"},
    {"payload_bytes_received", "Bytes of batches and copies received, with duplicates"},
    {"payload_bytes_sent", "Bytes of batches and copies sent"},
    {"batches_made", "Batches of updates that this node has made"},
    {"batch_bytes_made", "Bytes of the batches that this node has made"},
    {"batches_merged", "Batches of other nodes that were processed"},
    {"batches_repeated", "Batches that were received again"},
    {"batches_with_gaps", "Batches ignored because an earlier one was missing"},
    {"deltas_set_aside", "Deltas that could not be merged at once"},
    {"deltas_dropped", "Deltas dropped for lack of room"},
    {"batches_refused", "Batches refused because of max_origins"},
    {"rounds", "Rounds of gossip that this node has begun"},
    {"equal_digests", "Digests received with this node's version vector"},
    {"full_vectors", "Digests answered with the whole version vector"},
    {"unequal_states", "Digests with an equal version vector but other states"},
    {"offers", "Times that a peer was told to compare its objects"},
    {"transfers", "Comparisons of all objects that have ended"},
    {"collisions", "Deltas not fully merged because two replicas use one id"},
    {"frames_refused", "Frames that have failed a check"},
    {"frames_of_unknown_senders", "Frames ignored because their sender had not said hello"},
    {"frames_dropped", "Outgoing frames dropped because the outbox was full"},
    {"frames_of_unknown_kinds", "Frames ignored because only later versions know their kind"},
    {"partial_answers", "Answers that had no room for all batches of a writer"},
    {"trains", "Updates of this node that took several batches"},
    {"changes", "Times that a merge or a TTL has changed an object"},
    {"folds", "Times that one entry has replaced others in the version vector"},
    {"tickets_used", "1 if this process has continued the writer of another one"},
};
constexpr metric transport_metrics[] = {
    {"messages_sent", "Messages handed to ZeroMQ"},
    {"message_bytes_sent", "Bytes of the messages handed to ZeroMQ"},
    {"messages_received", "Messages received, including refused ones"},
    {"message_bytes_received", "Bytes of all messages received"},
    {"dropped_waiting", "Outgoing frames replaced before the connection was up"},
    {"dropped_full", "Outgoing frames for which the connection had no room"},
    {"dropped_oversized", "Outgoing frames that were too long"},
    {"dropped_endpoint", "Outgoing frames for an endpoint that is not allowed"},
    {"refused", "Frames that are damaged, or of another cluster or wire version"},
    {"multipart", "Messages dropped because they had several parts"},
    {"failed", "Received frames whose processing threw an exception"},
    {"dials", "Attempts to connect"},
    {"connects", "Attempts to connect that have succeeded"},
    {"dial_failures", "Attempts to connect that have failed"},
    {"open_failures", "Attempts for which this node could not open a socket"},
    {"disconnects", "Established connections that broke"},
    {"stalled", "Connections closed because they moved no bytes"},
    {"evicted", "Connections closed to make room for others"},
    {"dropped_events", "Events dropped because the program was too slow"},
    {"dropped_lines", "Log lines dropped because the log was too slow"},
    {"accepted", "Incoming connections"},
    {"closed", "Incoming connections that have ended"},
    {"handshakes_failed", "Incoming connections without a valid handshake"},
    {"untrusted", "Connections and frames refused because of their key"},
    {"greedy", "Connections closed because their peer took too much"},
};
static_assert(boost::pfr::tuple_size_v<hearsay::gossip::counters> == std::size(gossip_metrics));
static_assert(boost::pfr::tuple_size_v<hearsay::transport_counters> == std::size(transport_metrics));

double in_seconds(hearsay::gossip::duration time) { return std::chrono::duration<double>(time).count(); }

/// Writes the text format.
class exposition {
 public:
  /// Begins a metric, whose series follow.
  void begin(std::string_view type, const metric& which) {
    name_ = fmt::format("hearsay_{}{}", which.name, type == "counter" ? "_total" : "");
    text += fmt::format("# HELP {0} {1}.\n# TYPE {0} {2}\n", name_, which.help, type);
  }
  void add(auto value) { text += fmt::format("{} {}\n", name_, value); }
  void add(std::string_view label, std::string_view is, auto value) {
    std::string quoted;
    for (const char each : visible(is))
      quoted += each == '"' || each == '\\' ? std::string{'\\', each} : std::string{each};
    text += fmt::format("{}{{{}=\"{}\"}} {}\n", name_, label, quoted, value);
  }
  void gauge(const metric& which, auto value) {
    begin("gauge", which);
    add(value);
  }
  /// A counter for each field of a struct. An array has a series for each index but 0.
  void counters(const auto& fields, const metric* all, std::string_view label, auto label_of) {
    boost::pfr::for_each_field(fields, [&](const auto& field, std::size_t i) {
      begin("counter", all[i]);
      if constexpr (std::is_same_v<std::remove_cvref_t<decltype(field)>, std::uint64_t>) {
        add(field);
      } else {
        for (std::size_t each = 1; each < field.size(); ++each) add(label, label_of(each), field[each]);
      }
    });
  }

  std::string text;

 private:
  std::string name_;
};

void add_stats(exposition& out, const hearsay::node_stats& stats) {
  out.counters(stats.gossip, gossip_metrics, "kind",
               [](std::size_t kind) { return to_string(static_cast<hearsay::gossip::kind>(kind)); });
  out.counters(stats.transport, transport_metrics, "fault",
               [](std::size_t fault) { return to_string(static_cast<hearsay::wire::fault>(fault)); });
  out.gauge({"peers", "Peers that have said hello or are members"}, stats.peers);
  out.gauge({"objects", "Objects on this node, with those of the library"}, stats.objects);
  out.gauge({"origins", "Entries of the version vector"}, stats.origins);
  out.gauge({"log_bytes", "Size of the log of batches"}, stats.log_bytes);
  out.gauge({"log_batches", "Batches in the log"}, stats.log_batches);
  out.gauge({"transferring", "1 while this node compares its objects with a peer"}, int{stats.transferring});
  out.gauge({"detector_health", "Self-doubt of the failure detector; 0 is good"}, stats.detector_health);
  std::uint64_t behind = 0;
  for (const auto& [member, batches] : stats.unacknowledged) behind = std::max(behind, batches);
  out.gauge({"unacknowledged_batches", "Most batches of this node that a live member has not acknowledged"},
            behind);
}

void add_members(exposition& out, std::vector<hearsay::gossip::member_status> members, bool with_names) {
  using hearsay::gossip::member_status;
  out.begin("gauge", {"members", "Other members that have not left, by state"});
  for (const char* const state : {"alive", "suspect", "dead", "refused"})
    out.add("state", state, std::ranges::count(members, state, &member_status::state));
  double offset = 0;
  for (const member_status& each : members) {
    if (each.state == "alive")
      offset = std::max(
          offset, in_seconds(std::chrono::abs(each.clock_offset.value_or(hearsay::gossip::duration{0}))));
  }
  out.gauge(
      {"max_clock_offset_seconds", "Largest difference between the clocks of this node and a live member"},
      offset);
  // Devices that are switched off would hide all others.
  std::erase_if(members,
                [](const member_status& each) { return !each.lag || (each.leaf && each.state != "alive"); });
  std::ranges::stable_sort(members, std::greater(), &member_status::lag);
  out.gauge({"max_member_lag_seconds", "Age of the oldest update that some member lacks"},
            members.empty() ? 0 : in_seconds(*members.front().lag));
  if (!with_names) return;
  members.resize(std::min(members.size(), most_member_series));
  out.begin("gauge", {"member_lag_seconds", "Age of the oldest update that this member lacks"});
  for (std::set<std::string_view> named; const member_status& each : members) {
    if (named.insert(each.name).second)
      out.add("member", each.name, in_seconds(*each.lag));  // two can have one name
  }
}

void add_objects(exposition& out, const hearsay::node_status& status) {
  // Ranks in place of names, which would begin new series without end.
  out.begin("gauge", {"largest_object_bytes", "Encoded size of the largest objects, by rank"});
  for (std::size_t rank = 0; const auto& each : status.largest)
    out.add("rank", std::to_string(++rank), each.bytes);
  out.begin("gauge", {"busiest_object_bytes_per_second",
                      "Updates of the busiest objects in the last minute, by rank"});
  for (std::size_t rank = 0; const auto& each : status.busiest)
    out.add("rank", std::to_string(++rank), each.bytes_per_second);
  out.gauge({"shrunk_objects", "Objects that have lost half of their entries or more in the last hour"},
            std::ranges::count_if(status.shrunk,
                                  [](const auto& each) { return each.ago < std::chrono::hours(1); }));
  out.gauge({"objects_only_here", "Objects with updates that no live member is known to have"},
            status.objects_only_here);
}

void add_disk(exposition& out, const hearsay::disk_status& disk, const hearsay::file_status& files) {
  out.gauge({"disk_free_bytes", "Free space on the disk of the data folder"}, disk.free_bytes);
  out.gauge({"disk_size_bytes", "Size of the disk of the data folder"}, disk.total_bytes);
  out.gauge({"database_bytes", "Size of the database"}, disk.database_bytes);
  out.gauge({"unsaved_bytes", "Writes that wait for the disk"}, disk.unsaved_bytes);
  out.gauge({"files", "Files whose bytes are on this node"}, files.here);
  out.gauge({"file_bytes", "Size of the files on this node"}, files.bytes);
  out.gauge({"files_missing", "Files whose bytes have not arrived"}, files.missing);
  out.gauge({"files_only_here", "Files of which no live member has confirmed a copy"}, files.only_here);
}

}  // namespace

std::string to_prometheus(const hearsay::node_stats& stats, const hearsay::node_status& status,
                          bool with_names) {
  exposition out;
  out.begin("gauge", {"build_info", "Always 1, with the version of hearsay"});
  out.add("version", status.version, 1);
  out.gauge({"ready", "1 once this node has the data of its cluster"}, int{status.ready});
  out.begin("gauge", {"problems", "Current problems, by kind; hearsay status describes them"});
  for (std::size_t kind = 0; const std::size_t count : status.problem_counts)
    out.add("kind", explain(static_cast<hearsay::gossip::problem_kind>(kind++)).code, count);
  add_members(out, status.members, with_names);
  add_objects(out, status);
  if (status.disk) add_disk(out, *status.disk, status.files);
  add_stats(out, stats);
  return std::move(out.text);
}

}  // namespace program
