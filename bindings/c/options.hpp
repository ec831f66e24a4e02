// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "json_text.hpp"
#include "token_box.hpp"
#include "transport/settings/default_port.hpp"
#include "transport/settings/node_settings.hpp"

namespace hearsay::c {

/// The options of `hearsay_node_open`; see docs/guide/c.md.
class open_options {
 public:
  /// Throws `std::invalid_argument` for an unknown option or a wrong value.
  explicit open_options(const char* text);

  /// For a node that cannot bind the default port of a node with a secret. Several processes of one program
  /// run with the same options, so each takes the first port that is free, and dials all other taken ones,
  /// its *siblings*. Of any two of them, one then dials the other, in whatever order they start and end.
  /// Returns false if the options belong to a single process, or if there have been `shared_ports`.
  bool use_next_port();
  /// The siblings, for `node::add_peer`. Empty if they are the seeds, because the program has named none.
  std::vector<std::string> further_peers() const;
  /// The options for a worker process of a node with this endpoint. Null if a worker could not join.
  json for_worker(const std::string& endpoint) const;

  hearsay::settings::node_settings settings;
  bool watches_log = false, watches_tokens = false;
  std::shared_ptr<token_box> tokens;  ///< null without the option "token"

 private:
  void read();
  std::string at_port(int port) const;
  void add_sibling(int port);
  std::string nearby(const std::string& endpoint) const;

  json given_;
  bool shares_ports_ = false;  // see `use_next_port`
  bool has_seeds_ = false;     // of the program
  int port_ = hearsay::settings::default_port;
  std::set<std::string> siblings_;
};

/// Throws `std::invalid_argument` unless this is a JSON object with strings.
membership::tag_map tags_of(const json& given);

}  // namespace hearsay::c
