// SPDX-License-Identifier: BSL-1.0
#include "transport/settings/newer_keys.hpp"

#include <fmt/format.h>

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <stdexcept>

#include "transport/settings/key_folder.hpp"

namespace hearsay::settings {
namespace {

constexpr std::chrono::seconds quiet{5};
constexpr std::chrono::minutes longest_copy{10};  // the list can be at the end of the member's log

void copy_from(const std::string& seed, hearsay::key_list& to, const hearsay::public_key& signer,
               const hearsay::key_pair& own, const std::string& cluster) {
  hearsay::node copier({.key = own, .trusted = {key_in(seed)}, .seeds = {seed}, .cluster = cluster});
  const auto list = copier.open<hearsay::key_list>(gossip::key_list_name);
  const auto ended = std::make_shared<std::atomic<bool>>(false);  // the callback can outlive the node
  copier.catch_up(quiet, longest_copy, [ended](bool) { *ended = true; });
  copier.wait_for(longest_copy, [&] {
    const bool is_last = *ended;
    to.merge(list.value());
    return is_last || to.covers(signer, key_in(seed));
  });
}

}  // namespace

hearsay::key_list newer_keys(hearsay::key_list list, const hearsay::invitation& invited,
                             const hearsay::key_pair& own, const std::string& cluster) {
  const auto is_covered = [&](const std::string& seed) { return list.covers(invited.cluster, key_in(seed)); };
  for (const std::string& seed : invited.seeds) {
    if (!is_covered(seed)) copy_from(seed, list, invited.cluster, own, cluster);
  }
  hearsay::invitation known = invited;
  if (std::erase_if(known.seeds, std::not_fn(is_covered)) == 0) return list;
  try {
    if (hearsay::is_trusted(known, own)) return list;  // that member will send the rest
  } catch (const hearsay::no_answer&) {
  }
  throw std::runtime_error(fmt::format(
      "none of the members that this machine knows answers, and no other one has sent its list of keys. If "
      "the cluster is not called {:?}, add the option --cluster. Then join again",
      cluster));
}

}  // namespace hearsay::settings
