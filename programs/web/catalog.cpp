// SPDX-License-Identifier: BSL-1.0
#include "catalog.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

#include "node_objects.hpp"

namespace web {
namespace {

using clock = std::chrono::steady_clock;

constexpr auto keep_unused = std::chrono::minutes(10);

}  // namespace

void catalog::share(const address& at, std::shared_ptr<object> shared) {
  const std::lock_guard lock(mutex_);
  shared_object& entry = shared_[at.name];
  entry.what.swap(shared);
  entry.kind = at.kind;
}

address catalog::resolve(const address& wanted) const {
  const bool opens = most_.documents != 0 && wanted.kind;
  const std::lock_guard lock(mutex_);
  const auto found = shared_.find(wanted.name);
  if (found != shared_.end() && !(opens && found->second.kind)) return {wanted.name, found->second.kind};
  return {wanted.name, opens ? wanted.kind : std::nullopt};
}

std::shared_ptr<object> catalog::find(const address& at) {
  {
    const std::lock_guard lock(mutex_);
    if (const auto found = shared_.find(at.name); found != shared_.end() && found->second.kind == at.kind)
      return found->second.what;
    if (const auto found = made_.find(at); found != made_.end()) {
      found->second.used = clock::now();
      return found->second.what;
    }
  }
  const auto fresh = at.kind ? open(at) : make_ ? make_(at.name) : nullptr;
  if (!fresh) throw refused(404, fmt::format("This node has no object '{}'.", at.name));
  std::vector<std::shared_ptr<object>> dropped;
  const std::lock_guard lock(mutex_);
  dropped = make_room();
  return made_.try_emplace(at, made_object{fresh, clock::now()}).first->second.what;
}

std::shared_ptr<object> catalog::open(const address& at) {
  bool is_new = false;
  {
    const std::lock_guard lock(mutex_);
    if (opened_.size() >= most_.documents && !opened_.contains(at))
      throw denied(
          503,
          fmt::format("'{}' cannot be opened: pages have opened {} objects of this node, which is its limit. "
                      "Restart the node, with a higher limit if it needs more.",
                      at.name, most_.documents));
    is_new = opened_.insert(at).second;
  }
  try {
    return for_pages(hearsay::any_object(node_, at.kind.value_or(hearsay::kind::text), at.name), most_.text);
  } catch (const std::exception& error) {
    const std::lock_guard lock(mutex_);
    if (is_new) opened_.erase(at);
    if (dynamic_cast<const std::invalid_argument*>(&error) != nullptr) throw refused(400, error.what());
    throw denied(503, error.what());
  }
}

std::vector<std::shared_ptr<object>> catalog::make_room() {
  const auto now = clock::now();
  std::vector<std::shared_ptr<object>> dropped;
  for (auto each = made_.begin(); each != made_.end();) {
    if (each->second.what->followed()) each->second.used = now;
    const bool unused = now - each->second.used > keep_unused;
    if (unused) dropped.push_back(std::move(each->second.what));
    each = unused ? made_.erase(each) : std::next(each);
  }
  if (made_.size() >= std::max({most_.made, most_.documents, std::size_t{1}})) {
    const auto oldest =
        std::ranges::min_element(made_, {}, [](const auto& each) { return each.second.used; });
    dropped.push_back(std::move(made_.extract(oldest).mapped().what));
  }
  return dropped;
}

std::shared_ptr<object> catalog::made(const std::string& name) const {
  const std::lock_guard lock(mutex_);
  const auto found = made_.find({name});
  return found == made_.end() ? nullptr : found->second.what;
}

std::vector<std::pair<std::string, std::shared_ptr<object>>> catalog::all() const {
  const std::lock_guard lock(mutex_);
  std::vector<std::pair<std::string, std::shared_ptr<object>>> found;
  found.reserve(shared_.size() + made_.size());
  for (const auto& [name, each] : shared_) found.emplace_back(name, each.what);
  for (const auto& [at, each] : made_) found.emplace_back(at.name, each.what);
  return found;
}

}  // namespace web
