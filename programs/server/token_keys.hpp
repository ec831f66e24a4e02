// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "common/system.hpp"
#include "serve.hpp"
#include "tokens.hpp"

namespace program {

/// The keys in the files of `--token-key`.
class token_keys {
 public:
  /// Calls `read`.
  explicit token_keys(const server_arguments& given) : audience_(given.audience), issuer_(given.issuer) {
    // The server changes its working directory.
    for (const std::string& file : given.token_keys) files_.push_back(std::filesystem::absolute(file));
    read();
  }

  /// Reads the files again, and returns the number of keys. If it throws, the earlier keys stay.
  std::size_t read() {
    std::vector<std::string> keys;
    for (const std::string& file : files_)
      std::ranges::move(public_keys_in(hearsay::settings::read_small_file(file), file),
                        std::back_inserter(keys));
    const std::lock_guard lock(mutex_);
    check_ = std::make_shared<token_check>(keys, audience_, issuer_);
    return keys.size();
  }

  /// Any thread may call it.
  std::shared_ptr<const token_check> current() const {
    const std::lock_guard lock(mutex_);
    return check_;
  }

 private:
  const std::string audience_, issuer_;
  std::vector<std::string> files_;
  mutable std::mutex mutex_;
  std::shared_ptr<const token_check> check_;
};

}  // namespace program
