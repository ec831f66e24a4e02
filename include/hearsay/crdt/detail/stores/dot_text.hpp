// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <boost/container/small_vector.hpp>
#include <cereal/cereal.hpp>
#include <cereal/types/string.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/detail/boxed.hpp>
#include <hearsay/crdt/detail/derived_writers.hpp>
#include <hearsay/crdt/detail/encoded_size.hpp>
#include <hearsay/crdt/detail/sequence.hpp>
#include <hearsay/crdt/detail/stores/run_table.hpp>
#include <hearsay/crdt/detail/stores/text_tree.hpp>
#include <hearsay/crdt/dot.hpp>
#include <hearsay/crdt/errors.hpp>
#include <hearsay/crdt/range.hpp>

namespace hearsay::detail {

/// The number of characters in a string, or nothing if it is not valid UTF-8.
std::optional<std::uint64_t> count_characters(std::string_view text);
/// As many whole characters from the beginning of a string as fit into `bytes`.
std::string_view first_characters(std::string_view text, std::size_t bytes);

/// Consecutive characters or tombstones of one leaf.
struct text_run {
  dot last() const noexcept { return {first.by, first.counter + (size - 1)}; }

  dot first{};
  std::uint64_t size = 0;
  bool is_text = false;
  text_link link{};  // of the first one
};

/// The store of a text. Each dot is a character, or the tombstone of one that was erased. A leaf is a chain
/// of them (see text_piece). A single piece is stored in place, so that a delta allocates no memory.
class dot_text {
 public:
  struct leaf {
    const dot_text* in;
    replica_id by;
    interval run;
    text_link link;                   // of the first one
    const renaming* names = nullptr;  // see `rename`
  };
  using index = run_table<slot_number>;

  dot_text() = default;
  dot_text(const dot_text&) = default;
  dot_text(dot_text&& other) noexcept : one_(std::exchange(other.one_, {})), many_(std::move(other.many_)) {}
  dot_text& operator=(const dot_text& other) { return *this = dot_text(other); }
  dot_text& operator=(dot_text&& other) noexcept {
    one_ = std::exchange(other.one_, {});
    many_ = std::move(other.many_);
    return *this;
  }

  /// Turns `count` characters into tombstones, and inserts others with the next dots of `by`. `seen` and
  /// `delta` are the context and the store of the delta. Strong exception guarantee. For `standalone`, see
  /// `text_tree::place`.
  void replace(causal_context& context, replica_id by, std::size_t position, std::size_t count,
               std::string_view text, causal_context& seen, dot_text& delta, bool standalone = false);

  /// Inserts characters again directly before their tombstones, whose dots begin with `erased`. Strong
  /// exception guarantee. O(log n) plus the length of the text.
  ///
  /// Three tombstones with the next dots, the marks, tell all replicas what the characters replace. The first
  /// one is at the same place as the first character, the second one is the right child of the last
  /// character, and the third one is the left child of `erased`. Typing never leaves this. It hangs a second
  /// text on one side of a character only after the first one was erased, and then nothing on the right of
  /// the first one.
  void restore(causal_context& context, replica_id by, dot erased, std::string_view text,
               causal_context& seen, dot_text& delta);

  /// All pieces, in a tree that can be changed.
  text_tree& tree();
  bool has_orphans() const noexcept { return many_ && many_->has_orphans(); }
  text_extent extent() const noexcept { return many_ ? many_->order().total() : one_.extent(); }
  /// The last piece for which `holds(extent of the text before it)` is true, and this extent.
  template <class Holds>
  std::pair<const text_piece*, text_extent> last(Holds&& holds) const {
    if (!many_) return {&one_, {}};
    const auto [x, before] = many_->order().last([&](slot_number, text_extent sum) { return holds(sum); });
    return {&(*many_)[x], before};
  }
  std::string substr(std::size_t position, std::size_t count) const;
  /// The dot of a character.
  dot at(std::size_t position) const;
  /// The number of characters before a dot, and whether it is a character itself. Nothing if it is not there.
  std::optional<std::pair<std::size_t, bool>> find(dot which) const;
  /// Calls `f(piece, counters)` for the parts of the text from a position on.
  template <class F>
  void for_each_part(std::size_t position, std::size_t count, F&& f) const {
    const text_piece* piece = &one_;
    slot_number x = no_slot;
    auto offset = position;
    if (many_ && count != 0) {
      const auto found =
          many_->order().last([&](slot_number, text_extent sum) { return sum.characters <= position; });
      x = found.first;
      offset -= found.second.characters;
      piece = &(*many_)[x];
    }
    while (count != 0) {
      if (piece->is_text()) {
        const auto first = piece->first.counter + offset;
        const auto size = std::min<std::uint64_t>(count, piece->size - offset);
        f(*piece, interval{first, first + size - 1});
        count -= static_cast<std::size_t>(size);
        offset = 0;
      }
      if (count != 0) piece = &(*many_)[x = many_->order().next(x)];
    }
  }
  /// What stands for a character now: itself or a copy that an undo has restored. If all of them are erased,
  /// this is the latest copy.
  dot stand_in(dot which) const;
  /// Calls `f(piece, counters)` for the characters of an interval, and for those that were restored in place
  /// of others.
  template <class F>
  void for_each_restored(replica_id by, interval within, F&& f) const {
    const auto call = [&](const text_piece& piece, interval part) {
      if (piece.is_text()) f(piece, part);
      return true;
    };
    if (!many_) return void(for_each_piece(by, within, call));
    for (const auto& [writer, counters] : many_->with_copies(by, within))
      for_each_piece(writer, counters, call);
  }
  /// Calls `f(piece)` for all pieces in the order of the text.
  template <class F>
  void for_each_piece(F&& f) const {
    if (!many_) return f(one_);
    for (auto x = many_->order().next(no_slot); x != no_slot; x = many_->order().next(x)) f((*many_)[x]);
  }

  /// Calls `f(piece, counters)` for what pieces have of an interval, in dot order, until it returns false.
  /// Returns false if that happened.
  template <class F>
  bool for_each_piece(replica_id by, interval within, F&& f) const {
    const auto call = [&](const text_piece& piece) {
      if (piece.size == 0 || piece.first.by != by) return true;
      const interval part{(std::max)(piece.first.counter, within.lo), (std::min)(piece.last(), within.hi)};
      return part.hi < part.lo || f(piece, part);
    };
    if (!many_) return call(one_);
    const auto& tree = *many_;
    auto x = tree.by_dot()
                 .last([&](slot_number s, weightless) {
                   return tree[s].first <= dot{by, within.lo};
                 })
                 .first;
    for (; x != no_slot && tree[x].first <= dot{by, within.hi}; x = tree.by_dot().next(x)) {
      if (!call(tree[x])) return false;
    }
    return true;
  }

  /// @name See `dot_store`
  /// @{
  std::size_t size() const noexcept {
    if (many_) return many_->order().total().characters;
    return one_.is_text() ? static_cast<std::size_t>(one_.size) : 0;
  }
  bool empty() const noexcept { return there() == 0; }
  /// Counts characters twice, so that the number is lower when one has become a tombstone.
  std::uint64_t dots() const noexcept { return there() + size(); }
  std::size_t heap() const noexcept { return many_ ? sizeof *many_ + many_->heap() : 0; }

  template <class F>
  bool for_each(replica_id by, interval within, F&& f) const {
    leaf chain{};
    const bool all = for_each_piece(by, within, [&](const text_piece& piece, interval part) {
      const auto link = piece.link(part.lo);
      if (chain.in != nullptr && chain.run.hi + 1 == part.lo && link == text_link{{by, chain.run.hi}, true}) {
        chain.run.hi = part.hi;
        return true;
      }
      const auto before = std::exchange(chain, {this, by, part, link});
      return before.in == nullptr || f(before.run, before);
    });
    return all && (chain.in == nullptr || f(chain.run, std::as_const(chain)));
  }
  hearsay::summary summary(replica_id by, interval within, const summary_key& key) const;
  template <class F>
  void for_each_dot(F&& f) const {
    for_each_piece([&](const text_piece& piece) {
      if (piece.size != 0 && piece.first.counter != 0)
        f(piece.first.by, interval{piece.first.counter, piece.last()});
    });
  }
  static bool same(const leaf& a, const leaf& b);

  leaf insert(replica_id by, interval run, const leaf& from);
  void erase(replica_id by, interval run, const leaf&);
  void weaken(replica_id by, interval run, const leaf& mine, const leaf& theirs, causal_context* changes);

  void collect(causal_context& removed, collection& how) {
    if (!empty()) tree().collect(removed, how);
  }

  // A leaf has the lengths of its runs, which are text and tombstones by turns. The places of all leaves
  // follow, and then all characters, because similar data side by side compresses better.
  struct saved {
    template <class Archive>
    void finish(Archive& out) const {
      const auto write_places = [&](auto& all) {
        std::map<replica_id, std::uint64_t> numbers;
        for (const auto& [first, link] : places)
          all(with_fields{
              [&, &at = first, &place = link](auto& fields) { save_link(fields, numbers, at, place); }});
      };
      std::size_t strings = 0;
      for_each_string(text, [&](std::string_view) { ++strings; });
      const auto write_text = [&](auto& all) {
        for_each_string(text, [&](std::string_view each) { all(std::string(each)); });
      };
      out(cereal::make_nvp("places", saved_sequence{places.size(), write_places, true}));
      out(cereal::make_nvp("text", saved_sequence{strings, write_text, true}));
    }

    boost::container::small_vector<std::pair<dot, text_link>, 1> places{};  // of the leaves
    std::string text{};
  };
  struct loaded {
    template <class Archive>
    void finish(Archive& in, dot_text& into) {
      const auto read_places = [&](auto& all, std::uint64_t) {
        std::vector<replica_id> replicas;
        for (const auto first : leaves) {
          auto& run = runs[first];
          all(with_fields{[&](auto& fields) { run.link = load_link(fields, replicas, run.first); }});
          const dot before{run.first.by, run.first.counter - 1};
          const bool goes_on =
              first != 0 && runs[first - 1].last() == before && run.link == text_link{before, true};
          require(!goes_on);  // a leaf is as long as possible
        }
      };
      std::string text;
      const auto read_text = [&](auto& all, std::uint64_t) {
        std::string next;
        for (auto left = characters; left != 0;) {
          const auto room = longest_string - next.size();
          all(next);
          const auto count = count_characters(next).value_or(0);
          const bool needed = text.empty() || first_characters(next, room).empty();
          require(count != 0 && count <= left && next.size() <= longest_string && needed);
          text += next;
          left -= count;
        }
      };
      in(cereal::make_nvp("places", loaded_sequence{read_places, 0}));
      in(cereal::make_nvp("text", loaded_sequence{read_text, 0}));
      into.add(runs, text);
    }

    boost::container::small_vector<text_run, 1> runs{};
    boost::container::small_vector<std::size_t, 1> leaves{};  // the first run of each
    std::uint64_t characters = 0, dots = 0;
  };
  template <class Archive>
  static void save_leaf(Archive& out, saved& so_far, interval run, const leaf& at) {
    so_far.places.emplace_back(dot{at.by, run.lo}, at.link);
    out(with_fields{[&](auto& fields) {
      text_run last{};
      bool first = true;
      const auto save_run = [&](bool more) {
        if (last.size == 0) return;
        auto length = 2 * (last.size - 1);
        if (std::exchange(first, false)) length = 2 * length + (last.is_text ? 0 : 2);
        length += more ? 1 : 0;
        fields(CEREAL_NVP(length));
      };
      at.in->for_each_piece(at.by, run, [&](const text_piece& piece, interval part) {
        so_far.text += piece.characters(part);
        if (piece.is_text() != last.is_text) save_run(true), last.size = 0;
        last.is_text = piece.is_text();
        last.size += part.hi - part.lo + 1;
        return true;
      });
      save_run(false);
    }});
  }
  template <class Archive>
  static std::uint64_t load_leaf(Archive& in, loaded& so_far, replica_id by, interval run) {
    so_far.leaves.push_back(so_far.runs.size());
    in(with_fields{[&](auto& fields) {
      text_run next{.first = {by, run.lo}};
      std::uint64_t length = 0, left = run.hi - run.lo + 1;
      fields(CEREAL_NVP(length));
      next.is_text = length % 4 < 2;
      for (next.size = length / 4 + 1;; next.size = length / 2 + 1) {
        require(next.size <= left && next.size <= text_tree::most_dots - so_far.dots);
        so_far.dots += next.size;
        so_far.runs.push_back(next);
        if (next.is_text) so_far.characters += next.size;
        left -= next.size;
        if (length % 2 == 0) break;
        next.link = {next.last(), true};
        next.first.counter += next.size;
        next.is_text = !next.is_text;
        fields(CEREAL_NVP(length));
      }
      run.hi -= left;
    }});
    return run.hi;
  }
  static std::uint64_t measure(size_counter& size, std::size_t max_bytes, interval run, const leaf& at);
  /// @}

 private:
  static constexpr std::size_t longest_string = std::size_t{1} << 15;  // on the wire, in bytes

  std::uint64_t there() const noexcept { return many_ ? many_->dots() : one_.size; }
  static void require(bool canonical) {
    if (!canonical) throw decode_error("text: not canonical");
  }
  void add(dot first, std::uint64_t size, std::string_view text, const text_link& link, std::uint8_t age = 0);
  void add(std::span<const text_run> runs, std::string_view text);
  void insert(causal_context& context, std::span<const text_run> runs, std::string_view text,
              causal_context& seen, dot_text& delta);
  template <class F>
  static void for_each_string(std::string_view text, F&& f) {
    while (!text.empty()) {
      const auto next = first_characters(text, longest_string);
      f(next);
      text.remove_prefix(next.size());
    }
  }

  // A link is one number if its parent is the beginning or has the same writer: 2 * distance + 1 + right.
  // Otherwise, the number is 1 + right, and the replica and the counter follow.
  static constexpr std::uint64_t longest_distance = std::uint64_t{1} << 62;
  template <class Archive>
  static void save_link(Archive& out, std::map<replica_id, std::uint64_t>& numbers, dot at,
                        const text_link& place) {
    const auto& [by, counter] = place.parent;
    const std::uint64_t right = place.right ? 1 : 0, distance = at.counter - counter;
    const bool nearby = by == at.by && distance < longest_distance;
    std::uint64_t link = counter == 0 ? 0 : nearby ? 2 * distance + 1 + right : 1 + right;
    out(CEREAL_NVP(link));
    if (link == 0 || link > 2) return;
    auto& replica = numbers[by];
    out(CEREAL_NVP(replica));
    if (replica == 0) {
      out(cereal::make_nvp("by", by));
      replica = numbers.size();
    }
    out(cereal::make_nvp("counter", counter));
  }
  template <class Archive>
  static text_link load_link(Archive& in, std::vector<replica_id>& replicas, dot at) {
    std::uint64_t link = 0, replica = 0;
    in(CEREAL_NVP(link));
    if (link == 0) return {};
    const bool right = (link - 1) % 2 != 0;
    const auto distance = (link - 1) / 2;
    if (distance != 0) {
      require(distance < at.counter && distance < longest_distance);
      return {{at.by, at.counter - distance}, right};
    }
    dot parent;
    in(CEREAL_NVP(replica));
    if (replica == 0) {
      in(cereal::make_nvp("by", parent.by));
      for (const auto known : replicas) require(known != parent.by);
      replicas.push_back(parent.by);
      replica = replicas.size();
    }
    require(replica <= replicas.size());
    parent.by = replicas[static_cast<std::size_t>(replica - 1)];
    in(cereal::make_nvp("counter", parent.counter));
    require(parent.counter != 0);
    require(parent.by != at.by ||
            (parent.counter < at.counter && at.counter - parent.counter >= longest_distance));
    return {parent, right};
  }

  text_piece one_;
  boxed<text_tree> many_;  // all pieces, if there were ever two
};

}  // namespace hearsay::detail
