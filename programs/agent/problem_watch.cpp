// SPDX-License-Identifier: BSL-1.0
#include "problem_watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <condition_variable>
#include <mutex>

#include "output.hpp"

namespace program {
namespace {

using hearsay::gossip::problem_kind;

constexpr std::chrono::seconds look_pause{2};

std::string title(problem_kind kind, const std::string& name) {
  return fmt::format("{}{}", explain(kind).code, name.empty() ? "" : " '" + visible(name) + "'");
}

}  // namespace

problem_watch::problem_watch(const hearsay::node& node, log_format format, std::function<void()> failed)
    : node_(node),
      format_(format),
      failed_(std::move(failed)),
      thread_([this](const std::stop_token& stop) { run(stop); }) {}

void problem_watch::run(const std::stop_token& stop) {
  std::mutex unshared;
  std::condition_variable_any never;
  for (std::unique_lock lock(unshared);
       !never.wait_for(lock, stop, look_pause, [&] { return stop.stop_requested(); });) {
    if (node_.error()) return failed_();
    try {
      look();
    } catch (const std::bad_alloc&) {  // the next look may succeed
    }
  }
}

void problem_watch::look() {
  // Only its answer shows that the clock of a member is right again. An idle cluster gets no questions.
  const bool asks = std::ranges::any_of(open_, [](const auto& each) {
    return each.first.first == problem_kind::member_clock || each.first.first == problem_kind::own_clock ||
           each.first.first == problem_kind::member_behind;
  });
  const hearsay::node_status status = asks ? node_.status() : node_.status(std::chrono::seconds(0));
  auto before = std::exchange(open_, {});
  for (const hearsay::gossip::diagnosis& each : status.problems) {
    auto known = before.extract({each.kind, each.name});
    if (known && !std::exchange(known.mapped().logged, true)) {
      write_log(format_, each.kind == problem_kind::cannot_save ? log_level::error : log_level::warning,
                fmt::format("problem {}: {}. {}", title(each.kind, each.name), visible(each.text),
                            explain(each.kind).remedy));
    }
    open_.try_emplace({each.kind, each.name}, known ? known.mapped() : sighting{clock::now()});
  }
  for (const auto& [which, each] : before) {
    const auto& [kind, name] = which;
    if (!each.logged) continue;
    if (status.problem_counts.at(static_cast<std::size_t>(kind)) > hearsay::node_status::most_listed) {
      open_.emplace(which, each);  // it may be among those that are not listed
    } else {
      write_log(format_, log_level::info,
                fmt::format("problem {} has ended after {} s", title(kind, name),
                            (clock::now() - each.since) / std::chrono::seconds(1)));
    }
  }
}

}  // namespace program
