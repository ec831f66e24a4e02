// SPDX-License-Identifier: BSL-1.0
#include "transport/server/operations.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "transport/dynamic/whole_value.hpp"

namespace hearsay::transport {
namespace {

std::string about_damage(const std::string& space) {
  return fmt::format(
      "the space '{0}' has lost records on this disk. A partner, or a writer that has a copy, repairs it by "
      "connecting. Otherwise restore a backup, or keep what is left with POST /accept/{0}",
      space);
}

nlohmann::json describe_object(const gossip::object_table& objects, const gossip::object_table::row& of) {
  const auto& [key, entry] = of;
  nlohmann::json made{{"name", key.name},
                      {"type", entry.state ? entry.state->type_name() : objects.type_name(key.type)},
                      {"kind", nullptr},
                      {"value", nullptr}};
  try {
    nlohmann::json found = entry.state ? dynamic::whole_value(*entry.state) : nlohmann::json::object();
    for (const auto& each : found.items()) made[each.key()] = std::move(each.value());
  } catch (const std::overflow_error& error) {  // one writer must not make the other objects unreadable
    made["error"] = error.what();
  }
  return made;
}

// The end of a checksum, which says which server has made it.
std::string signature_of(std::uint64_t process) { return fmt::format("-{:016x}", process); }

}  // namespace

std::optional<space_reading> read_from_disk(server_thread& server, const std::string& space) {
  const auto load = server.call([&](spaces::server& of, gossip::instant now) {
    of.require_copied(space);
    return of.copy_of(space, now);
  });
  if (!server.disk().find(space)) return std::nullopt;
  const std::unique_ptr<gossip::engine> copy = load();
  if (copy->is_damaged()) {
    server.call([&](spaces::server& of, gossip::instant now) { of.repair(space, now); });
    throw std::runtime_error(about_damage(space));
  }
  const std::vector<gossip::object_info> filled = copy->objects().list();
  auto all = nlohmann::json::array();
  for (const auto& each : copy->objects().all()) {
    if (each.first.type != 0 &&
        std::ranges::binary_search(filled, each.first.name, {}, &gossip::object_info::name))
      all.push_back(describe_object(copy->objects(), each));
  }
  // An incomplete object lacks updates that the version vector lists.
  std::uint64_t hash = copy->versions().hash() + copy->objects().incomplete().size();
  // After a long absence, a map keeps erased keys until the partner's turn, although the vectors are equal.
  // The values of some other kinds depend on the time, so two servers might never agree on them.
  for (const nlohmann::json& each : all) {
    if (each.at("kind") != "map") continue;
    const std::vector<std::uint8_t> value = nlohmann::json::to_cbor(each.at("value"));
    hash += wire::hash(std::as_bytes(std::span(value)));
  }
  const auto process = server.call([](const spaces::server& of, auto) { return of.process(); });
  return space_reading{std::move(all), fmt::format("{:016x}{}", hash, signature_of(process))};
}

void erase_space(server_thread& server, const std::string& space) {
  server.await(server.call([&](spaces::server& of, gossip::instant now) {
    of.require_copied(space);  // until then, this server cannot know whether the space has moved
    return of.erase(space, now);
  }));
}

bool erase_moved_space(server_thread& server, const std::string& space, const std::string& checksum) {
  const std::size_t dash = std::min(checksum.find('-'), checksum.size());
  const gossip::instant held = server.call([&](spaces::server& of, gossip::instant now) {
    // Any other checksum could stand for the very copy that is about to be erased.
    const auto has_made_it = [&](std::uint64_t each) { return checksum.substr(dash) == signature_of(each); };
    if (std::ranges::none_of(of.followers_of(space), has_made_it))
      throw std::invalid_argument(fmt::format(
          "the checksum {:?} is from no server that follows this one for '{}': let the new server follow "
          "this one, and not the reverse, check that their clocks agree, and read the checksum there again",
          checksum, space));
    // From now on, each update that this server has confirmed is on its disk.
    of.hold(space, now);
    return now;
  });
  const auto here = read_from_disk(server, space);
  if (!here && !server.call([&](const spaces::server& of, auto) { return of.is_moved(space); }))
    throw std::invalid_argument(fmt::format(
        "this server has no space '{}': check the name, or wait until it has the copy of its follower",
        space));
  if (here && !here->checksum.starts_with(checksum.substr(0, dash + 1))) return false;
  server.await(server.call([&](spaces::server& of, gossip::instant now) {
    if (now >= held + spaces::server::hold_time)
      throw gossip::storage_error("reading the space has taken too long: repeat the request");
    return of.erase_moved(space, now);
  }));
  return true;
}

void revoke_user(server_thread& server, const std::string& user) {
  server.await(server.call([&](spaces::server& of, gossip::instant now) { return of.revoke(user, now); }));
}

server_status status_of(server_thread& server) {
  server_status all;
  try {
    static_cast<spaces::server_stats&>(all) = server.call([](spaces::server& of, gossip::instant now) {
      of.tick(now);  // this process may have been stopped until now
      return of.stats();
    });
    all.problems = server.follow_problems();
    if (const std::string why = server.disk().failure(); !why.empty())
      throw std::runtime_error("the server cannot save updates: " + why);  // reading could hang, too
    all.stored = server.disk().reader()->count();
    all.disk_bytes = std::filesystem::file_size(server.disk().path());
  } catch (const std::exception& error) {
    all.saves = false;
    all.problems.insert(all.problems.begin(), error.what());
  }
  if (server.disk().is_damaged())
    all.problems.push_back(
        fmt::format("{} is damaged, so some spaces cannot be read. Stop the server, move it and its log "
                    "away, and restore a backup or follow a partner",
                    server.disk().path()));
  all.problems.insert(all.problems.end(), all.outages.begin(), all.outages.end());
  for (const std::string& each : all.damaged) all.problems.push_back(about_damage(each));
  if (all.copying && all.partners == 0)
    all.problems.emplace_back(
        "this server is new, and sends clients on until it has copied their spaces. If the server that it "
        "follows is gone for good, start this one without following");
  if (!all.unknown_type.empty())
    all.problems.push_back(fmt::format(
        "clients write objects of the type {:?}, which this server cannot compact: call serve<T>() for it",
        all.unknown_type));
  return all;
}

}  // namespace hearsay::transport
