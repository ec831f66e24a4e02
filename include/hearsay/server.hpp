// SPDX-License-Identifier: BSL-1.0
#pragma once

/// A sync server for spaces (`hearsay::server`).

#include <nlohmann/json.hpp>

#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <hearsay/node.hpp>
#include <hearsay/spaces/server.hpp>

namespace hearsay {

/// Another server with which a `sync_server` shares spaces. Updates go in both directions.
struct followed_server {
  std::string url;                  ///< see `server_link::urls`
  server_link::token_source token;  ///< with the access `admin` for `*`; called before each connection
  std::string prefix{};             ///< of the names of the spaces to share; empty for all
};

/// The settings of a `sync_server`.
struct sync_server_options {
  /// The folder with all spaces. It is created if there is none. No other server may use it.
  std::string data_dir;
  /// See `spaces::server_options::authorize`.
  std::function<spaces::grant(const std::string& token, const std::string& space)> authorize;
  /// The numeric address at which the server listens. It has no TLS, so put a proxy in front of it.
  std::string address = "127.0.0.1";
  std::uint16_t port = 7500;              ///< 0 for any free one
  std::vector<followed_server> follow{};  ///< only one of two servers has to name the other one
  std::string ca_file{};                  ///< see `server_link::ca_file`
  bool allow_insecure_network = false;    ///< allows to follow another machine with `ws://`
  /// Admits only programs and pages of this machine, and nothing that has passed a proxy.
  bool local_only = false;
  spaces::server_limits limits{};  ///< the limits
  /// Gets each line of the log, on a thread of its own. The default is standard error.
  std::function<void(std::string_view)> log{};
  /// Creates the objects of other types than those of a `kind`. `serve` sets it.
  decltype(gossip::options::make_object) make_object{};
  bool reuse_writers = true;  ///< see `spaces::server_options::reuse_writers`

  /// Lets the server merge the objects of a type. It keeps those of unknown types as bytes, which take more
  /// room with each update.
  template <detail::checked_crdt T>
  sync_server_options& serve() {
    make_object = [others = std::move(make_object)](const std::string& name, std::uint32_t type,
                                                    const wire::limits& most) {
      if (type == gossip::type_tag(type_name<T>())) return detail::new_object<T>(name, most);
      return others ? others(name, type, most) : nullptr;
    };
    return *this;
  }
};

/// How a `sync_server` is doing.
struct server_status : spaces::server_stats {
  std::uint64_t stored = 0;           ///< the spaces on the disk
  std::uint64_t disk_bytes = 0;       ///< the size of the database
  bool saves = true;                  ///< false while the disk fails or hangs
  std::vector<std::string> problems;  ///< what is wrong, and what to do
};

/// Keeps any number of spaces on its disk, and serves their clients; see docs/operating/server.md. The
/// program has to link `hearsay::server`. Any thread may use it.
///
///     hearsay::sync_server_options options{.data_dir = "server", .authorize = my_check};
///     hearsay::sync_server server(options.serve<my_list>());
class sync_server {
 public:
  /// Starts the server on threads of its own. Throws `option_error`, and `std::runtime_error` if the folder
  /// or the port cannot be used.
  explicit sync_server(sync_server_options options);
  sync_server(const sync_server&) = delete;
  sync_server& operator=(const sync_server&) = delete;
  /// Closes all connections, and saves all spaces.
  ~sync_server();

  /// The port at which it listens.
  std::uint16_t port() const;
  /// The counters and problems at the moment.
  server_status status() const;
  /// Why the server has ended by itself, for example because its folder was removed. Null while it runs.
  std::exception_ptr error() const;

  /// The objects of a space as they are on the disk: an array of `{"name", "type", "kind", "value"}`. The
  /// last two are null for a type that is no `kind`. Nothing if the space was never written, or is gone.
  /// Throws `std::runtime_error` if it is damaged, or if this server has yet to copy it.
  std::optional<nlohmann::json> contents(const std::string& space) const;
  /// Deletes a space on its servers and clients, and refuses its name for ever. Returns when that is on the
  /// disk. Throws `std::invalid_argument` for a wrong name or a space that has moved, `storage_error` if the
  /// disk takes over 30 s, and `std::runtime_error` if this server has yet to copy the space.
  void erase(const std::string& space);
  /// A text that stands for the updates of a space on the disk, for `erase_moved` on another server. Returns
  /// nothing and throws like `contents`.
  std::optional<std::string> checksum(const std::string& space) const;
  /// Erases a space on this server only, if it has the `checksum` that its new server has given. Its clients
  /// keep their copies, and try their next server. If the checksum differs, it returns false, and sends the
  /// clients on for only 30 s, in which you can try again. Throws like `erase` and `checksum`, also for an
  /// unknown space, and unless the server that has given the checksum follows this one now.
  bool erase_moved(const std::string& space, const std::string& checksum);
  /// Ends the channels of a user on all servers, and refuses the tokens that were issued until now. Returns
  /// and throws like `erase`.
  void revoke(const std::string& user);

  /// Copies all spaces of a folder into a new file, as they were at one moment. A server may be using the
  /// folder. Throws `std::runtime_error`. If a space is damaged, is not copied yet, or lacks entries that a
  /// fast clock has ended, it first writes all the rest.
  static void backup(const std::string& data_dir, const std::string& file);
  /// Fills a folder without spaces from such a file. Throws in the same way.
  static void restore(const std::string& file, const std::string& data_dir);

 private:
  struct parts;
  const std::unique_ptr<parts> parts_;
};

}  // namespace hearsay
