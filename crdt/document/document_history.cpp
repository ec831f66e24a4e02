// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <deque>
#include <iterator>
#include <utility>

#include <hearsay/document/detail/transaction.hpp>
#include <hearsay/document/document_history.hpp>

#include "undo_actions.hpp"

namespace hearsay {

class document_history::parts {
 public:
  using action = detail::undoing::action;
  using step = std::vector<action>;

  parts(std::size_t steps, std::size_t room)
      : most_steps_(std::max<std::size_t>(steps, 1)), most_bytes_(room) {}

  document together(document& x, replica& by, detail::function_ref<void()> change) {
    if (!within_) notice_erasure(x);
    const std::size_t before = running.size();
    const bool inner = std::exchange(within_, true);
    try {
      document delta = detail::transaction::run(x, by, change);
      within_ = inner;
      if (!inner) keep_running(), choose_witness(x, by);
      return delta;
    } catch (...) {
      within_ = inner;
      running.erase(running.begin() + static_cast<std::ptrdiff_t>(std::min(before, running.size())),
                    running.end());
      throw;
    }
  }

  document revert(document& x, replica& by, std::deque<step>& from, std::deque<step>& to) {
    if (within_) throw std::logic_error("document_history: undo and redo cannot be a part of another change");
    notice_erasure(x);
    step inverse;
    std::size_t left = from.size();
    detail::undoing::new_ids renamed;
    document delta = detail::transaction::run(x, by, [&] {
      while (inverse.empty() && left > 0) detail::undoing::take_back(x, by, from[--left], inverse, renamed);
    });
    for (; from.size() > left; from.pop_back()) bytes_ -= bytes_in(from.back());
    if (!renamed.empty()) rename(renamed);
    bytes_ += bytes_in(inverse);
    if (!inverse.empty()) to.push_back(std::move(inverse));
    is_open = false;
    choose_witness(x, by);
    return delta;
  }

  // Typing continues the last action, so that `join_typing` can join them.
  void splice(const document& x, const json_path& path, std::size_t position, std::size_t count,
              detail::function_ref<void()> change) {
    action* const last = running.empty() && is_open && !done.back().empty() ? &done.back().back() : nullptr;
    const std::size_t before = last != nullptr ? last->size_bytes() : 0;
    const auto count_and_change = [&] {
      if (last != nullptr) bytes_ += last->size_bytes() - before;
      change();
    };
    detail::undoing::observe_splice(x, path, position, count, count_and_change, last, running);
  }

  std::deque<step> done, undone;
  step running;          // the actions of the outermost `together`
  bool is_open = false;  // whether the last step goes on

 private:
  static std::size_t bytes_in(const step& of) {
    std::size_t sum = 0;
    for (const action& each : of) sum += each.size_bytes();
    return sum;
  }

  // A document forgets a dot only when its object is erased. Undo must not bring parts of it back then.
  void notice_erasure(const document& x) {
    if (witness_.counter == 0 || x.context().contains(witness_)) return;
    done.clear(), undone.clear();
    is_open = false, bytes_ = 0, witness_ = {};
  }
  // An own dot is the best one, since others can use their counters again after the erasure.
  void choose_witness(const document& x, const replica& by) {
    if (const std::uint64_t own = x.context().max(by.author()); own != 0) witness_ = {by.author(), own};
    if (witness_.counter != 0) return;
    x.context().for_each_interval([this](replica_id writer, interval seen) {
      if (seen.hi > witness_.counter && detail::derivation_of(writer) == detail::derivation::none)
        witness_ = {writer, seen.hi};
    });
  }

  // Each action has two copies of some text, so typing must not make one for each key.
  void join_typing() {
    if (done.back().empty()) return;
    const action& last = done.back().back();
    action& next = running.front();
    if (last.is != action::sort::edited || next.is != last.is || next.path != last.path ||
        next.before.runs != last.after.runs)
      return;
    bytes_ -= last.size_bytes();
    next.before = std::move(done.back().back().before);
    done.back().pop_back();
  }

  void keep_running() {
    if (running.empty()) return;
    for (const step& each : std::exchange(undone, {})) bytes_ -= bytes_in(each);
    if (!std::exchange(is_open, true)) done.emplace_back();
    join_typing();
    bytes_ += bytes_in(running);
    std::ranges::move(std::exchange(running, {}), std::back_inserter(done.back()));
    for (; done.size() > most_steps_ || (bytes_ > most_bytes_ && done.size() > 1); done.pop_front())
      bytes_ -= bytes_in(done.front());
  }

  void rename(const detail::undoing::new_ids& all) {
    for (std::deque<step>* const steps : {&done, &undone}) {
      for (step& each : *steps) {
        bytes_ -= bytes_in(each);
        for (action& one : each) one.rename(all);
        bytes_ += bytes_in(each);
      }
    }
  }

  const std::size_t most_steps_, most_bytes_;
  std::size_t bytes_ = 0;
  bool within_ = false;
  dot witness_{};  // see `notice_erasure`
};

document_history::document_history(std::size_t steps, std::size_t room)
    : parts_(std::make_unique<parts>(steps, room)) {}
document_history::document_history(document_history&&) noexcept = default;
document_history& document_history::operator=(document_history&&) noexcept = default;
document_history::~document_history() = default;

document document_history::together(document& x, replica& by, detail::function_ref<void()> change) {
  return parts_->together(x, by, change);
}

document document_history::record(document& x, replica& by, const json_path& path,
                                  detail::function_ref<void()> change) {
  return together(x, by, [&] { detail::undoing::observe(x, by, path, change, parts_->running); });
}

document document_history::splice(document& x, replica& by, const json_path& path, std::size_t position,
                                  std::size_t count, std::string_view characters) {
  const auto change = [&] { x.splice(by, path, position, count, characters); };
  if (x.kind(path) != json_kind::text) return record(x, by, path, change);
  return together(x, by, [&] { parts_->splice(x, path, position, count, change); });
}

document document_history::patch(document& x, replica& by, const json& operations) {
  if (!operations.is_array()) return x.patch(by, operations);  // throws
  return together(x, by, [&] {
    for (const json& each : operations) {
      const auto path_in = [&](const char* name) {
        return each.contains(name) && each[name].is_string() ? each[name].get<std::string>() : "";
      };
      std::string path = path_in("path");
      if (each.contains("op") && each["op"] == "move") {  // it changes both places
        const std::string from = path_in("from");
        const auto common = static_cast<std::size_t>(std::ranges::mismatch(path, from).in1 - path.begin());
        const bool siblings =
            path.find('/', common) == std::string::npos && from.find('/', common) == std::string::npos;
        const std::string parent = path.substr(0, common == 0 ? 0 : path.rfind('/', common - 1));
        path = siblings && x.kind(parent) == json_kind::list ? from : parent;
      }
      record(x, by, path, [&] { x.patch(by, json::array({each})); });
    }
  });
}

void document_history::end_step() noexcept { parts_->is_open = false; }
bool document_history::can_undo() const noexcept { return !parts_->done.empty(); }
bool document_history::can_redo() const noexcept { return !parts_->undone.empty(); }
document document_history::undo(document& x, replica& by) {
  return parts_->revert(x, by, parts_->done, parts_->undone);
}
document document_history::redo(document& x, replica& by) {
  return parts_->revert(x, by, parts_->undone, parts_->done);
}

}  // namespace hearsay
