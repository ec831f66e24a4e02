// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/peer_search.hpp"

#include <algorithm>
#include <cstddef>

#include "transport/gossip/roles/rules.hpp"

namespace hearsay::gossip {
namespace {

constexpr unsigned search_after = 4;  // contacts without any frame until hellos are sent
constexpr unsigned alone_after = 7;   // contacts without any frame until most peers are assumed to be gone
constexpr std::size_t sample_size = 12, hellos_at_once = 64;
constexpr std::size_t few_peers = 32;  // rounds soon try all of them

}  // namespace

bool peer_search::active() const { return silent_contacts_ >= search_after || !sample_.empty(); }

void peer_search::on_frame() {
  if (silent_contacts_ < alone_after) silent_contacts_ = 0;
}

bool peer_search::on_hello(replica_id peer) {
  if (silent_contacts_ + 1 < alone_after) return false;
  with_.peers.prefer(peer);
  return true;
}

void peer_search::on_silence(bool lacked, instant now) {
  if (!role_rules(with_.options).searches_peers) return;
  if (silent_contacts_ < search_after) ++silent_contacts_;
  if (!lacked || active() || with_.peers.known() < few_peers) return;
  // This peer is probably gone. If many are, the survivors still send frames, but rounds would miss most of
  // them. A sample shows that.
  while (sample_.size() < sample_size) {
    const peer* const next = greet_any(now);
    if (next == nullptr) break;
    sample_.push_back(next->id);
  }
  // A new connection takes some round trips.
  if (!sample_.empty()) count_at_ = now + 3 * with_.peers.wait_for(*with_.peers.find(sample_.front()));
}

// Each contact sends hellos to more peers until a frame arrives. If the first few peers are silent, too, or
// most of a sample, all peers get a hello. The rounds then know which peers are left.
void peer_search::on_contact(instant now) {
  if (!sample_.empty() && count_at_ <= now) {
    const auto answers = std::ranges::count_if(sample_, [this](replica_id each) {
      const peer* const remote = with_.peers.find(each);
      return remote != nullptr && remote->unanswered == 0;
    });
    if (3 * static_cast<std::size_t>(answers) < sample_.size() && silent_contacts_ < alone_after) call_all();
    sample_.clear();
  }
  if (silent_contacts_ >= alone_after) return greet_more(now);
  if (silent_contacts_ < search_after) return;
  for (unsigned left = 1u << 2 * (silent_contacts_++ - search_after); left > 0; --left) {
    if (greet_any(now) == nullptr) return void(silent_contacts_ = 0);
  }
  if (silent_contacts_ == alone_after) call_all();
}

void peer_search::call_all() {
  silent_contacts_ = alone_after;
  for (const auto& [endpoint, each] : with_.peers.all()) {
    if (each.id != replica_id{} && each.unanswered == 0) to_greet_.push_back(each.id);
  }
}

// The search ends one contact after the last hello, when the answers are here.
void peer_search::greet_more(instant now) {
  if (to_greet_.empty()) silent_contacts_ = 0;
  for (std::size_t left = hellos_at_once; left > 0 && !to_greet_.empty(); --left, to_greet_.pop_back()) {
    if (peer* const remote = with_.peers.find(to_greet_.back())) greet(*remote, now);
  }
}

// Returns null if every peer has an unanswered hello already.
const peer* peer_search::greet_any(instant now) {
  peer* const remote = with_.peers.draw(with_.random, with_.versions.hash(), now);
  if (remote == nullptr || remote->unanswered != 0) return nullptr;
  greet(*remote, now);
  return remote;
}

void peer_search::greet(peer& remote, instant now) {
  with_.peers.hello_sent(remote, with_.random, now);
  with_.out.send(remote.endpoint, hello{with_.options.endpoint, false});
}

}  // namespace hearsay::gossip
