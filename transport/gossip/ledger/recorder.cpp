// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/ledger/recorder.hpp"

#include <algorithm>
#include <array>
#include <cassert>
#include <iterator>

#include <hearsay/wire/codec.hpp>

namespace hearsay::gossip {
namespace {

// Encodes the next part of an object. An element that cannot be encoded never reached a peer, and is left
// out.
std::optional<bytes> next_part(const object& type, const object_state& state, cursor& at, std::size_t size) {
  for (;; size = 1) {
    cursor next = at;
    try {
      bytes body = std::move(type.encode(*state.part(next, size)).front());
      at = next;
      return body;
    } catch (const std::exception&) {
      if (size > 1) continue;
      if (next == at) next.end = true;
      at = next;
      return std::nullopt;
    }
  }
}

// The first byte of a key says what the record is. The order is that in which they are read.
enum class record_kind : char {
  head = '1',
  object = '2',
  part = '3',
  batch = '4',
  ended = '5',
  receipts = '6',
  ages = '7',
  contacts = '8',
  more_head = '9',
  own_origins = 'a',
  own_since = 'b',
  refused = 'c',
  offline = 'd'
};

// These records belong to the object whose number is first in their key.
constexpr std::array of_objects{record_kind::part, record_kind::ended, record_kind::receipts,
                                record_kind::ages};

// The parts of a state are numbered from 0. Then come its receipts, and then the deltas that are set aside.
constexpr std::uint64_t after_state = std::uint64_t{1} << 32;

template <class... Numbers>
std::string key(record_kind kind, Numbers... numbers) {
  std::string made(1, static_cast<char>(kind));
  [[maybe_unused]] const auto add = [&](std::uint64_t number) {  // in the order of the numbers
    for (int shift = 56; shift >= 0; shift -= 8) made += static_cast<char>(number >> shift);
  };
  (add(numbers), ...);
  return made;
}

std::string own_since_key(const object_key& object) {
  return key(record_kind::own_since, std::uint64_t{object.type}, object.era) + object.name;
}

storage_write::range only(const std::string& key) { return {key, key + '\0'}; }

void erase_object(std::uint64_t number, storage_write& changes) {
  if (number == 0) return;
  const auto erase = [&](record_kind kind) {
    changes.erased.push_back({key(kind, number), key(kind, number + 1)});
  };
  erase(record_kind::object);
  std::ranges::for_each(of_objects, erase);
}

std::uint64_t number_in(std::string_view key, std::size_t index) {
  std::uint64_t number = 0;
  for (const char each : key.substr(1 + 8 * index, 8))
    number = number << 8 | static_cast<unsigned char>(each);
  return number;
}

struct head {
  std::vector<recorder::saved_version> vector;
  timestamp last;
  std::uint64_t next_number = 1;
  std::uint64_t objects = 0;  // how many there are

  template <class Archive>
  void serialize(Archive& archive) {
    archive(vector, last, next_number, objects);
  }
};

struct logged_batch {
  bytes body;
  timestamp last;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(body, last);
  }
};

template <class T>
T decoded(std::span<const std::byte> value) {
  return wire::decode<T>(value, wire::limits::none());
}

}  // namespace

bool recorder::saved_part::of_state() const { return place < after_state; }

recorder::content recorder::load() {
  content found;
  std::map<std::uint64_t, std::size_t> index;               // of the objects, by their numbers
  std::map<std::size_t, std::vector<saved_part>> receipts;  // by the index of their object
  std::uint64_t expected = 0;                               // objects
  storage_write useless;  // damaged records, and parts of a checkpoint that did not end
  const auto drop = [&](std::string_view key) {
    useless.erased.push_back({std::string(key), std::string(key) + '\0'});
  };
  storage_.load([&](std::string_view key, std::optional<std::span<const std::byte>> value) {
    try {
      if (!value) throw decode_error("damaged");
      const std::uint64_t number = key.size() > 1 ? number_in(key, 0) : 0;
      const auto kind = static_cast<record_kind>(key.at(0));
      const auto of = index.find(number);
      if (std::ranges::count(of_objects, kind) != 0 && of == index.end()) {
        next_number_ = std::max(next_number_, number + 1);
        return drop(key);
      }
      switch (kind) {
        case record_kind::head: {
          head read = decoded<head>(*value);
          found.vector = std::move(read.vector);
          found.last = std::max(found.last, read.last);
          next_number_ = std::max(next_number_, read.next_number);
          expected = read.objects;
          break;
        }
        case record_kind::object:
          found.objects.emplace_back(decoded<saved_object>(*value), std::vector<saved_part>());
          index.emplace(number, found.objects.size() - 1);
          places_[found.objects.back().first.key] = {number, 0};
          next_number_ = std::max(next_number_, number + 1);
          break;
        case record_kind::part: {
          auto& [object, parts] = found.objects[of->second];
          parts.push_back(decoded<saved_part>(*value));
          parts.back().place = number_in(key, 1);
          places_[object.key].bytes += value->size();
          object_bytes_ += value->size();
          break;
        }
        case record_kind::batch: {
          logged_batch read = decoded<logged_batch>(*value);
          found.last = std::max(found.last, read.last);
          batch_bytes_ += value->size();
          found.batches.emplace_back(dot{replica_id{number}, number_in(key, 1)}, std::move(read.body));
          break;
        }
        case record_kind::ended:
          found.ended[found.objects[of->second].first.key] = decoded<std::vector<expiry_note>>(*value);
          break;
        case record_kind::receipts:
          receipts[of->second].push_back({{}, {}, decoded<causal_context>(*value), number_in(key, 1)});
          break;
        case record_kind::ages:
          found.ages[found.objects[of->second].first.key].assign(value->begin(), value->end());
          break;
        case record_kind::contacts:
          found.contacts = contacts_ = decoded<saved_contacts>(*value);
          break;
        case record_kind::more_head:
          std::tie(found.accepted, found.unlisted) = decoded<std::pair<timestamp, causal_context>>(*value);
          break;
        case record_kind::own_origins:
          found.own_origins = decoded<std::vector<replica_id>>(*value);
          break;
        case record_kind::own_since:
          found.own_since.insert(decoded<std::pair<object_key, std::uint64_t>>(*value));
          has_own_since_ = true;
          break;
        case record_kind::refused:
          found.refused[{replica_id{number}, number_in(key, 1)}] = decoded<std::vector<object_key>>(*value);
          refused_.insert(replica_id{number});
          break;
        case record_kind::offline:
          found.offline[{number}] = offline_[{number}] = decoded<offline_writes::process>(*value);
          break;
        default:  // of a later version, which may be back soon
          break;
      }
    } catch (const decode_error&) {
      ++found.damaged;
      found.unknown |= key.empty();
      drop(key);
    }
  });
  for (const auto& [object, parts] : found.objects) found.missing += object.parts != parts.size() ? 1 : 0;
  if (expected > found.objects.size()) found.missing += expected - found.objects.size();
  found.damaged += found.missing != 0 || expected != found.objects.size() ? 1 : 0;
  if (found.damaged != 0) {
    found.vector.clear();
    drop(key(record_kind::head));
    ++copies_;  // a checkpoint soon writes what is left
    for (const auto& [object, parts] : found.objects) objects_.changed(object.key);
    // Receipts would cover the entries of a part that is lost, and this node would erase these everywhere.
    useless.erased.push_back({key(record_kind::receipts), key(record_kind::ages)});
    receipts.clear();
  }
  for (auto& [object, more] : receipts) {
    std::vector<saved_part>& parts = found.objects[object].second;
    std::ranges::move(more, std::back_inserter(parts));
    std::ranges::stable_sort(parts, {}, &saved_part::place);
  }
  for (const auto& [name, body] : found.batches)
    offline_bytes_ += offline_.contains(name.by) ? body.size() : 0;
  if (!useless.erased.empty()) write(std::move(useless));
  return found;
}

std::uint64_t recorder::write(storage_write changes) {
  changes.losses = losses_;
  std::ranges::move(noted_.erased, std::back_inserter(changes.erased));
  std::ranges::move(noted_.records, std::back_inserter(changes.records));
  noted_ = {};
  storage_.write(std::move(changes));
  return ++writes_;
}

std::uint64_t recorder::add(dot first, std::span<const bytes> batches, timestamp last) {
  while (!unconfirmed_.empty() && unconfirmed_.front().second <= confirmed()) unconfirmed_.pop_front();
  storage_write changes;
  for (std::uint64_t sequence = first.counter; const bytes& body : batches) {
    changes.records.push_back(
        {key(record_kind::batch, first.by.value, sequence++), wire::encode(logged_batch{body, last})});
    batch_bytes_ += changes.records.back().value.size();
    if (offline_.contains(first.by)) offline_bytes_ += body.size();
  }
  unconfirmed_.emplace_back(first, write(std::move(changes)));
  return writes_;
}

void recorder::note_refused(dot batch, const std::vector<object_key>& objects) {
  noted_.records.push_back({key(record_kind::refused, batch.by.value, batch.counter), wire::encode(objects)});
  refused_.insert(batch.by);
}

void recorder::note_own_origins(const std::vector<replica_id>& origins) {
  noted_.records.push_back({key(record_kind::own_origins), wire::encode(origins)});
}

void recorder::note_own_since(const object_key& key, std::uint64_t time) {
  noted_.records.push_back({own_since_key(key), wire::encode(std::pair(key, time))});
  has_own_since_ = true;
}

void recorder::forget_own_since() {
  if (std::exchange(has_own_since_, false))
    noted_.erased.push_back({key(record_kind::own_since), key(record_kind::refused)});
}

void recorder::note_offline(replica_id origin, offline_writes::process since) {
  if (offline_.try_emplace(origin, since).second)
    noted_.records.push_back({key(record_kind::offline, origin.value), wire::encode(since)});
}

void recorder::forget_offline() {
  if (offline_.empty()) return;
  offline_bytes_ = 0;
  storage_write changes;
  for (const auto& [origin, each] : std::exchange(offline_, {}))
    changes.erased.push_back(only(key(record_kind::offline, origin.value)));
  write(std::move(changes));
}

// Of the processes whose batches a checkpoint replaces, only the latest one is needed, to report a loss.
void recorder::prune_offline(const std::vector<saved_version>& replaced, storage_write& changes) {
  offline_bytes_ = 0;
  std::uint64_t latest = 0;
  for (const saved_version& each : replaced) {
    const auto found = offline_.find(each.origin);
    if (found != offline_.end() && found->second.first <= each.sequence)
      latest = std::max(latest, found->second.started);
  }
  std::erase_if(offline_, [&](const auto& each) {
    if (each.second.started >= latest) return false;
    changes.erased.push_back(only(key(record_kind::offline, each.first.value)));
    return true;
  });
}

void recorder::save(const saved_contacts& all) {
  contacts_ = all;
  write({{}, {{key(record_kind::contacts), wire::encode(all)}}});
}

bool recorder::due() const {
  if (full()) return false;
  return copies_ != saved_copies_ || batch_bytes_ > std::max(limits_.checkpoint_bytes, object_bytes_ / 2);
}

void recorder::begin(std::vector<saved_version> vector) {
  assert(!run_ && "the running checkpoint would lose its list of changed objects");
  run_ = checkpoint{.vector = std::move(vector),
                    .copies = copies_,
                    .orphans = std::exchange(orphans_, {}),
                    .left = objects_.take_changed()};
  batch_bytes_ = 0;
}

void recorder::orphan(dot batch) {
  const std::string at = key(record_kind::batch, batch.by.value, batch.counter);
  orphans_.push_back({at, at + '\0'});
}

bool recorder::proceed(const locker& lock) {
  if (run_->last_write > confirmed()) return false;
  if (!run_->left.empty()) write_parts(lock);
  return run_->left.empty();
}

// Adds a part of the current object to a write. Returns its size.
std::size_t recorder::write_part(std::uint64_t at, bytes body, dot batch, storage_write& changes) {
  changes.records.push_back(
      {key(record_kind::part, run_->current.number, at), wire::encode(saved_part{std::move(body), batch})});
  run_->current.bytes += changes.records.back().value.size();
  return changes.records.back().value.size();
}

// Adds to a write what has to be read before the first part of a state, and merged after the last one. The
// object may merge a delta that is set aside between two parts, which would have half of it. Later receipts
// would cover entries that an earlier part lacks. Returns the size.
std::size_t recorder::write_start(const object_table::entry& entry, object_state* state,
                                  storage_write& changes) {
  std::size_t size = 0;
  std::uint64_t at = after_state;
  const auto add_receipts = [&](const causal_context& receipts) {
    if (receipts.empty()) return;
    changes.records.push_back({key(record_kind::receipts, run_->current.number, at++),
                               wire::encode(receipts, wire::limits::none())});
    size += changes.records.back().value.size();
  };
  if (state != nullptr) add_receipts(state->all_receipts());
  for (const set_aside_delta& each : entry.waiting.all()) {
    const bool of_state = each.merged_before && state == nullptr;
    for (const bytes& part : each.parts.encoded)
      size += write_part(of_state ? run_->parts++ : at++, part, each.batch, changes);
    if (!of_state) run_->waiting += static_cast<std::uint32_t>(each.parts.encoded.size());
    add_receipts(each.parts.receipt);
  }
  return size;
}

// Writes about `chunk_bytes`, which can be a part of an object or several objects.
void recorder::write_parts(const locker& lock) {
  checkpoint& run = *run_;
  storage_write changes;
  std::size_t size = 0;
  while (!run.left.empty() && size < limits_.chunk_bytes) {
    const object_key& which = *run.left.begin();
    const object_table::entry* const entry = objects_.find(which);
    if (entry) {
      const object::turn state = entry->state ? lock(entry->state) : nullptr;
      if (entry->state && !state) {  // the program uses it; go on with the others unless it is half written
        if (run.current.number != 0) break;
        run.busy.insert(run.left.extract(run.left.begin()));
        if (!run.left.empty()) continue;
        run.left.swap(run.busy);
        break;
      }
      if (run.current.number == 0) {
        run.current.number = next_number_++;
        size += write_start(*entry, state.get(), changes);
      }
      if (state) {
        if (auto body = next_part(*entry->state, *state, run.at, limits_.chunk_bytes))
          size += write_part(run.parts++, std::move(*body), {}, changes);
        if (!run.at.end) continue;
      }
      const gap& lacks = objects_.gaps().of(which);
      run.headers.push_back({key(record_kind::object, run.current.number),
                             wire::encode(saved_object{which,
                                                       objects_.type_name(which.type),
                                                       gaps::encode(lacks.batches, lacks.doubt.has_value()),
                                                       false,
                                                       {},
                                                       run.parts + run.waiting})});
      if (const auto ended = state ? state->expiry_notes() : entry->ended; !ended.empty())
        run.headers.push_back({key(record_kind::ended, run.current.number), wire::encode(ended)});
      if (const bytes& ages = state ? state->ages() : entry->ages; !ages.empty())
        run.headers.push_back({key(record_kind::ages, run.current.number), ages});
    } else if (const std::uint64_t number = std::exchange(run.current, {}).number; number != 0) {
      erase_object(number, changes);  // it was erased when it was half written
    }
    run.written.emplace(which, run.current);
    run.left.erase(run.left.begin());
    if (run.left.empty()) run.left.swap(run.busy);
    run.at = {};
    run.parts = run.waiting = 0;
    run.current = {};
  }
  if (!changes.records.empty() || !changes.erased.empty()) run.last_write = write(std::move(changes));
}

void recorder::finish(timestamp last, timestamp accepted, bool expects_peers) {
  assert(run_ && run_->left.empty() && "batches are erased only when all their objects are saved");
  checkpoint run = std::move(*run_);
  run_.reset();
  storage_write changes{std::move(run.orphans), std::move(run.headers)};
  if (run.copies != copies_) {
    // A peer has sent parts of objects meanwhile. Parts from before and after that do not fit together.
    for (const auto& [which, at] : run.written) {
      erase_object(at.number, changes);
      objects_.changed(which);
    }
    changes.records.clear();
    write(std::move(changes));
    return;
  }
  for (const auto& [which, at] : run.written) {
    place& before = places_[which];
    erase_object(before.number, changes);
    object_bytes_ += at.bytes - before.bytes;
    before = at;
    if (at.number == 0) places_.erase(which);
    if (at.number == 0 && has_own_since_) changes.erased.push_back(only(own_since_key(which)));
  }
  changes.records.push_back(
      {key(record_kind::head), wire::encode(head{run.vector, last, next_number_, places_.size()})});
  changes.erased.push_back(only(key(record_kind::more_head)));
  if (const causal_context unlisted = objects_.missing(gaps::unlisted());
      accepted > last || !unlisted.empty())
    changes.records.push_back({key(record_kind::more_head), wire::encode(std::pair(accepted, unlisted))});
  const bool keeps_offline = expects_peers && offline_bytes_ <= limits_.log_bytes / 2;
  if (!keeps_offline) prune_offline(run.vector, changes);
  for (const saved_version& each : run.vector) {
    if (keeps_offline && offline_.contains(each.origin)) continue;
    if (refused_.contains(each.origin)) {
      changes.erased.push_back({key(record_kind::refused, each.origin.value),
                                key(record_kind::refused, each.origin.value, each.sequence + 1)});
    }
    changes.erased.push_back({key(record_kind::batch, each.origin.value, std::uint64_t{0}),
                              key(record_kind::batch, each.origin.value, each.sequence + 1)});
  }
  saved_copies_ = run.copies;
  changes.complete = true;
  write(std::move(changes));
  for (const auto& [origin, before] : std::exchange(skipped_, {}))
    unconfirmed_.emplace_back(dot{origin, before + 1}, writes_);
}

std::uint64_t recorder::saved(replica_id origin, std::uint64_t known) {
  if (const auto gap = skipped_.find(origin); gap != skipped_.end()) known = std::min(known, gap->second);
  for (const auto& [name, write] : unconfirmed_) {
    if (name.by == origin && write > confirmed()) known = std::min(known, name.counter - 1);
  }
  return known;
}

}  // namespace hearsay::gossip
