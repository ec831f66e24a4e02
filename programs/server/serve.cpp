// SPDX-License-Identifier: BSL-1.0
#include "serve.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <sys/resource.h>

#include <array>
#include <atomic>
#include <csignal>
#include <cstdio>
#include <optional>

#include "common/end_signals.hpp"
#include "common/monitor_port.hpp"
#include "status_forms.hpp"
#include "status_socket.hpp"
#include "token_keys.hpp"

namespace program {
namespace {

void log_line(std::string_view line) { fmt::print(stderr, "hearsay-server: {}\n", line); }

hearsay::spaces::grant admit_anybody(const std::string&, const std::string&) {
  const auto now = std::chrono::system_clock::now();
  return {"dev", hearsay::spaces::right::admin, now, now + std::chrono::hours(1)};
}

// Returns null for --dev.
std::shared_ptr<token_keys> set_access(server_arguments& given) {
  hearsay::sync_server_options& options = given.server;
  if (given.dev) {
    if (!options.address.starts_with("127.") && options.address != "::1")
      throw std::invalid_argument(
          fmt::format("--dev checks no tokens, so it cannot listen on {}: use --token-key", given.listen));
    options.local_only = true;
    options.authorize = admit_anybody;
    return nullptr;
  }
  if (given.token_keys.empty() || given.audience.empty())
    throw std::invalid_argument(
        "a server needs --token-key and --audience to check tokens, also behind a proxy. To try it on this "
        "machine alone, use --dev");
  auto keys = std::make_shared<token_keys>(given);
  options.authorize = [keys](const std::string& token, const std::string& space) {
    return (*keys->current())(token, space);
  };
  return keys;
}

std::atomic<bool> has_hangup = false;

void read_again(token_keys& keys) try {
  log_line(fmt::format("the server has read its keys again, and has {} now", keys.read()));
} catch (const std::exception& error) {
  log_line(fmt::format("the server keeps its earlier keys: {}", error.what()));
}

// Each connection needs a descriptor, and the disk needs some that no client can take.
void fit_connections(hearsay::spaces::server_limits& limits) {
  constexpr rlim_t reserve = 128;
  rlimit files{};
  ::getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur =
      std::max(files.rlim_cur, std::min<rlim_t>(files.rlim_max, 2 * limits.connections + reserve));
  if (::setrlimit(RLIMIT_NOFILE, &files) != 0) ::getrlimit(RLIMIT_NOFILE, &files);
  const std::size_t room = (files.rlim_cur - std::min(files.rlim_cur, reserve)) / 9 * 8;
  if (room >= limits.connections) return;
  log_line(fmt::format("the limit of {} open files allows only {} connections", files.rlim_cur, room));
  limits.connections = room;
}

void add_routes(httplib::Server& to, const hearsay::sync_server& server) {
  to.Get("/metrics", [&server](const httplib::Request&, httplib::Response& response) {
    response.set_content(status_metrics(server.status()), "text/plain; version=0.0.4");
  });
  to.Get("/(ready|health)", [&server](const httplib::Request& request, httplib::Response& response) {
    const hearsay::server_status now = server.status();
    if (request.path == "/ready" && !now.ready)
      return answer_probe(response, false, "the server is new, and copies its spaces");
    answer_probe(response, now.saves, now.saves ? "healthy" : "the server cannot save updates");
  });
  to.Get("/alive", [&server](const httplib::Request&, httplib::Response& response) {
    answer_probe(response, !server.error(), server.error() ? "the server has failed" : "alive");
  });
}

}  // namespace

void serve(server_arguments given) {
  std::signal(SIGPIPE, SIG_IGN);
  std::signal(SIGXFSZ, SIG_IGN);  // the write fails instead
  const http_address at(given.listen, "--listen");
  hearsay::sync_server_options& options = given.server;
  options.address = at.numeric();
  options.port = static_cast<std::uint16_t>(at.port);
  options.log = log_line;
  const std::shared_ptr<token_keys> keys = set_access(given);
  if (keys) std::signal(SIGHUP, [](int) { has_hangup = true; });
  for (const std::string& url : given.follow)
    options.follow.push_back({url, hearsay::settings::token_in(given.token_file), given.follow_prefix});
  fit_connections(options.limits);

  const int signals = catch_end_signals();
  const hearsay::sync_server server(options);
  std::optional<monitor_port> monitor;
  if (!given.metrics.empty())
    monitor.emplace(http_address(given.metrics), [&](httplib::Server& to) { add_routes(to, server); });
  const std::string folder = std::filesystem::absolute(options.data_dir);
  std::filesystem::current_path(folder);
  const status_socket status;
  log_line(fmt::format("listening on {}, with the spaces in {}{}", given.listen, folder,
                       given.dev ? ". Any program of this machine may read and write them" : ""));
  std::array<pollfd, 2> watched{{{signals, POLLIN, 0}, {status.get(), POLLIN, 0}}};
  while (watched[0].revents == 0 && !server.error()) {
    if (keys && has_hangup.exchange(false)) read_again(*keys);
    if (::poll(watched.data(), watched.size(), 1000) > 0 && watched[1].revents != 0)
      status.answer(
          status_json(server.status()).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
  }
  if (server.error()) std::rethrow_exception(server.error());
}

}  // namespace program
