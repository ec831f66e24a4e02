// SPDX-License-Identifier: BSL-1.0
#include "open_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include <hearsay/wire.hpp>

#include "page.hpp"

namespace web {
namespace {

using hearsay::text_edit;
using hearsay::text_unit;

// Limits of the steps that are kept. A page that has seen less receives the whole text.
constexpr std::size_t most_entries = 2000, most_bytes = std::size_t{1} << 20;
// Pages receive all marks with each change of their text.
constexpr std::size_t most_mark_bytes = std::size_t{256} << 10;

std::size_t characters(const std::string& text) {
  return static_cast<std::size_t>(std::ranges::count_if(text, [](char c) { return (c & 0xC0) != 0x80; }));
}
std::size_t length(const std::string& text) {  // in units of UTF-16
  return characters(text) +
         static_cast<std::size_t>(std::ranges::count_if(text, [](char c) { return (c & 0xF8) == 0xF0; }));
}

std::vector<text_edit> read_changes(const json& given) {
  std::vector<text_edit> changes;
  std::size_t end = 0;
  for (const auto& each : given) {
    text_edit one{each.at(0), each.at(1), each.at(2)};
    if (one.position < end || one.position + one.removed < one.position ||
        (one.removed != 0 && !one.inserted.empty()))
      throw refused(400, "Each change has to insert or to remove, in the order of the text.");
    end = one.position + one.removed;
    changes.push_back(std::move(one));
  }
  return changes;
}

}  // namespace

std::vector<text_edit> transformed(const std::vector<text_edit>& changes, const text_edit& step) {
  const auto inserted = length(step.inserted);
  // The new position of what is after the place of the step.
  const auto moved = [&](std::size_t at) {
    const auto behind = at - step.position;
    return step.position + inserted + (behind > step.removed ? behind - step.removed : 0);
  };
  std::vector<text_edit> all;
  for (const auto& each : changes) {
    const auto end = each.position + each.removed;
    if (each.removed == 0) {
      all.push_back({each.position > step.position ? moved(each.position) : each.position, 0, each.inserted});
      continue;
    }
    if (each.position < step.position)
      all.push_back({each.position, std::min(end, step.position) - each.position, ""});
    if (end > step.position) {
      const auto from = moved(std::max(each.position, step.position));
      if (const auto count = moved(end) - from; count != 0) all.push_back({from, count, ""});
    }
  }
  return all;
}

open_text::open_text(text_access of) : of_(std::move(of)) { refresh(); }

void open_text::refresh() {
  of_.read([&](const hearsay::text& live) {
    const std::lock_guard lock(mutex_);
    catch_up(live);
  });
  announce();
}

void open_text::catch_up(const hearsay::text& live) {
  if (of_.read_marks) {
    of_.read_marks([&](const hearsay::marks& now) {
      if (marks_.fingerprint() != now.fingerprint()) marks_ = now, count();
    });
  }
  if (seen_.fingerprint() == live.fingerprint()) return;
  if (auto steps = seen_.apply(live, text_unit::utf16); !steps.empty()) add("", std::move(steps));
  if (seen_.fingerprint() == live.fingerprint()) return;
  // The object was erased, and no merge leads to what it is now. Pages need the whole text.
  seen_ = live;
  runs_.update(seen_);
  entries_.clear();
  bytes_ = 0;
  forgotten_ = count();
}

void open_text::add(std::string request, std::vector<text_edit> steps) {
  const auto size = [](const entry& one) {
    std::size_t sum = 128 * one.runs[2].size();
    for (const auto& each : one.steps) sum += sizeof each + each.inserted.size();
    return sum;
  };
  entries_.push_back({count(), std::move(request), std::move(steps), runs_.update(seen_)});
  bytes_ += size(entries_.back());
  for (; entries_.size() > most_entries || bytes_ > most_bytes; entries_.pop_front()) {
    bytes_ -= size(entries_.front());
    forgotten_ = entries_.front().version;
  }
}

std::vector<text_edit> open_text::up_to_date(std::vector<text_edit> changes, std::uint64_t seen) const {
  if (!remembers(seen)) throw refused(409, "This page has missed too many changes. Load it again.");
  for (auto next = after(seen); next != entries_.end(); ++next) {
    for (const auto& step : next->steps) changes = transformed(changes, step);
  }
  return changes;
}

std::size_t open_text::in_characters(std::size_t position) const {
  return seen_.convert(position, text_unit::utf16, text_unit::characters);
}

std::size_t open_text::in_units(std::size_t position) const {
  return seen_.convert(position, text_unit::characters, text_unit::utf16);
}

json open_text::ask(page& by, const json& request) {
  const std::string what = request.at("do"), name = request.at("object");
  if (what == "undo" || what == "redo") return revert(by, request);
  if (what != "leave") {
    by.who.text = name;
  } else if (by.who.text == name) {
    by.who.text.clear();
  }
  if (what == "edit") return change(by, request);
  if (what == "mark") return mark(by, request);
  if (what == "select") {
    select(by, request);
  } else if (what == "leave") {
    by.pause();
  } else {
    throw refused(400, "A text knows edit, mark, undo, redo, select and leave.");
  }
  return json::object();
}

json open_text::change(page& by, const json& request) {
  auto& mine = by.history_of(by.who.text);
  const auto given = read_changes(request.at("changes"));
  // A page names its writer, and how many characters that has written. A hash keeps it from naming a node.
  const std::string name = request.value("writer", "");
  hearsay::replica writer(hearsay::replica_id{hearsay::wire::hash(hearsay::wire::encode(name)) | 1});
  const auto written = request.value("written", std::uint64_t{0});
  std::uint64_t made_at = 0;
  of_.update(by.who, [&](hearsay::text& live, hearsay::replica& of_node) {
    hearsay::replica& me = name.empty() ? of_node : writer;
    const std::lock_guard lock(mutex_);
    catch_up(live);
    const std::string id = request.at("id");
    if (const auto known = std::ranges::find(entries_, id, &entry::request); known != entries_.end()) {
      made_at = known->version;
      return;  // a page has sent it again after a reload
    }
    if (const std::uint64_t has = live.context().max(writer.id()); has != written) {
      if (has < written) throw refused(409, "This node lacks earlier edits of this page.");
      made_at = version();  // before a restart, or long ago
      return;
    }
    const auto changes = up_to_date(given, request.at("at"));
    std::vector<std::pair<std::size_t, std::size_t>> places;  // in characters
    std::size_t size = live.size(), before = 0, after = 0, cursor = 0;
    for (const auto& each : changes) {
      const auto from = in_characters(each.position), to = in_characters(each.position + each.removed);
      places.emplace_back(from, to - from);
      size = size - (to - from) + characters(each.inserted);
      cursor = each.position + after - before + length(each.inserted);
      before += each.removed;
      after += length(each.inserted);
    }
    // A page keeps the limit itself. What it has accepted stays, also if others have filled the text
    // meanwhile.
    if (size > (name.empty() ? 1 : 4) * of_.most && size > live.size())
      throw refused(413, fmt::format("The text is full. It can have {} characters.", of_.most));
    if (!changes.empty()) by.type(by.who.text);
    hearsay::text delta;
    std::vector<text_edit> steps;
    for (auto i = changes.size(); i-- != 0;) {  // the last one first, so that the positions are still right
      delta.merge(mine.replace(live, me, places[i].first, places[i].second, changes[i].inserted));
      steps.push_back(changes[i]);
    }
    seen_.merge(delta);
    add(id, std::move(steps));
    made_at = version();
    by.who.from = by.who.to = seen_.anchor(in_characters(cursor));
  });
  announce();
  return {{"seen", made_at}, {"writer", fmt::format("{}", writer.id())}};
}

json open_text::mark(page& by, const json& request) {
  if (!of_.update_marks) throw refused(400, "This text has no marks. Share it as a web::document.");
  const auto from = exactly<std::uint32_t>(request.at("from")), to = exactly<std::uint32_t>(request.at("to"));
  const bool adds = !request.at("value").is_null();
  hearsay::marked_span span{
      .name = request.at("name"), .value = adds ? request.at("value") : "", .grows = request.at("grows")};
  const bool joins = request.value("joins", false);
  if (!joins) by.pause();
  of_.update_marks([&](hearsay::marks& marks, const hearsay::text& live, hearsay::replica& me) {
    const std::lock_guard lock(mutex_);
    catch_up(live);
    const auto left =
        up_to_date({{from, to - std::min(from, to), ""}}, request.at("at"));  // of its characters
    if (left.empty() || from >= to) {
      if (joins || span.value.empty()) return;
      throw refused(410, "The marked words were deleted meanwhile. Select others.");
    }
    span.position = in_characters(left.front().position);
    span.count = in_characters(left.back().position + left.back().removed) - span.position;
    if (adds && dumped(spans()).size() + span.name.size() + span.value.size() > most_mark_bytes)
      throw refused(413, fmt::format("The marks of a text can have {} KiB in all. Remove some.",
                                     most_mark_bytes >> 10));
    hearsay::text_history& mine = by.history_of(by.who.text);
    if (!joins) mine.end_step();
    adds ? mine.mark(marks, me, live, span)
         : mine.unmark(marks, me, live, span.position, span.count, span.name);
  });
  refresh();
  return {{"seen", version()}};
}

json open_text::revert(page& by, const json& request) {
  auto& mine = by.history_of(request.at("object"));
  by.pause();
  const bool redo = request.at("do") == "redo";
  if (of_.update_marks) {
    of_.update_marks([&](hearsay::marks& marks, const hearsay::text&, hearsay::replica& me) {
      redo ? mine.redo(marks, me) : mine.undo(marks, me);
    });
  }
  of_.update(by.who, [&](hearsay::text& live, hearsay::replica& me) {
    const std::lock_guard lock(mutex_);
    catch_up(live);
    auto steps = seen_.apply(redo ? mine.redo(live, me) : mine.undo(live, me), text_unit::utf16);
    if (steps.empty()) return;
    std::size_t end = 0;  // of all that has changed
    for (const auto& each : steps)
      end = std::max(end, each.position + each.removed) - each.removed + length(each.inserted);
    by.who.from = by.who.to = seen_.anchor(in_characters(end));
    add(request.at("id"), std::move(steps));
  });
  announce();
  return json::object();
}

void open_text::select(page& by, const json& request) {
  const std::lock_guard lock(mutex_);
  const auto place = [&](const char* which) {
    const auto at = up_to_date({{request.at(which), 0, ""}}, request.at("at")).front().position;
    return in_characters(at);
  };
  const auto from = place("from"), to = place("to");
  by.who.from = seen_.anchor(from, from == to ? hearsay::text_side::left : hearsay::text_side::right);
  by.who.to = seen_.anchor(to);
}

void open_text::show(const std::vector<person>& people) {
  {
    const std::lock_guard lock(mutex_);
    decltype(people_) now;
    bool changed = people.size() != people_.size();
    for (const auto& each : people) {
      const auto found = people_.find(each.key);
      changed = changed || found == people_.end() || found->second.first != each;
      now[each.key] = {each, found == people_.end() ? person() : found->second.second};
    }
    if (!changed) return;
    people_ = std::move(now);
    count();
  }
  announce();
}

json open_text::cursors() {
  auto all = json::array();
  for (auto& [key, one] : people_) {
    auto& [wanted, shown] = one;
    if (seen_.position(wanted.from) && seen_.position(wanted.to)) shown = wanted;
    const auto from = seen_.position(shown.from), to = seen_.position(shown.to);
    if (shown.key == 0 || !from || !to) continue;
    all.push_back({{"key", fmt::format("{:x}", key)},
                   {"name", wanted.name},
                   {"from", in_units(*from)},
                   {"to", in_units(std::max(*from, *to))}});
  }
  return all;
}

json open_text::spans() const {
  auto all = json::array();
  for (const auto& each : marks_.spans(seen_))
    all.push_back(
        {in_units(each.position), in_units(each.position + each.count), each.name, each.value, each.grows});
  return all;
}

json open_text::since(std::uint64_t& seen) {
  const std::lock_guard lock(mutex_);
  if (seen == version()) return nullptr;
  json news{{"people", cursors()}, {"most", of_.most}, {"size", in_units(seen_.size())}};
  if (of_.read_marks) news["marks"] = spans();
  if (!remembers(seen)) {
    news["text"] = seen_.str();
    news["runs"] = runs_.all();
    news["known"] = text_runs::known_to(seen_);
  } else {
    auto& all = news["steps"] = json::array();
    for (auto next = after(seen); next != entries_.end(); ++next) {
      auto made = json::array();
      for (const auto& each : next->steps) made.push_back({each.position, each.removed, each.inserted});
      all.push_back({next->version, next->request, std::move(made), next->runs});
    }
  }
  seen = version();
  return news;
}

}  // namespace web
