// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <stdexcept>
#include <utility>

#include <hearsay/sim/invariants.hpp>

#include "tests/storm/workload.hpp"

namespace storm {
namespace {

void require_whole(bool whole, const json& record) {
  if (!whole) throw hearsay::sim::violation(fmt::format("{} is not a whole record", record.dump()));
}

// Folders are only moved. Files are also erased, and have no children.
class tree_workload final : public workload {
 public:
  tree_workload() : workload(kind::tree) {}

  change write(const turn& at) override {
    change made;
    const json parent = any_folder(at);
    const json content = {{at.draw.one_in(3) ? "folder" : "file", add_mark(made)}};
    at.apply({{"do", "insert"}, {"parent", parent}, {"value", content}});
    return made;
  }
  change edit(const turn& at) override {
    const json all = at.object.value();
    if (all.empty()) return {};
    const json item = at.draw.any_of(all);
    const marks its = marks_in(item["value"]);
    const bool erases = item["value"].contains("file") && at.draw.one_in(2);
    require_whole(!its.empty(), item);
    if (erases) {
      change made{.removes = its};
      at.apply({{"do", "erase"}, {"item", item["id"]}});
      // That also destroys the items whose parent has not arrived. They come last, and have no "parent".
      const bool orphans =
          std::ranges::any_of(all, [](const json& each) { return !each.contains("parent"); });
      if (orphans || !at.draw.one_in(2)) return made;
      made.purges = marks_in(at.object.trash());
      at.apply({{"do", "empty_trash"}});
      return made;
    }
    try {
      at.apply({{"do", "move"}, {"item", item["id"]}, {"parent", any_folder(at)}});
    } catch (const std::invalid_argument&) {
      return {};  // into itself
    }
    return {.revives = marks_from(item, all)};
  }
  void check_whole(const json& value) const override {
    for (const json& item : value) require_whole(item["value"].size() == 1, item);
  }

 private:
  // A move takes the items below it to safety, too.
  static marks marks_from(const json& item, const json& all) {
    marks found = marks_in(item["value"]);
    for (const json& each : all) {
      if (each.value("parent", json()) == item["id"]) found.merge(marks_from(each, all));
    }
    return found;
  }
  static json any_folder(const turn& at) {
    json folders = {"root"};
    for (const json& item : at.object.value()) {
      if (item["value"].contains("folder")) folders.push_back(item["id"]);
    }
    return at.draw.any_of(folders);
  }
};

// Records in a map by id, each with a title, a list, a text and a counter. Merges of these cause repairs.
class records_workload final : public workload {
 public:
  records_workload() : workload(kind::document) {}

  change write(const turn& at) override {
    change made;
    const std::string key = add_mark(made);
    const mark id = first_mark(key);
    const json record = {{"title", add_mark(made, {id, "title"})},
                         {"tags", {add_mark(made, {id})}},
                         {"note", add_mark(made, {id})},
                         {"votes", votes}};
    json kinds = {{"/note", "text"}};
    if (at.draw.one_in(3)) kinds["/votes"] = "counter";
    const json create = {{"do", "set"}, {"path", "/" + key}, {"value", record}, {"as", kinds}};
    last_[at.process] = {at.era, at.object.apply_with_undo(create, at.now), {.removes = made.adds}};
    return made;
  }

  change edit(const turn& at) override {
    if (last_.contains(at.process) && at.draw.one_in(3)) return undo(at);
    const json::object_t all = at.object.value();
    if (all.empty()) return {};
    // Conflicts need a record that somebody else has changed, unknown to this user.
    const auto outdated = std::ranges::find_if(
        all, [this](const auto& each) { return old_titles_.contains(each.second.value("title", "")); });
    auto [key, record] = outdated != all.end() ? *outdated : at.draw.any_of(all);
    const mark id = first_mark(key);
    const marks content = marks_in(json::array({key, record}));
    if (content.size() < 4) return {};  // the note that hides it is still on its way
    old_titles_.insert(record.value("title", ""));
    // The sweep of erased counts can overtake the erase of their record. This user then writes what they see.
    const bool is_swept = record.value("votes", votes) == 0;
    if (at.draw.one_in(2)) {
      auto undo = at.object.apply_with_undo({{"do", "erase"}, {"path", "/" + key}}, at.now);
      if (at.draw.one_in(2)) {
        last_[at.process] = {at.era, undo, {.revives = content}};
        if (is_swept) without_votes_.insert(key);
      }
      return {.removes = content};
    }
    if (is_swept) without_votes_.insert(key);
    change made{.removes = marks_in(record["title"])};
    record["title"] = add_mark(made, {id, "title"});
    made.revives = marks_in(json::array({key, record}));
    made.revives.erase(first_mark(record["title"]));
    at.apply({{"do", at.draw.one_in(2) ? "set" : "assign"}, {"path", "/" + key}, {"value", record}});
    return made;
  }

  void check_whole(const json& value) const override {
    for (const auto& [key, each] : value.items()) {
      const json count = each.value("votes", json());
      require_whole(
          read(each).size() == 3 && (count == votes || (count == 0 && without_votes_.contains(key))), each);
    }
  }

 private:
  static constexpr int votes = 10;
  struct step {
    std::uint64_t era = 0;
    std::function<void(gossip::instant)> undo;
    change effect;
  };

  change undo(const turn& at) {
    const step last = std::move(last_.extract(at.process).mapped());
    if (last.era != at.era) return {};
    last.undo(at.now);
    return last.effect;
  }

  std::set<std::string> old_titles_;
  std::set<std::string> without_votes_;  // the keys of records that users have written so
  std::map<copy, step> last_;            // of each process
};

// Users keep their state as plain JSON, and save all of it: by `set`, by `assign`, or with an old copy.
class saved_state_workload final : public workload {
 public:
  saved_state_workload() : workload(kind::document) {}

  change write(const turn& at) override {
    return save(at, [&](json& state, change& made) {
      json& items = state["items"];
      const std::string name = add_mark(made);
      const json item = {
          {"id", name}, {"title", add_mark(made, {first_mark(name), "title"})}, {"tags", json::array()}};
      items.insert(items.begin() + static_cast<std::ptrdiff_t>(at.draw.below(items.size() + 1)), item);
      if (at.draw.one_in(3))
        state["note"] = fmt::format("{}w{} ", state["note"].get<std::string>(), first_mark(add_mark(made)));
    });
  }

  change edit(const turn& at) override {
    return save(at, [&](json& state, change& made) {
      json& items = state["items"];
      if (items.empty()) return;
      const std::size_t index = at.draw.below(items.size());
      json& item = items[index];
      const mark id = first_mark(item["id"]);
      switch (at.draw.below(4)) {
        case 0:
          made.removes = marks_in(item);
          return items.erase(index);
        case 1:
          made.removes = marks_in(item["title"]);
          item["title"] = add_mark(made, {id, "title"});
          return;
        case 2:
          return item["tags"].push_back(add_mark(made, {id}));
        default:
          return item.swap(items[at.draw.below(items.size())]);
      }
    });
  }

  view read(const json& value) const override {
    view found = workload::read(value);
    found.merge(bits_of(value.value("saves", json(0)), 0));
    // Saving keeps words whole, but not the punctuation around them. So a mark in the note is a word.
    const std::string note = value.value("note", "");
    for (std::size_t at = note.find('w'); at != std::string::npos; at = note.find('w', at + 1))
      found.insert(std::stoull(note.substr(at + 1)));
    return found;
  }
  void check_whole(const json& value) const override {
    for (const json& item : value.value("items", json::array())) require_whole(item.size() == 3, item);
  }

 private:
  change save(const turn& at, const std::function<void(json&, change&)>& edit) {
    at.apply(R"({"do": "set_default", "path": "/items", "value": []})"_json);
    at.apply(R"({"do": "set_default", "path": "/note", "value": "", "as": {"": "text"}})"_json);
    at.apply(R"({"do": "set_default", "path": "/saves", "value": 0, "as": {"": "counter"}})"_json);
    const bool from_old_copy = at.draw.one_in(3);
    const bool sets = !from_old_copy && at.draw.one_in(2);
    json& before = copies_[{at.process, at.era}];
    if (!from_old_copy || before.is_null()) before = at.object.value();
    json after = before;
    change made;
    edit(after, made);
    after["saves"] = after["saves"].get<std::int64_t>() + add_bit(made);
    json operation = {{"do", sets ? "set" : "assign"}, {"path", ""}, {"value", after}};
    if (from_old_copy) operation["before"] = before;
    if (sets) {
      const view all = read(before);
      made.repeats = {all.begin(), all.end()};
    }
    at.apply(operation);
    before = after;
    return made;
  }

  std::map<std::pair<copy, std::uint64_t>, json> copies_;  // what each process has saved last, by era
};

// Lists without ids: a queue of numbers, a table of rows, and columns of cards that begin as a default.
class lists_workload final : public workload {
 public:
  lists_workload() : workload(kind::document) {}

  change write(const turn& at) override {
    change made;
    const std::size_t which = at.draw.below(3);
    if (which == 0) append(at, "/queue", first_mark(add_mark(made)));
    if (which == 1) {
      const std::string name = add_mark(made);
      append(at, "/rows", {name, add_mark(made, {first_mark(name), "cell"}), "end"});
    }
    if (which == 2) add_card(at, made);
    return made;
  }

  change edit(const turn& at) override {
    const std::string key = at.draw.one_in(2) ? "queue" : "rows";
    json list = at.object.value().value(key, json::array());
    if (list.empty()) return {};
    const std::size_t index = at.draw.below(list.size());
    change made;
    if (key == "queue") {
      made.removes = {list[index].get<mark>()};
      list.erase(index);
      // Unless two numbers move, an equally long list changes in place, as a point does.
      if (index + 2 <= list.size() && at.draw.one_in(2)) list.push_back(first_mark(add_mark(made)));
    } else {
      const mark row = first_mark(list[index][0]);
      made.removes = marks_in(list[index][1]);
      list[index][1] = add_mark(made, {row, "cell"});
    }
    at.apply({{"do", "assign"}, {"path", "/" + key}, {"value", list}});
    return made;
  }

  view read(const json& value) const override {
    view found = workload::read(value);
    for (const json& number : value.value("queue", json::array())) found.insert(number.get<mark>());
    return found;
  }
  void check_whole(const json& value) const override {
    for (const json& row : value.value("rows", json::array())) require_whole(row.size() == 3, row);
  }
  void set_defaults(const handle& object, gossip::instant now) const override {
    object.apply(R"({"do": "set_default", "path": "/columns", "value": [{"id": "inbox", "cards": []}]})"_json,
                 now);
  }

 private:
  static void append(const turn& at, const std::string& list, const json& element) {
    at.apply({{"do", "set_default"}, {"path", list}, {"value", json::array()}});
    at.apply({{"do", "insert"}, {"path", list + "/-"}, {"value", element}});
  }

  void add_card(const turn& at, change& made) {
    const json columns = at.object.value().value("columns", json::array());
    if (!columns.empty()) {
      const json& id = columns[0]["id"];
      made.edits_default = id == "inbox";
      const std::string card = add_mark(made, {id == "inbox" ? 0 : first_mark(id)});
      return at.apply({{"do", "insert"}, {"path", "/columns/0/cards/-"}, {"value", card}});
    }
    const bool own = at.draw.one_in(2);
    const json column = {{"id", own ? add_mark(made) : "inbox"}, {"cards", json::array()}};
    at.apply({{"do", own ? "set" : "set_default"}, {"path", "/columns"}, {"value", json::array({column})}});
  }
};

}  // namespace

std::unique_ptr<workload> make_document_workload(std::string_view name) {
  if (name == "tree") return std::make_unique<tree_workload>();
  if (name == "records") return std::make_unique<records_workload>();
  if (name == "saved_state") return std::make_unique<saved_state_workload>();
  if (name == "lists") return std::make_unique<lists_workload>();
  throw std::invalid_argument(fmt::format("there is no workload '{}'", name));
}

}  // namespace storm
