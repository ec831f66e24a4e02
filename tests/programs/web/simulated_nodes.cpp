// SPDX-License-Identifier: BSL-1.0
//
// Two nodes for simulation.mjs, without a network between them. Reads a request per line, and answers with a
// line:
//
//     ["reset"]                     begins with empty texts
//     ["restart", node]             the node forgets everything but its text and its counter
//     ["merge", node, other]        the node receives the text of the other one
//     ["churn", node]               adds and removes so much text that the node forgets its last steps
//     ["ask", node, body]           a request of a page; answers with the HTTP status and the answer
//     ["open", node, page]          a new event stream; answers with its first event
//     ["close", node, stream]       ends it
//     ["next", node, stream]        the next event, or null
//     ["text", node]                the text
//     ["clicks", node]              the counter with that key in the object "counts"
#include <array>
#include <chrono>
#include <cstdint>
#include <iostream>
#include <memory>
#include <optional>
#include <string>
#include <thread>

#include <hearsay/crdt/clock.hpp>
#include <hearsay/crdt/text.hpp>
#include <hearsay/node.hpp>

#include "web/pages.hpp"

namespace {

using hearsay::text;
using web::json;

/// One counter, which changes in the thread of the request, so that a seed can be replayed.
class counts : public web::values {
 public:
  explicit counts(std::int64_t& clicks) : clicks_(clicks) { set("clicks", clicks_); }
  json ask(web::page&, const json& request) override {
    set("clicks", clicks_ += web::exactly<std::int64_t>(request.at("by")));
    return {{"seen", version()}, {"value", clicks_}};
  }

 private:
  std::int64_t& clicks_;
};

class simulated_node {
 public:
  void reset(std::uint64_t id) {
    me_ = hearsay::replica(hearsay::replica_id{id});  // the order of concurrent texts depends on it
    live_ = text();
    clicks_ = 0;
    restart();
  }
  void restart() {
    // Versions begin with the time in milliseconds.
    for (const auto before = hearsay::system_milliseconds(); hearsay::system_milliseconds() == before;)
      std::this_thread::yield();
    note_ = std::make_shared<web::open_text>(
        web::text_access{[this](const auto& look) { look(live_); },
                         [this](const web::person&, const auto& change) { change(live_, me_); }});
    pages_.emplace(node_);
    pages_->share("note", note_);
    pages_->share("counts", std::make_shared<counts>(clicks_));
  }
  void merge(const simulated_node& other) {
    live_.merge(other.live_);
    note_->refresh();
  }
  void churn() {
    const std::string much(1 << 20, '.');
    live_.insert(me_, 0, much);
    note_->refresh();
    live_.erase(me_, 0, much.size());
    note_->refresh();
  }
  json ask(const std::string& body) {
    try {
      return {200, pages_->ask(body)};
    } catch (const web::postponed& error) {
      return {error.status, {{"error", error.what()}}};
    } catch (const web::refused& error) {
      return {error.status, {{"error", error.what()}, {"refused", true}}};
    }
  }
  json open(const std::string& page) { return pages_->hello(pages_->open_stream(page)); }
  void close(std::uint64_t stream) { pages_->close_stream(stream); }
  json next(std::uint64_t stream) {
    const auto news = pages_->next(stream, std::chrono::steady_clock::now());
    return news ? json::parse(*news) : json();
  }
  std::string str() const { return live_.str(); }
  std::int64_t clicks() const { return clicks_; }

 private:
  hearsay::node node_;  // for the people at the pages
  hearsay::replica me_;
  text live_;
  std::int64_t clicks_ = 0;
  std::shared_ptr<web::open_text> note_;
  std::optional<web::pages> pages_;
};

json answer(std::array<simulated_node, 2>& nodes, const json& request) {
  const std::string what = request.at(0);
  if (what == "reset") {
    for (std::uint64_t id = 1; auto& each : nodes) each.reset(id++);
    return nullptr;
  }
  auto& one = nodes.at(request.at(1));
  if (what == "restart") return one.restart(), nullptr;
  if (what == "merge") return one.merge(nodes.at(request.at(2))), nullptr;
  if (what == "churn") return one.churn(), nullptr;
  if (what == "ask") return one.ask(request.at(2));
  if (what == "open") return one.open(request.at(2));
  if (what == "close") return one.close(request.at(2)), nullptr;
  if (what == "clicks") return one.clicks();
  if (what == "next") return one.next(request.at(2));
  return one.str();
}

}  // namespace

int main() {
  std::array<simulated_node, 2> nodes;
  for (std::string line; std::getline(std::cin, line);)
    std::cout << answer(nodes, json::parse(line)).dump() << std::endl;
}
