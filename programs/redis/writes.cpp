// SPDX-License-Identifier: BSL-1.0
#include "writes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <utility>

namespace redis {

bool write_command::has(std::string_view option, std::size_t from, std::size_t to) const {
  return std::ranges::any_of(words_.first(to).subspan(from),
                             [&](const api::string* word) { return lower(view(word)) == option; });
}

bool write_command::run_as(const char* name, std::size_t arguments) {
  // Replicated, in the client's protocol, under its ACL, with errors as replies.
  result_.emplace(api::Call(context_, name, "!0CEv", words_.data() + 1, arguments));
  api::ReplyWithCallReply(context_, result_->get());
  return !result_->failed();
}

bool write_command::run_creating(std::size_t key) {
  const bool existed = exists(key);
  if (!run()) return false;
  if (existed || !exists(key)) return true;
  tell({change::drop}, key);
  tell({.does = change::expire, .number = never}, key);
  return true;
}

void write_command::tell(change what, std::size_t key) const {
  if (shared.given().shares((*this)[key])) shared.add((*this)[key], std::move(what));
}

writes::writes(api::context* context, bridge& to)
    : shared_(to), detached_(api::GetDetachedThreadSafeContext(context)) {
  const auto word = [](std::string_view text) {
    return api::CreateString(nullptr, text.data(), text.size());
  };
  write_ = word("hearsay.write");
  remove_ = word("hearsay.remove");
  const reply all = database(context).call("command", {});
  for (std::size_t i = 0; i < api::CallReplyLength(all.get()); ++i) {
    enum : std::size_t { name_at, arity_at, flags_at, first_key_at, last_key_at };
    const auto part = [&](std::size_t at) {
      return api::CallReplyArrayElement(api::CallReplyArrayElement(all.get(), i), at);
    };
    const auto number = [&](std::size_t at) { return api::CallReplyInteger(part(at)); };
    const auto flagged = [flags = reply::texts(part(flags_at))](const char* flag) {
      return std::ranges::count(flags, flag) != 0;
    };
    const std::string name = lower(reply::texts(part(name_at)).at(0));
    commands_[name] = {
        .writes = flagged("write") || name == "xgroup",  // whose subcommands have the flag
        .grows = flagged("denyoom"),
        .single_key = number(first_key_at) == 1 && number(last_key_at) == 1 && !flagged("movablekeys"),
        .arity = number(arity_at),
        .merges = rule_of(name)};
  }
  for (const char* name : {"del", "unlink", "set", "setex", "psetex", "mset"}) {
    if (commands_.contains(name)) commands_[name].overwrites = true;
  }
  for (const char* name : {"flushall", "flushdb", "swapdb", "replicaof", "slaveof", "failover"}) {
    if (!commands_.contains(name)) continue;
    commands_[name].writes = commands_[name].whole_database = true;
    // Redis lists a renamed command under its original name. It has no keys by which the filter could know
    // it.
    if (database(context).call("command", {"info", name}).texts().empty())
      throw std::runtime_error(
          fmt::format("the module cannot guard a renamed {}: rename it to \"\", or use an ACL", name));
  }
}

bool writes::description::fits(std::size_t words) const {
  return arity < 0 ? std::cmp_greater_equal(words, -arity) : std::cmp_equal(words, arity);
}

// A command of a module that was loaded later counts as a write without a rule.
writes::description writes::describe(const api::string* name) const {
  const auto found = commands_.find(lower(view(name).substr(0, 64)));
  return found == commands_.end() ? description() : found->second;
}

writes::places writes::keys_of(const description& command, std::span<api::string*> words) const {
  if (command.single_key) return places(1, 1);
  int count = 0;
  const std::unique_ptr<int, void (*)(void*)> found(
      api::GetCommandKeys(detached_, words.data(), static_cast<int>(words.size()), &count), api::Free);
  places all;
  for (int i = 0; found && i < count; ++i) all.push_back(static_cast<std::size_t>(found.get()[i]));
  return all;
}

void writes::filter(api::filter* command) const {
  const description known = describe(api::CommandFilterArgGet(command, 0));
  if (!known.writes) return;
  boost::container::small_vector<api::string*, 8> words;
  for (int i = 0, count = api::CommandFilterArgsCount(command); i < count; ++i)
    words.push_back(api::CommandFilterArgGet(command, i));
  if (!known.fits(words.size())) return;  // Redis refuses it
  const auto is_shared = [&](std::size_t i) { return shared_.given().shares(view(words[i])); };
  if (known.whole_database || std::ranges::any_of(keys_of(known, {words.data(), words.size()}), is_shared))
    api::CommandFilterArgInsert(command, 0, api::HoldString(nullptr, known.grows ? write_ : remove_));
}

void writes::run(api::context* context, std::span<api::string*> words, bool may_grow) const {
  const description known = words.empty() ? description{.writes = false} : describe(words[0]);
  if (!known.writes || !known.fits(words.size()) || (known.grows && !may_grow))
    throw std::invalid_argument("hearsay.write and hearsay.remove are for the module itself: leave them out");
  write_command command(context, words, shared_);
  const auto refuse = [&](std::string_view why) {
    throw std::invalid_argument(fmt::format("{} {}", lower(command[0].substr(0, 64)), why));
  };
  if (known.merges == nullptr) {
    refuse(known.whole_database
               ? "would replace the shared keys: use a server without the module"
               : "cannot merge with the writes of other servers: use a key outside the module's 'prefix'");
  }
  if (api::GetSelectedDb(context) != 0) {
    if (const std::string name = lower(command[0]); name == "flushdb" || name == "del")
      return void(command.run());
    if (!known.whole_database)
      refuse(
          "names a shared key, and those are in database 0: select it, or use a key outside the module's "
          "'prefix'");
  }
  for (const api::string* word : words) {
    if (view(word).size() > longest_word)
      refuse(fmt::format("has an argument of {} bytes, and shared keys take {}: split it", view(word).size(),
                         longest_word));
  }
  shared_.require_working();
  for (const std::size_t key : keys_of(known, words))
    shared_.restore(command.redis, command[key], known.overwrites);
  known.merges(command);
}

}  // namespace redis
