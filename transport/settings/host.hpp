// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <string_view>

#include <hearsay/node/detail/system_calls.hpp>

/// What the programs and the C library share to set up a node. This header has their system calls.
namespace hearsay::settings {

/// Throws `std::runtime_error` with the action that has failed, the path and the reason in `errno`.
[[noreturn]] void fail_to(std::string_view what, const std::filesystem::path& path);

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
  detail::descriptor read_, write_;
};

/// Creates a folder that only this user can enter. Throws `std::runtime_error` if it exists and others can,
/// or if it cannot be created. `option` is the option that sets another path.
void create_private_folder(const std::filesystem::path& path, std::string_view option);

/// Writes a file that only this user can read. After a crash, it has either its old content or the new one.
/// Throws `std::runtime_error`.
void write_file(const std::filesystem::path& path, std::string_view text);

/// The text of a file with a key or a token. Throws `std::runtime_error`, also for more than 64 KiB.
std::string read_small_file(const std::filesystem::path& path);
/// Returns a function that reads a token from a file each time. Throws at once if that fails now.
std::function<std::string()> token_in(const std::filesystem::path& file);

/// Whether the system has IPv6 sockets.
bool has_ipv6();
/// Whether this is a numeric address. Those of IPv6 are in brackets.
bool is_address(const std::string& text);

}  // namespace hearsay::settings
