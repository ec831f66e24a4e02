// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json.hpp>

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>

#include <hearsay/gossip/options.hpp>

#ifdef __wasm__
#define HEARSAY_IMPORT(name) [[clang::import_module("js"), clang::import_name(name)]]
#define HEARSAY_EXPORT(name) [[clang::export_name(name)]]
#else
#define HEARSAY_IMPORT(name)
#define HEARSAY_EXPORT(name)
#endif

/// The C++ half of `hearsay/replica`; see docs/internals/replica.md.
namespace hearsay::js {

using nlohmann::json;

/// What the module tells JavaScript, about the space of the running call. replica_instance.js has the same
/// list.
enum class message : std::uint8_t {
  failure,      ///< of the call: the text, and a `failure_kind`
  result,       ///< of the call, as JSON
  changed,      ///< the number of a handle that has news
  entry,        ///< for the storage, and whether it replaces all earlier ones
  fetch_token,  ///< see `spaces::client::host`
  dial,         ///< the address, and the number of the new socket
  send,         ///< the message, and the socket
  hang_up,      ///< the socket
  wake,         ///< the number of any space that needs a turn
  to_tab,       ///< a frame, and the slot of the tab
  merged,       ///< a slot, as the number; the text says why it could not be merged
  problem,      ///< what keeps updates from the server, or an empty text
  warning,      ///< an event of the engine
};

/// JavaScript only copies the bytes. It runs no code of the application until the call has returned.
HEARSAY_IMPORT("emit") void emit(message what, const void* data, std::size_t size, std::uint32_t number);
/// Runs the function of `update`, which calls the module again. Returns false if it has thrown.
HEARSAY_IMPORT("run_update") bool run_update();
/// `performance.now()`, `Date.now()`, and the `bufferedAmount` of a socket.
HEARSAY_IMPORT("steady_ms") double steady_ms();
HEARSAY_IMPORT("wall_ms") double wall_ms();
HEARSAY_IMPORT("unsent") double unsent_bytes(std::uint32_t socket);
/// `crypto.getRandomValues`.
HEARSAY_IMPORT("fill_random") void fill_random(void* data, std::size_t size);

inline void tell(message what, std::span<const std::byte> data, std::uint32_t number = 0) {
  emit(what, data.data(), data.size(), number);
}
inline void tell(message what, std::string_view text = {}, std::uint32_t number = 0) {
  emit(what, text.data(), text.size(), number);
}
/// Keys and values that C++ programs have written need not be UTF-8.
inline void tell_result(const json& value) {
  tell(message::result, std::string_view(value.dump(-1, ' ', false, json::error_handler_t::replace)));
}

/// The engine takes the instant 0 for long ago, and `performance.now()` begins there with each load.
inline gossip::instant instant_of(double steady) {
  return std::chrono::hours(24) + gossip::instant(static_cast<std::int64_t>(steady * 1e6));
}
inline gossip::instant now() { return instant_of(steady_ms()); }

}  // namespace hearsay::js
