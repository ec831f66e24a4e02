// SPDX-License-Identifier: BSL-1.0
#include "transport/node/checked_options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <utility>
#include <vector>

#include "transport/discovery/own_address.hpp"
#include "transport/discovery/seed_sources.hpp"
#include "transport/keys/secret.hpp"
#include "transport/node/uplink.hpp"
#include "transport/system/phrases.hpp"
#include "transport/zmq/endpoint.hpp"
#include "transport/zmq/sockets.hpp"

namespace hearsay::transport {
namespace {

// Calls `parse`, and names the option in what it throws.
auto parse_option(const std::string& option, const auto& parse) {
  try {
    return parse();
  } catch (const detail::wording& why) {
    throw detail::worded<option_error>(phrase::about_value(option) + why, option);
  } catch (const std::invalid_argument& error) {
    throw detail::worded<option_error>(phrase::about_value(option) + error.what(), option);
  }
}

void require(std::string_view option, bool holds, const detail::wording& rule) {
  if (!holds) throw detail::worded<option_error>(phrase::about_options() + rule, option);
}

// Two options that mean the same: takes the one that is set.
void unite(std::string& own, const std::string& other, std::string_view own_name, std::string_view other_name,
           std::string_view unset = {}) {
  if (other == unset) return;
  require(other_name, own == unset || own == other,
          fmt::format("{} is '{}', but {} is '{}': set only the first of them", own_name, own, other_name,
                      other));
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
  require("gossip.storage", o.data_dir.empty() || !g.storage,
          "data_dir and gossip.storage are both set: choose one of them");
  require("gossip.make_id", !o.key || !g.make_id,
          "key and gossip.make_id are both set, but ids come from the key: remove make_id");
}

// All nodes with one secret have the same key pair. CURVE needs the key of the other side before it connects,
// and a name with many addresses cannot carry a key for each.
void apply_secret(node_options& o) {
  if (o.secret.empty()) return;
  require("secret", !o.key && o.trusted.empty() && !o.cluster_key && !o.allow_insecure_network,
          phrase::option("secret") +
              " replaces key, trusted, cluster_key and allow_insecure_network: set only the "
              "secret");
  const std::vector<key_pair> all = parse_option("secret", [&] { return keys_in_secret(o.secret); });
  o.key = all.front();
  for (const key_pair& each : all) o.trusted.insert(each.id());
}

void check_endpoints(node_options& o) {
  const reach allowed = reach_of(o);
  o.listen = parse_option("listen", [&] { return parse_endpoint(o.listen, purpose::bind, allowed); }).text;
  if (!o.advertise.empty() && o.advertise != no_address) {
    const auto where =
        parse_option("advertise", [&] { return parse_endpoint(o.advertise, purpose::resolve, allowed); });
    require("advertise", !where.key,
            phrase::option("advertise") + " must not name a key: this node has its own");
    o.advertise = where.text;
  }
  for (std::string& seed : o.seeds) seed = parse_option("seeds", [&] { return check_seed(seed, o); });
  const auto is_tcp = [](const std::string& each) { return each.starts_with("tcp:") || each == lan_seed; };
  require("seeds", o.advertise != no_address || std::ranges::all_of(o.seeds, is_tcp),
          phrase::option("advertise") +
              " is none, but only tcp connections carry frames back: use seeds with tcp://");
}

// Any other peer could pass data on without a token.
void apply_server(node_options& o) {
  if (!o.server) return;
  const auto refuse = [](bool given, const std::string& option) {
    require(option, !given,
            phrase::option("server") + " does not go together with " + phrase::option(option) +
                ": a client has no other peers. Remove it");
  };
  const node_options unset;
  refuse(!o.seeds.empty() || !o.gossip.seeds.empty(), "seeds");
  refuse(!o.name.empty() || o.gossip.members, "name");
  refuse(!o.secret.empty() || o.key, "secret");
  refuse(o.listen != unset.listen, "listen");
  refuse(!o.advertise.empty() || !o.gossip.endpoint.empty(), "advertise");
  refuse(o.cluster != unset.cluster || o.gossip.cluster != unset.cluster, "cluster");
  require("gossip.wire",
          o.gossip.wire == unset.gossip.wire && o.gossip.update_bytes == unset.gossip.update_bytes,
          "a server has the default gossip.wire and gossip.update_bytes, so its clients need them, too");
  o.advertise = no_address;
  o.gossip.role = gossip::role::writer;
}

void check(const node_options& o) {
  constexpr auto longest = std::chrono::hours(24);
  const gossip::options& g = o.gossip;
  require("max_connections", o.max_connections >= 1 && o.max_connections <= 16'384,
          "max_connections must be from 1 to 16384");
  require(o.send_queue < 1 ? "send_queue" : "receive_queue", o.send_queue >= 1 && o.receive_queue >= 1,
          "send_queue and receive_queue must be at least 1");
  require("socket_buffer", o.socket_buffer >= 4096, "socket_buffer must be at least 4096");
  require(o.backoff_max > longest ? "backoff_max" : "backoff_min",
          o.backoff_min > o.backoff_min.zero() && o.backoff_min <= o.backoff_max && o.backoff_max <= longest,
          "backoff_min must be above 0 and at most backoff_max, and backoff_max at most a day");
  for (const auto& [name, time] : {std::pair{"connect_timeout", o.connect_timeout},
                                   {"handshake_timeout", o.handshake_timeout},
                                   {"stall_timeout", o.stall_timeout}}) {
    require(name, time >= std::chrono::milliseconds(1) && time <= longest,
            "connect_timeout, handshake_timeout and stall_timeout must be from 1 ms to a day");
  }
  require("stop_timeout", o.stop_timeout >= o.stop_timeout.zero(), "stop_timeout must not be negative");
  require("callback_queue", o.callback_queue >= 1, "callback_queue must be at least 1");
  require("keep_writer", !o.keep_writer || !o.data_dir.empty(),
          phrase::keep_writer_needs_folder() + ", where the node keeps its id");
  require("time", o.time != nullptr, "time must not be empty");
  require("gossip.wire.frame_bytes", g.wire.frame_bytes >= 4096,
          "gossip.wire.frame_bytes must be at least 4096");
  require(g.flush_bytes > g.chunk_bytes ? "gossip.flush_bytes" : "gossip.chunk_bytes",
          2 * g.flush_bytes <= g.wire.frame_bytes && 2 * g.chunk_bytes <= g.wire.frame_bytes,
          "gossip.flush_bytes and gossip.chunk_bytes must be at most half of gossip.wire.frame_bytes");
}

}  // namespace

node_options without_shared_dir(node_options options) {
  const detail::wording shared = phrase::option("shared_dir");
  const auto refuse = [&](bool given, const std::string& option, const detail::wording& what,
                          const detail::wording& remedy) {
    require(option, !given, shared + " does not go together with " + what + ": " + remedy);
  };
  const detail::wording use_secret = "set " + phrase::option("secret") + " instead";
  refuse(!options.data_dir.empty() || options.gossip.storage, "data_dir", phrase::option("data_dir"),
         "set only one of them");
  refuse(static_cast<bool>(options.server), "server", phrase::option("server"),
         "give each process a data_dir of its own");
  refuse(options.keep_writer, "keep_writer", phrase::option("keep_writer"),
         "keep one process running, which passes the writer ids on");
  refuse(options.key.has_value(), "key", "the key of a single node", use_secret);
  refuse(options.allow_insecure_network, "allow_insecure_network", phrase::option("allow_insecure_network"),
         use_secret);
  unite_with_engine(options);
  options.gossip.seeds.clear();
  options.gossip.endpoint.clear();
  options.farewell.move_to(options.stop_timeout);
  require("seeds", options.seeds.empty() || !options.secret.empty(),
          shared + " with " + phrase::option("seeds") + " needs " + phrase::option("secret") +
              ", the same on all nodes");
  options.shared_dir.clear();
  return options;
}

node_options checked_options(node_options options) {
  options.pool.move_to(options.max_connections);
  options.farewell.move_to(options.stop_timeout);
  options.stop_timeout = std::min(options.stop_timeout, gossip::for_ever);
  try {
    options.gossip = with_current_names(std::move(options.gossip));
  } catch (const option_error& error) {
    throw option_error("gossip." + error.option(), error.what());
  }
  require("name", options.name.size() <= membership::max_name_bytes,
          fmt::format("a member's name may have at most {} bytes", membership::max_name_bytes));
  apply_server(options);
  apply_secret(options);
  unite_with_engine(options);
  check_library();
  check(options);
  require("allow_insecure_network", !options.key || !options.allow_insecure_network,
          phrase::option("allow_insecure_network") + " has no effect with " + phrase::option("key"));
  require("trusted", options.key || options.trusted.empty(),
          phrase::option("trusted") + " has no effect without " + phrase::option("key"));
  require("cluster_key", !options.cluster_key || (options.key && options.trusted.empty()),
          phrase::option("cluster_key") + " needs " + phrase::option("key") + ", and replaces " +
              phrase::option("trusted"));
  check_endpoints(options);
  check_kind_of_folder(options);
  return options;
}

}  // namespace hearsay::transport
