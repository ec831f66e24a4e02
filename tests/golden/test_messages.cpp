// SPDX-License-Identifier: BSL-1.0
#include <hearsay/gossip/fragment.hpp>
#include <hearsay/gossip/inquiry.hpp>
#include <hearsay/gossip/message.hpp>
#include <hearsay/membership/message.hpp>

#include "tests/golden/golden.hpp"

namespace messages_test {

using golden::golden_file;
using namespace hearsay;
using wire_test::hex;

namespace {

void is_line(golden_file& file, const std::string& line, const bytes& data) {
  INFO("line \"" << line << "\" of messages.txt; the bytes are " << hex(data));
  CHECK(hex(data) == hex(file.take(line)));
}

// Messages have no `==`, so the test encodes the decoded message again and compares bytes.
template <class Body>
void is_message(golden_file& file, const std::string& line, const Body& body) {
  const bytes data = wire::encode(body);
  is_line(file, line, data);
  CHECK(hex(wire::encode(wire::decode<Body>(data))) == hex(data));
}

}  // namespace

TEST_CASE("the golden messages", "[golden]") {
  golden_file file("messages.txt");
  const replica_id a{1}, b{0x0123456789abcdef};
  const gossip::object_key visits{"visits", gossip::type_tag("g_counter")};
  const bytes delta = {std::byte{1}, std::byte{2}};
  causal_context lacks;
  lacks.insert(a, {3, 4});

  const gossip::batch batch{{{visits, "g_counter", delta}, {visits, "", delta}}};
  const bytes made = gossip::encode_batch(batch, {b, 300});
  is_line(file, "batch 300 of 0123456789abcdef", made);
  CHECK(hex(gossip::encode_batch(gossip::decode_batch(made, {b, 300}, {}), {b, 300})) == hex(made));
  is_message(file, "hello", gossip::hello{"tcp://127.0.0.1:7400", true});
  is_message(file, "hello with a lost member",
             gossip::hello{.endpoint = "a", .answer = true, .lost = {{"gamma", "c", 300}}});
  gossip::digest digest{.hash = 300, .wishes = 3, .states = 5, .demand = {20, 300}};
  digest.hot.origins_tag = 0x1234;
  digest.hot.add(0, 9, 2);
  digest.hot.add(1, 300, 300);
  digest.hot.add(2, 301, 300);
  is_message(file, "digest", digest);
  is_message(file, "vector", gossip::full_vector{3, {{a, 4}, {b, 300}}});
  gossip::exchange exchange{
      .answers = 300, .runs = {{a, 5, {delta, delta}}}, .request = {}, .missing = {{b, 0}}};
  exchange.request.origins_tag = 0x1234;
  exchange.request.add(2, 77, 3);
  is_message(file, "exchange", exchange);
  is_message(file, "offer", gossip::offer{{{a, 4}}});
  gossip::question sum{.object = visits, .tells = gossip::question::about::sum, .sum = 300};
  gossip::question events{.object = visits, .seen = lacks, .at = {1, 2, false, 3}, .open = true};
  gossip::question pieces{.object = visits, .tells = gossip::question::about::pieces, .sums = {300, 5}};
  pieces.pieces.add(b, {3, 300}, 2);
  is_message(file, "fetch",
             gossip::fetch{.number = 7,
                           .claims = true,
                           .questions = {sum, events, pieces},
                           .others = {{visits, {}}},
                           .time = 300,
                           .demand = {20, 300}});
  const gossip::piece part{.object = visits,
                           .type_name = "g_counter",
                           .has = gossip::piece::extent::whole,
                           .parts = {delta},
                           .next = {1, 2, false, 3},
                           .unequal = {1},
                           .lacks = lacks,
                           .departed = {{b, 300}}};
  gossip::chunk chunk{
      .number = 7, .answers = 300, .claims = {{{{a, 4}}, {{b, 5}}, 6}}, .pieces = {part}, .until = visits};
  chunk.check = checksum(chunk);
  is_message(file, "chunk", chunk);
  gossip::batch with_receipt = batch;
  with_receipt.deltas.back().receipt = lacks;
  is_line(file, "batch with a receipt", gossip::encode_batch(with_receipt, {b, 300}));
  is_message(file, "offer of a turn", gossip::offer{{}, true});
  sum.receipts = {300, {a, 5}};
  is_message(file, "fetch of receipts", gossip::fetch{.questions = {sum}, .receipts = true, .checked = 3});
  gossip::chunk page{.pieces = {{.object = visits, .receipts = {{lacks, {b, 1}}}}}};
  page.check = checksum(page);
  is_message(file, "chunk with receipts", page);
  is_message(file, "fetch of early deltas",
             gossip::fetch{.questions = {{.object = visits, .early = 300}}, .early = true});
  gossip::chunk early{.pieces = {{.object = visits, .parts = {delta}, .early = 301}}};
  early.check = checksum(early);
  is_message(file, "chunk with early deltas", early);
  is_message(file, "ahead", gossip::ahead{3'600'000});
  is_message(file, "presence", gossip::presence{{{300, b, 5, delta}, {300, a, 6, std::nullopt}}});
  is_message(file, "ping", membership::ping{.number = 300, .doubted = {65536}, .endpoint = "x"});
  is_message(file, "ack", membership::ack{.number = 300, .doubted = {}, .known = 4, .vector_hash = 5});
  is_message(file, "relay", membership::relay{.number = 300, .who = b, .endpoint = "x", .doubted = {}});
  is_message(file, "nack", membership::nack{300});
  const gossip::large_item large{gossip::large_item::sort::chunk, wire::encode(7)};
  is_message(file, "next", gossip::next_fragment{large, 300, 5, 9});
  is_message(file, "fragment", gossip::fragment{large, 301, 300, 9, wire::encode(1)});
  is_message(file, "offer to merge", gossip::offer{{}, false, 7, {visits}, true});
  is_message(file, "inquiry", gossip::inquiry{7, a, b, {{a, 300}}, {visits}});
  is_message(file, "update", gossip::update{300, {delta}});
  is_message(file, "update with inquiry", gossip::update{300, {delta}, 7, {visits}});
  is_message(file, "confirmation", gossip::confirmation{7, a, b, {300}, {visits}, 3, true});
  const std::vector<gossip::version_vector::entry> folded{{a, 300}, {b, 1}};
  is_message(file, "fold", gossip::fold{5, {gossip::fold_name(folded)}, folded});
  is_message(file, "unfold", gossip::unfold{300});
  is_message(file, "claim", gossip::claim{7, 1});
  is_message(file, "grant", gossip::grant{5, 7, folded, {{a, {300}, {{9, a, 2, {299}}}}}});
}

}  // namespace messages_test
