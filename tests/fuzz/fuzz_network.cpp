// SPDX-License-Identifier: BSL-1.0
#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>

#include "tests/fuzz/fuzz.hpp"
#include "transport/discovery/beacon.hpp"
#include "transport/keys/secret.hpp"
#include "transport/zmq/endpoint.hpp"
#include "transport/zmq/greeting.hpp"

namespace {

using namespace hearsay::transport;
using fuzz::require;

std::string_view text_of(fuzz::input in) { return {reinterpret_cast<const char*>(in.data()), in.size()}; }

void beacons(fuzz::input in) {
  const auto found = beacon::decode(in);
  if (!found) return;
  const hearsay::bytes again = found->encode();
  require(found->port != 0 && std::ranges::equal(again, in.first(again.size())), "a beacon has one encoding");
}

/// The input is the body, since no mutation would keep the checksum of a frame.
void greetings(fuzz::input in) {
  static const hearsay::gossip::options limits;
  greeting::open(in, 1, limits);
  const auto found = greeting::open(hearsay::wire::seal(1, 1, {1}, in), 1, limits);
  if (!found) return;
  require(!found->endpoint.empty() && found->endpoint.size() <= limits.max_name_bytes,
          "an endpoint is short");
  require(greeting::open(found->seal(1), 1, limits) == found, "open(seal(x)) == x");
}

void endpoints(fuzz::input in) {
  for (const purpose what : {purpose::bind, purpose::connect, purpose::resolve}) {
    for (const reach allowed : {reach::machine, reach::network, reach::encrypted}) {
      parsed_endpoint found;
      try {
        found = parse_endpoint(text_of(in), what, allowed);
      } catch (const std::invalid_argument&) {
        continue;
      }
      require(parse_endpoint(found.text, what, allowed).text == found.text,
              "the text of an endpoint is canonical");
      require(!found.named || what == purpose::resolve, "libzmq never gets a name");
      require(found.loopback || found.host.empty() || allowed != reach::machine,
              "an open node stays on its machine");
    }
  }
}

void secrets(fuzz::input in) {
  try {
    const auto keys = keys_in_secret(text_of(in));
    require(!keys.empty() && keys.size() <= most_secrets && in.size() >= 43 * keys.size(),
            "a secret is long");
  } catch (const std::invalid_argument&) {  // it is refused
  }
}

}  // namespace

/// The first byte selects the target for the others.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  constexpr void (*targets[])(fuzz::input) = {beacons, greetings, endpoints, secrets};
  targets[data[0] % std::size(targets)](std::as_bytes(std::span(data, size).subspan(1)));
  return 0;
}
