// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/registry_lists.hpp"

namespace hearsay::spaces {

// The program may serve the same types with a mutex, and the engine opens an object only in one form.
std::shared_ptr<gossip::object> registry_lists::make_object(const std::string& name, std::uint32_t type,
                                                            const wire::limits& most) {
  if (type == gossip::type_tag(type_name<names>()))
    return std::make_shared<gossip::replicated<names>>(name, most);
  if (type == gossip::type_tag(type_name<times>()))
    return std::make_shared<gossip::replicated<times>>(name, most);
  return nullptr;
}

registry_lists::registry_lists(gossip::engine& engine, gossip::instant now)
    : engine_(engine),
      deleted_(engine.open<names>("deleted", now)),
      revoked_(engine.open<times>("revoked", now)) {
  deleted_->on_change([this](const names& some) { added_.deleted.insert(some.begin(), some.end()); },
                      {.local = true});
  revoked_->on_change(
      [this](const times& some) {
        for (const auto& [user, time] : some) added_.revoked[user] = time;
      },
      {.local = true});
}

std::optional<std::uint64_t> registry_lists::revoked_since(const std::string& user) const {
  const auto merged = revoked_->read([&](const times& all) {
    const std::uint64_t* const found = all.get(user);
    return found == nullptr ? std::nullopt : std::optional(*found);
  });
  const auto early = early_.find(user);
  return early == early_.end() ? merged : std::max(merged.value_or(0), early->second);
}

// The engine sets a revocation aside while its stamp is ahead of this server's clock. If it merged that, all
// later stamps would be in the future, too. But the user must not stay in meanwhile.
void registry_lists::read_early() {
  const auto* const entry = engine_.objects().find({"revoked", gossip::type_tag(type_name<times>()), 0});
  if (entry == nullptr) return;
  for (const gossip::set_aside_delta& each : entry->waiting.all()) {
    if (each.reason != gossip::obstacle::future) continue;
    for (const bytes& part : each.parts.encoded) {
      for (const auto& [user, time] : wire::decode<times>(part, wire::limits::none())) {
        if (revoked_since(user) < time) added_.revoked[user] = early_[user] = time;
      }
    }
  }
}

registry_entries registry_lists::take_added() {
  read_early();
  return std::exchange(added_, {});
}

bool registry_lists::is_deleted(const std::string& space) const {
  return deleted_->read([&](const names& all) { return all.contains(space); });
}

registry_entries registry_lists::all() const {
  registry_entries found;
  deleted_->read([&](const names& spaces) { found.deleted.insert(spaces.begin(), spaces.end()); });
  revoked_->read([&](const times& users) {
    for (const auto& [user, time] : users) found.revoked[user] = time;
  });
  for (const auto& [user, time] : early_) found.revoked[user] = std::max(found.revoked[user], time);
  return found;
}

void registry_lists::add(const registry_entries& some, std::string_view prefix, gossip::instant now) {
  for (const std::string& space : some.deleted) {
    const auto add_space = [&](names& spaces, replica& me) { return spaces.add(me, space); };
    if (space.starts_with(prefix) && !is_deleted(space)) engine_.update(deleted_, add_space, now);
  }
  for (const auto& each : some.revoked) {
    const auto put_time = [&](times& users, replica& me) { return users.put(me, each.first, each.second); };
    if (revoked_since(each.first) < each.second) engine_.update(revoked_, put_time, now);
  }
  engine_.flush(now);
}

}  // namespace hearsay::spaces
