// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <httplib.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include "tests/paths.hpp"
#include "tests/process/process.hpp"

namespace testing {

/// A running board program and an HTTP client for it.
class board_node {
 public:
  using json = nlohmann::json;

  explicit board_node(const std::string& name, const std::vector<std::string>& seeds = {},
                      const std::vector<std::string>& more = {})
      : name_(name),
        process_(command(name, seeds, more)),
        address_(process_.read_line()),
        endpoint_(process_.read_line()) {
    if (!address_.starts_with("http://127.0.0.1:"))
      throw std::runtime_error("unexpected first line of the board: " + address_);
    address_.pop_back();
    http().set_tcp_nodelay(true);
  }

  const std::string& address() const { return address_; }
  const std::string& endpoint() const { return endpoint_; }
  int port() const { return std::stoi(address_.substr(address_.rfind(':') + 1)); }
  process& program() { return process_; }
  httplib::Client& http() {
    if (!http_) {
      http_ = std::make_unique<httplib::Client>("127.0.0.1", port());
      http_->set_keep_alive(true);
      http_->set_read_timeout(30);
    }
    return *http_;
  }

  /// Sends an action as a page does, and returns the answer. Throws std::runtime_error if it is refused.
  json ask(json what) {
    what.emplace("page", "test " + name_);
    what.emplace("id", std::to_string(++requests_));
    const auto answer = http().Post("/hearsay/ask", what.dump(), "application/json");
    if (!answer) throw std::runtime_error("the board does not answer");
    if (answer->status != 200) throw std::runtime_error(answer->body);
    return json::parse(answer->body);
  }
  std::string get(const std::string& path) {
    const auto answer = http().Get(path);
    if (!answer || answer->status != 200) throw std::runtime_error("cannot read " + path);
    return answer->body;
  }
  json board() { return json::parse(get("/board")); }
  std::string column(std::size_t i = 0) { return board().at("columns").at(i).at("id"); }
  json note(const std::string& id) {
    const auto now = board();
    for (const auto& each : now.at("notes")) {
      if (each.at("id") == id) return each;
    }
    return nullptr;
  }

  /// Reads events until `matches` returns true for one. An event has what changed of "columns", "members" and
  /// "online", and in "notes" the notes that changed, by id. Throws std::runtime_error if none matches within
  /// `timeout`.
  template <class Test>
  void wait_for_event(Test&& matches, const std::string& page = "follower",
                      std::chrono::milliseconds timeout = std::chrono::seconds(15)) {
    httplib::Client stream("127.0.0.1", port());
    const auto until = std::chrono::steady_clock::now() + timeout;
    std::string received;
    bool found = false;
    stream.Get("/hearsay/events?page=" + page, [&](const char* data, std::size_t size) {
      received.append(data, size);
      for (auto end = received.find("\n\n"); end != received.npos && !found; end = received.find("\n\n")) {
        const auto event = received.substr(0, end);
        received.erase(0, end + 2);
        const auto at = event.find("data: ");
        if (at == event.npos || event.starts_with("event: beat")) continue;
        const auto read = json::parse(event.substr(at + 6));
        if (read.contains("stream")) {  // the first one
          ask({{"page", page},
               {"do", "follow"},
               {"stream", read.at("stream")},
               {"objects", {{"notes", 0}, {"board", 0}}}});
          continue;
        }
        json news = read.contains("board") ? read.at("board").at("values") : json::object();
        news["notes"] = read.contains("notes") ? read.at("notes").at("values") : json::object();
        found = matches(news);
      }
      return !found && std::chrono::steady_clock::now() < until;
    });
    if (!found) throw std::runtime_error(name_ + ": no event matched in time");
  }
  /// Waits until `matches` returns true for the board. Reads the board again after each event.
  template <class Test>
  json until(const Test& matches) {
    json seen;
    wait_for_event([&](const json&) { return matches(seen = board()); });
    return seen;
  }

 private:
  static std::vector<std::string> command(const std::string& name, const std::vector<std::string>& seeds,
                                          const std::vector<std::string>& more) {
    std::vector<std::string> all{testing::build_path("examples/board/board"), "--name", name, "--listen",
                                 "tcp://127.0.0.1:" + std::to_string(free_port())};
    if (std::ranges::count(more, "--http") == 0) all.insert(all.end(), {"--http", "0"});
    for (const auto& each : seeds) all.insert(all.end(), {"--seeds", each});
    all.insert(all.end(), more.begin(), more.end());
    return all;
  }

  std::string name_;
  process process_;
  std::string address_;
  std::string endpoint_;
  std::unique_ptr<httplib::Client> http_;
  std::uint64_t requests_ = 0;
};

/// Options that create a board with three columns.
inline const std::vector<std::string> three_columns = {"--columns", "To do", "Doing", "Done"};

}  // namespace testing
