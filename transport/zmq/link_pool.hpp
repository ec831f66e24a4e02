// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/crdt/bytes.hpp>
#include <hearsay/gossip/options.hpp>
#include <hearsay/node/stats.hpp>

#include "transport/system/reporter.hpp"
#include "transport/system/system.hpp"
#include "transport/zmq/connection_guard.hpp"
#include "transport/zmq/endpoint.hpp"
#include "transport/zmq/security.hpp"
#include "transport/zmq/sockets.hpp"
#include "transport/zmq/ties.hpp"

namespace hearsay::transport {

/// The connections that a node has made, its *links*: one DEALER socket for each peer, at most
/// `node_options::max_connections` of them.
///
/// Sending never waits. While a connection is not up, only the newest frame is kept for it. A frame for which
/// a connection has no room is dropped. A connection that fails is dialled again after a pause, if there is a
/// frame to send. The pause ends when the peer says hello. A connection that is unused for ten minutes is
/// closed. Not thread-safe.
class link_pool {
 public:
  using instant = gossip::instant;

  /// Keeps references to all arguments except `seed`. With `keys`, connects to trusted nodes only.
  link_pool(zmq::context_t& context, const node_options& options, const security* keys,
            transport_counters& counters, reporter& log, std::uint64_t seed)
      : context_(context),
        options_(options),
        keys_(keys),
        counters_(counters),
        log_(log),
        random_(seed),
        guard_(options, SIZE_MAX) {}

  /// Sends a frame, or keeps or drops it. `answer` says that the peer has just said hello.
  void send(const std::string& endpoint, bytes frame, instant now, bool answer = false);

  /// Dials an endpoint, unless there is a link to it already.
  void open(const std::string& endpoint, instant now);
  /// Closes a link, as if it had broken.
  void reject(const std::string& endpoint, instant now);
  /// Sets the first frame of each later tcp connection.
  void set_greeting(bytes frame) { greeting_ = std::move(frame); }

  /// From now on, dials this one endpoint through the Unix socket with this path, unless that is empty.
  void set_shortcut(std::string endpoint, std::string path) { shortcut_ = {std::move(endpoint), std::move(path)}; }
  bool has_shortcut(const std::string& endpoint) const { return endpoint == shortcut_.endpoint && !shortcut_.path.empty(); }

  /// Takes a frame that has come back over the link to `where`. `far` is where the link keeps its tie.
  using receiver = std::function<void(const parsed_endpoint& where, std::optional<tie>& far,
                                      std::span<const std::byte> frame)>;
  /// Passes the next frame to `take`, which may close links. Returns false if there is none.
  bool receive(instant now, const receiver& take);
  /// The tie of the link to an endpoint. Null unless the link is up, and its peer has greeted.
  tie* tie_of(const std::string& endpoint);
  /// The endpoint of a link whose peer has greeted with another endpoint, this one. Null if there is none.
  /// O(links).
  const std::string* alias_of(const std::string& endpoint) const;
  /// Whether the link to an endpoint is being dialled, or is up.
  bool active(const std::string& endpoint) const;
  /// The number of links that are being dialled. O(links).
  std::size_t pending() const;

  /// Adds the items that `zmq_poll` has to watch. Returns when it has to end at the latest.
  instant add_to(std::vector<zmq_pollitem_t>& items, instant now);
  /// Processes the events of the connections. `items` is the list from `add_to` after `zmq_poll`.
  void on_poll(const std::vector<zmq_pollitem_t>& items, instant now);
  /// The endpoints of established connections that broke since the last call. Connections that the pool
  /// itself closed are not among them.
  std::vector<std::string> take_lost() { return std::exchange(lost_, {}); }
  /// The endpoints that were dialled since the last call, each with why that has failed and what to check.
  /// The text is empty after a success.
  std::map<std::string, std::string> take_outcomes() { return std::exchange(outcomes_, {}); }
  /// An endpoint that has refused the key of this node since the last call. Empty if there is none.
  std::string take_refusing() { return std::exchange(refusing_, {}); }
  /// Dials the connections that are due, gives up attempts that took too long, and closes unused connections.
  void tick(instant now);
  /// The time at which `tick` has to be called next.
  instant next_tick() const;

  /// Closes the connections to nodes that are not trusted any more.
  void close_untrusted();
  /// Closes all connections. Frames that wait in them may still be sent for `linger` milliseconds, while the
  /// context exists.
  void close(int linger);

 private:
  struct monitored_socket {
    zmq::socket_t socket;
    socket_monitor monitor;           // destroyed before the socket
    std::shared_ptr<void> only_here;  // no child process keeps the socket
    std::shared_ptr<void> noted;      // its descriptor, for a fork
    int file = monitor.file();
    int data_file = socket.get(zmq::sockopt::fd);
    std::shared_ptr<void> watched{};  // keeps both files in `activity_`
    int descriptor = -1;              // of the connection, once the system has made it
    std::shared_ptr<void> guarded{};  // keeps it in `guard_`
    std::optional<tie> far{};
    bool listed = false;  // in `readable_`
    bool broken = false;  // it ends when its last frames are read
  };
  struct link {
    enum class state { waiting, dialling, up };
    parsed_endpoint where;                  // with the key of the last attempt
    std::optional<public_key> named_key{};  // in the endpoint
    state stage = state::waiting;
    std::optional<monitored_socket> connection{};
    std::optional<bytes> next_frame{};  // the frame to send when the connection is up
    instant used{};
    instant due{};                        // the end of the pause, of the attempt, or of an unused connection
    instant since{};                      // when the connection was dialled, and then when it came up
    std::optional<instant> full_since{};  // since when the connection has accepted no frame
    std::uint64_t acknowledged = 0;       // bytes, at the last frame that it has not accepted
    unsigned failures = 0;
  };

  link* find(const std::string& endpoint, instant now);
  const public_key& key_to_dial(const public_key& named) const;
  void dial(link& to, instant now);
  void connected(link& to, instant now);
  void push(link& to, const bytes& frame, instant now);
  void on_event(link& to, socket_monitor::event event, instant now);
  void expect_frames(link& from);
  link* next_readable(instant now);
  std::string failure_of(const link& to, instant now) const;
  void fail(link& to, instant now);

  zmq::context_t& context_;
  const node_options& options_;
  const security* const keys_;
  transport_counters& counters_;
  reporter& log_;
  std::mt19937_64 random_;
  socket_activity activity_;  // of the sockets, so that a wait costs the same with any number of links
  bool all_watched_ = true;
  std::size_t first_item_ = 0;  // of `add_to`
  std::size_t last_item_ = 0;
  connection_guard guard_;
  bytes greeting_;
  struct { std::string endpoint, path; } shortcut_;
  std::map<std::string, link> links_;
  std::deque<std::string> readable_;  // the links that may have received frames
  std::map<std::string, std::string> outcomes_;
  std::vector<std::string> lost_;
  std::string refusing_;
};

}  // namespace hearsay::transport
