// SPDX-License-Identifier: BSL-1.0
#include <cstdint>
#include <cstring>
#include <map>
#include <stdexcept>
#include <string>

#include "bindings/js/core/record_log.hpp"
#include "tests/fuzz/fuzz.hpp"

namespace {

using hearsay::js::record_log;

std::map<std::string, hearsay::bytes> records_of(record_log& log) {
  std::map<std::string, hearsay::bytes> all;
  log.load(
      [&](std::string_view key, auto value) { all[std::string(key)].assign(value->begin(), value->end()); });
  return all;
}

// Gives each entry the right checksums, so that mutations reach its content.
hearsay::bytes sealed(fuzz::input in) {
  constexpr std::size_t header = 24;
  hearsay::bytes all(in.begin(), in.end());
  std::uint64_t checksum = 0;
  for (std::span<std::byte> rest = all; rest.size() >= header;) {
    std::uint32_t size = 0;
    std::memcpy(&size, &rest[8], sizeof(size));
    if (size > rest.size() - header) break;
    std::memcpy(&rest[16], &checksum, sizeof(checksum));
    checksum = hearsay::wire::hash(rest.subspan(8, header - 8 + size)) | 1;
    std::memcpy(rest.data(), &checksum, sizeof(checksum));
    rest = rest.subspan(header + size);
  }
  return all;
}

void check(fuzz::input entries) try {
  record_log log(entries);
  log.begin_anew();
  record_log again(log.take().data);
  fuzz::require(!again.was_damaged() && again.noted == log.noted && records_of(again) == records_of(log),
                "a first entry has all that the log had");
} catch (const std::runtime_error&) {  // a later format, or content that cannot be decoded
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const fuzz::input in = std::as_bytes(std::span(data, size));
  check(in);
  check(sealed(in));
  return 0;
}
