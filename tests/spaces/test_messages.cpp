// SPDX-License-Identifier: BSL-1.0

#include "tests/golden/golden.hpp"
#include "transport/spaces/message.hpp"

namespace spaces_test::messages_test {

using namespace hearsay::spaces;

TEST_CASE("the messages keep their bytes, and later kinds and fields are ignored") {
  golden::golden_file file("spaces.txt");
  const hearsay::bytes frame{std::byte{0xab}, std::byte{0xcd}};
  const std::map<std::string, message> all{
      {"join", join{1, "a", "t"}},
      {"joined with issued", joined{1, "u", true, 300, 2, 3, 4}},
      {"channel_end", end_of(1, reason::busy, "x")},
      {"carried", carried{1, frame}},
      {"resting", resting{1, {7, 8}}},
      {"no_room", no_room{1, 300}},
      {"retry", retry{1}},
      {"follow", follow{"a", "t"}},
      {"list", list{"a"}},
      {"listed", listed{{{"a", std::nullopt, 9}}}},
      {"relayed", relayed{"a", frame}},
      {"rested", rested{"a", {7}}},
      {"probe", probe{}},
      {"pulse with time", pulse{true, 5}},
      {"caller_id", caller_id{300}},
      {"handover", handover{1, {.batches = {{{2}, 3}}, .tickets = {{{4}}}}}}};
  CHECK(all.size() == std::variant_size_v<message>);
  for (const auto& each : all) {
    CAPTURE(each.first);
    const hearsay::bytes expected = file.take(each.first);
    CHECK(encode(each.second) == expected);
    hearsay::bytes longer = expected;
    longer.push_back(std::byte{1});
    CHECK(encode(decode(longer).value()) == expected);
  }
  const hearsay::bytes of_version_0_4 = file.take("joined");
  CHECK(encode(joined{1, "u", true, 300, 2, 3}) == of_version_0_4);
  CHECK(std::get<joined>(decode(of_version_0_4).value()).issued == 0);
  CHECK(encode(pulse{true}) == file.take("pulse"));
  CHECK_FALSE(decode(frame));
}

}  // namespace spaces_test::messages_test
