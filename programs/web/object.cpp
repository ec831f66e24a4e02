// SPDX-License-Identifier: BSL-1.0
#include "object.hpp"

#include <algorithm>
#include <utility>

#include <hearsay/crdt/clock.hpp>

namespace web {

void bell::ring() {
  const std::lock_guard lock(mutex_);
  ++count_;
  rings_.notify_all();
}

void bell::wait(std::uint64_t& heard, std::chrono::steady_clock::time_point until) {
  std::unique_lock lock(mutex_);
  rings_.wait_until(lock, until, [&] { return count_ != heard; });
  heard = count_;
}

object::object() : begun_(1000 * hearsay::system_milliseconds()) {}  // more than all changes before a restart

void object::attach(bell& to) {
  const std::lock_guard lock(bells_mutex_);
  bells_.insert(&to);
}

void object::detach(bell& from) {
  const std::lock_guard lock(bells_mutex_);
  bells_.extract(&from);
}

bool object::followed() const {
  const std::lock_guard lock(bells_mutex_);
  return !bells_.empty();
}

void object::announce() {
  const std::lock_guard lock(bells_mutex_);
  for (bell* const each : bells_) each->ring();
}

json object::ask(page&, const json&) { throw refused(400, "A page cannot change this object."); }

void values::put(piece& into, json value) {
  into = {std::move(value), count(), std::chrono::steady_clock::now()};
}

void values::set(const std::string& key, json value) {
  {
    const std::lock_guard lock(mutex_);
    const auto found = pieces_.find(key);
    if (found == pieces_.end() ? value.is_null() : found->second.value == value) return;
    put(pieces_[key], std::move(value));
    forget_removed();
  }
  announce();
}

void values::retain(const std::function<bool(const std::string& key)>& keep) {
  {
    const std::lock_guard lock(mutex_);
    for (auto& [key, one] : pieces_) {
      if (!one.value.is_null() && !keep(key)) put(one, nullptr);
    }
    forget_removed();
  }
  announce();
}

std::vector<std::string> values::keys() {
  const std::lock_guard lock(mutex_);
  std::vector<std::string> all;
  for (const auto& [key, one] : pieces_) {
    if (!one.value.is_null()) all.push_back(key);
  }
  return all;
}

void values::forget_removed() {
  const auto long_ago = std::chrono::steady_clock::now() - std::chrono::minutes(1);
  if (swept_ > long_ago) return;
  swept_ = std::chrono::steady_clock::now();
  std::erase_if(pieces_, [&](const auto& each) {
    const auto& one = each.second;
    if (!one.value.is_null() || one.at > long_ago) return false;
    removed_until_ = std::max(removed_until_, one.changed);
    return true;
  });
}

json values::since(std::uint64_t& seen) {
  const std::lock_guard lock(mutex_);
  if (seen == version()) return nullptr;
  const bool all = seen < std::max(removed_until_, begun()) || seen > version();
  auto changed = json::object();
  for (const auto& [key, one] : pieces_) {
    if (all ? !one.value.is_null() : one.changed > seen) changed[key] = one.value;
  }
  seen = version();
  return {{"all", all}, {"values", std::move(changed)}};
}

}  // namespace web
