// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include <hearsay/spaces/client.hpp>

#include "local_copy.hpp"
#include "transport/spaces/client_pool.hpp"

namespace hearsay::js {

/// One space in one tab: its engine, and what connects that to the server, to other tabs and to their slots.
///
/// It numbers the *changes* that were made on this device. The server has saved the first `saved()` of them.
class space_replica final : spaces::client::host {
 public:
  /// The time in which a slot has to be merged.
  static constexpr gossip::duration merging_time = std::chrono::seconds(30);

  /// Without servers, there is no `client`. See `local_copy` for the other arguments.
  space_replica(const spaces::client::options& given, spaces::connection_pool::member& link,
                std::span<const std::byte> entries, bool stores);

  gossip::engine& engine() { return own_.engine; }
  spaces::client& client() { return client_.value(); }
  bool has_client() const { return client_.has_value(); }
  /// See `spaces::client::refuses`.
  bool refuses(gossip::instant since) {
    awaited_until_ = now() + std::chrono::seconds(1);
    return saved_ != changes_ && client().refuses(since, now());
  }
  /// See `spaces::client::hand_over`.
  void hand_over();
  /// Drops the stored batches if they have much that was deleted since.
  void make_room();
  record_log& log() { return *own_.log; }
  record_log::entry take_entry() { return own_.time.note(), log().take(); }

  /// @name The tab that holds a slot
  /// @{
  void greet_tab(std::uint32_t slot) { own_.greet(endpoint_of(tab, slot), now()); }
  void on_tab(std::uint32_t slot, std::span<const std::byte> frame) {
    own_.receive(endpoint_of(tab, slot), frame, now());
  }
  void forget_tab(std::uint32_t slot) { engine().detach(endpoint_of(tab, slot), now()); }
  /// @}
  /// Begins to merge the entries of another slot, through an engine on them. Ends in `message::merged`.
  void merge(std::uint32_t slot, std::span<const std::byte> entries);

  /// Does all work that is due, and returns the time until the next call.
  gossip::duration turn();

  std::uint64_t changes() const { return changes_; }
  std::uint64_t saved() const { return saved_; }
  /// The changes that the next entry of the log completes.
  std::uint64_t logged() const { return logged_; }

 private:
  using last_batches = std::map<replica_id, std::uint64_t>;
  struct guest {
    guest(std::uint32_t of, std::span<const std::byte> entries);
    const std::uint32_t slot;
    local_copy copy;
    last_batches written;  // the batches that the slot was responsible for when it was read
    const gossip::instant until = now() + merging_time;
  };
  static constexpr char tab = 't', slot_copy = 's';
  static std::string endpoint_of(char sort, std::uint32_t slot) { return sort + std::to_string(slot); }

  bool serve(guest& each, gossip::instant time);
  void adopt_writes(const guest& each);
  void count_changes();
  void confirm(gossip::instant time);
  void report();
  gossip::instant next() const;

  void fetch_token() override { tell(message::fetch_token); }
  void dial(const std::string& server) override { link_.dial(server); }
  void send(bytes data) override { link_.send(data); }
  std::size_t unsent() const override { return link_.unsent(); }
  void hang_up() override { link_.hang_up(); }
  gossip::instant heard_at() const override { return link_.heard_at(); }
  void on_silence() override { link_.on_silence(); }
  void admit(const std::string&, bool may_write) override { log().noted.may_write = may_write; }
  void on_server_time(std::uint64_t time) override { own_.time.set(static_cast<std::int64_t>(time)); }
  void on_pulse_time(std::uint64_t time) override { own_.time.on_pulse(time); }
  void pass_on(gossip::outgoing next) override;

  spaces::connection_pool::member& link_;
  local_copy own_;
  std::optional<spaces::client> client_;
  std::list<guest> guests_;
  std::map<std::uint32_t, std::optional<last_batches>> adopted_;  // the last `guest::written` of each slot
  std::uint64_t writes_ = 0;                                      // see `own_writes::number`
  std::uint64_t misses_ = 0;                                      // see `own_writes::misses`
  std::uint64_t changes_ = 0, saved_ = 0, logged_ = 0;
  bool merged_ = false;                                // a slot, which only a checkpoint saves
  std::shared_ptr<const gossip::copy_count> inquiry_;  // for the first `asked_` changes
  std::uint64_t asked_ = 0;
  gossip::instant awaited_until_{0};  // by a caller of `refuses`, which needs an inquiry
  std::string problem_;
};

}  // namespace hearsay::js
