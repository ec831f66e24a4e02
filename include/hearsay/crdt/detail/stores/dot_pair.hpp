// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <variant>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/detail/encoded_size.hpp>
#include <hearsay/crdt/detail/sequence.hpp>
#include <hearsay/crdt/detail/slot_table.hpp>
#include <hearsay/crdt/detail/stores/run_table.hpp>
#include <hearsay/crdt/dot.hpp>
#include <hearsay/crdt/range.hpp>

namespace hearsay::detail {

/// A store and the store of a causal type `T`, as one store. They share a context, so that of `second` is
/// empty.
template <class First, class T>
class dot_pair {
  using inner = store_of<T>;

 public:
  using leaf = std::variant<typename First::leaf, typename inner::leaf>;
  using index = run_table<slot_number>;

  First first;
  T second;

  bool live() const noexcept {
    if constexpr (lasting<inner>) return !first.empty() || content().live();
    return true;
  }

  /// @name See `dot_store`
  /// @{
  std::size_t size() const noexcept { return first.size(); }
  bool empty() const noexcept { return first.empty() && content().empty(); }
  std::uint64_t dots() const noexcept { return first.dots() + content().dots(); }
  std::size_t heap() const noexcept { return first.heap() + content().heap(); }

  template <class F>
  bool for_each(replica_id by, interval within, F&& f) const {
    for (;;) {
      std::optional<std::pair<interval, leaf>> next;
      const auto find = [&](const auto& store, interval where) {
        store.for_each(by, where, [&](interval run, const auto& each) {
          next.emplace(run, each);
          return false;
        });
      };
      find(first, within);
      if (!next) {
        find(content(), within);
      } else if (within.lo < next->first.lo) {
        find(content(), {within.lo, next->first.lo - 1});
      }
      if (!next) return true;
      if (!f(next->first, std::as_const(next->second))) return false;
      if (next->first.hi == within.hi) return true;
      within.lo = next->first.hi + 1;
    }
  }
  static constexpr hashing hashed{hashing_of<inner>().grows, hashing_of<inner>().weakens, false};
  hearsay::summary summary(replica_id by, interval within, const summary_key& key, bool = true) const {
    return inner_summary(first, by, within, key, true) + inner_summary(content(), by, within, key, true);
  }
  template <class F>
  void for_each_dot(F&& f) const {
    first.for_each_dot(f);
    content().for_each_dot(f);
  }
  static bool same(const leaf& a, const leaf& b) {
    if (a.index() != b.index()) return false;
    return a.index() == 0 ? First::same(std::get<0>(a), std::get<0>(b))
                          : inner::same(std::get<1>(a), std::get<1>(b));
  }

  leaf insert(replica_id by, interval run, const leaf& from) {
    if (from.index() == 0) return leaf(std::in_place_index<0>, first.insert(by, run, std::get<0>(from)));
    return leaf(std::in_place_index<1>, content().insert(by, run, std::get<1>(from)));
  }
  void erase(replica_id by, interval run, const leaf& at) {
    at.index() == 0 ? first.erase(by, run, std::get<0>(at)) : content().erase(by, run, std::get<1>(at));
  }
  void weaken(replica_id by, interval run, const leaf& mine, const leaf& theirs,
              causal_context* changes) requires weakening<inner> {
    if (mine.index() == 1 && theirs.index() == 1) {
      content().weaken(by, run, std::get<1>(mine), std::get<1>(theirs), changes);
    } else if (!same(mine, theirs)) {
      throw_collision({by, run.lo});
    }
  }
  static constexpr bool has_sums = contains_sums<inner>;
  void collect(causal_context& removed, collection& how) requires collecting<inner> {
    content().collect(removed, how);
  }
  void cancel(causal_context& seen, dot_pair& delta) requires lasting<inner> {
    content().cancel(seen, delta.content());
    first.clear(seen);
  }
  deadline next_deadline() const noexcept requires ending<inner> { return content().next_deadline(); }
  static deadline until(const leaf& at) requires ending<inner> {
    return at.index() == 0 ? deadline() : inner::until(std::get<1>(at));
  }
  void expire(std::uint64_t now, causal_context& removed) requires ending<inner> {
    content().expire(now, removed);
  }
  timestamp newest() const noexcept requires stamped<inner> { return content().newest(); }

  struct saved {
    template <class Archive>
    void finish(Archive& out) const requires requires(typename inner::saved all) {
      all.finish(out);
    }
    { second.finish(out); }

    typename First::saved first{};
    typename inner::saved second{};
  };
  struct loaded {
    template <class Archive>
    void finish(Archive& in, dot_pair& into) requires requires(typename inner::loaded all, inner& to) {
      all.finish(in, to);
    }
    { second.finish(in, into.content()); }

    typename First::loaded first{};
    typename inner::loaded second{};
  };
  template <class Archive>
  static void save_leaf(Archive& out, saved& so_far, interval run, const leaf& at) {
    out(with_fields{[&](auto& fields) {
      fields(cereal::make_nvp("content", at.index() == 1));
      if (at.index() == 0) {
        First::save_leaf(fields, so_far.first, run, std::get<0>(at));
      } else {
        inner::save_leaf(fields, so_far.second, run, std::get<1>(at));
      }
    }});
  }
  template <class Archive>
  std::uint64_t load_leaf(Archive& in, loaded& so_far, replica_id by, interval run) {
    in(with_fields{[&](auto& fields) {
      bool is_content = false;
      fields(cereal::make_nvp("content", is_content));
      run.hi = is_content ? content().load_leaf(fields, so_far.second, by, run)
                          : first.load_leaf(fields, so_far.first, by, run);
    }});
    return run.hi;
  }
  static std::uint64_t measure(size_counter& size, std::size_t max_bytes, interval run, const leaf& at) {
    return at.index() == 0 ? First::measure(size, max_bytes, run, std::get<0>(at))
                           : inner::measure(size, max_bytes, run, std::get<1>(at));
  }
  /// @}

 private:
  inner& content() noexcept { return causal_access::store(second); }
  const inner& content() const noexcept { return causal_access::store(second); }
};

}  // namespace hearsay::detail
