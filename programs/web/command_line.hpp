// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <sys/resource.h>

#include <csignal>
#include <cstdio>
#include <string>
#include <thread>

#include "common/command_line.hpp"
#include "common/end_signals.hpp"
#include "server.hpp"

namespace web {

/// Adds the options of every program that serves pages.
inline void add_options(CLI::App& app, hearsay::settings::node_settings& node, server_options& server) {
  program::add_node_options(app, node);
  app.add_option("--http", server.port, "Port of the page; 0 for any free port")
      ->check(CLI::Range(0, 65535))
      ->capture_default_str();
  app.add_option("--http-address", server.address, "Address of the page. Everybody who can reach it can edit")
      ->capture_default_str();
  app.add_option("--host", server.hosts, "Host name under which the page is reached, if not on loopback");
  app.add_option("--pages", server.pages, "Maximum number of open pages")
      ->check(CLI::Range(1, 4096))
      ->capture_default_str();
  app.add_option("--content-security-policy", server.policy,
                 "Replaces this header of the page, which allows only its own files; empty for none");
}

/// Prints the address of the page and the endpoint of its node, and runs the server until SIGINT or SIGTERM.
inline void serve(server& pages, const std::string& endpoint) {
  std::signal(SIGPIPE, SIG_IGN);
  if (rlimit files{}; getrlimit(RLIMIT_NOFILE, &files) == 0) {  // each page needs one, and 1024 are usual
    files.rlim_cur = files.rlim_max;
    setrlimit(RLIMIT_NOFILE, &files);
  }
  program::catch_end_signals();
  fmt::print("{}\n{}\n", pages.address(), endpoint);
  std::fflush(stdout);
  const std::jthread serving([&] { pages.run(); });
  program::wait_for_end_signal();
  pages.stop();
}

}  // namespace web
