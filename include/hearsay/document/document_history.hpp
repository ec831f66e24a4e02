// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <memory>
#include <string_view>

#include <hearsay/crdt/detail/function_ref.hpp>
#include <hearsay/document/document.hpp>

namespace hearsay {

/// Undo and redo for one person who changes a document with others. Only the person's own changes are undone.
/// A value that somebody else has replaced meanwhile stays, and so does what others have added to a map, a
/// list, a text or a counter.
///
///     hearsay::replica alice, bob;
///     hearsay::document x;
///     hearsay::document_history mine;
///     mine.set(x, alice, "/todos/-", "milk");
///     x.set(bob, "/todos/-", "tea");
///     mine.undo(x, alice);  // x.get("/todos") is ["tea"]
///     mine.redo(x, alice);  // x.get("/todos") is ["milk", "tea"]
///
/// Make all changes of this person through the history. They belong to one step until `end_step` is called. A
/// history belongs to one document, and is not replicated. Each function returns the delta, and changes
/// nothing if it throws. It costs time for a copy of the value at its path, and for the ids of the list that
/// has it. `splice` copies only the characters around its edit.
///
/// Undoing the insertion of an element erases it with all that is in it. An erased element returns as a copy
/// with a new id. So if two people erase the same one and both undo that, it is there twice.
///
/// A history drops its steps when it notices that the whole object was erased. It can miss that only if its
/// user has never added anything to the document.
class document_history {
 public:
  /// The type of values and patches.
  using json = nlohmann::json;

  /// A history of at most `steps` steps, which hold about `room` bytes of old and new values. The last
  /// step may be larger.
  explicit document_history(std::size_t steps = 1000, std::size_t room = std::size_t{16} << 20);
  /// Takes the steps of `other`, which can then only be destroyed or assigned to.
  document_history(document_history&& other) noexcept;
  /// The same.
  document_history& operator=(document_history&& other) noexcept;
  /// Leaves the document as it is.
  ~document_history();

  /// @{
  /// Calls the mutator of `document` with this name, and notes what it has done.
  document set(document& x, replica& by, const json_path& path, const json& value) {
    return record(x, by, path, [&] { x.set(by, path, value); });
  }
  document assign(document& x, replica& by, const json_path& path, const json& value) {
    return record(x, by, path, [&] { x.assign(by, path, value); });
  }
  document insert(document& x, replica& by, const json_path& path, const json& value) {
    return record(x, by, path, [&] { x.insert(by, path, value); });
  }
  document erase(document& x, replica& by, const json_path& path) {
    return record(x, by, path, [&] { x.erase(by, path); });
  }
  document move(document& x, replica& by, const json_path& element, std::size_t to) {
    return record(x, by, element, [&] { x.move(by, element, to); });
  }
  document splice(document& x, replica& by, const json_path& path, std::size_t position, std::size_t count,
                  std::string_view characters);
  document increment(document& x, replica& by, const json_path& path, std::int64_t amount = 1) {
    return record(x, by, path, [&] { x.increment(by, path, amount); });
  }
  document patch(document& x, replica& by, const json& operations);
  /// @}

  /// The same for any other mutators. `change()` calls those of `x`, and must change only what is at `path`.
  /// It may also insert or move the element there.
  document record(document& x, replica& by, const json_path& path, detail::function_ref<void()> change);
  /// Calls `change()`, which calls the functions above. If it throws, all their changes are taken back.
  document together(document& x, replica& by, detail::function_ref<void()> change);

  /// Ends a step. All changes of a step are undone together.
  void end_step() noexcept;
  /// Whether there is a step to undo.
  bool can_undo() const noexcept;
  /// Whether there is a step to redo. A new change removes all of them.
  bool can_redo() const noexcept;
  /// Undoes the last step of which something is left. Does nothing if there is none.
  document undo(document& x, replica& by);
  /// Repeats the step that was undone last, in the same way.
  document redo(document& x, replica& by);

 private:
  class parts;
  std::unique_ptr<parts> parts_;
};

}  // namespace hearsay
