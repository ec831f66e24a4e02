// SPDX-License-Identifier: BSL-1.0
#include "keyspace.hpp"

#include <algorithm>
#include <limits>
#include <variant>

#include <hearsay/crdt/report.hpp>

namespace redis {

using hearsay::causal_context;
using hearsay::interval;
using hearsay::replica;
using hearsay::replica_id;

const entry* keyspace::find(const std::string& key) const {
  const auto* const found = store_.get(key);
  return found ? &found->store_ : nullptr;
}

keyspace keyspace::apply(replica& me, const std::string& key, const change& what) {
  keyspace delta;
  if (what.does == change::drop && !find(key)) return delta;
  constexpr std::size_t levels = 12;  // around the text of a member, in the encoding
  hearsay::detail::journal::require_sendable<levels>(this, key, what.at.member, what.text);
  try {
    store_.edit(key, delta.context_, delta.store_, [&](auto& now, auto& news) {
      write({me, context_, delta.context_}, now.store_, news.store_, what);
    });
  } catch (...) {  // a part of the change may have happened, and only the state knows which
    hearsay::report(*this, restrict(delta.context_));
    throw;
  }
  hearsay::detail::report_in_place(*this, delta);
  return delta;
}

keyspace keyspace::only(const std::string& key, const slot& at) const {
  const entry* const found = find(key);
  return found ? restrict(dots_of(*found, at)) : keyspace();
}

void keyspace::apply_to(keyspace& earlier, replica& me, const std::string& key, const change& what) {
  earlier.context_ = context_;  // so that its next dot is a new one
  merge(earlier.apply(me, key, what));
}

void keyspace::for_each_slot(const causal_context& dots, const slot_visitor& visit) const {
  dots.for_each_interval([&](replica_id by, interval within) {
    store_.for_each(by, within, [&](interval, const auto& leaf) {
      slot at;
      if (const auto* in = std::get_if<hash_field>(&leaf.inner)) at = {kind::hash, in->at->key};
      if (const auto* in = std::get_if<set_field>(&leaf.inner)) at = {kind::set, in->at->key};
      if (const auto* in = std::get_if<scores_field>(&leaf.inner)) at = {kind::scores, in->at->key};
      visit(leaf.at->key, at);
      return true;
    });
  });
}

keyspace keyspace::absorb(const keyspace& delta) {
  if (link_.to == nullptr) return causal::absorb(delta);
  const auto tell = [&](const std::string& key, const slot& at) { link_.to->before_merge(*this, key, at); };
  for_each_slot(delta.context_, tell);  // a delta does not name what it removes
  delta.for_each_slot(delta.context_, tell);
  if (!is_bottom()) return causal::absorb(delta);
  causal::operator=(delta);  // this is no replacement for the watcher
  return delta;
}

std::optional<kind> keyspace::type_of(const std::string& key) const {
  const entry* const found = find(key);
  return found ? redis::type_of(*found) : std::nullopt;
}

std::int64_t keyspace::deadline_of(const std::string& key) const {
  const entry* const found = find(key);
  return found ? redis::deadline_of(*found) : never;
}

std::optional<std::string> keyspace::text_of(const std::string& key, const slot& at) const {
  const entry* const found = find(key);
  return found ? redis::text_of(*found, at) : std::nullopt;
}

std::vector<slot> keyspace::slots_of(const std::string& key, kind type) const {
  if (type == kind::string) return {slot()};
  const entry* const found = find(key);
  return found ? members_of(*found, type) : std::vector<slot>();
}

std::vector<std::string> keyspace::ended(hearsay::dot& from, std::int64_t before) const {
  const auto next = context_.next_interval(from);
  if (!next) return from = {}, std::vector<std::string>();
  const interval rest{std::max(next->counters.lo, next->by == from.by ? from.counter : 0), next->counters.hi};
  from = {next->by, rest.hi + 1};
  std::vector<std::string> found;
  int left = 1024;
  store_.for_each(next->by, rest, [&](interval run, const auto& leaf) {
    const std::string& key = leaf.at->key;
    if (leaf.inner.index() == ends_field && deadline_of(key) < before) found.push_back(key);
    if (--left == 0) from.counter = run.hi + 1;
    return left != 0;
  });
  return found;
}

std::uint64_t keyspace::events_of(replica_id writer) const {
  std::uint64_t count = 0;
  context_.for_each_piece(writer, {1, std::numeric_limits<std::uint64_t>::max()},
                          [&](interval run, bool known) { count += known ? run.hi - run.lo + 1 : 0; });
  return count;
}

event_numbers keyspace::last_events() const {
  event_numbers last;
  context_.for_each_replica([&](replica_id writer) { last[writer.value] = context_.max(writer); });
  return last;
}

bool keyspace::has_content_from(const std::string& key, const event_numbers& last) const {
  bool has = false;
  if (const entry* const found = find(key)) {
    found->for_each_dot([&](replica_id by, interval run) {
      const auto known = last.find(by.value);
      has |= known != last.end() && run.lo <= known->second;
    });
  }
  return has;
}

}  // namespace redis
