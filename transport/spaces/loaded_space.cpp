// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/loaded_space.hpp"

namespace hearsay::spaces {
namespace {

constexpr std::uint64_t object_bytes = 2048, name_bytes = 450;  // of an open object and any other, if empty

gossip::options with_storage(gossip::options all, std::shared_ptr<gossip::storage> storage) {
  all.storage = std::move(storage);
  return all;
}

}  // namespace

gossip::options engine_options(const server_options& of) {
  gossip::options made{.endpoint = "server"};
  made.role = gossip::role::server;
  made.make_object = of.make_object;
  made.reuse_writers = of.reuse_writers;
  made.checkpoint_bytes = 16 << 10;  // with the default, a small list would take megabytes
  made.log_bytes = 1 << 20;          // only the clients that are connected get batches
  made.answer_rate = 16 << 20;
  made.max_peers = made.outbox_frames = 4 * of.limits.space_channels + 1024;
  return made;
}

loaded_space::loaded_space(const std::string& name, const server_options& options, store& disk,
                           std::uint64_t seed, instant now)
    : storage_(std::make_shared<space_storage>(disk, name)),
      engine_(with_storage(engine_options(options), storage_),
              replica(replica_id{seed | 1}, clock(options.time)), seed, now),
      size_(engine_, *storage_, now) {
  weigh_if_due();
}

// That visits all entries, so it waits until the space has changed by an eighth.
void loaded_space::weigh_if_due() {
  const std::uint64_t shrunk = weighed_size_ - std::min(weighed_size_, size_bound());
  if (engine_.growth() - weighed_growth_ + shrunk <= weighed_size_ / 8 + 512) return;
  const auto& all = engine_.objects().all();
  if (std::ranges::any_of(all, [](const auto& each) { return each.second.merging; })) return;
  weight_ = size_bound();  // an object does not count the characters of its strings
  for (const auto& [key, each] : all) {
    const gossip::object::turn locked = each.state ? each.state->try_turn() : nullptr;
    weight_ += locked ? object_bytes + locked->memory() : name_bytes;
  }
  weighed_size_ = size_bound();
  weighed_growth_ = engine_.growth();
}

std::uint64_t loaded_space::memory() const {
  const std::uint64_t ratio = weighed_size_ == 0 ? usual_ratio : weight_ / weighed_size_ + 1;
  return engine_bytes + weight_ + ratio * (engine_.growth() - weighed_growth_) + engine_.log().size_bytes();
}

std::optional<std::uint64_t> loaded_space::step(const std::optional<size_limit::writer>& by,
                                                const std::function<void()>& work, instant now) {
  const std::optional<std::uint64_t> refused = size_.step(by, work, now);
  if (!refused) weigh_if_due();
  return refused;
}

std::optional<fingerprint> loaded_space::content() const {
  if (!engine_.objects().incomplete().empty() || engine_.is_damaged()) return std::nullopt;
  return fingerprint{engine_.versions().hash(), engine_.hash()};
}

}  // namespace hearsay::spaces
