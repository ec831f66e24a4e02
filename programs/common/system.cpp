// SPDX-License-Identifier: BSL-1.0
#include "common/system.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <system_error>

#include <hearsay/node/detail/system_calls.hpp>

namespace program {

using hearsay::settings::fail_to;

descriptor new_file(const std::filesystem::path& path) {
  descriptor file(open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600));
  if (file.get() < 0) fail_to("create", path);
  return file;
}

void write_all(const descriptor& file, std::span<const std::byte> data, const std::filesystem::path& path) {
  while (!data.empty()) {
    const auto written = write(file.get(), data.data(), data.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) fail_to("write", path);
    data = data.subspan(static_cast<std::size_t>(written));
  }
}

void sync_file(const descriptor& file, const std::filesystem::path& path) {
  if (hearsay::detail::sync_to_disk(file.get()) != 0 && errno != EINVAL)
    fail_to("write", path);  // pipes have nothing to sync
}

temporary_folder::temporary_folder() {
  std::string name = std::filesystem::temp_directory_path() / "hearsay-XXXXXX";
  if (mkdtemp(name.data()) == nullptr) fail_to("create the folder", name);
  path_ = name;
}

temporary_folder::~temporary_folder() {
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
}

bool peer_is_trusted(int socket) {
  const auto user = hearsay::detail::user_of_peer(socket);
  if (!user) return false;
  return *user == geteuid() || *user == 0 || geteuid() == 0;
}

}  // namespace program
