// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <utility>

#include <hearsay/gossip/detail/identity.hpp>
#include <hearsay/gossip/detail/peers/peers.hpp>
#include <hearsay/gossip/detail/peers/presence_table.hpp>
#include <hearsay/gossip/engine.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/options.hpp>

#include "transport/gossip/comparison/answers.hpp"
#include "transport/gossip/comparison/comparison.hpp"
#include "transport/gossip/delivery/delivery.hpp"
#include "transport/gossip/delivery/group.hpp"
#include "transport/gossip/delivery/inquiries.hpp"
#include "transport/gossip/fold_policy.hpp"
#include "transport/gossip/id_changes.hpp"
#include "transport/gossip/ledger/origins.hpp"
#include "transport/gossip/peers/contacts.hpp"
#include "transport/gossip/peers/fragments.hpp"
#include "transport/gossip/peers/outbox.hpp"
#include "transport/gossip/peers/seed_list.hpp"
#include "transport/gossip/rounds/catching_up.hpp"
#include "transport/gossip/rounds/rounds.hpp"
#include "transport/gossip/status/accepted_stamps.hpp"
#include "transport/gossip/status/clock_watch.hpp"
#include "transport/gossip/status/limit_watch.hpp"
#include "transport/gossip/status/survey.hpp"

namespace hearsay::gossip {

/// Checks each frame that arrives, and passes its body to the part that it concerns.
///
/// > A frame that cannot be decoded is counted and reported, and no `decode_error` reaches the caller.
/// > The frames of a reader reach only the functions that answer requests; see `serve_reader`.
class dispatcher {
 public:
  struct needs {
    const gossip::options& options;
    counters& stats;
    event_list& events;
    const gossip::identity& identity;
    gossip::origins& origins;
    peer_table& peers;
    outbox& out;
    gossip::fragments& fragments;
    seed_list& seeds;
    presence_table& presences;
    gossip::contacts& contacts;
    const gossip::standings& standings;
    gossip::answers& answers;
    gossip::comparison& comparison;
    const gossip::joining& joining;
    gossip::catching_up& catching_up;
    dead_entries& dead;
    fold_gossip& folds;
    gossip::rounds& rounds;
    ticket_exchange& tickets;
    gossip::succession& succession;
    const std::unique_ptr<gossip::group>& group;
    gossip::inquiries& inquiries;
    gossip::ending& ending;
    gossip::delivery& delivery;
    clock_watch& clocks;
    accepted_stamps& accepted;
    id_changes& ids;
    fold_policy& policy;
    limit_watch& limits;
    gossip::survey& survey;
  };

  explicit dispatcher(const needs& with) : with_(with) {}

  /// See `engine::receive`.
  wire::fault receive(std::span<const std::byte> frame, instant now, const std::optional<verified_peer>& from,
                      arrival how);
  /// See `engine::attach`.
  const peer& attach(const std::string& endpoint, replica_id id, role as, instant now);
  /// See `engine::on_files`.
  void on_files(std::function<void(replica_id from, engine::file_message)> take) {
    take_file_ = std::move(take);
  }

 private:
  struct early_exchange {  // waits for the confirmation of its sender; see `delivery::awaits_eras`
    exchange body;
    instant until;
  };

  void dispatch(const wire::frame& frame, instant now);
  void serve_reader(peer& from, const wire::frame& frame, instant now);
  void note_arrival(replica_id sender, arrival how, instant now);
  void come_back(instant now);
  void on_hello(replica_id sender, const hello& body, instant now);
  void welcome(const peer& remote, instant now);
  void on_presence(peer& from, presence body, bool frees_places, instant now);
  void on_digest(peer& from, const digest& body, instant now);
  void on_fetch(peer& from, fetch body, instant now);
  void note_answer(const peer& from, instant now);
  void on_offer(peer& from, const offer& body, instant now);
  void keep_early(replica_id sender, exchange body, instant now);
  void on_confirmation(replica_id sender, const confirmation& body, instant now);
  void on_update(replica_id sender, peer* from, update body, instant now);
  void on_exchange(peer& from, exchange body, instant now);
  void on_fragment(peer& from, fragment body, instant now);
  void on_next(peer& from, next_fragment body, instant now);

  const needs with_;
  std::function<void(replica_id, engine::file_message)> take_file_;
  std::map<replica_id, early_exchange> early_;  // by their senders
  instant next_other_cluster_{0};               // earliest next report of another cluster
  instant next_other_version_{0};               // earliest next report of another wire version
};

}  // namespace hearsay::gossip
