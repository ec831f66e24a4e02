// SPDX-License-Identifier: BSL-1.0
//
// What an import knows of the keys that were erased before the backup.
#include "tests/confirmations/members.hpp"

namespace confirmation_scenes::imports {

using backup = std::map<std::string, hearsay::bytes>;

/// Three members, of which node 2 is away for long.
struct with_laptop : members {
  explicit with_laptop(std::uint64_t seed = 1) : members(3, {}, seed) {
    for (std::size_t i = 0; i < size(); ++i) read(i, map);
  }

  void erase(tokens::token key) {
    (*this)[0].update((*this)[0].open<tokens::map>("map", now()),
                      [&](auto& all, auto& me) { all.erase(me, key); }, now());
    REQUIRE(sync(0, 2));
  }
  backup export_now() {
    (*this)[0].compact_storage();
    run_for(5s);
    return disk_of(0).records();
  }
  /// Skips virtual time.
  void forget_tombstones() { sleep_for(12h), run_for(3min); }
  void replace_seeds() {
    for (const std::size_t i : {0U, 1U}) restart(i, options), read(i, map);
    run_for(10s);
  }
  void import(const backup& file) { tokens::import((*this)[0], file, now()), run_for(10s); }
  token_set after_its_return() {
    restart_with_data(2, options), read(2, map);
    run_for(2min);
    CHECK(read(0, map) == read(2, map));
    return read(0, map);
  }
};

TEST_CASE("a key that was erased long before the backup stays erased after an import") {
  with_laptop all;
  const token_set kept = GENERATE(token_set{}, token_set{0});
  for (const tokens::token each : kept) all.write(0, map, each);
  all.write(0, map, 1);
  REQUIRE(all.sync(0, 3));
  const backup older = all.export_now();
  all.crash(2);
  all.erase(1);
  all.forget_tombstones();
  const backup newer = all.export_now();
  all.replace_seeds();
  all.import(newer);
  if (GENERATE(false, true)) all.import(older);
  if (GENERATE(false, true)) all.restart(0, all.options);  // the other seed knows it, too
  CHECK(all.after_its_return() == kept);
}

TEST_CASE("a key that a restore or an older backup has brought back does not vanish after an import") {
  with_laptop all(GENERATE(range(1U, 7U)));
  for (const tokens::token each : {0U, 1U}) all.write(0, map, each);
  const backup older = all.export_now();
  all.erase(1);
  all.forget_tombstones();
  all.write(0, map, 2);
  const backup newer = all.export_now();
  const bool restores = GENERATE(false, true);
  if (!restores) all.crash(2), all.replace_seeds(), all.restart(2, all.options);
  tokens::import(all[0], older, all.now(), restores), all.run_for(5s);
  tokens::import(all[1], newer, all.now()), all.run_for(2min);
  CHECK(all.after_its_return() == token_set{0, 1, 2});
}

TEST_CASE("a node that has not caught up takes no receipts, since its cluster may have the key") {
  with_laptop all;
  for (const tokens::token each : {0U, 1U}) all.write(0, map, each);
  const backup older = all.export_now();
  all.erase(1);
  all.forget_tombstones();
  const backup newer = all.export_now();
  all.crash(2), all.replace_seeds();
  all.import(older);
  all.restart(2, all.options), all.read(2, map);
  tokens::import(all[2], newer, all.now()), all.run_for(2min);
  for (std::size_t i = 0; i < all.size(); ++i) CHECK(all.read(i, map) == token_set{0, 1});
}

TEST_CASE("an import in several updates sends no receipts, which could overtake their entries") {
  with_laptop all;
  for (tokens::token each = 0; each < 50; ++each) all.write(0, map, each), all.run_for(100ms);
  hearsay::sim::disk& file = all.disk_of(0);
  const auto parts = gossip::to_import(gossip::deltas_of(gossip::records::read(file)));
  const auto receipts_in = [&](std::size_t most_bytes) {
    std::size_t count = 0;
    for (const auto& group : gossip::by_object(parts, most_bytes)) {
      for (const gossip::object_delta& each : group) count += each.receipt ? 1 : 0;
    }
    return count;
  };
  CHECK(receipts_in(1 << 20) == 1);
  CHECK(receipts_in(200) == 0);
}

}  // namespace confirmation_scenes::imports
