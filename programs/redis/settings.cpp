// SPDX-License-Identifier: BSL-1.0
#include "settings.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <stdexcept>

#include <hearsay/wire.hpp>

#include "numbers.hpp"

namespace redis {
namespace {

void set_limits(hearsay::node_options& node) {
  using namespace std::chrono_literals;
  hearsay::gossip::options& gossip = node.gossip;
  gossip.wire = wire_limits;
  gossip.flush_bytes = 256 * 1024;  // peers merge this much at once
  gossip.log_bytes = 4 * longest_word;
  // Sites are few. They look for each other often, and are equal soon after a partition.
  gossip.members->retry_min = 250ms;
  gossip.members->retry_max = 250ms;
  node.backoff_max = 250ms;
}

}  // namespace

settings::settings(const std::vector<std::string>& words) {
  node.data_dir = "hearsay";
  node.listen = "tcp://127.0.0.1:7400";
  for (std::size_t i = 0; i < words.size(); i += 2) {
    const std::string name = words[i].substr(words[i].starts_with("--") ? 2 : 0);
    if (i + 1 == words.size())
      throw std::invalid_argument(fmt::format("the argument '{}' needs a value", name));
    const std::string& value = words[i + 1];
    const auto require = [&](bool valid, std::string_view expected) {
      if (!valid)
        throw std::invalid_argument(fmt::format("'{} {}' is not valid: write {}", name, value, expected));
    };
    if (set(name, value)) continue;
    if (name == "prefix") {
      require(!value.ends_with('*'), "the beginning of the keys, without a pattern");
      prefixes.push_back(value);
    } else if (name == "delay") {
      delay = std::chrono::milliseconds(to_integer(value).value_or(0));
      require(delay.count() >= 1 && delay.count() <= 1000, "1 to 1000 milliseconds");
    } else if (name == "flush") {
      require(value == "yes" || value == "no", "yes or no");
      may_flush = value == "yes";
    } else {
      std::string known;
      for (const option& each : options()) known.append(each.name).append(", ");
      require(name == "existing", known + "prefix, delay, flush or existing");
      require(value == "adopt" || value == "discard", "adopt or discard");
      existing = value == "adopt" ? adopt : discard;
    }
  }
  read_environment();
  if (node.data_dir == "none") node.data_dir.clear();
  if (prefixes.empty()) prefixes.emplace_back();
  std::ranges::sort(prefixes);
  if (node.data_dir.empty() && existing == adopt)
    throw std::invalid_argument(
        "'existing adopt' needs a 'data-dir', or each start would bring back deleted keys");
  if (!node.data_dir.empty()) node.data_dir = std::filesystem::absolute(node.data_dir);
  complete();
  node.name = machine_name();
  set_limits(node);
  node.gossip.members->tags[delivered_tag] = "0";
  node.gossip.members->tags["prefixes"] =
      std::to_string(hearsay::wire::hash(hearsay::wire::encode(prefixes)));
}

}  // namespace redis
