// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <compare>
#include <cstddef>
#include <string>
#include <string_view>

namespace hearsay {

/// The public half of a `key_pair`. Other nodes know a node by it. Its text has 43 characters (base64url).
class public_key {
 public:
  /// Parses the text of a key. Throws `std::invalid_argument` if it is not one.
  explicit public_key(std::string_view text);
  /// A key with these bytes. Throws `std::invalid_argument` if it cannot be used.
  explicit public_key(const std::array<std::byte, 32>& bytes);

  /// The key as text.
  std::string text() const;
  /// The key as bytes, as Ed25519 encodes it.
  const std::array<std::byte, 32>& bytes() const { return bytes_; }

  /// Compares the bytes.
  friend auto operator<=>(const public_key&, const public_key&) = default;

 private:
  friend class key_list;
  struct checked {};
  /// Skips the check, which takes longer than anything else that a list of keys does.
  public_key(const std::array<std::byte, 32>& bytes, checked) : bytes_(bytes) {}

  std::array<std::byte, 32> bytes_;
};

/// The identity of a node or a machine. Whoever has the secret half can join a cluster in its name.
class key_pair {
 public:
  /// Creates a new random key pair.
  key_pair();
  /// The key pair that belongs to this secret: 32 random bytes as base64url text. Throws
  /// `std::invalid_argument` if the text is not a secret.
  explicit key_pair(std::string_view secret);
  key_pair(const key_pair&) = default;
  key_pair& operator=(const key_pair&) = default;
  /// Erases the secret from memory.
  ~key_pair();

  /// Reads a file that `save` wrote. Throws `std::runtime_error` if it cannot be read. Unless it is on a
  /// read-only mount, it also has to belong to this user, and be inaccessible to others. Links are followed.
  static key_pair load(const std::string& path);
  /// Writes the secret to a new file with mode 0600. Throws `std::runtime_error` if that fails or the file
  /// exists.
  void save(const std::string& path) const;

  /// The public half.
  const public_key& id() const { return id_; }
  /// The secret half as text, with 43 characters.
  std::string secret() const;
  /// The secret half as bytes, the seed of Ed25519.
  const std::array<std::byte, 32>& seed() const { return seed_; }

 private:
  std::array<std::byte, 32> seed_;  // before `id_`, which is computed from it
  public_key id_;
};

/// Reads a file for `node_options::secret`. Throws `std::runtime_error` like `key_pair::load`, and if the
/// file has no valid secret.
std::string load_secret(const std::string& path);

}  // namespace hearsay
