// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <optional>
#include <string>

#include <hearsay/node.hpp>

#include "channel.hpp"
#include "protocol.hpp"

namespace program {

/// The agent's side of `hearsay files`. Any thread may call.
class shared_files {
 public:
  /// Sends a reply. Returns false if the client has gone.
  using answer_function = std::function<bool(reply)>;

  shared_files(hearsay::node& node, bool has_disk) : node_(node), has_disk_(has_disk) {}

  /// @name Commands. Each returns its last reply, or nothing if it has sent something else at its end.
  /// @{
  reply put(const request& wanted, const channel& client, const answer_function& answer);
  std::optional<reply> get(const request& wanted, const channel& client, const answer_function& answer);
  reply erase(const request& wanted);
  std::optional<reply> list(const request& wanted, const channel& client, const answer_function& answer);
  /// @}

 private:
  hearsay::files open(const std::string& name);
  bool exists(const std::string& name) const;

  hearsay::node& node_;
  const bool has_disk_;
};

}  // namespace program
