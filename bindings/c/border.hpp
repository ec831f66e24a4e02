// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>
#include <type_traits>

/// What every function of the C interface does with its arguments, its results and exceptions.
namespace hearsay::c {

/// An error that no exception of the library stands for.
struct failure : std::runtime_error {
  failure(hearsay_status code, const std::string& why) : std::runtime_error(why), status(code) {}
  hearsay_status status;
};

/// Sets `hearsay_error` to a string literal, and returns the status.
hearsay_status failed(hearsay_status status, const char* literal) noexcept;
/// The same for the exception that is being handled.
hearsay_status failed_by_exception() noexcept;

/// Calls `work`, which returns a status or nothing.
template <class Work>
hearsay_status guarded(const Work& work) noexcept {
  try {
    if constexpr (std::is_void_v<decltype(work())>) {
      work();
      return HEARSAY_OK;
    } else {
      return work();
    }
  } catch (...) {
    return failed_by_exception();
  }
}

/// Sets a result to null or 0, unless the caller does not want it.
template <class... T>
void reset(T*... results) noexcept {
  ((results != nullptr ? void(*results = {}) : void()), ...);
}

[[noreturn]] void refuse_null(const char* name);

/// Throws for null.
template <class T>
T* required(T* argument, const char* name) {
  if (argument == nullptr) refuse_null(name);
  return argument;
}

/// Bytes of the caller.
std::string_view bytes_of(const char* data, std::size_t size, const char* name);
/// A timeout of the caller. A negative one is ten years, and no other one is longer.
std::chrono::milliseconds timeout_of(std::int64_t milliseconds) noexcept;

/// Memory for `hearsay_free`. Throws `std::bad_alloc`.
void* allocate(std::size_t size);
/// A copy in such memory, with a zero after it.
char* copy_of(std::string_view bytes);

}  // namespace hearsay::c
