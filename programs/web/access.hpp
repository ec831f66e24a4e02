// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <string>

#include "catalog.hpp"

namespace web {

/// The HTTP headers that identify the user. A field is empty if the request lacks its header.
struct credentials {
  std::string cookie{};
  std::string authorization{};
};

/// What a request wants to do.
struct access {
  credentials by;
  address object;
  bool writes = false;  ///< otherwise it only reads
};

/// Returns if an access is allowed, and throws `denied` otherwise.
using access_check = std::function<void(const access&)>;

/// Returns a check that asks an application by one GET request, as docs/operating/pages.md describes. Throws
/// std::invalid_argument for a wrong URL.
access_check ask_application(const std::string& url);

}  // namespace web
