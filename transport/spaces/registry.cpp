// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/registry.hpp"

#include <fmt/format.h>

namespace hearsay::spaces {
namespace {

constexpr std::uint64_t most_lead = 60'000, lead_memory = 3'600'000;  // in milliseconds

}  // namespace

// The program may serve the same types with a mutex, and the engine opens an object only in one form.
std::shared_ptr<gossip::object> registry::make_object(const std::string& name, std::uint32_t type,
                                                      const wire::limits& most) {
  if (type == gossip::type_tag(type_name<names>()))
    return std::make_shared<gossip::replicated<names>>(name, most);
  if (type == gossip::type_tag(type_name<times>()))
    return std::make_shared<gossip::replicated<times>>(name, most);
  return nullptr;
}

registry::registry(space_table& table, const server_options& options, instant now)
    : table_(table),
      options_(options),
      engine_(table.pin(
          space_name, make_object,
          [this](instant then) {
            for (const std::string& each : std::exchange(to_erase_, {})) table_.erase(each, then);
          },
          now)),
      deleted_(engine_.open<names>("deleted", now)),
      revoked_at_(engine_.open<times>("revoked", now)) {
  deleted_->on_change(
      [this](const names& added) {
        std::copy_if(added.begin(), added.end(), std::back_inserter(to_erase_),
                     [](const std::string& each) { return each != space_name; });
        std::ranges::sort(to_erase_);
      },
      {.local = true});
  revoked_at_->on_change(
      [this](const times& added) {
        for (const auto& [user, time] : added) revoked.push_back(user);
      },
      {.local = true});
}

void registry::check(const grant& allowed) const {
  const std::uint64_t now = options_.time(), issued = milliseconds_of(allowed.issued);
  if (issued > now && (issued - now >= lead_ || lead_until_ <= now))
    lead_ = std::min(issued - now, most_lead), lead_until_ = now + lead_memory;
  if (allowed.user.empty() || allowed.user.size() > max_name_bytes)
    throw refusal(fmt::format("the name of a user must have 1 to {} bytes", max_name_bytes));
  if (milliseconds_of(allowed.expires) <= now) throw refusal("it has expired", reason::expired);
  if (const auto since = revoked_since(allowed.user); since && issued <= *since)
    throw refusal("its user was revoked after it was issued");
}

std::optional<std::uint64_t> registry::revoked_since(const std::string& user) const {
  return revoked_at_->read([&](const times& all) {
    const std::uint64_t* const found = all.get(user);
    return found == nullptr ? std::nullopt : std::optional(*found);
  });
}

bool registry::is_erased(const std::string& space) const {
  return deleted_->read([&](const names& all) { return all.contains(space); });
}

std::uint64_t registry::erase(const std::string& space, instant now) {
  check_name(space);
  engine_.update(
      deleted_, [&](names& all, replica& me) { return all.add(me, space); }, now);
  return commit(now);
}

std::uint64_t registry::revoke(const std::string& user, instant now) {
  if (user.empty() || user.size() > max_name_bytes)
    throw std::invalid_argument(fmt::format("the name of a user must have 1 to {} bytes", max_name_bytes));
  const std::uint64_t time = std::max(options_.time() + (lead_until_ > options_.time() ? lead_ : 0),
                                      revoked_since(user).value_or(0));
  engine_.update(
      revoked_at_, [&](times& all, replica& me) { return all.put(me, user, time); }, now);
  return commit(now);
}

std::uint64_t registry::commit(instant now) {
  engine_.flush(now);
  return table_.serve_pinned(now);
}

}  // namespace hearsay::spaces
