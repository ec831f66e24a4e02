// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <hearsay/crdt/clock.hpp>
#include <hearsay/crdt/detail/renamed.hpp>
#include <hearsay/gossip/event.hpp>
#include <hearsay/gossip/options.hpp>
#include <hearsay/node/key_list.hpp>
#include <hearsay/node/keys.hpp>
#include <hearsay/node/server_link.hpp>

namespace hearsay {

/// The options of a node. All of them have defaults: `hearsay::node node;` creates a node on a free port that
/// contacts nobody. docs/reference/options.md has the presets, and the few fields that most programs set.
///
/// Endpoints have the form of ZeroMQ: `tcp://127.0.0.1:7400`, `tcp://[::1]:7400`, `ipc:///run/app.sock`,
/// `inproc://name`. Without a `key` or a `secret`, frames are not encrypted, and a node only accepts
/// endpoints that other machines cannot reach: 127.0.0.0/8, ::1, `localhost` (read as 127.0.0.1), ipc and
/// inproc.
struct node_options {
  /// The type of the times below.
  using duration = std::chrono::nanoseconds;

  /// The name of this node as a member of the cluster, the same after a restart. It turns membership on, so
  /// set it on all nodes or on none; `gossip.members` has further options.
  std::string name{};
  /// The key pair of this node. It turns on encryption and authentication, for all connections. The node then
  /// uses tcp only, on any address, and each endpoint of another node ends with the public key of that node:
  /// `tcp://192.0.2.1:7400/KEY`. `node::endpoint` returns such an endpoint.
  std::optional<key_pair> key{};
  /// The public keys of the nodes that may connect. Nobody else can; see also `node::set_trusted`.
  std::set<public_key> trusted{};
  /// Replaces `trusted` by a list that all nodes share, and that the owner of this key can change; see
  /// `node::keys`. A node that has no list yet trusts the keys of its `seeds`, until the list covers them or
  /// the node has caught up.
  std::optional<public_key> cluster_key{};
  /// The shared list, as it was when this node last ran.
  key_list keys{};

  /// The folder in which this node keeps its state. A new one is accessible to this user only. Only one
  /// process can use it; see `shared_dir`. Empty: the state is lost when the process ends. See `node::sync`.
  ///
  /// The constructor throws while another process uses the folder, also after that process has copied the
  /// folder. It also throws if a node with a key or a secret has used the folder, and this node has neither,
  /// or if the folder has a newer format, which the message names.
  std::string data_dir{};
  /// The size of updates that may wait for the disk, in bytes. Beyond it, `shared::update` waits.
  std::size_t unsaved_bytes = std::size_t{16} << 20;

  /// The endpoint on which this node receives. The port `*` stands for any free port. A node to which others
  /// reconnect should have a fixed port below 32768, because the system uses the ports above for outgoing
  /// connections. A node that dials such a port can even reach itself, and then closes that connection.
  std::string listen = "tcp://127.0.0.1:*";
  /// The endpoint at which other nodes reach this node, without its key. Empty: `listen` with its port filled
  /// in. If `listen` is `tcp://0.0.0.0:PORT` or `tcp://[::]:PORT`, the node chooses one of the machine's
  /// addresses, and another one when the machine loses it. The node resolves a host name itself, and
  /// announces the address. `none`: nobody dials this node, and its own connections carry all frames.
  std::string advertise{};
  /// Nodes to contact at the start, and again as long as they do not answer. Without `gossip.members`, a node
  /// exchanges updates only with its seeds and with the nodes that contacted it. Nodes pass updates on, so
  /// these links have to connect the whole cluster. More links make it faster. The node's own endpoint is
  /// ignored.
  ///
  /// A seed may have a host name, as in `tcp://peers:7400`. It stands for all addresses of the name, which is
  /// resolved again and again in the background, and need not exist yet. The seed `lan` stands for the nodes
  /// of this cluster on the local networks; see docs/operating/lan.md.
  std::vector<std::string> seeds{};
  /// The name of the cluster. Nodes refuse the frames of clusters with another name.
  std::string cluster = "hearsay";
  /// Accepts addresses and names of other machines, although this node has no `key`. Use
  /// it on trusted networks only. Nothing is encrypted, and anyone who reaches `listen` can read, write, join
  /// as any node and fill the memory.
  bool allow_insecure_network = false;

  /// Mode, fanout, times and limits of the protocol. Its `seeds` are added to those above. Its `endpoint`,
  /// `cluster` and `storage` stand for `advertise`, `cluster` and `data_dir`; two different values are an
  /// error. `gossip.wire.frame_bytes` also limits the size of a ZeroMQ message. It must be at least 4096,
  /// twice `gossip.flush_bytes` and twice `gossip.chunk_bytes`.
  hearsay::gossip::options gossip{};

  /// @name Tuning of connections
  /// @{

  /// The maximum number of connections that this node makes. When it is reached, a new connection replaces
  /// the least recently used one.
  HEARSAY_RENAMED(std::size_t, max_connections, 64, pool);
  /// The maximum number of incoming connections, and at most half of the files that the process may open.
  /// Beyond it, the oldest connection of the peer with the most connections is closed. Strangers count as one
  /// peer.
  std::size_t max_incoming = 1024;
  /// The maximum number of frames that wait in one connection to be sent. Further frames are dropped, and the
  /// next digest repairs the loss. So a peer that reads nothing costs at most this many frames of
  /// `gossip.wire.frame_bytes`.
  int send_queue = 16;
  /// The maximum number of received frames that wait in one connection. When it is reached, ZeroMQ
  /// stops reading from the connection. A peer that sends endless or unfinished messages is disconnected when
  /// they take more memory than such a queue of the largest frames.
  int receive_queue = 4;
  /// The size in bytes of the system's send buffer and receive buffer of each connection.
  int socket_buffer = 128 * 1024;

  /// The pause after the first failure of a connection. Each further failure doubles it, up to `backoff_max`.
  /// The actual pause is random, up to a quarter shorter or longer. A connection that lasted for
  /// `backoff_max` resets the count. The pause ends when the peer says hello, as it does after a restart.
  duration backoff_min = std::chrono::milliseconds(50);
  /// The upper bound of the pause, before it is randomized.
  duration backoff_max = std::chrono::seconds(5);
  /// The time limit for the system to connect, rounded up to milliseconds.
  duration connect_timeout = std::chrono::seconds(2);
  /// The time limit for the handshake of an outgoing or incoming connection, rounded up to milliseconds.
  duration handshake_timeout = std::chrono::milliseconds(2500);
  /// A connection that has accepted no frame and moved no byte for this long is closed, and the frames that
  /// wait in it are dropped. The node then connects again.
  duration stall_timeout = std::chrono::seconds(3);
  /// The default of `stop_timeout`. Its nanosecond tells it from a time that the program has set.
  static constexpr duration while_progressing = std::chrono::milliseconds(200) + duration(1);
  /// The time limit for `stop` to hand the last updates to another node. By default, `stop` goes on while a
  /// peer makes progress; see docs/guide/durability.md. The same limit, by default 200 ms, applies to the
  /// listeners and callbacks that process what is left for them, before and after that.
  HEARSAY_RENAMED(duration, stop_timeout, while_progressing, farewell);
  /// @}

  /// Receives each line of the log, without a line break. If it is empty, the log goes to standard error.
  /// Exceptions are ignored. Control characters are escaped.
  ///
  /// `log` and `on_event` are called outside the node's thread. Each gets its items in order, one at a time.
  /// They may be slow, and may use the node like any other thread.
  std::function<void(std::string_view)> log{};
  /// Receives each event. Exceptions are logged.
  std::function<void(const hearsay::gossip::event&)> on_event{};
  /// The maximum number of lines that wait for `log`, and of events that wait for `on_event`. Further ones
  /// are dropped and counted in `transport_counters`, and the log mentions it.
  std::size_t callback_queue = 65'536;
  /// The wall clock of the replica, in milliseconds since the Unix epoch. Sudden jumps are ignored at first;
  /// see `wall_clock`.
  time_source time = system_milliseconds;

  /// After a clean stop, the next process on this `data_dir` continues under the same id. Counters then keep
  /// one sum for all these processes, and rights stay with the node. After a crash, and from a copy of the
  /// files, the node takes a new id and logs why.
  ///
  /// **Never start a snapshot of a stopped node's disk or virtual machine without removing the file `writer`
  /// from this folder.** No process can tell it from the original. Two processes with one id lose counts, and
  /// spend rights twice. See docs/operating/absence.md.
  bool keep_writer = false;

  /// One secret that all nodes share, instead of `key` and the options after it: 32 random bytes in base64,
  /// such as `key_pair().secret()`. Passwords are refused. It turns on encryption, admits every node that has
  /// it, and lets seeds go without a key. See `load_secret` for a file.
  ///
  /// **A single machine cannot be revoked**, and each node can pose as any other. To change the secret, list
  /// up to four, separated by line breaks or commas. The node uses the first, and admits all of them; see
  /// docs/operating/deploying.md.
  std::string secret{};

  /// If it is set, receives the lines that report no problem, in place of `log`.
  std::function<void(std::string_view)> log_info{};

  /// With a `data_dir`, the node fetches the bytes of all `files`, as if the program had
  /// opened each set of them.
  bool keep_all_files = false;

  /// Like `data_dir`, for any number of processes of one machine. All that name this folder share their data,
  /// in whatever order they start and end. Give all of them the same options. `node::sync` then also waits
  /// until all of them show the updates. See docs/guide/processes.md.
  std::string shared_dir{};
  /// Makes this node the client of one space on a sync server. It then has no seeds, no members and no
  /// listening socket. Its `data_dir` belongs to that space and to one user. See docs/guide/spaces.md.
  server_link server{};
};

}  // namespace hearsay
