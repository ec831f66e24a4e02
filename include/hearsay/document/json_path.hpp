// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

#include <hearsay/crdt/dot.hpp>
#include <hearsay/document/detail/json_version.hpp>

namespace hearsay {

/// A place in a document: a JSON Pointer (RFC 6901), such as "/todos/0/title". The empty one is the whole
/// document. Add keys that come from users with `/`, which escapes them:
///
///     doc.set(me, hearsay::json_path("/files") / "a/b.txt" / "size", 5);  // "/files/a~1b.txt/size"
///
/// Instead of an index, a step can be `~@` and the id of an element; see `document_contents::stable`. RFC
/// 6901 forbids `~@`, so no key looks like that.
class json_path {
 public:
  /// The whole document.
  json_path() = default;
  /// Takes a JSON Pointer. The function that uses the path checks its syntax.
  json_path(std::string pointer) : text_(std::move(pointer)) {}
  /// The same from a view.
  json_path(std::string_view pointer) : text_(pointer) {}
  /// The same from a literal.
  json_path(const char* pointer) : text_(pointer) {}
  /// The same from a pointer of nlohmann json.
  json_path(const nlohmann::json::json_pointer& pointer) : text_(pointer.to_string()) {}

  /// The JSON Pointer.
  const std::string& str() const noexcept { return text_; }

  /// Adds a key.
  json_path& operator/=(std::string_view key);
  /// The path of a key of the map at `path`.
  friend json_path operator/(json_path path, std::string_view key) { return std::move(path /= key); }
  /// The path of an element of the list at `path`.
  friend json_path operator/(json_path path, std::size_t index) {
    return std::move(path /= std::to_string(index));
  }
  /// The same for the element with this id.
  friend json_path operator/(const json_path& path, dot id) { return fmt::format("{}/~@{}", path.text_, id); }
  /// The same for an `int`, so that 0 is not taken for a null pointer.
  friend json_path operator/(json_path path, int index) { return std::move(path /= std::to_string(index)); }

  /// Compares the texts.
  friend bool operator==(const json_path&, const json_path&) = default;

 private:
  std::string text_;
};

}  // namespace hearsay
