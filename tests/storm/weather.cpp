// SPDX-License-Identifier: BSL-1.0
#include "tests/storm/weather.hpp"

#include <algorithm>

namespace storm {

weather::weather(deployment& of) : all_(of), erases_(all_.destroys && draw_.one_in(2)) {}

void weather::run() {
  for (int period = 0; period < 3; ++period) {
    for (std::size_t left = 10 + draw_.below(draw_.one_in(4) ? 200 : 60); left > 0; --left) {
      act();
      pause();
    }
    test_a_promise();
    all_.settle();
    if (erases_ && (!backup_ || draw_.one_in(2))) backup_ = all_.whole_export_from(all_.processes.front());
    all_.operate([this] {
      for (std::size_t left = draw_.below(6); left > 0; --left) {
        draw_.one_in(3) ? all_.come_or_go() : work();
        pause();
      }
    });
  }
  all_.settle();
}

void weather::pause() { all_.run(draw_.up_to(draw_.one_in(15) ? 5s : draw_.one_in(3) ? 5ms : 200ms)); }

process* weather::any_user() {
  std::vector<process*> users = all_.active();
  std::erase_if(users, [](const process* each) { return each->reader || each->ending; });
  return users.empty() ? nullptr : draw_.any_of(users);
}

void weather::act() {
  const std::size_t choice = draw_.below(20);
  if (choice < 3) return all_.disturb();
  if (choice < 8) return all_.come_or_go();
  if (choice < 9 && erases_) return erase_object();
  work();
}

// A process may also write while it ends.
void weather::work() {
  if (all_.active().empty()) return;
  process& at = *draw_.any_of(all_.active());
  for (std::size_t left = 1 + draw_.below(3); left > 0; --left)
    change_object(at, *draw_.any_of(all_.subjects_of(at.space)));
  if (const std::size_t most = all_.most_copies(at); most != 0 && !at.ending && draw_.one_in(3))
    all_.begin_sync(at, draw_.below(most + 1));
}

void weather::change_object(process& at, subject& which) {
  draw_.one_in(3) ? all_.edit(at, which) : all_.write(at, which);
}

void weather::erase_object() {
  const bool restores = backup_ && draw_.one_in(2);
  process* const at = any_user();
  if (at == nullptr || (restores && at->space != backup_->space)) return;
  subject& which = *draw_.any_of(all_.subjects_of(at->space));
  if (draw_.one_in(2)) all_.come_or_go();
  if (at->node == nullptr || !at->opens || at->ending) return;
  const moment made = restores ? all_.import(*at, which, *backup_, true) : all_.drop(*at, which);
  if (made == 0) return;
  if (restores && draw_.one_in(3)) return interrupt(*at, which);
  // The manual says that an import brings a dropped object back.
  const bool imports = !restores && backup_ && at->space == backup_->space && draw_.one_in(3);
  process& other = *any_user();
  const bool misses_it = &other != at && !other.lasting && other.space == at->space;
  if (misses_it) draw_.one_in(3) ? all_.isolate(other) : all_.kill(other);
  if (const std::size_t most = all_.most_copies(*at); most != 0 && !draw_.one_in(4))
    all_.sync(*at, draw_.one_in(2) ? most : deployment::majority, 2s);
  if (misses_it) write_unaware(other, which);
  if (imports && at->node != nullptr) all_.import(*at, which, *backup_, false);
}

// Others write and wait while a restore spreads, and then its node may be gone for good.
void weather::interrupt(process& restorer, subject& restored) {
  process& other = *any_user();
  if (other.space == restorer.space) change_object(other, restored);
  if (const std::size_t most = all_.most_copies(other); most != 0) all_.begin_sync(other, most);
  all_.run(draw_.up_to(draw_.one_in(2) ? 20ms : 300ms));
  if (restorer.node == nullptr) return;
  all_.isolate(restorer);
  draw_.one_in(2) ? all_.retire(restorer) : all_.kill(restorer);
}

// A process writes before it has heard of an erasure, and may leave the delivery to the next one.
void weather::write_unaware(process& late, subject& erased) {
  if (late.node == nullptr) all_.start(late);
  if (!late.opens) return;
  const bool offline = late.disk != 0 && all_.most_copies(late) != 0 && draw_.one_in(2);
  if (offline) all_.isolate(late);
  change_object(late, erased);
  if (offline) {
    all_.sync(late, 1);
    all_.start(late);
  } else if (all_.most_copies(late) > 1 && all_.sync(late, 2, 2s)) {
    all_.kill(late);
  }
  if (draw_.one_in(2)) all_.settle();  // before another erasure hides a loss
}

void weather::test_a_promise() {
  process* const at = any_user();
  if (at == nullptr) return;
  if (draw_.one_in(4)) all_.isolate(*at);
  if (draw_.one_in(4)) all_.run(draw_.up_to(1min));
  change_object(*at, *draw_.any_of(all_.subjects_of(at->space)));
  if (all_.most_copies(*at) == 0 || draw_.one_in(2)) return all_.retire(*at);
  if (const auto said = all_.sync(*at, draw_.below(all_.most_copies(*at) + 1))) all_.strike(*said);
}

}  // namespace storm
