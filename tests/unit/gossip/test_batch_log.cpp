// SPDX-License-Identifier: BSL-1.0
#include <hearsay/gossip/detail/ledger/batch_log.hpp>

#include "tests/catch.hpp"

namespace batch_log_test {

using namespace hearsay;
using namespace hearsay::gossip;

namespace {

constexpr std::size_t place = 100 + batch_log::overhead;  // of a batch in the log

void append(batch_log& log, replica_id origin, std::uint64_t from, std::uint64_t to) {
  for (; from <= to; ++from) log.append(origin, from, bytes(100, static_cast<std::byte>(from)));
}

}  // namespace

TEST_CASE("the log finds a batch by its origin and number") {
  batch_log log(1 << 20);
  const replica_id origin{7};
  append(log, origin, 1, 5);
  for (std::uint64_t i = 1; i <= 5; ++i) {
    REQUIRE(log.find(origin, i) != nullptr);
    CHECK(log.find(origin, i)->front() == static_cast<std::byte>(i));
  }
  CHECK(log.find(origin, 0) == nullptr);
  CHECK(log.find(origin, 6) == nullptr);
  CHECK(log.find(replica_id{8}, 1) == nullptr);
  CHECK(log.floor(origin) == 0);
  CHECK(log.batches() == 5);
}

TEST_CASE("a full log drops the oldest batch, whatever its origin") {
  batch_log log(10 * place);
  for (std::uint64_t i = 1; i <= 20; ++i) {
    for (const std::uint64_t origin : {1u, 2u, 3u}) {
      append(log, replica_id{origin}, i, i);
      REQUIRE(log.size_bytes() <= 10 * place);
    }
  }
  CHECK(log.batches() == 10);
  CHECK(log.floor(replica_id{1}) == 17);
  CHECK(log.floor(replica_id{2}) == 17);
  CHECK(log.floor(replica_id{3}) == 16);
  CHECK(log.find(replica_id{3}, 16) == nullptr);
  CHECK(log.find(replica_id{3}, 17) != nullptr);
}

TEST_CASE("one busy origin leaves half of the log to the others") {
  batch_log log(10 * place);
  const replica_id busy{1}, quiet{2}, later{3};
  append(log, quiet, 1, 1);
  append(log, busy, 1, 1'000);
  CHECK(log.floor(quiet) == 0);
  CHECK(log.floor(busy) == 1'000 - 9);
  append(log, later, 1, 4);
  append(log, busy, 1'001, 2'000);
  CHECK(log.floor(quiet) == 0);
  CHECK(log.floor(later) == 0);
  CHECK(log.floor(busy) == 2'000 - 5);
}

TEST_CASE("a batch that is larger than the log is not kept, and the log goes on") {
  batch_log log(10 * place);
  append(log, replica_id{1}, 1, 3);
  log.append(replica_id{2}, 1, bytes(20 * place));
  CHECK(log.floor(replica_id{2}) == 1);
  append(log, replica_id{2}, 2, 2);
  CHECK(log.floor(replica_id{1}) == 0);
  CHECK(log.batches() == 4);
}

TEST_CASE("after a transfer the log of an origin begins above what was transferred") {
  batch_log log(10 * place);
  const replica_id origin{1};
  append(log, origin, 1, 3);
  log.skip_to(origin, 50);
  CHECK(log.floor(origin) == 50);
  CHECK(log.size_bytes() == 0);
  append(log, origin, 51, 52);
  CHECK(log.find(origin, 50) == nullptr);
  CHECK(log.find(origin, 51) != nullptr);
}

}  // namespace batch_log_test
