// SPDX-License-Identifier: BSL-1.0
#include "connections.hpp"

#include <fmt/format.h>

#include <random>
#include <utility>

namespace web {
namespace {

using clock = std::chrono::steady_clock;

constexpr auto heartbeat = std::chrono::seconds(2);  // detects pages that are gone

std::string random_token() {
  std::random_device entropy;
  return fmt::format("{:08x}{:08x}{:08x}{:08x}", entropy(), entropy(), entropy(), entropy());
}

}  // namespace

void connections::require_room(std::size_t count) const {
  if (count >= most_) throw postponed(503, "Too many pages are open at this node; close one.");
}

std::string connections::open(const std::optional<std::string>& page) {
  std::string token = random_token();
  {
    const std::lock_guard lock(mutex_);
    require_room(open_.size());
    connection& made = open_[token];
    made.unsent = "retry: 500\n";
    if (!page) made.unsent += fmt::format("event: connection\ndata: {{\"connection\":\"{}\"}}\n\n", token);
    made.beat_due = clock::now() + heartbeat;
  }
  try {
    if (page) join(token, *page);
  } catch (...) {
    close(token);
    throw;
  }
  return token;
}

void connections::close(const std::string& token) {
  std::unique_lock lock(mutex_);
  const auto closed = open_.extract(token);
  if (closed.empty()) return;
  members_ -= closed.mapped().members.size();
  lock.unlock();
  for (const auto& [page, each] : closed.mapped().members) pages_.close_stream(each.stream);
}

void connections::join(const std::string& token, const std::string& page) {
  if (page.find_first_of("\r\n") != std::string::npos)
    throw refused(400, "The id of a page has to be one line.");
  std::unique_lock lock(mutex_);
  const auto find = [&]() -> connection& {
    const auto found = open_.find(token);
    if (found == open_.end()) throw refused(404, "This connection has ended. Open a new one.");
    if (!found->second.members.contains(page)) require_room(members_);
    return found->second;
  };
  const auto rings = find().rings;
  lock.unlock();

  member other{pages_.open_stream(page, rings), {}};  // the new one, and then the one that it has replaced
  try {
    other.hello = pages_.hello(other.stream);
    other.hello["body_bytes"] = body_bytes_;
    const std::lock_guard again(mutex_);
    const auto [place, is_new] = find().members.try_emplace(page);
    members_ += is_new ? 1 : 0;
    std::swap(place->second, other);
  } catch (...) {
    pages_.close_stream(other.stream);
    throw;
  }
  pages_.close_stream(other.stream);
  rings->ring();
}

void connections::leave(const std::string& token, const std::string& page) {
  std::unique_lock lock(mutex_);
  const auto found = open_.find(token);
  if (found == open_.end()) return;
  const auto left = found->second.members.extract(page);
  if (left.empty()) return;
  --members_;
  lock.unlock();
  pages_.close_stream(left.mapped().stream);
}

// The events that are ready, which may be none.
std::optional<std::string> connections::events(const std::string& token) {
  std::string text;
  std::map<std::string, std::uint64_t> streams;
  {
    const std::lock_guard lock(mutex_);
    connection& mine = open_.at(token);
    text = std::exchange(mine.unsent, {});
    for (auto& [page, each] : mine.members) {
      if (!each.hello.is_null())
        text +=
            fmt::format("event: hello\nid: {}\ndata: {}\n\n", page, dumped(std::exchange(each.hello, {})));
      streams[page] = each.stream;
    }
    if (mine.beat_due <= clock::now()) {
      text += "event: beat\nid:\ndata: 1\n\n";
      mine.beat_due = clock::now() + heartbeat;
    }
  }
  for (const auto& [page, stream] : streams) {
    if (!pages_.recheck(stream)) return {};
    if (const auto news = pages_.next(stream, {})) text += fmt::format("id: {}\ndata: {}\n\n", page, *news);
  }
  return text;
}

std::optional<std::string> connections::next(const std::string& token) {
  std::unique_lock lock(mutex_);
  const auto rings = open_.at(token).rings;
  const auto until = open_.at(token).beat_due;
  lock.unlock();
  std::uint64_t heard = 0;
  for (rings->wait(heard, {}); !pages_.ended(); rings->wait(heard, until)) {
    if (auto text = events(token); !text || !text->empty()) return text;
  }
  return {};
}

}  // namespace web
