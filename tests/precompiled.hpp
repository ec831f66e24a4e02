// SPDX-License-Identifier: BSL-1.0
//
// No header of the engine belongs here, since each change of it would compile the tests of data types again.
#pragma once

#include <condition_variable>
#include <filesystem>
#include <fstream>
#include <future>
#include <regex>
#include <thread>

#include <hearsay/crdt.hpp>
#include <hearsay/laws.hpp>
#include <hearsay/wire.hpp>

#include "tests/catch.hpp"

#if __has_include(<nlohmann/json.hpp>)
#include <nlohmann/json.hpp>

/// Never called. Clang instantiates the templates that it uses here, and not again in each test.
inline bool instantiate_json(const std::string& text) {
  nlohmann::json value = nlohmann::json::parse(text);
  value[text] = {1, 1u, 1.0, true, value.dump()};
  return value.at(text) == value.get<std::string>();
}
#endif
