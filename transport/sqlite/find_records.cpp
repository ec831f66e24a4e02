// SPDX-License-Identifier: BSL-1.0
//
// Reads the pages of a damaged SQLite file as https://www.sqlite.org/fileformat2.html describes them. The
// inner pages of a tree are not needed to find the outer ones, so each damaged page costs only its own
// records.
#include <algorithm>
#include <array>
#include <cstdint>
#include <fstream>
#include <map>
#include <optional>

#include <hearsay/crdt/bytes.hpp>

#include "transport/sqlite/record_file.hpp"
#include "transport/sqlite/write_ahead_log.hpp"

namespace hearsay::transport {
namespace {

constexpr std::byte inner_page{2}, outer_page{10};  // of an index, which a table without row ids is
constexpr std::size_t longest_record = std::size_t{1} << 30;

using view = std::span<const std::byte>;

std::uint32_t big_endian(view from, std::size_t at, std::size_t size) {
  std::uint32_t number = 0;
  for (std::size_t i = 0; i < size; ++i)
    number = number << 8 | (at + i < from.size() ? std::to_integer<std::uint32_t>(from[at + i]) : 0);
  return number;
}

/// A number of up to nine bytes. Moves `at` behind it.
std::uint64_t variable(view from, std::size_t& at) {
  std::uint64_t number = 0;
  for (int i = 0; i < 9 && at < from.size(); ++i) {
    const auto byte = std::to_integer<std::uint64_t>(from[at++]);
    if (i == 8) return number << 8 | byte;
    number = number << 7 | (byte & 0x7f);
    if (byte < 0x80) break;
  }
  return number;
}

/// The pages of a file. Those in its log are newer.
class pages {
 public:
  explicit pages(const std::string& path)
      : file_(path, std::ios::binary), log_(path + "-wal", std::ios::binary) {
    file_.seekg(0, std::ios::end);
    count_ = file_ ? static_cast<std::uint64_t>(file_.tellg()) / page_size : 0;
    const write_ahead_log log(path);
    std::map<std::uint64_t, std::uint64_t> written;  // by a transaction that may not have ended
    for (const write_ahead_log::frame& each : log.frames()) {
      written[each.page] = each.offset;  // even a damaged page has intact records
      if (each.commit == 0) continue;
      for (const auto& [page, place] : written) logged_[page] = place;
      written.clear();
      if (each.intact) count_ = std::max(count_, each.commit);
    }
  }

  std::uint64_t count() const { return count_; }
  /// Pages are counted from 1. Nothing if there is none.
  std::optional<bytes> get(std::uint64_t page) {
    const auto found = logged_.find(page);
    if (found != logged_.end()) return read(log_, found->second, page_size);
    return page == 0 ? std::nullopt : read(file_, (page - 1) * page_size, page_size);
  }

 private:
  static std::optional<bytes> read(std::ifstream& from, std::uint64_t at, std::size_t size) {
    bytes found(size);
    from.clear();
    from.seekg(static_cast<std::streamoff>(at));
    if (!from.read(reinterpret_cast<char*>(found.data()), static_cast<std::streamsize>(size)))
      return std::nullopt;
    return found;
  }

  std::ifstream file_, log_;
  std::uint64_t count_ = 0;
  std::map<std::uint64_t, std::uint64_t> logged_;  // where in the log a page is
};

/// The content of a cell, which continues on other pages if it is long. Empty if it is damaged.
bytes content(pages& all, view page, std::size_t at) {
  const std::uint64_t size = variable(page, at);
  constexpr std::uint64_t most = (page_size - 12) * 64 / 255 - 23, least = (page_size - 12) * 32 / 255 - 23;
  const std::uint64_t rest = least + (size - std::min(size, least)) % (page_size - 4);
  const auto here = static_cast<std::size_t>(size <= most ? size : rest <= most ? rest : least);
  if (size > longest_record || at + here > page.size()) return {};
  bytes found(page.begin() + static_cast<std::ptrdiff_t>(at),
              page.begin() + static_cast<std::ptrdiff_t>(at + here));
  for (std::uint64_t next = big_endian(page, at + here, 4); found.size() < size;) {
    const auto more = all.get(next);
    if (!more) return {};
    const auto used =
        static_cast<std::ptrdiff_t>(std::min<std::uint64_t>(size - found.size(), page_size - 4));
    found.insert(found.end(), more->begin() + 4, more->begin() + 4 + used);
    next = big_endian(*more, 0, 4);
  }
  return found;
}

}  // namespace

void find_records(const std::string& path, const std::function<void(view, view)>& take) {
  pages all(path);
  for (std::uint64_t number = 2; number <= all.count(); ++number) {  // the first page describes the tables
    const auto page = all.get(number);
    if (!page || (page->front() != inner_page && page->front() != outer_page)) continue;
    const bool inner = page->front() == inner_page;
    const std::size_t cells = std::min<std::size_t>(big_endian(*page, 3, 2), page_size / 4);
    for (std::size_t i = 0; i < cells; ++i) {
      const std::size_t cell = big_endian(*page, (inner ? 12 : 8) + 2 * i, 2);
      const bytes record = content(all, *page, cell + (inner ? 4 : 0));
      std::size_t at = 0;
      const std::uint64_t head = variable(record, at);
      std::array<std::uint64_t, 2> sizes{};  // of the key and the value
      for (std::uint64_t& each : sizes) {
        const std::uint64_t type = variable(record, at);
        each = type >= 12 && type % 2 == 0 ? (type - 12) / 2 : record.size() + 1;  // else it has no bytes
      }
      if (head != at || sizes[0] > record.size() || sizes[1] != record.size() - at - sizes[0]) continue;
      const auto key_size = static_cast<std::size_t>(sizes[0]);
      take(view(record).subspan(at, key_size), view(record).subspan(at + key_size));
    }
  }
}

}  // namespace hearsay::transport
