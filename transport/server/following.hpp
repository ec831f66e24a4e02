// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <list>
#include <string>
#include <vector>

#include <hearsay/server.hpp>

#include "transport/websocket/hub.hpp"

namespace hearsay::transport {

/// Keeps a connection to each server that this one follows.
class following {
 public:
  using instant = gossip::instant;
  using connection = websocket::connection;

  /// Keeps the references. Throws `option_error` for a wrong address.
  following(const sync_server_options& options, websocket::hub& hub, spaces::server::host& host);

  /// Returns false if the connection is none of these.
  bool on_open(connection which, spaces::server& server, instant now);
  void on_message(connection from, const spaces::server& server);
  void on_close(connection which, const std::string& why, instant now);
  void tick(instant now);
  instant next() const;
  /// A sentence for each server with which this one shares nothing at the moment.
  std::vector<std::string> problems() const;

 private:
  struct followed {
    const followed_server& given;
    const websocket::url address;
    instant due{0};  // of the next attempt; never while one runs
    gossip::duration pause{0};
    std::string token{};
    connection open = 0;
    std::string problem = "it has not answered yet";  // empty once it has admitted this server
  };

  followed* find(connection which);
  void fail(followed& server, const std::string& why, instant now);

  websocket::hub& hub_;
  spaces::server::host& host_;
  std::list<followed> all_;
};

}  // namespace hearsay::transport
