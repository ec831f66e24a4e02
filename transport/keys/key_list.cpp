// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>
#include <sodium.h>

#include <algorithm>
#include <array>
#include <map>
#include <mutex>
#include <set>
#include <stdexcept>
#include <tuple>
#include <utility>

#include <hearsay/crdt/errors.hpp>
#include <hearsay/node/detail/object_mutex.hpp>
#include <hearsay/node/key_list.hpp>
#include <hearsay/wire/codec.hpp>

#include "transport/keys/sodium.hpp"

namespace hearsay {
namespace {

using detail::key_statement;
using kind = key_statement::kind;

constexpr std::size_t longest_name = 256;
constexpr std::chrono::hours longest_invitation{24 * 365};

std::string raw(const public_key& key) {
  return {reinterpret_cast<const char*>(key.bytes().data()), key.bytes().size()};
}

std::array<std::byte, 32> bytes_of(const std::string& raw) {
  std::array<std::byte, 32> bytes{};
  if (raw.size() != bytes.size()) throw decode_error("a key in the list of keys has the wrong size");
  std::ranges::transform(raw, bytes.begin(), [](char each) { return static_cast<std::byte>(each); });
  return bytes;
}

void check(const std::string& key) {
  try {
    static_cast<void>(public_key(bytes_of(key)));
  } catch (const std::invalid_argument&) {
    throw decode_error("the list of keys has an invalid key");
  }
}

bool is_known(const key_statement& statement) { return statement.what <= kind::revoke; }

const unsigned char* unsigned_data(const auto& text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

// The bytes that are signed. They begin with a text of their own, since the key may sign other things, too.
bytes content(key_statement statement) {
  statement.signature = "hearsay key list";
  statement.countersign.clear();
  return wire::encode(statement);
}

std::string signature(const key_pair& signer, const bytes& of) {
  std::array<unsigned char, crypto_sign_PUBLICKEYBYTES> id{};
  std::array<unsigned char, crypto_sign_SECRETKEYBYTES> secret{};
  std::string made(crypto_sign_BYTES, '\0');
  crypto_sign_seed_keypair(id.data(), secret.data(), unsigned_data(signer.seed()));
  crypto_sign_detached(reinterpret_cast<unsigned char*>(made.data()), nullptr, unsigned_data(of), of.size(),
                       secret.data());
  sodium_memzero(secret.data(), secret.size());
  return made;
}

void check(const std::string& signature, const std::string& signer, const bytes& of) {
  check(signer);
  if (signature.size() != crypto_sign_BYTES ||
      crypto_sign_verify_detached(unsigned_data(signature), unsigned_data(of), of.size(),
                                  unsigned_data(signer)) != 0)
    throw decode_error("a statement in the list of keys is not signed by the key that it names");
}

/// Remembers statements that were verified. When a cluster starts, each node sends the list that it has
/// saved, so every statement arrives many times.
class verified_statements {
 public:
  using hash = std::array<unsigned char, crypto_generichash_BYTES_MIN>;

  static hash hash_of(const key_statement& statement) {
    const bytes all = wire::encode(statement);
    hash made{};
    crypto_generichash(made.data(), made.size(), unsigned_data(all), all.size(), nullptr, 0);
    return made;
  }
  bool contain(const hash& digest) const {
    const std::lock_guard lock(mutex_);
    return hashes_.contains(digest);
  }
  void add(const hash& digest) {
    const std::lock_guard lock(mutex_);
    if (hashes_.size() >= most) hashes_.clear();
    hashes_.insert(digest);
  }

 private:
  static constexpr std::size_t most = 100'000;

  mutable detail::object_mutex mutex_;  // a child process can lock it
  std::set<hash> hashes_;
};

void verify(const key_statement& statement) {
  static auto& known = *new verified_statements;
  if (statement.name.size() > longest_name) throw decode_error("a name in the list of keys is too long");
  transport::init_sodium();
  const auto hash = verified_statements::hash_of(statement);
  if (known.contain(hash)) return;
  const bytes signed_part = content(statement);
  check(statement.signature, statement.by, signed_part);
  if (statement.what == kind::replace) {
    check(statement.countersign, statement.key, signed_part);
  } else if (is_known(statement)) {
    check(statement.key);
    if (!statement.countersign.empty())
      throw decode_error("a statement in the list of keys has a signature too many");
  }
  known.add(hash);
}

}  // namespace

key_list::key_list() = default;
key_list::key_list(const key_list&) = default;
key_list::key_list(key_list&&) noexcept = default;
key_list& key_list::operator=(const key_list&) = default;
key_list& key_list::operator=(key_list&&) noexcept = default;
key_list::~key_list() = default;
key_list::key_list(g_set<key_statement> statements) : statements_(std::move(statements)) {}

std::size_t key_list::size() const noexcept { return statements_.size(); }
hearsay::metrics key_list::metrics() const { return statements_.metrics(); }
bool operator==(const key_list& a, const key_list& b) { return a.statements_ == b.statements_; }

void key_list::merge(const key_list& other) {
  statements_.merge(other.statements_);
  report_merge(*this, other);
}

key_list key_list::absorb(const key_list& delta) {
  key_list changes(statements_.absorb(delta.statements_));
  report_merge(*this, changes);
  return changes;
}

key_list key_list::part(cursor& at, std::size_t max_bytes) const {
  return key_list(statements_.part(at, max_bytes));
}

void key_list::verify() const {
  for (const key_statement& each : statements_) hearsay::verify(each);
}

public_key key_list::key_of(const std::string& raw) { return {bytes_of(raw), public_key::checked{}}; }

key_list key_list::add(replica& by, key_statement statement, const key_pair& signer, const key_pair* other) {
  if (statement.name.size() > longest_name)
    throw std::invalid_argument(fmt::format("the name of a key has {} bytes, and can have at most {}",
                                            statement.name.size(), longest_name));
  statement.by = raw(signer.id());
  const bytes signed_part = content(statement);
  statement.signature = signature(signer, signed_part);
  if (other) statement.countersign = signature(*other, signed_part);
  return report(*this, key_list(statements_.add(by, std::move(statement))));
}

key_list key_list::trust(replica& by, const key_pair& cluster, const public_key& key,
                         const std::string& name) {
  return add(by, {.what = kind::trust, .key = raw(key), .time = by.time().wall(), .name = name}, cluster);
}

key_list key_list::invite(replica& by, const key_pair& cluster, const public_key& invited,
                          std::chrono::seconds valid) {
  if (valid <= valid.zero() || valid > longest_invitation)
    throw std::invalid_argument("an invitation has to be valid for at least a second and at most a year");
  const auto until = by.time().wall() + static_cast<std::uint64_t>(std::chrono::milliseconds(valid).count());
  return add(by, {.what = kind::invite, .key = raw(invited), .time = until}, cluster);
}

key_list key_list::replace(replica& by, const key_pair& old, const key_pair& fresh, const std::string& name) {
  return add(by, {.what = kind::replace, .key = raw(fresh.id()), .time = by.time().wall(), .name = name}, old,
             &fresh);
}

key_list key_list::revoke(replica& by, const key_pair& signer, const public_key& key) {
  return add(by, {.what = kind::revoke, .key = raw(key), .time = by.time().wall()}, signer);
}

std::vector<listed_key> key_list::keys(const public_key& cluster, std::uint64_t now) const {
  const std::string decides = raw(cluster);
  std::map<std::string, const key_statement*> first, next;  // by the key; by the key that was replaced
  std::multimap<std::string, std::string> replaced;         // by the new key; every replacement counts
  std::set<std::string> revoked;
  std::set<std::pair<std::string, std::string>> ended;  // a key, and the signer who ended it
  const auto keep = [](auto& map, const std::string& key, const key_statement& statement, bool latest) {
    const auto [at, added] = map.emplace(key, &statement);
    if (added) return;
    const bool later = std::tie(statement.time, statement) > std::tie(at->second->time, *at->second);
    if (later == latest) at->second = &statement;
  };
  for (const key_statement& each : statements_) {
    if (!is_known(each)) continue;
    const bool by_cluster = each.by == decides;
    if (each.what == kind::replace) {
      if (by_cluster) continue;
      keep(next, each.by, each, false);
      replaced.emplace(each.key, each.by);
    } else if (each.what != kind::revoke) {
      if (by_cluster) keep(first, each.key, each, true);
    } else if (by_cluster) {
      revoked.insert(each.key);
    } else {
      ended.emplace(each.key, each.by);
    }
  }

  // A revocation applies to all keys of the node. They lead to each other by replacements, which both keys
  // have signed.
  for (std::vector<std::string> left(revoked.begin(), revoked.end()); !left.empty();) {
    const auto [from, to] = replaced.equal_range(left.back());
    left.pop_back();
    for (auto at = from; at != to; ++at) {
      if (revoked.insert(at->second).second) left.push_back(at->second);
    }
  }

  std::vector<listed_key> found;
  for (const auto& [key, root] : first) {
    const key_statement* before = nullptr;  // the last one but one
    const key_statement* last = root;
    std::size_t steps = 0;
    for (auto at = next.find(key); at != next.end() && steps < next.size(); ++steps) {
      before = std::exchange(last, at->second);
      at = next.find(last->key);
    }
    if (revoked.contains(key)) {
      found.push_back({key_of(last->key), last->name, listed_key::status::revoked});
    } else if (last->what == kind::invite) {
      if (now < last->time) found.push_back({key_of(key), {}, listed_key::status::invited, last->time});
    } else {
      found.push_back({key_of(last->key), last->name, listed_key::status::trusted});
      if (before && before->what != kind::invite && !ended.contains({before->key, last->key}))
        found.push_back(
            {key_of(before->key), before->name, listed_key::status::replaced, 0, key_of(last->key)});
    }
  }
  return found;
}

bool key_list::only_replaces(const public_key& by) const {
  return size() == 1 && statements_.begin()->what == kind::replace && statements_.begin()->by == raw(by);
}

bool key_list::covers(const public_key& cluster, const public_key& key) const {
  const std::string decides = raw(cluster);
  std::vector<std::string> chain{raw(key)};
  for (std::size_t at = 0; at != chain.size(); ++at) {
    for (const key_statement& each : statements_) {
      if (each.key != chain[at]) continue;
      if (each.by == decides) return true;
      if (each.what == kind::replace && std::ranges::count(chain, each.by) == 0) chain.push_back(each.by);
    }
  }
  return false;
}

std::vector<public_key> key_list::successors(const public_key& key) const {
  std::vector<public_key> chain{key};
  for (std::size_t at = 0; at != chain.size(); ++at) {
    const std::string old = raw(chain[at]);
    for (const key_statement& each : statements_) {
      if (each.what == kind::replace && each.by == old && std::ranges::count(chain, key_of(each.key)) == 0)
        chain.push_back(key_of(each.key));
    }
  }
  chain.erase(chain.begin());
  return chain;
}

}  // namespace hearsay
