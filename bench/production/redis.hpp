// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/tcp.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <optional>
#include <random>
#include <stdexcept>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

namespace bench {

/// Speaks RESP 2 (https://redis.io/docs/latest/develop/reference/protocol-spec/).
class redis_client {
 public:
  explicit redis_client(std::uint16_t port) {
    sockaddr_in at{};
    at.sin_family = AF_INET;
    at.sin_port = htons(port);
    at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    for (const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(10);;
         std::this_thread::sleep_for(std::chrono::milliseconds(5))) {
      socket_ = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
      if (::connect(socket_, reinterpret_cast<sockaddr*>(&at), sizeof at) == 0) break;
      ::close(socket_);
      if (std::chrono::steady_clock::now() > end) throw std::runtime_error("redis-server does not answer");
    }
    const int on = 1;
    ::setsockopt(socket_, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  }
  redis_client(const redis_client&) = delete;
  redis_client& operator=(const redis_client&) = delete;
  ~redis_client() { ::close(socket_); }

  std::optional<std::string> ask(const std::vector<std::string>& words) {
    add(words);
    send();
    return reply();
  }
  /// Sends all commands at once, and returns the last reply.
  std::optional<std::string> ask_all(const std::vector<std::vector<std::string>>& commands) {
    for (const auto& each : commands) add(each);
    send();
    for (std::size_t i = 1; i < commands.size(); ++i) reply();
    return reply();
  }

 private:
  void add(const std::vector<std::string>& words) {
    out_ += fmt::format("*{}\r\n", words.size());
    for (const std::string& each : words) out_ += fmt::format("${}\r\n{}\r\n", each.size(), each);
  }
  void send() {
    for (std::string_view rest = out_; !rest.empty();) {
      const ssize_t sent = ::send(socket_, rest.data(), rest.size(), MSG_NOSIGNAL);
      if (sent <= 0) throw std::runtime_error("redis-server has closed the connection");
      rest.remove_prefix(static_cast<std::size_t>(sent));
    }
    out_.clear();
  }
  void receive(std::size_t least) {
    std::array<char, 65536> piece;
    while (in_.size() < least) {
      const ssize_t got = ::recv(socket_, piece.data(), piece.size(), 0);
      if (got <= 0) throw std::runtime_error("redis-server has closed the connection");
      in_.append(piece.data(), static_cast<std::size_t>(got));
    }
  }
  std::string take(std::size_t size) {
    std::string text = in_.substr(0, size);
    in_.erase(0, size + 2);
    return text;
  }
  // Nothing for a missing value, and for an error, such as that of a replica which is still loading.
  std::optional<std::string> reply() {
    std::size_t end = 0;
    while ((end = in_.find("\r\n")) == std::string::npos) receive(in_.size() + 1);
    const std::string head = take(end);
    if (head[0] == '-' || head == "$-1") return std::nullopt;
    if (head[0] != '$') return head.substr(1);
    const std::size_t size = std::stoull(head.substr(1));
    receive(size + 2);
    return take(size);
  }

  int socket_ = -1;
  std::string out_, in_;
};

/// A Redis server on loopback that takes no snapshots, and does not pause to wait for more replicas.
class redis_server {
 public:
  /// With a `primary`, the server is its replica.
  redis_server(const std::string& program, std::vector<std::string> words,
               const redis_server* primary = nullptr) {
    const auto add = [&](const std::vector<std::string>& more) {
      words.insert(words.end(), more.begin(), more.end());
    };
    words.insert(words.begin(), program);
    add({"--port", std::to_string(port_), "--bind", "127.0.0.1", "--save", "", "--logfile", "/dev/null"});
    add({"--repl-diskless-sync", "yes", "--repl-diskless-sync-delay", "0", "--repl-diskless-load", "swapdb"});
    add({"--client-output-buffer-limit", "replica", "0", "0", "0"});
    if (primary != nullptr) add({"--replicaof", "127.0.0.1", std::to_string(primary->port())});
    std::vector<char*> argv(words.size() + 1);
    for (std::size_t i = 0; i < words.size(); ++i) argv[i] = words[i].data();
    if (::posix_spawn(&process_, argv[0], nullptr, nullptr, argv.data(), environ) != 0)
      throw std::runtime_error("cannot start " + program);
  }
  redis_server(const redis_server&) = delete;
  redis_server& operator=(const redis_server&) = delete;
  ~redis_server() { ::kill(process_, SIGKILL), ::waitpid(process_, nullptr, 0); }

  std::uint16_t port() const { return port_; }
  pid_t process() const { return process_; }

 private:
  const std::uint16_t port_ = static_cast<std::uint16_t>(20'000 + std::random_device{}() % 10'000);
  pid_t process_ = 0;
};

}  // namespace bench
