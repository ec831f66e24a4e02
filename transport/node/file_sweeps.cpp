// SPDX-License-Identifier: BSL-1.0
//
// The part of `file_service` that decides which objects it follows, and which bytes it deletes.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <iterator>

#include <hearsay/node/detail/new_object.hpp>

#include "transport/node/file_service.hpp"
#include "transport/node/guarded_engine.hpp"
#include "transport/node/publisher.hpp"
#include "transport/node/saver.hpp"
#include "transport/system/system.hpp"

namespace hearsay::transport {
namespace {

constexpr gossip::duration sweep_retry = std::chrono::seconds(10);

}  // namespace

std::shared_ptr<void> file_service::keep_bytes(std::optional<file_key> of) {
  const std::lock_guard lock(deleting_);
  return {nullptr, [this, kept = kept_.insert(of)](void*) {
            const std::lock_guard again(deleting_);
            kept_.erase(kept);
          }};
}

void file_service::take_back(const std::vector<file_id>& added) {
  const std::lock_guard deleting(deleting_);
  if (kept_.count(std::nullopt) > 1) return;  // another import may rely on the same bytes
  for (const file_id& id : added) {
    if (!kept_.contains(id.key) && (!is_open(id.key.object) || has_lost_name(id)))
      folder_.remove({id, file_folder::state::whole});
  }
}

// Opens the objects that this node has to keep, and deletes the bytes of erased ones that are not open.
void file_service::look_at_objects() try {
  const std::uint32_t type = gossip::type_tag(files::type());
  const std::vector<name_hash> unopened = unopened_folders();
  std::vector<std::string> present, erased;
  std::vector<replica_id> members;
  engine_.run([&](gossip::engine& engine) {
    members = other_members(engine, true);
    if (!keeps_all_ && unopened.empty()) return;
    for (const auto& [key, each] : engine.objects().all()) {
      if (key.type == type) present.push_back(key.name);
      if (key.type == 0 && !unopened.empty()) erased.push_back(key.name);
    }
  });
  holders_.keep_only(members);
  for (const std::string& name : erased) {
    if (std::ranges::count(unopened, hash_of_name(name)) != 0) remove_dropped(name);
  }
  for (const std::string& name : present) {
    const name_hash of = hash_of_name(name);
    if (is_open(of) || !(keeps_all_ || (leaving_ && std::ranges::count(unopened, of) != 0))) continue;
    std::shared_ptr<gossip::object> names = detail::new_object<file_names>(name, limits_);
    names = engine_.open(std::move(names));
    open(std::static_pointer_cast<detail::node_object<file_names>>(names));
  }
} catch (const std::exception& error) {
  out_.log().write("files", fmt::format("some files are not fetched or deleted for now: {}", error.what()),
                   steady_now());
}

// After a crash, the names must not be older than the bytes. But a full disk can save an erasure only after
// its bytes are gone, so this returns false then. It throws for any other failure.
bool file_service::save_names() try {
  saver_.save();
  return true;
} catch (const gossip::storage_error&) {
  if (!saver_.is_failing() || folder_.has_room(saver_.unsaved_bytes())) throw;
  return false;
}

void file_service::remove_dropped(const std::string& name) {
  const std::vector<file_folder::stored> listed = folder_.list(hash_of_name(name));
  if (listed.empty()) return;
  save_names();
  const std::lock_guard deleting(deleting_);
  // An import or a put may be bringing files of this name back.
  bool needed = !kept_.empty();
  engine_.run([&](const gossip::engine& engine) {
    const gossip::object_table& all = engine.objects();
    needed |= all.find({name, gossip::type_tag(files::type()), all.era(name)}) != nullptr ||
              !all.incomplete().empty();
  });
  if (needed) return;
  for (const file_folder::stored& each : listed) folder_.remove(each);
}

// Deletes the bytes that no name needs, and notices those that were removed from the folder.
void file_service::sweep(const name_hash& of, instant now) {
  using state = file_folder::state;
  std::unique_lock lock(mutex_);
  object& swept = objects_.at(of);
  swept.sweep_at = now + sweep_retry;
  lock.unlock();
  bool complete = false, caught_up = false;
  engine_.run([&](gossip::engine& engine) {
    const gossip::object_table::entry* const known = engine.objects().find(swept.names->key());
    complete = known != nullptr && !engine.objects().incomplete().contains(swept.names->key());
    caught_up = engine.caught_up();
  });
  const std::vector<file_folder::stored> listed = folder_.list(of);
  std::set<file_id> whole;
  for (const auto& [id, is] : listed) {
    if (is == state::whole) whole.insert(id);
  }

  // A replaced file stays until its successor is here. A file without any name may be one whose name this
  // node has lost with a damaged database, and is going to get back from a peer.
  const auto is_garbage = [&](const file_folder::stored& each) {
    if (each.is == state::temporary) return true;  // unless a put keeps it
    const auto known = entries_.find(each.id.key);
    if (known == entries_.end()) return complete && (caught_up || swept.erased.contains(each.id.key.name));
    const file_id current{each.id.key, known->second.file.hash};
    if (each.id == current) return each.is != state::whole && whole.contains(current);
    return each.is == state::partial || whole.contains(current);
  };
  std::vector<file_folder::stored> garbage;
  lock.lock();
  std::ranges::copy_if(listed, std::back_inserter(garbage), is_garbage);
  const auto erased = swept.erased;
  swept.replaced = std::ranges::any_of(listed, [&](const auto& each) {
    return each.is != state::partial && (each.is != state::whole || find(each.id) == nullptr) &&
           !is_garbage(each);
  });
  for (auto each = entries_.lower_bound({of, {}}); each != entries_.end() && each->first.object == of;
       ++each) {
    if (!whole.contains({each->first, each->second.file.hash}) && std::exchange(each->second.here, false))
      unchecked_.insert(each->first);
  }
  if (!unchecked_.empty()) worker_->post();
  lock.unlock();

  // Saving the names needs room, so what nobody has been promised goes first.
  const auto was_whole = [](const file_folder::stored& each) {
    return each.is == state::whole || each.is == state::damaged;
  };
  std::stable_partition(garbage.begin(), garbage.end(), std::not_fn(was_whole));
  bool finished = complete;
  std::optional<bool> saved;
  for (const file_folder::stored& each : garbage) {
    if (was_whole(each) && !saved.has_value()) saved = save_names();
    const std::lock_guard deleting(deleting_);
    lock.lock();
    const bool still = !stopped_ && is_garbage(each);
    const bool is_erased = erased.contains(each.id.key.name) && !entries_.contains(each.id.key);
    lock.unlock();
    // A file that was only replaced has to survive a crash that loses the name of its successor.
    const bool kept =
        (saved == false && !is_erased) || kept_.contains(std::nullopt) || kept_.contains(each.id.key);
    finished = finished && !kept;
    if (still && !kept) folder_.remove(each);
  }
  lock.lock();
  if (!finished) return;
  for (const name_hash& name : erased) swept.erased.erase(name);
  if (swept.sweep_at == now + sweep_retry) swept.sweep_at = now + sweep_interval;
}

}  // namespace hearsay::transport
