// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/gossip/options.hpp>

namespace hearsay::gossip {

/// The version vector of a node: for each origin, the sequence up to which every batch has been processed.
///
/// It keeps a hash of itself, the sum of the hashes of all entries modulo 2^64. Replacing one entry thus
/// changes the hash in O(1). The *rank* of an origin is its index in the ascending order of ids.
class version_vector {
 public:
  /// The sequence in the entry of a fold. No origin makes so many batches.
  static constexpr std::uint64_t fold_sequence = std::uint64_t{1} << 55;

  /// The entry of one origin.
  struct entry {
    replica_id origin;           ///< the node that made the batches
    std::uint64_t sequence = 0;  ///< the sequence up to which every batch has been processed

    /// True if the entry stands for those of other origins; see `gossip::fold`. Members before version 0.4
    /// fold into the origin 0.
    bool is_fold() const { return sequence == fold_sequence || origin == replica_id{}; }

    /// Compares both fields.
    bool operator==(const entry&) const = default;

    /// For cereal.
    template <class Archive>
    void serialize(Archive& archive) {
      archive(origin, sequence);
    }
  };

  /// The sequence of `origin`, or 0 if there is no entry. O(log origins).
  std::uint64_t at(replica_id origin) const;
  /// Raises the entry of `origin` to `sequence`. Returns false if it was not lower. O(log origins), or
  /// O(origins) for a new origin.
  bool raise(replica_id origin, std::uint64_t sequence);
  /// Removes the entry of `origin`. O(origins).
  void drop(replica_id origin);
  /// The rank of `origin`. O(log origins).
  std::optional<std::size_t> rank(replica_id origin) const;

  /// All entries in ascending order of origins. None has sequence 0.
  std::span<const entry> entries() const { return entries_; }
  /// The entries that are folds. O(origins).
  std::vector<entry> folds() const;

  /// The hash of all entries.
  std::uint64_t hash() const { return hash_; }
  /// A 16-bit hash of the set of origins. If it is equal on two nodes, a rank means the same origin on both.
  std::uint16_t origins_tag() const { return static_cast<std::uint16_t>(origins_hash_ >> 48); }

  /// Compares all entries.
  bool operator==(const version_vector& other) const { return entries_ == other.entries_; }

  /// Checks entries that a peer has sent. Throws `decode_error` if they are not in ascending order of
  /// origins.
  static void check(std::span<const entry> entries);

  /// All batches that these entries cover, as (origin, sequence). Leaves out the origin 0, which stands for
  /// folded entries.
  static causal_context batches(std::span<const entry> entries);

  /// The share of one entry in `hash()`. It is 0 for sequence 0.
  static std::uint64_t hash_of(replica_id origin, std::uint64_t sequence);

 private:
  std::vector<entry> entries_;
  std::uint64_t hash_ = 0;
  std::uint64_t origins_hash_ = 0;
};

/// The origins that changed lately (*hot* origins), and their earlier sequences. If a peer's digest does not
/// list a hot origin, the peer most likely has the sequence from before the window.
class recent_changes {
 public:
  /// Notes that the entry of `origin` rose from `before` to `after`. O(log hot).
  void changed(replica_id origin, std::uint64_t before, std::uint64_t after, instant now, duration window);
  /// Forgets an origin. O(log hot).
  void drop(replica_id origin) { hot_.erase(origin); }
  /// Forgets changes that are older than `window`. O(hot), or O(1) if there are none.
  void settle(instant now, duration window);

  /// The recent history of one origin.
  struct past {
    std::uint64_t settled = 0;                               ///< the sequence before the window
    std::vector<std::pair<instant, std::uint64_t>> changes;  ///< later sequences, and when they were reached
  };
  /// The hot origins in ascending order.
  const std::map<replica_id, past>& hot() const { return hot_; }

 private:
  std::map<replica_id, past> hot_;
  instant oldest_ = (instant::max)();  // no change is older
};

/// A selection of entries of a version vector, mostly in one or two bytes each. An origin is encoded as the
/// gap to the previous rank, and neighbours as a run. A sequence is encoded as its low bytes. Only a node
/// with the same origins and similar sequences can decode it.
struct vector_sketch {
  std::uint16_t origins_tag = 0;  ///< see `version_vector::origins_tag`
  /// One entry of the version vector.
  struct entry {
    std::uint32_t rank = 0;  ///< the rank of the origin
    std::uint8_t width = 1;  ///< the number of low bytes of the sequence: 1 to 8
    std::uint64_t low = 0;   ///< the low bytes of the sequence

    /// Compares all fields.
    bool operator==(const entry&) const = default;
  };
  std::vector<entry> entries;  ///< in ascending order of ranks

  /// Adds an entry. Ranks must ascend. `slack` is the largest difference between `sequence` and the reader's
  /// own sequence.
  void add(std::size_t rank, std::uint64_t sequence, std::uint64_t slack);
  /// Decodes a sequence: returns the value nearest to `own` that has the low bytes of the entry.
  static std::uint64_t resolve(const entry& told, std::uint64_t own);

  /// For cereal.
  template <class Archive>
  void save(Archive& archive) const {
    archive(static_cast<std::uint8_t>(origins_tag & 0xff), static_cast<std::uint8_t>(origins_tag >> 8));
    const auto run_end = [this](std::size_t begin) {
      std::size_t end = begin + 1;
      while (end < entries.size() && entries[end].width == entries[begin].width &&
             entries[end].rank == entries[end - 1].rank + 1) {
        ++end;
      }
      return end;
    };
    std::uint32_t runs = 0;
    for (std::size_t at = 0; at < entries.size(); at = run_end(at)) ++runs;
    archive(runs);
    std::uint32_t next = 0;
    for (std::size_t at = 0; at < entries.size();) {
      const std::size_t end = run_end(at);
      const bool several = end - at > 1;
      archive((entries[at].rank - next) * 16 + (entries[at].width - 1u) * 2 + (several ? 1u : 0u));
      if (several) archive(static_cast<std::uint32_t>(end - at - 2));
      for (; at < end; ++at) {
        for (int byte = 0; byte < entries[at].width; ++byte)
          archive(static_cast<std::uint8_t>(entries[at].low >> (8 * byte)));
      }
      next = entries[end - 1].rank + 1;
    }
  }
  /// For cereal. Throws `decode_error` for a rank that no node can have, and for a run in two parts.
  template <class Archive>
  void load(Archive& archive) {
    std::uint8_t low = 0;
    std::uint8_t high = 0;
    std::uint32_t runs = 0;
    archive(low, high, runs);
    origins_tag = static_cast<std::uint16_t>(low | high << 8);
    entries.clear();
    std::uint64_t next = 0;
    for (; runs > 0; --runs) {
      std::uint32_t head = 0;
      archive(head);
      const auto width = static_cast<std::uint8_t>(head / 2 % 8 + 1);
      if (head / 16 == 0 && !entries.empty() && entries.back().width == width)
        throw decode_error("a version vector sketch splits a run");
      next += head / 16;
      std::uint32_t more = 0;
      if (head % 2 != 0) archive(more);
      for (std::uint64_t count = head % 2 != 0 ? std::uint64_t{more} + 2 : 1; count > 0; --count) {
        entry each{static_cast<std::uint32_t>(next++), width, 0};
        if (next > max_rank) throw decode_error("a version vector sketch names an origin beyond any limit");
        for (int byte = 0; byte < each.width; ++byte) {
          std::uint8_t value = 0;
          archive(value);
          each.low |= std::uint64_t{value} << (8 * byte);
        }
        entries.push_back(each);
      }
    }
  }

 private:
  static constexpr std::uint64_t max_rank = std::uint64_t{1} << 28;
};

}  // namespace hearsay::gossip
