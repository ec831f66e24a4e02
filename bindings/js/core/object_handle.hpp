// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <memory>
#include <utility>

#include "handle.hpp"
#include "transport/dynamic/states.hpp"

namespace hearsay::js {

/// What the handles of all kinds have in common. `Inbox` collects the news.
template <class T, class Inbox = gossip::copy_inbox<T>>
class object_handle : public handle {
 public:
  object_handle(gossip::engine& in, kind type, const std::string& name, std::uint32_t number)
      : engine_(in), kind_(type), number_(number), object_(in.open<T>(name, now())) {}
  /// A second handle for the object of another one.
  template <class Other>
  object_handle(const object_handle<T, Other>& of, std::uint32_t number)
      : engine_(of.engine_), kind_(of.kind_), number_(number), object_(of.object_) {}

  json apply(const json& operation) override {
    json result;
    change([&](T& state, replica& me) { result = dynamic::apply_to(state, me, kind_, operation).value; });
    return result;
  }

  json query(const json& question) override {
    return read([&](const T& state) -> json {
      if (question.contains("key"))
        return dynamic::json_at(state, question["key"].get_ref<const std::string&>());
      if constexpr (dynamic::structured<T> || std::same_as<T, common::text>) {
        if (!question.empty()) return dynamic::answer(state, question);
      }
      return dynamic::whole_json(state);
    });
  }

  void update() override {
    change([this](T& state, replica& me) { run_writes(state, me); });
  }

  void unfollow() override {
    if (box_) object_->ignore(std::exchange(box_, nullptr));
    has_news_ = false;
  }

 protected:
  /// Calls `work(state, me)` in an update, or in the one that is running.
  void change(detail::function_ref<void(T&, replica&)> work) {
    if (running_.first != nullptr) return work(*running_.first, *running_.second);
    engine_.update(
        object_, [&](T& state, replica& me) { work(state, me); }, now());
  }
  /// Calls `run_update` within such an update.
  void run_writes(T& state, replica& me) {
    const auto outer = std::exchange(running_, {&state, &me});
    const bool done = run_update();
    running_ = outer;
    if (!done) throw failed_update();
  }
  auto read(const auto& look) const {
    return running_.first != nullptr ? look(std::as_const(*running_.first)) : object_->read(look);
  }

  /// Calls `listen` with the news of the inbox, if there are any.
  void deliver(auto listen) {
    if (!box_) {
      if constexpr (std::is_default_constructible_v<Inbox>) {
        box_ = std::make_shared<Inbox>();
      } else {
        box_ = std::make_shared<Inbox>(watch_options());
      }
      object_->subscribe(box_, [this] { return announce(), has_news_ = true; });
    }
    if (std::exchange(has_news_, false)) object_->deliver(*box_, listen);
  }
  void announce() const { tell(message::changed, std::string_view(), number_); }
  bool is_followed() const { return box_ != nullptr; }
  /// Grows with each erasure.
  std::uint64_t era() const { return object_->key().era; }

 private:
  template <class, class>
  friend class object_handle;

  gossip::engine& engine_;
  const kind kind_;
  const std::uint32_t number_;
  const std::shared_ptr<gossip::replicated<T>> object_;
  std::shared_ptr<Inbox> box_;
  bool has_news_ = false;
  std::pair<T*, replica*> running_{};  // during `update`
};

}  // namespace hearsay::js
