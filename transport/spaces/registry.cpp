// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/registry.hpp"

#include <fmt/format.h>

namespace hearsay::spaces {

registry::registry(space_table& table, const server_options& options, instant now)
    : table_(table),
      options_(options),
      lists_(table.pin(space_name, registry_lists::make_object, std::bind_front(&registry::after_step, this),
                       now),
             now) {}

void registry::after_step(instant now) {
  registry_entries some = lists_.take_added();
  some.deleted.erase(space_name);
  for (const std::string& each : some.deleted) {
    unsaved_.emplace(each, 0);
    table_.erase(each, was_deleted(), now);
  }
  for (const auto& [user, time] : some.revoked) noticed_.erase(user);
  if (!some.empty()) added.push_back(std::move(some));
}

void registry::stored(std::uint64_t confirmed) {
  for (auto& [space, write] : unsaved_) {
    if (write == 0) write = table_.last_pinned_write();
  }
  std::erase_if(unsaved_, [confirmed](const auto& each) { return each.second <= confirmed; });
}

void registry::check(const grant& allowed) const {
  const std::uint64_t now = options_.time(), issued = milliseconds_of(allowed.issued);
  if (allowed.user.empty() || allowed.user.size() > max_name_bytes)
    throw refusal(fmt::format("the name of a user must have 1 to {} bytes", max_name_bytes));
  if (milliseconds_of(allowed.expires) <= now) throw refusal("it has expired", reason::expired);
  backend_.on_token(allowed.user, allowed.access == right::admin, issued, now);
  if (is_revoked(allowed)) throw refusal("its user was revoked after it was issued");
}

bool registry::is_revoked(const grant& allowed) const {
  const std::string& user = allowed.user;
  const std::uint64_t issued = milliseconds_of(allowed.issued);
  const auto since = lists_.revoked_since(user);
  if (!since || issued > *since) return false;
  const std::uint64_t now = options_.time();
  if (*since <= now + 2 * backend_clock::most_lead) return true;
  // The clock of this server may be slow instead. The tokens that were valid at the revocation must stay out
  // then.
  if (milliseconds_of(allowed.expires) >= *since) return true;
  // A clock was ahead. All that is known of the real time is that it has passed.
  return issued <= noticed_.try_emplace(user, now + backend_.lead_for(user, now)).first->second;
}

std::uint64_t registry::erase(const std::string& space, instant now) {
  check_name(space);
  return add({.deleted = {space}}, {}, now);
}

std::uint64_t registry::revoke(const std::string& user, instant now) {
  if (user.empty() || user.size() > max_name_bytes)
    throw std::invalid_argument(fmt::format("the name of a user must have 1 to {} bytes", max_name_bytes));
  // Only a later time is an update, and the last one may be in the future.
  const std::uint64_t time =
      std::max(backend_.latest_for(user, options_.time()), lists_.revoked_since(user).value_or(0) + 1);
  return add({.revoked = {{user, time}}}, {}, now);
}

std::uint64_t registry::add(const registry_entries& some, std::string_view prefix, instant now) {
  lists_.add(some, prefix, now);
  return table_.serve_pinned(now);
}

}  // namespace hearsay::spaces
