// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>

namespace program {

/// Lets SIGTERM and SIGINT end the process at once. Call it first in `main`: process 1 of a container has no
/// default action for them, and would ignore them.
void end_on_signals();

/// Removes a file at the end of its scope, and also if one of these signals ends the process. A process has
/// one such file at a time.
class temporary_name {
 public:
  explicit temporary_name(std::string path);
  temporary_name(const temporary_name&) = delete;
  temporary_name& operator=(const temporary_name&) = delete;
  ~temporary_name();

 private:
  std::string path_;
};

/// From now on, SIGTERM and SIGINT only make the returned descriptor readable, so that the program can end in
/// good order. Throws `std::runtime_error` if no descriptor is left.
int catch_end_signals();

/// Waits until one of the two has been caught.
void wait_for_end_signal();

}  // namespace program
