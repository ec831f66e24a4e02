// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "bridge.hpp"
#include "database.hpp"

namespace redis {

/// A command that writes shared keys, while it runs. Word 0 is its name, and word 1 mostly its key.
class write_command {
 public:
  write_command(api::context* context, std::span<api::string*> words, bridge& to)
      : redis(context), shared(to), context_(context), words_(words) {}

  std::size_t size() const { return words_.size(); }
  std::string_view operator[](std::size_t i) const { return view(words_[i]); }
  /// Whether one of these words is an option, given in lower case.
  bool has(std::string_view option, std::size_t from, std::size_t to) const;
  bool exists(std::size_t key = 1) const { return redis.exists((*this)[key]); }

  /// Lets Redis run it, with the rights of the client, and answers the client. False after an error.
  bool run() { return run_as((*this)[0].data(), size() - 1); }
  /// The same for another command with the first arguments of this one.
  bool run_as(const char* name, std::size_t arguments);
  /// The same for a command that can create a key. A new key inherits neither what an expired one has left,
  /// nor a deadline that this server has not seen.
  bool run_creating(std::size_t key = 1);
  const reply& result() const { return *result_; }
  /// Tells the other servers, unless the key is not shared.
  void tell(change what, std::size_t key = 1) const;

  const database redis;
  bridge& shared;

 private:
  api::context* context_;
  std::span<api::string*> words_;
  std::optional<reply> result_;
};

/// Runs a command and tells what it has changed, or throws before it has changed anything.
using rule = void (*)(write_command&);
/// The rule of a command, by its name in lower case. Null if it cannot merge.
rule rule_of(std::string_view command);

/// Leads all writes of shared keys through their rules.
///
/// A notification of Redis names no members, misses an SADD of a present member, and comes too late to refuse
/// anything. So a filter puts the word `hearsay.write` before such a command. Redis then calls the module at
/// the moment at which the command runs, also in a transaction or a script.
class writes {
 public:
  /// Asks Redis for its commands.
  writes(api::context* context, bridge& to);

  void filter(api::filter* command) const;
  /// Runs the words after `hearsay.write`, which may grow, or after `hearsay.remove`. Throws if it refuses
  /// them.
  void run(api::context* context, std::span<api::string*> words, bool may_grow) const;

 private:
  struct description {
    bool writes = true;
    bool grows = false;       // and so maxmemory refuses it
    bool overwrites = false;  // its keys, whatever they have
    bool whole_database = false;
    bool single_key = false;  // in word 1
    long long arity = -1;     // negative: at least so many words
    rule merges = nullptr;

    bool fits(std::size_t words) const;
  };
  using places = boost::container::small_vector<std::size_t, 2>;

  description describe(const api::string* name) const;
  places keys_of(const description& command, std::span<api::string*> words) const;

  bridge& shared_;
  api::context* detached_;
  api::string* write_;
  api::string* remove_;  // in its place for a command that does not grow
  boost::unordered_flat_map<std::string, description> commands_;
};

}  // namespace redis
