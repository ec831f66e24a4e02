// SPDX-License-Identifier: BSL-1.0
#include <dlfcn.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/catch.hpp"
#include "tests/folder.hpp"
#include "tests/paths.hpp"
#include "tests/process/module.hpp"
#include "tests/unit/node/node_test.hpp"

namespace modules_test {

TEST_CASE("a program and a plugin with its own copy of hearsay share nodes and objects", "[process]") {
  void* const plugin =
      dlopen(testing::build_path("tests/process/libprocess_plugin.so").c_str(), RTLD_NOW | RTLD_LOCAL);
  REQUIRE(plugin != nullptr);
  const module_functions* first = functions_of_module();
  const module_functions* second =
      reinterpret_cast<decltype(&functions_of_module)>(dlsym(plugin, "functions_of_module"))();
  REQUIRE(first != second);
  const bool plugin_first = GENERATE(false, true);
  CAPTURE(plugin_first);
  if (plugin_first) std::swap(first, second);

  const testing::folder folder;
  auto options = testing::quick_options({}, "inproc://modules");
  options.data_dir = folder.path("data");
  const auto node = first->start(options);
  first->update(*node, [&](auto& all, auto& me) {
    for (int i = 0; i < 50; ++i) (i % 2 == 0 ? first : second)->add(all, me, std::to_string(i));
    CHECK_THROWS_AS(second->add(all, me, std::string(1 << 17, 'x')), std::length_error);
    CHECK(second->count(*node) == 50);  // locks the object again
    CHECK_THROWS_AS(second->sync(*node), std::logic_error);
  });
  CHECK(first->count(*node) == 50);
  CHECK(second->count(*node) == 50);

  const auto peer = second->start(testing::quick_options({"inproc://modules"}, "inproc://modules-peer"));
  CHECK(peer->wait_for(testing::deadline, [&] { return first->count(*peer) == 50; }));
  first->update(*node, [&](auto& all, auto& me) {
    first->add(all, me, "from the first");
    second->add(all, me, "from the second");
  });
  const auto arrived = peer->open<module_functions::words>("words");
  CHECK(peer->wait_for(testing::deadline, [&] { return arrived.size() == 52; }));

  const pid_t child = fork();
  if (child == 0) {
    try {
      second->sync(*node);
    } catch (const std::logic_error&) {
      _exit(0);
    }
    _exit(1);
  }
  int status = -1;
  waitpid(child, &status, 0);
  CHECK(status == 0);
}

}  // namespace modules_test
