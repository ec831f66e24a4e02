// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/client_pool.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cassert>
#include <charconv>

#include "transport/spaces/heartbeat.hpp"

namespace hearsay::spaces {
namespace {

// Null for a probe and its answer, also in the form of version 0.4.
std::uint32_t* channel_in(message& any) {
  return std::visit(
      [](auto& body) -> std::uint32_t* {
        if constexpr (requires { body.channel; }) {
          if (body.channel != heartbeat::refused_channel) return &body.channel;
        }
        return nullptr;
      },
      any);
}

}  // namespace

void connection_pool::connection::let_join() {
  while (is_open && !waiting.empty() && joining.size() < most_joining) {
    const std::uint32_t next = *joining.insert(waiting.extract(waiting.begin())).position;
    members.at(next)->post([](client& to, instant now) { to.on_open(now); });
  }
}

void connection_pool::connection::pass(std::uint32_t channel, std::span<const std::byte> data) {
  const auto found = members.find(channel);
  if (found == members.end() || waiting.contains(channel)) return;
  found->second->post(
      [copy = bytes(data.begin(), data.end())](client& to, instant now) { to.on_message(copy, now); });
  if (joining.erase(channel) != 0) let_join();
}

void connection_pool::connection::pass_pulse(std::span<const std::byte> data) {
  if (!probing.empty()) pass(probing.front(), data), probing.pop_front();
}

connection_pool::connection& connection_pool::connection_to(const std::string& server,
                                                            const std::string& group) {
  std::size_t room = most_channels;
  for (auto& [id, each] : all_) {
    if (each.server != server || each.group != group) continue;
    room = std::min(room, each.room);
    if (each.members.size() < room && each.last_channel + 1 < heartbeat::refused_channel) return each;
  }
  host_.dial(++last_, server);
  return all_[last_] = {last_, server, group, room};
}

void connection_pool::on_open(socket which) {
  const auto found = all_.find(which);
  if (found != all_.end()) found->second.is_open = true, found->second.let_join();
}

void connection_pool::on_message(socket from, std::span<const std::byte> data, instant now) try {
  if (!all_.contains(from)) return;
  connection& on = all_.at(from);
  on.heard_at = now;
  const std::uint32_t just_joined = std::exchange(on.just_joined, 0);
  std::optional<message> found = decode(data);
  if (!found) return;
  if (const std::uint32_t* const channel = channel_in(*found)) {
    if (std::holds_alternative<joined>(*found)) on.just_joined = *channel;
    if (const auto* const end = std::get_if<channel_end>(&*found);
        end != nullptr && end->text.starts_with(connection_is_full))
      std::from_chars(end->text.data() + connection_is_full.size(), end->text.data() + end->text.size(),
                      on.room);
    return on.pass(*channel, data);
  }
  // A server that cannot save says so after `joined`, without a probe. But this may also be an answer.
  if (const auto* const beat = std::get_if<pulse>(&*found); beat != nullptr && !beat->saves)
    on.pass(just_joined, data);
  on.pass_pulse(data);
} catch (const decode_error& error) {
  abandon(from, fmt::format("its message cannot be read: {}", error.what()));
}

void connection_pool::on_close(socket which, const std::string& why) {
  const auto gone = all_.extract(which);
  if (gone.empty()) return;
  for (const auto& [channel, each] : gone.mapped().members) {
    each->on_ = nullptr;
    each->post([why](client& to, instant now) { to.on_close(why, now); });
  }
}

void connection_pool::member::dial(const std::string& server) {
  assert(on_ == nullptr && events_.empty() && "a client has one connection at a time");
  on_ = &pool_.connection_to(server, group_);
  channel_ = ++on_->last_channel;
  on_->members[channel_] = this;
  on_->waiting.insert(channel_);
  on_->let_join();
}

void connection_pool::member::send(std::span<const std::byte> data) {
  if (on_ == nullptr) return;  // the client has yet to learn of the end
  message next = decode(data).value();
  if (std::uint32_t* const channel = channel_in(next)) {
    *channel = channel_;
  } else {
    on_->probing.push_back(channel_);
  }
  pool_.host_.send(on_->id, encode(next));
}

void connection_pool::member::hang_up() {
  events_.clear();
  connection* const was = std::exchange(on_, nullptr);
  if (was == nullptr) return;
  was->members.erase(channel_);
  if (was->members.empty()) return pool_.abandon(was->id, {});
  if (was->waiting.erase(channel_) == 0)
    pool_.host_.send(was->id, encode(end_of(channel_, reason::done, {})));
  // A server ignores a probe if it has closed all channels. An answer that comes too early does less harm
  // than one that never comes.
  std::erase(was->probing, channel_);
  was->joining.erase(channel_);
  was->let_join();
}

void connection_pool::member::on_silence() {
  if (on_ != nullptr) pool_.abandon(on_->id, "it does not answer");
}

bool connection_pool::member::deliver(client& to, instant now) {
  if (events_.empty()) return false;
  const event next = std::move(events_.front());
  events_.pop_front();
  return next(to, now), true;
}

}  // namespace hearsay::spaces
