// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <hearsay/crdt/detail/function_ref.hpp>
#include <hearsay/document/document.hpp>

#include "text_reversal.hpp"

/// What a change has done to a document, in a form that can be taken back after others have changed it, too.
namespace hearsay::detail::undoing {

/// A copy of a value, with its kinds and the ids of its elements.
struct picture {
  json_kind kind = json_kind::absent;
  std::string step{};               ///< from its parent: an escaped key, or `~@` and an id
  nlohmann::json value{};           ///< of a scalar, a counter or a text
  std::vector<picture> children{};  ///< of a list, or of a map by ascending step
  character_runs runs{};            ///< of a text
};

/// The steps of elements that have returned as copies, by their old steps.
using new_ids = std::map<std::string, std::string>;

/// One difference. Its path has ids instead of indexes.
struct action {
  enum class sort : std::uint8_t {
    made,      ///< a key was added: `after` has a scalar, or an empty value of another kind
    created,   ///< `before` has become a record, whose pieces are in `parts`
    gone,      ///< a key was erased: `before`
    replaced,  ///< `before` has become `after`, which is a scalar, or an empty or equal value of another kind
    counted,   ///< a counter
    edited,    ///< a text
    inserted,  ///< an element
    erased,    ///< the element `before`
    moved,     ///< an element
  };

  sort is;
  std::string path;
  picture before{}, after{};
  std::string follows{};  ///< the step of the element behind which an erased or moved one was
  std::size_t index = 0;  ///< where it was, in case that one is gone; or the byte at which an excerpt began
  std::vector<dot> writes{};  ///< the scalars, markers and moves that were at the path afterwards
  std::vector<action> parts{};
  std::shared_ptr<const document> leaves{};  ///< what the change has removed, if that includes `before`
  bool is_excerpt = false;  ///< whether `before` and `after` have only the part of a text around an edit

  /// About its memory.
  std::size_t size_bytes() const;
  /// Follows elements that have returned.
  void rename(const new_ids& all);
};

/// Calls `change()`, and appends what it has done at a path; see `document_history::record`.
void observe(document& x, replica& by, const json_path& path, function_ref<void()> change,
             std::vector<action>& to);

/// The same for a `change()` that replaces some characters of a text. If nobody has changed the excerpt of
/// the `last` action, that grows to cover these characters, and the new action has the same one.
void observe_splice(const document& x, const json_path& path, std::size_t position, std::size_t count,
                    function_ref<void()> change, action* last, std::vector<action>& to);

/// Takes the actions of a step back as far as nobody has overwritten them. Appends what that does to
/// `inverse`, and adds to `renamed`.
void take_back(document& x, replica& by, std::span<const action> step, std::vector<action>& inverse,
               new_ids& renamed);

}  // namespace hearsay::detail::undoing
