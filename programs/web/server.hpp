// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>

#include "pages.hpp"

namespace web {

struct server_options {
  std::string address = "127.0.0.1";   ///< at which the page is served
  int port = 0;                        ///< 0 for any free port
  std::set<std::string> hosts{};       ///< names of the page, besides those of loopback
  std::size_t pages = 1024;            ///< maximum number of open pages
  std::size_t body_bytes = 4 << 20;    ///< maximum size of a request
  std::chrono::seconds body_time{10};  ///< for a request to arrive, and 1 s more for each 4 kB
  std::size_t waiting = 64;            ///< maximum number of accepted connections that wait for a thread
  std::size_t threads = 32;            ///< in addition to one per page
  /// The header Content-Security-Policy, or empty for none.
  /// The default allows inline styles, because editors need them.
  std::string policy =
      "default-src 'none'; style-src 'self' 'unsafe-inline'; script-src 'self'; worker-src 'self'; "
      "connect-src 'self'; img-src 'self' data: blob:; font-src 'self' data:; media-src 'self' data: blob:; "
      "manifest-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'";
};

/// A file that the server serves. The text has to exist as long as the server.
struct file {
  std::string_view path, type, text;
};

/// Serves pages over HTTP. Browsers of this machine can reach it, but pages of other sites cannot (see
/// guard).
class server {
 public:
  /// Binds the port. Throws std::runtime_error if that fails.
  server(pages& of, server_options options);
  ~server();

  /// Adds a file, or a path whose content is made for each request. Before `run`.
  void add(const file& one);
  void add(const std::string& path, const std::string& type, std::function<std::string()> make);
  /// Adds all files of a folder, with index.html at "/". Throws std::invalid_argument if there is no such
  /// folder.
  void add_folder(const std::string& folder);

  int port() const;
  /// The address of the page at "/".
  std::string address() const;
  /// Serves until `stop`.
  void run();
  void stop();

 private:
  struct impl;
  std::unique_ptr<impl> impl_;
};

}  // namespace web
