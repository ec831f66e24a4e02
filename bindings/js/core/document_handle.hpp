// SPDX-License-Identifier: BSL-1.0
#pragma once

#include "crdt/document/route.hpp"
#include "object_handle.hpp"
#include "transport/dynamic/undo_steps.hpp"

namespace hearsay::js {

/// A document with its undo history. It also has the question `stable`, which with `partly` allows the
/// end of the path to be absent. The news are a JSON Patch.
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
      if (question.at("ask") != "stable") return steps_.answer(state, question);
      const json_path path(question.at("path").get<std::string>());
      if (!question.contains("partly")) return json(state.stable(path).str());
      detail::route way(path);
      way.pin(detail::causal_access::store(state), way.follow(detail::causal_access::store(state)));
      return json(way.path().str());
    });
  }

  /// Sets a path to a value in JSON.
  void write(std::string_view path, std::string_view value, std::size_t, std::size_t) override {
    const json parsed = json::parse(value);
    const json_path at(path);
    change([&](document& state, replica& me) {
      steps_.write(state, me, at, [&] { state.set(me, at, parsed); });
    });
  }

  /// Calls `work`, which changes only what is at a path. If it throws, its changes are taken back.
  void change_at(const json_path& path, detail::function_ref<void(document&, replica&)> work) {
    change([&](document& state, replica& me) {
      steps_.together(state, me, [&] { steps_.write(state, me, path, [&] { work(state, me); }); });
    });
  }

  void update() override {
    change(
        [this](document& state, replica& me) { steps_.together(state, me, [&] { run_writes(state, me); }); });
  }

  json take_news() override {
    json patch;
    deliver([&](gossip::copy_inbox<document>::news& found) { patch = found.patch(seen_); });
    return patch;
  }

  void unfollow() override { object_handle::unfollow(), seen_ = {}; }

 private:
  dynamic::undo_steps steps_;
  document seen_;  // by the news so far
};

}  // namespace hearsay::js
