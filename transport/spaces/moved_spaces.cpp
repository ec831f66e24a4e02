// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/moved_spaces.hpp"

#include "transport/spaces/first_copies.hpp"
#include "transport/spaces/message.hpp"

namespace hearsay::spaces {
namespace {

// A mark is a space without records.
constexpr std::string_view moved_mark = "hearsay.moved/";

std::string mark_of(const std::string& space) { return std::string(moved_mark) + space; }

}  // namespace

moved_spaces::moved_spaces(store& disk) : disk_(disk) {
  std::string after;
  for (std::vector<stored_space> page; !(page = disk.list(mark_of(""), after, page_size)).empty();) {
    for (const stored_space& each : page) all_[each.name.substr(moved_mark.size())];
    after = page.back().name;
  }
}

void moved_spaces::hold(const std::string& space, instant now) {
  std::erase_if(held_, [now](const auto& each) { return each.second <= now; });
  held_[space] = now + server::hold_time;
}

void moved_spaces::add(const std::string& space) {
  disk_.write({.space = {mark_of(space)}});
  all_[space] = {};
  held_.erase(space);
}

void moved_spaces::on_erased(const std::string& space, std::uint64_t write) {
  if (contains(space)) all_.at(space) = {write};
}

void moved_spaces::on_listed(const std::string& name, bool is_new) {
  if (name.starts_with(moved_mark)) {
    const std::string space = name.substr(moved_mark.size());
    if (!is_new || contains(space) || may_have(disk_, space)) return;
    add(space);
    all_.at(space).returns = true;  // another partner may be sending it
  } else if (contains(name)) {
    // Until the erasure is confirmed, the server would load the records that it is about to lose.
    all_.at(name).returns = !is_saving(name);
  }
}

void moved_spaces::on_copied(const std::string& space) {
  if (!contains(space) || stays_away(space)) return;
  disk_.write({.space = {mark_of(space)}, .erases = true});
  all_.erase(space);
}

}  // namespace hearsay::spaces
