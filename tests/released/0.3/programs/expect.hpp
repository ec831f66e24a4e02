// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <iostream>
#include <string>

inline int failures = 0;

inline void compare(const std::string& what, const std::string& found, const std::string& expected) {
  if (found == expected) return;
  ++failures;
  std::cout << "BROKEN PROMISE: " << what << "\n  expected " << expected << "\n  found    " << found << '\n';
}

#define EXPECT(...) compare(#__VA_ARGS__, (__VA_ARGS__) ? "true" : "false", "true")
