// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/deadline.hpp>
#include <hearsay/crdt/detail/boxed.hpp>
#include <hearsay/crdt/detail/encoded_size.hpp>
#include <hearsay/crdt/detail/fields.hpp>
#include <hearsay/crdt/detail/function_ref.hpp>
#include <hearsay/crdt/detail/key_collector.hpp>
#include <hearsay/crdt/detail/sequence.hpp>
#include <hearsay/crdt/detail/slot_table.hpp>
#include <hearsay/crdt/detail/stores/dot_index.hpp>
#include <hearsay/crdt/detail/stores/run_table.hpp>
#include <hearsay/crdt/dot.hpp>
#include <hearsay/crdt/errors.hpp>
#include <hearsay/crdt/range.hpp>

namespace hearsay {
template <class T>
class lww_field;
}

namespace hearsay::detail {

template <class Fields, class Places = std::make_index_sequence<field_count<Fields>()>>
inline constexpr bool causal_fields = false;
/// Whether all fields are causal types.
template <class Fields, std::size_t... I>
inline constexpr bool causal_fields<Fields, std::index_sequence<I...>> =
    (causal_type<field_type<I, Fields>> && ...);

/// A store whose encoding goes on after its last leaf.
template <class S, class Archive>
concept ends_later = requires(typename S::loaded so_far, Archive& in, S& into) {
  so_far.finish(in, into);
};

/// The stores of the fields of a record, as one store. All fields share a context. A field takes memory only
/// while it is not empty.
/// A map from field numbers to a variant would take more memory and a second index.
template <class Fields, class Places = std::make_index_sequence<field_count<Fields>()>>
class dot_fields;

template <class Fields, std::size_t... I>
class dot_fields<Fields, std::index_sequence<I...>> {
  using fields = detail::fields<Fields>;
  template <std::size_t J>
  using inner = store_of<field_type<J, Fields>>;

 public:
  using leaf = std::variant<typename inner<I>::leaf...>;
  using index = std::conditional_t<(std::is_same_v<typename inner<I>::index, dot_index> && ...), dot_index,
                                   run_table<slot_number>>;

  /// A field, or null while it is empty.
  template <std::size_t J>
  const field_type<J, Fields>* get() const noexcept {
    return std::get<J>(all_) ? &*std::get<J>(all_) : nullptr;
  }
  /// Calls `change(field)` and returns its result.
  template <std::size_t J, class Change>
  decltype(auto) edit(Change&& change) {
    touch(J);
    const tidy<boxed<field_type<J, Fields>>> after{std::get<J>(all_)};
    return change(std::get<J>(all_).make());
  }

  /// See `requiring`.
  bool complete() const noexcept requires requires { typename Fields::crdt_required; }
  { return has_all(typename Fields::crdt_required()); }

  /// The fields of a record without content.
  static const Fields& bottom() {
    static const auto& all = *new Fields{};
    return all;
  }
  /// Calls `f(index)` with the place of a member.
  template <class Field, class F>
  static void at_member(Field Fields::*which, F&& f) {
    fields::for_each([&](auto i) {
      if constexpr (std::is_same_v<Field, field_type<i, Fields>>) {
        if (&field<i>(bottom()) == &(bottom().*which)) f(i);
      }
    });
  }

  /// @name See `dot_store`
  /// @{
  std::size_t size() const noexcept { return ((std::get<I>(all_) ? std::size_t{1} : 0) + ...); }
  bool empty() const noexcept { return size() == 0; }
  std::uint64_t dots() const noexcept {
    std::uint64_t sum = 0;
    for_each_store([&](auto, const auto& store) { sum += store.dots(); });
    return sum;
  }
  std::size_t heap() const noexcept {
    std::size_t sum = 0;
    for_each_store([&](auto i, const auto& store) {
      sum += sizeof(field_type<decltype(i)::value, Fields>) + store.heap();
    });
    return sum;
  }

  bool for_each(replica_id by, interval within, function_ref<bool(interval, const leaf&)> f) const {
    if (within.lo == within.hi || size() == 1) {  // then there is nothing to sort
      bool go_on = true;
      for_each_store([&](auto i, const auto& store) {
        go_on = go_on && store.for_each(by, within, [&](interval run, const auto& at) {
          return f(run, leaf(std::in_place_index<decltype(i)::value>, at));
        });
      });
      return go_on;
    }
    std::array<std::optional<std::pair<interval, leaf>>, sizeof...(I)> next;  // of each field
    const auto find = [&](auto i, const auto& store, std::uint64_t from) {
      store.for_each(by, {from, within.hi}, [&](interval run, const auto& at) {
        next[i].emplace(run, leaf(std::in_place_index<decltype(i)::value>, at));
        return false;
      });
    };
    for_each_store([&](auto i, const auto& store) { find(i, store, within.lo); });
    for (;;) {
      const auto first = std::ranges::min_element(next, {}, [](const auto& each) {
        return each ? std::pair(false, each->first.lo) : std::pair(true, std::uint64_t{0});
      });
      if (!*first) return true;
      const auto found = *std::exchange(*first, std::nullopt);
      if (!f(found.first, found.second)) return false;
      if (found.first.hi == within.hi) continue;
      for_each_store([&](auto i, const auto& store) {
        if (i == found.second.index()) find(i, store, found.first.hi + 1);
      });
    }
  }
  static constexpr hashing hashed{fields::grows || (hashing_of<inner<I>>().grows || ...),
                                  ((I != fields::declared && hashing_of<inner<I>>().weakens) || ...),
                                  ((I == fields::declared || hashing_of<inner<I>>().by_dots) && ...)};
  hearsay::summary summary(replica_id by, interval within, const summary_key& key,
                           bool by_runs = false) const {
    hearsay::summary sum = 0;
    for_each_store([&](auto, const auto& store) {
      sum += inner_summary(store, by, within, key, by_runs || !hashed.by_dots);
    });
    return sum;
  }
  void for_each_dot(function_ref<void(replica_id, interval)> f) const {
    for_each_store([&](auto, const auto& store) { store.for_each_dot(f); });
  }
  static bool same(const leaf& a, const leaf& b) {
    return a.index() == b.index() &&
           at_leaf(a, [&](auto i, const auto& mine) { return inner<i>::same(mine, std::get<i>(b)); });
  }

  leaf insert(replica_id by, interval run, const leaf& from) {
    return at_leaf(from, [&](auto i, const auto& theirs) {
      return edit<i>([&](auto& field) {
        return leaf(std::in_place_index<i>, causal_access::store(field).insert(by, run, theirs));
      });
    });
  }
  void erase(replica_id by, interval run, const leaf& at) {
    at_leaf(at, [&](auto i, const auto& mine) {
      edit<i>([&](auto& field) { causal_access::store(field).erase(by, run, mine); });
    });
  }
  void weaken(replica_id by, interval run, const leaf& mine, const leaf& theirs,
              causal_context* changes) requires((weakening<inner<I>> || ...)) {
    at_leaf(mine, [&](auto i, const auto& here) {
      if constexpr (weakening<inner<i>>) {
        if (theirs.index() == i) {
          edit<i>([&](auto& field) {
            causal_access::store(field).weaken(by, run, here, std::get<i>(theirs), changes);
          });
          return;
        }
      }
      if (!same(mine, theirs)) throw_collision({by, run.lo});
    });
  }
  static constexpr bool has_sums = (contains_sums<inner<I>> || ...);
  void collect(causal_context& removed, collection& how) requires((collecting<inner<I>> || ...)) {
    (collect_field<fields::count - 1 - I>(removed, how), ...);  // marks come before their text
  }

  bool live() const noexcept requires((lasting<inner<I>> || ...)) {
    bool found = false;
    for_each_store([&]<class Store>(auto, const Store& store) {
      if constexpr (lasting<Store>) {
        found = found || store.live();
      } else {
        found = true;
      }
    });
    return found;
  }
  void cancel(causal_context& seen, dot_fields& delta) requires((lasting<inner<I>> || ...)) {
    ((std::get<I>(all_) ? edit<I>([&]<class Field>(Field& field) {
       auto& store = causal_access::store(field);
       if constexpr (lasting<inner<I>>) {
         delta.edit<I>([&](Field& news) { store.cancel(seen, causal_access::store(news)); });
       } else {
         store.for_each_dot([&](replica_id by, interval run) { seen.insert(by, run); });
         store = {};
       }
     })
                        : void()),
     ...);
  }

  deadline next_deadline() const noexcept requires((ending<inner<I>> || ...)) {
    deadline first;
    for_each_store([&]<class Store>(auto, const Store& store) {
      if constexpr (ending<Store>) first = (std::min)(first, store.next_deadline());
    });
    return first;
  }
  static deadline until(const leaf& at) {
    return at_leaf(at, [](auto i, const auto& mine) {
      if constexpr (ending<inner<i>>) return inner<i>::until(mine);
      return deadline();
    });
  }
  void expire(std::uint64_t now, causal_context& removed) requires((ending<inner<I>> || ...)) {
    for_each_store([&]<class Store>(auto i, const Store& store) {
      if constexpr (ending<Store>) {
        if (store.next_deadline().passed(now))
          edit<decltype(i)::value>([&](auto& field) { causal_access::store(field).expire(now, removed); });
      }
    });
  }
  timestamp newest() const noexcept requires((stamped<inner<I>> || ...)) {
    timestamp latest;
    for_each_store([&]<class Store>(auto, const Store& store) {
      if constexpr (stamped<Store>) latest = (std::max)(latest, store.newest());
    });
    return latest;
  }

  // What a field saves at the end follows only if the field has a leaf.
  struct saved {
    template <class Archive>
    void finish(Archive& out) const {
      (finish_field(out, std::get<I>(fields)), ...);
    }

    std::tuple<std::optional<typename inner<I>::saved>...> fields{};

   private:
    static void finish_field(auto& out, const auto& field) {
      if constexpr (requires { field->finish(out); }) {
        if (field) field->finish(out);
      }
    }
  };
  struct loaded {
    template <class Archive>
    void finish(Archive& in, dot_fields& into) requires((ends_later<inner<I>, Archive> || ...)) {
      (finish_field(in, std::get<I>(fields), std::get<I>(into.all_)), ...);
    }

    std::tuple<std::optional<typename inner<I>::loaded>...> fields{};

   private:
    static void finish_field(auto& in, auto& field, auto& box) {
      if constexpr (requires { field->finish(in, causal_access::store(*box)); }) {
        if (field) field->finish(in, causal_access::store(box.make()));
      }
    }
  };
  template <class Archive>
  static void save_leaf(Archive& out, saved& so_far, interval run, const leaf& at) {
    out(with_fields{[&](auto& all) {
      all(cereal::make_nvp("field", static_cast<std::uint32_t>(at.index())));
      at_leaf(at, [&](auto i, const auto& mine) {
        auto& field = std::get<i>(so_far.fields);
        if (!field) field.emplace();
        inner<i>::save_leaf(all, *field, run, mine);
      });
    }});
  }
  template <class Archive>
  std::uint64_t load_leaf(Archive& in, loaded& so_far, replica_id by, interval run) {
    in(with_fields{[&](auto& all) {
      std::uint32_t field = 0;
      all(CEREAL_NVP(field));
      if (field >= sizeof...(I)) throw decode_error("record: there is no such field");
      fields::at(field, [&](auto i) {
        auto& part = std::get<i>(so_far.fields);
        if (!part) part.emplace();
        run.hi = causal_access::store(std::get<i>(all_).make()).load_leaf(all, *part, by, run);
      });
    }});
    return run.hi;
  }
  static std::uint64_t measure(size_counter& size, std::size_t max_bytes, interval run, const leaf& at) {
    size.add(1);
    return at_leaf(at,
                   [&](auto i, const auto& mine) { return inner<i>::measure(size, max_bytes, run, mine); });
  }
  /// @}

 private:
  template <auto... Members>
  bool has_all(required<Members...>) const noexcept {
    std::size_t found = 0;
    [[maybe_unused]] const auto count = [&]<class Field>(Field Fields::*which) {
      static_assert(
          is_a<Field, lww_field>,
          "hearsay: only an lww_field can be required, because other types can be empty in a record "
          "that exists. Add a member such as `lww_field<std::chrono::sys_seconds> created`");
      at_member(which, [&](auto i) { found += std::get<i>(all_) ? 1 : 0; });
    };
    (count(Members), ...);
    return found == sizeof...(Members);
  }

  // Before a field changes.
  void touch(std::size_t field) const noexcept {
    if (const auto* const collector = key_collector::of(this)) collector->touch(field, true);
  }

  template <std::size_t J>
  void collect_field(causal_context& removed, collection& how) {
    if (!get<J>()) return;
    if constexpr (tied_field<J, Fields>) {
      if (auto& text = std::get<J - 1>(all_))
        edit<J>([&](auto& field) { causal_access::store(field).collect(*text, removed, how); });
    } else if constexpr (collecting<inner<J>>) {
      edit<J>([&](auto& field) { causal_access::store(field).collect(removed, how); });
    }
  }

  // Removes a field if it is empty at the end.
  template <class Box>
  struct tidy {
    explicit tidy(Box& box) : field(box) {}
    tidy(const tidy&) = delete;
    tidy& operator=(const tidy&) = delete;
    ~tidy() {
      if (field && causal_access::store(*field).empty()) field.reset();
    }
    Box& field;
  };

  // Calls `f(index, content)` for what a leaf is.
  template <class F>
  static auto at_leaf(const leaf& at, F&& f) {
    using result = decltype(f(std::integral_constant<std::size_t, 0>(), std::get<0>(at)));
    if constexpr (std::is_void_v<result>) {
      fields::at(at.index(), [&](auto i) { f(i, std::get<i>(at)); });
    } else {
      std::optional<result> found;
      fields::at(at.index(), [&](auto i) { found.emplace(f(i, std::get<i>(at))); });
      return *found;
    }
  }
  // Calls `f(index, store)` for each field that is not empty.
  template <class F>
  void for_each_store(F&& f) const {
    fields::for_each([&](auto i) {
      if (std::get<i>(all_)) f(i, causal_access::store(*std::get<i>(all_)));
    });
  }

  std::tuple<boxed<field_type<I, Fields>>...> all_;
};

}  // namespace hearsay::detail
