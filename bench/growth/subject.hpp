// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <functional>
#include <memory>
#include <numeric>
#include <random>
#include <string>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/wire/codec.hpp>

namespace growth {

using hearsay::replica;

/// The complexity that a header states, with n for the elements and w for the writers.
struct complexity {
  const char* text;
  int in_elements, in_writers;  ///< the exponents, without logarithms
};
inline constexpr complexity constant{"O(1)", 0, 0}, log_n{"O(log n)", 0, 0}, log_w{"O(log w)", 0, 0},
    linear{"O(n)", 1, 0}, n_log_n{"O(n log n)", 1, 0}, by_writers{"O(w)", 0, 1}, whole{"O(n + w)", 1, 1};

struct size {
  std::size_t elements, writers;
};
inline constexpr std::array<size, 6> sizes{
    {{2'000, 1}, {20'000, 1}, {2'000, 100}, {20'000, 100}, {2'000, 1'000}, {20'000, 1'000}}};
using times = std::array<double, sizes.size()>;

/// Whether the command line asks for this type.
bool wanted(const std::string& type);
/// The nanoseconds of processor time for one call of `step(i)`, at best. `reset` comes before up to `most` of
/// them.
double measure(const std::function<void()>& reset, const std::function<void(std::size_t)>& step,
               std::size_t most);
void print_row(const std::string& name, complexity stated, const times& found);

/// Keeps the compiler from leaving out the computation of a result.
void use(const auto& result) { __asm__ volatile("" : : "r"(&result) : "memory"); }

/// States of one type in all sizes. Each function measures an operation, and prints a row.
template <class T>
class subject {
 public:
  /// `i` is another number below the count of elements in each call.
  using mutator = std::function<T(T& x, replica& me, std::size_t i)>;

  /// The writers take turns to call `add`, in a random order of `i`. Each of them has a state of its own if
  /// they are `concurrent`. Measures `add`, which is `stated`, and what all types have.
  subject(std::string type, const std::string& name, complexity stated, const mutator& add,
          bool concurrent = false)
      : type_(std::move(type)) {
    if (!wanted(type_)) return;
    for (const auto [elements, count] : sizes) {
      sample& made = samples_.emplace_back();
      made.writers.resize(count);
      made.order.resize(elements);
      std::iota(made.order.begin(), made.order.end(), std::size_t{0});
      std::ranges::shuffle(made.order, std::mt19937(1));
      std::vector<T> own(concurrent ? count : 0);
      for (std::size_t i = 0; i < elements; ++i)
        add(concurrent ? own[i % count] : made.state, made.writers[i % count], made.order[i]);
      for (const T& each : own) made.state.merge(each);
    }
    change(name, stated, add, concurrent ? 1 : 500);
    common();
  }

  /// A mutator, and the merge of its deltas.
  subject& change(const std::string& name, complexity stated, const mutator& call, std::size_t calls = 500) {
    if (samples_.empty()) return *this;
    times making{}, merging{};
    for (std::size_t at = 0; at < samples_.size(); ++at) {
      sample& from = samples_[at];
      T x;
      std::vector<T> deltas;
      deltas.reserve(calls);
      making.at(at) =
          measure([&] { x = from.state, deltas.clear(); },
                  [&](std::size_t i) { deltas.push_back(call(x, from.writers[0], from.order[i])); }, calls);
      merging.at(at) =
          measure([&] { x = from.state; }, [&](std::size_t i) { use(merge(x, deltas[i])); }, deltas.size());
    }
    print_row(type_ + ' ' + name, stated, making);
    print_row(type_ + ' ' + name + ", merged", stated, merging);
    return *this;
  }
  /// A mutator that has an effect only once.
  subject& once(const std::string& name, complexity stated, const std::function<T(T&, replica&)>& call) {
    return change(
        name, stated, [&](T& x, replica& me, std::size_t) { return call(x, me); }, 1);
  }
  /// `call(x, i)` reads something, and returns it.
  subject& read(const std::string& name, complexity stated, const auto& call) {
    return row(name, stated, [&](sample& of) {
      return measure([] {}, [&](std::size_t i) { use(call(of.state, of.order[i])); }, 2'000);
    });
  }
  /// Whichever of the usual functions of a container the type has.
  subject& container(complexity of_size = constant) {
    read("size, empty", of_size, [](const T& x, std::size_t) { return std::pair(x.size(), x.empty()); });
    if constexpr (requires(T x) { x.begin(); })
      read("iteration", linear, [](const T& x, std::size_t) { return std::distance(x.begin(), x.end()); });
    if constexpr (requires(T x, std::size_t i) { x.contains(i); })
      read("contains", constant, [](const T& x, std::size_t i) { return x.contains(i); });
    if constexpr (requires(T x, std::size_t i) { x.find(i); })
      read("find", constant, [](const T& x, std::size_t i) { return x.find(i); });
    if constexpr (requires(T x) { x.sorted(); }) {
      read("get", constant, [](const T& x, std::size_t i) { return x.get(i); });
      read("sorted", log_n, [](const T& x, std::size_t i) { return x.sorted(i); });
      change("erase", constant, [](T& x, replica& me, std::size_t i) { return x.erase(me, i); });
      once("erase_if", linear, [](T& x, replica& me) {
        return x.erase_if(me, [](std::size_t key, const auto&) { return key % 2 == 0; });
      });
    }
    if constexpr (requires(T x, replica me) { x.remove(me, 0); }) {
      change("remove", constant, [](T& x, replica& me, std::size_t i) { return x.remove(me, i); });
      once("erase_if", linear,
           [](T& x, replica& me) { return x.erase_if(me, [](std::size_t each) { return each % 2 == 0; }); });
    }
    return *this;
  }

 private:
  struct sample {
    T state;
    std::vector<replica> writers;
    std::vector<std::size_t> order;
  };

  // A document replaces a whole text in its patch, so `apply` is left to the types that return steps.
  static auto merge(T& x, const T& delta) {
    if constexpr (requires { x.apply(delta)[0].position; }) {
      return x.apply(delta);
    } else {
      return x.absorb(delta);
    }
  }
  subject& row(const std::string& name, complexity stated, const std::function<double(sample&)>& time) {
    times found{};
    std::ranges::transform(samples_, found.begin(), time);
    if (!samples_.empty()) print_row(type_ + ' ' + name, stated, found);
    return *this;
  }
  // `call(x, equal)` gets a copy, and the original.
  void on_copy(const std::string& name, const std::function<void(T&, const T&)>& call) {
    row(name, whole, [&](sample& of) {
      T x;
      return measure([&] { x = of.state; }, [&](std::size_t) { call(x, of.state); }, 1);
    });
  }
  void common() {
    static constexpr auto none = hearsay::wire::limits::none();
    if constexpr (requires(T x, replica me) { x.clear(me); })
      once("clear", whole, [](T& x, replica& me) { return x.clear(me); });
    if constexpr (requires(T x, replica me) { x.reset(me); })
      once("reset", whole, [](T& x, replica& me) { return x.reset(me); });
    read("fingerprint", constant, [](const T& x, std::size_t) { return hearsay::fingerprint_of(x); });
    read("copy", whole, [](const T& x, std::size_t) { return x; });
    read("print, metrics, newest", whole, [](const T& x, std::size_t) {
      return std::tuple(fmt::format("{}", x), x.metrics(), hearsay::newest(x));
    });
    read("summary", whole,
         [](const T& x, std::size_t) { return hearsay::summary_of(x, {}, hearsay::summary_key({})); });
    read("encode", whole, [](const T& x, std::size_t) { return hearsay::wire::encode(x, none); });
    row("decode", whole, [](sample& of) {
      const auto bytes = hearsay::wire::encode(of.state, none);
      return measure([] {}, [&](std::size_t) { use(hearsay::wire::decode<T>(bytes, none)); }, 2'000);
    });
    read("all parts, merged", whole, [](const T& x, std::size_t) {
      T all;
      for (hearsay::cursor at; !at.end;) all.merge(hearsay::part(x, at, 1'000));
      return all;
    });
    on_copy("==", [](T& x, const T& equal) { use(x == equal); });
    on_copy("merge of an equal state", [](T& x, const T& equal) { x.merge(equal); });
    on_copy("collect, expire, forget", [](T& x, const T&) {
      hearsay::forget_tombstones(x, {UINT64_MAX});
      if constexpr (!std::same_as<T, hearsay::marks>) hearsay::collect(x);
      hearsay::expire(x, UINT64_MAX / 2);
      hearsay::forget_writers(x, [](hearsay::replica_id) { return true; });
    });
  }

  std::string type_;
  std::vector<sample> samples_;
};

/// Measures a type; see the constructor of `subject`.
template <class T>
subject<T> study(std::string type, const std::string& name, complexity stated,
                 const typename subject<T>::mutator& add, bool concurrent = false) {
  return {std::move(type), name, stated, add, concurrent};
}

/// @name The types
/// @{
void counters();
void registers();
void sets_and_maps();
void compositions();
void sequences();
void documents();
/// @}

}  // namespace growth
