// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/registry.hpp"

#include <fmt/format.h>

namespace hearsay::spaces {
namespace {

constexpr std::uint64_t most_lead = 60'000, lead_memory = 3'600'000;  // in milliseconds

}  // namespace

registry::registry(space_table& table, const server_options& options, instant now)
    : table_(table),
      options_(options),
      lists_(table.pin(space_name, registry_lists::make_object, std::bind_front(&registry::after_step, this),
                       now),
             now) {}

void registry::after_step(instant now) {
  registry_entries some = lists_.take_added();
  some.deleted.erase(space_name);
  for (const std::string& each : some.deleted) table_.erase(each, now);
  if (!some.empty()) added.push_back(std::move(some));
}

void registry::check(const grant& allowed) const {
  const std::uint64_t now = options_.time(), issued = milliseconds_of(allowed.issued);
  if (issued > now && (issued - now >= lead_ || lead_until_ <= now))
    lead_ = std::min(issued - now, most_lead), lead_until_ = now + lead_memory;
  if (allowed.user.empty() || allowed.user.size() > max_name_bytes)
    throw refusal(fmt::format("the name of a user must have 1 to {} bytes", max_name_bytes));
  if (milliseconds_of(allowed.expires) <= now) throw refusal("it has expired", reason::expired);
  if (const auto since = lists_.revoked_since(allowed.user); since && issued <= *since)
    throw refusal("its user was revoked after it was issued");
}

std::uint64_t registry::erase(const std::string& space, instant now) {
  check_name(space);
  return add({.deleted = {space}}, {}, now);
}

std::uint64_t registry::revoke(const std::string& user, instant now) {
  if (user.empty() || user.size() > max_name_bytes)
    throw std::invalid_argument(fmt::format("the name of a user must have 1 to {} bytes", max_name_bytes));
  const std::uint64_t time = options_.time() + (lead_until_ > options_.time() ? lead_ : 0);
  return add({.revoked = {{user, time}}}, {}, now);
}

std::uint64_t registry::add(const registry_entries& some, std::string_view prefix, instant now) {
  lists_.add(some, prefix, now);
  return table_.serve_pinned(now);
}

}  // namespace hearsay::spaces
