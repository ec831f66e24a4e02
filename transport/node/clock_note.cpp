// SPDX-License-Identifier: BSL-1.0
#include "transport/node/clock_note.hpp"

#include <fmt/format.h>

#include <fstream>
#include <utility>

namespace hearsay::transport {

clock_note::clock_note(const node_options& options)
    : options_(options),
      file_(options.server && !options.data_dir.empty()
                ? std::filesystem::absolute(options.data_dir) / "clock"
                : "") {}

clock clock_note::restore() {
  constexpr auto tolerance = static_cast<std::int64_t>(wall_clock::tolerance);
  clock made(options_.time, steady_milliseconds);
  std::ifstream in(file_);
  std::int64_t then = 0;
  if (!(in >> saved_ >> then) || in.get() != '\n') return made;
  const std::int64_t now = booted();
  // After a reboot, a fast clock is probably still fast, and would end entries that only this folder has. A
  // slow one may have lost its battery, and its old error could take the stamps years into the future.
  if (then <= now + tolerance && (then >= now - tolerance || saved_ < 0)) made.correct(saved_);
  return made;
}

// If this fails, or a crash tears the line, the next process has the time of the device until it meets a
// server.
void clock_note::update(const clock& time) {
  if (std::exchange(saved_, time.correction()) != time.correction() && !file_.empty())
    std::ofstream(file_) << fmt::format("{} {}\n", saved_, booted());
}

}  // namespace hearsay::transport
