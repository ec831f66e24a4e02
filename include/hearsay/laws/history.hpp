// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/laws/mutate.hpp>
#include <hearsay/laws/options.hpp>
#include <hearsay/laws/print.hpp>
#include <hearsay/laws/source.hpp>

namespace hearsay::laws {

namespace detail {

/// Ascending ids for up to 64 replicas. Their lower halves descend, and all but the first have the highest
/// bit.
constexpr replica_id wide_id(std::size_t replica) {
  return {0x7f4a'7c15'9e37'79b9 + replica * std::uint64_t{0x0123'4566'ffff'0001}};
}

}  // namespace detail

/// One mutation in a history.
template <class T>
struct operation {
  std::size_t replica = 0;  ///< index of the writing replica
  std::size_t step = 0;     ///< step of the history, counted from 1
  std::uint64_t wall = 0;   ///< wall clock of the replica, in milliseconds
  operation_set saw = {};   ///< operations that the replica had seen before
  std::size_t first = 0;    ///< index of its first choice among all choices of the run
  std::size_t last = 0;     ///< index behind its last choice
  T before{};               ///< state before the mutation
  T after{};                ///< state after the mutation
  T delta{};                ///< delta that the mutation returned
};

/// A simulated execution of a few replicas. They write, and exchange deltas and states that arrive late,
/// twice, out of order, or never. A `source` makes all decisions, and says whether there are pauses. Laws are
/// checked on the states of such histories, because most other states cannot occur.
///
/// Each call of `run` builds a new history and reuses the memory of the last one.
template <class T>
class history {
 public:
  /// An empty history.
  history() = default;
  history(const history&) = delete;  // the replicas' clocks point to this object
  history& operator=(const history&) = delete;

  /// Builds a new history from the choices of `c`. Exceptions of the type under test pass through.
  void run(const options& settings, source& c, bool wide_ids = false) {
    clear();
    wide_ids_ = wide_ids;
    full_length_ = settings.full_length;
    c.elements(settings.elements);
    c.time().elapsed = {};
    source_ = &c;
    exhaustive_ = settings.exhaustive;
    const auto replicas = 2 + c.below(std::max<std::size_t>(settings.replicas, 2) - 1 + (wide_ids ? 3 : 0));
    for (std::size_t i = 0; i < replicas; ++i) {
      nodes_.push_back({replica(writer(i), clock([this, i] { return tick(i); }))});
      nodes_.back().wall = c.time().now();
    }
    const auto most = (std::min)(settings.steps, most_operations);
    while (step(c, steps_ < most)) {
    }
    source_ = nullptr;
  }

  /// Number of replicas.
  std::size_t replicas() const { return nodes_.size(); }
  /// The id of a replica. Larger indices have larger ids.
  static replica_id id(std::size_t replica) { return {replica + 1}; }
  /// The id of a replica in this history, which is `id` unless the history has wide ids.
  replica_id writer(std::size_t replica) const { return wide_ids_ ? detail::wide_id(replica) : id(replica); }
  /// See `options::wide_ids`.
  bool wide_ids() const { return wide_ids_; }
  /// The final state of a replica.
  const T& state(std::size_t replica) const { return nodes_[replica].state; }
  /// The operations whose effects have reached the replica.
  const operation_set& seen(std::size_t replica) const { return nodes_[replica].seen; }

  /// All mutations, in the order in which they were made.
  std::span<const operation<T>> operations() const { return operations_; }
  /// Indices of the operations that returned a delta other than bottom.
  std::span<const std::size_t> sendable() const { return sendable_; }

  /// Copies to `out` the choices that `mutate<T>::apply` drew for an operation, without those of its clock.
  /// `all` holds all choices of the run.
  void copy_choices(const operation<T>& made, const choices& all, choices& out) const {
    out.clear();
    for (auto i = made.first; i < made.last; ++i) {
      if (!std::ranges::binary_search(ticks_, i)) out.push_back(all[i]);
    }
  }

  /// Whether an exhaustive search can skip this history and all that begin with it, because others lead to
  /// the same states by the same mutations. The run ends as soon as this is known: after a delivery that
  /// changed nothing, or after two independent steps in the wrong order. In the right order, the indices of
  /// the replicas that the steps change ascend. Of all orders of the same steps at least one therefore
  /// remains, the one with the lexicographically least sequence of indices. (Partial-order reduction:
  /// Godefroid, "Partial-Order Methods for the Verification of Concurrent Systems", 1996.)
  bool redundant() const { return redundant_; }

  /// Number of steps.
  std::size_t steps() const { return steps_; }
  /// A description of each step and the state it led to. Empty unless the source was verbose.
  std::vector<std::string> descriptions() const {
    std::size_t width = 0;
    for (const auto& step : descriptions_) width = (std::max)(width, step.first.size());
    std::vector<std::string> lines;
    for (const auto& [what, state] : descriptions_)
      lines.push_back(state.empty() ? what : fmt::format("{:<{}}  {}", what, width, state));
    return lines;
  }

 private:
  struct node {
    class replica self;
    T state{};
    operation_set seen{};
    std::uint64_t wall = 0;
  };

  /// The data that decides whether two neighbouring steps can be swapped.
  struct footprint {
    static constexpr auto none = static_cast<std::size_t>(-1);
    std::size_t changes = 0;   // the replica that writes or receives
    std::size_t reads = none;  // the replica whose state is sent
    std::size_t follows = 0;   // the step whose delta is sent
  };

  enum kind : std::size_t { stop, write, send_delta, send_state, send_old_state, pause };

  void clear() {
    nodes_.clear();
    operations_.clear();
    sendable_.clear();
    ticks_.clear();
    descriptions_.clear();
    steps_ = 0;
    last_ = {};
    redundant_ = false;
  }

  std::size_t draw_kind(source& c, bool room) const {
    const std::size_t last = !room               ? stop
                             : sendable_.empty() ? write
                             : exhaustive_       ? send_state
                                                 : send_old_state;
    const std::array<std::uint64_t, 5> weights{full_length_ ? 0U : 1U, 7, 4, 3, 1};
    const auto what = c.weighted(std::span(weights).first(last + 1));
    // A choice of its own, so that the others mean the same with and without pauses.
    if (what != stop && c.time().passes() && c.weighted(std::array<std::uint64_t, 2>{3, 1}) != 0)
      return pause;
    return what;
  }

  bool step(source& c, bool room) {
    c.mark();
    const auto what = draw_kind(c, room);
    if (what == stop) return false;
    ++steps_;
    if (what == pause) {
      do_pause(c);
      return true;
    }
    try {
      const footprint now = what == write        ? do_write(c)
                            : what == send_delta ? do_send_delta(c)
                            : what == send_state ? do_send_state(c)
                                                 : do_send_old_state(c);
      if (exhaustive_ && out_of_order(now)) redundant_ = true;
      last_ = now;
      if (c.verbose()) {
        describe_step(c, fmt::format("r{} = {}", now.changes, print(nodes_[now.changes].state)));
      }
    } catch (...) {
      if (c.verbose()) describe_step(c, "throws");
      throw;
    }
    return !redundant_;
  }

  /// Whether this step is independent of the last one and belongs before it.
  bool out_of_order(const footprint& now) const {
    return now.changes < last_.changes && now.changes != last_.reads && now.reads != last_.changes &&
           now.follows != steps_ - 1;
  }

  void describe_step(source& c, std::string outcome) {
    auto step = c.take_notes();
    if (step.ends_with(' ')) step += "writes";
    descriptions_.emplace_back(step + std::exchange(clock_notes_, {}), std::move(outcome));
  }

  void do_pause(source& c) {
    const auto length = c.time().draw_pause(c);
    c.time().elapsed += length;
    for (auto& each : nodes_) each.wall += static_cast<std::uint64_t>(length.count());
    if (c.verbose()) descriptions_.emplace_back("pause of " + detail::print_duration(length), "");
  }

  footprint do_write(source& c) {
    const auto at = c.below(nodes_.size());
    auto& writer = nodes_[at];
    auto& made = operations_.emplace_back();
    made.replica = at;
    made.step = steps_;
    made.saw = writer.seen;
    made.before = writer.state;
    made.first = c.made().size();
    c.note("r{} ", at);
    made.delta = mutate<T>::apply(writer.state, writer.self, c);
    made.last = c.made().size();
    made.after = writer.state;
    made.wall = writer.wall;
    writer.seen.set(operations_.size() - 1);
    if (!is_bottom(made.delta)) sendable_.push_back(operations_.size() - 1);
    return {at};
  }

  footprint do_send_delta(source& c) {
    const auto number = sendable_[sendable_.size() - 1 - c.below(sendable_.size())];
    const auto& sent = operations_[number];
    const auto to = another(sent.replica, c);
    c.note("r{} <- delta of step {}", to, sent.step);
    deliver(to, sent.delta, operation_set().set(number));
    return {to, footprint::none, sent.step};
  }

  footprint do_send_state(source& c) {
    const auto from = c.below(nodes_.size());
    const auto to = another(from, c);
    c.note("r{} <- state of r{}", to, from);
    deliver(to, nodes_[from].state, nodes_[from].seen);
    return {to, from};
  }

  footprint do_send_old_state(source& c) {
    const auto& past = operations_[operations_.size() - 1 - c.below(operations_.size())];
    const auto to = another(past.replica, c);
    c.note("r{} <- state of r{} before step {}", to, past.replica, past.step);
    deliver(to, past.before, past.saw);
    return {to};
  }

  void deliver(std::size_t to, const T& sent, const operation_set& known) {
    auto& receiver = nodes_[to];
    std::optional<T> before;
    if (exhaustive_) before = receiver.state;
    receiver.state.merge(sent);
    const auto seen = std::exchange(receiver.seen, receiver.seen | known);
    redundant_ = before == receiver.state && seen == receiver.seen;
  }

  std::size_t another(std::size_t than, source& c) {
    return (than + 1 + c.below(nodes_.size() - 1)) % nodes_.size();
  }

  /// The replica reads its wall clock, which has stood still, advanced, or been set back. Only a reading
  /// draws this choice, so a type without stamps draws nothing.
  std::uint64_t tick(std::size_t at) {
    auto& wall = nodes_[at].wall;
    if (source_ == nullptr) return wall;
    source_->time().was_read = true;
    ticks_.push_back(source_->made().size());
    switch (source_->below(exhaustive_ ? 2 : 3)) {
      case 0:
        break;
      case 1:
        ++wall;
        if (source_->verbose()) clock_notes_ += " [clock + 1 ms]";
        break;
      default:
        wall -= 3'600'000;
        if (source_->verbose()) clock_notes_ += " [clock - 1 h]";
    }
    return wall;
  }

  std::vector<node> nodes_;
  std::vector<operation<T>> operations_;
  std::vector<std::size_t> sendable_;
  std::vector<std::size_t> ticks_;  // indices of the choices that clocks drew
  std::vector<std::pair<std::string, std::string>> descriptions_;
  source* source_ = nullptr;
  std::string clock_notes_;
  std::size_t steps_ = 0;
  footprint last_;
  bool exhaustive_ = false, redundant_ = false, wide_ids_ = false, full_length_ = false;
};

}  // namespace hearsay::laws
