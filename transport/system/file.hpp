// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <span>
#include <utility>

#include <hearsay/node/detail/system_calls.hpp>

namespace hearsay::transport {

/// Throws the `std::filesystem::filesystem_error` for `errno`.
[[noreturn]] void refuse_file(const char* action, const std::filesystem::path& path);

/// The database in a data folder.
inline constexpr const char* database_name = "state.sqlite";

/// Creates a file that only its owner can read. Returns what `open` returns for these flags and `O_EXCL`.
/// If root creates it, it belongs to the owner of its folder, or if that is root, of the database there: a
/// script of root must not lock a service out.
int create_file(const std::filesystem::path& path, int flags);
/// Creates a folder with the same owner. Returns false if it exists. Throws as `refuse_file` does.
bool create_folder(const std::filesystem::path& path, unsigned mode = 0777);
/// Creates the missing folders of an absolute path, of which the last one gets `mode`. If root creates them,
/// they belong to the owner of the folder above.
void create_path(const std::filesystem::path& path, unsigned mode);
/// Gives a Unix socket the mode and the owner of `create_file`, as far as the system allows that.
void make_private(const std::filesystem::path& socket);

/// An open file. Every function throws `std::filesystem::filesystem_error` if the system refuses.
class open_file {
 public:
  /// Opens a file for reading. Nothing if it does not exist.
  static std::optional<open_file> existing(const std::filesystem::path& path);
  /// Opens a file for reading and appending, and creates it if there is none.
  static open_file for_appending(const std::filesystem::path& path);

  const std::filesystem::path& path() const { return path_; }
  std::uint64_t size() const;
  /// Fills a buffer, or reads up to the end. Returns the part that was filled.
  std::span<std::byte> read(std::uint64_t offset, std::span<std::byte> to) const;
  void append(std::span<const std::byte> data) const;
  /// Lets the system begin to write what was appended, once it has written the bytes of the last call.
  /// So `sync`, also that of another file on this disk, has little to wait for.
  void begin_sync() const;
  /// Waits until the bytes are on the disk.
  void sync() const;

 private:
  open_file(std::filesystem::path path, int file) : path_(std::move(path)), file_(file) {}

  std::filesystem::path path_;
  detail::descriptor file_;
};

/// Proves that a folder can take so many bytes, by writing them to a temporary file. The free space that the
/// system reports says nothing about quotas or a failing disk. Throws as `refuse_file` does.
void prove_room(const std::filesystem::path& folder, std::uint64_t size);

/// Waits until the names in a folder are on the disk.
void sync_names(const std::filesystem::path& folder);

}  // namespace hearsay::transport
