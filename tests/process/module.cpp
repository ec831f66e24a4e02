// SPDX-License-Identifier: BSL-1.0
#include "tests/process/module.hpp"

const module_functions* functions_of_module() {
  using words = module_functions::words;
  static const module_functions all{
      .count =
          [](hearsay::node& node) {
            int found = 0;
            for (int i = 0; i < 50; ++i) found += node.open<words>("words").contains(std::to_string(i));
            return found;
          },
      .add = [](words& to, hearsay::replica& me, const std::string& word) { to.add(me, word); },
      .update =
          [](hearsay::node& node, const std::function<void(words&, hearsay::replica&)>& change) {
            node.open<words>("words").update(change);
          },
      .sync = [](hearsay::node& node) { node.sync(); },
      .start = [](const hearsay::node_options& options) { return std::make_shared<hearsay::node>(options); },
  };
  return &all;
}
