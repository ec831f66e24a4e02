// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <cstring>
#include <new>
#include <tuple>
#include <vector>

#include <hearsay/document/detail/path_store.hpp>

#include "notes.hpp"
#include "path_view.hpp"

namespace hearsay::detail {
namespace {

using node = path_store::node;

static_assert(sizeof(dot) == 16, "the bytes of an id have no padding");

std::uint64_t code_of(slot_number parent, std::string_view name) {
  return fingerprint(name) + parent * std::uint64_t{0x9e37'79b9'7f4a'7c15};
}

std::uint64_t count_dots(const node& of) noexcept {
  return of.items.dots() + (of.birth.empty() ? 0 : 1) +
         (of.more ? of.more->text.dots() + of.more->sums.dots() : 0);
}

bool is_single(const path_store::content& what) noexcept { return what.index() < 2; }

// Calls `f(replica_id, interval, single)` for the dots of a node.
void for_each_dot_of(const node& of, const auto& f) {
  of.items.for_each_dot([&](replica_id by, interval run) { f(by, run, true); });
  if (const dot id = of.birth.empty() ? dot() : of.step().id(); id.counter != 0)
    f(id.by, interval{id.counter, id.counter}, true);
  if (!of.more) return;
  of.more->text.for_each_dot([&](replica_id by, interval run) { f(by, run, false); });
  of.more->sums.for_each_dot([&](replica_id by, interval run) { f(by, run, false); });
}

void for_each_slot(const slot_table<node>& nodes, const auto& f) {
  for (auto x = nodes.next_alive(0); x != no_slot; x = nodes.next_alive(x + 1)) f(x);
}

bool same_path(const path_store::leaf& a, const path_store::leaf& b) {
  auto x = a.at, y = b.at;
  for (; x != 0 && y != 0; x = (*a.in)[x].parent, y = (*b.in)[y].parent) {
    if ((*a.in)[x].step() != (*b.in)[y].step()) return false;
  }
  return x == y && a.inner.index() == b.inner.index();
}

}  // namespace

dot path_step::id() const noexcept {
  dot read;
  std::memcpy(static_cast<void*>(&read), name.data(), sizeof read);
  return read;
}

// Reading.

slot_number path_store::find(slot_number parent, path_step step) const {
  if (parent == no_slot) return no_slot;
  if (body_->found) {
    return body_->found->children.find(code_of(parent, step.name), [&](slot_number x) {
      return (*this)[x].parent == parent && (*this)[x].step() == step;
    });
  }
  auto x = (*this)[parent].first;
  while (x != no_slot && (*this)[x].step() != step) x = (*this)[x].next;
  return x;
}

bool path_store::is_marked(slot_number x, json_kind kind) const noexcept {
  bool found = false;
  for_each_marker(*this, x, kind, [&](dot) { found = true; });
  return found;
}

path_store::markers path_store::markers_of(slot_number x, json_kind kind) const {
  markers found;
  boost::container::small_vector<dot, 4> all;
  for_each_marker(*this, x, kind, [&](dot which) { all.push_back(which); });
  for (auto each = all.rbegin(); each != all.rend(); ++each) {  // a claim can follow its base at once
    if (each + 1 == all.rend() || each[1] != dot{each->by, each->counter - 1}) {
      found.bases.insert(found.bases.begin(), *each);
    } else {
      found.claims.insert(found.claims.begin(), {each[1], each[0]});
      ++each;
    }
  }
  // A stand-in does not count once the real base has arrived. Otherwise the erase of that base would cause no
  // copy. The next `set` of another writer would cause one, and bring back the elements that it has removed.
  const auto stands_in = [&](dot each) { return is_stand_in(*this, x, each); };
  if (!std::ranges::all_of(found.bases, stands_in))
    found.bases.erase(std::remove_if(found.bases.begin(), found.bases.end(), stands_in), found.bases.end());
  return found;
}

bool path_store::has_long_strings(slot_number x) const noexcept {
  const node& here = (*this)[x];
  if (!here.more) return false;
  std::uint64_t announced = 0;
  here.items.for_each([&](dot, const json_item& each) { announced += each.announced(); });
  // A node before version 0.4 can edit such a string, which makes it a text.
  return announced != 0 && announced == here.more->text.size() && !is_marked(x, json_kind::text);
}

const json_item* path_store::scalar(slot_number x) const noexcept {
  const json_item* best = nullptr;
  (*this)[x].items.for_each([&](dot, const json_item& each) {
    if (each.is_scalar() && (best == nullptr || best->written() <= each.written())) best = &each;
  });
  return best;
}

const json_item* path_store::last_move(slot_number x) const noexcept {
  const json_item* best = nullptr;
  (*this)[x].items.for_each([&](dot, const json_item& each) {
    if (each.what() == json_item::move && (best == nullptr || best->number() <= each.number())) best = &each;
  });
  return best;
}

std::string_view path_store::place(slot_number element) const noexcept {
  const json_item* const moved = last_move(element);
  return moved != nullptr ? moved->text() : view_of((*this)[element].birth);
}

slot_number path_store::element(slot_number list, std::size_t position) const {
  const std::size_t wanted = body_->order.before((*this)[list].front) + position;
  return body_->order.last([&](slot_number, std::uint32_t before) { return before <= wanted; }).first;
}

std::size_t path_store::position(slot_number element) const noexcept {
  return body_->order.before(element) - body_->order.before((*this)[(*this)[element].parent].front);
}

std::size_t path_store::heap() const noexcept {
  if (!body_) return 0;
  std::size_t sum = sizeof(body) + body_->nodes.heap() + body_->order.heap();
  if (const auto& found = body_->found)
    sum += sizeof(indexes) + key_index<true>::heap(body_->nodes.end()) + found->singles.heap() +
           found->others.heap();
  for_each_slot(body_->nodes, [&](slot_number x) {
    const node& each = (*this)[x];
    sum += each.items.heap();
    if (each.more) sum += sizeof(text_and_sums) + each.more->text.heap() + each.more->sums.heap();
  });
  return sum;
}

timestamp path_store::newest() const noexcept {
  timestamp latest;
  if (!body_) return latest;
  for_each_slot(body_->nodes, [&](slot_number x) {
    if (const json_item* const found = scalar(x)) latest = std::max(latest, found->written());
  });
  return latest;
}

// The trie, and what is derived from its leaves.

template <class Update>
void path_store::keep_indexes(const Update& update) noexcept {
  try {
    if (body_->found) update(*body_->found);
  } catch (const std::bad_alloc&) {
    body_->found.reset();
  }
}

void path_store::make_indexes() noexcept {
  if (body_->found || body_->nodes.size() <= few_nodes) return;
  try {
    indexes& made = body_->found.make();
    for_each_slot(body_->nodes, [&](slot_number x) {
      if (x != 0) made.children.insert(code_of(at(x).parent, view_of(at(x).name)), x);
      for_each_dot_of(at(x), [&](replica_id by, interval run, bool single) {
        single ? made.singles.insert(by, run, x) : made.others.insert(by, run, x);
      });
    });
  } catch (const std::bad_alloc&) {
    body_->found.reset();
  }
}

slot_number path_store::reach_root() {
  if (!body_) body_.make().nodes.emplace();  // the first slots need no memory
  return 0;
}

slot_number path_store::reach(slot_number parent, path_step step) {
  slot_number x = find(parent, step);
  if (x != no_slot) return x;
  try {
    x = body_->nodes.emplace();
    at(x).name.assign(step.name.data(), step.name.size());
    if (step.is_element) body_->order.reserve(x);
  } catch (...) {
    if (x != no_slot) body_->nodes.erase(x);
    settle(parent);  // it may have been reached for this child only
    throw;
  }
  node& made = at(x);
  made.parent = parent;
  made.is_element = step.is_element;
  made.next = std::exchange(at(parent).first, x);
  if (made.next != no_slot) at(made.next).before = x;
  keep_indexes([&](indexes& all) { all.children.insert(code_of(parent, step.name), x); });
  make_indexes();
  return x;
}

slot_number path_store::reach(const path_store& other, slot_number x, const renaming* names,
                              slot_number top) {
  if (x == 0) return reach_root();
  if (x == top) names = nullptr;
  const slot_number parent = reach(other, other[x].parent, names, top);
  if (names == nullptr || !other[x].is_element || holds_notes(other[x]))
    return reach(parent, other[x].step());
  const dot id = (*names)(other[x].step().id());
  return reach(parent, path_step::of(id));
}

slot_number path_store::find(const path_store& other, slot_number x) const {
  return x == 0 ? root() : find(find(other, other[x].parent), other[x].step());
}

void path_store::drop(slot_number x) noexcept {
  const node& gone = at(x);
  (gone.before == no_slot ? at(gone.parent).first : at(gone.before).next) = gone.next;
  if (gone.next != no_slot) at(gone.next).before = gone.before;
  keep_indexes([&](indexes& all) { all.children.erase(code_of(gone.parent, view_of(gone.name)), x); });
  body_->nodes.erase(x);
}

void path_store::link(slot_number element) noexcept {
  const slot_number list = at(element).parent;
  const auto rank = [this](slot_number x) { return std::pair(place(x), at(x).step().id()); };
  const auto own = rank(element);
  const auto is_before = [&](slot_number other, std::uint32_t) {
    return at(other).parent != list ? at(other).parent < list : rank(other) < own;
  };
  const slot_number previous = body_->order.last(is_before).first;
  body_->order.paste(previous, body_->order.part(element, 1));
  if (previous == no_slot || at(previous).parent != list) at(list).front = element;
  ++at(list).elements;
}

void path_store::unlink(slot_number element) noexcept {
  node& list = at(at(element).parent);
  --list.elements;
  if (list.front == element) list.front = list.elements == 0 ? no_slot : body_->order.next(element);
  body_->order.cut(element, element);
}

// After the leaves of a node have changed: corrects what shows above it, and drops the nodes that are empty.
void path_store::settle(slot_number x) noexcept {
  for (;;) {
    node& here = at(x);
    if (here.more && here.more->text.empty() && here.more->sums.empty()) here.more.reset();
    const bool changed = review(x), notes = holds_notes(here);
    const bool gone = here.first == no_slot && here.items.empty() && here.birth.empty() && !here.more;
    if (x == 0) return gone ? body_.reset() : void();
    const slot_number parent = here.parent;
    if (gone) drop(x);
    if (notes) at(parent).has_notes = !gone;
    if (notes && parent == 0 && body_->strict != has_note(*this, 0, note::strict)) {
      body_->strict = !body_->strict;
      review_below(0);
    }
    if (!changed && !gone && !notes) return;
    x = parent;
  }
}

// Calls `change(node)`, which changes nothing if it throws, and settles the node.
template <class Change>
void path_store::edit(slot_number x, const Change& change) {
  node& here = at(x);
  const std::uint64_t before = count_dots(here);
  if (const slot_number last = std::exchange(body_->edited, x); last != no_slot && last != x)
    body_->several = true;
  try {
    change(here);
  } catch (...) {
    settle(x);
    throw;
  }
  body_->dots += count_dots(here) - before;
  settle(x);
}

// Leaves.

path_store::leaf path_store::put(slot_number x, replica_id by, interval run, const content& what) {
  leaf made{this, x, what};
  edit(x, [&](node& here) {
    if (const auto* const item = std::get_if<const json_item*>(&what)) {
      made.inner = here.items.insert(by, run, *item);
      if ((*item)->what() == json_item::move && here.shown) unlink(x), link(x);
    } else if (const auto* const born = std::get_if<birth>(&what)) {
      here.birth.assign(born->place.data(), born->place.size());
      made.inner = birth{view_of(here.birth)};
    } else if (const auto* const chain = std::get_if<dot_text::leaf>(&what)) {
      made.inner = here.more.make().text.insert(by, run, *chain);
    } else {
      made.inner = here.more.make().sums.insert(by, run, std::get<const tally*>(what));
    }
  });
  keep_indexes([&](indexes& all) {
    is_single(what) ? all.singles.insert(by, run, x) : all.others.insert(by, run, x);
  });
  return made;
}

void path_store::put(slot_number x, const dot_text& all) {
  causal_context dots;
  all.for_each_dot([&](replica_id by, interval run) { dots.insert(by, run); });
  dots.for_each_interval([&](replica_id by, interval within) {
    all.for_each(by, within,
                 [&](interval run, const dot_text::leaf& each) { return put(x, by, run, each), true; });
  });
}

void path_store::put(slot_number x, const dot_sums& all) {
  all.for_each([&](dot which, const tally& each) {
    const interval run{which.counter, which.counter};
    if (!first_leaf(x, which.by, run)) return void(put(x, which.by, run, &each));
    edit(x, [&](node& here) { here.more->sums.weaken(which.by, run, nullptr, &each, nullptr); });
  });
}

void path_store::take_text(slot_number x, dot_text&& text) {
  edit(x, [&](node& here) { here.more.make().text = std::move(text); });
  keep_indexes([&](indexes& all) {
    at(x).more->text.for_each_dot([&](replica_id by, interval run) { all.others.insert(by, run, x); });
  });
}

void path_store::splice(slot_number x, causal_context& context, replica_id by, std::size_t position,
                        std::size_t count, std::string_view text, causal_context& seen, dot_text& delta) {
  const std::uint64_t before = context.max(by);
  edit(x,
       [&](node& here) { here.more.make().text.replace(context, by, position, count, text, seen, delta); });
  if (!text.empty())
    keep_indexes([&](indexes& all) { all.others.insert(by, {before + 1, context.max(by)}, x); });
}

// The pointers in the leaf may be out of date, since other leaves of its node may have gone.
void path_store::erase(replica_id by, interval run, const leaf& at) {
  edit(at.at, [&](node& here) {
    if (std::holds_alternative<const json_item*>(at.inner)) {
      const bool has_moved = here.shown && last_move(at.at) != nullptr;
      here.items.erase(by, run, nullptr);
      if (has_moved) unlink(at.at), link(at.at);
    } else if (std::holds_alternative<birth>(at.inner)) {
      here.birth = short_string();
    } else if (const auto* const chain = std::get_if<dot_text::leaf>(&at.inner)) {
      here.more->text.erase(by, run, *chain);
    } else {
      here.more->sums.erase(by, run, nullptr);
    }
    keep_indexes(
        [&](indexes& all) { is_single(at.inner) ? all.singles.erase(by, run) : all.others.erase(by, run); });
  });
}

void path_store::weaken(replica_id by, interval run, const leaf& mine, const leaf& theirs,
                        causal_context* changes) {
  if (is_single(mine.inner) ? !same(mine, theirs) : !same_path(mine, theirs)) throw_collision({by, run.lo});
  if (is_single(mine.inner)) return;
  std::exception_ptr failure;  // a part may have changed before it
  edit(mine.at, [&](node& here) {
    try {
      if (const auto* const chain = std::get_if<dot_text::leaf>(&theirs.inner)) {
        here.more->text.weaken(by, run, std::get<dot_text::leaf>(mine.inner), *chain, changes);
      } else {
        here.more->sums.weaken(by, run, nullptr, std::get<const tally*>(theirs.inner), changes);
      }
    } catch (...) {
      failure = std::current_exception();
    }
  });
  if (failure) std::rethrow_exception(failure);
}

void path_store::collect(causal_context& removed, collection& how) {
  for (auto x = root(); x != no_slot; x = body_ ? body_->nodes.next_alive(x + 1) : no_slot) {
    if (!at(x).more) continue;
    std::vector<dot> useless;
    edit(x, [&](node& here) {
      causal_context gone;
      here.more->text.collect(gone, how);
      here.more->sums.collect(gone, how);
      keep_indexes([&](indexes& all) {
        gone.for_each_interval([&](replica_id by, interval run) { all.others.erase(by, run); });
      });
      removed.merge(gone);
      if (!here.more->sums.empty()) return;
      // This note goes with the last sum.
      for_each_note(*this, x, note::lost_base, [&](dot which, std::uint64_t) { useless.push_back(which); });
    });
    for (const auto& [by, counter] : useless) {
      removed.insert({by, counter});
      erase(by, {counter, counter}, first_leaf(find(x, notes_step()), by, {counter, counter})->second);
    }
  }
}

std::optional<std::pair<interval, path_store::leaf>> path_store::first_leaf(slot_number x, replica_id by,
                                                                            interval within) const {
  const node& here = (*this)[x];
  std::optional<std::pair<interval, leaf>> first;
  const auto offer = [&](interval run, const auto& inner) {
    if (!first || run.lo < first->first.lo) first.emplace(run, leaf{this, x, inner});
    return false;
  };
  here.items.for_each(by, within, offer);
  if (!here.birth.empty()) {
    const dot id = here.step().id();
    if (id.by == by && within.contains(id.counter))
      offer({id.counter, id.counter}, birth{view_of(here.birth)});
  }
  if (here.more) {
    here.more->text.for_each(by, within, offer);
    here.more->sums.for_each(by, within, offer);
  }
  return first;
}

bool path_store::for_each(replica_id by, interval within, function_ref<bool(interval, const leaf&)> f) const {
  if (!body_ || body_->edited == no_slot) return true;
  // Takes one leaf after the other from `next(interval)`.
  const auto walk = [&](interval left, const auto& next) {
    while (const auto found = next(left)) {
      if (!f(found->first, found->second)) return false;
      if (found->first.hi == left.hi) break;
      left.lo = found->first.hi + 1;
    }
    return true;
  };
  const auto in_node = [&](interval run, slot_number x) {
    return walk(run, [&](interval left) { return first_leaf(x, by, left); });
  };
  if (!body_->several) return in_node(within, body_->edited);
  if (!body_->found) {
    return walk(within, [&](interval left) {
      std::optional<std::pair<interval, leaf>> first;
      for (auto x = root(); x != no_slot; x = body_->nodes.next_alive(x + 1)) {
        if ((*this)[x].items.empty() && !(*this)[x].is_element && !(*this)[x].more) continue;
        auto found = first_leaf(x, by, left);
        if (found && (!first || found->first.lo < first->first.lo)) first = found;
        if (first && first->first.lo == left.lo) break;
      }
      return first;
    });
  }
  // The two indexes by turns. `next - 1` is the last dot that has been visited.
  const indexes& all = *body_->found;
  std::uint64_t next = within.lo;
  const auto up_to_run = [&](interval run, slot_number x) {
    const std::uint64_t from = std::exchange(next, run.hi + 1);
    return (from == run.lo || all.singles.for_each(by, {from, run.lo - 1}, in_node)) && in_node(run, x);
  };
  return all.others.for_each(by, within, up_to_run) &&
         (next - 1 == within.hi || all.singles.for_each(by, {next, within.hi}, in_node));
}

void path_store::for_each_dot(function_ref<void(replica_id, interval)> f) const {
  if (!body_) return;
  for_each_slot(body_->nodes, [&](slot_number x) {
    for_each_dot_of((*this)[x], [&](replica_id by, interval run, bool) { f(by, run); });
  });
}

hearsay::summary path_store::summary(replica_id by, interval within, const summary_key& key) const {
  hearsay::summary sum = 0;
  const auto add_others = [&](interval run, slot_number x) {
    sum += (*this)[x].more->text.summary(by, run, key) + (*this)[x].more->sums.summary(by, run, key);
    return true;
  };
  if (body_ && body_->found) {
    body_->found->others.for_each(by, within, add_others);
    return sum + body_->found->singles.summary(by, within, key);
  }
  for_each(by, within, [&](interval run, const leaf& each) {
    if (!is_single(each.inner)) return add_others(run, each.at);
    sum += dot_index::summary(by, run.lo / 64, std::uint64_t{1} << run.lo % 64, key);
    return true;
  });
  return sum;
}

bool path_store::same(const leaf& a, const leaf& b) {
  if (!same_path(a, b)) return false;
  if (const auto* const item = std::get_if<const json_item*>(&a.inner))
    return **item == *std::get<0>(b.inner);
  if (const auto* const born = std::get_if<birth>(&a.inner))
    return born->place == std::get<birth>(b.inner).place;
  if (const auto* const chain = std::get_if<dot_text::leaf>(&a.inner))
    return dot_text::same(*chain, std::get<dot_text::leaf>(b.inner));
  return *std::get<const tally*>(a.inner) == *std::get<const tally*>(b.inner);
}

}  // namespace hearsay::detail
