// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include <hearsay/gossip/engine.hpp>

#include "imports.hpp"

namespace hearsay::js {

/// What an object of JavaScript reads and changes. Each function changes nothing if it throws.
class handle {
 public:
  handle() = default;
  handle(const handle&) = delete;
  handle& operator=(const handle&) = delete;
  virtual ~handle() = default;

  /// Carries out an operation: one of `any_object::apply`, or one that only this handle has.
  virtual json apply(const json& operation) = 0;
  /// Answers a question, likewise.
  virtual json query(const json& question) = 0;
  /// The most frequent write of a kind, without JSON around it: that of a key, a path, or a part of a text.
  virtual void write(std::string_view, std::string_view, std::size_t, std::size_t) {}
  /// Makes one update out of the writes of `run_update`.
  virtual void update() {}

  /// Returns what has changed since the last call, or null. The first call returns everything. From then on,
  /// the handle reports `message::changed` whenever there are news.
  virtual json take_news() = 0;
  /// Ends that, and frees the memory for it.
  virtual void unfollow() = 0;
};

/// Thrown through the update when the function of JavaScript has thrown.
struct failed_update {};

/// Opens an object of a `kind`, or with "presence" the values of all nodes under a name.
std::unique_ptr<handle> open_handle(gossip::engine& in, std::string_view kind, const std::string& name,
                                    std::uint32_t number);

/// Opens the text at a path. `whole` has to be the handle of a document.
std::unique_ptr<handle> open_inner_text(handle& whole, const std::string& path, std::uint32_t number);

/// For `gossip::options::make_object`.
std::shared_ptr<gossip::object> make_object(const std::string& name, std::uint32_t type,
                                            const wire::limits& most);

}  // namespace hearsay::js
