// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <concepts>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include <hearsay/laws/history.hpp>
#include <hearsay/laws/print.hpp>
#include <hearsay/laws/source.hpp>

namespace hearsay::laws {

/// A failed check of a law. The source has to be verbose for a full description.
struct failure {
  std::string equation;                 ///< the equation that does not hold
  std::vector<std::string> where = {};  ///< the meaning of the variables in the equation
  std::string left = {};                ///< the left side of the equation
  std::string right = {};               ///< the right side, which should be equal
};

/// One check of one law on one history. The source picks the operands.
template <class T>
class trial {
 public:
  /// Keeps references to both arguments.
  trial(const history<T>& on, source& by) : past(on), choose(by) {}

  const history<T>& past;  ///< the history
  source& choose;          ///< the source of the operands

  /// Picks the state of a replica. The equations of the law call it `name`.
  const T& state(std::string_view name) { return replica(name, choose.below(past.replicas())); }

  /// Picks the state of a replica, or a delta. The equations of the law call it `name`.
  const T& operand(std::string_view name) {
    const auto deltas = past.sendable();
    const auto index = choose.below(past.replicas() + deltas.size());
    if (index < past.replicas()) return replica(name, index);
    const auto& sent = past.operations()[deltas[deltas.size() - 1 - (index - past.replicas())]];
    if (choose.verbose()) explain("{} = delta of step {} = {}", name, sent.step, print(sent.delta));
    return sent.delta;
  }

  /// Picks a mutation; null if the history has none. The choice 0 is the last mutation.
  const operation<T>* mutation() {
    const auto all = past.operations();
    if (all.empty()) return nullptr;
    const auto& picked = all[all.size() - 1 - choose.below(all.size())];
    explain("x is r{} before step {}, m is that step", picked.replica, picked.step);
    return &picked;
  }

  /// Adds a line about the operands to the report.
  template <class... Args>
  void explain(fmt::format_string<Args...> text, Args&&... args) {
    if (choose.verbose()) where_.push_back(fmt::format(text, std::forward<Args>(args)...));
  }

  /// Checks that both sides of the equation are equal. Records the first failure as the result of the trial.
  template <class L, class R>
  bool same(std::string_view equation, const L& left, const R& right) {
    return left == right || fail(equation, [&] { return show(left, right); });
  }

  /// Checks that `small ⊑ large`: merging `lower` into `upper` changes nothing.
  bool below_or_equal(std::string_view equation, const T& lower, const T& upper) {
    T joined = upper;
    joined.merge(lower);
    return joined == upper || fail(equation, [&] { return show(lower, upper); });
  }

  /// Records a failure, unless there is one already. Returns false.
  bool fail(std::string_view equation, std::string left, std::string right) {
    return fail(equation, [&] { return std::pair(std::move(left), std::move(right)); });
  }

  /// Moves the first failure out of the trial. Empty if the law holds.
  std::optional<failure> result() { return std::move(failure_); }

 private:
  const T& replica(std::string_view name, std::size_t index) {
    if (choose.verbose()) explain("{} = r{} = {}", name, index, print(past.state(index)));
    return past.state(index);
  }

  template <class Sides>
  bool fail(std::string_view equation, Sides sides) {
    if (failure_) return false;
    failure_ = failure{std::string(equation)};
    if (choose.verbose()) {
      failure_->where = where_;
      std::tie(failure_->left, failure_->right) = sides();
    }
    return false;
  }

  /// Prints both sides. If the texts are equal, it adds the bytes.
  template <class L, class R>
  static std::pair<std::string, std::string> show(const L& left, const R& right) {
    std::pair texts(print(left), print(right));
    if constexpr (std::same_as<L, R> && encodable<L>) {
      if (texts.first == texts.second) {
        texts.first += ", in bytes " + hex(wire::encode(left));
        texts.second += ", in bytes " + hex(wire::encode(right));
      }
    }
    return texts;
  }

  std::vector<std::string> where_;
  std::optional<failure> failure_;
};

/// A law that every state of T has to satisfy.
template <class T>
struct law {
  std::string_view name;          ///< stable name
  std::string_view statement;     ///< the law in one line
  void (*check)(trial<T>&);       ///< checks the law once; null if the type does not support it
  std::string_view lacking = {};  ///< the reason why `check` is null
};

/// Returns a ⊔ b.
template <class T>
T joined(T a, const T& b) {
  a.merge(b);
  return a;
}

}  // namespace hearsay::laws
