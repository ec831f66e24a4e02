// SPDX-License-Identifier: BSL-1.0
#include "transport/settings/node_settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <sstream>
#include <stdexcept>
#include <utility>

#include <hearsay/node/detail/machine_names.hpp>

#include "transport/settings/host.hpp"
#include "transport/settings/key_folder.hpp"

namespace hearsay::settings {
namespace {

using takes = node_settings::option::takes;

bool to_flag(const std::string& value) {
  if (value == "yes" || value == "true" || value == "1") return true;
  if (value == "no" || value == "false" || value == "0") return false;
  throw std::invalid_argument("write yes or no");
}

void check_number(const std::string& value, const node_settings::option::range& allowed) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), number);
  if (error != std::errc{} || end != value.data() + value.size() || number < allowed.least ||
      number > allowed.most)
    throw std::invalid_argument(fmt::format("write {} to {} {}", allowed.least, allowed.most, allowed.unit));
}

void add_tag(node_settings& to, const std::string& value) {
  const auto sign = value.find('=');
  if (sign == std::string::npos || sign == 0) throw std::invalid_argument("it is not a tag: write key=value");
  to.node.gossip.members->tags.insert_or_assign(value.substr(0, sign), value.substr(sign + 1));
}

std::string variable_of(std::string_view option) {
  std::string name = "HEARSAY_";
  for (const char c : option)
    name += c == '-' ? '_' : static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return name;
}

// The text of a variable; empty if it is not set.
std::string value_of(const std::string& variable) {
  const char* const value = std::getenv(variable.c_str());
  const std::string text = value != nullptr ? value : "";
  // The simulator takes the seeds of its random numbers from the same two variables.
  const bool numbers =
      variable.starts_with("HEARSAY_SEED") && text.find_first_not_of("0123456789-") == std::string::npos;
  return numbers ? std::string() : text;
}

// Where a node listens that other machines have to reach.
std::string all_addresses() { return has_ipv6() ? "tcp://[::]:7400" : "tcp://0.0.0.0:7400"; }

}  // namespace

std::span<const node_settings::option> node_settings::all_options() {
  constexpr bool inherited = true, of_space = true;
  static constexpr option all[] = {
      {"listen", "listen",
       "Endpoint at which this node accepts connections; default: 127.0.0.1, or with a secret or keys, port "
       "7400 of all addresses",
       [](node_settings& to, const std::string& value) { to.listen = value; }, takes::text},
      {"advertise", "advertise",
       "Endpoint for other nodes, if it differs from --listen; may have a host name. none: this node only "
       "dials out",
       [](node_settings& to, const std::string& value) { to.node.advertise = value; }, takes::text},
      {"seed", "seeds",
       "Endpoint of nodes of the cluster, such as tcp://HOST:7400, or lan for the local network; may be "
       "repeated",
       [](node_settings& to, const std::string& value) { to.node.seeds.push_back(value); }, takes::list},
      {"secret-file", "secret_file",
       "File with the secret that all nodes share; default: the text of HEARSAY_SECRET, or the file secret "
       "among the keys",
       [](node_settings& to, const std::string& value) { to.secret_file = value; }, takes::text},
      {"keys", "key_dir", "Folder with the keys of this node",
       [](node_settings& to, const std::string& value) { to.keys = value; }, takes::text},
      {"join", "", "Invitation to a cluster, as for hearsay keys join",
       [](node_settings& to, const std::string& value) { to.invitation = value; }, takes::text},
      {"allow-insecure-network", "allow_insecure_network",
       "Accept endpoints on other machines without a key: nothing is encrypted, and anyone can join",
       [](node_settings& to, const std::string& value) { to.node.allow_insecure_network = to_flag(value); },
       takes::flag, inherited},
      {"cluster", "cluster", "Name of the cluster; nodes of others are refused. Default: hearsay",
       [](node_settings& to, const std::string& value) { to.node.cluster = value; }, takes::text, inherited},
      {"name", "name",
       "Name of this node, the same after a restart; default: its endpoint, or with a secret or keys, the "
       "name of this machine",
       [](node_settings& to, const std::string& value) { to.node.name = value; }, takes::text},
      {"tag", "tags", "key=value, visible to all members; may be repeated", add_tag, takes::tags},
      {"data-dir", "data_dir", "Folder in which the node keeps its state; default: only in memory",
       [](node_settings& to, const std::string& value) { to.node.data_dir = value; }, takes::text},
      {"keep-writer", "keep_writer",
       "Keep the id across clean restarts, so that counters do not grow. Needs --data-dir; never use it if "
       "snapshots of the stopped machine or its disk are started",
       [](node_settings& to, const std::string& value) { to.node.keep_writer = to_flag(value); },
       takes::flag},
      {"no-writer-reuse", "no_writer_reuse",
       "Neither continue nor hand on the writer ids of processes that have ended. Set it on all nodes if "
       "snapshots of a running machine are started",
       [](node_settings& to, const std::string& value) { to.node.gossip.reuse_writers = !to_flag(value); },
       takes::flag, inherited},
      {"keep-removals", "keep_removals_days",
       "Promise that no node is away for more days than this, so that tombstones can go; default: any "
       "absence is allowed",
       [](node_settings& to, const std::string& value) {
         to.node.gossip.keep_removals = std::chrono::days(std::stoi(value));
       },
       takes::number, inherited, !of_space, option::range{1, 36'500, "days"}},
      {"server", "server",
       "Address of a sync server, such as wss://example.org/sync, in place of seeds; may be repeated",
       [](node_settings& to, const std::string& value) { to.client.urls.push_back(value); }, takes::list,
       inherited, of_space},
      {"space", "space", "Name of the space on that server",
       [](node_settings& to, const std::string& value) { to.client.space = value; }, takes::text, inherited,
       of_space},
      {"token-file", "token_file", "File with the token for that space; read again before the token expires",
       [](node_settings& to, const std::string& value) { to.client.token = token_in(value); }, takes::text,
       inherited, of_space},
      {"ca-file", "ca_file", "Certificates to trust for the server; default: those of the system",
       [](node_settings& to, const std::string& value) { to.client.ca_file = value; }, takes::text, inherited,
       of_space},
      // The options that only C has come last.
      {"", "shared_dir", "", [](node_settings& to, const std::string& value) { to.node.shared_dir = value; },
       takes::text},
      {"", "secret", "", [](node_settings& to, const std::string& value) { to.node.secret = value; },
       takes::text},
      {"", "stop_timeout_ms", "",
       [](node_settings& to, const std::string& value) {
         to.node.stop_timeout = std::chrono::milliseconds(std::stoi(value));
       },
       takes::number, inherited, !of_space, option::range{0, 3'600'000, "milliseconds"}},
  };
  return all;
}

std::span<const node_settings::option> node_settings::options() {
  const auto all = all_options();
  return {all.begin(), std::ranges::find(all, std::string_view(), &option::name)};
}

bool node_settings::set(std::string_view name, const std::string& value) {
  const auto found = std::ranges::find(options(), name, &option::name);
  if (found == options().end() || !has(*found)) return false;
  try {
    if (found->values == takes::number) check_number(value, found->allowed);
    found->set(*this, value);
  } catch (const std::invalid_argument& error) {
    throw std::invalid_argument(fmt::format("'{} {}' is not valid: {}", name, value, error.what()));
  }
  given_.insert(found->name);
  return true;
}

void node_settings::read_environment() {
  uses_environment_ = true;
  for (const option& each : options()) {
    // HEARSAY_KEYS names the folder of the agent, which no other program on its machine may share.
    if (given_.contains(each.name) || each.name == "keys") continue;
    std::string variable = variable_of(each.name);
    if (each.repeats() && value_of(variable).empty()) variable += 'S';
    std::string text = value_of(variable);
    try {
      if (!each.repeats() && !text.empty()) set(each.name, text);
      if (!each.repeats()) continue;
      std::ranges::replace(text, ',', ' ');
      std::istringstream words(text);
      for (std::string word; words >> word;) set(each.name, word);
    } catch (const std::invalid_argument& error) {
      throw std::invalid_argument(fmt::format("{}: {}", variable, error.what()));
    }
  }
}

std::string node_settings::secret() const {
  if (!secret_file.empty()) return hearsay::load_secret(secret_file);
  if (!node.secret.empty()) return node.secret;
  if (const char* const text = uses_environment_ ? std::getenv("HEARSAY_SECRET") : nullptr) {
    if (*text == '\0')
      throw std::invalid_argument("HEARSAY_SECRET is empty: set it to the output of hearsay keys secret");
    return text;
  }
  return keys.empty() ? std::string() : key_folder(keys).secret();
}

std::string node_settings::machine_name() const {
  if (!node.name.empty()) return node.name;
  if (std::string known = keys.empty() ? "" : key_folder(keys).name(); !known.empty()) return known;
  // Several nodes can share a machine, but no port. A machine has one agent with invitations.
  const bool agent = keys_optional && node.secret.empty();
  return detail::host_name() + (agent ? "" : listen.substr(std::min(listen.rfind(':'), listen.size())));
}

void node_settings::use_invitations() {
  if (keys.empty() && !invitation.empty())
    throw std::invalid_argument("the option join needs the option keys, too");
  if (keys.empty()) return;
  keys = std::filesystem::absolute(keys);
  const key_folder folder(keys);
  if (!invitation.empty()) folder.join_at_start(invitation, machine_name(), node.cluster);
  if (folder.used()) return folder.apply(node);
  if (folder.has_next_key())
    throw std::runtime_error(fmt::format(
        "this machine has not joined its cluster yet: run hearsay keys join again, or remove {}", keys));
  if (!keys_optional) {
    throw std::invalid_argument(
        fmt::format("{0} has no keys: add the option join, put a secret into {0}/secret, or run hearsay "
                    "--keys {0} keys init",
                    keys));
  }
}

void node_settings::use_server() {
  if (client.urls.empty() || client.space.empty())
    throw std::invalid_argument("the client of a space needs both options, server and space");
  if (!secret_file.empty() || !invitation.empty() || (!keys.empty() && !keys_optional))
    throw std::invalid_argument(
        "the client of a space has a token: remove the secret, the keys and the invitation");
  if (!listen.empty()) node.listen = listen;  // the node refuses it
  const auto is_local = [](const std::string& url) {
    return url.starts_with("ws://127.") || url.starts_with("ws://localhost") || url.starts_with("ws://[::1]");
  };
  if (!client.token && !std::ranges::all_of(client.urls, is_local))
    throw std::invalid_argument(
        "the client of a space needs a token, unless its server runs here with --dev");
#ifdef HEARSAY_WITH_CLIENT
  node.server = {client.urls, client.space, client.token ? client.token : [] { return std::string("none"); }};
  node.server.ca_file = client.ca_file;
#else
  throw std::logic_error(
      "hearsay was built without OpenSSL, so it cannot connect to a server (Debian: libssl-dev)");
#endif
}

void node_settings::complete() {
  if (!client.urls.empty() || !client.space.empty() || client.token || !client.ca_file.empty())
    return use_server();
  if (listen.starts_with("tcp:") && listen.ends_with(":0")) listen.back() = '*';  // both mean any free port
  node.secret = secret();
  if (node.secret.empty()) {
    use_invitations();
  } else if (!invitation.empty()) {
    throw std::invalid_argument("this node has a secret and an invitation: a cluster uses one of the two");
  }
  const bool closed = node.key || !node.secret.empty();
  // Nodes with a secret and any free port are named after their endpoints, which differ.
  if (node.key || (closed && !listen.ends_with('*'))) node.name = machine_name();
  const bool searches = node.allow_insecure_network && std::ranges::count(node.seeds, "lan") != 0;
  if (closed || searches) node.listen = all_addresses();
  if (!listen.empty()) node.listen = listen;
  if (!node.gossip.members) node.gossip.members.emplace();
}

std::unique_ptr<cluster_keys> node_settings::keep_keys(hearsay::node& running) const {
  return node.cluster_key ? std::make_unique<cluster_keys>(running, key_folder(keys), node) : nullptr;
}

}  // namespace hearsay::settings
