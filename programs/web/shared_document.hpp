// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <mutex>

#include <hearsay/dynamic.hpp>

#include "object.hpp"

namespace web {

/// A JSON document of the node. A page receives the patches that it has missed, or else the whole value.
class shared_document : public object {
 public:
  explicit shared_document(hearsay::any_object of);

  json since(std::uint64_t& seen) override;
  /// Carries out an operation of `any_object::apply`. The answer tells from which version on a page sees it.
  json ask(page& by, const json& request) override;

 private:
  static constexpr std::size_t most_patches = 256, most_bytes = 1 << 20;
  struct change {
    json patch;
    std::size_t bytes;
  };

  void take(const json& patch);

  hearsay::any_object of_;
  std::mutex mutex_;
  std::condition_variable changed_;
  json value_ = of_.value();   // at the last version
  std::deque<change> latest_;  // one for each version
  std::size_t bytes_ = 0;
  hearsay::subscription changes_;  // the first to be destroyed
};

}  // namespace web
