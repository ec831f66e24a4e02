// SPDX-License-Identifier: BSL-1.0
#include "transport/node/publisher.hpp"

#include <fmt/format.h>

#include <exception>
#include <utility>

#include <hearsay/gossip/detail/object/listeners.hpp>
#include <hearsay/node/detail/fork.hpp>

#include "transport/system/system.hpp"

namespace hearsay::transport {
namespace {

/// The log line for an event. Ordinary events have none.
std::optional<std::string> log_line(const gossip::event& event) {
  if (event.kind == gossip::event_kind::peer_joined || event.kind == gossip::event_kind::unopened_object) {
    return std::nullopt;
  }
  if (event.kind >= gossip::event_kind::member_joined && event.kind <= gossip::event_kind::member_refused) {
    if (event.text.empty()) return std::nullopt;
    return fmt::format("member '{}', {}: {}", event.object, event.peer, event.text);
  }
  std::string line;
  if (event.peer != replica_id{}) line += fmt::format("node {}: ", event.peer);
  if (!event.object.empty()) line += fmt::format("object '{}': ", event.object);
  return line + event.text;
}

}  // namespace

void publisher::start(std::size_t most, log_function log, log_function log_info, event_function on_event) {
  most_ = most;
  if (!log) log = [](std::string_view line) { fmt::print(stderr, "hearsay: {}\n", line); };
  lines_.emplace(*threads_, most_,
                 [self = shared_from_this(), log = std::move(log),
                  info = std::move(log_info)](const waiting_line& line) {
                   // A failing log has nowhere to say so.
                   self->call([&] { (line.problem || !info ? log : info)(line.text); },
                              [](const std::string&) {});
                 });
  if (!on_event) return;
  events_.emplace(*threads_, most_,
                  [self = shared_from_this(), on_event = std::move(on_event)](const gossip::event& event) {
                    self->call([&] { on_event(event); },
                               [&](const std::string& why) {
                                 self->log_.write("on_event", fmt::format("on_event threw: {}", why),
                                                  steady_now());
                               });
                  });
}

void publisher::publish(const gossip::event& event, instant now) {
  if (event.kind == gossip::event_kind::storage_recovered ||
      event.kind == gossip::event_kind::server_joined) {
    inform(event.text);
  } else if (const auto line = log_line(event)) {
    // Seeds have no id before they answer.
    const std::string& about = event.seed.empty() ? event.object : event.seed;
    log_.write(fmt::format("event {} {} {}", static_cast<int>(event.kind), event.peer, about), *line, now);
  }
  if (!events_ || events_->push(event)) return;
  ++dropped_events_;
  log_.write(
      "dropped event",
      fmt::format("an event is dropped: {} others already wait for on_event (option callback_queue)", most_),
      now);
}

std::shared_ptr<detail::callback> publisher::add_listener(std::string object, std::function<void()> listen) {
  return threads_->add([self = shared_from_this(), object = std::move(object), listen = std::move(listen)] {
    self->call_listener(object, listen);
  });
}

void publisher::call_listener(const std::string& object, const std::function<void()>& listen) {
  call(listen, [&](std::string why) {
    publish({gossip::event_kind::listener_failed, {}, object, std::move(why)}, steady_now());
  });
}

void publisher::inform(std::string line) {
  if (lines_ && !lines_->push({std::move(line), false})) ++dropped_lines_;
}

void publisher::write(std::string_view line) {
  if (!lines_) return;
  if (missing_ > 0 &&
      lines_->push({fmt::format("{} lines are missing here: the log callback was too slow", missing_)}))
    missing_ = 0;
  if (lines_->push({std::string(line)})) return;
  ++missing_;
  ++dropped_lines_;
}

// Calls a function of the program. If it throws, `failed` receives the message.
void publisher::call(const std::function<void()>& callback, const std::function<void(std::string)>& failed) {
  try {
    const detail::fork_exit in_child;
    callback();
  } catch (...) {
    failed(gossip::describe(std::current_exception()));
  }
  mail_->notify();  // the predicate of a `wait_for` may depend on the callback
}

}  // namespace hearsay::transport
