// SPDX-License-Identifier: BSL-1.0
#include "shared_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <istream>
#include <ostream>
#include <stdexcept>
#include <streambuf>

namespace program {
namespace {

constexpr std::chrono::milliseconds progress_pause{100};

/// The bytes in the messages of a client, up to an empty message.
class from_client : public std::streambuf {
 public:
  explicit from_client(const channel& client) : client_(client) {}

 private:
  int_type underflow() override {
    if (ended_) return traits_type::eof();
    auto next = client_.receive(file_piece);
    if (!next) throw std::runtime_error("the connection has ended before the file");  // so nothing is stored
    piece_ = std::move(*next);
    ended_ = piece_.empty();
    char* const first = reinterpret_cast<char*>(piece_.data());
    setg(first, first, first + piece_.size());
    return ended_ ? traits_type::eof() : traits_type::to_int_type(*first);
  }

  const channel& client_;
  hearsay::bytes piece_;
  bool ended_ = false;
};

/// Sends bytes to a client in messages. Calls `begin()` before the first one.
class to_client : public std::streambuf {
 public:
  to_client(const channel& client, std::function<bool()> begin) : client_(client), begin_(std::move(begin)) {}

  bool begun() const { return !begin_; }
  /// Sends the empty message.
  bool end() { return send({}); }

 private:
  bool send(const hearsay::bytes& piece) {
    return (begun() || std::exchange(begin_, nullptr)()) && client_.send(piece);
  }
  std::streamsize xsputn(const char* data, std::streamsize size) override {
    for (auto rest = std::as_bytes(std::span(data, static_cast<std::size_t>(size))); !rest.empty();) {
      const auto piece = rest.first(std::min(rest.size(), file_piece));
      if (!send({piece.begin(), piece.end()})) return 0;
      rest = rest.subspan(piece.size());
    }
    return size;
  }

  const channel& client_;
  std::function<bool()> begin_;
};

reply with_result(result what) {
  reply made;
  made.result = what;
  made.changed = what == result::done;
  return made;
}

}  // namespace

hearsay::files shared_files::open(const std::string& name) {
  if (!has_disk_)
    throw std::invalid_argument(
        "this node has no data folder of its own, so it keeps no files: use an agent with --data-dir");
  return node_.open_files(name);
}

bool shared_files::exists(const std::string& name) const {
  const auto all = node_.objects();
  return std::ranges::find(all, hearsay::gossip::object_info{name, hearsay::files::type()}) != all.end();
}

reply shared_files::put(const request& wanted, const channel& client, const answer_function& answer) {
  hearsay::files all = open(wanted.name);
  answer({});
  from_client bytes(client);
  std::istream stream(&bytes);
  all.put(wanted.key.value_or(""), stream);
  return with_result(result::done);
}

std::optional<reply> shared_files::get(const request& wanted, const channel& client,
                                       const answer_function& answer) {
  if (!exists(wanted.name)) return with_result(result::missing);
  const hearsay::files all = open(wanted.name);
  const std::string name = wanted.key.value_or("");
  reply progress;
  to_client bytes(client, [&] { return progress.changed = true, answer(progress); });
  std::ostream stream(&bytes);
  for (bool first = true;; first = false) {
    const auto file = all.find(name);
    if (!file) return with_result(result::missing);
    const auto received = static_cast<std::int64_t>(all.received(name));
    progress.found.counters = {{"received", received}, {"size", static_cast<std::int64_t>(file->size)}};
    if (!first && !answer(progress)) return std::nullopt;
    try {
      if (wanted.all ? all.get_local(name, stream) : all.get(name, stream, progress_pause))
        return bytes.end(), with_result(result::done);
      if (wanted.all)
        throw std::runtime_error(
            fmt::format("this agent has no version of '{}' yet: leave out --local to wait for it", name));
    } catch (const std::exception&) {
      if (bytes.begun()) bytes.end();  // the reply that follows says why
      throw;
    }
  }
}

reply shared_files::erase(const request& wanted) {
  const bool there = exists(wanted.name) && open(wanted.name).erase(wanted.key.value_or(""));
  return with_result(there ? result::done : result::missing);
}

std::optional<reply> shared_files::list(const request& wanted, const channel& client,
                                        const answer_function& answer) {
  if (!exists(wanted.name)) return with_result(result::missing);
  const hearsay::files all = open(wanted.name);
  answer({});
  for (const std::string& name : all.names(wanted.key.value_or(""))) {
    if (const auto file = all.find(name))
      client.send(hearsay::wire::encode(file_row{name, file->size, all.received(name), file->hash_text()}));
  }
  client.send({});
  return std::nullopt;
}

}  // namespace program
