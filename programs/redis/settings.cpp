// SPDX-License-Identifier: BSL-1.0
#include "settings.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <stdexcept>

#include <hearsay/wire.hpp>

#include "common/key_folder.hpp"
#include "numbers.hpp"

namespace redis {
namespace {

// Several servers can share a machine, but no port.
std::string default_name(const std::string& listen) {
  std::array<char, 256> host{};
  gethostname(host.data(), host.size() - 1);
  return host.data() + listen.substr(std::min(listen.rfind(':'), listen.size()));
}

void set_limits(hearsay::node_options& node) {
  using namespace std::chrono_literals;
  hearsay::gossip::options& gossip = node.gossip;
  // A key, a member and a value have to fit into half a frame.
  gossip.wire = {.frame_bytes = 8 * longest_word, .string_bytes = longest_word, .elements = 8 * longest_word};
  gossip.flush_bytes = 256 * 1024;  // peers merge this much at once
  gossip.log_bytes = 4 * longest_word;
  // Sites are few. They look for each other often, and are equal soon after a partition.
  gossip.members.emplace().retry_min = 250ms;
  gossip.members->retry_max = 250ms;
  node.backoff_max = 250ms;
}

}  // namespace

settings::settings(const std::vector<std::string>& words) : node{.data_dir = "hearsay", .listen = {}} {
  std::string invitation;
  for (std::size_t i = 0; i < words.size(); i += 2) {
    const std::string name = words[i].substr(words[i].starts_with("--") ? 2 : 0);
    if (i + 1 == words.size())
      throw std::invalid_argument(fmt::format("the argument '{}' needs a value", name));
    const std::string& value = words[i + 1];
    const auto require = [&](bool valid, std::string_view expected) {
      if (!valid)
        throw std::invalid_argument(fmt::format("'{} {}' is not valid: write {}", name, value, expected));
    };
    if (name == "seed") {
      node.seeds.push_back(value);
    } else if (name == "listen") {
      node.listen = value;
    } else if (name == "advertise") {
      node.advertise = value;
    } else if (name == "name") {
      node.name = value;
    } else if (name == "data-dir") {
      node.data_dir = value == "none" ? "" : value;
    } else if (name == "keys") {
      keys = std::filesystem::absolute(value);
    } else if (name == "join") {
      invitation = value;
    } else if (name == "prefix") {
      require(!value.ends_with('*'), "the beginning of the keys, without a pattern");
      prefixes.push_back(value);
    } else if (name == "delay") {
      delay = std::chrono::milliseconds(to_integer(value).value_or(0));
      require(delay.count() >= 1 && delay.count() <= 1000, "1 to 1000 milliseconds");
    } else if (name == "keep-removals") {
      const auto days = to_integer(value).value_or(0);
      require(days >= 1 && days <= 36500, "1 to 36500 days");
      node.gossip.keep_removals = std::chrono::days(days);
    } else if (name == "flush") {
      require(value == "yes" || value == "no", "yes or no");
      may_flush = value == "yes";
    } else {
      require(name == "existing",
              "seed, listen, advertise, name, data-dir, keys, join, prefix, delay, keep-removals, flush or "
              "existing");
      require(value == "adopt" || value == "discard", "adopt or discard");
      existing = value == "adopt" ? adopt : discard;
    }
  }
  if (prefixes.empty()) prefixes.emplace_back();
  std::ranges::sort(prefixes);
  if (node.data_dir.empty() && existing == adopt)
    throw std::invalid_argument(
        "'existing adopt' needs a 'data-dir', or each start would bring back deleted keys");
  if (!node.data_dir.empty()) node.data_dir = std::filesystem::absolute(node.data_dir);
  if (keys.empty() && !invitation.empty()) throw std::invalid_argument("'join' needs 'keys FOLDER', too");
  const program::key_folder folder(keys);
  if (node.name.empty() && !keys.empty()) node.name = folder.name();
  if (node.name.empty()) node.name = default_name(node.listen);
  if (!invitation.empty()) folder.join_at_start(invitation, node.name);
  if (!keys.empty()) {
    if (!folder.used())
      throw std::invalid_argument(
          fmt::format("{0} has no keys: add 'join INVITATION', or run hearsay --keys {0} keys init", keys));
    folder.apply(node);
  }
  if (node.listen.empty())
    node.listen = keys.empty() ? "tcp://127.0.0.1:7400" : program::default_listen(node.seeds);
  set_limits(node);
  node.gossip.members->tags["prefixes"] =
      std::to_string(hearsay::wire::hash(hearsay::wire::encode(prefixes)));
}

}  // namespace redis
