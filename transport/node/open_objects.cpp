// SPDX-License-Identifier: BSL-1.0
#include "transport/node/open_objects.hpp"

#include <exception>

namespace hearsay::transport {

std::shared_ptr<gossip::object> open_objects::open(
    const std::string& name, maker* make, detail::function_ref<void(const gossip::object&)> prepare) {
  std::unique_lock lock(mutex_);
  entry* known = nullptr;
  opened_.wait(lock, [&] { return !(known = &find(name, make))->opening; });
  std::shared_ptr<gossip::object> found = known->object.lock();
  if (found) return found;
  known->opening = true;
  lock.unlock();
  std::exception_ptr failure;
  try {
    found = engine_.open(make(name, limits_));
    prepare(*found);
  } catch (...) {
    found.reset();
    failure = std::current_exception();
  }
  lock.lock();
  *known = {make, found};
  opened_.notify_all();
  if (failure) std::rethrow_exception(failure);
  return found;
}

open_objects::entry& open_objects::find(const std::string& name, maker* type) {
  for (auto [at, end] = all_.equal_range(name); at != end; ++at) {
    if (at->second.type == type) return at->second;
  }
  // An entry keeps the memory of its object, though not that of the content.
  if (constexpr std::size_t few = 16; all_.size() >= left_ + left_ / 4 + few) {
    std::erase_if(all_,
                  [](const auto& each) { return !each.second.opening && each.second.object.expired(); });
    left_ = all_.size();
  }
  return all_.emplace(name, entry{type})->second;
}

}  // namespace hearsay::transport
