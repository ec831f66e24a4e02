// SPDX-License-Identifier: BSL-1.0
#include "transport/gossip/rounds/catching_up.hpp"

#include <algorithm>
#include <utility>

#include "transport/gossip/peers/own_keeper.hpp"

namespace hearsay::gossip {
namespace {

// See `source_facts::other::child`. The copy for the export of a shared folder is one, although it has a
// disk. If that copy were a source, an export would make a new folder believe that it has the data of its
// cluster.
bool is_child(const peer& remote, const standing& said) {
  return is_own_process(remote) || (!said.has_disk && remote.endpoint.starts_with("out:"));
}

}  // namespace

void catching_up::on_attached(const peer& remote, instant now) {
  if (role_rules(with_.options).starts_caught_up) with_.partners.on_attached(remote, now);
  sources_.erase(remote.id);
  tick(now);
}

void catching_up::on_hello(const peer& from, const hello& body, instant now) {
  with_.rejoining.on_hello(from, body);
  const bool changed = with_.standings.on_hello(from, body);
  if (role_rules(with_.options).starts_caught_up) return with_.partners.on_hello(from, changed, now);
  if (const auto said = with_.standings.of(from)) met_abstainer_ |= said->abstains && !is_child(from, *said);
  if (!changed || done_) return;
  if (const auto found = sources_.find(from.id); found != sources_.end())
    found->second = {.reached_once = found->second.reached_once};
  pause_ = with_.options.hello_min;
  next_ = std::min(next_, now + pause_);
}

void catching_up::on_vector(const peer& from, std::span<const version_vector::entry> theirs,
                            const full_vector* whole) {
  if (role_rules(with_.options).starts_caught_up) return with_.partners.on_vector(from, theirs);
  if (whole != nullptr) with_.rejoining.on_vector(from, whole->entries);
  if (done_) return;
  const bool is_equal = whole != nullptr && with_.goals.is_own(theirs);
  if (is_equal) theirs = {};
  const std::optional<standing> said = with_.standings.of(from);
  const auto found = sources_.find(from.id);
  const bool sets_goal =
      found != sources_.end() && (!found->second.wanted || found->second.wanted->is_outdated_by(theirs));
  // A frame for an earlier process at this endpoint can be of any age, and only a vector names its reader.
  // An older peer gives no such proof, and the frames of an attached one end with their connection.
  if (whole != nullptr && whole->reader != 0 && whole->reader != rounds::reader_tag(with_.identity.id()))
    return;
  if (whole == nullptr && said && said->told && !from.attached) {
    if (with_.joining.done() ? sets_goal : with_.joining.takes_vector(from, theirs))
      with_.rounds.ask_vector(from, from.last_heard);
    return;
  }
  if (is_equal) with_.joining.forget_folded(from, whole->entries);
  with_.joining.on_vector(from, theirs);
  // The hello may have overtaken a vector from the time when the peer was empty.
  if (!said || (whole != nullptr && whole->caveats > said->caveats())) return;
  if (sets_goal) found->second.wanted.emplace(theirs);
  // A worker may have been cut off for long.
  if (!is_child(from, *said)) first_sources_.on_vector(from, *said, theirs);
}

void catching_up::on_new_seed() {
  // Its sources knew nothing about the cluster to which this seed may lead.
  if (!std::exchange(provisional_, false)) return;
  done_ = false;
  pause_ = with_.options.hello_min;
}

bool catching_up::knows_source() const {
  return !with_.durability.sources().empty() || with_.durability.has_lost_records();
}

source_facts catching_up::gather(instant now) const {
  const auto is_down = [&](const auto& each) { return with_.seeds.is_down(each, now); };
  source_facts is{.seeds = with_.seeds.census(now),
                  .once_caught_up = with_.durability.had_caught_up(),
                  .knows_source = knows_source(),
                  .misses_source = std::ranges::any_of(with_.durability.sources(), is_down),
                  .waited = now >= started_ + seed_patience};
  // Any seed may have what this node has lost.
  is.misses_source |= with_.durability.has_lost_records() && is.seeds.answered < is.seeds.listed;
  for (const auto& [endpoint, each] : with_.peers.all()) {
    const std::optional<standing> said = with_.standings.of(each);
    // Another tab may be just as offline.
    if (!said || each.attached == role::sibling || each.closed || with_.standings.is_silent(each, now))
      continue;
    const bool named = is.seeds.peers.contains(each.id);
    const bool child = is_child(each, *said);
    // A host name is listed only when its lookup has ended.
    const bool first = is.seeds.listed == 0 && is.others.empty() && !(child && is.seeds.pending);
    is.others.push_back({each.id, *said, named || first, child});
  }
  return is;
}

// A space that sleeps could not say the same.
bool catching_up::holds_back() const {
  return !role_rules(with_.options).has_only_attached_peers &&
         with_.postponed.waits_for_time(/*reserved=*/false);
}

void catching_up::choose(const source_facts& is, instant now) {
  verdict_ = judge_sources(is);
  std::erase_if(sources_,
                [this](const auto& each) { return std::ranges::count(verdict_.peers, each.first) == 0; });
  for (const replica_id who : verdict_.peers) {
    if (verdict_.founds || sources_.size() < most_sources) sources_.try_emplace(who);
  }
  std::size_t reached = 0;
  const peer* judge = nullptr;
  bool relies_on_loner = false;
  waits_for_time_ = false;
  for (auto& [who, each] : sources_) {
    const bool is_reached = each.wanted && with_.goals.reach(*each.wanted);
    // With a slow clock, this node hides updates that the source shows.
    const standing said = *with_.standings.of(*with_.peers.find(who));
    const bool hides = is_reached && said.told && !said.holds_back && holds_back();
    waits_for_time_ |= hides;
    reached += is_reached && !hides ? 1 : 0;
    if (is_reached) judge = with_.peers.find(who);
    relies_on_loner |= is_reached && (said.alone || is_child(*judge, said));
    each.reached_once |= is_reached;
    if (is_reached && said.has_data()) with_.durability.note_copied();
    // An earlier goal is enough for this, or two seeds would unsettle each other for ever.
    if (verdict_.founds && !each.reached_once) verdict_.settled = false;
  }
  if (!verdict_.suffices || (verdict_.founds && role_rules(with_.options).catches_up_after_keeper)) return;
  if (reached == 0 || (verdict_.founds && reached < sources_.size())) return;
  with_.joining.on_other_goal();
  if (!with_.joining.done() || with_.dead.wait_for(*judge, now)) return;
  done_ = true;
  provisional_ = relies_on_loner;
  sources_.clear();
  next_ = instant::max();
  with_.durability.note_caught_up();
}

// Peers announce each change of their standing, so these questions only make up for lost frames.
void catching_up::ask(const source_facts& is, instant now) {
  const bool due = next_ <= now;
  for (auto& [who, each] : sources_) {
    // Until the node has joined, its rounds bring the vector of some peer anyway.
    if (!with_.joining.done() && !verdict_.founds) break;
    const std::optional<goal>& wanted = each.wanted;
    if (wanted ? due && !wanted->lacking.empty() && with_.goals.is_outdated(*wanted) : due || !each.asked) {
      each.asked = true;
      with_.rounds.ask_vector(*with_.peers.find(who), now);
    }
  }
  if (due) {
    std::set<replica_id> asked = is.seeds.peers;
    for (const auto& [who, each] : sources_) asked.insert(who);
    if (const peer* const other = with_.peers.latest()) asked.insert(other->id);
    for (const auto& [endpoint, each] : with_.peers.all()) {
      // The transport watches the connection to a server.
      const bool watched = each.attached && sources_.contains(each.id);
      if (!watched && each.attached != role::sibling && asked.contains(each.id))
        with_.standings.ask(each, now);
    }
    pause_ = std::min(2 * pause_, is.waited ? with_.options.hello_max : standings::patience / 3);
  }
  if (due || next_ == instant::max()) next_ = with_.peers.known() != 0 ? now + pause_ : instant::max();
}

void catching_up::tick(instant now) {
  with_.joining.check();
  if (with_.joining.done()) joined_at_ = std::min(joined_at_, now);
  with_.rejoining.tick(now);
  with_.dead.tick(now);
  with_.durability.check_repair();
  const bool serves = role_rules(with_.options).starts_caught_up;
  // Any other node takes the source with which it catches up.
  if (done_ || serves) with_.dead.replace_judge(now);
  if (serves) {
    with_.partners.check();
    done_ = !with_.partners.is_damaged();
  } else if (!done_ && now < next_look_) {
    outdated_ = true;
  } else if (!done_) {
    // A look takes time for each peer, and each peer sends frames.
    const auto crowd = static_cast<std::int64_t>(with_.peers.all().size() / 16);
    next_look_ = now + crowd * std::chrono::milliseconds(4);
    outdated_ = false;
    first_sources_.check();
    const source_facts is = gather(now);
    // While a first node runs, its copier must not announce `awaits_copy`. The first node would take that for
    // data that it lacks, and let no other node catch up until the copy has ended.
    tells_of_source_ = !first_sources_.are_first_nodes() || with_.durability.has_lost_records() ||
                       (is.misses_source && !is.seeds.pending);
    choose(is, now);
    if (!done_) ask(is, now);
  }
  const bool has_disk = with_.options.storage != nullptr;
  // Until a seed answers, a job learns from the jobs that have started earlier whether disks vote.
  const bool disks_vote = with_.seeds.leads_to_disk() || (met_abstainer_ && with_.seeds.unanswered());
  // A node without seeds has only the doubt of a peer, and would send it back to that peer.
  const bool passes_doubt = !done_ && !with_.durability.had_caught_up() && !with_.seeds.empty();
  with_.standings.announce(
      {.told = true,
       .caught_up = done_,
       .once_caught_up = with_.durability.had_caught_up(),
       .settled = !done_ && verdict_.settled,
       .may_found = !done_ && verdict_.may_found,
       .has_disk = has_disk,
       .abstains = !has_disk && disks_vote,
       .adrift = !has_disk && !done_ && with_.seeds.unanswered(),
       .seed_has_disk = !has_disk && with_.seeds.has_disk(),
       .holds_back = holds_back(),
       .is_member = static_cast<bool>(with_.options.members),
       .awaits_copy = !verdict_.settled && knows_source() && tells_of_source_,
       .alone = provisional_ && !with_.seeds.has_others(),
       .doubt = passes_doubt ? verdict_.doubt : std::uint8_t{0},
       .has_written = !with_.durability.had_caught_up() && with_.durability.has_own_writes()});
}

// True if the node has all that it can get for now.
bool catching_up::is_stuck() const {
  return with_.joining.done() &&
         (waits_for_time_ || verdict_.stranded || (verdict_.founds && verdict_.settled));
}

bool catching_up::is_blocked() const {
  return !done_ && with_.joining.done() && (waits_for_time_ || (verdict_.lacks_seeds && verdict_.settled));
}

const peer* catching_up::doubting_seed() const {
  // If this node misses seeds itself, the doubt may be its own.
  if (!is_blocked() || verdict_.doubt == 0 || !verdict_.may_found) return nullptr;
  return with_.peers.latest([this](const peer& each) {
    const std::optional<standing> said = with_.standings.of(each);
    return sources_.contains(each.id) && said && said->settled && (!said->may_found || said->doubt != 0);
  });
}

bool catching_up::expects_data(const object_table& objects) const {
  if (done_) return false;
  if (!is_stuck() && (with_.seeds.greeted() || with_.seeds.may_answer())) return true;
  // The members that a restarted node remembers may all be gone.
  if (with_.durability.had_caught_up() || with_.seeds.empty()) return false;
  // A node whose only other seed never starts has nobody to catch up with.
  const auto of_program = [](const auto& each) { return !each.first.name.starts_with(reserved_names); };
  return !verdict_.may_found || verdict_.doubt != 0 || std::ranges::none_of(objects.all(), of_program);
}

bool catching_up::is_ready(instant now) {
  const bool gives_up = with_.peers.known() == 0 || is_stuck();
  return ready_ = ready_ || done_ || with_.seeds.none() || (gives_up && now >= started_ + ready_patience);
}

}  // namespace hearsay::gossip
