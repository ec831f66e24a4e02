// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <algorithm>
#include <string>

#include <hearsay/crdt/detail/wording.hpp>

/// The parts of messages that differ between C++, C and the programs.
namespace hearsay::transport::phrase {

using detail::wording;

/// The name of a field of `node_options`.
inline wording option(const std::string& name) {
  std::string flag = name == "seeds" ? "--seed" : name == "secret" ? "a secret" : "--" + name;
  std::ranges::replace(flag, '_', '-');
  return {"node_options::" + name, name, flag};
}

/// Begins a message about the value of an option.
inline wording about_value(const std::string& name) {
  wording source = option(name);
  if (name == "secret") source.programs = "HEARSAY_SECRET";  // a file has been checked before
  return source + ": ";
}

/// Begins a message about a rule for the options.
inline wording about_options() { return {"node_options: ", "", ""}; }

/// Begins a message about a member function of `node`.
inline wording about_call(const std::string& function) {
  return wording("hearsay::node::", "", "hearsay::node::") + function + ": ";
}

inline wording set_key() {
  return {"set node_options::key", "set key", "run hearsay keys init, or hearsay agent --join"};
}

/// What a node needs to reach other machines.
inline wording needs_key() {
  const wording how("set node_options::key or node_options::secret", "set key_dir or secret",
                    "name a secret with --secret-file, or run hearsay keys init, or hearsay agent --join");
  return "this node needs a key: " + how + ". On a network where everyone may read and join, set " +
         option("allow_insecure_network") + " instead";
}

inline wording source_of_key() {
  return {"(node_options::key)", "(key)", "(--keys names its folder, which depends on the user)"};
}

inline wording keep_writer_needs_folder() {
  return {"keep_writer needs data_dir", "keep_writer needs data_dir", "--keep-writer requires --data-dir"};
}

}  // namespace hearsay::transport::phrase
