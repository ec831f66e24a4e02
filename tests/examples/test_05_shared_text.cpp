// SPDX-License-Identifier: BSL-1.0
#include <string>

#include "console.hpp"
#include "example.hpp"
#include "tests/catch.hpp"

namespace shared_text_test {

const std::string executable = testing::example("05_shared_text");

TEST_CASE("two editors show the same text, and each other's cursors") {
  const auto one = std::to_string(testing::free_port()), two = std::to_string(testing::free_port());
  testing::console here({executable, one, two}), there({executable, two, one});
  here.type("first!\x1b[D\x1b[3~\n");  // left, delete, enter
  there.line_ending_with("first");
  there.type("second\n");
  CHECK(here.line_ending_with("second").find("first") == std::string::npos);  // two lines
  here.type("third");
  for (int i = 0; i < 6; ++i) here.type("\x1b[D");
  there.line_with("first\x1b[7m \x1b[0m");  // the cursor of the other one
  here.type("\x1a");                        // Ctrl-Z
  there.type("\n");
  here.type("\x11");  // Ctrl-Q
  CHECK(here.wait() == 0);
  CHECK(there.finish() == 0);
}

TEST_CASE("arrows, Home and End move the cursor, the view follows, and other keys type nothing") {
  testing::console here({executable, std::to_string(testing::free_port())});
  here.type("one\ntwo\x1bOP\x1b[A\x1b[H<\x1b[F\x1b>\x1b[B!");  // F1, up, Home, End, Escape, down
  here.line_ending_with("<one>");
  here.line_with("two!");
  here.type(std::string(23, '\n'));
  CHECK(here.line_ending_with("\x1b[Htwo!").find("Ctrl-Q") != std::string::npos);  // is the first row
  CHECK(here.finish() == 0);
}

}  // namespace shared_text_test
