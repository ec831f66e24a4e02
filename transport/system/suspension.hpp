// SPDX-License-Identifier: BSL-1.0
#pragma once

namespace hearsay::transport {

/// While one of these exists, Ctrl-Z does not stop the process at once. Their owners look at `is_due`,
/// release what other processes would wait for, and destroy them. Then the process stops.
///
/// A program that handles or ignores SIGTSTP keeps its own way.
class suspension_delay {
 public:
  suspension_delay();
  suspension_delay(const suspension_delay&) = delete;
  suspension_delay& operator=(const suspension_delay&) = delete;
  ~suspension_delay();

  /// True from the signal until the process has had the time to stop.
  static bool is_due();
};

}  // namespace hearsay::transport
