// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <CLI/CLI.hpp>

#include <csignal>
#include <thread>

#include "server.hpp"

namespace web {

/// Adds the options of every program that serves pages.
inline void add_options(CLI::App& app, hearsay::node_options& node, server_options& server) {
  app.add_option("--listen", node.listen, "Endpoint at which other nodes reach this one")
      ->capture_default_str();
  app.add_option("--seeds", node.seeds, "Endpoints of other nodes of the cluster");
  app.add_option("--cluster", node.cluster, "Name of the cluster; each cluster has its own data")
      ->capture_default_str();
  app.add_option("--data-dir", node.data_dir,
                 "Folder in which the node keeps its data; default: only in memory");
  app.add_option_function<int>(
         "--keep-removals", [&node](int days) { node.gossip.keep_removals = std::chrono::days(days); },
         "Promise that no node is away for more days than this, so that tombstones can go; default: any "
         "absence is allowed")
      ->check(CLI::Range(1, 36500));
  app.add_option("--http", server.port, "Port of the page; 0 for any free port")
      ->check(CLI::Range(0, 65535))
      ->capture_default_str();
  app.add_option("--http-address", server.address, "Address of the page. Everybody who can reach it can edit")
      ->capture_default_str();
  app.add_option("--host", server.hosts, "Host name under which the page is reached, if not on loopback");
  app.add_option("--pages", server.pages, "Maximum number of open pages")
      ->check(CLI::Range(1, 64))
      ->capture_default_str();
}

/// Keeps SIGINT and SIGTERM for `serve`. Create it before the first thread, since new threads inherit this.
class end_signals {
 public:
  end_signals() {
    sigemptyset(&ends_);
    sigaddset(&ends_, SIGINT);
    sigaddset(&ends_, SIGTERM);
    pthread_sigmask(SIG_BLOCK, &ends_, nullptr);
    std::signal(SIGPIPE, SIG_IGN);
  }

  /// Runs a server until one of them arrives.
  void serve(server& pages) const {
    const std::jthread serving([&] { pages.run(); });
    int which = 0;
    sigwait(&ends_, &which);
    pages.stop();
  }

 private:
  sigset_t ends_{};
};

}  // namespace web
