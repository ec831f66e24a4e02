// SPDX-License-Identifier: BSL-1.0
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <filesystem>

#include <hearsay/node/detail/machine_names.hpp>

namespace hearsay::detail {

std::string host_name() {
  std::array<char, 256> name{};
  return ::gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "";
}

std::string name_for_folder(const std::string& path) {
  constexpr std::size_t longest = 180;
  const std::string whole = (std::filesystem::absolute(path) / "").lexically_normal();
  return host_name() + ':' + whole.substr(whole.size() - std::min(whole.size(), longest));
}

}  // namespace hearsay::detail
