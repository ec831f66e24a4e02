// SPDX-License-Identifier: BSL-1.0
#include "undo_steps.hpp"

#include <stdexcept>
#include <string>

#include <hearsay/document/detail/transaction.hpp>

#include "operation_reader.hpp"
#include "structured.hpp"

namespace hearsay::dynamic {

bool undo_steps::is_setting(const json& operation) {
  const auto what = operation.find("do");
  return what != operation.end() && (*what == "remember" || *what == "begin_step" || *what == "end_step");
}

void undo_steps::carry_out(const json& setting) {
  operation_reader in(kind::document, setting);
  const std::string& what = in.string("do");
  in.require_no_others();
  if (what != "remember") {
    in_step_ = what == "begin_step";
    if (history_) history_->end_step();
  } else if (!history_) {
    history_.emplace();
  }
}

any_object::outcome undo_steps::carry_out(document& state, replica& me, const json& operation) {
  operation_reader in(kind::document, operation);
  const std::string& what = in.string("do");
  any_object::outcome result{.existed = true};
  const auto change = [&] { result = dynamic::carry_out(state, me, operation); };
  if (what == "undo" || what == "redo") {
    in.require_no_others();
    if (!history_) throw std::invalid_argument("this document has no history: open it with the option undo");
    what == "undo" ? history_->undo(state, me) : history_->redo(state, me);
  } else if (!history_) {
    change();
  } else if (what == "patch" && operation.dump().find("seen\":") == std::string::npos) {
    const json& operations = in.member("patch");
    in.require_no_others();
    history_->patch(state, me, operations);
    end_single_step();
  } else if (what == "splice" && !in.has("seen")) {  // `write` would copy the whole text
    const json_path path(in.string("path"));
    const std::size_t at = in.has("at") ? in.size("at") : state.size(path), count = in.size("count");
    const std::string& characters = in.string("text");
    in.require_no_others();
    result.existed = state.contains(path);
    splice(state, me, path, at, count, characters);
  } else {  // without a path that is up to date, it can change any part of the document
    write(state, me, in.has("path") && !in.has("seen") ? in.string("path") : "", change);
  }
  return result;
}

undo_steps::json undo_steps::answer(const document& state, const json& question) const {
  if (question != json{{"ask", "history"}}) return dynamic::answer(state, question);
  return {{"can_undo", history_ && history_->can_undo()}, {"can_redo", history_ && history_->can_redo()}};
}

void undo_steps::write(document& state, replica& me, const json_path& path,
                       detail::function_ref<void()> change) {
  if (!history_) return change();
  history_->record(state, me, path, change);
  end_single_step();
}

void undo_steps::splice(document& state, replica& me, const json_path& path, std::size_t position,
                        std::size_t count, std::string_view characters) {
  if (!history_) return void(state.splice(me, path, position, count, characters));
  history_->splice(state, me, path, position, count, characters);
  end_single_step();
}

void undo_steps::together(document& state, replica& me, detail::function_ref<void()> writes) {
  history_ ? history_->together(state, me, writes) : detail::transaction::run(state, me, writes);
}

void undo_steps::end_single_step() {
  if (history_ && !in_step_) history_->end_step();
}

}  // namespace hearsay::dynamic
