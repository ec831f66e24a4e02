// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <filesystem>
#include <span>

#include <hearsay/node/detail/system_calls.hpp>

#include "transport/settings/host.hpp"

/// The system calls that differ between Unix systems.
namespace program {

using hearsay::detail::close_on_exec;
using hearsay::detail::descriptor;
using hearsay::settings::create_private_folder;
using hearsay::settings::is_address;
using hearsay::settings::wakeup;
using hearsay::settings::write_file;

/// @name A new file that only this user can read. All throw `std::runtime_error`.
/// @{
descriptor new_file(const std::filesystem::path& path);
void write_all(const descriptor& file, std::span<const std::byte> data, const std::filesystem::path& path);
/// Returns when the file is on the disk.
void sync_file(const descriptor& file, const std::filesystem::path& path);
/// @}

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

/// Whether the process at the other end of a Unix-domain socket belongs to this user, or one of them is root.
bool peer_is_trusted(int socket);

}  // namespace program
