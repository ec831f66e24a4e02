// SPDX-License-Identifier: BSL-1.0
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

#include "example.hpp"
#include "tests/catch.hpp"
#include "tests/paths.hpp"
#include "tests/process/process.hpp"

namespace your_own_type_test {

const std::string executable = testing::example("03_your_own_type");

namespace {

std::string contents(const std::filesystem::path& path) {
  std::ifstream in(path);
  REQUIRE(in);
  return {std::istreambuf_iterator<char>(in), {}};
}

/// Returns the fenced block of a page that begins with ``` and `opening`.
std::string block(const std::string& page, const std::string& opening) {
  const auto begin = page.find("```" + opening);
  REQUIRE(begin != page.npos);
  const auto text = page.find('\n', begin) + 1;
  return page.substr(text, page.find("```\n", text) - text);
}

/// Runs the program without the variables that change the search, and returns its output.
std::string printed() {
  testing::program example({"/usr/bin/env", "-u", "HEARSAY_NIGHTLY", "-u", "HEARSAY_LAWS_CASES", "-u",
                            "HEARSAY_LAWS_SEED", "-u", "HEARSAY_LAWS_REPLAY", executable});
  CHECK(example.wait() == 0);
  return example.text();
}

}  // namespace

TEST_CASE("the laws hold for the cart and fail for the broken cart") {
  const auto text = printed();
  CAPTURE(text);
  const auto broken = text.find("broken_cart: ");
  REQUIRE(broken != text.npos);
  CHECK(text.find("cart: ") == 0);
  CHECK(text.find("BROKEN") > broken);
  CHECK(text.find("  inflation       holds\n") < broken);
  CHECK(text.find("  inflation       BROKEN\n", broken) != text.npos);
  CHECK(text.ends_with("\nThe cart merges, and the mistake was found.\n"));
}

TEST_CASE("docs/guide/testing-types.md quotes the program and its counterexample") {
  const std::filesystem::path root = testing::source_path(".");
  const auto page = contents(root / "docs/guide/testing-types.md");
  CHECK(printed().find(block(page, "\ntype     broken_cart\n")) != std::string::npos);
  const auto code = block(page, "cpp\n  const auto good = ");
  CHECK(contents(root / "examples/03_your_own_type/main.cpp").find(code) != std::string::npos);
}

}  // namespace your_own_type_test
