// SPDX-License-Identifier: BSL-1.0
#include "border.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <limits>
#include <new>

#include <hearsay/crdt/detail/wording.hpp>
#include <hearsay/gossip/role.hpp>
#include <hearsay/gossip/storage.hpp>
#include <hearsay/node/keys.hpp>

namespace hearsay::c {
namespace {

thread_local const char* last_error = "";

// Copies the message without an allocation.
hearsay_status failed_with(hearsay_status status, const std::exception& error,
                           std::string_view prefix = {}) noexcept {
  const std::string_view why = detail::message_for(&detail::wording::c, error);
  thread_local std::array<char, 2048> text;
  const std::size_t start = prefix.copy(text.data(), text.size() - 1);
  text[start + why.copy(text.data() + start, text.size() - 1 - start)] = '\0';
  return failed(status, text.data());
}

}  // namespace

hearsay_status failed(hearsay_status status, const char* literal) noexcept {
  last_error = literal;
  return status;
}

hearsay_status failed_by_exception() noexcept {
  try {
    throw;
  } catch (const failure& error) {
    return failed_with(error.status, error);
  } catch (const std::bad_alloc&) {
    return failed(HEARSAY_NO_MEMORY, "there is no memory left");
  } catch (const gossip::discarded_error& error) {
    return failed_with(HEARSAY_STORAGE, error, "erased: ");  // programs tell it from a broken disk by this
  } catch (const gossip::storage_error& error) {
    return failed_with(HEARSAY_STORAGE, error);
  } catch (const gossip::access_error& error) {
    return failed_with(HEARSAY_FORBIDDEN, error);
  } catch (const std::overflow_error& error) {
    return failed_with(HEARSAY_OVERFLOW, error);
  } catch (const std::runtime_error& error) {
    return failed_with(HEARSAY_SYSTEM, error);
  } catch (const std::length_error& error) {
    return failed_with(HEARSAY_TOO_LONG, error);
  } catch (const std::invalid_argument& error) {
    return failed_with(HEARSAY_INVALID, error);
  } catch (const std::logic_error& error) {
    return failed_with(HEARSAY_UNAVAILABLE, error);
  } catch (const std::exception& error) {
    return failed_with(HEARSAY_FAILED, error);
  } catch (...) {
    return failed(HEARSAY_FAILED, "an unknown exception was thrown");
  }
}

void refuse_null(const char* name) {
  throw std::invalid_argument(fmt::format("'{}' must not be null", name));
}

std::string_view bytes_of(const char* data, std::size_t size, const char* name) {
  if (size == 0) return "";
  if (size == HEARSAY_STRLEN) return required(data, name);
  if (size > std::size_t{std::numeric_limits<std::ptrdiff_t>::max()})
    throw std::invalid_argument(fmt::format("{} cannot be the size of '{}'", size, name));
  return {required(data, name), size};
}

std::chrono::milliseconds timeout_of(std::int64_t milliseconds) noexcept {
  constexpr std::chrono::milliseconds longest = std::chrono::years(10);
  return milliseconds < 0 ? longest : std::min(longest, std::chrono::milliseconds(milliseconds));
}

void* allocate(std::size_t size) {
  void* const made = std::malloc(std::max<std::size_t>(size, 1));
  if (made == nullptr) throw std::bad_alloc();
  return made;
}

char* copy_of(std::string_view bytes) {
  auto* const made = static_cast<char*>(allocate(bytes.size() + 1));
  made[bytes.copy(made, bytes.size())] = '\0';
  return made;
}

}  // namespace hearsay::c

int32_t hearsay_abi() { return HEARSAY_ABI; }

const char* hearsay_version() { return HEARSAY_C_VERSION; }

const char* hearsay_error() { return hearsay::c::last_error; }

void hearsay_free(void* result) { std::free(result); }

hearsay_status hearsay_new_secret(char** secret) {
  using namespace hearsay::c;
  reset(secret);
  return guarded([&] {
    char*& result = *required(secret, "secret");
    result = copy_of(hearsay::key_pair().secret());
  });
}
