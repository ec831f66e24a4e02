// SPDX-License-Identifier: BSL-1.0
#include "database.hpp"

#include <fmt/format.h>

#include <span>
#include <stdexcept>
#include <utility>

namespace redis {
namespace {

std::string text_in(api::reply* raw) {
  std::size_t size = 0;
  const char* const text = api::CallReplyStringPtr(raw, &size);
  return text == nullptr ? std::string() : std::string(text, size);
}

void add_texts(api::reply* raw, std::vector<std::string>& to) {
  const int type = api::CallReplyType(raw);
  if (type == api::string_reply) to.push_back(text_in(raw));
  if (type != api::array_reply && type != api::set_reply) return;
  const auto& element = type == api::set_reply ? api::CallReplySetElement : api::CallReplyArrayElement;
  for (std::size_t i = 0; i < api::CallReplyLength(raw); ++i) add_texts(element(raw, i), to);
}

std::unique_ptr<api::key, void (*)(api::key*)> peek(api::context* context, std::string_view key) {
  return {api::OpenKey(context, own(key).get(), api::peek), api::CloseKey};
}

}  // namespace

owned_string own(std::string_view text) {
  return owned_string(api::CreateString(nullptr, text.data(), text.size()));
}

std::string_view view(const api::string* text) {
  std::size_t size = 0;
  const char* const begin = api::StringPtrLen(text, &size);
  return {begin, size};
}

std::string lower(std::string_view text) {
  std::string made(text);
  for (char& each : made) each = each >= 'A' && each <= 'Z' ? static_cast<char>(each - 'A' + 'a') : each;
  return made;
}

std::string reply::text() const { return text_in(get()); }

std::vector<std::string> reply::texts(api::reply* in) {
  std::vector<std::string> all;
  add_texts(in, all);
  return all;
}

reply database::call(const char* command, const std::vector<std::string_view>& words) const {
  boost::container::small_vector<owned_string, 4> owned;
  boost::container::small_vector<api::string*, 4> arguments;
  for (const std::string_view each : words) arguments.push_back(owned.emplace_back(own(each)).get());
  reply made(api::Call(context_, command, "!v", arguments.data(), arguments.size()));
  if (made.get() == nullptr)
    throw std::runtime_error(std::string(command) +
                             " is a command that the module needs: remove its rename-command");
  return made;
}

bool database::exists(std::string_view key) const { return api::KeyType(peek(context_, key).get()) != 0; }

std::size_t database::length_of(std::string_view key) const {
  return api::ValueLength(peek(context_, key).get());
}

std::optional<kind> database::type_of(std::string_view key) const {
  switch (api::KeyType(peek(context_, key).get())) {
    case api::string_key:
      return kind::string;
    case api::hash_key:
      return kind::hash;
    case api::set_key:
      return kind::set;
    case api::scores_key:
      return kind::scores;
    default:
      return std::nullopt;
  }
}

std::int64_t database::deadline_of(std::string_view key) const {
  const auto found = peek(context_, key);
  const long long at = found ? api::GetAbsExpire(found.get()) : -1;
  return at < 0 ? never : at;
}

// Never within a notification: StringDMA can free a value that the running command still uses.
std::optional<std::string> database::text_of(std::string_view key, const slot& at) const {
  if (type_of(key) != at.type) return std::nullopt;
  const auto found = peek(context_, key);
  if (at.type == kind::string) {
    std::size_t size = 0;
    const char* const text = api::StringDMA(found.get(), &size, api::read_access);
    return std::string(text, size);
  }
  const owned_string member = own(at.member);
  if (double score = 0; at.type == kind::scores) {
    if (api::ZsetScore(found.get(), member.get(), &score) != api::ok) return std::nullopt;
    return fmt::to_string(score);
  }
  api::string* value = nullptr;
  api::HashGet(found.get(), 0, member.get(), &value, nullptr);
  return value == nullptr ? std::nullopt : std::optional(std::string(view(owned_string(value).get())));
}

std::vector<change> database::read(std::string_view key) const {
  std::vector<change> all{{change::drop}};
  const auto type = type_of(key);
  if (type == kind::string) {
    all.push_back({change::put, {}, text_of(key, {}).value_or("")});
  } else if (type == kind::set) {
    for (std::string& member : call("smembers", {key}).texts())
      all.push_back({change::put, {*type, std::move(member)}});
  } else if (type) {
    auto pairs =
        (type == kind::hash ? call("hgetall", {key}) : call("zrange", {key, "0", "-1", "withscores"}))
            .texts();
    for (std::size_t i = 0; i + 1 < pairs.size(); i += 2)
      all.push_back({change::put, {*type, std::move(pairs[i])}, std::move(pairs[i + 1])});
  }
  if (const std::int64_t at = deadline_of(key); at != never || (type && type != kind::string))
    all.push_back({.does = change::expire, .number = at});
  return all;
}

void database::for_each_key(const std::function<void(const std::string&)>& visit) const {
  std::string cursor = "0";
  do {
    const std::vector<std::string> found = call("scan", {cursor, "count", "1000"}).texts();
    cursor = found.at(0);
    for (const std::string& key : std::span(found).subspan(1)) visit(key);
  } while (cursor != "0");
}

void database::write(std::string_view key, const slot& at, const std::optional<std::string>& text) const {
  switch (at.type) {
    case kind::string:
      return void(call("set", {key, text.value(), "keepttl"}));
    case kind::hash:
      return void(text ? call("hset", {key, at.member, *text}) : call("hdel", {key, at.member}));
    case kind::set:
      return void(call(text ? "sadd" : "srem", {key, at.member}));
    case kind::scores:
      return void(text ? call("zadd", {key, *text, at.member}) : call("zrem", {key, at.member}));
  }
}

void database::set_deadline(std::string_view key, std::int64_t at) const {
  if (deadline_of(key) != at)
    at == never ? call("persist", {key}) : call("pexpireat", {key, std::to_string(at)});
}

}  // namespace redis
