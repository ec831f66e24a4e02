// SPDX-License-Identifier: BSL-1.0
#include <fcntl.h>
#include <unistd.h>

#include <hearsay/node/detail/system_calls.hpp>

namespace hearsay::detail {

descriptor::~descriptor() {
  if (number_ >= 0) ::close(number_);
}

descriptor close_on_exec(int number) {
  if (number >= 0) ::fcntl(number, F_SETFD, FD_CLOEXEC);
  return descriptor(number);
}

}  // namespace hearsay::detail
