// SPDX-License-Identifier: BSL-1.0
#include "transport/server/following.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transport/client/addresses.hpp"

namespace hearsay::transport {
namespace {

constexpr gossip::duration first_pause = std::chrono::milliseconds(100),
                           longest_pause = std::chrono::seconds(2);

std::string not_followed(const std::string& url, const std::string& why) {
  return fmt::format("this server cannot follow {}: {}", url, why);
}

}  // namespace

following::following(const sync_server_options& options, websocket::hub& hub, spaces::server::host& host) try
    : hub_(hub), host_(host) {
  for (const followed_server& each : options.follow) {
    if (!each.token)
      throw std::invalid_argument(fmt::format("a server needs a token to follow {}", each.url));
    if (!each.prefix.empty()) spaces::check_name(each.prefix);
    all_.push_back({each, server_address(each.url, options.allow_insecure_network)});
  }
} catch (const std::invalid_argument& error) {
  throw option_error("follow", error.what());
}

following::followed* following::find(connection which) {
  const auto found = std::ranges::find(all_, which, &followed::open);
  return found == all_.end() ? nullptr : &*found;
}

bool following::on_open(connection which, spaces::server& server, instant now) {
  const followed* const found = find(which);
  if (found != nullptr) server.on_dialled(which, found->given.prefix, found->token, now);
  return found != nullptr;
}

void following::on_message(connection from, const spaces::server& server) {
  followed* const found = find(from);
  if (found == nullptr || found->problem.empty() || !server.is_partner(from)) return;
  found->problem.clear();
  found->pause = {};
  host_.log(fmt::format("this server follows {}", found->given.url));
}

void following::on_close(connection which, const std::string& why, instant now) {
  if (followed* const found = find(which)) fail(*found, why, now);
}

void following::fail(followed& server, const std::string& why, instant now) {
  server.open = 0;
  server.problem = why;
  server.pause = std::clamp(2 * server.pause, first_pause, longest_pause);
  server.due = now + server.pause;
  host_.log(not_followed(server.given.url, why));
}

void following::tick(instant now) {
  for (followed& each : all_) {
    if (each.due > now) continue;
    each.due = instant::max();
    const auto failure = std::make_shared<std::exception_ptr>();
    const auto fetch = [&each, failure] {
      try {
        each.token = trimmed_token(each.given.token());
      } catch (...) {
        *failure = std::current_exception();
      }
    };
    host_.defer(spaces::server::host::work_kind::token, fetch, [this, &each, failure](instant then) {
      if (*failure) return fail(each, "there is no token: " + gossip::describe(*failure), then);
      each.open = hub_.dial(each.address);
    });
  }
}

following::instant following::next() const {
  instant first = instant::max();
  for (const followed& each : all_) first = std::min(first, each.due);
  return first;
}

std::vector<std::string> following::problems() const {
  std::vector<std::string> found;
  for (const followed& each : all_) {
    if (!each.problem.empty()) found.push_back(not_followed(each.given.url, each.problem));
  }
  return found;
}

}  // namespace hearsay::transport
