// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>

#include <chrono>
#include <concepts>
#include <cstddef>
#include <optional>
#include <string_view>

#include "border.hpp"
#include "handles.hpp"
#include "transport/dynamic/operation.hpp"

/// How the functions of hearsay.h reach the state of an object. They use the typed handles, since JSON would
/// cost more than the work.
namespace hearsay::c {

using dynamic::operation;

/// The types for which a function exists.
template <class... T>
struct one_of {
  template <class U>
  static constexpr bool has = (std::same_as<U, T> || ...);
};
using maps = one_of<common::map, common::expiring_map>;
using expiring = one_of<common::expiring_map>;
using sets_and_maps = one_of<common::set, common::map, common::expiring_map>;
using keyed = one_of<common::counters, common::set, common::map, common::expiring_map>;
using structured = one_of<document, tree<document>, common::text>;
using sized = one_of<common::counters, common::set, common::map, common::expiring_map, common::text>;

[[noreturn]] inline void refuse_kind(const any_object& object, std::string_view what) {
  throw failure(HEARSAY_WRONG_KIND,
                fmt::format("'{}' has the kind {}, which {}", object.name(), to_string(object.type()), what));
}

template <class Kinds, class Use>
void with_handle(any_object& object, const Use& use) {
  object.visit([&]<class T>(shared<T>& typed) {
    if constexpr (Kinds::template has<T>) {
      use(typed);
    } else {
      refuse_kind(object, "this function is not for");
    }
  });
}

/// Calls `look(state)` under the lock of the object.
template <class Kinds, class Look>
void read(hearsay_object* handle, const Look& look) {
  required(handle, "object")->state->require_own_process();
  with_handle<Kinds>(handle->object, [&](const auto& typed) {
    typed.read([&](const auto& state) { return look(state), 0; });
  });
}

inline constinit thread_local bool reads_wait = true;  // see `hearsay_let_reads_wait`

/// The same for a short function, which need not wait for a long one.
template <class Kinds, class Look>
void peek(hearsay_object* handle, const Look& look) {
  required(handle, "object")->state->require_own_process();
  with_handle<Kinds>(handle->object, [&](const auto& typed) {
    if (reads_wait) return detail::handle_access::peek(typed, look);
    if (!detail::handle_access::try_peek(typed, look))
      throw failure(HEARSAY_TIMEOUT, "another thread is using the object");
  });
}

/// Calls `change(state, me)` as one update.
template <class Kinds, class Change>
void update(hearsay_object* handle, const Change& change) {
  const node_state& node = *required(handle, "object")->state;
  node.require_own_process();
  with_handle<Kinds>(handle->object, [&](auto& typed) {
    typed.update([&](auto& state, replica& me) {
      node.require_running();  // under the lock; see `end_writes`
      change(state, me);
    });
  });
}

inline hearsay_status found_if(bool found) {
  return found ? hearsay_status{HEARSAY_OK} : failed(HEARSAY_NOT_FOUND, "the key or element is not there");
}

inline std::optional<std::chrono::milliseconds> lifetime_of(hearsay_object* handle, std::int64_t ttl_ms) {
  if (ttl_ms == 0) return std::nullopt;
  if (ttl_ms < 0) throw std::invalid_argument(fmt::format("a TTL cannot be negative, but is {} ms", ttl_ms));
  const any_object& object = required(handle, "object")->object;
  if (object.type() != kind::counters && object.type() != kind::expiring_map)
    refuse_kind(object, "has no TTLs: open an expiring map");
  return std::chrono::milliseconds(ttl_ms);
}

inline void hand_out(std::string_view bytes, char** data, std::size_t* size) {
  *data = copy_of(bytes);
  if (size != nullptr) *size = bytes.size();
}

}  // namespace hearsay::c
