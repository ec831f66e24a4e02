// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include <hearsay/node.hpp>

#include "transport/settings/cluster_keys.hpp"

namespace hearsay::settings {

/// The options that all programs have for their node; see docs/operating/options.md. Each comes from the
/// arguments of the program, or else from the environment.
class node_settings {
 public:
  struct option {
    enum class takes { flag, text, number, list, tags };
    struct range {
      std::uint64_t least, most;
      std::string_view unit;
    };

    bool repeats() const { return values == takes::list || values == takes::tags; }

    std::string_view name;    ///< in the programs; empty if only C has the option
    std::string_view c_name;  ///< empty if only the programs have the option
    std::string_view help;
    /// The caller has checked that a number is within `allowed`.
    void (*set)(node_settings& to, const std::string& value);
    takes values;
    bool inherited = false;  ///< whether the worker processes of a node in C get the same value
    bool of_space = false;   ///< see `joins_spaces`
    range allowed{};         ///< of a number
  };
  /// The options of the programs and of the C library. A new option is one row of this table.
  static std::span<const option> all_options();
  /// The options that the programs have.
  static std::span<const option> options();

  /// False for an option that this program lacks.
  bool has(const option& which) const { return joins_spaces || !which.of_space; }

  /// Sets an option. One without a value takes yes or no. Returns false if there is no such option. Throws
  /// `std::invalid_argument` for a wrong value.
  bool set(std::string_view name, const std::string& value);
  /// Sets the options that were not set from `HEARSAY_*`. Throws like `set`.
  void read_environment();
  /// Reads the secret or the keys, joins the cluster of an invitation, and fills in the defaults that depend
  /// on them. Throws an exception that says what is wrong.
  void complete();
  /// The name of this machine in its cluster.
  std::string machine_name() const;
  /// Keeps the folder of keys up to date while the node runs. Null unless the cluster has invitations.
  std::unique_ptr<cluster_keys> keep_keys(hearsay::node& running) const;

  hearsay::node_options node;
  std::string listen;          ///< as it was given
  std::string keys;            ///< a folder, or empty
  bool keys_optional = false;  ///< true: a folder without keys means an open cluster
  std::string invitation;
  std::string secret_file;
  bool joins_spaces = false;  ///< whether the program can be the client of a space
  /// The options of such a client. `complete` makes them `node.server`.
  server_link client;

 private:
  std::string secret() const;
  void use_invitations();
  void use_server();

  std::set<std::string_view> given_;
  bool uses_environment_ = false;
};

}  // namespace hearsay::settings
