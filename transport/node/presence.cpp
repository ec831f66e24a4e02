// SPDX-License-Identifier: BSL-1.0
#include <atomic>
#include <list>
#include <utility>

#include <hearsay/node/presence.hpp>
#include <hearsay/wire/frame.hpp>

#include "transport/node/runner.hpp"
#include "transport/system/system.hpp"

namespace hearsay::detail {

presence_topic::presence_topic(core_ptr core, const std::string& name)
    : core_(std::move(core)), topic_(wire::hash(name)) {}

void presence_topic::publish(std::optional<bytes> value) const {
  core_->run([&](gossip::engine& engine) {
    engine.presences().publish(topic_, std::move(value), transport::steady_now());
  });
}

std::map<replica_id, bytes> presence_topic::others() const {
  std::map<replica_id, bytes> all;
  core_->run([&](gossip::engine& engine) { all = engine.presences().all(topic_); });
  return all;
}

subscription presence_topic::on_change(std::function<void()> listen) const {
  const auto due = std::make_shared<std::atomic<bool>>(false);
  const auto callback = core_.add_listener("presence", [due, listen = std::move(listen)] {
    due->store(false);
    listen();
  });
  std::list<std::function<void()>>::iterator place;
  core_->run([&](gossip::engine& engine) {
    place = engine.presences().on_change(topic_, [due, callback] {
      if (!due->exchange(true)) callback->post();
    });
  });
  return subscription([core = core_, topic = topic_, place, callback] {
    core->run([&](gossip::engine& engine) { engine.presences().ignore(topic, place); });
    callback->end();
  });
}

}  // namespace hearsay::detail
