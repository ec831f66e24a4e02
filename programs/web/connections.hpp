// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "pages.hpp"

namespace web {

/// The connections that carry server-sent events. One has the streams of any number of pages, because a
/// browser opens only six connections to an address. All functions are thread-safe.
class connections {
 public:
  /// `most` limits the connections, and also the pages on all of them. Each page learns `body_bytes`, the
  /// size of the largest request that the server takes.
  connections(pages& of, std::size_t most, std::size_t body_bytes)
      : pages_(of), most_(most), body_bytes_(body_bytes) {}

  /// Begins a connection, and returns its token. With the id of a page, that page joins at once. Throws
  /// `postponed` if there are too many.
  std::string open(const std::optional<std::string>& page);
  void close(const std::string& token);

  /// Adds a page to a connection. If it is there already, its stream begins again. Throws `refused`.
  void join(const std::string& token, const std::string& page);
  void leave(const std::string& token, const std::string& page);

  /// Returns the next events, or a heartbeat if there are none for some time. Returns nothing if the
  /// connection has to end. One thread at a time calls it for a connection.
  std::optional<std::string> next(const std::string& token);

 private:
  struct member {
    std::uint64_t stream = 0;
    json hello;  // null once it is sent
  };
  struct connection {
    std::shared_ptr<bell> rings = std::make_shared<bell>();
    std::map<std::string, member> members{};  // by the id of the page
    std::string unsent{};
    std::chrono::steady_clock::time_point beat_due{};
  };

  std::optional<std::string> events(const std::string& token);
  void require_room(std::size_t count) const;

  pages& pages_;
  const std::size_t most_, body_bytes_;
  std::mutex mutex_;  // never held during a call of `pages_`
  std::map<std::string, connection> open_;
  std::size_t members_ = 0;  // of all connections
};

}  // namespace web
