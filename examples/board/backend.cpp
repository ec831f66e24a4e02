// SPDX-License-Identifier: BSL-1.0
#include "backend.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <any>
#include <optional>
#include <stdexcept>
#include <utility>

#include <hearsay/wire.hpp>

#include "show.hpp"

namespace board {
namespace {

using nlohmann::json;
using clock = std::chrono::steady_clock;

const std::vector<std::string> usual_columns = {"To do", "Doing", "Done"};

std::string dump(const json& made) { return made.dump(-1, ' ', false, json::error_handler_t::replace); }

}  // namespace

backend::backend(backend_options options)
    : options_(std::move(options)),
      node_(options_.node),
      board_(node_.open<state>("board")),
      pages_(node_, {.name = options_.name, .save = !options_.node.data_dir.empty()}) {
  pages_.share("notes", notes_);
  pages_.share("deleted", deleted_);
  pages_.share("board", about_);
  pages_.share_on_demand([this](const std::string& name) { return open_text(name); });
  pages_.on_request([this](web::page& by, const json& asked) { return answer(by, asked); });
  pages_.on_step([this](web::page& by, const std::string& text) { history_of(by).remember({.text = text}); });
  pages_.on_people([this] {
    const std::lock_guard lock(mutex_);
    members_ = true;
    wake_.notify_one();
  });
  board_changes_ = board_.on_change([this](const state& changes) { on_remote_change(changes); });
  board_.update([&](state& all, hearsay::replica& me) {
    if (all->columns.empty()) begin(all, me, options_.name, options_.columns);
  });
  // The pages return when this node has received the board from a peer, since it may not have saved it.
  if (!options_.node.seeds.empty()) node_.catch_up(std::chrono::seconds(3));
  about_->set("columns", board_.read(columns_json));
  publish_notes({}, true);
  publisher_ = std::thread([this] { publish(); });
}

backend::~backend() { close(); }

void backend::close() {
  {
    const std::lock_guard lock(mutex_);
    if (std::exchange(ending_, true)) return;
    wake_.notify_one();
  }
  publisher_.join();
  if (node_.online()) node_.leave();
  node_.stop();
}

history& backend::history_of(web::page& by) const {
  if (!by.own.has_value()) by.own = history(options_.most.undo);
  return std::any_cast<history&>(by.own);
}

json backend::answer(web::page& by, const json& asked) {
  const auto wanted = read_request(asked, options_.most);
  auto& past = history_of(by);
  const auto& name = by.who.name;
  record_id id = 0;
  const auto act = [&](const auto& what) {
    outcome result;
    board_.update(
        [&](state& all, hearsay::replica& me) { result = apply(all, me, name, what, options_.most); });
    id = result.id;
    on_local_change(id, by.who.key);
    return result.undo;
  };
  const auto revert = [&](bool redo) {
    return [&, redo](const undo_step& step) -> std::optional<undo_step> {
      // Keys in an open note change nothing out of sight.
      const std::string within = asked.value("within", "");
      if (!within.empty() && !step.text.ends_with(' ' + within))
        throw refused(409,
                      "Your next step is not in the text of this note. The arrows above the board reach it.");
      if (step.text.empty()) return act(step);
      pages_.revert(by, step.text, redo);
      return step;
    };
  };
  by.pause();
  switch (wanted.what) {
    case request::kind::act:
      if (auto step = act(wanted.wanted)) past.remember(std::move(*step));
      break;
    case request::kind::undo:
      past.undo(revert(false));
      break;
    case request::kind::redo:
      past.redo(revert(true));
      break;
    case request::kind::history:  // the answer has it
      break;
    case request::kind::online:
      try {
        node_.set_online(wanted.online);
      } catch (const std::runtime_error& error) {
        throw refused(503, error.what());
      }
      break;
    case request::kind::begin:
      board_.update([&](state& all, hearsay::replica& me) { begin(all, me, name, usual_columns); });
      on_local_change(0, by.who.key);
      break;
  }
  json made{{"undo", past.undoable()}, {"redo", past.redoable()}};
  if (id != 0) made["id"] = id_text(id);
  if (wanted.what == request::kind::begin) made["columns"] = board_.read(columns_json);
  return made;
}

std::shared_ptr<web::object> backend::open_text(const std::string& name) {
  const auto space = name.find(' ');
  const auto kind = name.substr(0, space);
  if (space == name.npos || (kind != "title" && kind != "text")) return nullptr;
  const auto id = id_from(std::string_view(name).substr(space + 1));
  const auto which = kind == "title" ? &board_fields::titles : &board_fields::bodies;
  return std::make_shared<web::open_text>(web::text_access{
      [this, id, which](const auto& look) {
        look(board_.read([&](const state& all) { return ((*all).*which).copy(id); }));
      },
      [this, id, which](const web::person& by, const auto& change) {
        board_.update([&](state& all, hearsay::replica& me) { edit(all, me, by.name, which, id, change); });
        on_local_change(id, by.key);
      },
      kind == "title" ? options_.most.title : options_.most.text});
}

void backend::on_local_change(record_id id, std::uint64_t from) {
  pages_.refresh("title " + id_text(id));
  pages_.refresh("text " + id_text(id));
  const std::lock_guard lock(mutex_);
  if (id != 0) changed_[id] = from;
  columns_ = true;
  wake_.notify_one();
}

void backend::on_remote_change(const state& changes) {
  for (const auto& [id, text] : changes->titles) pages_.refresh("title " + id_text(id));
  for (const auto& [id, text] : changes->bodies) pages_.refresh("text " + id_text(id));
  const std::lock_guard lock(mutex_);
  for (const auto& [id, one] : changes->notes) changed_[id] = 0;
  for (const auto& [id, tags] : changes->tags) changed_[id] = 0;
  for (const auto& [id, votes] : changes->votes) changed_[id] = 0;
  columns_ = columns_ || !changes->columns.is_bottom();
  all_ = true;
  wake_.notify_one();
}

void backend::publish() {
  constexpr auto look = std::chrono::milliseconds(250);  // the state of members changes without an event
  constexpr auto sweep = std::chrono::minutes(1);
  // Changes from other nodes do not name every note that they affect, for example if a tag is removed by a
  // delta of its own. So all notes are compared after such changes, at most once in this interval.
  constexpr auto look_at_all = std::chrono::seconds(1);
  auto next_look = clock::now();
  auto next_all = next_look;
  auto next_sweep = next_look + sweep;
  for (;;) {
    std::unique_lock lock(mutex_);
    wake_.wait_until(lock, next_look, [&] { return ending_ || !changed_.empty() || columns_ || members_; });
    if (ending_) return;
    const auto now = clock::now();
    auto changed = std::exchange(changed_, {});
    const bool all = all_ && now >= next_all;
    if (all) all_ = false;
    const bool columns = std::exchange(columns_, false) || all;
    const bool members = std::exchange(members_, false) || now >= next_look;
    lock.unlock();
    if (all) next_all = now + look_at_all;
    if (columns) about_->set("columns", board_.read(columns_json));
    if (all || !changed.empty()) publish_notes(std::move(changed), all);
    if (members) {
      publish_members();
      next_look = now + look;
    }
    if (now >= next_sweep) {
      purge();
      next_sweep = now + sweep;
    }
  }
}

void backend::publish_notes(std::map<record_id, std::uint64_t> changed, bool all) {
  struct shown {
    json note, deleted;
  };
  std::map<record_id, shown> made;
  board_.read([&](const state& now) {
    const auto add = [&](record_id id) {
      if (!made.contains(id)) made[id] = {note_json(now, id), deleted_json(now, id)};
    };
    for (const auto& [id, from] : changed) add(id);
    if (all) {
      for (const auto& [id, one] : now->notes) add(id);
    }
    return 0;
  });
  for (auto& [id, one] : made) {
    if (const auto from = changed.find(id); from != changed.end()) from_[id] = from->second;
    if (!one.note.is_null()) one.note["from"] = fmt::format("{:x}", from_[id]);
    notes_->set(id_text(id), std::move(one.note));
    deleted_->set(id_text(id), std::move(one.deleted));
  }
  if (!all) return;
  std::erase_if(from_, [&](const auto& each) { return !made.contains(each.first); });
  const auto known = [&](const std::string& id) { return made.contains(id_from(id)); };
  notes_->retain(known);
  deleted_->retain(known);
}

void backend::publish_members() {
  const auto people = pages_.people();
  const auto behind = node_.unacknowledged();
  const bool online = node_.online();
  auto list = json::array();
  for (const auto& [id, member] : node_.members()) {
    if (!online && id != node_.id()) continue;
    auto here = json::array();
    if (const auto found = people.find(id); found != people.end()) {
      for (const auto& each : found->second) {
        here.push_back({{"key", fmt::format("{:x}", each.key)}, {"name", each.name}, {"place", each.place}});
      }
    }
    const auto named = member.profile.tags.find("name");
    const auto lacks = behind.find(id);
    list.push_back({{"id", fmt::format("{}", id)},
                    {"name", named == member.profile.tags.end() ? member.profile.endpoint : named->second},
                    {"endpoint", member.profile.endpoint},
                    {"self", id == node_.id()},
                    {"state", to_string(member.status)},
                    {"behind", lacks == behind.end() ? 0 : lacks->second},
                    {"people", here}});
  }
  about_->set("members", std::move(list));
  about_->set("online", online);
}

void backend::purge() {
  const auto keep = static_cast<std::uint64_t>(std::chrono::milliseconds(options_.keep_removed).count());
  const auto now = hearsay::system_milliseconds();
  board_.update([&](state& all, hearsay::replica& me) { board::purge(all, me, now - std::min(now, keep)); });
}

std::string backend::encoded() const {
  const auto bytes = board_.read([](const state& all) { return hearsay::wire::encode(all); });
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

std::string backend::text() const { return dump(board_.read(board_json)); }

std::string backend::stats() const {
  const auto seen = node_.stats();
  const auto notes = board_.read([](const state& all) { return all->notes.size(); });
  return json{{"notes", notes},
              {"board_bytes", encoded().size()},
              {"batches", seen.gossip.flushed},
              {"batch_bytes", seen.gossip.flushed_bytes},
              {"payload_sent", seen.gossip.payload_out},
              {"payload_received", seen.gossip.payload_in},
              {"sent", seen.transport.bytes_sent},
              {"received", seen.transport.bytes_received},
              {"log_bytes", seen.log_bytes}}
      .dump();
}

}  // namespace board
