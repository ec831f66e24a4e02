// SPDX-License-Identifier: BSL-1.0
#include "transport/node/file_service.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <variant>

#include "transport/membership/votes.hpp"
#include "transport/node/guarded_engine.hpp"
#include "transport/node/mailbox.hpp"
#include "transport/node/publisher.hpp"
#include "transport/system/system.hpp"

namespace hearsay::transport {
namespace {

// Peers repeat what a full queue drops.
constexpr std::size_t most_requests = 1024;
constexpr std::size_t most_answers = 16;   // of up to 256 KiB each
constexpr std::size_t most_outgoing = 32;  // likewise; the server pauses at this number
constexpr gossip::duration sweep_delay = std::chrono::seconds(1);    // a sweep lists the whole folder
constexpr gossip::duration fetching_time = std::chrono::seconds(1);  // after the last bytes
constexpr gossip::duration listing_pause = std::chrono::milliseconds(100);

}  // namespace

std::vector<replica_id> other_members(const gossip::engine& engine, bool with_non_voters) {
  std::vector<replica_id> others;
  for (const auto& [who, each] : engine.members()) {
    if (who != engine.self().id() &&
        (with_non_voters || membership::has_vote(*engine.known_members().find(who))))
      others.push_back(who);
  }
  return others;
}

file_service::file_service(guarded_engine& guarded, const wire::limits& limits, saver& saving, mailbox& mail,
                           publisher& out, const std::string& data_dir, bool keeps_all)
    : engine_(guarded),
      limits_(limits),
      saver_(saving),
      mail_(mail),
      out_(out),
      folder_(data_dir),
      keeps_all_(keeps_all),
      fetcher_(
          folder_, limits_,
          {.peers = [this] { return sources(); },
           .ask = [this](replica_id to, gossip::next_fragment asked) { send(to, std::move(asked)); },
           .arrived = [this](const file_id& id) { on_arrived(id); },
           .report =
               [this](const std::string& problem) { out_.log().write("files", problem, steady_now()); }}),
      answerer_(
          folder_, limits_,
          {.keeps = [this](const name_hash& of) { return keeps(of); },
           .fetches = [this] { return steady_now() < fetched_at_.load() + fetching_time; },
           .lost = [this](const file_id& id) { check(id.key); },
           .absent = [this](const file_id& id) { on_absent(id); },
           .report =
               [this](const std::string& problem) { out_.log().write("files", problem, steady_now()); }}) {}

std::map<replica_id, file_fetcher::source> file_service::sources() {
  std::map<replica_id, file_fetcher::source> found;
  engine_.run([&](gossip::engine& engine) {
    // The few peers of a node that only dials out may keep no files.
    if (engine.detector() != nullptr && engine.detector()->is_leaf()) {
      for (const replica_id who : other_members(engine, false)) found[who];
    }
    for (const auto& [endpoint, each] : engine.peers().all()) {
      if (each.id != replica_id{} && each.unanswered == 0 && each.takes_fragments != false)
        found[each.id] = {each.shortest_trip, true};
    }
  });
  return found;
}

void file_service::start(gossip::engine& engine) {
  server_ = out_.add_listener({}, [this] { serve(); });
  worker_ = out_.add_listener({}, [this] { work(); });
  engine.on_files(
      [this](replica_id from, gossip::engine::file_message body) { on_message(from, std::move(body)); });
  due_ = instant{0};
}

void file_service::stop() {
  const std::lock_guard lock(mutex_);
  stopped_ = true;
  changed_.notify_all();
}

void file_service::tick(gossip::engine& engine, instant now) {
  device_ = engine.detector() != nullptr && engine.detector()->is_leaf();
  std::unique_lock lock(mutex_);
  if (const std::uint64_t added = engine.objects().additions(); std::exchange(additions_, added) != added) {
    // Programs that create many objects would keep the worker busy with lists of all of them.
    look_at_ = std::min(look_at_, std::max(now, looked_at_ + listing_pause));
    due_ = std::min(due_.load(), look_at_);
  }
  const bool paused = !requests_.empty() && outgoing_.size() >= most_outgoing;
  queue<gossip::engine::file_message> all;
  if (!outgoing_.empty()) all.swap(outgoing_);
  if (due_.load() <= now) due_ = instant::max(), worker_->post();
  lock.unlock();
  if (paused) server_->post();
  for (const auto& [to, body] : all) engine.send(to, body);
}

void file_service::send(replica_id to, gossip::engine::file_message body) {
  {
    const std::lock_guard lock(mutex_);
    if (!stopped_) outgoing_.emplace_back(to, std::move(body));
  }
  mail_.wake();
}

file_service::entry* file_service::find(const file_id& id) {
  const auto found = entries_.find(id.key);
  return found != entries_.end() && found->second.file.hash == id.content ? &found->second : nullptr;
}

void file_service::on_message(replica_id from, gossip::engine::file_message body) {
  const auto id =
      file_id::decode(std::visit([](const auto& each) -> const bytes& { return each.of.id; }, body));
  if (!id) throw decode_error("the id of a file has to have 64 bytes");
  const std::lock_guard lock(mutex_);
  if (auto* const asked = std::get_if<gossip::next_fragment>(&body)) {
    if (requests_.size() < most_requests) requests_.emplace_back(from, std::move(*asked));
    server_->post();
    return;
  }
  auto& answer = std::get<gossip::fragment>(body);
  if (file_holders::is_answer(answer)) {
    if (holders_.take(from, answer, steady_now())) ++progress_;
    mail_.notify();
  } else if (answers_.size() < most_answers) {
    answers_.emplace_back(from, std::move(answer));
    worker_->post();
  }
}

void file_service::serve() {
  for (;;) {
    std::unique_lock lock(mutex_);
    if (stopped_ || outgoing_.size() >= most_outgoing) return;
    if (requests_.empty()) {
      lock.unlock();
      if (answerer_.check_some()) continue;
      return;
    }
    const auto [to, asked] = std::move(requests_.front());
    requests_.pop_front();
    lock.unlock();
    gossip::fragment answer = answerer_.answer(to, asked, device_, steady_now());
    answer.leaving = leaving_ && !answer.states.empty();
    progress_ += answer.data.size();
    send(to, std::move(answer));
  }
}

bool file_service::is_open(const name_hash& of) {
  const std::lock_guard lock(mutex_);
  const auto found = objects_.find(of);
  return found != objects_.end() && found->second.listed;
}

void file_service::open(const std::shared_ptr<detail::node_object<file_names>>& names) {
  const name_hash of = hash_of_name(names->key().name);
  // Under the lock of the object, so that a second caller returns only when the names are known.
  names->read([&](const file_names&) {
    {
      const std::lock_guard lock(mutex_);
      if (!objects_.try_emplace(of, object{names->key().name, names}).second) return;
    }
    names->watch([of, self = weak_from_this()](const news<file_names>& told) {
      if (const auto service = self.lock()) service->on_names(of, told);
    });
    const std::lock_guard lock(mutex_);
    objects_.at(of).listed = true;
  });
}

void file_service::on_names(const name_hash& of, const news<file_names>& told) {
  std::map<file_key, std::optional<file_info>> changed;
  for (const auto& each : told.entries) changed.emplace(file_key{of, hash_of_name(each.key)}, each.value);
  const std::lock_guard lock(mutex_);
  for (auto each = entries_.lower_bound({of, {}});
       told.again && each != entries_.end() && each->first.object == of; ++each)
    changed.try_emplace(each->first);
  for (const auto& [key, file] : changed) {
    if (entry* const same = file ? find({key, file->hash}) : nullptr) {
      same->file = *file;
    } else if (entries_.erase(key) != 0) {
      holders_.forget(key);
      sweep_soon(of);
    }
    if (file) entries_.try_emplace(key, entry{*file});
    if (!file) objects_.at(of).erased.insert(key.name), sweep_soon(of);
    unchecked_.insert(key);
  }
  ++changes_;
  changed_.notify_all();
  worker_->post();
}

void file_service::sweep_soon(const name_hash& of) {
  instant& at = objects_.at(of).sweep_at;
  at = std::min(at, steady_now() + sweep_delay);
}

void file_service::on_arrived(const file_id& id) {
  const std::lock_guard lock(mutex_);
  if (entry* const known = find(id)) known->here = true;
  if (objects_.at(id.key.object).replaced) sweep_soon(id.key.object);
  ++changes_;
  changed_.notify_all();
}

void file_service::on_absent(const file_id& id) {
  const std::lock_guard lock(mutex_);
  entry* const known = find(id);
  if (known == nullptr || !std::exchange(known->here, false)) return;  // the fetcher is at work already
  unchecked_.insert(id.key);
  worker_->post();
}

void file_service::note_put(const file_id& id) {
  const std::lock_guard lock(mutex_);
  if (entry* const known = find(id)) known->here = known->own = true;
  holders_.forget(id.key);  // this put may repeat an earlier one whose copies are damaged by now
}

void file_service::check(const file_key& key) {
  const std::lock_guard lock(mutex_);
  if (const auto known = entries_.find(key); known != entries_.end()) known->second.here = false;
  unchecked_.insert(key);
  worker_->post();
}

bool file_service::wait_for(const file_key& key, instant end, const std::function<bool()>& here) {
  std::unique_lock lock(mutex_);
  for (std::optional<content_hash> asked;;) {
    const std::uint64_t before = changes_;
    lock.unlock();
    if (here()) return true;
    lock.lock();
    if (const auto known = entries_.find(key); known != entries_.end() && asked != known->second.file.hash) {
      asked = known->second.file.hash;
      known->second.here = false;  // the folder may have been removed
      unchecked_.insert(key);
      hurried_[key] = std::max(end, steady_now() + sweep_delay);
      worker_->post();
    }
    const auto news = [&] { return stopped_ || changes_ != before; };
    if (!changed_.wait_until(lock, std::chrono::steady_clock::time_point(end), news) || stopped_)
      return false;
  }
}

void file_service::work() {
  std::unique_lock lock(mutex_);
  if (stopped_) return;
  if (const instant now = steady_now(); look_at_ <= now) {
    looked_at_ = now;
    look_at_ = now + sweep_interval;
    lock.unlock();
    look_at_objects();
    lock.lock();
  }
  std::vector<std::pair<file_key, std::optional<file_info>>> wanted;
  for (const file_key& key : std::exchange(unchecked_, {})) {
    const auto known = entries_.find(key);
    wanted.emplace_back(key, known == entries_.end() ? std::nullopt : std::optional(known->second.file));
  }
  const auto hurried = std::exchange(hurried_, {});
  auto answers = std::exchange(answers_, {});
  std::vector<name_hash> untidy;
  for (const auto& [of, each] : objects_) {
    if (each.sweep_at <= steady_now()) untidy.push_back(of);
  }
  lock.unlock();

  for (const auto& [key, file] : wanted) fetcher_.want(key, file, steady_now());
  for (const auto& [key, end] : hurried) fetcher_.hurry(key, end, steady_now());
  for (std::size_t left = answers.size(); auto& [from, answer] : answers) {
    if (!answer.data.empty()) fetched_at_ = steady_now();
    fetcher_.take(from, std::move(answer), steady_now());
    if (--left > 0) fetcher_.ask(steady_now());  // the peer need not wait for the rest
  }
  for (const name_hash& of : untidy) {
    try {
      sweep(of, steady_now());
    } catch (const std::runtime_error& error) {
      out_.log().write("files", fmt::format("erased files stay on the disk for now: {}", error.what()),
                       steady_now());
    }
  }
  fetcher_.tick(steady_now());
  without_room_ = fetcher_.without_room();
  unavailable_ = fetcher_.unavailable();

  lock.lock();
  instant due = std::min(fetcher_.next(), look_at_);
  for (const auto& [of, each] : objects_) due = std::min(due, each.sweep_at);
  const bool earlier = due < due_.exchange(due);
  lock.unlock();
  if (earlier) mail_.wake();
}

file_status file_service::status() {
  file_status all{.without_room = without_room_, .unavailable = unavailable_};
  const std::lock_guard lock(mutex_);
  for (const auto& [key, each] : entries_) {
    ++(each.here ? all.here : all.missing);
    all.bytes += each.here ? each.file.size : 0;
  }
  return all;
}

std::map<std::string, std::uint64_t> file_service::sizes() {
  std::map<std::string, std::uint64_t> all;
  const std::lock_guard lock(mutex_);
  for (const auto& [of, each] : objects_) {
    std::uint64_t& size = all[each.name];
    for (auto at = entries_.lower_bound({of, {}}); at != entries_.end() && at->first.object == of; ++at)
      size += at->second.here ? at->second.file.size : 0;
  }
  return all;
}

std::deque<file_id> file_service::own() {
  const std::lock_guard lock(mutex_);
  std::deque<file_id> found;
  for (const auto& [key, each] : entries_) {
    if (each.file.size != 0 && each.own) found.push_back({key, each.file.hash});
  }
  return found;
}

std::deque<file_id> file_service::held() {
  std::deque<file_id> found, unchecked;
  const std::vector<name_hash> unopened = unopened_folders();
  for (const name_hash& of : unopened) {
    for (const auto& [id, is] : folder_.list(of)) {
      if (is == file_folder::state::whole && folder_.size(id) != 0) found.push_back(id);
    }
  }
  std::unique_lock lock(mutex_);
  for (const auto& [key, each] : entries_) {
    if (each.file.size != 0 && std::ranges::count(unopened, key.object) == 0)
      (each.here ? found : unchecked).push_back({key, each.file.hash});
  }
  lock.unlock();
  // After a start or an import, the fetcher has not looked at all of them yet.
  std::ranges::copy_if(unchecked, std::back_inserter(found),
                       [this](const file_id& id) { return folder_.size(id).has_value(); });
  return found;
}

std::vector<name_hash> file_service::unopened_folders() {
  std::vector<name_hash> all = folder_.objects();
  std::erase_if(all, [this](const name_hash& of) { return is_open(of); });
  return all;
}

void file_service::begin_leave() {
  leaving_ = true;
  look_at_objects();
}

bool file_service::has_lost_name(const file_id& id) {
  if (!is_open(id.key.object)) return false;
  const std::lock_guard lock(mutex_);
  return find(id) == nullptr;
}

}  // namespace hearsay::transport
