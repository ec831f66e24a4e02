// SPDX-License-Identifier: BSL-1.0
//
// bench_files [MEGABYTES [FOLDER]]: moves a file between two nodes on loopback, and compares that with the
// least work that this takes: hashing it, copying it over TCP with an fsync, and hashing it again. Each node
// is a process.
#include <arpa/inet.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sodium.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <string>
#include <thread>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/node.hpp>

namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;
using std::chrono::steady_clock;
using moments = hearsay::lww_map<std::string, std::chrono::nanoseconds>;  // of the steady clock

double seconds_since(steady_clock::time_point start) {
  return std::chrono::duration<double>(steady_clock::now() - start).count();
}

void pump(int from, const auto& take) {
  std::vector<unsigned char> block(1 << 20);
  for (ssize_t size = 0; (size = read(from, block.data(), block.size())) > 0;)
    take(block.data(), static_cast<std::size_t>(size));
  close(from);
}

void pass(int from, int to) {
  pump(from, [to](const unsigned char* data, std::size_t size) {
    if (write(to, data, size) != static_cast<ssize_t>(size)) throw std::runtime_error("cannot write");
  });
  fsync(to);
  close(to);
}

void hash(const fs::path& file) {
  crypto_generichash_state state;
  crypto_generichash_init(&state, nullptr, 0, crypto_generichash_BYTES);
  pump(open(file.c_str(), O_RDONLY),
       [&](const unsigned char* data, std::size_t size) { crypto_generichash_update(&state, data, size); });
}

double baseline(const fs::path& from, const fs::path& to) {
  const int door = socket(AF_INET, SOCK_STREAM, 0), out = socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address{AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
  auto* const any = reinterpret_cast<sockaddr*>(&address);
  socklen_t size = sizeof address;
  if (bind(door, any, size) != 0 || listen(door, 1) != 0 || getsockname(door, any, &size) != 0 ||
      connect(out, any, size) != 0)
    throw std::runtime_error("cannot connect on loopback");
  const auto start = steady_clock::now();
  hash(from);
  std::thread sender([&] { pass(open(from.c_str(), O_RDONLY), out); });
  pass(accept(door, nullptr, nullptr), open(to.c_str(), O_WRONLY | O_CREAT, 0600));
  sender.join();
  hash(to);
  close(door);
  return seconds_since(start);
}

double most_mebibytes() {
  rusage used{};
  getrusage(RUSAGE_SELF, &used);
  return static_cast<double>(used.ru_maxrss) / 1024;
}

// Notes how long each update of the sender takes, until the file is here.
void receive(const fs::path& folder, std::uint64_t size) {
  hearsay::node node({.data_dir = folder / "receiver"});
  const hearsay::files all = node.open_files("files");
  auto times = node.open<moments>("times");
  std::vector<std::chrono::nanoseconds> delays;
  auto watching = times.watch([&](const auto& news) {
    for (const auto& each : news.entries) {
      if (each.key == "pulse" && times.contains("begin"))
        delays.push_back(steady_clock::now().time_since_epoch() - *each.value);
    }
  });
  std::ofstream(folder / "endpoint.new") << node.endpoint();
  fs::rename(folder / "endpoint.new", folder / "endpoint");
  while (all.received("large") != size) std::this_thread::sleep_for(5ms);
  const auto end = steady_clock::now().time_since_epoch();
  watching = {};
  std::ranges::sort(delays);
  const auto milliseconds = [](std::chrono::nanoseconds time) {
    return static_cast<double>(time.count()) / 1e6;
  };
  fmt::print(
      "{} updates meanwhile: median {:.1f} ms, longest {:.1f} ms\nmemory of the receiver: {:.0f} MiB\n",
      delays.size(), milliseconds(delays.at(delays.size() / 2)), milliseconds(delays.back()),
      most_mebibytes());
  times.update([&](moments& map, auto& me) { map.put(me, "end", end); });
}

double send(const fs::path& folder) {
  while (!fs::exists(folder / "endpoint")) std::this_thread::sleep_for(5ms);
  std::string endpoint;
  std::ifstream(folder / "endpoint") >> endpoint;
  hearsay::node node({.data_dir = folder / "sender", .seeds = {endpoint}});
  hearsay::files all = node.open_files("files");
  auto times = node.open<moments>("times");
  const auto note = [&](const char* key) {
    times.update([&](moments& map, auto& me) { map.put(me, key, steady_clock::now().time_since_epoch()); });
  };
  node.catch_up(5s);
  note("begin");
  const std::jthread pulse([&] {
    for (; !times.contains("end"); std::this_thread::sleep_for(20ms)) note("pulse");
  });
  std::ifstream in(folder / "original", std::ios::binary);
  const auto start = steady_clock::now();
  all.put("large", in);
  fmt::print("put: {:.2f} s\n", seconds_since(start));
  while (!times.contains("end")) std::this_thread::sleep_for(5ms);
  fmt::print("memory of the sender: {:.0f} MiB\n", most_mebibytes());
  return std::chrono::duration<double>(*times.get("end") - *times.get("begin")).count();
}

}  // namespace

int main(int count, char** words) try {
  if (sodium_init() < 0) return 1;
  const std::uint64_t megabytes = count > 1 ? std::stoull(words[1]) : 1000;
  const fs::path folder = (count > 2 ? fs::path(words[2]) : fs::temp_directory_path()) /
                          fmt::format("hearsay-files-{}", getpid());
  fs::create_directory(folder);
  std::string block(1'000'000, '\0');
  randombytes_buf(block.data(), block.size());
  std::ofstream original(folder / "original", std::ios::binary);
  for (std::uint64_t i = 0; i < megabytes; ++i) original << block;
  original.close();
  sync();
  const double least = baseline(folder / "original", folder / "copy");
  fs::remove(folder / "copy");
  sync();

  if (fork() == 0) return receive(folder, megabytes * block.size()), 0;
  const double taken = send(folder);
  wait(nullptr);
  fmt::print("hash, copy and hash: {:.2f} s\nput and transfer: {:.2f} s, {:.2f} times as long\n", least,
             taken, taken / least);
  fs::remove_all(folder);
  return 0;
} catch (const std::exception& error) {
  fmt::print(stderr, "{}\n", error.what());
  return 1;
}
