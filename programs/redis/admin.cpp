// SPDX-License-Identifier: BSL-1.0
#include "admin.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <future>
#include <stdexcept>
#include <utility>

#include "numbers.hpp"

namespace redis {
namespace {

constexpr int most_waiting = 256;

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

admin::admin(bridge& shared) : shared_(shared), keys_(shared.given().keep_keys(shared.node())) {}

void admin::save() {
  if (keys_) keys_->save();
}

// Other clients go on meanwhile.
void admin::answer_later(api::context* client, std::function<void(api::context*)> answer) {
  if ((api::GetContextFlags(client) & api::cannot_block) != 0)
    throw std::invalid_argument("this command waits: send it outside of a transaction or script");
  if (waiting_ >= most_waiting)
    throw std::runtime_error(fmt::format("{} clients wait already: try again later", most_waiting));
  std::promise<api::blocked*> blocked;  // only once there is a thread to unblock it
  std::thread([this, answer = std::move(answer), later = blocked.get_future()]() mutable {
    api::blocked* const waits = later.get();
    api::context* const to = api::GetThreadSafeContext(waits);
    try {
      answer(to);
    } catch (const std::exception& error) {
      reply_error(to, error);
    }
    api::FreeThreadSafeContext(to);
    --waiting_;
    api::UnblockClient(waits, nullptr);
  }).detach();
  ++waiting_;
  blocked.set_value(api::BlockClient(client, nullptr, nullptr, nullptr, 0));
}

void admin::members(api::context* client, const words& given) {
  require_usage(given.empty(), "HEARSAY.MEMBERS");
  std::map<std::string, words> by_name;  // a server that has restarted has several entries
  for (const auto& [id, member] : shared_.node().known_members()) {
    words& row = by_name[member.profile.name];
    if (row.empty() || member.here())
      row = {member.profile.name, member.profile.endpoint, std::string(to_string(member.status))};
  }
  std::vector<words> rows;
  for (auto& [name, row] : by_name) rows.push_back(std::move(row));
  reply_rows(client, rows);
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
  answer_later(client, [this, copies = static_cast<std::size_t>(number(0)),
                        most = std::chrono::milliseconds(number(1))](api::context* to) {
    shared_.flush();
    api::ReplyWithLongLong(to, static_cast<long long>(shared_.node().sync(copies, most).members));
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
  answer_later(client, [this, verb, given](api::context* to) {
    if (verb == "list") {
      std::vector<words> rows;
      for (const program::key_row& each : keys_->list()) rows.push_back({each.name, each.key, each.status});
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
  add("copying", stats.transferring ? 1 : 0);
  add("bytes_sent", stats.transport.bytes_sent);
  add("bytes_received", stats.transport.bytes_received);
  add("problems", problems.size());
  for (std::size_t i = 0; i < problems.size(); ++i)
    add(fmt::format("problem{}", i),
        problems[i].name + (problems[i].name.empty() ? "" : ": ") + problems[i].text);
}

}  // namespace redis
