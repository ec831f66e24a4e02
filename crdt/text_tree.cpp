// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <limits>
#include <new>
#include <stdexcept>
#include <tuple>
#include <utility>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/detail/stores/text_tree.hpp>

namespace hearsay::detail {
namespace {

constexpr std::uint64_t longest_piece = 256;  // characters, so that a position in it is found quickly

auto order_of_orphans(const text_piece& orphan) {
  return std::tuple(orphan.parent, orphan.right, orphan.first);
}

}  // namespace

std::size_t length_of(std::string_view text, std::uint64_t count, std::uint64_t size) {
  if (text.size() == size) return static_cast<std::size_t>(count);  // all ASCII
  std::size_t at = 0;
  for (; count != 0 && at != text.size(); --count) {
    do ++at;
    while (at != text.size() && !begins_character(text[at]));
  }
  return at;
}

std::string_view text_piece::characters(interval counters) const noexcept {
  if (!is_text()) return {};
  const auto before = counters.lo - first.counter;
  const auto rest = std::string_view(text).substr(length_of(text, before, size));
  return rest.substr(0, length_of(rest, counters.hi - counters.lo + 1, size - before));
}

text_extent text_piece::extent(std::uint64_t counter) const noexcept {
  if (!is_text() || counter == first.counter) return {};
  const auto part = characters({first.counter, counter - 1});
  const auto long_ones =  // characters of 4 bytes take two units of UTF-16
      std::ranges::count_if(part, [](char c) { return static_cast<unsigned char>(c) >= 0xF0; });
  const auto count = static_cast<std::uint32_t>(counter - first.counter);
  return {count, static_cast<std::uint32_t>(part.size()), count + static_cast<std::uint32_t>(long_ones)};
}

text_tree::text_tree(const text_tree&) = default;
text_tree::~text_tree() = default;

text_tree::text_tree() {
  const auto beginning = create({.first = {}, .size = 1});
  order_.paste(no_slot, order_.part(beginning, {}));
  by_dot_.paste(no_slot, by_dot_.part(beginning, {}));
}

void text_tree::reserve(std::size_t pieces) {
  order_.reserve(static_cast<slot_number>(pieces));
  by_dot_.reserve(static_cast<slot_number>(pieces));
}

std::size_t text_tree::heap() const noexcept {
  std::size_t sum = pieces_.heap() + order_.heap() + by_dot_.heap() + orphans_.heap();
  for (auto x = pieces_.next_alive(0); x != no_slot; x = pieces_.next_alive(x + 1)) {
    if (pieces_[x].text.capacity() > std::string().capacity()) sum += pieces_[x].text.capacity() + 1;
  }
  return sum;
}

slot_number text_tree::find(dot which) const {
  const auto has = [&](slot_number x) {
    const auto& piece = pieces_[x];
    return piece.first.by == which.by && piece.first.counter <= which.counter &&
           which.counter <= piece.last();
  };
  if (has(recent_)) return recent_;
  const auto x = by_dot_.last([&](slot_number s, weightless) { return pieces_[s].first <= which; }).first;
  return has(x) ? x : no_slot;
}

text_link text_tree::place(std::size_t position, std::size_t replaced, bool standalone) const {
  slot_number before = 0;
  std::uint64_t counter = 0;
  if (position != 0) {
    const auto [x, start] =
        order_.last([&](slot_number, text_extent sum) { return sum.characters < position; });
    before = x;
    counter = pieces_[x].first.counter + (position - 1 - start.characters);
  }
  const auto& piece = pieces_[before];
  const dot left{piece.first.by, counter};
  if (replaced == 0) {
    if (counter != piece.last()) return {{left.by, counter + 1}, false};
    if (piece.children[1] == no_slot) return {left, true};
    // The first young tombstone below the character on the left. Marks may begin or end there.
    auto next = order_.next(before);
    if (standalone && !collected_ && pieces_[next].age <= 1) return {pieces_[next].first, false};
    if (pieces_[next].age != 0) {
      const auto last = last_below(before);
      while (next != last && !pieces_[next].is_text() && pieces_[next].age != 0) next = order_.next(next);
    }
    if (pieces_[next].age == 0 && (next == order_.next(before) || !pieces_[next].is_text()))
      return {pieces_[next].first, false};
  }
  // What follows is an old tombstone or will be one, so the next text is the neighbour on the right. But it
  // can only be the parent if it is below the character on the left itself.
  const auto right = position + replaced;
  const auto is_replaced = [&](slot_number x) {
    return order_.before(x).characters + pieces_[x].extent().characters <= right;
  };
  auto end = before;
  while (is_replaced(end) && pieces_[end].children[1] != no_slot) end = pieces_[end].children[1];
  if (is_replaced(end)) return {left, true};
  const auto [x, start] = order_.last([&](slot_number, text_extent sum) { return sum.characters <= right; });
  return {{pieces_[x].first.by, pieces_[x].first.counter + (right - start.characters)}, false};
}

bool text_tree::has_old_tombstone(std::size_t position) const {
  const auto before =
      order_.last([&](slot_number, text_extent sum) { return sum.characters < position; }).first;
  const auto next = order_.next(position == 0 ? 0 : before);
  return next != no_slot && pieces_[next].age != 0;
}

text_link text_tree::place_before(dot which) const {
  const auto x = find(which);
  if (pieces_[x].first != which || pieces_[x].children[0] == no_slot) return {which, false};
  const auto& before = pieces_[order_.previous(x)];  // the last one below it on the left
  return {{before.first.by, before.last()}, true};
}

void text_tree::split_at(std::size_t position) {
  if (position == order_.total().characters) return;
  const auto [x, start] =
      order_.last([&](slot_number, text_extent sum) { return sum.characters <= position; });
  const auto offset = position - start.characters;
  if (offset != 0) split(x, pieces_[x].first.counter + offset);
}

void text_tree::add(dot first, std::uint64_t size, std::string_view text, const text_link& link,
                    std::uint8_t age) {
  if (size > most_dots - dots_) throw std::length_error("text: more than 2^60 characters and tombstones");
  if (text.size() > std::numeric_limits<std::uint32_t>::max() - order_.total().utf8)
    throw std::length_error("text: longer than 4 GiB");
  const bool is_text = !text.empty();
  const auto by = first.by;
  auto next = first.counter;
  const auto last = next + (size - 1);
  try {
    for (auto place = link; next - 1 != last; place = {{by, next - 1}, true}) {
      const auto left = last - next + 1;
      const auto parent = parent_for(place);
      const bool grows = parent != no_slot && parent != 0 && place == text_link{{by, next - 1}, true} &&
                         pieces_[parent].children[1] == no_slot && pieces_[parent].is_text() == is_text &&
                         (!is_text || pieces_[parent].size < longest_piece);
      const auto room = longest_piece - (grows && is_text ? pieces_[parent].size : 0);
      const auto taken = is_text ? std::min(left, room) : left;
      const auto part = text.substr(0, length_of(text, taken, left));
      if (grows) {
        auto& piece = pieces_[parent];
        piece.text += part;
        piece.size += taken;
        piece.age = std::min(piece.age, age);
        order_.set_weight(parent, piece.extent());
        recent_ = parent;
        if (record_ != nullptr && is_text) note(order_.before(parent) + piece.extent(next), {}, part);
      } else {
        text_piece piece{.first = {by, next},
                         .size = taken,
                         .text = std::string(part),
                         .parent = place.parent,
                         .right = place.right,
                         .age = age};
        const auto before =
            by_dot_.last([&](slot_number s, weightless) { return pieces_[s].first < piece.first; }).first;
        const auto x = create(std::move(piece));
        slot_number marker = no_slot;
        try {
          if (parent == no_slot) marker = create_marker(pieces_[x], x);
        } catch (...) {
          pieces_.erase(x);
          throw;
        }
        by_dot_.paste(before, by_dot_.part(x, {}));
        const auto alone = order_.part(x, pieces_[x].extent());
        parent == no_slot ? attach_orphan(marker, alone) : attach(x, alone, parent);
        recent_ = x;
      }
      dots_ += taken;
      next += taken;
      text.remove_prefix(part.size());
    }
    if (orphans_.empty()) return;
    auto marker = orphans_.last([&](slot_number s, weightless) { return pieces_[s].parent < first; }).first;
    for (marker = orphans_.next(marker); marker != no_slot && pieces_[marker].parent <= dot{by, last};)
      adopt(std::exchange(marker, orphans_.next(marker)));
  } catch (...) {
    if (next != first.counter) erase(by, {first.counter, next - 1});
    throw;
  }
}

void text_tree::bury(replica_id by, interval counters) {
  auto x = find({by, counters.lo});
  auto& piece = pieces_[x];
  const auto count = counters.hi - counters.lo + 1;
  if (record_ != nullptr) {
    const auto before = piece.extent(counters.lo);
    note(order_.before(x) + before, piece.extent(counters.hi + 1) - before, {});
  }
  const bool from_first = counters.lo == piece.first.counter, to_last = counters.hi == piece.last();
  // Most characters are erased one by one. Then only the border between text and tombstones moves.
  if (from_first != to_last) {
    const auto other = from_first ? by_dot_.previous(x) : by_dot_.next(x);
    if (other != no_slot && !pieces_[other].is_text() &&
        (from_first ? continues(other, x) : continues(x, other))) {
      auto& tombstones = pieces_[other];
      tombstones.size += count;
      tombstones.age = 0;
      if (from_first) {
        piece.text.erase(0, piece.characters(counters).size());
        piece.first.counter += count;
        piece.parent.counter += count;
      } else {
        piece.text.resize(piece.text.size() - piece.characters(counters).size());
        tombstones.first.counter -= count;
        tombstones.parent.counter -= count;
      }
      piece.size -= count;
      order_.set_weight(x, piece.extent());
      return;
    }
  }
  if (!to_last) split(x, counters.hi + 1);
  if (!from_first) x = split(x, counters.lo);
  pieces_[x].text = {};
  pieces_[x].age = 0;
  order_.set_weight(x, {});
  join_tombstones(x, by_dot_.next(x));
  join_tombstones(by_dot_.previous(x), x);
}

void text_tree::erase(replica_id by, interval counters) {
  // Children mostly have later dots than their parents, so they go first.
  for (;;) {
    const dot last{by, counters.hi};
    auto x = by_dot_.last([&](slot_number s, weightless) { return pieces_[s].first <= last; }).first;
    auto& piece = pieces_[x];
    if (piece.first.by != by || piece.last() < counters.lo) break;
    if (counters.hi < piece.last()) {
      split(x, counters.hi + 1);
    } else if (counters.lo <= piece.first.counter) {
      remove(x);
    } else if (piece.children[1] != no_slot) {
      remove(split(x, counters.lo));
    } else {
      const interval gone{counters.lo, piece.last()};
      if (record_ != nullptr) {
        const auto before = piece.extent(gone.lo);
        note(order_.before(x) + before, piece.extent() - before, {});
      }
      piece.text.resize(piece.text.size() - piece.characters(gone).size());
      piece.size = gone.lo - piece.first.counter;
      dots_ -= gone.hi - gone.lo + 1;
      order_.set_weight(x, piece.extent());
    }
  }
  if (!cyclic_ || !std::exchange(detached_, false)) return;
  cyclic_ = false;  // unless it is found again
  for (auto marker = orphans_.next(no_slot); marker != no_slot;) {
    const auto orphan = std::exchange(marker, orphans_.next(marker));
    if (find(pieces_[orphan].parent) != no_slot) adopt(orphan);
  }
}

constexpr std::size_t tombstone_bytes = 127;  // of a run, with its entries in the indexes

void text_tree::keep(dot which, std::uint8_t age) {
  if (const auto x = find(which); x != no_slot) pieces_[x].age = std::min(pieces_[x].age, age);
}

void text_tree::collect(causal_context& removed, collection& how) {
  const auto grow_older = [&](text_piece& piece) {
    piece.age = how.age(piece.first.by, {piece.first.counter, piece.last()}, piece.age);
  };
  if (!how.by_age) {
    for (auto x = by_dot_.next(0); x != no_slot; x = by_dot_.next(x)) {
      if (pieces_[x].is_text()) continue;
      grow_older(pieces_[x]);
      how.kept_bytes += tombstone_bytes;
    }
    return;
  }
  collected_ = true;
  const auto can_go = [&](slot_number x) {
    const auto& piece = pieces_[x];
    return piece.age == calls_to_stay && piece.children[0] == no_slot && piece.children[1] == no_slot;
  };
  for (auto x = by_dot_.next(0); x != no_slot; x = by_dot_.next(x)) {
    const auto by = pieces_[x].first.by;
    const auto copy = copy_of(x);
    if (copy.hi < copy.lo) continue;
    auto there = find({by, copy.lo});
    while (pieces_[there].first <= dot{by, copy.hi} && !pieces_[there].is_text() &&
           pieces_[there].children[0] == no_slot)
      there = by_dot_.next(there);
    if (dot{by, copy.hi} < pieces_[there].first) continue;  // all were erased, and none was restored
    for (auto mark = copy.hi + 1; mark <= copy.hi + 3; ++mark) keep({by, mark});
  }
  std::vector<slot_number> old;
  for (auto x = by_dot_.back(); x != 0; x = by_dot_.previous(x)) {
    if (pieces_[x].is_text()) continue;
    grow_older(pieces_[x]);
    if (can_go(x)) old.push_back(x);
  }
  const auto take = [&](slot_number x) {
    removed.insert(pieces_[x].first.by, {pieces_[x].first.counter, pieces_[x].last()});
    remove(x);
  };
  while (!old.empty()) {
    const auto x = old.back();
    old.pop_back();
    const auto parent = find(pieces_[x].parent);
    take(x);
    if (parent != no_slot && can_go(parent)) old.push_back(parent);
  }
  // Where text is added at one end and erased at the other, all tombstones are above the text. The top one
  // can go if everything else is below its only child, because this stays in order.
  for (;;) {
    const auto marker = orphans_.next(no_slot);
    const auto first = pieces_[0].children[1];
    const bool alone = marker == no_slot ? first != no_slot && pieces_[first].sibling == no_slot
                                         : first == no_slot && orphans_.next(marker) == no_slot;
    const auto top = marker == no_slot ? first : pieces_[marker].children[1];
    if (!alone || pieces_[top].age != calls_to_stay) return;
    const auto [left, right] = pieces_[top].children;
    const auto child = left == no_slot ? right : left;
    if (left != no_slot && right != no_slot) return;
    if (child != no_slot && pieces_[child].sibling != no_slot) return;
    take(top);
  }
}

// Makes a piece that is in no order yet. Strong exception guarantee.
slot_number text_tree::create(text_piece piece) {
  const auto x = pieces_.emplace(std::move(piece));
  try {
    order_.reserve(x);
    by_dot_.reserve(x);
  } catch (...) {
    pieces_.erase(x);
    throw;
  }
  return x;
}

slot_number text_tree::create_marker(const text_piece& orphan, slot_number x) {
  const auto marker = create({.first = orphan.first, .parent = orphan.parent, .right = orphan.right});
  pieces_[marker].children[1] = x;
  try {
    orphans_.reserve(marker);
  } catch (...) {
    pieces_.erase(marker);
    throw;
  }
  return marker;
}

// Splits a piece before the character with this counter. Returns the second part. Strong exception guarantee.
slot_number text_tree::split(slot_number x, std::uint64_t counter) {
  auto& piece = pieces_[x];
  const interval moved{counter, piece.last()};
  const auto y = create({.first = {piece.first.by, counter},
                         .size = moved.hi - moved.lo + 1,
                         .text = std::string(piece.characters(moved)),
                         .parent = {piece.first.by, counter - 1},
                         .age = piece.age});
  auto& second = pieces_[y];
  piece.size -= second.size;
  piece.text.resize(piece.text.size() - second.text.size());
  second.children[1] = std::exchange(piece.children[1], y);
  order_.set_weight(x, piece.extent());
  order_.paste(x, order_.part(y, second.extent()));
  by_dot_.paste(x, by_dot_.part(y, {}));
  return y;
}

// The piece of a parent, or no_slot. Splits it if the parent is not at its border. Strong exception
// guarantee.
slot_number text_tree::parent_for(const text_link& link) {
  const auto x = find(link.parent);
  if (x == no_slot) return x;
  const auto counter = link.parent.counter;
  if (link.right) {
    if (counter != pieces_[x].last()) split(x, counter + 1);
    return x;
  }
  return counter == pieces_[x].first.counter ? x : split(x, counter);
}

// Whether nothing is between two pieces of one chain.
bool text_tree::continues(slot_number a, slot_number b) const noexcept {
  const auto &first = pieces_[a], &second = pieces_[b];
  const dot before{first.first.by, first.last()};
  return a != 0 && second.first == dot{before.by, before.counter + 1} && second.parent == before &&
         first.children[1] == b && second.sibling == no_slot && second.children[0] == no_slot;
}

void text_tree::join_tombstones(slot_number a, slot_number b) noexcept {
  if (a == no_slot || b == no_slot || pieces_[a].is_text() || pieces_[b].is_text() || !continues(a, b))
    return;
  pieces_[a].size += pieces_[b].size;
  pieces_[a].age = std::min(pieces_[a].age, pieces_[b].age);
  pieces_[a].children[1] = pieces_[b].children[1];
  order_.cut(b, b);
  by_dot_.cut(b, b);
  pieces_.erase(b);
  recent_ = 0;
}

void text_tree::remove(slot_number x) {
  for (const auto& child : pieces_[x].children) {
    while (child != no_slot) detach(child);
  }
  if (record_ != nullptr) note(x, x, false);
  if (const auto marker = marker_of(x); marker != no_slot) {
    drop_marker(marker);
  } else {
    unlink(x);
  }
  dots_ -= pieces_[x].size;
  order_.cut(x, x);
  by_dot_.cut(x, x);
  pieces_.erase(x);
  recent_ = 0;
}

// Makes a piece the child of another one. `part` has the piece and everything below it.
void text_tree::attach(slot_number x, slot_number part, slot_number parent) {
  auto& piece = pieces_[x];
  auto& last = pieces_[parent].children[piece.right ? 1 : 0];
  const auto larger = larger_sibling(x);
  const auto smaller = larger == no_slot ? last : pieces_[larger].sibling;
  piece.sibling = smaller;
  (larger == no_slot ? last : pieces_[larger].sibling) = x;
  auto before = parent;
  if (larger != no_slot) {
    before = order_.previous(first_below(larger));
  } else if (!piece.right) {
    before = order_.previous(parent);
  } else if (smaller != no_slot) {
    before = last_below(smaller);
  }
  order_.paste(before, part);
  if (record_ != nullptr) note(first_below(x), last_below(x), true);
}

// Puts an orphan and everything below it at the end of the text.
void text_tree::attach_orphan(slot_number marker, slot_number part) {
  const auto key = order_of_orphans(pieces_[marker]);
  const auto place =
      orphans_.last([&](slot_number s, weightless) { return order_of_orphans(pieces_[s]) < key; }).first;
  const auto next = orphans_.next(place);
  order_.paste(next == no_slot ? order_.back() : order_.previous(next), order_.part(marker, {}));
  orphans_.paste(place, orphans_.part(marker, {}));
  order_.paste(marker, part);
  if (record_ != nullptr) note(order_.next(marker), end_of(marker), true);
}

// Makes the child of a piece an orphan.
void text_tree::detach(slot_number x) {
  const auto marker = create_marker(pieces_[x], x);
  const auto [first, last] = range_of(x);
  unlink(x);
  if (record_ != nullptr) note(first, last, false);
  attach_orphan(marker, order_.cut(first, last));
  detached_ = true;
}

// The first and the last piece of the text that are a child or below it. Looks at its neighbours where it
// can, since there can be many pieces below it.
std::pair<slot_number, slot_number> text_tree::range_of(slot_number x) const {
  const auto& piece = pieces_[x];
  const auto parent = find(piece.parent);
  const auto marker = orphans_.empty() ? no_slot : marker_of(parent);
  const bool smallest = piece.sibling == no_slot,
             largest = pieces_[parent].children[piece.right ? 1 : 0] == x;
  auto first = no_slot, last = no_slot;
  if (smallest && piece.right) first = order_.next(parent);
  if (smallest && !piece.right && marker != no_slot) first = order_.next(marker);
  if (largest && !piece.right) last = order_.previous(parent);
  if (largest && piece.right && marker != no_slot) last = end_of(marker);
  if (largest && piece.right && parent == 0 && orphans_.empty()) last = order_.back();
  return {first == no_slot ? first_below(x) : first, last == no_slot ? last_below(x) : last};
}

// Removes a piece from the children of its parent.
void text_tree::unlink(slot_number x) noexcept {
  auto& piece = pieces_[x];
  const auto larger = larger_sibling(x);
  auto& before =
      larger == no_slot ? pieces_[find(piece.parent)].children[piece.right ? 1 : 0] : pieces_[larger].sibling;
  before = std::exchange(piece.sibling, no_slot);
}

// The smallest child beside a piece that has a larger dot, or no_slot.
slot_number text_tree::larger_sibling(slot_number x) const noexcept {
  const auto& piece = pieces_[x];
  // Where a place has very many children, they are mostly next to each other in dot order.
  const auto next = by_dot_.next(x);
  const bool beside =
      next != no_slot && pieces_[next].parent == piece.parent && pieces_[next].right == piece.right;
  if (beside && (orphans_.empty() || marker_of(next) == no_slot)) return next;
  auto larger = no_slot, at = pieces_[find(piece.parent)].children[piece.right ? 1 : 0];
  while (at != no_slot && piece.first < pieces_[at].first) larger = std::exchange(at, pieces_[at].sibling);
  return larger;
}

// Moves an orphan to its parent, which is there.
void text_tree::adopt(slot_number marker) {
  const auto x = pieces_[marker].children[1];
  const auto parent = parent_for(pieces_[x].link(pieces_[x].first.counter));
  const auto first = order_.next(marker), last = end_of(marker);
  if (record_ != nullptr) note(first, last, false);
  const auto part = order_.cut(first, last);
  if (!order_.is_within(parent, part)) {
    drop_marker(marker);
    attach(x, part, parent);
    return;
  }
  // The links form a cycle. No correct program writes one. So that the text is the same everywhere, the
  // character with the smallest dot in the cycle is the orphan.
  // Decoding cannot refuse cycles, because two valid states can form one when they merge.
  order_.paste(marker, part);
  if (record_ != nullptr) note(first, last, true);
  cyclic_ = true;
  auto top = x;
  for (auto y = parent; y != x; y = find(pieces_[y].parent)) {
    if (pieces_[y].first < pieces_[top].first) top = y;
  }
  if (top == x) return;
  detach(top);
  adopt(marker);
}

void text_tree::drop_marker(slot_number marker) noexcept {
  order_.cut(marker, marker);
  orphans_.cut(marker, marker);
  pieces_.erase(marker);
}

// The marker of a piece, or no_slot if the piece is no orphan.
slot_number text_tree::marker_of(slot_number x) const {
  const auto key = order_of_orphans(pieces_[x]);
  const auto found =
      orphans_.last([&](slot_number s, weightless) { return order_of_orphans(pieces_[s]) <= key; }).first;
  return found != no_slot && pieces_[found].children[1] == x ? found : no_slot;
}

// The last piece of the text that belongs to an orphan.
slot_number text_tree::end_of(slot_number marker) const noexcept {
  const auto next = orphans_.next(marker);
  return next == no_slot ? order_.back() : order_.previous(next);
}

// The first piece of the text that is a piece or below it.
slot_number text_tree::first_below(slot_number x) const noexcept {
  for (auto child = pieces_[x].children[0]; child != no_slot; child = pieces_[x].children[0]) {
    while (pieces_[child].sibling != no_slot) child = pieces_[child].sibling;
    x = child;
  }
  return x;
}

slot_number text_tree::last_below(slot_number x) const noexcept {
  while (pieces_[x].children[1] != no_slot) x = pieces_[x].children[1];
  return x;
}

// Records one step.
void text_tree::note(text_extent before, text_extent removed, std::string_view inserted) const noexcept {
  const auto position = before.in(record_->unit), length = removed.in(record_->unit);
  if (!record_->complete || (length == 0 && inserted.empty())) return;
  auto& steps = record_->steps;
  record_->inserted += inserted.size();
  if (record_->inserted > 65'536 + 2 * std::size_t{order_.total().utf8}) {  // then the whole text is shorter
    record_->complete = false;
    steps.clear();
    return;
  }
  if (inserted.empty() && !steps.empty() && steps.back().position == position &&
      steps.back().inserted.empty()) {
    steps.back().removed += length;
    return;
  }
  try {
    steps.push_back({position, length, std::string(inserted)});
  } catch (const std::bad_alloc&) {
    record_->complete = false;
  }
}

// Records that pieces have appeared in the text, or will disappear from it.
void text_tree::note(slot_number first, slot_number last, bool appears) const noexcept {
  const auto start = order_.before(first);
  for (auto x = first; record_->complete; x = order_.next(x)) {
    const auto& piece = pieces_[x];
    appears ? note(order_.before(x), {}, piece.text) : note(start, piece.extent(), {});
    if (x == last) return;
  }
}

}  // namespace hearsay::detail
