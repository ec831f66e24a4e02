// SPDX-License-Identifier: BSL-1.0
#include "transport/node/saver.hpp"

#include <fmt/format.h>

#include <chrono>
#include <filesystem>
#include <stdexcept>
#include <thread>
#include <utility>

#include "transport/gossip/ledger/exports.hpp"
#include "transport/gossip/ledger/own_writes.hpp"
#include "transport/node/conditions.hpp"
#include "transport/sqlite/damage_mark.hpp"
#include "transport/sqlite/exports.hpp"
#include "transport/system/system.hpp"

namespace hearsay::transport {

void require_no_lock() {
  if (detail::lock_count::held != 0) {
    throw std::logic_error(
        "hearsay: sync and export_to wait for running updates, so call them after `update` or `read`, not "
        "within");
  }
}

void saver::start() {
  taker_ = out_.add_listener({}, [this] { take_found(found_by::this_process); });
}

void saver::tick() {
  if (disk_ == nullptr) return;
  if (const std::uint64_t losses = disk_->losses(); std::exchange(losses_, losses) != losses) taker_->post();
}

// No frame arrives meanwhile, so no further copy can make the checkpoint begin again.
void saver::finish_checkpoint(gossip::engine& engine) {
  using namespace std::chrono_literals;
  constexpr auto patience = 200ms;  // with an object that stays locked
  if (disk_ == nullptr) return;
  for (instant moved = steady_now(); !engine.is_written() && !is_failing();
       std::this_thread::sleep_for(1ms)) {
    const std::uint64_t confirmed = disk_->confirmed();
    engine.stored(steady_now());
    disk_->hurry();
    if (disk_->written() != confirmed) moved = steady_now();
    if (steady_now() > moved + patience) return;
  }
}

void saver::save() {
  save_();
  engine_.get(engine_.lock()).require_sent();
}

// A thread that blocks anyway takes the steps of `on_disk` itself, which saves four changes of threads.
void saver::flush_and_write() {
  on_disk steps(disk_, mail_);
  const auto flush = [&] {
    const auto lock = engine_.lock();
    mail_.take_updates(engine_.get(lock));
    return steps.flush(engine_.get(lock), steady_now());
  };
  auto last = flush();
  for (; !last; last = flush()) std::this_thread::sleep_for(on_disk::update_pause);
  disk_->sync(*last);
}

void saver::take_found(found_by who) {
  const std::lock_guard alone(taking_);
  for (const std::string& file : disk_->found()) {
    try {
      auto rest = read_rest(file, [&] {
        // The process that sets a file aside still has all its content in memory.
        if (who == found_by::earlier_process) damage_mark::create(std::filesystem::path(file).parent_path());
      });
      for (auto& parts : by_object(std::move(rest), options_.update_bytes))
        engine_.run([&](gossip::engine& engine) { engine.take_over(std::move(parts), steady_now()); });
      save();
      record_file::remove(file);
    } catch (const std::exception& error) {
      out_.log().write(fmt::format("the data in {} stay there: {}", file, error.what()));
    }
  }
}

std::string saver::prepare_export(const std::function<void(const std::string&)>& warn) {
  using namespace std::chrono_literals;
  constexpr auto longest = 10min;
  const instant begun = steady_now();
  std::optional<gossip::export_wait> wait;
  for (bool ready = false;; std::this_thread::sleep_for(10ms)) {
    try {
      save();
    } catch (const gossip::storage_error& error) {
      if (!is_failing()) throw;
      return fmt::format("the backup has only what was saved earlier, because {}", error.what());
    }
    const instant now = steady_now();
    engine_.run([&](gossip::engine& engine) {
      if (!wait) wait.emplace(engine.prepare_export(now));
      ready = wait->ready(now);
    });
    if (ready && !wait->warning().empty()) warn(wait->warning());
    if (ready || mail_.closed()) return wait->flaw();
    if (now - begun > longest)
      throw gossip::storage_error(
          "cannot export: the node is still copying objects from a peer, or an object stays locked. Try "
          "again later");
  }
}

}  // namespace hearsay::transport
