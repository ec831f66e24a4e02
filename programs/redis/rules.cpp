// SPDX-License-Identifier: BSL-1.0
//
// What each command of Redis means for the other servers. docs/operating/redis.md has the same as a table.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <stdexcept>
#include <utility>

#include "numbers.hpp"
#include "writes.hpp"

namespace redis {
namespace rules {
namespace {

slot member(const write_command& c, kind type, std::size_t word) { return {type, std::string(c[word])}; }
bool done(const write_command& c) { return c.result().integer() != 0; }  // also true for "OK"

void tell_whole(const write_command& c, std::size_t key) {
  if (!c.shared.given().shares(c[key])) return;
  for (change& each : c.redis.read(c[key])) c.tell(std::move(each), key);
}

void tell_deadline(const write_command& c) {
  c.tell({.does = c.exists() ? change::expire : change::drop, .number = c.redis.deadline_of(c[1])});
}

// Redis has added a TTL to its own clock. If that is slow, the key would end early on all other servers.
void tell_ttl(const write_command& c) {
  if (const std::int64_t lag = c.shared.clock_lag(); lag > 0) {
    if (const std::int64_t at = c.redis.deadline_of(c[1]); at < never - lag)
      c.redis.set_deadline(c[1], at + lag);
  }
  tell_deadline(c);
}

// For a command whose options begin at this word.
void tell_expiry(const write_command& c, std::size_t first) {
  c.has("ex", first, c.size()) || c.has("px", first, c.size()) ? tell_ttl(c) : tell_deadline(c);
}

void tell_removed(const write_command& c, kind type, std::vector<std::string> members) {
  if (!c.exists()) return c.tell({change::drop});
  for (std::string& each : members) c.tell({change::remove, {type, std::move(each)}});
}

// A key that is not shared can have any type and size.
void require_shared_sources(const write_command& c, std::size_t target, std::size_t from, std::size_t to) {
  for (std::size_t i = from; i < to && c.shared.given().shares(c[target]); ++i) {
    if (!c.shared.given().shares(c[i]))
      throw std::invalid_argument(fmt::format(
          "'{}' is not shared, and cannot fill a shared key: write its content instead", c[i].substr(0, 64)));
  }
}

// Keys

void erase(write_command& c) {
  if (!c.run()) return;
  for (std::size_t key = 1; key < c.size(); ++key) c.tell({change::drop}, key);
}

// Valkey 8.1.1 gives a module no reply to a write that returns the string of a key with another type. GET has
// the same error.
bool fails_to_get(write_command& c) {
  if (c.redis.type_of(c[1]).value_or(kind::string) == kind::string) return false;
  c.run_as("get", 1);
  return true;
}

template <rule Write>
void get_and(write_command& c) {
  if (!fails_to_get(c)) Write(c);
}

void flush(write_command& c) {
  if (!c.shared.given().may_flush)
    throw std::invalid_argument(
        "this would delete the shared keys on all servers: load the module with 'flush yes' to allow it");
  if (c.run()) c.shared.drop_all();
}

void expire(write_command& c) {
  if (c.run() && done(c)) tell_ttl(c);
}

void expire_at(write_command& c) {
  if (c.run() && done(c)) tell_deadline(c);
}

// Also for a key without a deadline, since another server may be giving it one.
void persist(write_command& c) {
  if (c.run() && c.exists()) tell_deadline(c);
}

void copy(write_command& c) {
  if (c.has("db", 3, c.size())) throw std::invalid_argument("shared keys are in database 0: leave out DB");
  require_shared_sources(c, 2, 1, 2);
  if (!c.run() || !done(c) || c[1] == c[2]) return;
  if (!c.exists()) c.tell({change::drop});
  tell_whole(c, 2);
}

void store_sets(write_command& c) {
  require_shared_sources(c, 1, 2, c.size());
  if (c.run()) tell_whole(c, 1);
}

void store_scores(write_command& c) {
  const auto count = static_cast<std::size_t>(to_integer(c[2]).value_or(0));
  require_shared_sources(c, 1, 3, 3 + std::min(count, c.size() - 3));
  if (c.run()) tell_whole(c, 1);
}

void store_range(write_command& c) {
  require_shared_sources(c, 1, 2, 3);
  if (c.run()) tell_whole(c, 1);
}

// Without STORE, these commands only read.
void read_only(write_command& c) {
  if (c.has("store", 2, c.size()) || c.has("storedist", 2, c.size()))
    throw std::invalid_argument("STORE cannot be used with shared keys: read the result, and write it");
  c.run();
}

// Strings

void set_many(write_command& c) {
  if (!c.run() || !done(c)) return;
  for (std::size_t key = 1; key < c.size(); key += 2) c.tell({change::put, {}, std::string(c[key + 1])}, key);
}

void set(write_command& c) {
  if (c.size() == 3) return set_many(c);
  if (c.has("get", 3, c.size()) && fails_to_get(c)) return;
  const bool declined = c.has(c.exists() ? "nx" : "xx", 3, c.size());
  if (!c.run() || declined) return;
  // Later servers have more conditions, such as IFEQ.
  if (c.has("get", 3, c.size()) ? c.exists() && c.redis.text_of(c[1], {}) != c[2] : c.result().null()) return;
  c.tell({change::put, {}, std::string(c[2])});
  if (!c.exists() || c.redis.deadline_of(c[1]) != never) tell_expiry(c, 3);
}

void set_with_ttl(write_command& c) {
  if (!c.run()) return;
  c.tell({change::put, {}, std::string(c[3])});
  tell_ttl(c);
}

void rewrite(write_command& c) {
  if (c.run()) tell_whole(c, 1);
}

void extend(write_command& c) {
  const std::size_t length = c.redis.type_of(c[1]) == kind::string ? c.redis.length_of(c[1]) : 0;
  const std::int64_t from = c.size() == 3 ? static_cast<std::int64_t>(length) : to_integer(c[2]).value_or(0);
  if (std::cmp_greater(from, longest_word - c[c.size() - 1].size()))
    throw std::length_error(
        fmt::format("the value would exceed the {} bytes of a shared key: split it", longest_word));
  rewrite(c);
}

void get_and_expire(write_command& c) {
  if (c.run() && c.size() > 2 && !c.result().null()) tell_expiry(c, 2);
}

// INCR key, INCRBY key amount, and HINCRBY key field amount.
template <int Sign>
void count(write_command& c) {
  if (!c.run_creating()) return;
  const std::int64_t amount = c.size() == 2 ? 1 : to_integer(c[c.size() - 1]).value_or(0);
  c.tell({change::add, c.size() == 4 ? member(c, kind::hash, 2) : slot(),
          std::to_string(c.result().integer()), Sign * amount});
}

// Hashes and sets

void set_fields(write_command& c) {
  if (!c.run_creating()) return;
  for (std::size_t i = 2; i < c.size(); i += 2)
    c.tell({change::put, member(c, kind::hash, i), std::string(c[i + 1])});
}

void rewrite_field(write_command& c) {
  const slot at = member(c, kind::hash, 2);
  if (c.run_creating() && done(c)) c.tell({change::put, at, c.redis.text_of(c[1], at).value_or("")});
}

// Also for a member that is there, since another server may be removing it.
void add_members(write_command& c) {
  if (!c.run_creating()) return;
  for (std::size_t i = 2; i < c.size(); ++i) c.tell({change::put, member(c, kind::set, i)});
}

template <kind Type>
void remove_members(write_command& c) {
  if (!c.run() || !done(c)) return;
  std::vector<std::string> members;
  for (std::size_t i = 2; i < c.size(); ++i) members.emplace_back(c[i]);
  tell_removed(c, Type, std::move(members));
}

void pop_members(write_command& c) {
  if (const bool existed = c.exists(); c.run() && existed) tell_removed(c, kind::set, c.result().texts());
}

void move_member(write_command& c) {
  if (!c.run_creating(2) || !done(c)) return;
  tell_removed(c, kind::set, {std::string(c[3])});
  c.tell({change::put, member(c, kind::set, 3)}, 2);
}

// Sorted sets

// ZINCRBY and ZADD INCR end with the amount and the member.
void raise_score(write_command& c) {
  const double amount = to_score(c[c.size() - 2]);
  if (std::abs(amount) > 1e9 || (amount != 0 && std::abs(amount) < 1 / score_units))
    throw std::invalid_argument(
        fmt::format("a shared score changes by 0.000001 to 1000000000, not by {}: set it with ZADD", amount));
  if (!c.run_creating() || c.result().null()) return;
  const slot at = member(c, kind::scores, c.size() - 1);
  c.tell({change::add, at, c.redis.text_of(c[1], at).value_or("0"), std::llround(amount * score_units)});
}

void set_scores(write_command& c) {
  const auto among = [&](std::initializer_list<std::string_view> options, std::size_t from, std::size_t to) {
    return std::ranges::any_of(options, [&](std::string_view each) { return c.has(each, from, to); });
  };
  std::size_t first = 2;
  while (first < c.size() && among({"nx", "xx", "gt", "lt", "ch", "incr"}, first, first + 1)) ++first;
  if (c.has("incr", 2, first)) return raise_score(c);
  const bool conditional = among({"nx", "gt", "lt"}, 2, first);
  std::map<slot, std::optional<std::string>> before;
  for (std::size_t i = first + 1; i < c.size(); i += 2) {
    const slot at = member(c, kind::scores, i);
    before[at] = conditional ? c.redis.text_of(c[1], at) : std::nullopt;
  }
  if (!c.run_creating()) return;
  for (const auto& [at, score] : before) {
    if (auto now = c.redis.text_of(c[1], at); now && now != score) c.tell({change::put, at, std::move(*now)});
  }
}

void remove_scores(write_command& c, const char* query, std::string_view from, std::string_view to) {
  std::vector<std::string> members = c.redis.call(query, {c[1], from, to}).texts();
  if (c.run() && !members.empty()) tell_removed(c, kind::scores, std::move(members));
}

// Redis does not define such a range if the scores differ. Only a look at all members then shows what is
// gone.
void remove_by_name(write_command& c) {
  const auto score = [&](const char* rank) {
    const auto found = c.redis.call("zrange", {c[1], rank, rank, "withscores"}).texts();
    return found.empty() ? std::string() : found.back();
  };
  if (score("0") == score("-1")) return remove_scores(c, "zrangebylex", c[2], c[3]);
  std::vector<std::string> members = c.redis.call("zrange", {c[1], "0", "-1"}).texts();
  if (!c.run()) return;
  std::erase_if(members, [&](const auto& each) {
    return c.redis.text_of(c[1], {kind::scores, each}).has_value();
  });
  tell_removed(c, kind::scores, std::move(members));
}

void pop_scores(write_command& c, const char* query) {
  const std::int64_t count = c.size() == 2 ? 1 : to_integer(c[2]).value_or(0);
  count > 0 ? remove_scores(c, query, "0", std::to_string(count - 1)) : void(c.run());
}

const std::map<std::string_view, rule> all{
    {"del", erase},
    {"unlink", erase},
    {"getdel", get_and<erase>},
    {"flushall", flush},
    {"flushdb", flush},
    {"expire", expire},
    {"pexpire", expire},
    {"expireat", expire_at},
    {"pexpireat", expire_at},
    {"persist", persist},
    {"copy", copy},
    {"rename", copy},
    {"renamenx", copy},
    {"sdiffstore", store_sets},
    {"sinterstore", store_sets},
    {"sunionstore", store_sets},
    {"zdiffstore", store_scores},
    {"zinterstore", store_scores},
    {"zunionstore", store_scores},
    {"zrangestore", store_range},
    {"sort", read_only},
    {"georadius", read_only},
    {"georadiusbymember", read_only},
    {"set", set},
    {"setnx", set_many},
    {"getset", get_and<set_many>},
    {"mset", set_many},
    {"msetnx", set_many},
    {"setex", set_with_ttl},
    {"psetex", set_with_ttl},
    {"incrbyfloat", rewrite},
    {"append", extend},
    {"setrange", extend},
    {"getex", get_and_expire},
    {"incr", count<1>},
    {"incrby", count<1>},
    {"hincrby", count<1>},
    {"decr", count<-1>},
    {"decrby", count<-1>},
    {"hset", set_fields},
    {"hmset", set_fields},
    {"hsetnx", rewrite_field},
    {"hincrbyfloat", rewrite_field},
    {"hdel", remove_members<kind::hash>},
    {"sadd", add_members},
    {"srem", remove_members<kind::set>},
    {"spop", pop_members},
    {"smove", move_member},
    {"zadd", set_scores},
    {"zincrby", raise_score},
    {"zrem", remove_members<kind::scores>},
    {"zremrangebyrank", [](write_command& c) { remove_scores(c, "zrange", c[2], c[3]); }},
    {"zremrangebyscore", [](write_command& c) { remove_scores(c, "zrangebyscore", c[2], c[3]); }},
    {"zremrangebylex", remove_by_name},
    {"zpopmin", [](write_command& c) { pop_scores(c, "zrange"); }},
    {"zpopmax", [](write_command& c) { pop_scores(c, "zrevrange"); }},
};

}  // namespace
}  // namespace rules

rule rule_of(std::string_view command) {
  const auto found = rules::all.find(command);
  return found == rules::all.end() ? nullptr : found->second;
}

}  // namespace redis
