// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include <hearsay/document/detail/transaction.hpp>

#include "crdt/document/change.hpp"
#include "crdt/document/route.hpp"
#include "object_handle.hpp"
#include "transport/dynamic/undo_steps.hpp"

namespace hearsay::js {

/// A document with its undo history. It also has the question `stable`, which with `partly` allows the
/// end of the path to be absent, and with `seen` refers to the news so far. The news are a JSON Patch. Within
/// an update, the question `draft` returns such a patch since its last answer, or one with the whole value.
class document_handle final : public object_handle<document> {
 public:
  using object_handle::object_handle;
  using object_handle::read;

  json apply(const json& operation) override {
    json result;
    if (dynamic::undo_steps::is_setting(operation)) {
      steps_.carry_out(operation);
    } else {
      change([&](document& state, replica& me) { result = steps_.carry_out(state, me, operation).value; });
    }
    return result;
  }

  json query(const json& question) override {
    if (!question.contains("ask")) return object_handle::query(question);
    return read([&](const document& state) {
      if (question.at("ask") == "draft") return patch_draft(state);
      if (question.at("ask") != "stable") return steps_.answer(state, question);
      const json_path path(question.at("path").get<std::string>());
      if (question.contains("seen")) return json(seen_.stable(path).str());
      if (!question.contains("partly")) return json(state.stable(path).str());
      return json(partly_stable(state, path).str());
    });
  }

  /// Sets a path to a value in JSON. A text or a counter there keeps its kind.
  void write(std::string_view path, std::string_view value, std::size_t, std::size_t) override {
    const json parsed = json::parse(value);
    const json_path at(path);
    change([&](document& state, replica& me) {
      steps_.write(state, me, at, [&] { detail::set_keeping_kind(state, me, at, parsed); });
    });
  }

  /// Calls `work`, whose changes can be undone if it makes them through the steps. If it throws, all are
  /// taken back.
  void change_together(detail::function_ref<void(document&, replica&, dynamic::undo_steps&)> work) {
    change(
        [&](document& state, replica& me) { steps_.together(state, me, [&] { work(state, me, steps_); }); });
  }

  void update() override {
    const std::uint64_t outer = std::exchange(running_update_, ++updates_);
    const std::size_t earlier = restorers_.size();
    try {
      change([this](document& state, replica& me) {
        steps_.together(state, me, [&] { run_writes(state, me); });
      });
    } catch (...) {
      for (; restorers_.size() > earlier; restorers_.pop_back()) restorers_.back()();
      running_update_ = outer;
      draft_.reset();
      throw;
    }
    running_update_ = outer;
    if (outer == 0) restorers_.clear(), draft_.reset();
  }
  /// The number of the innermost call of `update` that is running, or 0.
  std::uint64_t running_update() const { return running_update_; }
  /// Calls `restore` if that one fails, or one around it.
  void on_failure(std::function<void()> restore) { restorers_.push_back(std::move(restore)); }

  json take_news() override {
    json patch;
    deliver([&](gossip::copy_inbox<document>::news& found) { patch = found.patch(seen_); });
    return patch;
  }

  void unfollow() override { object_handle::unfollow(), seen_ = {}; }

 private:
  struct draft {
    document shown, changes{};
  };

  void change(detail::function_ref<void(document&, replica&)> work) {
    object_handle::change([&](document& state, replica& me) {
      if (!draft_) return work(state, me);
      const document delta = detail::transaction::run(state, me, [&] { work(state, me); });
      if (draft_) draft_->changes.merge(delta);  // an inner update may have failed
    });
  }

  json patch_draft(const document& state) {
    if (draft_) return draft_->shown.apply(std::exchange(draft_->changes, {}));
    draft_ = draft{state};
    return state.whole_patch();
  }

  // A write would create a map in place of a list that has not arrived yet, and that would hide the list.
  static json_path partly_stable(const document& state, const json_path& path) {
    const detail::path_store& store = detail::causal_access::store(state);
    detail::route way(path);
    const detail::route::spot known = way.follow(store);
    const bool in_map = store.live() && state.kind(way.path(known.steps)) == json_kind::map;
    for (std::size_t step = known.steps + (in_map ? 1 : 0); step < way.tokens.size(); ++step) {
      if (way.tokens[step].is_end() || way.tokens[step].index())
        throw std::out_of_range(
            fmt::format("document: there is no element {}: wait for ready, or create it or its parent",
                        way.quoted(step + 1)));
    }
    way.pin(store, known);
    return way.path();
  }

  dynamic::undo_steps steps_;
  document seen_;  // by the news so far
  std::optional<draft> draft_;
  std::uint64_t updates_ = 0, running_update_ = 0;
  std::vector<std::function<void()>> restorers_;
};

}  // namespace hearsay::js
