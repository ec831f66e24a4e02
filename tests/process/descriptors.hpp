// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <stdexcept>

/// Descriptors that `exec` closes. Only Linux can open them in one step, without a moment in which another
/// thread could pass them to a new program.
namespace testing {

inline std::array<int, 2> new_pipe() {
  std::array<int, 2> ends{};
#ifdef __linux__
  if (pipe2(ends.data(), O_CLOEXEC) != 0) throw std::runtime_error("cannot create a pipe");
#else
  if (pipe(ends.data()) != 0) throw std::runtime_error("cannot create a pipe");
  for (const int end : ends) fcntl(end, F_SETFD, FD_CLOEXEC);
#endif
  return ends;
}

inline int new_socket(int family, int type) {
#ifdef __linux__
  return socket(family, type | SOCK_CLOEXEC, 0);
#else
  const int made = socket(family, type, 0);
  fcntl(made, F_SETFD, FD_CLOEXEC);
  return made;
#endif
}

}  // namespace testing
