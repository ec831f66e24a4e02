// SPDX-License-Identifier: BSL-1.0
#include "pages.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <random>
#include <stdexcept>
#include <utility>

#include <hearsay/node/detail/internal_sync.hpp>

namespace web {
namespace {

using clock = std::chrono::steady_clock;

constexpr std::size_t most_levels = 300;    // of a request, since copying JSON takes stack for each level
constexpr std::size_t most_published = 64;  // people; more do not fit into a presence anyway

std::uint64_t random_key() {
  std::random_device entropy;
  return std::uint64_t{entropy()} << 32 | entropy();
}

// A page of an earlier version names no kind.
address address_of(const std::string& name, const json& kind) {
  return {name, kind.is_string() ? hearsay::kind_named(kind.get<std::string>()) : std::nullopt};
}

}  // namespace

pages::pages(hearsay::node& node, pages_options most)
    : node_(node),
      most_(most),
      run_(random_key()),
      presence_(node.presence<std::vector<person>>("pages")),
      objects_(node, {.made = most.made, .documents = most.documents, .text = most.text}) {
  subscriptions_.push_back(presence_.on_change([this] { publish_people(); }));
}

pages::~pages() {
  subscriptions_.clear();
  for (const auto& [number, each] : streams_) {
    for (const auto& [name, one] : each.objects) one.what->detach(*each.rings);
  }
}

void pages::share(const std::string& name, hearsay::shared<hearsay::text> text) {
  share(name, for_pages(std::move(text), most_.text));
}
void pages::share(const std::string& name, hearsay::shared<document> text_with_marks) {
  share(name, hearsay::any_object(std::move(text_with_marks)));
}
void pages::share(const std::string& name, hearsay::shared<hearsay::pn_counter> counter) {
  share(name, hearsay::any_object(std::move(counter)));
}
void pages::share(const std::string& name, hearsay::shared<hearsay::common::map> map) {
  share(name, hearsay::any_object(std::move(map)));
}
void pages::share(const std::string& name, hearsay::any_object shared) {
  const address at{name, shared.type()};
  objects_.share(at, for_pages(std::move(shared), most_.text));
}
void pages::share(const std::string& name, std::shared_ptr<object> shared) {
  objects_.share({name}, std::move(shared));
}
void pages::share_on_demand(std::function<std::shared_ptr<object>(const std::string&)> make) {
  objects_.on_demand(std::move(make));
}

void pages::on_people(std::function<void()> listen) {
  const std::lock_guard lock(mutex_);
  people_changed_ = std::move(listen);
}

void pages::refresh(const std::string& name) {
  if (const auto found = objects_.made(name)) found->refresh();
}

json pages::revert(page& by, const std::string& text, bool redo) {
  return objects_.find(objects_.resolve({text, hearsay::kind::text}))
      ->ask(by, {{"do", redo ? "redo" : "undo"}, {"object", text}, {"id", ""}});
}

std::shared_ptr<page> pages::page_at(const std::string& id) {
  if (id.empty() || id.size() > 32) throw refused(400, "The id of a page has 1 to 32 bytes.");
  const std::lock_guard lock(mutex_);
  auto found = pages_.find(id);
  if (found == pages_.end()) {
    if (pages_.size() >= most_.pages) {
      const auto oldest = std::ranges::min_element(pages_, {}, [](const auto& each) {
        return std::pair(each.second->streams_ != 0, each.second->used_);
      });
      if (oldest->second->streams_ != 0)
        throw postponed(503, "Too many pages are open at this node; close one.");
      pages_.erase(oldest);
    }
    found = pages_.emplace(id, std::make_shared<page>()).first;
    auto& fresh = *found->second;
    fresh.who.key = random_key();
    fresh.who.name = most_.name;
    fresh.shown_ = fresh.who;
    fresh.on_step_ = step_;
  }
  found->second->used_ = clock::now();
  return found->second;
}

json pages::ask(std::string_view body, const credentials& by) {
  const auto request = json::parse(body, nullptr, false);
  if (!request.is_object()) throw refused(400, "The request has to be a JSON object.");
  if (!hearsay::detail::nests_within(request, most_levels))
    throw refused(413, fmt::format("A request can have {} levels.", most_levels));
  json made;
  try {
    made = answer_once(request, by);
  } catch (const json::exception& error) {
    throw refused(400, fmt::format("The request is not complete: {}", error.what()));
  } catch (const std::length_error& error) {
    throw refused(413, error.what());
  } catch (const std::invalid_argument& error) {
    throw refused(400, error.what());
  } catch (const std::out_of_range& error) {
    throw refused(400, error.what());
  } catch (const std::overflow_error& error) {
    throw refused(400, error.what());
  }
  // Also for a repeated request, which may have failed here.
  if (most_.save) node_.sync(1, hearsay::gossip::for_ever, hearsay::detail::internal_sync);
  return made;
}

json pages::answer_once(const json& request, const credentials& by) {
  const std::string id = request.at("page"), number = request.at("id");
  const auto sender = page_at(id);
  const std::lock_guard one(sender->asking_);
  if (number == sender->last_request_) return sender->last_answer_;  // the answer was lost on its way
  const bool is_edit =
      request.at("do") == "edit" && request.contains("changes");  // a text knows its edits itself
  if (!is_edit && sender->has_done(number)) return json::object();
  const auto before = sender->who;
  sender->last_answer_ = answer(*sender, request, by);
  sender->last_request_ = number;
  if (!is_edit) sender->note_done(number);
  if (sender->who != before) {
    {
      const std::lock_guard lock(mutex_);
      sender->shown_ = sender->who;
    }
    publish_people();
  }
  return sender->last_answer_;
}

json pages::answer(page& by, const json& request, const credentials& sender) {
  const std::string what = request.at("do");
  if (what == "follow") return follow(request, sender);
  if (what == "here") {
    const std::string name = request.at("name"), place = request.value("place", "");
    if (name.size() > most_.name_bytes || place.size() > most_.name_bytes)
      throw refused(413, fmt::format("A name can have {} bytes.", most_.name_bytes));
    by.who.name = name.empty() ? most_.name : name;
    by.who.place = place;
    return json::object();
  }
  if (request.contains("object")) {
    const address at = objects_.resolve(address_of(request.at("object"), request.value("kind", json())));
    const bool moves_cursor = at.kind == hearsay::kind::text && (what == "select" || what == "leave");
    if (check_) check_({sender, at, !moves_cursor});
    return objects_.find(at)->ask(by, request);
  }
  if (!answer_) throw refused(400, "There is no such request.");
  try {
    return answer_(by, request);
  } catch (const refused&) {
    throw;
  } catch (const std::runtime_error& error) {  // the page must not repeat what the program has done in part
    throw refused(500, error.what());
  }
}

pages::stream pages::copy_of(std::uint64_t number) const {
  const std::lock_guard lock(mutex_);
  const auto found = streams_.find(number);
  return found == streams_.end() ? stream() : found->second;
}

json pages::follow(const json& request, const credentials& by) {
  const std::uint64_t number = request.at("stream");
  const auto& wanted = request.at("objects");
  if (wanted.size() > most_.objects)
    throw refused(413, fmt::format("A page can follow {} objects.", most_.objects));
  auto said = json::object();
  const stream before = copy_of(number);
  // The page has a new stream by now. After a restart, another page can have this number. Or a proxy has
  // sent this request to another node than the one with the stream.
  if (before.page != request.at("page").get<std::string>()) return {{"gone", number}};

  const json kinds = request.value("kinds", json::object());
  std::map<std::string, followed> objects;
  for (const auto& [name, seen] : wanted.items()) {
    try {
      const address at = objects_.resolve(address_of(name, kinds.value(name, json())));
      const auto old = before.objects.find(name);
      if (check_ && (old == before.objects.end() || old->second.at != at)) check_({by, at});
      const auto found = objects_.find(at);
      found->refresh();  // the node may not have reported its last changes yet
      objects[name] = {at, found, seen};
    } catch (const postponed& error) {  // the others are followed
      said["denied"][name] = {{"status", error.status}, {"error", error.what()}};
    } catch (const refused& error) {
      if (!objects_.has_maker()) said["unknown"] = error.what();  // an object on demand may just be gone
    }
  }
  {
    const std::lock_guard lock(mutex_);
    const auto found = streams_.find(number);
    if (found == streams_.end()) return said;
    stream& now = found->second;
    for (auto& [name, each] : objects) {  // the stream may have sent more than the page had received
      const auto old = now.objects.find(name);
      if (old != now.objects.end() && old->second.what == each.what && each.seen != 0)
        each.seen = old->second.seen;
      each.what->attach(*now.rings);
    }
    for (const auto& [name, each] : now.objects) each.what->detach(*now.rings);
    now.objects.swap(objects);
    now.by = by;
  }
  publish_people();
  before.rings->ring();
  return said;
}

bool pages::recheck(std::uint64_t number) {
  if (!check_) return true;
  {
    const std::lock_guard lock(mutex_);
    const auto found = streams_.find(number);
    if (found == streams_.end() || clock::now() - found->second.checked < most_.recheck) return true;
    found->second.checked = clock::now();
  }
  const stream due = copy_of(number);
  try {
    for (const auto& [name, each] : due.objects) check_({due.by, each.at});
  } catch (const std::exception&) {
    return false;
  }
  return true;
}

std::map<hearsay::replica_id, std::vector<person>> pages::people() const {
  auto all = presence_.others();
  const std::lock_guard lock(mutex_);
  auto& here = all[node_.id()];
  for (const auto& [id, each] : pages_) {
    if (each->streams_ != 0) here.push_back(each->shown_);
  }
  return all;
}

// Tells other nodes about the people who have been active last.
void pages::publish_own_people() {
  std::vector<person> here;
  {
    const std::lock_guard lock(mutex_);
    std::vector<const page*> open;
    for (const auto& [id, each] : pages_) {
      if (each->streams_ != 0) open.push_back(each.get());
    }
    std::ranges::sort(open, std::greater(), &page::used_);
    open.resize(std::min(open.size(), most_published));
    here.reserve(open.size());
    for (const page* each : open) here.push_back(each->shown_);
  }
  for (;; here.pop_back()) {
    auto sorted = here;
    std::ranges::sort(sorted);
    if (sorted == published_) return;
    try {
      presence_.set(sorted);
      published_ = std::move(sorted);
      return;
    } catch (const std::length_error&) {
      // more people than fit into gossip::options::presence_bytes; leave out the last one
    }
  }
}

void pages::publish_people() {
  {
    const std::lock_guard one(publishing_);  // so that the last call shows the last state
    publish_own_people();
    std::map<std::string, std::vector<person>> by_text;
    for (const auto& [id, all] : people()) {
      for (const auto& each : all) {
        if (!each.text.empty()) by_text[each.text].push_back(each);
      }
    }
    for (const auto& [name, each] : objects_.all()) {
      if (auto* const text = dynamic_cast<open_text*>(each.get())) text->show(by_text[name]);
    }
  }
  std::function<void()> changed;
  {
    const std::lock_guard lock(mutex_);
    changed = people_changed_;
  }
  if (changed) changed();
}

std::uint64_t pages::open_stream(const std::string& id, std::shared_ptr<bell> rings) {
  const auto by = page_at(id);
  std::uint64_t number = 0;
  {
    const std::lock_guard lock(mutex_);
    ++by->streams_;
    number = ++last_stream_;
    streams_[number] = {.page = id, .rings = std::move(rings), .checked = clock::now()};
  }
  publish_people();
  return number;
}

void pages::close_stream(std::uint64_t number) {
  decltype(streams_)::node_type closed;  // its objects are destroyed without the lock
  {
    const std::lock_guard lock(mutex_);
    closed = streams_.extract(number);
    if (closed.empty()) return;
    for (const auto& [name, each] : closed.mapped().objects) each.what->detach(*closed.mapped().rings);
    const auto& id = closed.mapped().page;
    const auto found = pages_.find(id);
    if (found != pages_.end()) --found->second->streams_;
  }
  publish_people();
}

json pages::hello(std::uint64_t number) {
  const std::lock_guard lock(mutex_);
  const auto key = pages_.at(streams_.at(number).page)->shown_.key;
  return {{"stream", number},
          {"run", fmt::format("{:x}", run_)},
          {"me", fmt::format("{:x}", key)},
          {"name", most_.name}};
}

json pages::news_of(std::uint64_t number) {
  auto news = json::object();
  for (const auto& [name, each] : copy_of(number).objects) {
    auto seen = each.seen;
    auto one = each.what->since(seen);
    if (one.is_null()) continue;
    one["seen"] = seen;
    news[name] = std::move(one);
    const std::lock_guard lock(mutex_);
    if (const auto at = streams_.find(number); at != streams_.end()) {
      const auto now = at->second.objects.find(name);  // unless the page has begun anew with the object
      if (now != at->second.objects.end() && now->second.seen == each.seen) now->second.seen = seen;
    }
  }
  return news;
}

std::optional<std::string> pages::next(std::uint64_t number, clock::time_point until) {
  const auto rings = copy_of(number).rings;
  if (!rings) return {};
  std::uint64_t heard = 0;
  for (rings->wait(heard, clock::now()); !ended_; rings->wait(heard, until)) {
    if (const json news = news_of(number); !news.empty()) return dumped(news);
    if (clock::now() >= until) break;
  }
  return {};
}

void pages::end() {
  ended_ = true;
  const std::lock_guard lock(mutex_);
  for (const auto& [number, each] : streams_) each.rings->ring();
}

}  // namespace web
