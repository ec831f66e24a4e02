// SPDX-License-Identifier: BSL-1.0
#include "transport/websocket/hub.hpp"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/ip/v6_only.hpp>
#include <boost/asio/post.hpp>
#include <fcntl.h>
#include <fmt/format.h>

#include <list>
#include <vector>

#include "transport/websocket/session.hpp"

namespace hearsay::websocket {

void prepare(tcp::socket& socket) {
  beast::error_code ignored;
  socket.set_option(tcp::no_delay(true), ignored);
  ::fcntl(socket.native_handle(), F_SETFD, FD_CLOEXEC);
}

struct hub::state : commons {
  using commons::commons;

  session* find(connection which) const {
    const auto found = all.find(which);
    return found == all.end() ? nullptr : found->second.get();
  }

  void accept(tcp::acceptor& at) {
    at.async_accept([this, &at](beast::error_code failed, tcp::socket socket) {
      if (failed) return resting.push_back(&at);  // probably no descriptor is left
      if (all.size() < options.connections) {
        const std::shared_ptr<session> made = accept_session(*this, std::move(socket));
        all.emplace(made->id(), made);
      }
      accept(at);
    });
  }

  void check(time_point now) {
    next_check = now + std::min<std::chrono::nanoseconds>(std::chrono::seconds(1), options.ping_after / 4);
    for (tcp::acceptor* const each : std::exchange(resting, {})) accept(*each);
    std::vector<connection> numbers;  // a check can end any connection
    for (const auto& each : all) numbers.push_back(each.first);
    for (const connection each : numbers) {
      if (session* const still = find(each)) still->check(now);
    }
  }

  asio::executor_work_guard<asio::io_context::executor_type> waits{io.get_executor()};
  asio::steady_timer alarm{io};
  time_point alarm_at = time_point::max();
  std::list<tcp::acceptor> acceptors;
  std::vector<tcp::acceptor*> resting;
  time_point next_check{};
  websocket::dialler dialler{*this};
};

hub::hub(options given, owner& news) : state_(std::make_unique<state>(std::move(given), news)) {}

hub::~hub() = default;

std::uint16_t hub::listen(const std::string& address, std::uint16_t port) try {
  const tcp::endpoint at(asio::ip::make_address(address), port);
  tcp::acceptor made(state_->io, at.protocol());
  ::fcntl(made.native_handle(), F_SETFD, FD_CLOEXEC);
  made.set_option(tcp::acceptor::reuse_address(true));
  if (at.address().is_v6()) made.set_option(asio::ip::v6_only(false));
  made.bind(at);
  made.listen(4096);
  state_->accept(state_->acceptors.emplace_back(std::move(made)));
  return state_->acceptors.back().local_endpoint().port();
} catch (const boost::system::system_error& error) {
  throw std::runtime_error(fmt::format(
      "cannot listen on port {} of {}: {}. Name a free port, and a numeric address of this machine", port,
      address, error.code().message()));
}

connection hub::dial(const url& to) {
  const std::shared_ptr<session> made = state_->dialler.dial(to);
  return state_->all.emplace(made->id(), made).first->first;
}

void hub::send(connection to, bytes message) {
  if (session* const found = state_->find(to)) found->send(std::move(message));
}

std::size_t hub::unsent(connection to) const {
  const session* const found = state_->find(to);
  return found == nullptr ? 0 : found->unsent();
}

void hub::close(connection which) {
  if (session* const found = state_->find(which)) found->close();
}

void hub::pause(connection which, std::chrono::nanoseconds until) {
  if (session* const found = state_->find(which)) found->pause(time_point(until));
}

void hub::trust(connection which) {
  if (session* const found = state_->find(which)) found->trust();
}

void hub::respond(connection to, response answer) {
  if (session* const found = state_->find(to)) found->respond(std::move(answer));
}

bool hub::has(connection which) const { return state_->find(which) != nullptr; }

void hub::shut_down() {
  beast::error_code ignored;
  for (tcp::acceptor& each : state_->acceptors) each.close(ignored);
  for (const auto& each : std::exchange(state_->all, {})) each.second->abort();
}

void hub::run(std::chrono::nanoseconds until) {
  constexpr int most_at_once = 64;  // so that the timers of the owner get their turn
  state& my = *state_;
  const time_point now = std::chrono::steady_clock::now();
  if (my.next_check <= now) return my.check(now);  // the owner may have work now
  const bool has_deadlines = !my.all.empty() || !my.resting.empty();
  const time_point end = has_deadlines ? std::min(time_point(until), my.next_check) : time_point(until);
  // An alarm that rings too early costs less than setting it for each message.
  if (end > now && end < my.alarm_at) {
    my.alarm.expires_at(my.alarm_at = end);
    my.alarm.async_wait([&my](beast::error_code replaced) {
      if (!replaced) my.alarm_at = time_point::max();
    });
  }
  if (end > now) my.io.run_one();
  for (int left = most_at_once; left > 0 && my.io.poll_one() != 0; --left) {
  }
}

void hub::post(std::function<void()> action) { asio::post(state_->io, std::move(action)); }

}  // namespace hearsay::websocket
