// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include <hearsay/crdt/replica_id.hpp>
#include <hearsay/sim/invariants.hpp>

namespace hearsay::sim {
namespace {

constexpr std::size_t most_vectors = 100'000;  // the most version vectors whose states are remembered

}  // namespace

invariants::invariants(cluster& all) : all_(all), before_(std::move(all.after_step)) {
  all_.after_step = [this](std::size_t i) {
    check(i);
    if (before_) before_(i);
  };
}

void invariants::fail(std::size_t i, const std::string& what) const {
  const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(all_.now()).count();
  throw violation(fmt::format("node {} of {}, at {} ms: {}", cluster::name(i), all_.size(), ms, what));
}

void invariants::check(std::size_t i) {
  const gossip::engine& engine = std::as_const(all_)[i];
  if (nodes_.size() <= i) nodes_.resize(i + 1);
  seen& node = nodes_[i];
  const replica_id id = engine.self().id();
  const gossip::storage* const disk = engine.options().storage.get();
  if (node.id != id)
    node = {.id = id, .ahead = node.ahead && disk != nullptr && disk == node.disk, .disk = disk};
  const auto chunks = engine.stats().frames_in[static_cast<std::size_t>(gossip::kind::chunk)];
  node.ahead = node.ahead || chunks > node.chunks;
  node.chunks = chunks;

  bool moved = false;
  if (engine.versions().entries().size() < node.versions.size())
    fail(i, "its version vector has lost an origin");
  for (const auto& [origin, sequence] : engine.versions().entries()) {
    std::uint64_t& known = node.versions[origin];
    if (sequence == known) continue;
    if (sequence < known)
      fail(i, fmt::format("its version vector fell from {1} to {2} for origin {0}", origin, known, sequence));
    if (origin == id) record(i, known);
    const auto& batches = batches_[origin];
    std::uint64_t train = 0;  // its first batch stands for it
    for (auto at = batches.upper_bound(known); at != batches.end() && at->first <= sequence; ++at) {
      if ((at->second.train & gossip::batch::continues) == 0) train = at->first;
      for (const auto& delta : at->second.deltas) {
        try {
          if (train != 0) check_holds(i, delta, {origin, train});
        } catch (const violation& lacks) {
          fail(i, fmt::format("its version vector has {1} for origin {0}, but batch {2} is missing: {3}",
                              origin, sequence, at->first, lacks.what()));
        }
      }
    }
    known = sequence;
    moved = true;
  }
  if (engine.stats().collisions != 0) fail(i, "one dot was used for two events");
  if (moved) check_equal(i);
  check_limits(i);
}

// Records the contents of node i's own batches above `known`. Batches that its log no longer has are not
// checked.
void invariants::record(std::size_t i, std::uint64_t known) {
  const gossip::engine& engine = std::as_const(all_)[i];
  const replica_id id = engine.self().id();
  auto& batches = batches_[id];
  if (!batches.empty() && batches.rbegin()->first > known) {
    fail(i, fmt::format("it continues after batch {} of origin {}, which has already made batch {}", known,
                        id, batches.rbegin()->first));
  }
  std::uint64_t next = std::max(known, engine.log().floor(id)) + 1;
  for (; const bytes* made = engine.log().find(id, next); ++next) {
    batches.emplace(next, gossip::decode_batch(*made, {id, next}, engine.options().wire));
    ++counts_.batches;
  }
}

void invariants::check_holds(std::size_t i, const gossip::object_delta& delta, dot batch) {
  const gossip::object_table& objects = std::as_const(all_)[i].objects();
  const auto* const here = objects.find(delta.object);
  if (objects.gaps().of(here != nullptr ? delta.object : gossip::gaps::unlisted()).batches.contains(batch))
    return;
  if (here == nullptr) throw violation("it has no object '" + delta.object.name + "'");
  const auto& waiting = here->waiting.all();
  if (std::ranges::find(waiting, batch, &gossip::set_aside_delta::batch) != waiting.end()) return;
  std::shared_ptr<gossip::object> state = here->state;
  if (!state) {
    // This node has not opened the object, so take the type from a node that has.
    for (std::size_t j = 0; j < all_.size() && !state; ++j) {
      const auto* there = all_.alive(j) ? std::as_const(all_)[j].objects().find(delta.object) : nullptr;
      if (there != nullptr && there->state) state = there->state->blank();
    }
    if (!state) return;
  } else if (std::ranges::count(waiting, dot(), &gossip::set_aside_delta::batch) != 0) {
    // A part of a peer's copy waits for its time.
    const gossip::object::turn own = here->state->try_turn();
    if (!own) return;
    state = state->blank();
    for (cursor at; !at.end;)
      state->private_turn()->merge({own->part(at, gossip::object_state::all_at_once)}, 0);
  }
  if (state != here->state) {
    for (const auto& each : waiting) {
      for (const bytes& part : each.parts.encoded)
        state->private_turn()->merge({state->decode(part, wire::limits::none())}, 0);
    }
  }
  const gossip::object::turn locked = state->try_turn();
  if (!locked) return;  // it is merging a large delta, or the program uses it
  ++counts_.found_deltas;
  if (locked->knows(*state->decode(delta.delta, wire::limits::none()))) return;
  // A peer whose clock is ahead leaves out entries that have ended for it. `oracle` checks these.
  const std::shared_ptr<gossip::object> alone = state->blank();
  alone->private_turn()->merge({alone->decode(delta.delta, wire::limits::none())}, 0);
  if (alone->private_turn()->next_deadline() == deadline())
    throw violation("a delta of '" + delta.object.name + "' is not in the state");
}

void invariants::check_equal(std::size_t i) {
  const gossip::engine& engine = std::as_const(all_)[i];
  if (engine.pending() || engine.transferring() || engine.objects().waits_for_time()) return;
  const auto states = engine.hash();
  if (!states) return;
  if (states_.size() > most_vectors) states_.clear();
  const equal_state now{*states, i, nodes_[i].ahead};
  const auto [at, is_first] =
      states_.try_emplace(engine.versions().hash() + engine.hash_from().milliseconds(), now);
  if (is_first) return;
  const auto before = at->second;
  if (before.ahead && !now.ahead) at->second = now;
  if (before.states == now.states) {
    ++counts_.equals;
  } else if (before.ahead || now.ahead) {
    ++counts_.ahead;
  } else {
    fail(i, fmt::format("its version vector equals that of {}, but its states differ",
                        cluster::name(before.node)));
  }
}

void invariants::check_limits(std::size_t i) const {
  const gossip::engine& engine = std::as_const(all_)[i];
  const auto& limits = engine.options();
  const auto within = [&](const char* what, std::size_t size, std::size_t most) {
    if (size > most) fail(i, fmt::format("{}: {}, above the limit of {}", what, size, most));
  };
  within("log_bytes", engine.log().size_bytes(), limits.log_bytes);
  within("max_objects", (engine.objects().size() + 1) / 2,
         limits.max_objects);  // and as many of the program
  within("max_origins", engine.versions().entries().size(), limits.max_origins);
  within("max_peers", engine.peers().all().size(), limits.max_peers + limits.seeds.size());
  // A node keeps all deltas from its storage.
  if (!limits.storage) within("set_aside_bytes", engine.objects().set_aside_bytes(), limits.set_aside_bytes);
}

}  // namespace hearsay::sim
