// SPDX-License-Identifier: BSL-1.0
//
// The texts that a sync server parses.

#include <cstdint>
#include <string>

#include "programs/server/tokens.hpp"
#include "tests/fuzz/fuzz.hpp"
#include "transport/websocket/proxy.hpp"
#include "transport/websocket/target.hpp"
#include "transport/websocket/url.hpp"

namespace {

// Nobody has the private key.
constexpr const char* public_key = R"(-----BEGIN PUBLIC KEY-----
MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE4cCBFFwmZlkgtgrNE6iYwyJOkrd/
e38g2e+rN0prLOUUgDcz68UF6MRpoXopNBRv+DWp+HyXBDdVNEF3TOeb8Q==
-----END PUBLIC KEY-----
)";

template <class Refusal>
void attempt(const auto& parse) try {
  parse();
} catch (const Refusal& why) {
  fuzz::require(*why.what() != '\0', "a refusal has a reason");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using hearsay::spaces::refusal;
  const std::string text(data, data + size);
  const program::token_check check({public_key}, "eu");
  attempt<refusal>(
      [&] { check(text, "list"), fuzz::require(false, "no token without the key is accepted"); });
  attempt<refusal>([&] {
    const auto allowed = check.read_claims(text, "list");
    fuzz::require(
        allowed.issued.time_since_epoch().count() >= 0 && allowed.access <= hearsay::spaces::right::admin,
        "the claims are within their ranges");
  });
  attempt<std::invalid_argument>(
      [&] { fuzz::require(!program::public_keys_in(text, "file").empty(), "a file has a key"); });
  attempt<std::invalid_argument>([&] {
    const hearsay::websocket::url found(text);
    fuzz::require(!found.host.empty() && found.target.starts_with('/') &&
                      text.find_first_of("\r\n ") == std::string::npos,
                  "an address fits into a request");
  });
  attempt<std::invalid_argument>([&] {
    fuzz::require(hearsay::websocket::target(text).path.size() <= size, "decoding shortens a path");
  });
  attempt<std::invalid_argument>([&] {
    const auto found =
        hearsay::websocket::proxy_settings{text, text}.proxy_for(hearsay::websocket::url("wss://sync.test"));
    fuzz::require(!found || found->authorization.find_first_of("\r\n") == std::string::npos,
                  "a password fits into a header");
  });
  return 0;
}
