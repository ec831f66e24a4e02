// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <concepts>
#include <exception>
#include <functional>
#include <optional>
#include <stdexcept>
#include <type_traits>
#include <typeinfo>
#include <utility>

#include <hearsay/crdt/concepts.hpp>
#include <hearsay/crdt/detail/nested_change.hpp>
#include <hearsay/crdt/detail/process.hpp>
#include <hearsay/crdt/detail/sendable.hpp>
#include <hearsay/crdt/errors.hpp>

namespace hearsay::detail {

/// Refuses a function that `update` cannot call with a state and `Others`, and says why.
template <class T, class Change, class... Others>
constexpr void require_change() {
  static_assert(std::is_invocable_v<Change&, T&, Others&...> || sizeof...(Others) == 0,
                "hearsay: `update` calls this function with the state and the writer, both by reference: "
                "[](auto& set, auto& me) { set.add(me, 1); }");
  static_assert(std::is_invocable_v<Change&, T&, Others&...> || sizeof...(Others) != 0,
                "hearsay: `update` calls this function with the value, by reference: "
                "[&](auto& value) { value.add(me, 1); }");
  if constexpr (std::is_invocable_v<Change&, T&, Others&...>) {
    using result = std::invoke_result_t<Change&, T&, Others&...>;
    if constexpr (std::is_void_v<result>) {
      static_assert(
          reports_changes<T>,
          "hearsay: this function has to return the delta, because the mutators of this type do not "
          "report their changes. See hearsay/crdt/report.hpp");
      static_assert(
          !std::is_invocable_v<Change&, T, Others&...>,
          "hearsay: this function would change a copy, which has no effect. It has to take the state "
          "by reference: [](auto& set, auto& me) { set.add(me, 1); }");
    } else {
      static_assert(std::is_convertible_v<result, T>,
                    "hearsay: this function returns something else than the delta of the type. Let it return "
                    "nothing. Only the outermost `update` of a shared object passes a result on");
    }
  }
}

/// A function for `update` whose result is for the caller: it is not the delta, which the mutators report.
template <class Change, class T, class... Others>
concept has_result = reports_changes<T> && std::is_invocable_v<Change&, T&, Others&...> &&
                     !std::is_void_v<std::invoke_result_t<Change&, T&, Others&...>> &&
                     !std::is_convertible_v<std::invoke_result_t<Change&, T&, Others&...>, T>;

/// Calls `update(f)` with a function `f(Args&...)` that calls `change` and returns nothing. Returns a copy of
/// the result of `change`. `f` has the signatures of `change`, so `update` can check them.
template <class... Args, class Change, class Update>
auto with_result(Change& change, const Update& update) {
  std::optional<std::decay_t<std::invoke_result_t<Change&, Args&...>>> result;
  update([&]<class... Given>(Given && ... given) requires std::is_invocable_v<Change&, Given...> {
    result.emplace(std::invoke(change, given...));
  });
  return std::move(*result);
}

/// Collects what the mutators change in one state while a function of the caller runs. The journals of a
/// thread form a stack, because such a function can update other objects, and values within the state.
class journal {
 public:
  journal(const journal&) = delete;
  journal& operator=(const journal&) = delete;

  /// Whether the calling thread has a journal.
  static bool running() noexcept { return top() != nullptr; }

  /// The same without a call, for the paths of every update. Also true until this module knows the thread.
  static bool may_run() noexcept {
    const thread_state* const known = known_thread_state;
    return known == nullptr || known->top_journal != nullptr;
  }

  /// Adds a change to the journal of this state, if there is one. `merged` is true if `merge` made it.
  template <class T>
  static void tell(const T& state, const T& change, bool merged) {
    if (const thread_state* const known = known_thread_state) [[likely]] {
      journal* const last = known->top_journal;
      if (last == nullptr) return;
      if (last->begin_ == &state && last->type_ == &typeid(type_mark<T>)) return last->add(&change, merged);
    }
    tell_any(&state, typeid(type_mark<T>), &change, merged);
  }

  /// Call this before a state is assigned or moved from. If it has a journal, that keeps a copy to compare
  /// the state with.
  template <class T>
  static void before_assignment(const T& state) {
    if (const thread_state* const known = known_thread_state) [[likely]] {
      const journal* each = known->top_journal;
      while (each != nullptr && each->begin_ != &state) each = each->outer_;
      if (each == nullptr) return;
    }
    keep_any(&state, typeid(type_mark<T>));
  }

  /// The limits of `part`, if it is a part of a state with a journal. Otherwise there are none.
  static component_limits limits_of(const void* part) noexcept {
    const journal* const here = of(part);
    return here != nullptr ? here->limits_ : component_limits();
  }

  /// Throws if these values cannot be sent; see `component_limits::check`. Mutators call it before they
  /// change anything. The encoding of `part` has `Levels` around the values.
  template <std::size_t Levels, class... Values>
  static void require_sendable(const void* part, const Values&... values) {
    if (const journal* const here = of(part)) here->limits_.check(Levels, values...);
  }

  /// The same for all values of `other`, before it is merged into `state`.
  template <class T>
  static void require_mergeable(const T& state, const T& other) {
    if (may_run()) limits_of(&state).check_state(other);
  }

 protected:
  template <class T>
  journal(const T& state, const component_limits& most)
      : top_(top()),
        limits_(most),
        begin_(&state),
        end_(&state + 1),
        type_(&typeid(type_mark<T>)),
        outer_(std::exchange(top_, this)) {}
  ~journal() { top_ = outer_; }

  virtual void add(const void* change, bool merged) = 0;
  virtual void keep() = 0;

  // Changes states without a note in any journal.
  struct pause {
    explicit pause(const journal& running) : top(running.top_) {}
    pause(const pause&) = delete;
    pause& operator=(const pause&) = delete;
    ~pause() { top = before; }
    journal*& top;
    journal* before = std::exchange(top, nullptr);
  };

  journal*& top_;  // of the thread
  component_limits limits_;
  bool copied_ = false;  // a mutator has changed another state of the same type, perhaps a copy of this one

 private:
  template <class T>
  struct type_mark {};

  // These compare types by name, because each module of a program may have its own `type_info`.
  static void tell_any(const void* state, const std::type_info& type, const void* change, bool merged);
  static void keep_any(const void* state, const std::type_info& type);

  static journal*& top() noexcept { return this_thread_state().top_journal; }

  static journal* of(const void* part) noexcept {
    journal* each = top();
    while (each != nullptr && !(std::less_equal<>()(each->begin_, part) && std::less<>()(part, each->end_)))
      each = each->outer_;
    return each;
  }

  const void* begin_;
  const void* end_;
  const std::type_info* type_;
  journal* outer_;
};

/// A base of the data type `T`. It notices assignments, which no mutator reports.
template <class T>
struct assignable {
  assignable() = default;
  assignable(const assignable&) = default;
  assignable(assignable&& other) noexcept { before(other); }
  assignable& operator=(const assignable&) {
    before(*this);
    return *this;
  }
  assignable& operator=(assignable&& other) noexcept {
    before(*this);
    before(other);
    return *this;
  }
  ~assignable() = default;
  friend bool operator==(const assignable&, const assignable&) noexcept { return true; }

 private:
  static void before(const assignable& state) { journal::before_assignment(static_cast<const T&>(state)); }
};

/// The journal of a state of type `T`.
template <class T>
class journal_of final : journal {
  static constexpr bool comparable =
      !std::same_as<decltype(fingerprint_of(std::declval<T&>())), no_fingerprint>;
  static constexpr bool of_program = !reports_changes<T> || !comparable;  // not a type of hearsay
  static constexpr bool has_context = requires(const T& x) {
    { x.context() } -> std::same_as<const causal_context&>;
  };

 public:
  /// Joins all changes into `changes`. `whole` is true if the state can be sent as a whole, which the value
  /// of a map cannot. `most` are the limits of the state.
  ///
  /// With `noted`, the mutators of a causal type leave only the dots of their deltas there; see
  /// `slice`. `borrowed` is the context of a nested value; see `nested_change`.
  journal_of(T& state, std::optional<T>& changes, bool whole, const component_limits& most,
             causal_context* noted = nullptr, causal_context* borrowed = nullptr)
      : journal(state, most),
        state_(state),
        changes_(changes),
        noted_(noted),
        borrowed_(borrowed),
        whole_(whole) {
    if (whole) mark_.emplace(fingerprint_of(state));
#ifndef NDEBUG  // nothing else may depend on it, because a program can mix code with and without it
    if constexpr (of_program) {
      if (whole) first_.emplace(state);
    }
#endif
  }

  /// Calls `change(state, others...)`, which returns the delta or nothing. Returns the exception that ended
  /// it. All changes that were made before are in the journal then, too.
  template <class Change, class... Others>
  std::exception_ptr run(Change& change, Others&... others) {
    std::exception_ptr failure;
    try {
      if constexpr (std::is_void_v<std::invoke_result_t<Change&, T&, Others&...>>) {
        std::invoke(change, state_, others...);
      } else {
        if (!mark_) mark_.emplace(fingerprint_of(state_));
        take(std::invoke(change, state_, others...));
      }
    } catch (...) {
      if (!whole_ && (missed_ || !reports_changes<T>)) throw;
      failure = std::current_exception();
    }
    const auto wrong = settle(failure != nullptr);
    return failure ? failure : wrong;
  }

  /// Takes the delta that the function returned.
  void take(const T& delta) {
    const bool empty = is_bottom(delta);
    if constexpr (reports_changes<T> && has_context) {
      if (borrowed_ != nullptr) {
        // The result may be the value itself, or a copy. The mutators have reported their part of it.
        if (!empty && !(told_ && is_reported(delta))) state_.merge(delta);
        return;
      }
    }
    if (copied_ && !told_ && !before_ && !empty && fingerprint_of(state_) == *mark_) {
      throw std::logic_error(
          "hearsay: the function that was passed to `update` has changed a copy of the state. Take the state "
          "by reference, as in [](auto& set, auto& me)");
    }
    if (!empty) add(&delta, true);
    told_ = true;
  }

 private:
  // Whether this is one of the deltas that the mutators have returned. It saves a merge.
  bool is_reported(const T& delta) const {
    return !copied_ && changes_ && changes_->context().covers(delta.context());
  }

  void add(const void* change, bool merged) override {
    if (before_) return;  // `settle` compares
    const T& delta = *static_cast<const T*>(change);
    const pause quietly(*this);
    try {
      // A merged state can contain what this one has removed. Its dots would stand for those removals.
      if (noted_ != nullptr && !merged) {
        if constexpr (requires { noted_->merge(delta.context()); }) noted_->merge(delta.context());
      } else if (changes_) {
        changes_->merge(delta);
      } else {
        changes_.emplace(delta);
      }
    } catch (...) {
      missed_ = true;
      throw;
    }
    told_ = true;
  }

  [[gnu::cold]] void keep() override {
    if (before_ || nested_change::refuses_move(state_)) return;
    const pause quietly(*this);
    before_.emplace(state_);
  }

  std::exception_ptr settle(bool failed) {
    const pause quietly(*this);
    if (before_) return compare();
    if constexpr (of_program) {
      if (auto wrong = failed ? nullptr : find_omission()) return wrong;
    }
    if (whole_ && (missed_ || (!told_ && (comparable || failed) && !(fingerprint_of(state_) == *mark_)))) {
      changes_.emplace(state_);
    }
    return nullptr;
  }

  // Whether a type of the program has changed its state without telling.
  std::exception_ptr find_omission() {
    try {
      if (!first_) return nullptr;
      if (changes_) first_->merge(*changes_);
      if (*first_ == state_) return nullptr;
    } catch (...) {
      return nullptr;  // its merge throws
    }
    changes_.emplace(state_);
    return std::make_exception_ptr(std::logic_error(
        "hearsay: an update has made changes that are not in its delta, and would be lost. Return the join "
        "of all deltas, or let every mutator end with hearsay::report. (Only builds without NDEBUG find "
        "this)"));
  }

  // The state was assigned. Only the comparison with the old one shows what has changed.
  [[gnu::cold, gnu::noinline]] std::exception_ptr compare() {
    // The state itself takes the difference, so that a `key_collector` sees it.
    T assigned = std::exchange(state_, *before_);
    std::optional<T> delta;
    try {
      if constexpr (requires { adapt_assigned(assigned, state_); }) {
        if (borrowed_ != nullptr) adapt_assigned(assigned, state_);
      }
      delta.emplace(absorb(state_, assigned));
    } catch (const collision_error&) {
      delta.reset();
    } catch (const std::logic_error&) {
      state_ = std::move(*before_);
      return std::current_exception();
    }
    if constexpr (has_context) {
      // Only the items of a nested value have to be equal. Its context also follows the other values.
      if (borrowed_ != nullptr && delta) const_cast<causal_context&>(assigned.context()) = *borrowed_;
    }
    if (!delta || !(assigned == state_)) {
      state_ = std::move(*before_);
      return std::make_exception_ptr(std::logic_error(
          "hearsay: an update has assigned a state that lacks earlier changes, which would come back from "
          "other nodes. The assignment was undone. Use the functions of the type instead, such as `clear` or "
          "`erase`, or `merge` for an edited copy"));
    }
    try {
      limits_.check_state(*delta);
    } catch (...) {
      state_ = std::move(*before_);
      return std::current_exception();
    }
    before_.reset();
    if (!is_bottom(*delta)) add(&*delta, true);
    return nullptr;
  }

  T& state_;
  std::optional<T>& changes_;
  causal_context* noted_;
  causal_context* borrowed_;
  bool whole_;
  bool told_ = false;    // there was a report, or a returned delta
  bool missed_ = false;  // a change is not in `changes_`
  std::optional<T> before_;
  std::optional<decltype(fingerprint_of(std::declval<T&>()))> mark_;        // at the start, if it is needed
  std::conditional_t<of_program, std::optional<T>, no_fingerprint> first_;  // the state at the start
};

}  // namespace hearsay::detail
