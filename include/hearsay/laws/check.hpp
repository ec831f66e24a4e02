// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <cctype>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/laws/catalogue.hpp>
#include <hearsay/laws/history.hpp>
#include <hearsay/laws/law.hpp>
#include <hearsay/laws/mutate.hpp>
#include <hearsay/laws/options.hpp>
#include <hearsay/laws/print.hpp>
#include <hearsay/laws/report.hpp>
#include <hearsay/laws/run.hpp>
#include <hearsay/laws/shrink.hpp>
#include <hearsay/laws/source.hpp>

namespace hearsay::laws {

/// Checks the laws of one type and collects the results. The function `check` does this in one call.
template <detail::checked_type T>
class checker {
 public:
  /// Prepares a report on all laws of the type.
  checker() : laws_(catalogue<T>()) {
    report_.type = print_type<T>();
    for (const auto& law : laws_) {
      report_.laws.push_back({.law = std::string(law.name), .statement = std::string(law.statement)});
      if (law.check == nullptr) report_.laws.back().not_checked = law.lacking;
    }
  }

  /// The results so far.
  const report& result() const { return report_; }

  /// Searches for counterexamples within the limits of `settings`. Skips laws that already have one. Throws
  /// std::invalid_argument if `settings.replay` is not a valid replay line.
  void search(const options& settings) {
    if (!settings.replay.empty()) return replay(settings.replay);
    auto c = settings.exhaustive && !settings.runs ? source::replay({}) : source::random(settings.seed);
    const auto spent = checks_;
    const auto try_cases = [&] {
      settings.runs ? make_runs(settings, c, spent) : make_histories(settings, c, spent);
    };
    try_cases();
    // Cases with pauses replace none of the others, which find the mistakes that need equal timestamps.
    c.time().span = time_span<T>;
    if (c.time().passes() && c.time().was_read && !settings.exhaustive && report_.holds()) try_cases();
  }

  /// Builds one history from the choices of `c`, and checks on it each law that has no counterexample yet. An
  /// exhaustive search skips redundant histories.
  void one_history(const options& settings, source& c) {
    c.rewind(0);
    ++checks_;
    time_span_ = c.time().span;
    wide_ids_ = settings.wide_ids && !settings.exhaustive && histories() % 2 == 0;
    const auto happened = attempt([&] { past_.run(settings, c, wide_ids_); });
    if (past_.redundant()) return;
    ++histories();
    report_.widest = (std::max)(report_.widest, past_.replicas());
    report_.longest = (std::max)(report_.longest, past_.steps());
    report_.mutations += past_.operations().size();
    for (const auto& each : past_.operations()) report_.changes += each.before == each.after ? 0 : 1;
    if (happened) {
      if (open(total)) report_.laws[total].broken = explain(settings, total, {c.made(), c.marks()});
      return;
    }
    const auto end = c.made().size();
    for (std::size_t i = total + 1; i < run_law_; ++i) {
      if (!open(i)) continue;
      c.rewind(end);
      c.cut();
      if (broken(settings, i, c, end)) report_.laws[i].broken = explain(settings, i, {c.made(), c.marks()});
    }
    c.rewind(end);
  }

 private:
  static constexpr std::size_t total = 0;  // index of the law `total`, which fails if a step throws

  // These follow the law in a replay line, and say how to read its numbers.
  static constexpr std::string_view wide_suffix = "/wide", timed_suffix = "/timed";

  // This law needs no history, and is in the report only after a search for it.
  void add_run_law() {
    if (laws_.size() != run_law_) return;
    const auto& added = laws_.emplace_back(
        law<T>{"long_run", "after thousands of mutations, replicas are equal, and equal to a plain container",
               checks::long_run<T>});
    report_.laws.push_back({.law = std::string(added.name), .statement = std::string(added.statement)});
  }

  // The counts to which the current case belongs.
  std::uint64_t& histories() { return time_span_.count() > 0 ? report_.timed_cases : report_.cases; }
  std::uint64_t& runs() { return time_span_.count() > 0 ? report_.timed_runs : report_.runs; }

  /// `spent` is the number of checks before this search.
  void make_histories(const options& settings, source& c, std::uint64_t spent) {
    time_span_ = c.time().span;
    const auto before = histories();
    options within = settings;
    while (histories() - before < settings.cases && any_open()) {
      if (checks_ - spent >= settings.budget) {
        report_.cut = true;
        return;
      }
      // More histories find more than all operands of the first ones.
      if (checks_ - spent > settings.budget / 2) within.operands = 1;
      one_history(within, c);
      if (!settings.exhaustive || c.next()) continue;
      report_.exhausted = true;
      return;
    }
  }

  void make_runs(const options& settings, source& c, std::uint64_t spent) {
    add_run_law();
    wide_ids_ = false;
    time_span_ = c.time().span;
    const auto budget = settings.budget - (checks_ - spent);
    for (auto left = (std::min)(settings.cases, budget); left > 0 && open(run_law_); --left) {
      ++runs();
      c.rewind(0);
      if (judge(run_law_, past_, c))
        report_.laws[run_law_].broken = explain(settings, run_law_, {c.made(), c.marks()});
    }
    report_.cut |= budget < settings.cases;
  }

  bool open(std::size_t i) const { return report_.laws[i].not_checked.empty() && !report_.laws[i].broken; }
  bool any_open() const {
    for (std::size_t i = 0; i < laws_.size(); ++i) {
      if (open(i)) return true;
    }
    return false;
  }

  /// Runs `action` and returns an exception as a failure.
  template <class Action>
  static std::optional<failure> attempt(Action action) {
    try {
      action();
      return std::nullopt;
    } catch (const std::exception& error) {
      return failure{"nothing throws", {}, fmt::format("throws \"{}\"", error.what()), "does not throw"};
    } catch (...) {
      return failure{"nothing throws", {}, "throws something other than a std::exception", "does not throw"};
    }
  }

  std::optional<failure> judge(std::size_t i, const history<T>& past, source& c) {
    ++checks_;
    trial<T> t(past, c);
    auto thrown = attempt([&] { laws_[i].check(t); });
    return thrown ? std::move(thrown) : t.result();
  }

  /// Whether law `i` fails on the current history. An exhaustive search tries all choices of operands, up to
  /// a limit.
  bool broken(const options& settings, std::size_t i, source& c, std::size_t end) {
    if (judge(i, past_, c)) return true;
    if (!settings.exhaustive) return false;
    for (std::uint64_t n = 1; n < settings.operands; ++n) {
      if (!c.next(end)) return false;
      if (judge(i, past_, c)) return true;
    }
    c.random_tail(true);  // too many to try them all
    bool result = false;
    for (std::uint64_t n = 0; n < settings.operands && !result; ++n) {
      c.rewind(end);
      c.cut();
      result = judge(i, past_, c).has_value();
    }
    c.random_tail(false);
    return result;
  }

  /// Replays a recorded history, with limits wide enough for every recorded choice.
  std::optional<failure> rerun(std::size_t i, source& c) {
    c.time().span = time_span_;
    if (i == run_law_) return judge(i, again_, c);
    static const options wide{.replicas = 64, .steps = most_operations, .elements = 1'000'000};
    auto thrown = attempt([&] { again_.run(wide, c, wide_ids_); });
    if (thrown) return i == total ? std::move(thrown) : std::nullopt;
    return judge(i, again_, c);
  }

  counterexample explain(const options& settings, std::size_t i, record found) {
    const auto cases = i == run_law_ ? runs() : histories();
    const auto steps = std::max<std::size_t>(found.marks.size(), 1) - 1;
    source c;
    shrinker smaller(std::move(found), settings.shrink_tries,
                     [&](const choices& numbers) -> std::optional<record> {
                       c.restart(numbers);
                       if (!rerun(i, c)) return std::nullopt;
                       return record{c.made(), c.marks()};
                     });
    auto result = describe(i, smaller.run().numbers);
    result.cases = cases;
    result.steps_found = steps;
    result.tries = smaller.tries();
    return result;
  }

  counterexample describe(std::size_t i, choices numbers) {
    source c;
    c.verbose(true);
    c.restart(numbers);
    const auto failed = rerun(i, c);
    while (!numbers.empty() && numbers.back() == 0) numbers.pop_back();
    if (numbers.empty()) numbers.push_back(0);
    counterexample result{.law = std::string(laws_[i].name),
                          .equation = std::string(laws_[i].statement),
                          .history = i == run_law_ ? std::vector<std::string>() : again_.descriptions(),
                          .replay = fmt::format("{}{}{}:{}", laws_[i].name, wide_ids_ ? wide_suffix : "",
                                                c.time().passes() ? timed_suffix : "", to_string(numbers)),
                          .repeatable = failed.has_value(),
                          .elapsed = c.time().elapsed};
    if (failed) {
      result.equation = failed->equation;
      result.where = failed->where;
      result.left = failed->left;
      result.right = failed->right;
    }
    return result;
  }

  // Removes spaces and line breaks, because Catch2 wraps long lines.
  void replay(std::string line) {
    std::erase_if(line, [](unsigned char c) { return std::isspace(c) != 0; });
    const auto colon = line.find(':');
    auto name = line.substr(0, colon);
    const auto take = [&](std::string_view suffix) {
      const bool found = name.ends_with(suffix);
      if (found) name.resize(name.size() - suffix.size());
      return found;
    };
    time_span_ = take(timed_suffix) ? (std::chrono::milliseconds::max)() : std::chrono::milliseconds::zero();
    wide_ids_ = take(wide_suffix);
    if (name == "long_run") add_run_law();
    const auto numbers = parse_choices(colon == line.npos ? "" : line.substr(colon + 1));
    const auto picked = std::ranges::find(laws_, name, &law<T>::name);
    if (picked == laws_.end()) {
      throw std::invalid_argument(fmt::format(
          "cannot replay \"{}\": there is no law \"{}\"; docs/reference/laws.md lists all laws", line, name));
    }
    for (auto& v : report_.laws) {
      if (v.law != name && v.not_checked.empty()) v.not_checked = "another law is replayed";
    }
    const auto i = static_cast<std::size_t>(picked - laws_.begin());
    if (!open(i)) return;
    ++report_.cases;
    source c;
    c.restart(numbers);
    if (rerun(i, c)) report_.laws[i].broken = describe(i, numbers);
  }

  std::vector<law<T>> laws_;
  std::size_t run_law_ = laws_.size();
  report report_;
  std::uint64_t checks_ = 0;               // see `options::budget`
  bool wide_ids_ = false;                  // in the current history
  std::chrono::milliseconds time_span_{};  // of the current history or run
  history<T> past_, again_;
};

/// Searches for histories on which a law of `T` fails. Throws std::invalid_argument if `settings.replay` is
/// not a valid replay line.
template <detail::checked_type T>
report check(const options& settings) {
  checker<T> c;
  c.search(settings);
  return c.result();
}

/// Searches `small_world`, `random_world`, `large_world` and `skewed_world`. HEARSAY_CHECK_LAWS calls this
/// function. A replay line in the environment replaces all searches.
template <detail::checked_type T>
report check() {
  const auto random = random_world();
  if (!random.replay.empty()) return check<T>(random);
  checker<T> c;
  c.search(small_world());
  c.search(random);
  // Their counterexamples take longer to shrink, and to read.
  if (c.result().holds()) c.search(large_world(random));
  if (c.result().holds()) c.search(skewed_world(random));
  return c.result();
}

}  // namespace hearsay::laws
