// SPDX-License-Identifier: BSL-1.0
#include "adoption.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iomanip>
#include <sstream>
#include <stdexcept>

#include "common/system.hpp"

namespace redis {
namespace {

std::vector<std::string> saved_prefixes(const settings& given) {
  std::vector<std::string> all;
  if (given.node.data_dir.empty()) return all;
  std::ifstream file(given.node.data_dir + "/prefixes");
  for (std::string each; file >> std::quoted(each);) all.push_back(each);
  return all;
}

bool can_share(const database& redis, const std::string& key) {
  if (!redis.type_of(key)) return !redis.exists(key);
  return std::ranges::all_of(redis.read(key), [&](const change& each) {
    return std::max({key.size(), each.text.size(), each.at.member.size()}) <= longest_word;
  });
}

}  // namespace

std::vector<std::string> keys_to_adopt(const settings& given, const database& redis) {
  std::vector<std::string> found;
  if (given.existing == settings::discard) return found;
  redis.for_each_key([&, known = saved_prefixes(given)](const std::string& key) {
    if (!given.shares(key) || begins_with_any(key, known)) return;
    if (given.existing != settings::adopt)
      throw std::runtime_error(
          fmt::format("Redis has the key '{}', which the module's folder does not know. Add 'existing adopt' "
                      "and a 'data-dir' if such keys were never shared, or 'existing discard' to delete them "
                      "here, or choose "
                      "a 'prefix' without them",
                      key));
    if (!can_share(redis, key))
      throw std::runtime_error(
          fmt::format("the key '{}' has a type that does not merge, or a value of more than {} bytes: delete "
                      "it, or choose a 'prefix' without it",
                      key, longest_word));
    found.push_back(key);
  });
  return found;
}

void save_prefixes(const settings& given) {
  std::ostringstream text;
  for (const std::string& each : given.prefixes) text << std::quoted(each) << '\n';
  if (!given.node.data_dir.empty() && saved_prefixes(given) != given.prefixes)
    program::write_file(given.node.data_dir + "/prefixes", text.str());
}

void forget_prefixes_without_data(const settings& given) {
  namespace fs = std::filesystem;
  if (saved_prefixes(given).empty()) return;
  // From a log or a renamed database, the node recovers what it can, and reports the rest.
  for (const fs::directory_entry& each : fs::directory_iterator(given.node.data_dir)) {
    if (each.path().filename().string().starts_with("state.sqlite")) return;
  }
  fs::remove(given.node.data_dir + "/prefixes");
}

}  // namespace redis
