// SPDX-License-Identifier: BSL-1.0
#include <algorithm>
#include <optional>
#include <utility>

#include <hearsay/crdt/detail/key_collector.hpp>
#include <hearsay/gossip/detail/object/listeners.hpp>

namespace hearsay::gossip {

std::string describe(const std::exception_ptr& error) {
  try {
    std::rethrow_exception(error);
  } catch (const std::exception& known) {
    return known.what();
  } catch (...) {
    return "an exception that is not a std::exception";
  }
}

void inboxes::add(std::shared_ptr<inbox> box, inbox::waker wake) {
  box->wake_ = std::move(wake);
  all_.push_back(std::move(box));
}

void inboxes::remove(inbox& box) {
  std::erase_if(all_, [&](const auto& each) { return each.get() == &box; });
  wake();
}

bool inboxes::collect(bool local) const {
  return std::ranges::any_of(all_, [local](const auto& each) { return each->collects(local); });
}

bool inboxes::need_delta(bool local) const {
  return std::ranges::any_of(
      all_, [local](const auto& each) { return each->collects(local) && each->needs_delta(); });
}

void inboxes::observe(const void* state, bool local, hearsay::detail::function_ref<const void*()> change) {
  const void* changes = nullptr;
  collect_from(state, local, changes, [&] { return (changes = change()) != nullptr; });
}

void inboxes::observe_keys(const void* state, bool local, hearsay::detail::function_ref<bool()> change) {
  collect_from(state, local, nullptr, change);
}

void inboxes::collect_from(const void* state, bool local, const void* const& changes,
                           hearsay::detail::function_ref<bool()> change) {
  // An update within an update finds no spare list.
  std::unique_ptr<any_keys> keys;
  if (make_keys_ != nullptr && collect(local)) keys = spare_keys_ ? std::move(spare_keys_) : make_keys_();
  const auto note = [&](inbox& each) { each.note_any(state, changes, keys.get()); };
  bool changed = false;
  try {
    std::optional<hearsay::detail::key_collector> collector;
    const auto add_key = [](void* to, const void* key, bool shown) noexcept {
      static_cast<any_keys*>(to)->add(key, shown);
    };
    if (keys) collector.emplace(container_, add_key, keys.get());
    changed = change();
  } catch (...) {
    for_each(local, note);  // a part may be merged
    throw;
  }
  if (changed) for_each(local, note);
  if (keys) keys->clear(), spare_keys_ = std::move(keys);
}

void inboxes::restart(const void* state, const void* before) {
  for_each(false, [&](inbox& each) { each.restart_any(state, before); });
  complete();
}

void inboxes::for_each(bool local, hearsay::detail::function_ref<void(inbox&)> f) {
  for (const auto& each : all_) {
    try {
      if (each->collects(local)) f(*each);
    } catch (...) {
      failed();
    }
  }
}

void inboxes::complete() {
  for (const auto& each : all_) {
    if (!each->complete()) continue;
    ++each->updates_;
    if (each->due_ == 0) each->due_ = ++last_due_;
  }
  wake();
}

void inboxes::end_call(inbox& box) {
  box.called_ = box.running_ = false;
  // The copy of a listener that has thrown may lack any of its news.
  if (std::exchange(box.failed_, false) && box.kind_ == inbox::kind::entries) box.clear();
  wake();
}

void inboxes::failed() noexcept {
  if (!failure_) failure_ = std::current_exception();
}

void inboxes::wake() {
  // The kind whose listener is being called has the turn, unless the other kind has waited for longer.
  const auto rank = [](const inbox& box) { return box.called_ ? 0 : box.due_ != 0 ? box.due_ : UINT64_MAX; };
  std::uint64_t changes = UINT64_MAX, erasures = UINT64_MAX;
  for (const auto& each : all_) {
    if (each->kind_ == inbox::kind::changes) changes = std::min(changes, rank(*each));
    if (each->kind_ == inbox::kind::erasures) erasures = std::min(erasures, rank(*each));
  }
  std::vector<std::shared_ptr<inbox>> woken;  // a listener that is called at once may add others
  for (const auto& each : all_) {
    if (each->called_ || each->due_ == 0) continue;
    if (each->kind_ == inbox::kind::changes && erasures < each->due_) continue;
    if (each->kind_ == inbox::kind::erasures && changes < each->due_) continue;
    each->called_ = true;
    woken.push_back(each);
  }
  for (const auto& each : woken) {
    try {
      if (each->wake_()) continue;
      each->clear();
      each->due_ = 0;
      each->called_ = false;
    } catch (...) {
      failed();
    }
  }
}

}  // namespace hearsay::gossip
