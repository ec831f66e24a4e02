// SPDX-License-Identifier: BSL-1.0
//
// A module that lets unchanged Redis servers share keys, and take writes everywhere; see
// docs/operating/redis.md. This file connects the callbacks of Redis to the parts of the module. No exception
// leaves it.
#include <cstdlib>
#include <exception>
#include <span>
#include <stdexcept>
#include <utility>

#include <hearsay/version.hpp>

#include "admin.hpp"
#include "adoption.hpp"
#include "bridge.hpp"
#include "writes.hpp"

namespace redis {
namespace {

void schedule_tick();

struct parts {
  parts(api::context* context, const settings& given)
      : shared(given, schedule_tick), written(context, shared), commands(shared) {}

  bridge shared;
  writes written;
  admin commands;
};

// They last as long as the process.
api::context* detached = nullptr;
parts* loaded = nullptr;

void warn(const char* text) { api::Log(detached, "warning", "%s", text); }

void logging_errors(const auto& work) noexcept {
  try {
    work();
  } catch (const std::exception& error) {
    warn(error.what());
  }
}

// A server must not answer with keys that the cluster may have deleted. It ends without touching its files.
void start(api::context* context) noexcept {
  if (loaded->shared.started()) return;
  try {
    const int selected = api::GetSelectedDb(context);
    api::SelectDb(context, 0);
    loaded->shared.start(database(context));
    api::SelectDb(context, selected);
  } catch (const std::exception& error) {
    warn(error.what());
    std::_Exit(1);
  }
}

void on_tick(api::context* context, void*) {
  logging_errors([&] { loaded->shared.tick(database(context)); });
}

// Only the serving thread may set a timer, and only a timer never fires within a script.
void schedule_tick() {
  api::EventLoopAddOneShot(
      [](void*) { api::CreateTimer(detached, loaded->shared.given().delay.count(), on_tick, nullptr); },
      nullptr);
}

void on_event(api::context* context, api::event event, std::uint64_t step, void* data) {
  if (event.id == api::client_change.id) {
    const std::uint64_t id = static_cast<const api::changed_client*>(data)->id;
    discard_reports& reports = loaded->commands.discards();
    step == api::client_connected ? reports.connected(id) : reports.disconnected(id);
  }
  if (event.id == api::event_loop.id && step == api::before_sleep && !loaded->shared.started() &&
      api::AvoidReplicaTraffic() == 0)
    start(context);
  if (event.id == api::cron.id && loaded->shared.overdue()) api::CreateTimer(detached, 0, on_tick, nullptr);
  if (event.id == api::loading.id && step == api::loading_ended) loaded->shared.reloaded();
  if (event.id == api::shutdown.id) {
    loaded->commands.save();
    logging_errors([&] { loaded->shared.stop((api::GetContextFlags(context) & api::in_script) != 0); });
  }
}

int on_evicted(api::context* context, int, const char*, api::string* key) {
  if (api::GetSelectedDb(context) == 0 && loaded->shared.given().shares(view(key)))
    logging_errors([&] { loaded->shared.evicted(view(key)); });
  return api::ok;
}

int on_expired(api::context*, int, const char*, api::string*) {
  loaded->shared.expired();
  return api::ok;
}

std::vector<std::string> texts_of(api::string** first, api::string** end) {
  std::vector<std::string> all;
  for (const api::string* each : std::span(first, end)) all.emplace_back(view(each));
  return all;
}

int answering_errors(api::context* client, const auto& work) noexcept {
  try {
    work();
  } catch (const std::exception& error) {
    reply_error(client, error);
  }
  return api::ok;
}

template <bool MayGrow>
int on_write(api::context* client, api::string** words, int count) {
  start(client);
  return answering_errors(client, [&] { loaded->written.run(client, {words + 1, words + count}, MayGrow); });
}

template <auto Command>
int on_admin(api::context* client, api::string** words, int count) {
  return answering_errors(client,
                          [&] { (loaded->commands.*Command)(client, texts_of(words + 1, words + count)); });
}

template <auto Command>
int for_administrators(api::context* client, api::string** words, int count) {
  if (may_administer(client)) return on_admin<Command>(client, words, count);
  return api::ReplyWithError(client,
                             "NOPERM hearsay: this command is for administrators: use a user with +@admin");
}

void load(api::context* context, const std::vector<std::string>& arguments) {
  if ((api::GetContextFlags(context) & (api::is_replica | api::is_cluster)) != 0)
    throw std::runtime_error(
        "a replica or a node of Redis Cluster cannot share keys: load the module on a single primary");
  // Commands that wait in a transaction, or that block, would pass the filter.
  if (database(context).call("info", {"clients"}).text().find("connected_clients:0\r") == std::string::npos)
    throw std::runtime_error("a running server cannot begin to share keys: start it with 'loadmodule'");
  settings given(arguments);
  given.node.log = [](std::string_view line) { warn(std::string(line).c_str()); };
  forget_prefixes_without_data(given);
  loaded = new parts(context, given);
  api::CreateCommand(context, "hearsay.write", on_write<true>, "write deny-oom no-monitor no-slowlog", 0, 0,
                     0);
  api::CreateCommand(context, "hearsay.remove", on_write<false>, "write no-monitor no-slowlog", 0, 0, 0);
  api::CreateCommand(context, "hearsay.members", on_admin<&admin::members>, "", 0, 0, 0);
  api::CreateCommand(context, "hearsay.sync", on_admin<&admin::sync>, "", 0, 0, 0);
  api::CreateCommand(context, "hearsay.online", for_administrators<&admin::online>, "admin", 0, 0, 0);
  api::CreateCommand(context, "hearsay.keys", for_administrators<&admin::keys>, "admin", 0, 0, 0);
  api::CreateCommand(context, "hearsay.forget", for_administrators<&admin::forget>, "admin", 0, 0, 0);
  api::RegisterCommandFilter(
      context, [](api::filter* command) noexcept { loaded->written.filter(command); }, api::not_own_calls);
  api::RegisterInfoFunc(context, [](api::info* to, int crashed) {
    if (crashed == 0) logging_errors([&] { loaded->commands.info(to); });
  });
  api::SubscribeToKeyspaceEvents(context, api::evictions, on_evicted);
  api::SubscribeToKeyspaceEvents(context, api::expirations, on_expired);
  for (const api::event each : {api::event_loop, api::cron, api::loading, api::client_change, api::shutdown})
    api::SubscribeToServerEvent(context, each, on_event);
  api::Log(context, "notice", "sharing keys as %s at %s", given.node.name.c_str(),
           loaded->shared.node().endpoint().c_str());
}

}  // namespace
}  // namespace redis

extern "C" [[gnu::visibility("default")]] int RedisModule_OnLoad(redis::api::context* context,
                                                                 redis::api::string** words, int count) {
  using namespace redis;
  if (const char* const missing = api::load(context)) {
    api::Log(context, "warning", "this server lacks %s: hearsay needs Redis 7.0 or later, or Valkey",
             missing);
    return api::failed;
  }
  if (api::IsModuleNameBusy("hearsay") != 0) return api::failed;
  api::SetModuleAttribs(context, "hearsay",
                        HEARSAY_VERSION_MAJOR * 10'000 + HEARSAY_VERSION_MINOR * 100 + HEARSAY_VERSION_PATCH,
                        1);
  api::SetModuleOptions(context, api::closing_modifies_nothing);
  detached = api::GetDetachedThreadSafeContext(context);
  logging_errors([&] { load(context, texts_of(words, words + count)); });
  return loaded == nullptr ? api::failed : api::ok;
}

// Writes after MODULE UNLOAD would stay on this server without a word.
extern "C" [[gnu::visibility("default")]] int RedisModule_OnUnload(redis::api::context*) {
  return redis::api::failed;
}
