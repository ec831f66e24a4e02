// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api.hpp"
#include "change.hpp"

namespace redis {

struct free_string {
  void operator()(api::string* text) const { api::FreeString(nullptr, text); }
};
using owned_string = std::unique_ptr<api::string, free_string>;

owned_string own(std::string_view text);
std::string_view view(const api::string* text);
std::string lower(std::string_view text);

/// The answer of Redis to a call.
class reply {
 public:
  explicit reply(api::reply* owned) : raw_(owned, api::FreeCallReply) {}

  api::reply* get() const { return raw_.get(); }
  bool failed() const { return api::CallReplyType(get()) == api::error_reply; }
  bool null() const { return api::CallReplyType(get()) == api::null_reply; }
  std::int64_t integer() const { return api::CallReplyInteger(get()); }
  /// Empty if the reply is no string or error.
  std::string text() const;
  /// All strings in a reply, at any depth.
  static std::vector<std::string> texts(api::reply* in);
  std::vector<std::string> texts() const { return texts(get()); }

 private:
  std::unique_ptr<api::reply, void (*)(api::reply*)> raw_;
};

/// The keys as Redis has them. For the serving thread only. It uses ordinary commands, so replicas, the
/// append-only file, WATCH and notifications learn of all writes. It reads without commands where it can,
/// since those count as hits and misses.
class database {
 public:
  explicit database(api::context* context) : context_(context) {}

  reply call(const char* command, const std::vector<std::string_view>& words) const;

  bool exists(std::string_view key) const;
  /// The bytes of a string, or the members of another type.
  std::size_t length_of(std::string_view key) const;
  /// Nothing if there is no such key, or it has a type that does not merge.
  std::optional<kind> type_of(std::string_view key) const;
  std::int64_t deadline_of(std::string_view key) const;
  std::optional<std::string> text_of(std::string_view key, const slot& at) const;
  /// The changes that make a key what it is.
  std::vector<change> read(std::string_view key) const;
  /// Calls `visit` for each key, which it may delete.
  void for_each_key(const std::function<void(const std::string&)>& visit) const;

  /// Sets a slot, or removes a member.
  void write(std::string_view key, const slot& at, const std::optional<std::string>& text) const;
  void set_deadline(std::string_view key, std::int64_t at) const;
  void erase(std::string_view key) const { call("del", {key}); }

 private:
  api::context* context_;
};

}  // namespace redis
