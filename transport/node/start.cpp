// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <stdexcept>

#include "transport/node/runner.hpp"
#include "transport/zmq/endpoint.hpp"
#include "transport/zmq/sockets.hpp"

namespace hearsay {
namespace transport {
namespace {

parsed_endpoint parse_option(std::string_view option, std::string_view text, purpose what, reach allowed) {
  try {
    return parse_endpoint(text, what, allowed);
  } catch (const std::invalid_argument& error) {
    throw std::invalid_argument(fmt::format("node_options::{}: {}", option, error.what()));
  }
}

void require(bool holds, std::string_view rule) {
  if (!holds) throw std::invalid_argument(fmt::format("node_options: {}", rule));
}

// Two options that mean the same: takes the one that is set.
void unite(std::string& own, const std::string& other, std::string_view own_name, std::string_view other_name,
           std::string_view unset = {}) {
  if (other == unset) return;
  require(own == unset || own == other, fmt::format("{} is '{}', but {} is '{}': set only the first of them",
                                                    own_name, own, other_name, other));
  own = other;
}

// Some options exist for the node and for its engine. Both take effect.
void unite_with_engine(node_options& o) {
  gossip::options& g = o.gossip;
  unite(o.cluster, g.cluster, "cluster", "gossip.cluster", gossip::options().cluster);
  unite(o.advertise, g.endpoint, "advertise", "gossip.endpoint");
  if (g.members) unite(o.name, g.members->name, "name", "gossip.members->name");
  if (!o.name.empty()) g.members->name = o.name;
  o.seeds.insert(o.seeds.end(), g.seeds.begin(), g.seeds.end());
  require(o.data_dir.empty() || !g.storage, "data_dir and gossip.storage are both set: choose one of them");
  require(!o.key || !g.make_id,
          "key and gossip.make_id are both set, but ids come from the key: remove make_id");
}

void check(const node_options& o) {
  constexpr auto longest = std::chrono::hours(24);
  const gossip::options& g = o.gossip;
  require(o.max_connections >= 1 && o.max_connections <= 16'384, "max_connections must be from 1 to 16384");
  require(o.send_queue >= 1 && o.receive_queue >= 1, "send_queue and receive_queue must be at least 1");
  require(o.socket_buffer >= 4096, "socket_buffer must be at least 4096");
  require(o.backoff_min > o.backoff_min.zero() && o.backoff_min <= o.backoff_max && o.backoff_max <= longest,
          "backoff_min must be above 0 and at most backoff_max, and backoff_max at most a day");
  for (const auto time : {o.connect_timeout, o.handshake_timeout, o.stall_timeout}) {
    require(time >= std::chrono::milliseconds(1) && time <= longest,
            "connect_timeout, handshake_timeout and stall_timeout must be from 1 ms to a day");
  }
  require(o.stop_timeout >= o.stop_timeout.zero() && o.stop_timeout <= longest,
          "stop_timeout must be from 0 to a day");
  require(o.callback_queue >= 1, "callback_queue must be at least 1");
  require(!o.keep_writer || !o.data_dir.empty(), "keep_writer needs data_dir, where the node keeps its id");
  require(o.time != nullptr, "time must not be empty");
  require(g.wire.frame_bytes >= 4096, "gossip.wire.frame_bytes must be at least 4096");
  require(2 * g.flush_bytes <= g.wire.frame_bytes && 2 * g.chunk_bytes <= g.wire.frame_bytes,
          "gossip.flush_bytes and gossip.chunk_bytes must be at most half of gossip.wire.frame_bytes");
}

}  // namespace
}  // namespace transport

std::shared_ptr<transport::runner> detail::start_node(node_options options) {
  using namespace transport;
  options.pool.move_to(options.max_connections);
  options.farewell.move_to(options.stop_timeout);
  options.gossip = with_current_names(std::move(options.gossip));
  unite_with_engine(options);
  check_library();
  check(options);
  require(!options.key || !options.allow_insecure_network,
          "node_options::allow_insecure_network has no effect with node_options::key");
  require(options.key || options.trusted.empty(),
          "node_options::trusted has no effect without node_options::key");
  require(!options.cluster_key || (options.key && options.trusted.empty()),
          "node_options::cluster_key needs node_options::key, and replaces node_options::trusted");
  const reach allowed = reach_of(options);
  const parsed_endpoint listen = parse_option("listen", options.listen, purpose::bind, allowed);
  require(!listen.any_address || !options.advertise.empty(),
          "listen stands for all addresses of this machine: set node_options::advertise to the one that "
          "other nodes reach");
  options.listen = listen.text;
  if (!options.advertise.empty()) {
    if (options.key) options.advertise += '/' + options.key->id().text();
    options.advertise = parse_option("advertise", options.advertise, purpose::connect, allowed).text;
  }
  for (std::string& seed : options.seeds) seed = parse_option("seeds", seed, purpose::connect, allowed).text;
  // A child process has no threads that could be stopped, and must not touch the parent's sockets and disk.
  const std::shared_ptr<runner> started(new runner(std::move(options)),
                                        [here = process_mark()](runner* ended) {
                                          if (!here.inherited()) delete ended;
                                        });
  started->start();
  return started;
}

}  // namespace hearsay
