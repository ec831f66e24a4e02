// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <memory>
#include <string>

#include "json_text.hpp"
#include "token_box.hpp"
#include "transport/settings/node_settings.hpp"

namespace hearsay::c {

/// The options of `hearsay_node_open`; see docs/guide/c.md.
class open_options {
 public:
  /// Throws `std::invalid_argument` for an unknown option or a wrong value.
  explicit open_options(const char* text);

  /// For a node that cannot bind the default port of a node with a secret. Several processes of one program
  /// run with the same options, so each takes the first port that is free, and has all other taken ones as
  /// seeds. Of any two of them, one then dials the other, in whatever order they start and end. Returns false
  /// if the options belong to a single process, or if there have been `max_ports`.
  bool use_next_port();
  /// The options for a worker process of a node with this endpoint. Null if a worker could not join.
  json for_worker(const std::string& endpoint) const;

  hearsay::settings::node_settings settings;
  bool watches_log = false, watches_tokens = false;
  std::shared_ptr<token_box> tokens;  ///< null without the option "token"

 private:
  void read();
  std::string at_port(int port) const;
  void add_seed(int port);
  std::string nearby(const std::string& endpoint) const;

  static constexpr int default_port = 7400, max_ports = 64;

  json given_;
  bool shares_ports_ = false;  // see `use_next_port`
  int port_ = default_port;
};

/// Throws `std::invalid_argument` unless this is a JSON object with strings.
membership::tag_map tags_of(const json& given);

}  // namespace hearsay::c
