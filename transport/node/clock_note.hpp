// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <filesystem>

#include <hearsay/node/options.hpp>

namespace hearsay::transport {

/// The file `clock` in the data folder of a client, which keeps `clock::correction` for the next process.
/// That one loads entries with a TTL, and may write, before it meets a server.
class clock_note {
 public:
  explicit clock_note(const node_options& options);

  /// The clock for the engine.
  clock restore();
  /// Saves the correction if it has changed.
  void update(const clock& time);

 private:
  // The wall clock minus the steady one. It changes if somebody sets the clock, and at a reboot.
  std::int64_t booted() const { return static_cast<std::int64_t>(options_.time() - steady_milliseconds()); }

  const node_options& options_;
  const std::filesystem::path file_;
  std::int64_t saved_ = 0;
};

}  // namespace hearsay::transport
