// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <utility>
#include <vector>

#include <hearsay/crdt/deadline.hpp>
#include <hearsay/crdt/dot.hpp>
#include <hearsay/crdt/errors.hpp>
#include <hearsay/crdt/range.hpp>

namespace hearsay {

/// Consecutive events of some writers, cut into pieces. Two nodes compare a sum for each piece to find what
/// one of them has lost, or has removed. An event is a dot, or the stamp of an entry.
class strips {
 public:
  /// What a state has in one piece.
  struct tally {
    std::uint64_t sum = 0;  ///< the sum of keyed hashes of what is alive; or the difference of two such sums
    std::uint32_t entries = 0;  ///< how many entries there are; only some types count them
    bool open = false;          ///< it differs, and is too large to be sent
    std::uint64_t low = 0;      ///< the low half of what was passed to `add`

    /// Adds a summary. `sum` is the high half of the total, since the low half does not show each dead dot.
    void add(summary more) noexcept {
      more += low;
      low = static_cast<std::uint64_t>(more);
      sum += static_cast<std::uint64_t>(more >> 64);
    }
    /// Adds an entry with this hash.
    void count(std::uint64_t hash) noexcept {
      sum += hash;
      ++entries;
    }
    /// Whether the asker gets an entry that was counted, if `sum` is a difference. It gets the entry that
    /// explains the difference, and all entries of a piece with only a few. Sets `open`.
    bool wants(std::uint64_t hash) noexcept {
      if (sum == 0) return false;
      if (sum == hash) sum = 0;
      open = sum != 0 && entries > 8;
      return !open;
    }
  };

  /// Entries whose deadline is earlier are left out. Nodes remove them at different times.
  deadline endings_from = deadline::from_milliseconds(0);

  /// The most pieces of all strips together.
  static constexpr std::size_t most_pieces = 65'536;

  /// Adds the events of `by` in an interval, as at most `count` pieces. They must come after all others.
  void add(replica_id by, interval events, std::uint64_t count);

  /// The pieces from one index up to another one, which is not included.
  strips slice(std::size_t from, std::size_t to) const;

  /// The same pieces for a component of a composite type, whose writers have ids that are lower by `shift`.
  strips shifted(std::uint64_t shift) const;

  /// The number of pieces.
  std::size_t pieces() const noexcept { return pieces_; }
  /// A piece: its writer, and its events.
  std::pair<replica_id, interval> piece(std::size_t index) const;
  /// The piece of an event. Nothing if it is in none.
  std::optional<std::size_t> find(replica_id by, std::uint64_t event) const;

  /// Encodes each strip as its writer, its interval, and the width of its pieces.
  template <class Archive>
  void save(Archive& archive) const {
    archive(static_cast<std::uint32_t>(all_.size()));
    for (const strip& each : all_)
      archive(each.by, each.events.lo, each.events.hi - each.events.lo, each.width);
  }
  /// Throws `decode_error` if they are not in ascending order, or have too many pieces.
  template <class Archive>
  void load(Archive& archive) {
    std::uint32_t left = 0;
    archive(left);
    for (*this = {}; left > 0; --left) {
      strip each{.first = pieces_};
      std::uint64_t size = 0;
      archive(each.by, each.events.lo, size, each.width);
      const bool ascends =
          all_.empty() || dot{all_.back().by, all_.back().events.hi} < dot{each.by, each.events.lo};
      if (!ascends || each.events.lo == 0 ||
          size > (std::numeric_limits<std::uint64_t>::max)() - each.events.lo || each.width == 0 ||
          size / each.width >= most_pieces - pieces_)
        throw decode_error("strips are not in order, or have too many pieces");
      each.events.hi = each.events.lo + size;
      pieces_ += static_cast<std::size_t>(size / each.width + 1);
      all_.push_back(each);
    }
  }

 private:
  struct strip {
    replica_id by{};
    interval events{};
    std::uint64_t width = 1;  // of each piece but the last
    std::size_t first = 0;    // the index of its first piece
  };

  std::vector<strip> all_;
  std::size_t pieces_ = 0;
  std::uint64_t shift_ = 0;
};

}  // namespace hearsay
