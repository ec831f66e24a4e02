// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <iterator>

#include <hearsay/sim/invariants.hpp>
#include <hearsay/sim/mutex.hpp>

namespace hearsay::sim {
namespace {

thread_local std::vector<mutex*> locked_mutexes;  // one entry for each lock

}  // namespace

void mutex::lock() {
  if (!try_lock()) throw violation("a thread waits for an object that the program is using");
}

bool mutex::try_lock() {
  if (!held_) locked_mutexes.push_back(this);
  return !held_;
}

void mutex::unlock() {
  const auto last = std::find(locked_mutexes.rbegin(), locked_mutexes.rend(), this);
  if (last != locked_mutexes.rend()) locked_mutexes.erase(std::next(last).base());
}

void hold::mark() {
  end();
  mutexes_ = locked_mutexes;
}

void hold::begin() noexcept {
  for (mutex* each : mutexes_) each->held_ = true;
}

void hold::end() noexcept {
  for (mutex* each : mutexes_) each->held_ = false;
  mutexes_.clear();
}

}  // namespace hearsay::sim
