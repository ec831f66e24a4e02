// SPDX-License-Identifier: BSL-1.0
#include "file_commands.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <filesystem>
#include <stdexcept>

#include "common/end_signals.hpp"
#include "output.hpp"
#include "progress_bar.hpp"

namespace program {
namespace {

using std::chrono::steady_clock;

/// One command on a connection of its own.
class file_command {
 public:
  file_command(const client_options& options, const request& wanted)
      : wanted_(wanted), timeout_(options.timeout), agent_(channel::connect(options.ipc, options.timeout)) {
    agent_.send(hearsay::wire::encode(wanted, request_limits));
  }

  /// Throws unless the next reply says `done`.
  reply receive() const {
    auto answer = decode_message<reply>(message(reply_limits.frame_bytes), reply_limits);
    if (answer.result == result::done) return answer;
    if (answer.result != result::missing)
      throw command_failed(answer.text, answer.result == result::late ? exit_timeout : exit_refused);
    throw command_failed(
        wanted_.command == operation::list_files
            ? fmt::format("there are no files called {}; hearsay files put creates them", wanted_.name)
            : fmt::format("{} has no file '{}'", wanted_.name, *wanted_.key),
        exit_refused);
  }

  reply put(const descriptor& file) const {
    struct stat found {};
    const auto size = fstat(file.get(), &found) == 0 ? static_cast<std::uint64_t>(found.st_size) : 0;
    receive();
    progress_bar bar(file);
    hearsay::bytes piece;
    for (std::uint64_t sent = 0;; sent += piece.size()) {
      bar.show("putting", sent, size);
      piece.resize(file_piece);
      const ssize_t count = read(file.get(), piece.data(), piece.size());
      if (count < 0)
        throw std::runtime_error(fmt::format("cannot read {}: {}", wanted_.value, std::strerror(errno)));
      piece.resize(static_cast<std::size_t>(count));
      if (!agent_.send(piece) || piece.empty()) break;  // if the agent has closed, its reply says why
    }
    agent_.set_timeout(2 * timeout_);  // the agent itself waits as long for other members
    return receive();
  }

  void get(const descriptor& file) const {
    progress_bar bar(file);
    const std::uint64_t size = await(bar);
    hearsay::bytes piece;
    for (std::uint64_t copied = 0; !(piece = message(file_piece)).empty(); copied += piece.size()) {
      write_all(file, piece, wanted_.value);
      bar.show("copying", copied, size);
    }
    receive();
  }

  std::vector<file_row> list() const {
    receive();
    std::vector<file_row> rows;
    for (hearsay::bytes row; !(row = message(reply_limits.frame_bytes)).empty();)
      rows.push_back(hearsay::wire::decode<file_row>(row, reply_limits));
    return rows;
  }

 private:
  hearsay::bytes message(std::size_t most) const {
    auto bytes = agent_.receive(most);
    if (!bytes) throw no_agent("the agent has closed the connection");
    return std::move(*bytes);
  }

  // Waits until the agent has the whole file, as long as bytes arrive there. Returns its size.
  std::uint64_t await(progress_bar& bar) const {
    std::uint64_t before = 0;
    for (auto moved = steady_clock::now();;) {
      reply progress = receive();
      auto& numbers = progress.found.counters ? *progress.found.counters : progress.found.counters.emplace();
      const auto size = static_cast<std::uint64_t>(numbers["size"]),
                 here = static_cast<std::uint64_t>(numbers["received"]);
      if (progress.changed) return size;
      bar.show("fetching", here, size);
      if (std::exchange(before, here) != here) moved = steady_clock::now();
      if (steady_clock::now() - moved >= timeout_) {
        throw command_failed(
            fmt::format("{} of {} bytes have arrived, and no node sends more. The agent keeps trying: "
                        "get the file later, or wait longer with --timeout",
                        here, size),
            exit_timeout);
      }
    }
  }

  const request& wanted_;
  std::chrono::milliseconds timeout_;
  channel agent_;
};

descriptor open_input(const std::string& path) {
  descriptor file(path == "-" ? dup(STDIN_FILENO) : open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (file.get() < 0) throw std::runtime_error(fmt::format("cannot read {}: {}", path, std::strerror(errno)));
  return file;
}

// The path exists only when it has the whole file.
void get_into_path(const client_options& options, const request& wanted) {
  const std::filesystem::path path = wanted.value,
                              partial = fmt::format("{}.{}.part", wanted.value, getpid());
  if (path.empty()) throw std::runtime_error("the path is empty: name a file, or - for standard output");
  if (std::filesystem::exists(std::filesystem::symlink_status(path)))
    throw std::runtime_error(fmt::format("{} exists: remove it, or name another path", wanted.value));
  const temporary_name removed(partial);
  const descriptor file = new_file(partial);
  file_command(options, wanted).get(file);
  sync_file(file, partial);
  std::filesystem::rename(partial, path);
}

}  // namespace

void run_file_command(const client_options& options, request wanted) {
  wanted.amount = options.timeout.count();
  if (wanted.command == operation::list_files)
    return print_files(file_command(options, wanted).list(), options.json);
  if (wanted.command == operation::erase_file)
    return print_written(wanted, file_command(options, wanted).receive(), options.json);
  if (wanted.command == operation::put_file) {
    const descriptor file = open_input(wanted.value);
    return print_written(wanted, file_command(options, wanted).put(file), options.json);
  }
  if (wanted.value == "-") return file_command(options, wanted).get(descriptor(dup(STDOUT_FILENO)));
  get_into_path(options, wanted);
  print_done(options.json);
}

}  // namespace program
