// SPDX-License-Identifier: BSL-1.0
#include "admin.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <future>
#include <map>
#include <mutex>
#include <stdexcept>
#include <thread>
#include <utility>

#include "numbers.hpp"

namespace redis {
namespace {

constexpr std::size_t most_waiting = 256;

// The clients that have a thread. Redis gives the callback for a closed connection no data of the module.
struct waiting_clients {
  std::mutex mutex;
  std::map<api::blocked*, std::stop_source> clients;
};
waiting_clients& waiting() {
  static auto* const all = new waiting_clients;  // the threads may outlive `main`
  return *all;
}

void on_disconnect(api::context*, api::blocked* client) {
  const std::lock_guard lock(waiting().mutex);
  if (const auto found = waiting().clients.find(client); found != waiting().clients.end())
    found->second.request_stop();
}

// Like `node::sync`, but returns when the client has gone.
std::size_t wait_for_copies(const hearsay::node& node, std::size_t copies, std::chrono::milliseconds most,
                            const std::stop_token& stop) {
  std::promise<std::size_t> answer;
  std::future<std::size_t> saved = answer.get_future();
  node.sync(copies, most,
            [to = std::move(answer)](const std::exception_ptr& error, hearsay::saved_copies found) mutable {
              error ? to.set_exception(error) : to.set_value(found.members);
            });
  while (saved.wait_for(std::chrono::milliseconds(500)) != std::future_status::ready) {
    if (stop.stop_requested()) return 0;
  }
  return saved.get();
}

void require_usage(bool valid, const char* usage) {
  if (!valid) throw std::invalid_argument(fmt::format("write {}", usage));
}

std::string one_line(std::string text) {
  std::ranges::replace_if(
      text, [](unsigned char each) { return each < ' '; }, ' ');
  return text;
}

void reply_rows(api::context* client, const std::vector<admin::words>& rows) {
  api::ReplyWithArray(client, std::ssize(rows));
  for (const admin::words& row : rows) {
    api::ReplyWithArray(client, std::ssize(row));
    for (const std::string& each : row) api::ReplyWithStringBuffer(client, each.data(), each.size());
  }
}

}  // namespace

void reply_error(api::context* client, const std::exception& error) {
  api::ReplyWithError(client, one_line(fmt::format("ERR hearsay: {}", error.what())).c_str());
}

bool may_administer(api::context* client) {
  const bool has_user = (api::GetContextFlags(client) & api::in_script) != 0 ||
                        api::GetClientInfoById(nullptr, api::GetClientId(client)) == api::ok;
  if (!has_user) return true;  // another module
  api::string* const name = api::GetCurrentUserName(client);
  if (name == nullptr) return false;
  const std::unique_ptr<api::user, int (*)(api::user*)> user(api::GetModuleUserFromUserName(name),
                                                             api::FreeModuleUser);
  api::FreeString(client, name);
  if (!user) return false;
  const owned_string rules(api::GetModuleUserACLString(user.get()));
  if (view(rules.get()).find("+@all") == std::string_view::npos) return true;  // so it was allowed by name
  const auto may_run = [&](const std::vector<std::string_view>& command) {
    std::vector<owned_string> owned;
    std::vector<api::string*> words;
    for (const std::string_view each : command) words.push_back(owned.emplace_back(own(each)).get());
    return api::ACLCheckCommandPermissions(user.get(), words.data(), static_cast<int>(words.size())) ==
           api::ok;
  };
  // Whoever can change users can get any right. If ACL was renamed, another command of @admin stands for it.
  return may_run({"acl", "setuser", "name"}) || (errno == ENOENT && may_run({"lastsave"}));
}

admin::admin(bridge& shared) : shared_(shared), keys_(shared.given().keep_keys(shared.node())) {}

void admin::save() {
  if (keys_) keys_->save();
}

// Other clients go on meanwhile.
void admin::answer_later(api::context* client, answer later) {
  if ((api::GetContextFlags(client) & api::cannot_block) != 0)
    throw std::invalid_argument("this command waits: send it outside of a transaction or script");
  const std::lock_guard lock(waiting().mutex);
  if (waiting().clients.size() >= most_waiting)
    throw std::runtime_error(fmt::format("{} clients wait already: try again later", most_waiting));
  const std::stop_source left;
  std::promise<std::pair<api::blocked*, api::context*>> blocked;  // only once there is a thread to unblock it
  std::thread([later = std::move(later), stop = left.get_token(), begun = blocked.get_future()]() mutable {
    const auto [waits, to] = begun.get();
    try {
      later(to, stop);
    } catch (const std::exception& error) {
      reply_error(to, error);
    }
    api::FreeThreadSafeContext(to);
    {
      const std::lock_guard ending(waiting().mutex);
      waiting().clients.erase(waits);
    }
    api::UnblockClient(waits, nullptr);
  }).detach();
  api::blocked* const waits = api::BlockClient(client, nullptr, nullptr, nullptr, 0);
  api::SetDisconnectCallback(waits, on_disconnect);
  waiting().clients.emplace(waits, left);
  blocked.set_value({waits, api::GetThreadSafeContext(waits)});
}

void admin::members(api::context* client, const words& given) {
  require_usage(given.empty(), "HEARSAY.MEMBERS");
  std::vector<words> rows;
  const servers::list listed = shared_.cluster().all();
  for (const auto& [name, server] : listed)
    rows.push_back({name, server.latest.profile.endpoint, std::string(to_string(server.latest.status))});
  for (const auto& [name, endpoint] : shared_.missing().unlisted(listed))
    rows.push_back({name, endpoint, "dead"});
  reply_rows(client, rows);
}

void admin::forget(api::context* client, const words& given) {
  require_usage(given.size() == 1, "HEARSAY.FORGET NAME");
  shared_.missing().forget(given[0]);
  api::ReplyWithSimpleString(client, "OK");
}

void admin::online(api::context* client, const words& given) {
  const std::string wanted = given.size() == 1 ? lower(given[0]) : "";
  require_usage(wanted == "yes" || wanted == "no", "HEARSAY.ONLINE yes, or HEARSAY.ONLINE no");
  shared_.node().set_online(wanted == "yes");
  api::ReplyWithSimpleString(client, "OK");
}

void admin::sync(api::context* client, const words& given) {
  const auto number = [&](std::size_t i) { return given.size() == 2 ? to_integer(given[i]).value_or(0) : 0; };
  require_usage(number(0) > 0 && number(1) > 0 && number(1) <= 3'600'000,
                "HEARSAY.SYNC SERVERS MILLISECONDS, with 1 to 3600000 milliseconds");
  if ((api::GetContextFlags(client) & api::cannot_block) == 0) shared_.end_window();
  answer_later(client,
               [this, id = api::GetClientId(client), copies = static_cast<std::size_t>(number(0)),
                most = std::chrono::milliseconds(number(1))](api::context* to, const std::stop_token& left) {
                 shared_.flush();
                 std::size_t saved = 0;
                 bool discarded = false;
                 try {
                   saved = wait_for_copies(shared_.node(), copies, most, left);
                 } catch (const hearsay::gossip::discarded_error&) {
                   discarded = true;
                 }
                 if (discards_.report(id, shared_.discard_mark()) || discarded)
                   throw std::runtime_error(
                       "writes of this server are discarded, because another node has erased or restored "
                       "'redis': repeat those that are missing");
                 api::ReplyWithLongLong(to, static_cast<long long>(saved));
               });
}

void admin::keys(api::context* client, const words& given) {
  const std::string verb = given.empty() ? "" : lower(given[0]);
  require_usage(verb == "revoke"
                    ? given.size() == 2
                    : given.size() == 1 && (verb == "list" || verb == "invite" || verb == "rotate"),
                "HEARSAY.KEYS LIST, INVITE, ROTATE or REVOKE NAME");
  if (!keys_)
    throw std::runtime_error(
        "this server has no list of keys: load the module with 'keys FOLDER', and without a secret");
  answer_later(client, [this, verb, given](api::context* to, const std::stop_token&) {
    if (verb == "list") {
      std::vector<words> rows;
      for (const hearsay::settings::key_row& each : keys_->list())
        rows.push_back({each.name, each.key, each.status});
      reply_rows(to, rows);
    } else if (verb == "invite") {
      api::ReplyWithSimpleString(to, keys_->invite().c_str());
    } else if (verb == "revoke") {
      api::ReplyWithLongLong(to, keys_->revoke(given[1]) ? 1 : 0);
    } else {
      keys_->rotate();
      api::ReplyWithSimpleString(to, "OK");
    }
  });
}

void admin::info(api::info* to) {
  if (api::InfoAddSection(to, "") != api::ok) return;  // the client has asked for other sections
  const auto add = [&](const std::string& name, const auto& value) {
    api::InfoAddFieldCString(to, name.c_str(), one_line(fmt::to_string(value)).c_str());
  };
  const hearsay::node& node = shared_.node();
  const hearsay::node_stats stats = node.stats();
  const auto members = node.members();
  auto problems = node.health();
  for (const auto& [id, member] : members) {
    const auto theirs = member.profile.tags.find("prefixes");
    if (theirs != member.profile.tags.end() &&
        theirs->second != shared_.given().node.gossip.members->tags.at("prefixes"))
      problems.push_back(
          {{}, member.profile.name, "it shares other keys: give all servers the same 'prefix'"});
  }
  add("name", shared_.given().node.name);
  add("endpoint", node.endpoint());
  add("online", node.online() ? 1 : 0);
  add("members", members.size());
  add("members_behind",
      std::ranges::count_if(stats.unacknowledged, [](const auto& each) { return each.second != 0; }));
  add("stored_keys", shared_.stored_keys());
  add("caught_up", shared_.is_caught_up() ? 1 : 0);
  add("copying", stats.transferring ? 1 : 0);
  add("bytes_sent", stats.transport.bytes_sent);
  add("bytes_received", stats.transport.bytes_received);
  add("problems", problems.size());
  for (std::size_t i = 0; i < problems.size(); ++i)
    add(fmt::format("problem{}", i),
        problems[i].name + (problems[i].name.empty() ? "" : ": ") + problems[i].text);
}

}  // namespace redis
