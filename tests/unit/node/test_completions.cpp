// SPDX-License-Identifier: BSL-1.0
#include <future>
#include <optional>
#include <random>
#include <sstream>

#include "node_test.hpp"
#include "tests/catch.hpp"

namespace completions_test {

using namespace testing;
using hearsay::g_counter;
using hearsay::node;
using hearsay::saved_copies;

constexpr auto no_limit = std::chrono::seconds::max();

// Makes a callback for any form, which cannot be copied, and tells in words what it has received.
class answer {
 public:
  auto callback() {
    std::promise<std::string> made;
    result_ = made.get_future();
    return [promise = std::move(made)](auto... result) mutable { promise.set_value(text(result...)); };
  }
  bool is_there() const { return result_.wait_for(0s) == std::future_status::ready; }
  std::string get() {
    return result_.wait_for(deadline) == std::future_status::ready ? result_.get() : "none";
  }

 private:
  static std::string text(bool caught_up) { return caught_up ? "yes" : "no"; }
  static std::string text(const std::exception_ptr& error) {
    return error ? hearsay::gossip::describe(error) : "saved";
  }
  static std::string text(const std::exception_ptr& error, saved_copies found) {
    return error ? text(error) : (found.enough ? "" : "only ") + std::to_string(found.members);
  }

  std::future<std::string> result_;
};

hearsay::node_options member(const std::string& name, const std::string& data_dir = {},
                             std::vector<std::string> seeds = {}) {
  auto options = quick_options(std::move(seeds));
  options.name = name;
  options.data_dir = data_dir;
  return options;
}

auto visits(node& of) { return of.open<g_counter>("visits"); }

TEST_CASE_METHOD(temporary_folder, "each callback of sync comes when the other node has its update") {
  const bool shares_folder = GENERATE(false, true);
  const hearsay::node_options shared{.shared_dir = path};
  std::atomic<int> right = 0, calls = 0;
  node reader(shares_folder ? shared : member("reader"));
  node writer(shares_folder ? shared : member("writer", path, {reader.endpoint()}));
  const auto written = visits(writer), read = visits(reader);
  for (std::uint64_t total = 1; total <= 300; ++total) {
    written.update(plus(1));
    writer.sync(shares_folder ? 1 : 2, deadline, [&, read, total](const auto& error, saved_copies saved) {
      right += !error && saved.enough && read.value() >= total ? 1 : 0;
      ++calls;
    });
  }
  CHECK(writer.wait_for(deadline, [&] { return calls == 300; }));
  CHECK(right == 300);
}

TEST_CASE("waits with callbacks end one by one: at a timeout, in silence, or when a peer comes") {
  node first(member("first"));
  visits(first).update(plus(1));
  answer patient, brief, at_once, of_three, joined, quiet, limited;
  first.sync(2, no_limit, patient.callback());
  first.sync(3, no_limit, of_three.callback());
  first.sync(2, 20ms, brief.callback());
  first.sync(1, 0s, at_once.callback());
  first.catch_up(no_limit, joined.callback());
  first.catch_up(20ms, quiet.callback());
  first.catch_up(no_limit, 20ms, limited.callback());
  CHECK(brief.get() == "only 1");
  CHECK(at_once.get() == "1");
  CHECK(quiet.get() == "no");
  CHECK(limited.get() == "no");
  CHECK_FALSE(patient.is_there());
  CHECK_FALSE(joined.is_there());
  const node second(member("second", {}, {first.endpoint()}));
  CHECK(patient.get() == "2");
  CHECK(joined.get() == "yes");
  CHECK_FALSE(of_three.is_there());
}

TEST_CASE_METHOD(temporary_folder, "a callback of sync waits for the bytes of a file") {
  std::filesystem::create_directories(path);
  node writer(member("writer", *this / "writer"));
  node reader(member("reader", *this / "reader", {writer.endpoint()}));
  std::istringstream content("a cat");
  const auto photos = writer.open_files("photos");
  photos.put("cat", content);
  answer bytes, name;
  writer.sync(2, deadline, bytes.callback());
  writer.sync(2, deadline, hearsay::sync_scope::without_files, name.callback());
  CHECK(name.get() == "2");
  CHECK_FALSE(bytes.is_there());
  const auto copy = reader.open_files("photos");
  CHECK(bytes.get() == "2");
  CHECK(copy.received("cat") == 5);
}

TEST_CASE_METHOD(temporary_folder,
                 "stop ends all waits with what they have reached, and later ones at once") {
  const auto options = GENERATE(false, true) ? hearsay::node_options{.shared_dir = path} : member("a", path);
  node first(options);
  visits(first).update(plus(1));
  answer disk, one, two, late;
  first.sync(disk.callback());
  first.sync(1, no_limit, one.callback());
  first.sync(2, no_limit, two.callback());
  first.stop();
  CHECK(disk.get() == "saved");
  CHECK(one.get() == "1");
  CHECK(two.get() == "only 1");
  visits(first).update(plus(10));
  first.sync(late.callback());
  CHECK(late.is_there());
  CHECK(late.get() == "updates are not saved: the node has stopped");
  node next(options);
  CHECK(visits(next).value() == 1);
}

TEST_CASE_METHOD(temporary_folder, "a callback of sync receives the failure of the disk") {
  node alone(member("alone", path));
  alone.sync();
  const temporary_folder elsewhere;
  std::filesystem::rename(path, elsewhere.path);
  try {
    visits(alone).update(plus(1));
  } catch (const hearsay::gossip::storage_error&) {  // the node has noticed already
  }
  answer disk, copies;
  alone.sync(disk.callback());
  alone.sync(2, no_limit, copies.callback());
  CHECK(disk.get().starts_with("updates cannot be saved"));
  CHECK(copies.get().starts_with("updates cannot be saved"));
}

TEST_CASE_METHOD(temporary_folder, "in a shared folder, a timeout of zero finds what is saved, or why not") {
  const temporary_folder elsewhere;
  node alone({.shared_dir = path});
  visits(alone).update(plus(1));
  alone.sync();
  CHECK(alone.sync(1, 0s).enough);
  std::filesystem::rename(path, elsewhere.path);
  std::filesystem::create_symlink(elsewhere.path + "/nowhere", path);  // so the folder cannot return
  visits(alone).update(plus(1));
  answer lost;
  alone.sync(1, 0s, lost.callback());
  CHECK(lost.get().starts_with("updates cannot be saved"));
}

TEST_CASE("a callback that blocks or throws keeps no other one from being called") {
  std::promise<void> entered, released;
  node alone(member("alone"));
  alone.catch_up(0s, [](bool) { throw std::runtime_error("a mistake"); });
  alone.catch_up(0s, [&](bool) { entered.set_value(), released.get_future().wait(); });
  entered.get_future().wait();
  answer behind;
  alone.catch_up(0s, [](bool) { throw std::runtime_error("a mistake"); });
  alone.catch_up(0s, behind.callback());
  CHECK(alone.sync(1, deadline).enough);
  alone.stop();
  CHECK_FALSE(behind.is_there());
  released.set_value();
  CHECK(behind.get() == "no");
}

TEST_CASE("callbacks that stop their node still run one after the other") {
  int running = 0, most_running = 0, calls = 0;
  {
    node alone(member("alone"));
    const auto give_up = [&](bool) {
      most_running = std::max(most_running, ++running);
      alone.stop();
      --running, ++calls;
    };
    for (int i = 0; i < 20; ++i) alone.catch_up(no_limit, give_up);
    if (GENERATE(false, true)) {
      alone.catch_up(0s, [&](bool) { give_up(false), --calls; });
      alone.wait_for(deadline, [] { return false; });  // until it has stopped
    }
  }
  CHECK(calls == 20);
  CHECK(most_running == 1);
}

TEST_CASE("the destructor makes all remaining calls, also if a callback calls it") {
  answer other, was_called;
  auto owned = std::make_unique<node>(member("alone"));
  const node& alone = *owned;
  alone.catch_up(no_limit, other.callback());
  alone.catch_up(0s, [&, last = std::move(owned), tell = was_called.callback()](bool) mutable {
    last.reset();
    tell(other.is_there());
  });
  CHECK(was_called.get() == "yes");
}

TEST_CASE("a callback can own its node, whose end calls the others") {
  answer other;
  auto owned = std::make_shared<node>(member("alone"));
  owned->catch_up(no_limit, no_limit, other.callback());
  owned->catch_up(20ms, [owned](bool) {});
  owned.reset();
  CHECK(other.get() == "no");
}

TEST_CASE("a callback that always tries again does not keep its node from stopping") {
  std::atomic<int> calls = 0;
  std::function<void(bool)> again;
  {
    const node alone(member("alone"));
    again = [&](bool) { ++calls, alone.catch_up(no_limit, again); };
    alone.catch_up(no_limit, again);
  }
  CHECK(calls == 17);
}

TEST_CASE("a call that is refused never calls its callback") {
  std::atomic<int> calls = 0;
  const auto count = [&](const auto&...) { ++calls; };
  {
    node plain(quick_options()), named(member("named"));
    CHECK_THROWS_AS(plain.sync(count), std::logic_error);
    CHECK_THROWS_AS(plain.sync(1, 1s, count), std::logic_error);
    CHECK_THROWS_AS(visits(named).update([&](auto&, auto&) { named.sync(1, 1s, count); }), std::logic_error);
    for (int i = 0; i < 100'000; ++i) named.sync(2, no_limit, count);
    CHECK_THROWS_AS(named.sync(2, no_limit, count), std::length_error);
    CHECK(named.sync(1, deadline).enough);
  }
  CHECK(calls == 100'000);
}

TEST_CASE("while a node stops at any moment, each callback comes once, and each success is true") {
  std::mt19937 random(Catch::rngSeed());
  for (int round = 0; round < 12; ++round) {
    const temporary_folder folder;
    const auto options =
        round % 2 == 0 ? member("a", folder.path) : hearsay::node_options{.shared_dir = folder.path};
    std::mutex mutex;
    std::vector<int> calls;
    std::size_t confirmed = 0;
    {
      node first(options);
      const auto counter = visits(first);
      const std::size_t stop_at = 1 + random() % 50;
      std::future<void> stopped;
      for (std::size_t total = 1; total <= stop_at || stopped.wait_for(50us) != std::future_status::ready;
           ++total) {
        if (total == stop_at) stopped = std::async(std::launch::async, [&] { first.stop(); });
        counter.update(plus(1));
        const auto note = [&, total](const std::exception_ptr& error, saved_copies saved = {1, true}) {
          const std::lock_guard lock(mutex);
          ++calls[total - 1];
          if (!error && saved.enough) confirmed = std::max(confirmed, total);
        };
        std::unique_lock lock(mutex);
        calls.push_back(0);
        lock.unlock();
        random() % 2 == 0 ? first.sync(note) : first.sync(1, 1ms * (random() % 20), note);
      }
    }
    CAPTURE(round);
    CHECK(std::ranges::count(calls, 1) == std::ssize(calls));
    node next(options);
    CHECK(visits(next).value() >= confirmed);
  }
}

}  // namespace completions_test
