// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include <hearsay/gossip/options.hpp>

#include "transport/system/addresses.hpp"

namespace hearsay::transport {

/// Resolves a host name again and again.
///
/// Each lookup has a thread of its own, and there is at most one at a time. A lookup cannot be cancelled, so
/// nothing ever waits for that thread. libzmq would resolve names on its I/O thread, where a silent name
/// server stops all connections.
class name_watch {
 public:
  using instant = gossip::instant;

  /// The thread of a lookup calls `wake` at its end, which may be after this object is gone.
  name_watch(std::string name, std::function<void()> wake);

  /// Begins a lookup if one is due. The pause between lookups grows from a second to `longest_pause` while
  /// they find the same addresses. Returns whether it has begun one.
  bool tick(instant now, gossip::duration longest_pause);
  /// Makes a lookup due now.
  void hurry() { pause_ = {}; }
  /// Takes over the result of a lookup that has ended. Returns false if there is none.
  bool update(instant now);
  /// The addresses of the last lookup that has found any, and the failure of the very last one.
  const lookup& known() const { return known_; }

 private:
  struct errand {
    std::mutex mutex;
    std::optional<lookup> result;
  };

  std::string name_;
  std::function<void()> wake_;
  std::shared_ptr<errand> running_;
  lookup known_;
  instant ended_{0};  // the last lookup
  gossip::duration pause_{0};
};

}  // namespace hearsay::transport
