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
  std::vector<gossip::diagnosis> problems() const override {
    using subject = gossip::problem::subject;
    std::vector<gossip::diagnosis> all = node_role::problems();
    if (std::string why = folder_->problem(); !why.empty())
      all.push_back({{subject::storage, {}, std::move(why)}, gossip::problem_kind::cannot_save});
    if (std::string why = folder_->doubt(); !why.empty())
      all.push_back({{subject::peer, "keeper", std::move(why)}, gossip::problem_kind::seed_silent});
    if (std::string why = folder_->about_seeds(); !why.empty())
      all.push_back({{subject::peer, "seed", std::move(why)}, gossip::problem_kind::seed_silent});
    return all;
  }
  void prepare(const gossip::object& opened, open_objects::maker* make) override {
    folder_->prepare(opened, make);
  }
  // The process itself would take that peer for its keeper.
  void add_peer(const std::string& endpoint) override {
    folder_->restore();
    folder_->add_seed(endpoint);
  }
  void set_trusted(std::set<public_key>) override {
    throw detail::worded<std::logic_error>(phrase::about_call("set_trusted") + "a node with " +
                                           phrase::option("shared_dir") + " trusts those that know its " +
                                           phrase::option("secret") + "; change that instead");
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
  void save() override {
    folder_->restore();
    core->waiting().wait(saved(), steady_now() + gossip::for_ever);
  }
  std::unique_ptr<condition> copied(std::size_t copies, sync_scope) override {
    folder_->restore();
    return std::make_unique<folder_copies>(*folder_, copies);
  }
  std::unique_ptr<condition> current(gossip::duration quiet) override {
    return std::make_unique<folder_caught_up>(*folder_, quiet);
  }
  const shared_folder* shared() const override { return folder_.get(); }

  // The folder stays a member in both cases, and the process never returns.
  bool leave(departure, detail::function_ref<void()> before_stop) override {
    before_stop();
    return folder_->stop() && !folder_->is_gone();  // this process may have had the last copy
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
