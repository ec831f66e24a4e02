// SPDX-License-Identifier: BSL-1.0
// The format is that of https://www.sqlite.org/fileformat2.html#the_write_ahead_log.
#include "transport/sqlite/write_ahead_log.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <filesystem>
#include <fstream>
#include <span>
#include <system_error>

namespace hearsay::transport {
namespace {

constexpr std::size_t log_header_size = 32, frame_header_size = 24;

using log_bytes = std::span<const char>;
using word_pair = std::array<std::uint32_t, 2>;  // a checksum or a salt

std::uint32_t word_at(log_bytes from, std::size_t at, bool big = true) {
  std::uint32_t word = 0;
  for (std::size_t i = 0; i < 4; ++i)
    word = word << 8 | static_cast<unsigned char>(from[at + (big ? i : 3 - i)]);
  return word;
}

word_pair pair_at(log_bytes from, std::size_t at) { return {word_at(from, at), word_at(from, at + 4)}; }

word_pair add_to_checksum(word_pair sum, log_bytes data, bool big) {
  for (std::size_t at = 0; at < data.size(); at += 8) {
    sum[0] += word_at(data, at, big) + sum[1];
    sum[1] += word_at(data, at + 4, big) + sum[0];
  }
  return sum;
}

}  // namespace

write_ahead_log::write_ahead_log(const std::string& database) {
  std::ifstream log(database + "-wal", std::ios::binary);
  std::array<char, log_header_size> header{};
  if (!log.read(header.data(), header.size())) return;
  bool big = (word_at(header, 0) & 1) != 0;
  // The checksum of the previous frame, as it is stored and as it should be. Either may be damaged.
  word_pair stored = pair_at(header, 24), computed = add_to_checksum({}, log_bytes(header).first(24), big);
  std::optional<word_pair> salt = pair_at(header, 16);
  if (stored != computed || word_at(header, 0) == 0) {  // zeros have the checksum 0
    salt.reset();
    first_refused_ = 0;
    big = std::endian::native == std::endian::big;
  } else if (word_at(header, 8) != page_size) {
    return;
  }

  std::array<char, frame_header_size + page_size> now{}, before{};
  bool continues = true;   // the previous frame is no remainder of an earlier log
  bool committed = false;  // the previous frame ends a transaction that SQLite would drop
  for (std::uint64_t at = log_header_size; log.read(now.data(), now.size()); at += now.size(), before = now) {
    const log_bytes page = log_bytes(now).subspan(frame_header_size);
    const auto checksum = [&](word_pair from) {
      return add_to_checksum(add_to_checksum(from, log_bytes(now).first(8), big), page, big);
    };
    const word_pair found = pair_at(now, 16), expected = checksum(stored);
    // Without a header, the first frame that can be verified says which frames belong to this log.
    if (!salt && word_at(now, 0) != 0 && (found == expected || found == checksum(computed)))
      salt = pair_at(now, 8);
    const bool salted = pair_at(now, 8) == salt;
    continues |= salted && frames_.empty();
    const bool intact = continues && (found == expected || found == checksum(computed));
    if (!first_refused_ && !(salted && found == expected)) first_refused_ = at;
    // A transaction begins only after the one before it is on the disk. SQLite may repeat a commit as
    // padding.
    const bool padding = pair_at(now, 0) == pair_at(before, 0) &&
                         std::ranges::equal(page, log_bytes(before).subspan(frame_header_size));
    confirmed_behind_ |= committed && intact && !padding;
    continues = salted || intact;
    if (continues) frames_.push_back({word_at(now, 0), at + frame_header_size, word_at(now, 4), intact});
    committed = continues && first_refused_ && word_at(now, 4) != 0;
    stored = found;
    computed = expected;
  }
}

bool write_ahead_log::damaged(const std::string& database) {
  // A log that another process is writing can look damaged, but not twice at the same place.
  const write_ahead_log first(database);
  // SQLite writes the first page before it makes a log. It would take this database for a new one.
  if (std::error_code missing;
      !first.frames_.empty() && (std::filesystem::file_size(database, missing) == 0 || missing))
    return true;
  if (!first.confirmed_behind_) return false;
  const write_ahead_log second(database);
  return second.confirmed_behind_ && second.first_refused_ == first.first_refused_;
}

}  // namespace hearsay::transport
