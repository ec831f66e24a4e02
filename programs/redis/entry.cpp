// SPDX-License-Identifier: BSL-1.0
#include "entry.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <stdexcept>
#include <utility>

#include "numbers.hpp"

namespace redis {
namespace {

using access = hearsay::detail::causal_access;

/// The store of a field, or null while it is empty.
template <std::size_t Field>
auto store_at(const auto& in) {
  const auto* const found = in.template get<Field>();
  return found ? &access::store(*found) : nullptr;
}

auto cells_of(const entry& in, kind type) {
  return type == kind::hash  ? store_at<hash_field>(in)
         : type == kind::set ? store_at<set_field>(in)
                             : store_at<scores_field>(in);
}

const cell* cell_at(const entry& in, const slot& at) {
  const auto* const all = cells_of(in, at.type);
  return all ? all->get(at.member) : nullptr;
}

bool counts(const auto& in) { return store_at<count_field>(in) && store_at<count_field>(in)->live(); }

/// The latest of the concurrent deadlines. There has to be one.
std::int64_t latest_ending(const entry& in) {
  std::optional<std::int64_t> latest;
  store_at<ends_field>(in)->for_each(
      [&](hearsay::dot, const ending& each) { latest = std::max(latest.value_or(each.at), each.at); });
  return *latest;
}

hearsay::timestamp text_stamp(const entry& in) {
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
  return base ? hearsay::detail::decimal(*base + sum) : *text;
}

/// Calls `how(field, news)` with a field of a state and of its delta.
template <std::size_t Field, class Fields>
void edit(Fields& now, Fields& news, const auto& how) {
  now.template edit<Field>(
      [&](auto& mine) { news.template edit<Field>([&](auto& added) { how(mine, added); }); });
}

void edit_cells(entry& now, entry& news, kind type, const auto& how) {
  type == kind::hash  ? edit<hash_field>(now, news, how)
  : type == kind::set ? edit<set_field>(now, news, how)
                      : edit<scores_field>(now, news, how);
}

template <std::size_t Field>
void clear_values(const writer& by, entry& now) {
  if (store_at<Field>(now)) now.edit<Field>([&](auto& values) { values.store_.clear(by.seen); });
}

/// Calls `how(counter)`. Once for each delta.
template <class Fields>
void edit_count(const writer& by, Fields& now, Fields& news, const auto& how) {
  edit<count_field>(now, news, [&](hearsay::or_counter& count, hearsay::or_counter& added) {
    const auto name = [] { return std::optional<std::uint64_t>(count_field); };
    const std::exception_ptr failure = access::change(count, by.context, added, how, {}, {name});
    by.seen.merge(std::exchange(access::context(added), {}));
    if (failure) std::rethrow_exception(failure);
  });
}

/// Returns false if the sum would not fit.
bool count_by(hearsay::or_counter& count, hearsay::replica& me, std::int64_t number) try {
  const auto amount = static_cast<std::uint64_t>(number);
  if (number == 0) count.increment(me), count.decrement(me);  // the slot exists from now on
  number < 0 ? count.decrement(me, 0 - amount) : count.increment(me, amount);
  return true;
} catch (const std::overflow_error&) {
  return false;
}

/// Puts or adds. After an overflow, the result replaces the counter.
template <class Fields>
void write_cell(const writer& by, Fields& now, Fields& news, const change& what) {
  bool counted = false;
  if (what.does == change::add || counts(now)) {
    edit_count(by, now, news, [&](hearsay::or_counter& count) {
      counted = what.does == change::add && count_by(count, by.me, what.number);
      if (!counted) count.reset(by.me);
    });
  }
  if (counted) return;
  edit<text_field>(now, news, [&](texts& text, texts& added) {
    text.store_.set(by.context, by.me, {what.text}, by.seen, added.store_);
  });
}

}  // namespace

void write(const writer& by, entry& now, entry& news, const change& what) {
  const auto end_at = [&](std::int64_t at) {
    edit<ends_field>(now, news, [&](endings& ends, endings& added) {
      ends.store_.write(by.context, by.me.author(), {at, text_stamp(now)}, by.seen, added.store_);
    });
  };
  if (what.does == change::expire) return end_at(what.number);
  if (what.at.type != kind::string) {
    return edit_cells(now, news, what.at.type, [&](cells& all, cells& added) {
      if (what.does == change::remove) return all.store_.erase(what.at.member, by.seen, added.store_);
      all.store_.edit(what.at.member, by.seen, added.store_,
                      [&](cell& member, cell& written) { write_cell(by, member, written, what); });
    });
  }
  if (what.does != change::add) clear_values<ends_field>(by, now);
  for (const kind type : {kind::hash, kind::set, kind::scores}) {
    if (what.replaces_key() && cells_of(now, type))
      edit_cells(now, news, type, [&](cells& all, cells& added) { all.store_.clear(by.seen, added.store_); });
  }
  if (what.does == change::remove || what.does == change::drop) {
    clear_values<text_field>(by, now);
    if (counts(now)) edit_count(by, now, news, [&](hearsay::or_counter& count) { count.reset(by.me); });
    return;
  }
  const hearsay::timestamp before = text_stamp(now);
  write_cell(by, now, news, what);
  if (store_at<ends_field>(now) && text_stamp(now) != before)
    end_at(latest_ending(now));  // after an overflow
}

std::optional<kind> type_of(const entry& in) {
  if (store_at<text_field>(in) || counts(in)) return kind::string;
  for (const kind type : {kind::hash, kind::set, kind::scores}) {
    if (const auto* const all = cells_of(in, type); all && all->live()) return type;
  }
  return std::nullopt;
}

std::int64_t deadline_of(const entry& in) {
  if (!store_at<ends_field>(in)) return never;
  bool seen = !store_at<text_field>(in);
  store_at<ends_field>(in)->for_each(
      [&](hearsay::dot, const ending& each) { seen = seen || each.of_text == text_stamp(in); });
  return seen ? latest_ending(in) : never;
}

std::optional<std::string> text_of(const entry& in, const slot& at) {
  if (at.type == kind::string) return value_of(in, at.type);
  const cell* const member = cell_at(in, at);
  return member ? value_of(*member, at.type) : std::nullopt;
}

std::vector<slot> members_of(const entry& in, kind type) {
  std::vector<slot> found;
  if (const auto* const all = cells_of(in, type))
    all->for_each_key([&](const std::string& member) { found.push_back({type, member}); });
  return found;
}

hearsay::causal_context dots_of(const entry& in, const slot& at) {
  hearsay::causal_context dots;
  const auto add = [&](const auto* from) {
    if (from)
      from->for_each_dot([&](hearsay::replica_id by, hearsay::interval run) { dots.insert(by, run); });
  };
  if (at.type == kind::string) {
    add(store_at<text_field>(in)), add(store_at<count_field>(in)), add(store_at<ends_field>(in));
  } else {
    add(cell_at(in, at));
  }
  return dots;
}

}  // namespace redis
