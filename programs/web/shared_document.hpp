// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <mutex>
#include <string>
#include <utility>

#include <hearsay/dynamic.hpp>

#include "object.hpp"

namespace web {

/// A JSON document of the node. A page receives the patches that it has missed, or else the whole value, with
/// the ids of the elements. docs/internals/pages.md describes the requests.
class shared_document : public object {
 public:
  explicit shared_document(const hearsay::any_object& of);

  json since(std::uint64_t& seen) override;
  /// Carries out an operation of `any_object::apply`. The answer tells from which version on a page sees it.
  json ask(page& by, const json& request) override;

 private:
  static constexpr std::size_t most_patches = 256, most_bytes = 1 << 20;
  struct change {
    json patch;  // null if the copy has begun again
    std::size_t bytes;
  };

  void add_version(json patch, std::string request);

  hearsay::shared<hearsay::document> of_;
  std::mutex mutex_;
  hearsay::document copy_ =
      of_.read([](const hearsay::document& now) { return now; });  // at the last version
  std::deque<change> latest_;                                      // one for each version
  std::deque<std::pair<std::uint64_t, std::string>> done_;         // the last requests, with their versions
  std::size_t bytes_ = 0;
  hearsay::subscription changes_;  // the first to be destroyed
};

}  // namespace web
