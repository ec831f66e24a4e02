// SPDX-License-Identifier: BSL-1.0
//
// A client that is not trusted sends anything to a server, and a server anything to a client.
//
// The first byte chooses the sender. Each further piece has a length, and is a message. If the top bit of the
// length is set, it is the kind and the body of a frame, which gets a valid envelope.

#include <cstdint>

#include "tests/fuzz/fuzz.hpp"
#include "tests/spaces/world.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace spaces_test;
  if (size == 0) return 0;
  const bool from_server = data[0] % 3 == 2;
  world all;
  server_machine& server = all.add_server();
  device& ann = all.add_device();
  device& eve =
      all.add_device(data[0] % 3 == 0 ? claims{"eve", "list", spaces::right::read} : claims{"eve", "other"});
  ann.add("milk");
  fuzz::require(ann.sync(), "a writer can write");

  for (fuzz::input rest = std::as_bytes(std::span(data, size)).subspan(1); !rest.empty();) {
    const auto length = static_cast<std::size_t>(rest[0]);
    const fuzz::input piece = rest.subspan(1, std::min(length % 128, rest.size() - 1));
    rest = rest.subspan(1 + piece.size());
    bytes message(piece.begin(), piece.end());
    if (length >= 128 && !piece.empty()) {
      const hearsay::replica_id sender = from_server ? hearsay::replica_id{7} : eve.engine->self().id();
      message = spaces::encode(spaces::carried{
          1, hearsay::wire::seal(static_cast<std::uint8_t>(piece[0]), hearsay::wire::cluster_tag("hearsay"),
                                 sender, bytes(piece.begin() + 1, piece.end()))});
    }
    if (eve.connection != 0 && from_server) eve.link->on_message(message, all.now), eve.serve();
    if (eve.connection != 0 && !from_server) eve.send(message);
    all.run(50ms);
  }

  ann.add("tea");
  fuzz::require(ann.sync(), "the server still serves");
  fuzz::require(
      server.stored_items("list") == strings{"milk", "tea"} && ann.items() == strings{"milk", "tea"},
      "only a writer of a space changes it");
  return 0;
}
