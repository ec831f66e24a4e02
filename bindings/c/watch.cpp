// SPDX-License-Identifier: BSL-1.0
//
// The functions of hearsay.h for watches.
#include <chrono>
#include <memory>
#include <mutex>
#include <optional>

#include "border.hpp"
#include "handles.hpp"

struct hearsay_watch {
  /// Begins with the whole value of the object.
  void subscribe() {
    const std::lock_guard lock(subscribing);
    listening = {};
    items->restart();
    const auto take = [to = items](const hearsay::c::json& news) { to->merge(news); };
    listening = by_item ? object->watch_items(take) : object->watch(take);
  }

  std::shared_ptr<hearsay::c::node_state> state;
  std::shared_ptr<hearsay::c::item_queue> items;
  std::optional<hearsay::any_object> object{};
  bool by_item = false;
  std::mutex subscribing{};
  hearsay::subscription listening{};
};

using hearsay::c::failed;
using hearsay::c::guarded;
using hearsay::c::required;
using hearsay::c::reset;

namespace {

hearsay_status watch_object(hearsay_object* object, bool by_item, hearsay_watch** watch) {
  reset(watch);
  return guarded([&] {
    required(watch, "watch");
    const auto& state = required(object, "object")->state;
    std::unique_ptr<hearsay_watch> made(
        new hearsay_watch{state, state->new_queue(false), object->object, by_item});
    made->subscribe();
    *watch = made.release();
  });
}

hearsay_status take_queue(hearsay_node* node, std::shared_ptr<hearsay::c::item_queue> hearsay_node::*queue,
                          const std::string& option, hearsay_watch** watch) {
  reset(watch);
  return guarded([&] {
    required(watch, "watch");
    required(node, "node")->state->require_own_process();
    const std::lock_guard lock(node->mutex);
    if (!(node->*queue))
      throw std::logic_error("the node lacks the option \"" + option + R"(": "watch", or has such a watch)");
    *watch = new hearsay_watch{node->state, std::move(node->*queue)};
  });
}

}  // namespace

hearsay_status hearsay_watch_object(hearsay_object* object, hearsay_watch** watch) {
  return watch_object(object, false, watch);
}
hearsay_status hearsay_watch_items(hearsay_object* tree, hearsay_watch** watch) {
  return watch_object(tree, true, watch);
}

hearsay_status hearsay_watch_events(hearsay_node* node, hearsay_watch** watch) {
  reset(watch);
  return guarded([&] {
    required(watch, "watch");
    const auto& state = required(node, "node")->state;
    *watch = new hearsay_watch{state, state->new_queue(true)};
  });
}

hearsay_status hearsay_watch_log(hearsay_node* node, hearsay_watch** watch) {
  return take_queue(node, &hearsay_node::log, "log", watch);
}
hearsay_status hearsay_watch_tokens(hearsay_node* node, hearsay_watch** watch) {
  return take_queue(node, &hearsay_node::token_requests, "token", watch);
}

int hearsay_watch_fd(hearsay_watch* watch) {
  return watch == nullptr || watch->state->inherited() ? -1 : watch->items->descriptor();
}

hearsay_status hearsay_watch_next(hearsay_watch* watch, int64_t timeout_ms, char** json) {
  reset(json);
  return guarded([&]() -> hearsay_status {
    using found = hearsay::c::item_queue::found;
    using clock = std::chrono::steady_clock;
    required(json, "json");
    required(watch, "watch")->state->require_own_process();  // a child would take the wakeups of its parent
    const auto end = clock::now() + hearsay::c::timeout_of(timeout_ms);
    for (;;) {
      const found next = watch->items->take(*json);
      if (next == found::item) return HEARSAY_OK;
      if (next == found::end) return failed(HEARSAY_STOPPED, "the watch has stopped");
      if (next == found::needs_all) watch->subscribe();
      const auto left = end - clock::now();
      if (left.count() <= 0) return failed(HEARSAY_TIMEOUT, "nothing has happened in this time");
      watch->items->wait(left);
    }
  });
}

void hearsay_watch_stop(hearsay_watch* watch) {
  if (watch != nullptr && !watch->state->inherited()) watch->items->end();
}

void hearsay_watch_close(hearsay_watch* watch) {
  if (watch == nullptr) return;
  if (watch->state->inherited()) return watch->items->abandon();
  delete watch;
}
