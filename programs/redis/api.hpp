// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

/// The functions of Redis' interface for modules that this one uses, under their own names. Redis 7.0 and
/// later have them, and so has Valkey. Debian has no redismodule.h.
namespace redis::api {

struct context;
struct string;
struct key;
struct reply;
struct filter;
struct info;
struct blocked;
struct user;
struct event {
  std::uint64_t id, version;
};
using command = int(context*, string**, int);

inline constexpr int ok = 0, failed = 1;
// Opens a key without counting that as its use. Redis 7.0 counts a hit or a miss unless it is for writing.
inline constexpr int peek = 1 | 2 | 1 << 16, read_access = 1;
inline constexpr int closing_modifies_nothing = 1 << 1;  // an option of the module, for WATCH
inline constexpr int in_script = 1, is_replica = 1 << 3, is_cluster = 1 << 5, cannot_block = 1 << 21;
inline constexpr int expirations = 1 << 8, evictions = 1 << 9, not_own_calls = 1;
inline constexpr int string_key = 1, hash_key = 3, set_key = 4, scores_key = 5;
inline constexpr int string_reply = 0, error_reply = 1, integer_reply = 2, array_reply = 3, null_reply = 4,
                     set_reply = 6;
/// The beginning of the data of the event `client_change`.
struct changed_client {
  std::uint64_t version, flags, id;
};
inline constexpr std::uint64_t client_connected = 0;
inline constexpr event loading{3, 1}, client_change{4, 1}, shutdown{5, 1}, cron{8, 1}, event_loop{15, 1};
inline constexpr std::uint64_t loading_ended = 3, before_sleep = 0;

struct symbol {
  const char* name;
  void* address;  // of the pointer to the function
};
inline std::vector<symbol> symbols;

/// A function that `load` looks up.
template <class Signature>
class function {
 public:
  explicit function(const char* name) { symbols.push_back({name, &call_}); }
  operator Signature*() const { return call_; }

 private:
  Signature* call_ = nullptr;
};

#define HEARSAY_API(name, ...) inline function<__VA_ARGS__> name("RedisModule_" #name)
HEARSAY_API(Log, void(context*, const char*, const char*, ...));
HEARSAY_API(SetModuleAttribs, void(context*, const char*, int, int));
HEARSAY_API(SetModuleOptions, void(context*, int));
HEARSAY_API(IsModuleNameBusy, int(const char*));
HEARSAY_API(CreateCommand, int(context*, const char*, command*, const char*, int, int, int));
HEARSAY_API(GetContextFlags, int(context*));
HEARSAY_API(GetDetachedThreadSafeContext, context*(context*));
HEARSAY_API(GetSelectedDb, int(context*));
HEARSAY_API(SelectDb, int(context*, int));
HEARSAY_API(AvoidReplicaTraffic, int());
HEARSAY_API(Milliseconds, long long());
HEARSAY_API(Free, void(void*));
HEARSAY_API(CreateString, string*(context*, const char*, std::size_t));
HEARSAY_API(HoldString, string*(context*, string*));
HEARSAY_API(FreeString, void(context*, string*));
HEARSAY_API(StringPtrLen, const char*(const string*, std::size_t*));
HEARSAY_API(OpenKey, key*(context*, string*, int));
HEARSAY_API(CloseKey, void(key*));
HEARSAY_API(KeyType, int(key*));
HEARSAY_API(GetAbsExpire, long long(key*));
HEARSAY_API(ValueLength, std::size_t(key*));
HEARSAY_API(StringDMA, char*(key*, std::size_t*, int));
HEARSAY_API(HashGet, int(key*, int, ...));
HEARSAY_API(ZsetScore, int(key*, string*, double*));
HEARSAY_API(Call, reply*(context*, const char*, const char*, ...));
HEARSAY_API(FreeCallReply, void(reply*));
HEARSAY_API(CallReplyType, int(reply*));
HEARSAY_API(CallReplyLength, std::size_t(reply*));
HEARSAY_API(CallReplyInteger, long long(reply*));
HEARSAY_API(CallReplyStringPtr, const char*(reply*, std::size_t*));
HEARSAY_API(CallReplyArrayElement, reply*(reply*, std::size_t));
HEARSAY_API(CallReplySetElement, reply*(reply*, std::size_t));
HEARSAY_API(ReplyWithCallReply, int(context*, reply*));
HEARSAY_API(ReplyWithError, int(context*, const char*));
HEARSAY_API(ReplyWithSimpleString, int(context*, const char*));
HEARSAY_API(ReplyWithStringBuffer, int(context*, const char*, std::size_t));
HEARSAY_API(ReplyWithLongLong, int(context*, long long));
HEARSAY_API(ReplyWithArray, int(context*, long));
HEARSAY_API(GetCommandKeys, int*(context*, string**, int, int*));
HEARSAY_API(RegisterCommandFilter, void*(context*, void (*)(filter*), int));
HEARSAY_API(CommandFilterArgsCount, int(filter*));
HEARSAY_API(CommandFilterArgGet, string*(filter*, int));
HEARSAY_API(CommandFilterArgInsert, int(filter*, int, string*));
HEARSAY_API(SubscribeToKeyspaceEvents, int(context*, int, int (*)(context*, int, const char*, string*)));
HEARSAY_API(SubscribeToServerEvent, int(context*, event, void (*)(context*, event, std::uint64_t, void*)));
HEARSAY_API(CreateTimer, std::uint64_t(context*, long long, void (*)(context*, void*), void*));
HEARSAY_API(EventLoopAddOneShot, int(void (*)(void*), void*));
HEARSAY_API(BlockClient, blocked*(context*, command*, command*, void (*)(context*, void*), long long));
HEARSAY_API(SetDisconnectCallback, void(blocked*, void (*)(context*, blocked*)));
HEARSAY_API(UnblockClient, int(blocked*, void*));
HEARSAY_API(GetThreadSafeContext, context*(blocked*));
HEARSAY_API(FreeThreadSafeContext, void(context*));
HEARSAY_API(GetClientId, unsigned long long(context*));
HEARSAY_API(GetClientInfoById, int(void*, std::uint64_t));
HEARSAY_API(GetCurrentUserName, string*(context*));
HEARSAY_API(GetModuleUserFromUserName, user*(string*));
HEARSAY_API(GetModuleUserACLString, string*(user*));
HEARSAY_API(FreeModuleUser, int(user*));
HEARSAY_API(ACLCheckCommandPermissions, int(user*, string**, int));
HEARSAY_API(RegisterInfoFunc, int(context*, void (*)(info*, int)));
HEARSAY_API(InfoAddSection, int(info*, const char*));
HEARSAY_API(InfoAddFieldCString, int(info*, const char*, const char*));
#undef HEARSAY_API

/// Looks up all functions. Returns the name of the first one that the server lacks, or null.
inline const char* load(context* of_server) {
  const auto find = *reinterpret_cast<int (**)(const char*, void*)>(of_server);  // a context begins with it
  for (const symbol& each : symbols) {
    if (find(each.name, each.address) != ok) return each.name;
  }
  return nullptr;
}

}  // namespace redis::api
