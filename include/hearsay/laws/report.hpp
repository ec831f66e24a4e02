// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <optional>
#include <ostream>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include <hearsay/laws/detail/timeline.hpp>

namespace hearsay::laws {

/// A history on which a law does not hold.
struct counterexample {
  std::string law;                        ///< name of the law
  std::string equation;                   ///< the equation that does not hold
  std::vector<std::string> history = {};  ///< a description of each step
  std::vector<std::string> where = {};    ///< the meaning of the variables in the equation
  std::string left = {};                  ///< the left side of the equation
  std::string right = {};                 ///< the right side, which should be equal
  std::string replay;           ///< replay line "law:3.0.1" for `options::replay` and HEARSAY_LAWS_REPLAY
  std::uint64_t cases = 0;      ///< number of histories tried until this one was found
  std::size_t steps_found = 0;  ///< number of steps before shrinking
  std::size_t tries = 0;        ///< number of runs while shrinking
  /// False if the same choices did not fail again. The type then depends on something outside the history.
  bool repeatable = true;
  std::chrono::milliseconds elapsed{};  ///< the sum of the pauses in the history or the run

  /// Number of steps after shrinking.
  std::size_t steps() const { return history.size(); }

  /// The counterexample as a report shows it.
  std::string text() const {
    std::string out = fmt::format("law      {}: {}\nhistory", law, equation);
    for (std::size_t i = 0; i < history.size(); ++i) {
      fmt::format_to(std::back_inserter(out), "{}{:>2}. {}\n", i == 0 ? "  " : "         ", i + 1,
                     history[i]);
    }
    if (history.empty()) out += law == "long_run" ? "  (a run)\n" : "  (no steps)\n";
    if (elapsed.count() != 0) out += "elapsed  " + detail::print_duration(elapsed) + "\n";
    for (const auto& line : where) fmt::format_to(std::back_inserter(out), "where    {}\n", line);
    fmt::format_to(std::back_inserter(out), "left     {}\nright    {}\n", left, right);
    if (repeatable && law == "long_run") {
      fmt::format_to(std::back_inserter(out), "found    in run {}, shrunk in {} tries\n", cases, tries);
    } else if (repeatable) {
      fmt::format_to(std::back_inserter(out), "found    in case {}, shrunk from {} step{} in {} tr{}\n",
                     cases, steps_found, steps_found == 1 ? "" : "s", tries, tries == 1 ? "y" : "ies");
    } else {
      out +=
          "found    once, but not reproducible: the type depends on something outside the "
          "history\n";
    }
    // Quoted, so that a shell accepts the line even after Catch2 has wrapped it.
    fmt::format_to(std::back_inserter(out), "replay   HEARSAY_LAWS_REPLAY='{}'\n", replay);
    return out;
  }
};

/// The result for one law.
struct verdict {
  std::string law;                            ///< name of the law
  std::string statement;                      ///< the law in one line
  std::string not_checked = {};               ///< why the law was not checked; empty if it was
  std::optional<counterexample> broken = {};  ///< empty if the law holds or was not checked
};

/// The result of `check`.
struct report {
  std::string type;               ///< name of the type
  std::uint64_t cases = 0;        ///< number of histories tried
  bool exhausted = false;         ///< true if an exhaustive search has tried all histories
  std::vector<verdict> laws;      ///< one verdict for each law
  bool cut = false;               ///< true if a search has used up its `options::budget`
  std::size_t widest = 0;         ///< most replicas in a history
  std::size_t longest = 0;        ///< most steps in a history
  std::uint64_t mutations = 0;    ///< in all histories
  std::uint64_t changes = 0;      ///< those of them that have changed the state
  std::uint64_t runs = 0;         ///< for the law `long_run`
  std::uint64_t timed_cases = 0;  ///< further histories, in which time passes
  std::uint64_t timed_runs = 0;   ///< further runs, in which time passes

  /// What the searches have covered, in one line.
  std::string coverage() const {
    const auto timed = timed_cases + timed_runs;
    return fmt::format(
        "{} histories{}, with up to {} replicas and {} steps; {} of {} mutations changed the state{}{}{}",
        cases, exhausted ? ", including all of a small world" : "", widest, longest, changes, mutations,
        runs != 0 ? fmt::format("; {} runs", runs) : "",
        timed != 0 ? fmt::format("; {} more cases in which time passes", timed) : "",
        cut ? "; a search was cut at its budget" : "");
  }
  /// Why the result says little. Usually empty.
  std::string warning() const {
    return cases > 1 && changes == 0
               ? "no mutation has changed the state, so the laws say nothing. Check that mutate::apply takes "
                 "the state by reference, and that == compares all members"
               : "";
  }

  /// True if no law is broken.
  bool holds() const {
    return std::ranges::none_of(laws, [](const verdict& v) { return v.broken.has_value(); });
  }

  /// The verdict on a law. Throws std::out_of_range if there is no law of that name.
  const verdict& operator[](std::string_view law) const {
    const auto found = std::ranges::find(laws, law, &verdict::law);
    if (found == laws.end())
      throw std::out_of_range(
          fmt::format("there is no law \"{}\"; docs/reference/laws.md lists all laws", law));
    return *found;
  }

  /// The law with the shortest counterexample, or null if no law is broken.
  const verdict* shortest() const {
    const auto steps = [](const verdict& v) {
      return !v.broken ? SIZE_MAX : v.law == "long_run" ? SIZE_MAX - 1 : v.broken->steps();
    };
    const auto found = std::ranges::min_element(laws, {}, steps);
    return found != laws.end() && found->broken ? &*found : nullptr;
  }

  /// Describes a broken law: the shortest counterexample in full, any other in one line, because one mistake
  /// usually breaks several laws.
  std::string explain(const verdict& v) const {
    if (&v == shortest()) return v.broken->text();
    if (v.law == "long_run") return fmt::format("BROKEN: HEARSAY_LAWS_REPLAY='{}'", v.broken->replay);
    return fmt::format("BROKEN after {} steps: HEARSAY_LAWS_REPLAY='{}'", v.broken->steps(),
                       v.broken->replay);
  }

  /// A line for each law, then the shortest counterexample.
  std::string text() const {
    std::string out = fmt::format("{}: {}\n", type, coverage());
    if (!warning().empty()) out += "warning: " + warning() + "\n";
    for (const auto& v : laws) {
      const auto what = &v == shortest()        ? "BROKEN"
                        : v.broken              ? explain(v)
                        : v.not_checked.empty() ? "holds"
                                                : "not checked: " + v.not_checked;
      fmt::format_to(std::back_inserter(out), "  {:<16}{}\n", v.law, what);
    }
    if (const auto* v = shortest()) {
      fmt::format_to(std::back_inserter(out), "\ntype     {}\n{}", type, v->broken->text());
    }
    return out;
  }

  /// Prints `text()`.
  friend std::ostream& operator<<(std::ostream& out, const report& r) { return out << r.text(); }
};

}  // namespace hearsay::laws
