// SPDX-License-Identifier: BSL-1.0
//
// process_writer FOLDER ENDPOINT NAME [SEED...]: a node with a disk. Adds elements to a set and to a text as
// fast as the disk allows, and prints each one when it is saved. Lines on standard input are orders:
//
//     hang, work     its disk hangs, or works again
//     copy           copies its own folder to FOLDER.copy
//     spread         prints "spread" when the other members have what it has saved, or after some seconds
//     clock SECONDS  its clock is so far ahead. $CLOCK says it for the start.
//     stop           stops writing
//
// Then it prints what it has after each line "state", and ends after any other.
#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <thread>
#include <vector>

#include <hearsay/crdt.hpp>

#include "tests/hanging_disk.hpp"
#include "tests/process/child.hpp"
#include "tests/unit/node/node_test.hpp"

using namespace std::chrono_literals;

int main(int argc, char** argv) {
  child::end_with_parent();
  std::signal(SIGXFSZ, SIG_IGN);  // a limit on the size of files then is a full disk
  if (argc < 4) return 2;
  auto options = testing::quick_options({argv + 4, argv + argc}, argv[2]);
  options.name = argv[3];
  options.data_dir = argv[1];
  std::atomic<std::int64_t> ahead = std::getenv("CLOCK") ? std::stoll(std::getenv("CLOCK")) : 0;
  options.time = [&] {
    return hearsay::system_milliseconds() + static_cast<std::uint64_t>(1000 * ahead.load());
  };
  options.gossip.checkpoint_bytes = 10'000;
  options.gossip.chunk_bytes = 50'000;
  hearsay::node node(options);
  auto set = node.open<hearsay::or_set<std::string>>("set");
  auto text = node.open<hearsay::text>("text");
  auto count = node.open<hearsay::g_counter>("count");

  const auto works = [&] {
    return std::ranges::none_of(node.health(), [](const auto& each) {
      return each.about == hearsay::gossip::problem::subject::storage;
    });
  };

  std::atomic<bool> stop = false;
  std::vector<std::thread> writers;
  for (int writer = 0; writer < 3; ++writer) {
    writers.emplace_back([&, writer] {
      for (std::uint64_t i = 0; !stop; ++i) {
        const std::string element = fmt::format("{} {} {}", node.id(), writer, i);
        try {
          set.update([&](auto& all, auto& me) { return all.add(me, element); });
          text.update([&](auto& all, auto& me) {
            return all.insert(me, i % 2 == 0 ? 0 : all.size(), "<" + element + ">");
          });
          count.update(testing::plus(1));
          node.sync();
          child::print_line(element);
          std::this_thread::sleep_for(50ms);  // so that the data do not outgrow the machine in ten minutes
        } catch (const hearsay::gossip::storage_error& error) {
          child::print_line(fmt::format("error: {}", error.what()));
          while (!stop && !node.wait_for(100ms, works)) {
          }
        }
      }
    });
  }
  std::string line;
  while (std::getline(std::cin, line) && line != "stop") {
    if (line == "copy") {
      std::error_code ignored;  // the folder may be gone
      std::filesystem::remove_all(options.data_dir + ".copy", ignored);
      std::filesystem::copy(options.data_dir, options.data_dir + ".copy", ignored);
    } else if (line == "spread") {
      // While the disk fails or the clock is ahead, updates wait. Those that were saved have spread long ago.
      for (const auto end = std::chrono::steady_clock::now() + 5s; std::chrono::steady_clock::now() < end;) {
        try {
          if (node.sync(3, 100ms).enough) break;
        } catch (const hearsay::gossip::storage_error&) {
          node.wait_for(100ms, works);
        }
      }
      child::print_line(line);
    } else if (line.starts_with("clock ")) {
      ahead = std::stoll(line.substr(6));
    } else {
      hanging_disk::hang(line == "hang");
    }
  }
  stop = true;
  for (auto& each : writers) each.join();
  child::print_line("stopped");
  while (std::getline(std::cin, line) && line == "state") {
    const auto elements =
        set.read([](const auto& all) { return std::set<std::string>(all.begin(), all.end()); });
    const std::string words = text.read([](const auto& all) { return all.str(); });
    // Words can nest, since a node with a damaged disk may append to a text that ends within a word.
    std::vector<std::string> begun;
    for (const char each : words) {
      if (each == '<') {
        begun.emplace_back();
      } else if (!begun.empty() && each != '>') {
        begun.back() += each;
      } else if (!begun.empty()) {
        if (elements.contains(begun.back())) child::print_line(begun.back());
        begun.pop_back();
      }
    }
    child::print_line(fmt::format("count {}, text {}, {} collisions", count.value(),
                                  std::hash<std::string>()(words), node.stats().gossip.collisions));
  }
}
