// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <boost/container/small_vector.hpp>
#include <cereal/cereal.hpp>

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/detail/boxed.hpp>
#include <hearsay/crdt/detail/derived_writers.hpp>
#include <hearsay/crdt/detail/function_ref.hpp>
#include <hearsay/crdt/detail/key_index.hpp>
#include <hearsay/crdt/detail/order_tree.hpp>
#include <hearsay/crdt/detail/sequence.hpp>
#include <hearsay/crdt/detail/slot_table.hpp>
#include <hearsay/crdt/detail/stores/dot_sums.hpp>
#include <hearsay/crdt/detail/stores/dot_text.hpp>
#include <hearsay/crdt/detail/stores/dot_values.hpp>
#include <hearsay/crdt/detail/stores/key_numbers.hpp>
#include <hearsay/crdt/detail/stores/run_table.hpp>
#include <hearsay/document/detail/json_item.hpp>
#include <hearsay/document/json_kind.hpp>

namespace hearsay::detail {

/// One step of a path: a key of a map, or an element of a list. The id of an element is the dot of its birth.
struct path_step {
  bool is_element = false;
  std::string_view name{};  ///< the key, or the bytes of the id

  /// Refers to `id`.
  static path_step of(const dot& id) noexcept {
    return {true, {reinterpret_cast<const char*>(&id), sizeof id}};
  }
  dot id() const noexcept;
  /// The `stable_hash` of a path, from that of its parent.
  std::uint64_t hash(std::uint64_t above) const noexcept {
    return is_element ? stable_hash(id(), above) : stable_hash(name, above + 1);
  }

  friend auto operator<=>(const path_step&, const path_step&) = default;
};

/// The store of a document. Each leaf is a path and something at that path: a json_item, the birth of an
/// element, characters or a sum. The paths share their beginnings in a trie, whose root is in slot 0.
///
/// Nested maps would pay for an index and a copy of the delta on each level. Here a write costs one lookup
/// for each step.
class path_store {
 public:
  struct text_and_sums {
    dot_text text;
    dot_sums sums;
  };
  struct node {
    slot_number parent = no_slot;
    slot_number first = no_slot, next = no_slot, before = no_slot;  ///< its children, and its siblings
    slot_number front = no_slot;                                    ///< the first element that shows
    std::uint32_t keys = 0, elements = 0;                           ///< the numbers of children that show
    std::uint32_t carriers = 0, torn = 0;  ///< the numbers of keys with `carries` and `is_torn`
    bool is_element = false;
    /// An element shows while its birth is alive and not veiled, and any other node while it has a kind.
    bool shown = false;
    bool carries : 1 = false;    ///< it is a whole record, which keeps a collection around it alive
    bool is_torn : 1 = false;    ///< it has a claim without a base, so an erase has taken its content
    bool has_notes : 1 = false;  ///< see docs/internals/documents.md
    short_string name;
    short_string birth;  ///< the first place of an element, or empty
    dot_values<json_item> items;
    boxed<text_and_sums> more;

    path_step step() const noexcept { return {is_element, view_of(name)}; }
  };
  /// The first place of an element.
  struct birth {
    std::string_view place;
  };
  using content = std::variant<const json_item*, birth, dot_text::leaf, const tally*>;
  struct leaf {
    const path_store* in = nullptr;
    slot_number at = no_slot;
    content inner{};
    const renaming* names = nullptr;  ///< see `rename`
  };
  /// Some of the kinds.
  struct kinds {
    unsigned bits = ~0U;

    static kinds only(json_kind one) noexcept { return {1U << static_cast<unsigned>(one)}; }
    static kinds but(json_kind one) noexcept { return {~only(one).bits}; }
    bool has(json_kind one) const noexcept { return (bits & only(one).bits) != 0; }
  };
  /// The markers of one kind at a node. Two with consecutive dots are a *claim*: a `set` has kept the
  /// content. Any other one is a *base*, which has made the container.
  struct markers {
    boost::container::small_vector<dot, 2> bases{}, claims{};  ///< both dots of each claim
  };
  /// The store and the context of a delta.
  struct repair;
  using index = run_table<slot_number>;

  /// @name Reading. `no_slot` stands for a node that is not there.
  /// @{
  slot_number root() const noexcept { return body_ ? 0 : no_slot; }
  const node& operator[](slot_number x) const noexcept { return body_->nodes[x]; }
  /// A child, whether it shows or not. O(1).
  slot_number find(slot_number parent, path_step step) const;
  /// See `path_step::hash`.
  std::uint64_t hash_of(slot_number x) const noexcept {
    return x == root() ? 0 : (*this)[x].step().hash(hash_of((*this)[x].parent));
  }
  /// The highest kind that has a marker or content, except for a part of a record and a veiled default.
  json_kind kind_of(slot_number x) const noexcept;
  /// Whether the remnants of erased maps are hidden.
  bool is_strict() const noexcept { return body_ && body_->strict; }
  /// Whether a node has the marker of this kind.
  bool is_marked(slot_number x, json_kind kind) const noexcept;
  markers markers_of(slot_number x, json_kind kind) const;
  /// Whether the characters at a node are just those that its headings announce, and so are no text.
  bool has_long_strings(slot_number x) const noexcept;
  /// The latest scalar, or null.
  const json_item* scalar(slot_number x) const noexcept;
  /// The move that counts for an element, or null.
  const json_item* last_move(slot_number x) const noexcept;
  std::string_view place(slot_number element) const noexcept;
  /// The element of a list at a position below `elements`. O(log n).
  slot_number element(slot_number list, std::size_t position) const;
  /// The position of an element that shows. O(log n).
  std::size_t position(slot_number element) const noexcept;
  /// The element after one that is not the last of its list.
  slot_number next_element(slot_number element) const noexcept { return body_->order.next(element); }
  /// @}

  /// @name Building a delta. Each node that is reached has to get a leaf.
  /// @{
  slot_number reach_root();
  slot_number reach(slot_number parent, path_step step);
  /// The node with the same path as one of another store. Below its node `top`, elements get new `names`.
  slot_number reach(const path_store& other, slot_number x, const renaming* names = nullptr,
                    slot_number top = 0);
  /// The same if it is there, or else `no_slot`.
  slot_number find(const path_store& other, slot_number x) const;
  /// Adds a leaf with new dots. Strong exception guarantee.
  leaf put(slot_number x, replica_id by, interval run, const content& what);
  /// Adds all characters and tombstones of a text.
  void put(slot_number x, const dot_text& all);
  /// Adds sums, or raises those that are there.
  void put(slot_number x, const dot_sums& all);
  /// @}

  /// Adds to a delta the removal of all that is at and below a node, except for the place of that node.
  /// `element` removes that, too. Sums stay and note what was erased of them, unless their element goes.
  void describe_removal(slot_number x, bool element, causal_context& seen, path_store& delta) const;
  /// The same for what a node holds of some kinds.
  void describe_removal(slot_number x, kinds which, causal_context& seen, path_store& delta) const;
  /// The dots of that, with those of all sums.
  causal_context dots_of(slot_number x, kinds which) const;
  /// See dot_text::replace.
  void splice(slot_number x, causal_context& context, replica_id by, std::size_t position, std::size_t count,
              std::string_view text, causal_context& seen, dot_text& delta);

  /// @name See `repairing`. `seen` are the contexts of the stores, and `salt` names a nested one.
  /// @{
  bool may_need_rescue(const path_store& part, const causal_context& part_seen) const;
  repair rescue(const causal_context& seen, const path_store& delta, const causal_context& delta_seen,
                std::uint64_t salt = 0) const;
  repair resolve(const causal_context& seen, const causal_context& arrived) const;
  /// @}

  /// @name See `dot_store`
  /// @{
  std::size_t size() const noexcept { return body_ ? (*this)[0].keys + (*this)[0].elements : 0; }
  bool empty() const noexcept { return !body_; }
  std::uint64_t dots() const noexcept { return body_ ? body_->dots : 0; }
  std::size_t heap() const noexcept;
  bool sparse() const noexcept { return body_ && is_sparse(body_->nodes.size(), body_->nodes.end()); }

  bool for_each(replica_id by, interval within, function_ref<bool(interval, const leaf&)> f) const;
  void for_each_dot(function_ref<void(replica_id, interval)> f) const;
  hearsay::summary summary(replica_id by, interval within, const summary_key& key) const;
  static bool same(const leaf& a, const leaf& b);
  timestamp newest() const noexcept;

  leaf insert(replica_id by, interval run, const leaf& from, slot_number top = 0) {
    content what = from.inner;
    if (from.names != nullptr) rename(what, *from.names);
    return put(reach(*from.in, from.at, from.names, top), by, run, what);
  }
  void erase(replica_id by, interval run, const leaf& at);
  void weaken(replica_id by, interval run, const leaf& mine, const leaf& theirs, causal_context* changes);
  static constexpr bool has_sums = true;
  void collect(causal_context& removed, collection& how);
  bool live() const noexcept { return body_ && (*this)[0].shown; }
  void cancel(causal_context& seen, path_store& delta);

  // The nodes get numbers as they appear. A leaf names the deepest node of its path that has one, as a
  // distance from the last number, and the steps from there. A birth names the path of its list, since its
  // dot is the last step. The characters of all texts follow the last leaf.
  struct saved {
    template <class Archive>
    void finish(Archive& out) const {
      for (const auto& [number, each] : texts)
        out(with_fields{[&text = each](auto& fields) { text.finish(fields); }});
    }

    key_numbers numbers{};  // from 1. The root has 0
    std::size_t last = 0;
    std::map<std::size_t, dot_text::saved> texts{};
    std::uint64_t stamp = 0;
  };
  struct loaded {
    template <class Archive>
    void finish(Archive& in, path_store& into) {
      for (auto& [number, each] : texts) {
        dot_text read;
        in(with_fields{[&, &text = each](auto& fields) { text.finish(fields, read); }});
        into.take_text(nodes[number].slot, std::move(read));
      }
    }

    struct known {
      slot_number slot = 0;
      std::uint32_t steps = 0, bytes = 0;  // of its path
    };
    /// Gives a node that must be new the next number, and returns that.
    std::size_t add(path_store& into, std::size_t parent, path_step step);

    boost::container::small_vector<known, 8> nodes{known{}};
    std::map<std::size_t, dot_text::loaded> texts{};
    std::uint64_t stamp = 0;
  };
  template <class Archive>
  static void save_leaf(Archive& archive, saved& so_far, interval run, const leaf& at) {
    const auto* const born = std::get_if<birth>(&at.inner);
    const numbered_path path = number_path(so_far, at);
    archive(with_fields{[&](auto& out) {
      out(cereal::make_nvp("back", path.back));
      out(cereal::make_nvp("head", static_cast<std::uint64_t>(path.fresh.size() * sorts + at.inner.index())));
      for (const path_step& each : path.fresh) {
        out(with_fields{[&](auto& step) {
          step(cereal::make_nvp("element", each.is_element));
          if (each.is_element) return void(step(cereal::make_nvp("id", each.id())));
          step(cereal::make_nvp("key", std::string(each.name)));
        }});
      }
      if (born != nullptr) {
        out(cereal::make_nvp("place", digits_of(born->place)));
      } else if (const auto* const item = std::get_if<const json_item*>(&at.inner)) {
        (*item)->save_fields(out, so_far.stamp);
      } else if (const auto* const chain = std::get_if<dot_text::leaf>(&at.inner)) {
        dot_text::save_leaf(out, so_far.texts[path.number], run, *chain);
      } else {
        out(cereal::make_nvp("sum", *std::get<const tally*>(at.inner)));
      }
    }});
  }
  template <class Archive>
  std::uint64_t load_leaf(Archive& archive, loaded& so_far, replica_id by, interval run) {
    const dot first{by, run.lo};
    const interval one{run.lo, run.lo};
    std::uint64_t last = run.lo;
    archive(with_fields{[&](auto& in) {
      std::uint64_t back = 0, head = 0;
      in(CEREAL_NVP(back), CEREAL_NVP(head));
      require_canonical_document(back < so_far.nodes.size());
      reach_root();
      auto number = static_cast<std::size_t>(so_far.nodes.size() - 1 - back);
      for (auto left = head / sorts; left != 0; --left) {
        in(with_fields{[&](auto& step) {
          bool element = false;
          dot id;
          std::string key;
          step(CEREAL_NVP(element));
          element ? void(step(CEREAL_NVP(id))) : void(step(CEREAL_NVP(key)));
          number = so_far.add(*this, number, element ? path_step::of(id) : path_step{false, key});
        }});
      }
      const slot_number x = so_far.nodes[number].slot;
      if (head % sorts == 0) {
        const json_item item = json_item::load_fields(in, so_far.stamp);
        require_canonical_document(item.what() != json_item::move || (*this)[x].is_element);
        put(x, by, one, &item);
      } else if (head % sorts == 1) {
        const std::string place = json_item::load_place(in);
        if (find(x, path_step::of(first)) == no_slot) so_far.add(*this, number, path_step::of(first));
        put(find(x, path_step::of(first)), by, one, birth{place});
      } else if (head % sorts == 2) {
        last = dot_text::load_leaf(in, so_far.texts[number], by, run);
      } else {
        tally sum;
        in(CEREAL_NVP(sum));
        require_canonical_document(sum.until == deadline());
        put(x, by, one, &sum);
      }
    }});
    return last;
  }
  static std::uint64_t measure(size_counter& size, std::size_t max_bytes, interval run, const leaf& at);
  /// @}

 private:
  static constexpr std::size_t sorts = std::variant_size_v<content>;
  // A delta has fewer nodes than this, and needs no indexes.
  static constexpr std::size_t few_nodes = 16;

  struct numbered_path {
    std::uint64_t back = 0;
    boost::container::small_vector<path_step, 8> fresh{};  // from the top
    std::size_t number = 0;                                // of its last node
  };
  static numbered_path number_path(saved& so_far, const leaf& at);

  // There are none in a small store, and none after a change without memory for them.
  struct indexes {
    key_index<true> children;
    dot_index singles;  // items and births, which never change
    run_table<slot_number> others;
  };
  struct body {
    slot_table<node> nodes;
    // All elements that show: by the slot of their list, then by place, then by id.
    order_tree<std::uint32_t> order;
    boxed<indexes> found;
    std::uint64_t dots = 0;
    // The last node that has changed, and whether another one may have leaves. Most deltas have only one.
    slot_number edited = no_slot;
    bool several = false;
    bool strict = false;  // the root has that note
  };

  node& at(slot_number x) noexcept { return body_->nodes[x]; }
  template <class Change>
  void edit(slot_number x, const Change& change);
  void take_text(slot_number x, dot_text&& text);
  void settle(slot_number x) noexcept;
  bool review(slot_number x) noexcept;
  void review_below(slot_number x) noexcept;
  void drop(slot_number x) noexcept;
  void link(slot_number element) noexcept;
  void unlink(slot_number element) noexcept;
  template <class Update>
  void keep_indexes(const Update& update) noexcept;
  void make_indexes() noexcept;
  std::optional<std::pair<interval, leaf>> first_leaf(slot_number x, replica_id by, interval within) const;
  void remove(slot_number x, kinds which, bool with_place, bool with_sums, causal_context& seen,
              path_store& delta) const;

  boxed<body> body_;  // unless there are no leaves
};

struct path_store::repair {
  path_store store{};
  causal_context context{};
};

}  // namespace hearsay::detail
