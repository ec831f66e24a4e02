// SPDX-License-Identifier: BSL-1.0
#pragma once

#include "object_handle.hpp"
#include "transport/dynamic/undo_steps.hpp"

namespace hearsay::js {

/// A document with its undo history. It also has the question `stable`. The news are a JSON Patch.
class document_handle final : public object_handle<document> {
 public:
  using object_handle::object_handle;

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
      return json(state.stable(question.at("path").get<std::string>()).str());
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
