// SPDX-License-Identifier: BSL-1.0
#include <stdexcept>

#include "transport/node/folder/folder_conditions.hpp"
#include "transport/node/roles/node_role.hpp"
#include "transport/system/phrases.hpp"

namespace hearsay::transport {
namespace {

// A node with a `shared_dir`. It has no disk of its own, and relies on the keeper of the folder.
class folder_process final : public node_role {
 public:
  explicit folder_process(std::unique_ptr<shared_folder> folder)
      : node_role(folder->mirror()), folder_(std::move(folder)) {}

  detail::role_traits traits() const override {
    return {.copies_for_child = 1, .resumes = true, .needs_leave = false, .interchangeable = true};
  }
  std::optional<gossip::diagnosis> problem() const override {
    std::string why = folder_->problem();
    if (why.empty()) return std::nullopt;
    return gossip::diagnosis{{gossip::problem::subject::storage, {}, std::move(why)},
                             gossip::problem_kind::cannot_save};
  }
  void prepare(const gossip::object& opened, open_objects::maker* make) override {
    folder_->prepare(opened, make);
  }
  void set_online(bool online) override {
    if (!online)
      throw detail::worded<std::logic_error>(phrase::about_call("set_online") + "a node with " +
                                             phrase::option("shared_dir") +
                                             " needs its connection to the other processes");
    core->set_online(true);
  }

  bool stores() const override { return true; }
  std::string folder() const override { return folder_->path(); }
  std::unique_ptr<condition> saved() override { return std::make_unique<folder_synced>(*folder_); }
  void save() override { core->waiting().wait(saved(), steady_now() + gossip::for_ever); }
  std::unique_ptr<condition> copied(std::size_t copies, sync_scope) override {
    return std::make_unique<folder_copies>(*folder_, copies);
  }
  std::optional<node_options> exporter(const std::string& file) const override {
    return folder_->options_for_copy(file);
  }

  // The folder stays a member in both cases, and the process never returns.
  bool leave(departure, detail::function_ref<void()> before_stop) override {
    before_stop();
    return folder_->stop();
  }
  void stop(bool) noexcept override { folder_->stop(); }

 private:
  const std::unique_ptr<shared_folder> folder_;
};

}  // namespace

std::unique_ptr<node_role> start_folder_process(const node_options& options) {
  return std::make_unique<folder_process>(std::make_unique<shared_folder>(options));
}

}  // namespace hearsay::transport
