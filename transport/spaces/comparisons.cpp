// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/comparisons.hpp"

#include <algorithm>
#include <utility>

namespace hearsay::spaces {

void comparisons::add_partner(server::connection partner, const std::string& prefix, bool answers_probes) {
  partners_[partner] = {prefix, answers_probes};
}

void comparisons::on_probe(server::connection partner, std::uint64_t unanswered, instant now) {
  partners_.at(partner).queue.on_probe(unanswered, now);
}

void comparisons::on_pulse(server::connection partner, instant now) {
  partner_state& at = partners_.at(partner);
  at.queue.on_pulse(at.copying, now);
}

void comparisons::release_reports(server::connection partner) {
  const auto held = std::exchange(partners_.at(partner).held, std::nullopt);
  for (const auto& [name, content] : held.value()) report(partner, name, content);
}

bool comparisons::on_new_partner(shared_space& of, server::connection partner, instant now) {
  partner_state& at = partners_.at(partner);
  if (!at.shares(of)) return false;
  if (at.is_paced && !of.is_registry) {
    at.queue.add(of.name());
    return false;
  }
  of.admit_partner({partner}, now);
  return true;
}

bool comparisons::on_partner_gone(shared_space& of, server::connection partner, instant now) {
  of.remove({partner}, now);
  of.differences_.remove(partner);
  count(of);
  // Two servers that follow each other have two connections, and an engine uses only one of them.
  bool has_others = false;
  for (const auto& [other, at] : partners_) {
    if (!at.has_met(of)) continue;
    of.admit_partner({other}, now);
    has_others = true;
  }
  return has_others;
}

void comparisons::on_reported(shared_space& of, server::connection partner,
                              const std::optional<fingerprint>& theirs, bool must_wake) {
  of.differences_.add(partner, theirs, must_wake);
  count(of);
}

void comparisons::on_rested(shared_space& of, server::connection partner, std::uint64_t vector, instant now) {
  // The engine may have caught up with an earlier engine of this partner, which would end the difference.
  if (partners_.at(partner).has_met(of) && of.live()->engine().versions().hash() != vector) {
    of.remove({partner}, now);
    of.admit_partner({partner}, now);
  }
  on_reported(of, partner, fingerprint{vector}, false);
}

// The status has to show the difference even if the space cannot be loaded now.
void comparisons::on_other_digest(shared_space& of, server::connection partner, const fingerprint& theirs) {
  if (of.differences_.need_copy_from(partner)) return;
  on_reported(of, partner, theirs, false);
  of.turns_.insert(partner);  // the partner has begun already
}

void comparisons::on_frame(const shared_space& of, server::connection partner) {
  partners_.at(partner).queue.remove(of.name());
}

void comparisons::on_wake(shared_space& of, instant now) {
  for (auto& [partner, at] : partners_) {
    if (!at.shares(of)) continue;
    // After an outage, clients wake many spaces that a partner lacks, too. So these get no priority.
    if (of.turns_.contains(partner) || at.queue.empty()) {
      of.admit_partner({partner}, now);
    } else {
      at.queue.add(of.name());
    }
  }
  of.turns_.clear();
}

void comparisons::check_awake(shared_space& of) {
  announce(of);
  if (of.differences_.compare(*of.live(), with_.disk.confirmed(), !partners_.empty())) note_copied(of.name());
  count(of);
}

// Until its turn, a space that is awake tells the partner of each change. That one then knows that it lags.
void comparisons::announce(shared_space& of) {
  const std::uint64_t vector = of.live()->engine().versions().hash();
  if (std::exchange(of.announced_, vector) == vector) return;
  for (const auto& [partner, at] : partners_) {
    if (at.queue.contains(of.name())) report(partner, of.name(), fingerprint{vector});
  }
}

void comparisons::on_sleep(const shared_space& of, const fingerprint& content) {
  for (const auto& [partner, at] : partners_) {
    if (at.shares(of)) report(partner, of.name(), content);
  }
}

void comparisons::report(server::connection partner, const std::string& name, const fingerprint& content) {
  auto& held = partners_.at(partner).held;
  if (!held) return with_.out.send({partner}, rested{name, content});
  (*held)[name] = content;
}

void comparisons::check_resting(shared_space& of, const std::optional<fingerprint>& content) {
  if (content && of.differences_.compare(*content)) note_copied(of.name());
  count(of);
  // A space that rests waits only for the partners from which it differs.
  for (auto& [partner, at] : partners_) {
    if (!of.differences_.need_copy_from(partner)) {
      at.queue.remove(of.name());
    } else if (!at.is_paced) {
      of.turns_.insert(partner);
    } else if (!of.turns_.contains(partner)) {
      at.queue.add(of.name());
    }
  }
}

void comparisons::forget(shared_space& of) {
  for (auto& [partner, at] : partners_) at.queue.remove(of.name());
  of.differences_ = {};
  count(of);
}

bool comparisons::has_turns() const {
  return std::ranges::any_of(partners_, [](const auto& each) { return each.second.queue.is_due(); });
}

std::optional<comparisons::turn> comparisons::take_turn() {
  for (auto& [partner, at] : partners_) {
    if (at.queue.is_due()) return turn{at.queue.take(), partner};
  }
  return std::nullopt;
}

void comparisons::give_turn(shared_space& of, server::connection partner, instant now) {
  if (of.live() == nullptr) return void(of.turns_.insert(partner));
  of.admit_partner({partner}, now);
  ++finished_;
}

bool comparisons::unfinished() const {
  return std::ranges::any_of(
      partners_, [](const auto& each) { return !each.second.copying.empty() || !each.second.queue.empty(); });
}

void comparisons::count(shared_space& of) {
  for (auto& [partner, at] : partners_) {
    if (of.differences_.need_copy_from(partner)) {
      at.copying.insert(of.name());
    } else {
      at.copying.erase(of.name());
    }
  }
  const bool differs = of.differences_.exist();
  if (std::exchange(of.is_counted_, differs) != differs)
    differs ? ++with_.stats.comparing : --with_.stats.comparing;
}

void comparisons::note_copied(const std::string& name) {
  ++finished_;
  with_.copies.on_copied(name);
  with_.moved.on_copied(name);
}

}  // namespace hearsay::spaces
