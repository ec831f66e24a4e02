// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/first_copies.hpp"

#include <algorithm>

#include "transport/spaces/message.hpp"

namespace hearsay::spaces {
namespace {

// A mark is a space without records, whose size is 1 until the copy has ended.
constexpr const char* copy_mark = "hearsay.copy/";

bool has_spaces(store& disk, const std::string& prefix) {
  return std::ranges::any_of(disk.list(prefix, {}, page_size), [](const stored_space& each) {
    return !each.name.starts_with(gossip::reserved_names);
  });
}

}  // namespace

bool may_have(store& disk, const std::string& space) try {
  return disk.find(space).has_value();
} catch (const std::exception&) {  // loading reports the cause
  return true;
}

first_copies::first_copies(const server_options& options, store& disk, server_stats& stats)
    : disk_(disk), stats_(stats) {
  // Without the option, the operator has decided to go on with what is here.
  for (const stored_space& each : disk.list(copy_mark, {}, page_size)) {
    const std::string prefix = each.name.substr(std::string_view(copy_mark).size());
    if (is_unfinished(each) && std::ranges::count(options.follows, prefix) == 0) write_mark(prefix, false);
  }
  for (const std::string& prefix : options.follows) {
    const std::optional<stored_space> mark = disk.find(copy_mark + prefix);
    if (mark ? !is_unfinished(*mark) : has_spaces(disk, prefix)) continue;
    if (!mark) write_mark(prefix, true);
    copies_.emplace(prefix, copy{});
  }
  stats_.copying = !copies_.empty();
  stats_.ready = copies_.empty() || (!copies_.contains("") && has_spaces(disk, ""));
}

bool first_copies::is_unfinished(const stored_space& mark) {
  return mark.name.starts_with(copy_mark) && mark.bytes != 0;
}

void first_copies::write_mark(const std::string& prefix, bool unfinished) {
  last_mark_ = disk_.write({.space = {.name = copy_mark + prefix, .bytes = unfinished ? 1U : 0U}});
}

void first_copies::on_listed(const std::string& prefix, const std::string& space) {
  const auto found = copies_.find(prefix);
  if (found == copies_.end()) return;
  copy& its = found->second;
  // Each connection begins the list again.
  if (its.lacking.contains(space) || (!its.listed && space > its.last)) its.lacking[space] = true;
  its.last = std::max(its.last, space);
}

void first_copies::on_list_end(const std::string& prefix) {
  if (const auto found = copies_.find(prefix); found != copies_.end()) {
    found->second.listed = true;
    std::erase_if(found->second.lacking,
                  [](const auto& each) { return !each.second; });  // it has them no more
  }
  finish();
}

void first_copies::on_lost(const std::string& prefix) {
  const auto found = copies_.find(prefix);
  if (found == copies_.end()) return;
  for (auto& [space, compared] : found->second.lacking) compared = false;
}

void first_copies::on_copied(const std::string& space) {
  for (auto& [prefix, each] : copies_) {
    if (const auto found = each.lacking.find(space); found != each.lacking.end() && found->second)
      each.lacking.erase(found);
  }
  finish();
}

void first_copies::on_deleted(const std::string& space) {
  for (auto& [prefix, each] : copies_) each.lacking.erase(space);
  finish();
}

void first_copies::finish() {
  std::erase_if(copies_, [this](const auto& each) {
    const bool done = each.second.listed && each.second.lacking.empty();
    if (done) write_mark(each.first, false);
    return done;
  });
  stats_.copying = !copies_.empty();
  stats_.ready |= copies_.empty();
}

bool first_copies::lacks(std::string_view spaces) const {
  const bool is_pattern = spaces.ends_with('*');
  if (is_pattern) spaces.remove_suffix(1);
  return std::ranges::any_of(copies_, [&](const auto& each) {
    const auto& [prefix, its] = each;
    if (is_pattern) return spaces.starts_with(prefix) || (!stats_.ready && prefix.starts_with(spaces));
    if (!spaces.starts_with(prefix)) return false;
    // A space that the list has skipped may have moved, which a later page says.
    return its.lacking.contains(spaces) ||
           (!its.listed && (spaces > its.last || !may_have(disk_, std::string(spaces))));
  });
}

}  // namespace hearsay::spaces
