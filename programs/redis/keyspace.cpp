// SPDX-License-Identifier: BSL-1.0
#include "keyspace.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <stdexcept>
#include <variant>

#include "numbers.hpp"

namespace redis {
namespace {

using hearsay::causal_context;
using hearsay::interval;
using hearsay::record;
using hearsay::replica;
using hearsay::replica_id;
using inside = hearsay::detail::causal_access;

enum field : std::size_t { text_field, count_field, ends_field, hash_field, set_field, scores_field };

/// The store of a field, or null while it is empty.
template <std::size_t Field>
auto store_at(const auto& in) {
  const auto* const found = inside::store(in).template get<Field>();
  return found ? &inside::store(*found) : nullptr;
}

auto cells_of(const record<entry>& in, kind type) {
  return type == kind::hash  ? store_at<hash_field>(in)
         : type == kind::set ? store_at<set_field>(in)
                             : store_at<scores_field>(in);
}

void change_cells(record<entry>& in, replica& me, kind type, const auto& how) {
  type == kind::hash  ? in.update<hash_field>(me, how)
  : type == kind::set ? in.update<set_field>(me, how)
                      : in.update<scores_field>(me, how);
}

template <std::size_t Field>
void clear(record<entry>& in, replica& me) {
  if (store_at<Field>(in)) in.update<Field>(me, [&](auto& content) { content.clear(me); });
}

const record<cell>* cell_at(const record<entry>& in, const slot& at) {
  const auto* const cells = cells_of(in, at.type);
  return cells ? cells->get(at.member) : nullptr;
}

bool counts(const auto& in) { return store_at<count_field>(in) && store_at<count_field>(in)->live(); }

/// The concurrent deadlines, in ascending order.
std::vector<ending> endings_of(const record<entry>& in) {
  const auto* const found = inside::store(in).get<ends_field>();
  return found ? found->values() : std::vector<ending>();
}

hearsay::timestamp text_stamp(const record<entry>& in) {
  return store_at<text_field>(in) ? store_at<text_field>(in)->winner()->written : hearsay::timestamp();
}

std::optional<std::string> value_of(const auto& in, kind type) {
  const std::string* const text =
      store_at<text_field>(in) ? &store_at<text_field>(in)->winner()->value : nullptr;
  if (!counts(in)) return text ? std::optional(*text) : std::nullopt;
  const auto sum = store_at<count_field>(in)->sum();
  if (type == kind::scores)
    return fmt::to_string((text ? to_score(*text) : 0) + static_cast<double>(sum) / score_units);
  const auto base = text ? to_integer(*text) : 0;
  return base ? fmt::format("{}", *base + sum) : *text;
}

void reset_count(auto& in, replica& me) {
  if (counts(in)) in.template update<count_field>(me, [&](auto& count) { count.reset(me); });
}

void count_by(hearsay::or_counter& count, replica& me, std::int64_t number) {
  const auto amount = static_cast<std::uint64_t>(number);
  if (number == 0) count.increment(me), count.decrement(me);  // the slot exists from now on
  number < 0 ? count.decrement(me, 0 - amount) : count.increment(me, amount);
}

/// Puts or adds.
void write_cell(auto& in, replica& me, const change& what) {
  if (what.does == change::add) {
    try {
      in.template update<count_field>(me, [&](auto& count) { count_by(count, me, what.number); });
      return;
    } catch (const std::overflow_error&) {  // the result replaces the counter
    }
  }
  reset_count(in, me);
  in.template update<text_field>(me, [&](auto& text) { text.set(me, what.text); });
}

void write_entry(record<entry>& in, replica& me, const change& what) {
  const auto end_at = [&](std::int64_t at) {
    in.update<ends_field>(me, [&](auto& ends) { ends.set(me, {at, text_stamp(in)}); });
  };
  if (what.does == change::expire) return end_at(what.number);
  if (what.at.type != kind::string) {
    change_cells(in, me, what.at.type, [&](entry::cells& all) {
      if (what.does == change::remove) return void(all.erase(me, what.at.member));
      all.update(me, what.at.member, [&](auto& member) { write_cell(member, me, what); });
    });
    return;
  }
  if (what.does != change::add) clear<ends_field>(in, me);
  if (what.replaces_key()) clear<hash_field>(in, me), clear<set_field>(in, me), clear<scores_field>(in, me);
  if (what.does == change::remove || what.does == change::drop)
    return clear<text_field>(in, me), reset_count(in, me);
  const hearsay::timestamp before = text_stamp(in);
  write_cell(in, me, what);
  if (store_at<ends_field>(in) && text_stamp(in) != before)
    end_at(endings_of(in).back().at);  // after an overflow
}

}  // namespace

keyspace keyspace::apply(replica& me, const std::string& key, const change& what) {
  keyspace delta;
  if (what.does == change::drop && !contains(key)) return delta;
  const auto mine = hearsay::detail::journal::limits_of(this);
  const auto most = mine.within(1, mine.check(3, key));
  std::exception_ptr failure;
  store_.edit(key, delta.context_, delta.store_, [&](record<entry>& now, record<entry>& news) {
    const auto write = [&](record<entry>& in) { write_entry(in, me, what); };
    failure = inside::change(now, context_, news, write, most);
    delta.context_ = std::move(inside::context(news));
  });
  hearsay::detail::report_in_place(*this, delta);
  if (failure) std::rethrow_exception(failure);
  return delta;
}

keyspace keyspace::only(const std::string& key, const slot& at) const {
  causal_context dots;
  const auto add = [&](const auto* from) {
    if (from) from->for_each_dot([&](replica_id by, interval run) { dots.insert(by, run); });
  };
  if (const record<entry>* const found = store_.get(key); found && at.type == kind::string) {
    add(store_at<text_field>(*found)), add(store_at<count_field>(*found)), add(store_at<ends_field>(*found));
  } else if (const record<cell>* const member = found ? cell_at(*found, at) : nullptr) {
    add(&inside::store(*member));
  }
  return restrict(dots);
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
  const record<entry>* const found = store_.get(key);
  if (found == nullptr) return std::nullopt;
  if (store_at<text_field>(*found) || counts(*found)) return kind::string;
  for (const kind type : {kind::hash, kind::set, kind::scores}) {
    if (const auto* const cells = cells_of(*found, type); cells && cells->live()) return type;
  }
  return std::nullopt;
}

std::int64_t keyspace::deadline_of(const std::string& key) const {
  const record<entry>* const found = store_.get(key);
  if (found == nullptr || !store_at<ends_field>(*found)) return never;
  const std::vector<ending> all = endings_of(*found);
  const bool seen =
      !store_at<text_field>(*found) || std::ranges::count(all, text_stamp(*found), &ending::of_text) != 0;
  return seen ? all.back().at : never;
}

std::optional<std::string> keyspace::text_of(const std::string& key, const slot& at) const {
  const record<entry>* const found = store_.get(key);
  if (found == nullptr) return std::nullopt;
  if (at.type == kind::string) return value_of(*found, at.type);
  const record<cell>* const member = cell_at(*found, at);
  return member ? value_of(*member, at.type) : std::nullopt;
}

std::vector<slot> keyspace::slots_of(const std::string& key, kind type) const {
  if (type == kind::string) return {slot()};
  std::vector<slot> all;
  if (const record<entry>* const found = store_.get(key); found && cells_of(*found, type)) {
    for (const auto& [member, content] : *cells_of(*found, type)) all.push_back({type, member});
  }
  return all;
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

}  // namespace redis
