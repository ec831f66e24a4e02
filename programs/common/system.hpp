// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <filesystem>
#include <span>
#include <string>
#include <string_view>

#include <hearsay/node/detail/system_calls.hpp>

/// The system calls that differ between Unix systems.
namespace program {

using hearsay::detail::close_on_exec;
using hearsay::detail::descriptor;

/// Has a descriptor that other threads make readable.
class wakeup {
 public:
  /// Throws `std::runtime_error` if no file descriptor is left.
  wakeup();

  void notify() const;
  /// Makes the descriptor unreadable until the next `notify`.
  void clear() const;
  int get() const { return read_.get(); }

 private:
  descriptor read_, write_;
};

/// Creates a folder that only this user can enter. Throws `std::runtime_error` if it exists and others can,
/// or if it cannot be created. `option` is the option that sets another path.
void create_private_folder(const std::filesystem::path& path, std::string_view option);

/// @name A new file that only this user can read. All throw `std::runtime_error`.
/// @{
descriptor new_file(const std::filesystem::path& path);
void write_all(const descriptor& file, std::span<const std::byte> data, const std::filesystem::path& path);
/// Returns when the file is on the disk.
void sync_file(const descriptor& file, const std::filesystem::path& path);
/// @}

/// Writes a file that only this user can read. After a crash, it has either its old content or the new one.
/// Throws `std::runtime_error`.
void write_file(const std::filesystem::path& path, std::string_view text);

/// A new folder for temporary files that only this user can enter. The destructor removes it.
class temporary_folder {
 public:
  /// Throws `std::runtime_error`.
  temporary_folder();
  temporary_folder(const temporary_folder&) = delete;
  temporary_folder& operator=(const temporary_folder&) = delete;
  ~temporary_folder();

  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
};

/// The name of this machine.
std::string host_name();
/// Whether the system has IPv6 sockets.
bool has_ipv6();
/// Whether this is a numeric address. Those of IPv6 are in brackets.
bool is_address(const std::string& text);

/// Whether the process at the other end of a Unix-domain socket belongs to this user, or one of them is root.
bool peer_is_trusted(int socket);

}  // namespace program
