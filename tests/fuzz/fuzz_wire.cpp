// SPDX-License-Identifier: BSL-1.0
#include <cstdint>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <hearsay/gossip/fragment.hpp>
#include <hearsay/gossip/inquiry.hpp>
#include <hearsay/gossip/message.hpp>
#include <hearsay/membership/message.hpp>

#include "tests/fuzz/fuzz.hpp"
#include "tests/unit/wire/samples.hpp"

namespace {

using namespace hearsay;
using fuzz::require;

void open_frame(fuzz::input in) {
  constexpr std::uint32_t cluster = 0x01020304;
  const auto [frame, fault] = wire::open(in, cluster);
  if (fault == wire::fault::none) {
    const bytes again = wire::seal(frame.kind, cluster, frame.sender, frame.body);
    require(std::ranges::equal(again, in), "sealing the content of a valid frame gives the same bytes");
  } else {
    require(frame.body.empty(), "a rejected frame has no body");
  }
  const bytes sealed = wire::seal(7, cluster, replica_id{9}, in);
  const auto [opened, reason] = wire::open(sealed, cluster, wire::limits::none());
  require(reason == wire::fault::none && std::ranges::equal(opened.body, in),
          "a sealed frame opens with the same body");
}

template <class T>
void decode(fuzz::input in) {
  fuzz::decode<T>(in);
}

}  // namespace

/// The first byte selects the target for the others. Add new targets at the end, so that the files of the
/// corpus keep their meaning.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  constexpr void (*targets[])(fuzz::input) = {
      open_frame,
      decode<wire_test::everything>,
      decode<wire_test::tree>,
      decode<std::vector<std::map<std::string, std::set<std::int64_t>>>>,
      decode<gossip::hello>,
      decode<gossip::digest>,
      decode<gossip::full_vector>,
      decode<gossip::exchange>,
      decode<gossip::offer>,
      decode<gossip::fetch>,
      decode<gossip::chunk>,
      decode<gossip::ahead>,
      decode<membership::ping>,
      decode<membership::ack>,
      decode<membership::relay>,
      decode<membership::nack>,
      decode<gossip::batch>,
      decode<gossip::presence>,
      decode<gossip::fragment>,
      decode<gossip::next_fragment>,
      decode<gossip::inquiry>,
      decode<gossip::confirmation>,
      decode<gossip::fold>,
      decode<gossip::unfold>,
      decode<gossip::claim>,
      decode<gossip::grant>,
      decode<gossip::update>,
  };
  targets[data[0] % std::size(targets)](std::as_bytes(std::span(data, size).subspan(1)));
  return 0;
}
