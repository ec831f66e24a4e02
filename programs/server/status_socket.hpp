// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <optional>
#include <string>

#include "common/system.hpp"

namespace program {

/// The socket `status` in the working folder, which is the data folder. Who connects to it gets a text.
class status_socket {
 public:
  /// Replaces the socket of a killed server, so the caller has to have the lock of the folder. Throws
  /// `std::runtime_error`.
  status_socket();
  status_socket(const status_socket&) = delete;
  status_socket& operator=(const status_socket&) = delete;
  ~status_socket();

  /// Readable when somebody waits for `answer`.
  int get() const { return socket_.get(); }
  /// Never waits.
  void answer(const std::string& text) const;
  /// The text from the server of the working folder. Nothing if none runs. Throws `std::runtime_error`.
  static std::optional<std::string> ask();

 private:
  descriptor socket_;
};

}  // namespace program
