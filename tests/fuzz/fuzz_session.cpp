// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <cstdint>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/sim.hpp>

#include "tests/fuzz/fuzz.hpp"

namespace {

using namespace hearsay;
using namespace std::chrono_literals;
using fuzz::require;
using gossip::kind;

constexpr std::size_t correct_nodes = 2;  // the node after them also sends whatever the input says

/// Gives a body the checksums of its contents, which no fuzzer can guess. Chunks answer `asked`, the last
/// fetch that the faulty node got.
bytes completed(kind which, fuzz::input in, const gossip::fetch& asked) {
  try {
    if (which == kind::exchange) {
      auto body = wire::decode<gossip::exchange>(in);
      for (gossip::origin_run& run : body.runs) {
        for (std::uint64_t sequence = run.first; bytes & each : run.batches)
          each = gossip::encode_batch(wire::decode<gossip::batch>(each), {run.origin, sequence++});
      }
      return wire::encode(body);
    }
    if (which == kind::chunk) {
      auto body = wire::decode<gossip::chunk>(in);
      body.number = asked.number;
      body.check = checksum(body);
      return wire::encode(body);
    }
  } catch (const decode_error&) {  // it is sent as it is
  }
  return {in.begin(), in.end()};
}

class session {
 public:
  explicit session(fuzz::input in) : in_(in) {
    gossip::options options{.seeds = {"n0", "n1", "n2"}, .chunk_bytes = 100, .log_bytes = 4'000};
    options.set_aside_bytes = 1'000, options.max_objects = 8, options.max_origins = 16, options.max_peers = 8;
    options.members.emplace().max_peers = 8;
    options.make_id = [hash = wire::hash(in)](std::uint64_t random) { return replica_id{random ^ hash}; };
    for (std::size_t i = 0; i <= correct_nodes; ++i) all_.add(options);
    all_.after_step = [this](std::size_t i) { check(i); };
    all_.on_frame = [this](std::size_t, std::size_t to, const bytes& frame) {
      if (sent_.size() < 256) sent_.push_back(frame);
      if (to == correct_nodes && frame[3] == std::byte{static_cast<std::uint8_t>(kind::fetch)})
        asked_ = wire::decode<gossip::fetch>(wire::open(frame, cluster_).first.body);
    };
    all_.run_for(100ms);
  }

  /// An event begins with two bytes: what happens, and at which node or with which value.
  void run() {
    while (!in_.empty()) {
      constexpr std::uint8_t count = gossip::kinds + 6;  // after all kinds of frames
      const auto what = static_cast<std::uint8_t>(next() % (count + 1));
      const std::uint8_t value = next();
      const std::size_t i = value % correct_nodes;
      if (what == 0) {
        value % 2 == 0 ? all_.heal() : all_.cut({0});
      } else if (const auto sort = static_cast<std::uint8_t>(what < 20 ? what : what - 6);
                 what < 14 || (what >= 20 && what < count)) {
        const replica_id sender = value < 128 ? all_[correct_nodes].self().id() : replica_id{value};
        const bytes body = completed(static_cast<kind>(sort), take(next()), asked_);
        all_[i].receive(wire::seal(sort, cluster_, sender, body), all_.now());
      } else if (what == count) {
        update<g_counter>(i, "visits", [&](auto& x, auto& me) { return x.increment(me, value); });
      } else if (what == 14) {
        const std::string tag(value, 'x');
        update<or_set<std::string>>(i, "tags", [&](auto& x, auto& me) { return x.add(me, tag); });
      } else if (what == 15) {
        update<lww_map<std::string, int>>(i, "marks",
                                          [&](auto& x, auto& me) { return x.put(me, "", value); });
      } else if (what == 16) {
        all_[i].erase(value < 128 ? "visits" : "tags", all_.now());
      } else if (what == 17) {
        if (!sent_.empty()) all_[i].receive(sent_[value % sent_.size()], all_.now());
      } else if (what == 18) {
        all_.run_for(1ms * (1 << value % 14));
      } else {  // all nodes are suspended for up to 18 hours
        for (std::size_t each = 0; each < all_.size(); ++each) all_.pause(each);
        all_.run_for(1s * (1 << value % 17));
        for (std::size_t each = 0; each < all_.size(); ++each) all_.resume(each);
      }
      all_.run_for(1ms);  // frames arrive
      all_[i].health(all_.now()), all_[i].members(), all_[i].unacknowledged(), all_[i].take_events();
    }
  }

  /// Later updates must arrive. There is no protection against a member that forges the batches or versions
  /// of other nodes ("Members with bugs" in docs/internals/gossip.md). So the correct nodes first take new
  /// ids, which the input cannot contain. The updates of new ids have to wait if there are too many origins.
  void converge() {
    all_.heal();
    all_.crash(correct_nodes);
    for (std::size_t i = 0; i < correct_nodes; ++i) {
      if (all_[i].versions().entries().size() + correct_nodes > all_[i].options().max_origins) return;
      all_[i].renew_identity(all_.now());
    }
    const std::string name = std::to_string(all_[0].self().id().value);  // nobody has erased it
    for (std::size_t i = 0; i < correct_nodes; ++i)
      update<g_counter>(i, name, [](auto& x, auto& me) { return x.increment(me); });
    const auto has_all = [&](std::size_t i) {
      return all_[i].open<g_counter>(name)->read([](auto& x) { return x.value(); }) == correct_nodes;
    };
    require(all_.run_until(all_.now() + 5min, [&] { return has_all(0) && has_all(1); }),
            "later updates reach the other node");
  }

 private:
  std::uint8_t next() { return in_.empty() ? 0 : std::to_integer<std::uint8_t>(take(1)[0]); }
  fuzz::input take(std::size_t size) {
    const fuzz::input taken = in_.first(std::min(size, in_.size()));
    in_ = in_.subspan(taken.size());
    return taken;
  }

  template <class T>
  void update(std::size_t i, const std::string& name, auto change) {
    try {
      all_[i].update(all_[i].open<T>(name, all_.now()), change, all_.now());
    } catch (const std::overflow_error&) {  // the faulty node has used up the numbers
    }
  }

  void check(std::size_t i) {
    steps_ = all_.now() == last_step_ ? steps_ + 1 : 0;
    last_step_ = all_.now();
    require(steps_ < 1'000, "nodes that have done their work wait");
    const gossip::engine& one = all_[i];
    const gossip::options& most = one.options();
    ids_[i].insert(one.self().id());  // they always have room
    require(one.versions().entries().size() <= most.max_origins + ids_[i].size(), "max_origins");
    require(one.peers().all().size() <= most.max_peers + most.seeds.size() + most.members->max_peers,
            "max_peers");
    require(one.objects().all().size() <= 2 * most.max_objects, "max_objects");
    require(one.objects().set_aside_bytes() <= most.set_aside_bytes, "set_aside_bytes");
    require(one.log().size_bytes() <= most.log_bytes, "log_bytes");
  }

  fuzz::input in_;
  sim::cluster all_{1};
  std::uint32_t cluster_ = wire::cluster_tag(gossip::options().cluster);
  std::vector<bytes> sent_;  // frames that arrived, to be repeated
  gossip::fetch asked_;
  std::set<replica_id> ids_[correct_nodes + 1];
  gossip::instant last_step_{0};
  int steps_ = 0;  // since the time advanced
};

}  // namespace

/// Two correct nodes and a member with a bug.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  session all(std::as_bytes(std::span(data, size)));
  all.run();
  all.converge();
  return 0;
}
