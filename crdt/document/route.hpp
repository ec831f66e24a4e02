// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <boost/container/small_vector.hpp>

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include <hearsay/document/detail/path_store.hpp>
#include <hearsay/document/json_path.hpp>

namespace hearsay::detail {

/// A json_path whose syntax is right.
class route {
 public:
  /// One step: a key or an index without its escapes, or an id.
  struct token {
    short_string text{};
    dot id{};

    bool is_id() const noexcept { return id.counter != 0; }
    /// Whether it stands for the end of a list.
    bool is_end() const noexcept { return view_of(text) == "-"; }
    /// Its number, if it has the form of an index.
    std::optional<std::size_t> index() const noexcept;
    friend bool operator==(const token&, const token&) = default;
  };
  /// How far a route leads.
  struct spot {
    slot_number at;     ///< the last node that shows. It is `no_slot` for the root of an empty store
    std::size_t steps;  ///< the number of tokens that lead there
  };

  /// Throws std::invalid_argument if the path is no JSON Pointer.
  explicit route(const json_path& path);

  spot follow(const path_store& in) const;
  /// The node at the end of the route. Throws std::out_of_range if there is none.
  slot_number require(const path_store& in) const;
  /// The same for a node of one kind. Throws std::invalid_argument for another one.
  slot_number require(const path_store& in, json_kind kind) const;
  /// Throws the error that says why the route ends early.
  [[noreturn]] void refuse(const path_store& in, spot reached) const;

  /// Replaces the first tokens, which lead to a node, by keys and ids.
  void pin(const path_store& in, spot known);
  /// The route without its last token.
  route parent() const;
  json_path path(std::size_t steps = std::string::npos) const;
  /// The path in quotes, shortened for a message.
  std::string quoted(std::size_t steps = std::string::npos) const;

  boost::container::small_vector<token, 8> tokens;
};

/// A path in quotes, shortened for a message.
std::string quoted(const json_path& path);

}  // namespace hearsay::detail
