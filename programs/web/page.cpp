// SPDX-License-Identifier: BSL-1.0
#include "page.hpp"

#include <algorithm>
#include <utility>

namespace web {

hearsay::text_history& page::history_of(const std::string& text) {
  constexpr std::size_t most = 32;
  if (!histories_.contains(text) && histories_.size() == most)
    histories_.erase(
        std::ranges::min_element(histories_, {}, [](const auto& each) { return each.second.used; }));
  return histories_[text].steps;
}

void page::type(const std::string& text) {
  constexpr auto pause = std::chrono::seconds(1);
  auto& steps = history_of(text);
  const auto before = std::exchange(histories_[text].used, std::chrono::steady_clock::now());
  if (typing_ == text && std::chrono::steady_clock::now() - before < pause) return;
  typing_ = text;
  steps.end_step();
  if (on_step_) on_step_(*this, text);
}

bool page::has_done(const std::string& request) const {
  return std::ranges::count(done_, std::hash<std::string>()(request)) != 0;
}

void page::note_done(const std::string& request) {
  constexpr std::size_t most = 1024;
  if (done_.size() == most) done_.pop_front();
  done_.push_back(std::hash<std::string>()(request));
}

}  // namespace web
