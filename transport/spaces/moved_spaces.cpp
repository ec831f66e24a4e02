// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/moved_spaces.hpp"

#include "transport/spaces/message.hpp"

namespace hearsay::spaces {
namespace {

// A mark is a space without records.
constexpr std::string_view moved_mark = "hearsay.moved/";

std::string mark_of(const std::string& space) { return std::string(moved_mark) + space; }

}  // namespace

moved_spaces::moved_spaces(store& disk, space_table& table) : disk_(disk), table_(table) {
  std::string after;
  for (std::vector<stored_space> page; !(page = disk.list(mark_of(""), after, page_size)).empty();) {
    for (const stored_space& each : page) writes_[each.name.substr(moved_mark.size())] = 0;
    after = page.back().name;
  }
}

std::uint64_t moved_spaces::add(const std::string& space, instant now) {
  disk_.write({.space = {mark_of(space)}});
  return writes_[space] = table_.erase(space, has_moved(), now);
}

void moved_spaces::on_listed(const std::string& space) {
  const auto found = writes_.find(space);
  // Until the erasure is confirmed, the server would load the records that it is about to lose.
  if (found == writes_.end() || disk_.confirmed() < found->second) return;
  disk_.write({.space = {mark_of(space)}, .erases = true});
  writes_.erase(found);
}

}  // namespace hearsay::spaces
