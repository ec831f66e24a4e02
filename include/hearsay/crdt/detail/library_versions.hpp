// SPDX-License-Identifier: BSL-1.0
#pragma once

// Refuses versions of other libraries with which a program could link, but would not work.

#include <boost/version.hpp>
#include <fmt/format.h>

#include <string_view>

// A build that compiles the sources of hearsay without CMake has no such file, and needs none.
#if __has_include(<hearsay/crdt/detail/built_with.hpp>)
#include <hearsay/crdt/detail/built_with.hpp>
#endif

#ifdef HEARSAY_BUILT_WITH_BOOST
static_assert(std::string_view(BOOST_LIB_VERSION) == HEARSAY_BUILT_WITH_BOOST,
              "hearsay was built with Boost " HEARSAY_BUILT_WITH_BOOST
              ", but this file includes Boost " BOOST_LIB_VERSION
              ". Use the same version, or build hearsay with your Boost, for example through FetchContent");
#endif

#if BOOST_VERSION < 108100
#error "hearsay needs Boost 1.81 or later. If your project looks for Boost, write find_package(Boost 1.81)."
#endif

#if FMT_VERSION < 90000
#error "hearsay needs fmt 9 or later, and this file includes an older one. Update your fmt."
#endif
