// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <string>
#include <string_view>

#include "common/system.hpp"

namespace program {

/// A line on standard error that shows how far a file is. The destructor removes it.
class progress_bar {
 public:
  progress_bar() : terminal_(isatty(STDERR_FILENO) != 0) {}
  /// There is no bar if the bytes come from a terminal or go to one, since it would overwrite them.
  explicit progress_bar(const descriptor& file)
      : terminal_(isatty(STDERR_FILENO) != 0 && isatty(file.get()) == 0) {}
  progress_bar(const progress_bar&) = delete;
  progress_bar& operator=(const progress_bar&) = delete;
  ~progress_bar() {
    if (next_ != std::chrono::steady_clock::time_point()) std::fputs("\r\x1b[K", stderr);
  }

  /// `size` is 0 if it is unknown.
  void show(std::string_view action, std::uint64_t done, std::uint64_t size) {
    constexpr std::uint64_t width = 30;
    if (!terminal_ || std::chrono::steady_clock::now() < next_) return;
    next_ = std::chrono::steady_clock::now() + std::chrono::milliseconds(100);
    const auto megabytes = [](std::uint64_t bytes) { return static_cast<double>(bytes) / 1e6; };
    if (size == 0) return draw(fmt::format("{} {:.1f} MB", action, megabytes(done)));
    done = std::min(done, size);
    draw(fmt::format("{} {:3}% [{:<{}}] {:.1f} of {:.1f} MB", action, done * 100 / size,
                     std::string(static_cast<std::size_t>(done * width / size), '#'), width, megabytes(done),
                     megabytes(size)));
  }

 private:
  static void draw(std::string_view line) {
    winsize window{};
    if (ioctl(STDERR_FILENO, TIOCGWINSZ, &window) == 0 && window.ws_col > 0)
      line = line.substr(0, window.ws_col - 1U);  // a line that wraps cannot be drawn again
    fmt::print(stderr, "\r{}\x1b[K", line);
  }

  bool terminal_;
  std::chrono::steady_clock::time_point next_;
};

}  // namespace program
