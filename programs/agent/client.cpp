// SPDX-License-Identifier: BSL-1.0
#include "client.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <stdexcept>

#include "backup_commands.hpp"
#include "output.hpp"
#include "status_text.hpp"

namespace program {
namespace {

std::string missing(const request& wanted) {
  if (wanted.command == operation::revoke) return fmt::format("no node is called {}", wanted.name);
  if (wanted.command == operation::remove || wanted.command == operation::has)
    return fmt::format("the set {} has no element '{}'", wanted.name, *wanted.key);
  if (wanted.key && wanted.key->starts_with('/'))
    return fmt::format("{} has nothing under the key or at the path '{}'", wanted.name, *wanted.key);
  if (wanted.key) return fmt::format("the map {} has no key '{}'", wanted.name, *wanted.key);
  return fmt::format("there is no {}; incr, add and put create one", wanted.name);
}

void print(const request& wanted, const reply& answer, bool json) {
  switch (wanted.command) {
    case operation::members:
      return print_members(answer.members, json);
    case operation::names:
      return print_names(answer.names, json);
    case operation::tags:
      return print_tags(answer.tags, json);
    case operation::keys:
      return print_keys(answer.keys, json);
    case operation::invite:
      return print_invitation(answer.text, json);
    case operation::stream_export:
    case operation::stream_import:
    case operation::restore:
    case operation::preview:
      return print_backup(wanted, answer, json);
    case operation::status:
      return print_status(answer.text, wanted.all, json);
    case operation::forget:
      return print_done(json);
    case operation::revoke:
      if (!answer.text.empty()) print_warning(answer.text, json);
      return print_written(wanted, answer, json);
    case operation::rotate:
      return print_rotated(json);
    case operation::leave:
      return print_left(json);
    case operation::has:
      return print_has(json);
    case operation::get:
      return print_objects(wanted, answer.found, json);
    default:
      return print_written(wanted, answer, json);
  }
}

// An object that cannot be shown now has not lost its content.
void keep_missing(objects& now, const objects& before) {
  if (!now.counter) now.counter = before.counter;
  if (!now.set) now.set = before.set;
  if (!now.map) now.map = before.map;
  if (!now.counters) now.counters = before.counters;
  if (!now.text) now.text = before.text;
  if (!now.expiring_map) now.expiring_map = before.expiring_map;
  if (!now.document) now.document = before.document;
  if (!now.tree) now.tree = before.tree;
}

}  // namespace

reply client::receive() {
  const auto bytes = agent_->receive(reply_limits.frame_bytes);
  if (!bytes) throw no_agent("the agent has closed the connection");
  return decode_message<reply>(*bytes, reply_limits);
}

void client::send(const request& wanted) {
  if (is_for_backups(wanted.command)) {
    receive_all();
    if (replies_.size() == sent_.size()) replies_.push_back(run_backup_command(options_, wanted));
    sent_.push_back(wanted);
    return;
  }
  if (!agent_) agent_ = channel::connect(options_.ipc, options_.timeout);
  request timed = wanted;
  if (wanted.wait ==
      copies::majority) {  // the agent gives up a moment earlier, so that its answer still arrives
    const auto margin = std::min(options_.timeout / 10, std::chrono::milliseconds(500));
    timed.tags[request::wait_tag] = std::to_string((options_.timeout - margin).count());
  }
  const auto bytes = hearsay::wire::encode(timed, request_limits);
  agent_->send(bytes);  // if the agent has closed, a reply may still be there
  for (std::size_t at = 0; at < wanted.json.size(); at += file_piece) {
    const auto piece =
        std::as_bytes(std::span(wanted.json).subspan(at, std::min(file_piece, wanted.json.size() - at)));
    agent_->send(hearsay::bytes(piece.begin(), piece.end()));
  }
  sent_.push_back(wanted);
  sent_bytes_ += bytes.size() + wanted.json.size();
}

void client::receive_all() {
  try {
    while (replies_.size() < sent_.size()) replies_.push_back(receive());
  } catch (const std::exception&) {  // `finish` will throw it again
  }
  sent_bytes_ = 0;
}

void client::finish() {
  const request wanted = std::move(sent_.front());
  sent_.pop_front();
  if (replies_.empty()) replies_.push_back(receive());
  reply answer = std::move(replies_.front());
  replies_.pop_front();
  if (answer.result == result::done && wanted.command == operation::watch) {
    agent_->set_timeout(std::chrono::milliseconds(0));
    reply before;
    for (; answer.result == result::done; answer = receive()) {
      if (!answer.text.empty()) keep_missing(answer.found, before.found);
      print_changes(wanted.name, before.found, answer.found, options_.json);
      if (!answer.text.empty() && answer.text != before.text)
        print_error(answer.text, exit_refused, options_.json);
      before = std::move(answer);
    }
  }
  switch (answer.result) {
    case result::missing:
      throw command_failed(answer.text.empty() ? missing(wanted) : answer.text, exit_refused);
    case result::late:
      throw command_failed(answer.text.empty()
                               ? "the agent left, but not enough members have its last updates, or its log "
                                 "names a loss. Keep its data folder"
                               : answer.text,
                           exit_timeout);
    case result::refused:
      throw command_failed(answer.text, exit_refused);
    case result::done:
      if (wanted.command != operation::get || answer.text.empty())
        return print(wanted, answer, options_.json);
      if (answer.found != objects{}) print(wanted, answer, options_.json);
      throw command_failed(answer.text, exit_refused);
  }
}

}  // namespace program
