// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>

#include <hearsay/crdt/or_set.hpp>
#include <hearsay/node.hpp>

/// What a module of a program does with its own copy of hearsay. module.cpp is compiled into the program and
/// into a plugin.
struct module_functions {
  using words = hearsay::or_set<std::string>;

  int (*count)(hearsay::node&);  ///< how many of the words "0" to "49" the object "words" contains
  void (*add)(words&, hearsay::replica&, const std::string&);
  void (*update)(hearsay::node&, const std::function<void(words&, hearsay::replica&)>&);
  void (*sync)(hearsay::node&);
  std::shared_ptr<hearsay::node> (*start)(const hearsay::node_options&);
};

extern "C" [[gnu::visibility("default")]] const module_functions* functions_of_module();
