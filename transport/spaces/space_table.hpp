// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <list>
#include <map>
#include <memory>
#include <random>
#include <set>
#include <string>

#include "transport/spaces/comparisons.hpp"
#include "transport/spaces/expiry_mark.hpp"
#include "transport/spaces/first_copies.hpp"
#include "transport/spaces/moved_spaces.hpp"
#include "transport/spaces/ticket_shelf.hpp"

namespace hearsay::spaces {

/// The spaces that a server has in use. It loads one when a frame needs its engine, and unloads it when it is
/// idle, or when memory is short. It forgets a space that sleeps and has no client.
///
/// > A space is read from the store only after all its writes are confirmed. So it never has two engines.
class space_table {
 public:
  struct needs {
    const server_options& options;
    store& disk;
    server::host& host;
    post& out;
    server_stats& stats;
    std::mt19937_64& random;
    first_copies& copies;
    moved_spaces& moved;
    expiry_mark& expiries;
    spaces::comparisons& comparisons;
  };
  /// A client that the table cannot serve. The caller has to close its channel.
  struct dismissal {
    link client;
    reason cause;
    std::string text;
  };

  /// The frames that may wait while a space is loaded, in bytes.
  static constexpr std::size_t most_waiting = std::size_t{256} << 10;
  /// A space that was loaded only because it differs from that of a partner sleeps after this time, if it has
  /// all.
  static constexpr duration brief_time = std::chrono::seconds(2);

  /// See `server_stats::damaged`.
  static constexpr std::size_t most_damaged = 100;

  explicit space_table(const needs& with) : with_(with) {}

  /// Loads a space at once, and keeps it loaded until `stop`. Partners without a prefix share it. Calls
  /// `after_step` before each of its writes reaches the store. `types` takes the place of
  /// `server_options::make_object`.
  gossip::engine& pin(const std::string& name, decltype(server_options::make_object) types,
                      std::function<void(instant)> after_step, instant now);
  /// Passes on what the caller has done with that engine. Returns the store's number of its last write.
  std::uint64_t serve_pinned(instant now);
  /// That number alone.
  std::uint64_t last_pinned_write() const { return pinned_->live()->storage().last_write(); }

  /// The number of clients of a space.
  std::size_t clients_of(const std::string& name) const;
  /// See `space::admit`.
  void admit(const std::string& name, link client, space::terms allowed, instant now);
  /// Removes a client.
  void remove(const std::string& name, link client, instant now);
  /// Takes the ticket of a client, without waking the space.
  void inherit(const std::string& name, gossip::grant left, instant now);
  /// See `space::on_retry`.
  void on_retry(const std::string& name, link client, bool withdrawn, instant now);
  /// Takes a frame of a client of this space, or of a partner that shares it.
  void receive(const std::string& name, link from, bytes frame, instant now);

  /// See `comparisons::add_partner`.
  void add_partner(server::connection partner, const std::string& prefix, bool answers_probes, instant now);
  void remove_partner(server::connection partner, instant now);
  /// Repeats what a space that is awake has told the partners for which it waits.
  void announce_again(const std::string& name, instant now);
  /// Wakes a space in its turn, unless it has the content that a partner has reported. See
  /// `differences::add`.
  void compare(const std::string& name, server::connection partner, const std::optional<fingerprint>& theirs,
               bool must_wake, instant now);
  /// The same for the message `rested`, with the hash of the partner's version vector.
  void on_rested(const std::string& name, server::connection partner, std::uint64_t vector, instant now);
  /// True if the pinned space has all that this partner had.
  bool has_copied_pinned(server::connection partner) const;
  /// True if a frame waits until its space is read. O(spaces).
  bool has_waiting_frames() const;
  /// See `server::repair`, and with `accepts`, `server::accept_damage`.
  void repair(const std::string& name, bool accepts, instant now);

  /// Dismisses the clients of a space.
  void dismiss(const std::string& name, const refusal& why, instant now);
  /// Removes a space from memory and from the store, and dismisses its clients. Returns the number of the
  /// write.
  std::uint64_t erase(const std::string& name, const refusal& why, instant now);
  /// Unloads all spaces as soon as they are settled. They must have no links any more.
  void stop(instant now);
  bool empty() const { return all_.empty(); }

  void stored(instant now);
  void tick(instant now);
  instant next() const;

  /// The clients that have to go.
  std::vector<dismissal> dismissed;

 private:
  enum class phase : std::uint8_t {
    unknown,  // the store has not been asked
    reading,  // another thread finds or loads the space
    resting,
    awake,
    closing,  // the engine is gone, and the store has to confirm its writes
  };
  struct entry : shared_space {
    using shared_space::shared_space;
    phase is = phase::unknown;
    stored_space known{};  // while it rests
    bool exists = false;   // in the store
    bool wanted = false;   // by a frame or a client, so it has to be loaded
    bool brief = false;    // see `brief_time`
    bool accepts_damage = false;
    std::vector<std::pair<link, bytes>> waiting{};
    std::size_t waiting_bytes = 0;
    std::uint64_t last_write = 0, memory = 0;
    instant due = instant::max(), ranked_at{0};
    std::list<entry*>::iterator rank{};  // in `by_use_`, while it is awake
  };
  struct by_time {
    bool operator()(const std::pair<instant, entry*>& a, const std::pair<instant, entry*>& b) const {
      return a.first != b.first ? a.first < b.first : a.second->name() < b.second->name();
    }
  };

  entry& entry_for(const std::string& name);
  void advance(entry& of, instant now);
  void read(entry& of, std::function<void()> work, std::function<void(entry&, instant)> done);
  void look_up(entry& of);
  void rest(entry& of, instant now);
  void load(entry& of, instant now);
  void put_off(entry& of, instant next_attempt);
  void wake(entry& of, std::unique_ptr<loaded_space> loaded, instant now);
  void take(entry& of, link from, bytes frame, instant now);
  void take_waiting(entry& of, instant now);
  void serve(entry& of, instant now);
  void unload(entry& of, bool whole);
  bool make_room(std::uint64_t needed, const entry& spared, instant now);
  void dismiss(entry& of, reason cause, const std::string& text, instant now);
  void set_memory(entry& of, std::uint64_t memory);
  void note_damage(const std::string& name, bool damaged);
  void schedule(entry& of, instant due);
  void forget(entry& of);

  const needs with_;
  std::map<std::string, std::shared_ptr<entry>, std::less<>> all_;
  std::set<std::pair<instant, entry*>, by_time> due_;
  std::list<entry*> by_use_;       // those that are awake, the least recently used first
  std::set<std::string> writing_;  // those that wait for a confirmation
  ticket_shelf tickets_;
  entry* pinned_ = nullptr;
  std::function<void(instant)> after_step_;
  bool stopping_ = false;
};

}  // namespace hearsay::spaces
