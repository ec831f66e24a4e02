// SPDX-License-Identifier: BSL-1.0
//
// `sync` and `leave` of real nodes in each role, after an erasure that has not seen their updates.

#include <fmt/format.h>

#include <future>
#include <latch>
#include <optional>

#include <hearsay/common.hpp>
#include <hearsay/node/detail/internal_sync.hpp>
#include <hearsay/server.hpp>

#include "tests/catch.hpp"
#include "tests/unit/node/node_test.hpp"

namespace discards_test {

using namespace testing;
using hearsay::node;
using names = hearsay::common::set;
using steady = std::chrono::steady_clock;

enum class role : std::uint8_t { member, folder, client };

hearsay::spaces::grant as_writer(const std::string& user, const std::string&) {
  const auto now = std::chrono::system_clock::now();
  return {user, hearsay::spaces::right::write, now - 1h, now + 1h};
}

void add(node& at, const std::string& name) {
  at.open<names>("guests").update([&](names& all, hearsay::replica& me) { return all.add(me, name); });
}
std::size_t count(node& at) {
  return at.open<names>("guests").read([](const names& all) { return all.size(); });
}

// True if the wait fails and names the object.
bool reports(const std::function<void()>& wait) try {
  wait();
  return false;
} catch (const hearsay::gossip::discarded_error& error) {
  if (std::string_view(error.what()).find("'guests'") == std::string_view::npos) throw;
  return true;
}

// Calls `sync` with a callback. The callback itself looks at the error, because ThreadSanitizer cannot see
// how two threads count the references to an exception.
std::future<bool> begin_sync(node& at, auto... arguments) {
  const auto done = std::make_shared<std::promise<bool>>();
  auto result = done->get_future();
  at.sync(arguments..., [done](const std::exception_ptr& error, auto...) {
    try {
      done->set_value(error && reports([&] { std::rethrow_exception(error); }));
    } catch (...) {
      done->set_exception(std::current_exception());
    }
  });
  return result;
}

// Two nodes that both have one update of `writer`.
struct scene {
  explicit scene(role as, std::shared_ptr<hearsay::gossip::storage> storage = nullptr) {
    if (as == role::client) {
      server.emplace(hearsay::sync_server_options{
          .data_dir = here.path("server"), .authorize = as_writer, .port = 0, .log = log.sink()});
      options.log = log.sink();
      options.server = {fmt::format("ws://127.0.0.1:{}", server->port()), "list", [] { return "ann"; }};
      eraser.emplace(options);
    } else {
      options = quick_options();
      options.secret = hearsay::key_pair().secret();
      options.name = "eraser";
      auto stored = options;
      stored.data_dir = here.path("eraser");
      options.seeds = {eraser.emplace(stored).endpoint()};
      options.name = "writer";
      options.log = log.sink();
    }
    if (!storage) (as == role::folder ? options.shared_dir : options.data_dir) = here.path("writer");
    options.gossip.storage = std::move(storage);
    REQUIRE(writer.emplace(options).catch_up(deadline));
    add(*writer, "seen");
    REQUIRE(writer->sync(2, deadline).enough);
    REQUIRE(eventually([&] { return count(*eraser) == 1; }));
  }

  void connect(bool online) { (server ? writer : eraser)->set_online(online); }
  void write_and_erase_apart() {
    connect(false);
    add(*writer, "unseen");
    REQUIRE(writer->sync(1, deadline).enough);
    eraser->erase("guests");
    if (server) REQUIRE(eraser->sync(2, deadline).enough);
  }
  void await_erasure() {
    REQUIRE(eventually([&] { return count(*writer) == 0; }));
  }
  void discard() {
    write_and_erase_apart();
    connect(true);
    await_erasure();
  }
  bool next_sync_reports() {
    return reports([&] {
      if (!writer->sync(2, deadline).enough) FAIL("the sync has timed out");
    });
  }

  testing::folder here;
  log_recorder log;
  hearsay::node_options options;
  std::optional<hearsay::sync_server> server;
  std::optional<node> eraser, writer;
};

TEST_CASE("each form of sync reports a discarded update once, and an internal one never") {
  const role as = GENERATE(role::member, role::folder, role::client);
  CAPTURE(as);
  scene with(as);
  node& writer = *with.writer;
  const std::vector<std::function<bool()>> forms{
      [&] { return reports([&] { writer.sync(); }); },
      [&] { return reports([&] { writer.sync(2, deadline); }); }, [&] { return begin_sync(writer).get(); },
      [&] { return begin_sync(writer, std::size_t{2}, deadline).get(); }};
  for (const auto& form : forms) {
    with.discard();
    CHECK(writer.sync(2, deadline, hearsay::detail::internal_sync).enough);
    CHECK(form());
    CHECK(std::ranges::none_of(forms, [](const auto& each) { return each(); }));
  }
  add(writer, "again");
  CHECK(writer.leave());
  CHECK(eventually([&] { return count(*with.eraser) == 1; }));
}

TEST_CASE("a client reports the unsent updates that it drops with a deleted space") {
  scene with(role::client);
  const bool unsent = GENERATE(false, true);
  with.connect(false);
  if (unsent) add(*with.writer, "unsent");
  with.server->erase("list");
  with.connect(true);
  with.await_erasure();
  const bool fails = GENERATE(false, true) ? !with.writer->leave() : reports([&] { with.writer->sync(); });
  CHECK(fails == unsent);
}

TEST_CASE("all waiting callbacks learn of a discarded update") {
  const role as = GENERATE(role::member, role::folder, role::client);
  CAPTURE(as);
  scene with(as);
  with.write_and_erase_apart();
  std::vector<std::future<bool>> waits(6);
  for (auto& each : waits) each = begin_sync(*with.writer, std::size_t{2}, deadline);
  with.writer->sync();  // so that the last one begins in another turn
  waits.push_back(begin_sync(*with.writer, std::size_t{2}, deadline));
  with.connect(true);
  for (auto& each : waits) CHECK(each.get());
  CHECK_FALSE(with.next_sync_reports());
}

TEST_CASE("threads that wait at once do not lose the report of a discarded update") {
  const role as = GENERATE(role::member, role::folder, role::client);
  CAPTURE(as);
  scene with(as);
  with.write_and_erase_apart();
  std::latch started(4);
  std::vector<std::future<bool>> threads(4);
  for (auto& each : threads) {
    each = std::async(std::launch::async, reports, [&] {
      started.count_down();
      with.writer->sync(2, deadline);
    });
  }
  started.wait();
  with.connect(true);
  // A slow thread may begin to wait after the others have failed.
  CHECK(std::ranges::count_if(threads, [](auto& each) { return each.get(); }) >= 1);
  CHECK_FALSE(with.next_sync_reports());
}

TEST_CASE("leave fails for a discarded update, and the next process does not") {
  const role as = GENERATE(role::member, role::folder, role::client);
  // The process of a folder does not wait for other machines.
  const bool knows = as == role::folder || GENERATE(true, false);
  CAPTURE(as, knows);
  scene with(as);
  with.write_and_erase_apart();
  with.connect(true);
  if (knows) with.await_erasure();
  CHECK_FALSE(with.writer->leave());
  CHECK(with.log.await("updates of 'guests' are discarded") == 1);
  with.writer.emplace(with.options);
  CHECK_FALSE(with.next_sync_reports());
}

TEST_CASE("a leave that throws does not take the report of a discarded update") {
  scene with(role::member);
  with.discard();
  with.options.name.clear();
  with.options.seeds.clear();
  CHECK_THROWS_AS(with.writer.emplace(with.options).leave(), std::logic_error);
  CHECK(reports([&] { with.writer->sync(); }));
}

TEST_CASE("the next process on a data_dir reports a discarded update, and the one after it does not") {
  const role as = GENERATE(role::member, role::client);
  const bool knows = GENERATE(true, false);
  CAPTURE(as, knows);
  scene with(as);
  knows ? with.discard() : with.write_and_erase_apart();
  with.writer.emplace(with.options);
  with.connect(true);
  CHECK(with.next_sync_reports());
  with.writer.emplace(with.options);
  CHECK_FALSE(with.next_sync_reports());
}

TEST_CASE("only the process of a folder that has made a discarded update reports it") {
  scene with(role::folder);
  node other(with.options);
  with.discard();
  CHECK(other.sync(2, deadline).enough);
  CHECK(with.next_sync_reports());
}

TEST_CASE("an erasure that has seen all updates fails no wait") {
  const role as = GENERATE(role::member, role::folder, role::client);
  const bool restarts = GENERATE(false, true);
  CAPTURE(as, restarts);
  scene with(as);
  add(*with.writer, "without sync");
  REQUIRE(eventually([&] { return count(*with.eraser) == 2; }));
  if (restarts) with.writer.reset();
  with.eraser->erase("guests");
  if (restarts) with.writer.emplace(with.options);
  with.await_erasure();
  CHECK_FALSE(with.next_sync_reports());
  CHECK(with.writer->leave());
}

// Keeps nothing, and holds up the node's thread for a while.
struct hanging_storage final : hearsay::gossip::storage {
  void load(const reader&) override {}
  void write(hearsay::gossip::storage_write) override { ++writes; }
  std::uint64_t confirmed() const override {
    if (const auto from = hangs_at.load(); steady::now() > from) std::this_thread::sleep_until(from + 500ms);
    return writes;
  }

  std::atomic<std::uint64_t> writes = 0;
  std::atomic<steady::time_point> hangs_at = steady::time_point::max();
};

TEST_CASE("a sync that times out at a busy node leaves the report to the next one") {
  const auto storage = std::make_shared<hanging_storage>();
  scene with(role::member, storage);
  with.discard();
  storage->hangs_at = steady::now() + 100ms;
  const bool first = reports([&] { with.writer->sync(3, 200ms); });
  for (int turn = 0; turn < 2; ++turn) with.writer->catch_up(deadline);  // until the node has ended that wait
  CHECK(with.next_sync_reports() != first);
}

}  // namespace discards_test
