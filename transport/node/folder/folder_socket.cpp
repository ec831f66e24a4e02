// SPDX-License-Identifier: BSL-1.0
#include "transport/node/folder/folder_socket.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/un.h>
#include <unistd.h>

namespace hearsay::transport {
namespace {

detail::descriptor open_folder(const std::filesystem::path& path) {
  return detail::descriptor(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
}

}  // namespace

folder_socket::folder_socket(const std::filesystem::path& folder) : file_(folder / "keeper.socket") {
  if (file_.native().size() >= sizeof(sockaddr_un::sun_path)) folder_ = open_folder(folder);
}

std::string folder_socket::address() const {
  if (folder_.get() < 0) return file_;
  if (::dup2(open_folder(file_.parent_path()).get(), folder_.get()) >= 0)
    ::fcntl(folder_.get(), F_SETFD, FD_CLOEXEC);
  return fmt::format("/proc/self/fd/{}/{}", folder_.get(), file_.filename().native());
}

}  // namespace hearsay::transport
