// SPDX-License-Identifier: BSL-1.0
#include "transport/server/server_thread.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

#include "transport/client/addresses.hpp"

namespace hearsay::transport {
namespace {

constexpr std::size_t most_log_lines = 1024;  // that wait for a log which blocks
constexpr std::chrono::seconds saving_time{30};

websocket::hub::options sockets_for(const sync_server_options& options) {
  websocket::hub::options made = sockets_for_spaces(options.ca_file);
  made.connections =
      options.limits.connections + options.limits.connections / 8 + 16;  // and handshakes and requests
  return made;
}

spaces::server_options core_options(const sync_server_options& given) {
  spaces::server_options made{given.authorize, given.make_object, given.limits, system_milliseconds};
  for (const followed_server& each : given.follow) made.follows.push_back(each.prefix);
  made.reuse_writers = given.reuse_writers;
  return made;
}

bool names_this_machine(const std::string& authority) try {
  return websocket::url("ws://" + authority).is_local();
} catch (const std::invalid_argument&) {
  return false;
}

// Any site can point a name of its own to 127.0.0.1, or let its visitors connect there. A proxy on this
// machine serves others.
bool is_local(const websocket::request& asked) {
  const std::string origin = asked.header("origin");
  const std::size_t scheme_end = origin.find("://");
  const auto forwarded = [](const auto& header) {
    return header.first == "forwarded" || header.first == "via" || header.first == "x-real-ip" ||
           header.first.starts_with("x-forwarded-");
  };
  return asked.from_this_machine && names_this_machine(asked.header("host")) &&
         std::ranges::none_of(asked.headers, forwarded) &&
         (origin.empty() ||
          (scheme_end != std::string::npos && names_this_machine(origin.substr(scheme_end + 3))));
}

}  // namespace

server_thread::server_thread(sync_server_options options, responder respond)
    : options_(std::move(options)),
      respond_(std::move(respond)),
      log_([this](std::string_view line) {
        if (log_thread_.waiting() >= most_log_lines) return;
        log_thread_.add([&sink = options_.log, text = std::string(line)] {
          try {
            sink ? sink(text) : fmt::print(stderr, "hearsay: {}\n", text);
          } catch (...) {  // NOLINT(bugprone-empty-catch): there is nowhere to report it
          }
        });
      }),
      hub_(sockets_for(options_), *this),
      following_(options_, hub_, *this),
      disk_(options_.data_dir, [this] { hub_.post([this] { on_stored(); }); }),
      server_(core_options(options_), disk_, *this, replica_id::random().value, steady_now()),
      port_(hub_.listen(options_.address, options_.port)),
      thread_(start_quiet_thread([this] { main(); })) {}

server_thread::~server_thread() {
  hub_.post([this] { stopping_ = true; });
  thread_.join();
}

void server_thread::main() {
  std::exception_ptr failure;
  try {
    while (!stopping_) {
      following_.tick(steady_now());
      step(following_.next());
    }
  } catch (...) {
    failure = std::current_exception();
    log("the server has failed: " + gossip::describe(failure));
  }
  {
    const std::lock_guard lock(mutex_);
    ended_ = true;
    error_ = failure;
  }
  progress_.notify_all();
  try {
    const gossip::instant end = steady_now() + (failure ? std::chrono::seconds(0) : saving_time);
    server_.stop(steady_now());
    while (!server_.stopped() && steady_now() < end && disk_.failure().empty()) step(end);
  } catch (const std::exception& error) {
    log(fmt::format("the server has failed while it stopped: {}", error.what()));
  }
  hub_.shut_down();  // so that the clients go to another server
}

void server_thread::step(gossip::instant limit) {
  hub_.run(std::min(limit, server_.next_tick()));
  if (const gossip::instant now = steady_now(); server_.next_tick() <= now) server_.tick(now);
}

void server_thread::on_stored() {
  std::string failure = disk_.failure();
  if (disk_.is_gone()) throw gossip::storage_error(failure + ". Start the server again");
  if (failure != disk_failure_)
    log(failure.empty() ? "the server saves updates again" : "the server cannot save updates: " + failure);
  disk_failure_ = std::move(failure);
  server_.stored(steady_now());
  const std::lock_guard lock(mutex_);  // or `await` could miss it
  progress_.notify_all();
}

std::exception_ptr server_thread::error() const {
  const std::lock_guard lock(mutex_);
  return error_;
}

void server_thread::run_and_wait(std::function<void()> task) {
  std::unique_lock lock(mutex_);
  if (!ended_) {
    calls_.push_back(&task);
    hub_.post([this] {
      const std::lock_guard running(mutex_);
      if (ended_) return;
      for (const std::function<void()>* const each : std::exchange(calls_, {})) (*each)();
      progress_.notify_all();
    });
    const auto is_done = [&] { return std::ranges::count(calls_, &task) == 0; };
    progress_.wait(lock, [&] { return ended_ || is_done(); });
    if (is_done()) return;
  }
  throw std::runtime_error(error_ ? "the server has failed: " + gossip::describe(error_)
                                  : "the server stops");
}

void server_thread::await(std::uint64_t write) {
  std::unique_lock lock(mutex_);
  progress_.wait_for(lock, saving_time, [&] { return ended_ || disk_.confirmed() >= write; });
  if (disk_.confirmed() >= write) return;
  const std::string why = disk_.failure();
  throw gossip::storage_error(fmt::format("the change is not on the disk yet: {}. Repeat it later",
                                          why.empty() ? "the server stops, or the disk is slow" : why));
}

void server_thread::log(const std::string& line) { log_.write(line, line, steady_now()); }

bool server_thread::admits(const websocket::request& asked) {
  return !options_.local_only || is_local(asked);
}

void server_thread::on_open(connection which) {
  if (!following_.on_open(which, server_, steady_now())) server_.on_open(which, steady_now());
}

void server_thread::on_message(connection from, std::span<const std::byte> data) {
  server_.on_message(from, data, steady_now());
  following_.on_message(from, server_);
}

void server_thread::on_close(connection which, const std::string& why) {
  server_.on_close(which, steady_now());
  following_.on_close(which, why, steady_now());
}

void server_thread::close(connection which) {
  hub_.close(which);
  if (!stopping_) following_.on_close(which, "it refuses the token, or does not answer", steady_now());
}

void server_thread::on_request(connection from, const websocket::request& asked) {
  if (!admits(asked))
    return hub_.respond(from, {403, R"({"error":"this server admits only its own machine"})"});
  if (request_threads_.waiting() >= most_requests)
    return hub_.respond(from, {503, R"({"error":"too many requests wait; try again later"})"});
  request_threads_.add([this, from, asked] {
    hub_.post(
        [this, from, answer = respond_(*this, asked)]() mutable { hub_.respond(from, std::move(answer)); });
  });
}

void server_thread::defer(work_kind kind, std::function<void()> work,
                          std::function<void(gossip::instant)> done) {
  (kind == work_kind::token ? token_threads_ : disk_threads_)
      .add([this, work = std::move(work), done = std::move(done)]() mutable {
        std::exchange(work, nullptr)();
        hub_.post([done = std::move(done)] { done(steady_now()); });
      });
}

}  // namespace hearsay::transport
