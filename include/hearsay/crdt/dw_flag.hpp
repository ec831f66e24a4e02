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

/// The readable part of a dw_flag.
class dw_flag_contents {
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

/// A flag that is initially enabled. If an enable and a disable are concurrent, the disable wins.
///
///     hearsay::replica alice, bob;
///     hearsay::dw_flag here, there;
///     there.merge(here.disable(alice));
///     const auto on = there.enable(bob);
///     here.disable(alice);  // not seen by bob
///     here.merge(on);       // !here.enabled()
///
/// The mirror image of ew_flag (DWFlag of Almeida, Shoker and Baquero, "Delta State Replicated Data Types",
/// 2018).
class dw_flag : public causal<dw_flag, dw_flag_contents> {
 public:
  /// See hearsay::reports_changes.
  using reports_changes = dw_flag;

  /// Enables the flag. Returns the delta, which is bottom if the flag is already enabled. O(1). Strong
  /// exception guarantee.
  dw_flag enable(replica&);

  /// Disables the flag. Returns the delta. Disabling it again makes it survive a concurrent enable. O(1).
  /// Throws exhausted_error if the replica has no counter left. Strong exception guarantee.
  dw_flag disable(replica& by);
};

template <>
struct name_of<dw_flag> {
  static std::string get() { return "dw_flag"; }
};

}  // namespace hearsay
