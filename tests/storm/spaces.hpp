// SPDX-License-Identifier: BSL-1.0
#pragma once

#include "tests/spaces/world.hpp"
#include "tests/storm/deployment.hpp"

namespace storm {

/// Two spaces on one sync server, or on two of which the second follows the first. A further server is there
/// for moves. The processes are the clients, of which some are the tabs of one browser.
class spaces : public deployment {
 public:
  static constexpr std::array names{"a", "b"};
  struct server {
    spaces_test::server_machine& machine;
    copy disk;
  };
  struct server_backup {
    std::map<std::string, spaces_test::memory_store::content> content;
    copy of;
    moment taken;
  };

  explicit spaces(std::uint64_t seed = 1, std::size_t partners = 2);
  /// Draws other limits, and adds clients.
  void vary();

  process& add_client(const std::string& space, bool reader = false);
  void start(process& at) override;
  void kill(process& at) override;
  /// Ends a client, and empties its disk.
  void wipe(process& at);
  /// Destroys a server, and starts another one with a backup, or empty.
  void replace(server& which, const std::optional<server_backup>& with);
  server_backup back_up(const server& which) { return {which.machine.disk.all, which.disk, judge.now()}; }
  /// Deletes a space by mistake, and restores its servers.
  void delete_and_restore(const std::string& space);
  void damage();
  /// Lets the second server return after a day, and stops the first one as soon as the status allows that.
  void return_after_a_day(const std::function<void()>& meanwhile);
  /// Moves a space to the further server, and deletes it on the old ones.
  void move(const std::string& space, bool trusts_status);

  instant now() const override { return world.now; }
  void come_or_go() override;
  void disturb() override;
  void strike(const promise& said) override;
  void retire(process& which) override;
  void operate(const std::function<void()>& meanwhile) override;
  void heal() override;
  void isolate(process& which) override;
  std::size_t most_copies(const process& at) const override { return at.reader ? 0 : 2; }

  spaces_test::world world;
  std::deque<server> servers;

 private:
  spaces_test::device& device_of(const process& at) { return *devices_.at(at.number); }
  std::vector<server*> servers_of(const std::string& space);
  void add_tab(const process& beside);
  void check_refusal(const process& at);
  void check_server(server& which, const std::string& space);
  void stop(server& which);
  void stop(process& at);
  void change_right(process& at, bool may_write);
  void leave_page(process& at);
  void run_job(process& at);
  /// Lets the server make a checkpoint, so that all writes leave its log. Then ends all clients.
  void end_log(process& user);
  void await_clean_status(server& of);
  void correct_fast_servers();
  void correct_fast_follower();
  void copy_beside_early_write();
  void restore_beside_one_client();
  void put_before_old_erase();
  void copy_folder(process& from, process& to);

  bool advance(duration most, const std::function<bool()>& done) override;
  confirmation wait_for_copies(process& at, std::size_t wanted) override;
  const records& records_of(const process& at) override { return device_of(at).disk->records(); }
  copies lasting_copies(const std::string& space) override;
  std::string trouble() override;
  void await_silence() override;
  void check_disks() override;
  bool must_agree(process& at) override;

  std::vector<spaces_test::device*> devices_;
  std::map<std::size_t, copy> connected_;  // the disk of the server that each client has heard last
  std::set<std::size_t> tabs_;
  std::set<std::string> moved_;
  bool has_small_spaces_ = false, has_set_clocks_ = false;
  std::map<std::string, instant> locked_out_;  // until then, since a revocation may be dated ahead
  std::optional<server_backup> backup_;
};

}  // namespace storm
