// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/document/detail/transaction.hpp>
#include <hearsay/document/document_history.hpp>

#include "object_handle.hpp"

namespace hearsay::js {

/// A document. After the operation `remember`, it also has `undo`, `redo` and `end_step`, and the question
/// `history`. It always has the question `stable`. The news are a JSON Patch.
class document_handle final : public object_handle<document> {
 public:
  using object_handle::object_handle;

  json apply(const json& operation) override {
    const json& what = operation.at("do");
    if (what == "remember" && !history_) history_.emplace();
    if (what == "end_step" && history_) history_->end_step();
    if (what == "remember" || what == "end_step") return nullptr;
    if (!history_) return object_handle::apply(operation);
    json result;
    change([&](document& state, replica& me) {
      result = dynamic::carry_out(state, me, operation, *history_).value;
    });
    return result;
  }

  json query(const json& question) override {
    const auto what = question.value("ask", "");
    if (what == "history") return {history_ && history_->can_undo(), history_ && history_->can_redo()};
    if (what != "stable") return object_handle::query(question);
    return read([&](const document& state) {
      return json(state.stable(question.at("path").get<std::string>()).str());
    });
  }

  /// Sets a path to a value in JSON.
  void write(std::string_view path, std::string_view value, std::size_t, std::size_t) override {
    const json parsed = json::parse(value);
    change([&](document& state, replica& me) {
      history_ ? history_->set(state, me, path, parsed) : state.set(me, path, parsed);
    });
  }

  void update() override {
    change([this](document& state, replica& me) {
      const auto writes = [&] { run_writes(state, me); };
      history_ ? history_->together(state, me, writes) : detail::transaction::run(state, me, writes);
    });
  }

  json take_news() override {
    json patch;
    deliver([&](gossip::copy_inbox<document>::news& found) { patch = found.patch(seen_); });
    return patch;
  }

  void unfollow() override { object_handle::unfollow(), seen_ = {}; }

 private:
  std::optional<document_history> history_;
  document seen_;  // by the news so far
};

}  // namespace hearsay::js
