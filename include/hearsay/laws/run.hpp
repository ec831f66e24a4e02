// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <deque>
#include <exception>
#include <optional>
#include <string>
#include <vector>

#include <hearsay/crdt/detail/journal.hpp>
#include <hearsay/laws/law.hpp>
#include <hearsay/laws/plain/collections.hpp>
#include <hearsay/laws/plain/compositions.hpp>
#include <hearsay/laws/plain/containers.hpp>
#include <hearsay/laws/plain/values.hpp>

namespace hearsay::laws {
namespace detail {

/// The choices of a run. Two replicas first make some random mutations, and then repeat a few skewed ones in
/// turn. So a run of thousands of steps has a short replay line, and shrinks like a history.
struct run_plan {
  /// A mutation that a replica repeats.
  struct habit {
    skew choices;
    std::size_t replica;
  };

  explicit run_plan(source& c) {
    const auto one_in = [&](std::uint64_t n) {
      return c.weighted(std::array<std::uint64_t, 2>{n - 1, 1}) != 0;
    };
    c.time().elapsed = {};
    repeats = c.below(3001);
    random_steps = c.below(64);
    seed = c.below(1 << 16);
    elements = c.one_of(std::array<std::uint64_t, 3>{3, 30, 1000});
    reported = c.flip();
    if (c.time().passes()) {
      pause = c.time().draw_pause(c);
      const auto fitting = pause.count() == 0 ? 0 : c.time().span / pause;
      most_pauses = c.below(std::min<std::uint64_t>(static_cast<std::uint64_t>(fitting), 3000) + 1);
      steps_per_pause = c.one_of(std::array<std::uint64_t, 4>{1, 2, 5, 20});
    }
    for (c.mark(); habits.size() < 4 && one_in(3); c.mark()) {
      habits.push_back(
          {{.seed = c.below(1 << 16),
            .varying = one_in(3) ? c.below(256) : 0,
            .same_items = one_in(4),
            .among_many = static_cast<skew::spot>(c.weighted(std::array<std::uint64_t, 4>{2, 4, 1, 1}))},
           c.flip() ? 1U : 0U});
    }
    if (habits.empty()) repeats = 0;
  }

  std::uint64_t repeats = 0, random_steps = 0, seed = 0, elements = 0;
  bool reported = false;              // the other replica gets what the mutators report, as in a node
  std::chrono::milliseconds pause{};  // the length of each
  std::uint64_t most_pauses = 0, steps_per_pause = 1;
  std::vector<habit> habits;
};

/// Carries out a `run_plan`. If the type has a `plain` model, each delta arrives at once, so both replicas
/// have to equal the plain container. Otherwise the deltas arrive late, and the replicas have to converge.
template <class T>
class run {
 public:
  explicit run(trial<T>& t) : trial_(t), plan_(t.choose), choices_(source::random(plan_.seed)) {
    choices_.elements(plan_.elements);
    choices_.verbose(t.choose.verbose());
  }

  run(const run&) = delete;  // the replicas' clocks point to this object
  run& operator=(const run&) = delete;

  void check() {
    const std::uint64_t all = plan_.random_steps + plan_.repeats;
    try {
      // A comparison takes time in proportion to the state, so they get rarer after the first 64 steps.
      for (std::uint64_t next = 0; steps_ < all;) {
        step();
        if (steps_ < next && steps_ != all) continue;
        next = steps_ < 64 ? 0 : steps_ + steps_ / 4;
        if (!agree()) return;
      }
      if constexpr (encodable<T>) {
        const auto none = wire::limits::none();
        const T read = wire::decode<T>(wire::encode(states_[0], none), none);
        if (same("decode(encode(r0)) = r0", read, states_[0]))
          is_plain("decode(encode(r0)) = the plain container", read);
      }
    } catch (const std::exception& error) {
      note();
      same("nothing throws", fmt::format("throws: {}", error.what()), std::string("does not throw"));
    }
  }

 private:
  static constexpr std::size_t shown_steps = 12;

  static auto empty_plain() {
    if constexpr (has_plain<T>) {
      return plain_type<T>();
    } else {
      return nullptr;
    }
  }
  replica writer(std::size_t i) {
    return replica(wide_id(i), clock([this] {
                     time_.was_read = true;
                     return time_.now();
                   }));
  }

  void step() {
    const auto* const habit = steps_ < plan_.random_steps
                                  ? nullptr
                                  : &plan_.habits[static_cast<std::size_t>(steps_ % plan_.habits.size())];
    const std::size_t i = habit != nullptr ? habit->replica : choices_.below(std::size_t{2});
    if (habit != nullptr) choices_.skewed(habit->choices);
    choices_.rewind(0);
    choices_.note("step {}", steps_ + 1);
    pause_if_due();
    ++steps_;
    choices_.note(": r{} ", i);
    late_[1 - i].push_back(mutation(i));
    note();
    if (has_plain<T>) deliver();
  }
  void pause_if_due() {
    if (steps_ == 0 || steps_ % plan_.steps_per_pause != 0 ||
        steps_ / plan_.steps_per_pause > plan_.most_pauses)
      return;
    time_.elapsed += plan_.pause;
    if (choices_.verbose()) choices_.note(", {} later", print_duration(plan_.pause));
  }
  T mutation(std::size_t i) {
    const auto apply = [&](T& x) {
      if constexpr (has_plain<T>) {
        return plain<T>::apply(x, plain_, writers_[i], choices_);
      } else {
        return mutate<T>::apply(x, writers_[i], choices_);
      }
    };
    if (!reports_changes<T> || !plan_.reported) return apply(states_[i]);
    std::optional<T> reported;
    const auto change = [&](T& x) { apply(x); };
    if (const auto failure = hearsay::detail::journal_of<T>(states_[i], reported, false, {}).run(change))
      std::rethrow_exception(failure);
    return std::move(reported).value_or(T{});
  }
  void deliver() {
    for (std::size_t i = 0; i < late_.size(); ++i) {
      for (const T& delta : late_[i]) states_[i].merge(delta);
      late_[i].clear();
    }
  }
  void note() {
    if (std::string step = choices_.take_notes(); !step.empty()) notes_.push_back(std::move(step));
    if (notes_.size() > shown_steps) notes_.pop_front();
  }

  bool agree() {
    deliver();
    return same("r0 = r1, after all deltas have arrived", states_[0], states_[1]) &&
           is_plain("r0 = the plain container", states_[0]) &&
           is_plain("r1 = the plain container", states_[1]);
  }
  bool is_plain([[maybe_unused]] std::string_view equation, [[maybe_unused]] const T& x) {
    if constexpr (has_plain<T>) return same(equation, plain<T>::value(x), plain_);
    return true;
  }
  bool same(std::string_view equation, const auto& left, const auto& right) {
    if (left == right) return true;
    if (steps_ > shown_steps) trial_.explain("the run has {} steps, and ends with these", steps_);
    for (const std::string& each : notes_) trial_.explain("{}", each);
    return trial_.fail(equation, print(left), print(right));
  }

  trial<T>& trial_;
  timeline& time_ = trial_.choose.time();
  run_plan plan_;
  source choices_;
  std::array<replica, 2> writers_{writer(0), writer(1)};
  std::array<T, 2> states_{};
  std::array<std::vector<T>, 2> late_;  // the deltas that a replica has not got yet
  decltype(empty_plain()) plain_{};
  std::uint64_t steps_ = 0;
  std::deque<std::string> notes_;
};

}  // namespace detail

namespace checks {

/// After thousands of mutations, replicas are equal, and equal to a plain container.
template <class T>
void long_run(trial<T>& t) {
  detail::run<T>(t).check();
}

}  // namespace checks
}  // namespace hearsay::laws
