// SPDX-License-Identifier: BSL-1.0
//
// The functions of hearsay.h for nodes.
#include <fmt/format.h>

#include <array>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include <hearsay/dynamic/status.hpp>
#include <hearsay/node/detail/internal_sync.hpp>

#include "border.hpp"
#include "handles.hpp"
#include "options.hpp"

namespace hearsay::c {
namespace {

void start(hearsay_node& made, const open_options& given) {
  node_options options = merge_all_kinds(given.settings.node);
  options.on_event = [state = made.state](const gossip::event& happened) { state->publish(happened); };
  if (const auto lines = made.log) {
    options.log = [lines](std::string_view line) { lines->add({{"text", line}}); };
    options.log_info = [lines](std::string_view line) { lines->add({{"text", line}, {"info", true}}); };
  }
  made.node = std::make_unique<node>(std::move(options));
}

node& running(hearsay_node* handle) {
  required(handle, "node")->state->require_running();
  return *handle->node;
}

// Before the node stops.
void release_keys(hearsay_node& handle) {
  const std::lock_guard lock(handle.mutex);
  handle.keys.reset();
}

// For a wait that has ended without its result.
[[noreturn]] void give_up(hearsay_node* handle, const std::string& why) {
  running(handle);
  throw failure(HEARSAY_TIMEOUT, why);
}

void wait_for_copies(hearsay_node* node, std::size_t copies, std::int64_t timeout_ms, sync_scope scope) {
  const auto saved = running(node).sync(copies, timeout_of(timeout_ms), scope);
  if (saved.enough) return;
  if (copies != HEARSAY_MAJORITY && saved.members >= copies)
    give_up(node, "the updates are saved, but another process of the folder does not show them yet");
  std::string why =
      fmt::format("the updates have only {} of {} copies; the node keeps sending them", saved.members,
                  copies == HEARSAY_MAJORITY ? "a majority of" : std::to_string(copies));
  const bool names_server = detail::traits_of(*node->node).source == "server";
  for (const auto& each : node->node->health()) {
    const bool of_server = names_server && each.about == gossip::problem::subject::peer;
    if (of_server || each.about == gossip::problem::subject::storage) why += "; " + each.text;
  }
  give_up(node, why);
}

json members_json(const node& of) {
  auto all = json::array();
  for (const auto& [id, member] : of.members()) {
    all.push_back({{"id", fmt::format("{}", id)},
                   {"name", member.profile.name},
                   {"endpoint", member.profile.endpoint},
                   {"status", to_string(member.status)},
                   {"tags", member.profile.tags}});
  }
  return all;
}

json objects_json(const node& of) {
  auto all = json::array();
  for (const auto& [name, type] : of.objects()) {
    if (name.starts_with("hearsay.")) continue;
    const auto known = kind_of_type(type);
    all.push_back({{"name", name}, {"type", type}, {"kind", known ? json(to_string(*known)) : json()}});
  }
  return all;
}

json health_json(const node& of) {
  static constexpr std::array subjects{"object", "peer", "member", "clock", "storage"};
  auto all = json::array();
  for (const auto& [about, name, text] : of.health())
    all.push_back({{"about", subjects.at(static_cast<std::size_t>(about))}, {"name", name}, {"text", text}});
  return all;
}

json stats_json(const node& of) {
  const node_stats now = of.stats();
  return {{"peers", now.peers},
          {"objects", now.objects},
          {"log_bytes", now.log_bytes},
          {"frames_sent", now.transport.frames_sent},
          {"bytes_sent", now.transport.bytes_sent},
          {"frames_received", now.transport.frames_received},
          {"bytes_received", now.transport.bytes_received}};
}

// For the Python package, which is built together with this library. No release promises it.
json role_json(const node& of) {
  const detail::role_traits role = detail::traits_of(of);
  return {{"source", role.source},
          {"copies_to_survive", role.copies_to_survive},
          {"copies_for_child", role.copies_for_child},
          {"standalone", role.standalone},
          {"resumes", role.resumes},
          {"interchangeable", role.interchangeable},
          {"cannot_catch_up", role.cannot_catch_up}};
}

// Likewise. The arguments are the copies and the timeout.
json sync_internally(hearsay_node& handle, const json& arguments) {
  wait_for_copies(&handle, arguments.at(0), arguments.at(1), detail::internal_sync);
  return {};
}

json info_json(hearsay_node& handle, std::string_view topic) {
  if (topic == "worker") return handle.worker;  // it never changes, so a child process can read it
  handle.state->require_own_process();
  const node& of = *handle.node;
  if (topic == "self")
    return {{"id", fmt::format("{}", of.id())},
            {"endpoint", of.endpoint()},
            {"online", of.online()},
            {"seeds", handle.seeds}};
  if (topic == "members") return members_json(of);
  if (topic == "objects") return objects_json(of);
  if (topic == "health") return health_json(of);
  if (topic == "status") return status_json(of.status());
  if (topic == "stats") return stats_json(of);
  if (topic == "_role") return role_json(of);
  if (topic.starts_with("_sync ")) return sync_internally(handle, json::parse(topic.substr(topic.find(' '))));
  throw std::invalid_argument(fmt::format(
      "there is no topic '{:.60}'; the topics are: self members objects health status stats worker", topic));
}

}  // namespace
}  // namespace hearsay::c

using hearsay::c::guarded;
using hearsay::c::required;
using hearsay::c::reset;
using hearsay::c::running;
using hearsay::c::timeout_of;

hearsay_status hearsay_node_open(const char* options, hearsay_node** node) {
  reset(node);
  return guarded([&] {
    required(node, "node");
    hearsay::c::open_options given(options);
    auto made = std::make_unique<hearsay_node>();
    if (given.watches_log) made->log = made->state->new_queue(false);
    made->tokens = given.tokens;
    if (given.watches_tokens) made->tokens->ask_in(made->token_requests = made->state->new_queue(false));
    while (!made->node) {
      try {
        hearsay::c::start(*made, given);
      } catch (const std::runtime_error&) {
        if (!given.use_next_port()) throw;
      }
    }
    for (const std::string& each : given.further_peers()) made->node->add_peer(each);
    made->seeds = given.settings.node.seeds;
    made->keys = given.settings.keep_keys(*made->node);
    made->worker = given.for_worker(made->node->endpoint());
    *node = made.release();
  });
}

hearsay_status hearsay_node_leave(hearsay_node* node) {
  return guarded([&] {
    hearsay::node& leaving = running(node);
    node->state->end_writes();
    const std::unique_ptr<hearsay_node, void (*)(hearsay_node*)> stops(node, hearsay_node_stop);
    if (leaving.leave()) return hearsay_status{HEARSAY_OK};
    return hearsay::c::failed(HEARSAY_TIMEOUT,
                              "no other member has confirmed the last updates of this node, or some were "
                              "discarded or damaged, which the log explains");
  });
}

hearsay_status hearsay_node_forget(hearsay_node* node, const char* name) {
  return guarded([&] { running(node).forget(required(name, "name")); });
}

void hearsay_node_stop(hearsay_node* node) {
  if (node == nullptr || node->state->inherited()) return;
  node->state->end_writes();
  hearsay::c::release_keys(*node);
  node->node->stop();
  node->state->end_queues();
}

void hearsay_node_close(hearsay_node* node) {
  // In a child process, the threads that a destructor would wait for do not exist.
  if (node == nullptr || node->state->inherited()) return;
  node->state->end_writes();
  hearsay::c::release_keys(*node);
  node->node.reset();  // unlike `stop`, the destructor leaves
  node->state->end_queues();
  delete node;
}

hearsay_status hearsay_node_info(hearsay_node* node, const char* topic, char** json) {
  reset(json);
  return guarded([&] {
    required(json, "json");
    *json = hearsay::c::text_of(hearsay::c::info_json(*required(node, "node"), required(topic, "topic")));
  });
}

hearsay_status hearsay_node_add_peer(hearsay_node* node, const char* endpoint) {
  return guarded([&] { running(node).add_peer(required(endpoint, "endpoint")); });
}

hearsay_status hearsay_node_set_online(hearsay_node* node, int32_t online) {
  return guarded([&] { running(node).set_online(online != 0); });
}

hearsay_status hearsay_node_set_tags(hearsay_node* node, const char* json) {
  return guarded(
      [&] { running(node).set_tags(hearsay::c::tags_of(hearsay::c::parse_object(json, "tags"))); });
}

hearsay_status hearsay_node_set_token(hearsay_node* node, const char* token) {
  return guarded([&] {
    required(node, "node")->state->require_own_process();  // a node that stops may still need one
    if (!node->tokens) throw std::logic_error(R"(the node lacks the option "token")");
    node->tokens->put(token == nullptr ? "" : token);
  });
}

hearsay_status hearsay_node_erase(hearsay_node* node, const char* name) {
  return guarded([&] { running(node).erase(required(name, "name")); });
}

hearsay_status hearsay_node_sync(hearsay_node* node, size_t copies, int64_t timeout_ms) {
  return guarded(
      [&] { hearsay::c::wait_for_copies(node, copies, timeout_ms, hearsay::sync_scope::everything); });
}

hearsay_status hearsay_node_catch_up(hearsay_node* node, int64_t quiet_ms, int64_t timeout_ms) {
  return guarded([&] {
    if (!running(node).catch_up(timeout_of(quiet_ms), timeout_of(timeout_ms)))
      hearsay::c::give_up(node, "no peer has sent all its data in time");
  });
}

hearsay_status hearsay_node_export(hearsay_node* node, const char* file) {
  return guarded([&] { running(node).export_to(required(file, "file")); });
}

hearsay_status hearsay_node_import(hearsay_node* node, const char* file) {
  return guarded([&] { running(node).import_from(required(file, "file")); });
}

hearsay_status hearsay_node_restore(hearsay_node* node, const char* file, const char* name) {
  return guarded([&] {
    running(node).restore_from(required(file, "file"),
                               name == nullptr ? std::vector<std::string>() : std::vector<std::string>{name});
  });
}
