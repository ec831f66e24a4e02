// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <string>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/detail/print.hpp>
#include <hearsay/crdt/detail/stores/dot_values.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/report.hpp>
#include <hearsay/crdt/type_name.hpp>

namespace hearsay {

/// The readable part of an ew_flag.
class ew_flag_contents {
 public:
  /// Whether the flag is enabled. O(1).
  bool enabled() const noexcept;

  /// Prints `true` or `false`.
  fmt::appender print(fmt::appender out) const { return detail::print_text(out, printed()); }

 protected:
  detail::dot_values<> store_;

 private:
  std::string printed() const;
};

/// A flag that is initially disabled. If an enable and a disable are concurrent, the enable wins.
///
///     hearsay::replica alice, bob;
///     hearsay::ew_flag here, there;
///     there.merge(here.enable(alice));
///     const auto off = there.disable(bob);
///     here.enable(alice);  // not seen by bob
///     here.merge(off);     // here.enabled()
///
/// (EWFlag of Almeida, Shoker and Baquero, "Delta State Replicated Data Types", 2018.)
class ew_flag : public causal<ew_flag, ew_flag_contents> {
 public:
  /// See hearsay::reports_changes.
  using reports_changes = ew_flag;

  /// Enables the flag. Returns the delta. Enabling it again makes it survive a concurrent disable. O(1).
  /// Throws exhausted_error if the replica has no counter left. Strong exception guarantee.
  ew_flag enable(replica& by);

  /// Disables the flag. Returns the delta, which is bottom if the flag is already disabled. O(1). Strong
  /// exception guarantee.
  ew_flag disable(replica&);
};

template <>
struct name_of<ew_flag> {
  static std::string get() { return "ew_flag"; }
};

}  // namespace hearsay
