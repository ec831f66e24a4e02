// SPDX-License-Identifier: BSL-1.0
// The example 07_shared_canvas in a browser.
#include <memory>
#include <string>
#include <vector>

#include "browser.hpp"
#include "tests/catch.hpp"
#include "tests/examples/example.hpp"
#include "tests/process/process.hpp"

namespace canvas_test {

const std::string executable = testing::example("07_shared_canvas");

TEST_CASE("two people draw on one canvas") {
  std::vector<std::string> ports;
  for (int i = 0; i < 4; ++i) ports.push_back(std::to_string(testing::free_port()));
  std::unique_ptr<testing::process> nodes[2];
  auto& one = testing::shared_browser();
  std::string windows[2];
  for (std::size_t i = 0; i < 2; ++i) {
    nodes[i] =
        std::make_unique<testing::process>(std::vector{executable, ports[i], ports[2 + i], ports[1 - i]});
    std::string address = nodes[i]->read_line();
    address.pop_back();
    windows[i] = one.window();
    one.open(address);
  }
  const auto at = [&](std::size_t i) -> testing::browser& {
    one.select_window(windows[i]);
    return one;
  };
  const std::string shape = "document.querySelector('#canvas g')";
  const std::string key = "dispatchEvent(new KeyboardEvent('keydown', {bubbles: true, key: arguments[0]}))";

  at(0).click("#canvas");
  for (std::size_t i = 0; i < 2; ++i) at(i).until(shape + " !== null");
  const std::string colour = at(1).run("return " + shape + ".firstChild.getAttribute('fill')");
  const std::string place = at(1).run("return " + shape + ".getAttribute('transform')");
  at(1).run(shape + "." + key, {"c"});
  at(0).run(shape + "." + key, {"ArrowLeft"});
  at(0).click("#canvas g circle");
  for (std::size_t i = 0; i < 2; ++i) {
    at(i).until(shape + ".firstChild.getAttribute('fill') !== arguments[0]", {colour});
    at(i).until(shape + ".getAttribute('transform') !== arguments[0]", {place});
    at(i).until(shape + ".lastChild.textContent === '1'");
  }
  at(1).run(shape + "." + key, {"Delete"});
  for (std::size_t i = 0; i < 2; ++i) at(i).until(shape + " === null");
  CHECK(at(0).run("return document.getElementById('status').textContent") == "");
}

}  // namespace canvas_test
