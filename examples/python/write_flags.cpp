// SPDX-License-Identifier: BSL-1.0
//
// write_flags [ENDPOINT]: writes each line `KEY=VALUE` of its input to the map "flags". A line `KEY` removes
// it.
#include <iostream>
#include <string>

#include <hearsay/common.hpp>
#include <hearsay/node.hpp>

int main(int argc, char** argv) {
  // Nodes in Python are members, so this one needs a name, too.
  hearsay::node node({.name = "writer", .listen = argc > 1 ? argv[1] : "tcp://127.0.0.1:7400"});
  auto flags = node.open<hearsay::common::map>("flags");
  std::cout << node.endpoint() << std::endl;
  for (std::string line; std::getline(std::cin, line);) {
    const auto sign = line.find('=');
    flags.update([&](auto& map, auto& me) {
      sign == std::string::npos ? map.erase(me, line)
                                : map.put(me, line.substr(0, sign), line.substr(sign + 1));
    });
  }
  node.leave();
}
