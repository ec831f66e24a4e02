// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/types/optional.hpp>
#include <cereal/types/string.hpp>
#include <cereal/types/utility.hpp>
#include <cereal/types/vector.hpp>

#include <algorithm>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <hearsay/crdt/bytes.hpp>
#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/concepts.hpp>
#include <hearsay/crdt/replica.hpp>
#include <hearsay/crdt/strips.hpp>
#include <hearsay/gossip/churn.hpp>
#include <hearsay/gossip/detail/version_vector.hpp>
#include <hearsay/gossip/object_key.hpp>
#include <hearsay/wire/codec.hpp>
#include <hearsay/wire/enum_range.hpp>
#include <hearsay/wire/frame.hpp>

/// The bodies of the frames that engines exchange. docs/internals/wire.md describes them, and
/// tests/golden/messages.txt pins their bytes. A later version may append fields, which earlier readers
/// ignore, and add kinds.
namespace hearsay::gossip {

/// A frame to be sent to a peer.
struct outgoing {
  std::string endpoint;  ///< the address of the peer
  bytes frame;           ///< the whole frame
  bool answer = false;   ///< whether the peer has just said hello, so that it can be reached now
};

/// Saves or loads fields at the end of a message, which version 0.2 does not know. The last ones are left out
/// if they are 0 or empty.
template <class Archive, class Field, class... Later>
void appended(Archive& archive, Field& field, Later&... later) {
  const auto unset = []<class T>(const T& each) {
    if constexpr (requires { each.empty(); }) {
      return each.empty();
    } else {
      return each == T{};
    }
  };
  if constexpr (requires { archive.remaining(); }) {
    if (archive.remaining() == 0) return;
    archive(field);
    if (unset(field) && archive.remaining() == 0) throw decode_error("the last field of a message is 0");
  } else {
    if (unset(field) && (unset(later) && ...)) return;
    archive(field);
  }
  if constexpr (sizeof...(later) != 0) appended(archive, later...);
}

/// Saves or loads bytes that hold encoded values, or a list of such. `wire::limits::elements` applies to the
/// values within, and not to the number of these bytes.
template <class Archive, class Bytes>
void encoded(Archive& archive, Bytes& field) {
  if constexpr (requires { archive.read_encoded(field); }) {
    archive.read_encoded(field);
  } else {
    archive(field);
  }
}

/// A field that version 0.2 does not know in the items of a list. It is appended to the message, as the
/// indexes of the items that have a value, each with this value.
template <class Item, class Value>
class appended_column {
 public:
  /// Copies the values out of the items.
  appended_column(std::vector<Item>& items, std::optional<Value> Item::*field)
      : items_(items), field_(field) {
    for (std::uint32_t i = 0; i < items.size(); ++i) {
      if (items[i].*field) values.emplace_back(i, *(items[i].*field));
    }
  }
  /// Moves the values into the items, if the archive has loaded them. Throws `decode_error`.
  template <class Archive>
  void store(Archive& archive) {
    if constexpr (requires { archive.remaining(); }) {
      for (std::size_t least = 0; auto& [index, value] : values) {
        if (index < least || index >= items_.size())
          throw decode_error("an appended field belongs to no item");
        items_[index].*field_ = std::move(value);
        least = index + std::size_t{1};
      }
    }
  }

  std::vector<std::pair<std::uint32_t, Value>> values;  ///< in ascending order of indexes

 private:
  std::vector<Item>& items_;
  std::optional<Value> Item::*field_;
};

/// The delta of one object in a batch.
struct object_delta {
  object_key object;      ///< the object
  std::string type_name;  ///< in the first batch of an origin that names the object; else empty
  bytes delta;            ///< the encoded delta
  /// In the last part of a delta: what the object may add to its `receipts`. Appended to the batch.
  std::optional<causal_context> receipt{};

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(object, type_name);
    encoded(archive, delta);
  }
};

/// Deltas of one node. An update that is too large for one batch takes several in a row, which form a
/// *train*.
struct batch {
  static constexpr std::uint8_t more_follows = 1;  ///< a bit of `train`: the next batch belongs to it
  static constexpr std::uint8_t continues = 2;     ///< a bit of `train`: the previous batch belongs to it

  std::vector<object_delta> deltas;  ///< the deltas
  std::uint8_t train = 0;            ///< the place in a train; 0 outside of one

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(deltas);
    appended_column receipts(deltas, &object_delta::receipt);
    appended(archive, train, receipts.values);
    receipts.store(archive);
  }
};

/// Encodes the batch with this origin and sequence. The bytes begin with a checksum of the origin, the
/// sequence and the deltas. Nodes that relay the batch thus cannot damage it unnoticed, or take it for
/// another batch.
bytes encode_batch(const batch& contents, dot name);
/// Whether bytes have the checksum of the batch with this origin and sequence.
bool is_intact(std::span<const std::byte> data, dot name);
/// Decodes the batch with this origin and sequence. Throws `decode_error` for malformed bytes and for another
/// batch.
batch decode_batch(std::span<const std::byte> data, dot name, const wire::limits& limits);

/// A node that has stopped answering.
struct lost_peer {
  std::string name;         ///< of the member; empty for a seed
  std::string endpoint;     ///< where it was
  std::uint64_t since = 0;  ///< when that was noticed, in milliseconds since the Unix epoch

  /// Compares all fields.
  bool operator==(const lost_peer&) const = default;
  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(name, endpoint, since);
  }
};

/// Introduces a node to a peer.
struct hello {
  static constexpr gossip::kind id = kind::hello;  ///< the kind of frame

  /// @name Bits of `abilities`. A transport sets them in the first frame on a connection, its *greeting*.
  /// @{
  static constexpr std::uint64_t reads_connection = 1;  ///< the sender takes frames on this connection
  static constexpr std::uint64_t can_move = 2;          ///< the sender can do without its endpoint
  static constexpr std::uint64_t endpoint_taken = 4;    ///< another node has the endpoint of the reader
  static constexpr std::uint64_t translated = 8;  ///< the reader connects from another address than its own
  /// @}
  /// A bit of `abilities` in every hello: the sender understands the messages of fragment.hpp.
  static constexpr std::uint64_t takes_fragments = 16;
  /// Likewise: the sender understands the messages of inquiry.hpp.
  static constexpr std::uint64_t answers_inquiries = 32;
  /// Likewise: the sender understands the messages of churn.hpp.
  static constexpr std::uint64_t handles_churn = 64;
  /// A bit of `abilities` that asks for the following bits, `time` and `release` in the answer.
  static constexpr std::uint64_t asks_status = 128;
  /// In such an answer: the sender has the data of its cluster.
  static constexpr std::uint64_t is_ready = 256;
  static constexpr std::uint64_t cannot_save = 512;     ///< likewise: the disk of the sender fails
  static constexpr std::uint64_t is_incomplete = 1024;  ///< likewise: some of its objects lack updates
  /// From this bit on, an engine says whether it has caught up and has a disk; see docs/internals/wire.md.
  static constexpr unsigned standing_shift = 11;
  /// The reader is the keeper of the sender, and sends it small batches of any origin without a request.
  static constexpr std::uint64_t takes_pushes = std::uint64_t{1} << 22;
  /// In every hello, and in `confirmation::standing`: the sender understands an `update`.
  static constexpr std::uint64_t takes_updates = std::uint64_t{1} << 23;
  /// Beside `is_incomplete`: the clock of the sender is ahead of most others, and has ended entries too
  /// early.
  static constexpr std::uint64_t has_expired_early = std::uint64_t{1} << 24;
  /// A further bit of that standing: the sender has seen a seed with the data, and has not copied it yet.
  static constexpr std::uint64_t awaits_copy = std::uint64_t{1} << 25;
  /// The abilities of every engine of this version.
  static constexpr std::uint64_t of_engine =
      takes_fragments | answers_inquiries | handles_churn | takes_updates;

  std::string endpoint;                       ///< the address of the sender
  bool answer = false;                        ///< true in the answer to a hello
  std::uint8_t version = wire::wire_version;  ///< the latest wire version that the sender speaks
  std::uint64_t abilities = 0;                ///< what else it can do, as bits
  std::uint64_t salt = 0;  ///< in the greeting of a node with a key: its id is the hash of the key and this
  std::uint64_t asked_at = 0;  ///< with `asks_status`: the wall clock of the asker, which the answer repeats
  std::uint64_t time = 0;      ///< in that answer: the wall clock of its sender, also in milliseconds
  std::uint32_t release = 0;   ///< in that answer: the version of the library, with 1.2.3 as 1002003

  std::vector<lost_peer> lost{};  ///< for a new node: the members that the sender has lost

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(endpoint, answer, version, abilities);
    appended(archive, salt, asked_at, time, release, lost);
  }
};

/// What the sender of a digest or a version vector wants from the reader. The values are bits.
enum class wish : std::uint8_t {
  batches = 1,  ///< send the batches that the sender lacks
  request = 2,  ///< request the batches that the reader lacks
};
/// True if `wishes` contains `wanted`.
constexpr bool has(std::uint8_t wishes, wish wanted) {
  return (wishes & static_cast<std::uint8_t>(wanted)) != 0;
}

/// Accompanies each request for data. It keeps answers small enough to arrive soon, also over a slow link.
struct demand {
  std::uint8_t room = 14;  ///< the answer may have 2^room bytes of data; a single batch may be larger
  std::uint32_t time = 0;  ///< copied into the answer, so that the sender can tell how long the answer took

  /// The number of bytes that the answer may have.
  constexpr std::size_t bytes() const { return std::size_t{1} << std::min<int>(room, 31); }

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(room, time);
  }
};

/// A summary of the sender's version vector. It begins a round.
struct digest {
  static constexpr gossip::kind id = kind::digest;  ///< the kind of frame

  std::uint64_t hash = 0;   ///< the hash of the version vector
  std::uint8_t wishes = 0;  ///< see `wish`
  vector_sketch hot{};      ///< the entries that changed lately
  /// The hash of all states, in audits only. If the version vectors are equal, it must be equal, too.
  std::optional<std::uint64_t> states{};
  gossip::demand demand{};  ///< for the batches that the sender lacks
  std::uint64_t time = 0;   ///< in some digests, the wall clock of the sender in milliseconds; else 0

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(hash, wishes, hot, states, demand);
    appended(archive, time);
  }
};

/// The whole version vector of the sender.
struct full_vector {
  static constexpr gossip::kind id = kind::vector;  ///< the kind of frame

  std::uint8_t wishes = 0;                     ///< see `wish`
  std::vector<version_vector::entry> entries;  ///< in ascending order of origins
  gossip::demand demand{};                     ///< for the batches that the sender lacks
  /// The lowest bits of the id of the reader, since a frame can reach a later process at the same endpoint.
  std::uint32_t reader = 0;
  std::uint8_t caveats = 0;  ///< not 0 if the sender has not caught up; see docs/internals/wire.md

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(wishes, entries, demand);
    appended(archive, reader, caveats);
  }
};

/// Consecutive batches of one origin.
struct origin_run {
  replica_id origin;           ///< the node that made the batches
  std::uint64_t first = 0;     ///< the sequence of the first batch; the others follow without gaps
  std::vector<bytes> batches;  ///< the encoded batches

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(origin, first, batches);
  }
};

/// Batches for the reader, and a request for batches.
struct exchange {
  static constexpr gossip::kind id = kind::exchange;  ///< the kind of frame

  std::uint32_t answers = 0;     ///< the time in the demand that this answers
  std::vector<origin_run> runs;  ///< the batches for the reader
  /// The request: the sender's sequence of each origin of which it wants more batches.
  vector_sketch request;
  /// The same for origins that a sketch cannot name. Sequence 0 means that the sender has no batch.
  std::vector<version_vector::entry> missing;
  gossip::demand demand{};  ///< for the requested batches

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(answers, runs, request, missing, demand);
  }
};

/// Tells a peer that it lacks batches which are in no log, or that its states differ. The peer may compare
/// its objects with those of the sender.
struct offer {
  static constexpr gossip::kind id = kind::offer;  ///< the kind of frame

  std::vector<version_vector::entry> vector;  ///< the version vector of the sender
  /// True if the sender has just compared its objects with those of the reader, which should now check its
  /// open objects in turn. `vector` is empty then, so version 0.2 ignores the offer.
  bool turn = false;
  /// Not 0 in a request to merge all deltas that the sender has set aside for `objects`, and in its answer;
  /// see `compaction`. `vector` is empty then, so earlier versions ignore the offer.
  std::uint32_t number = 0;
  std::vector<object_key> objects{};  ///< in the answer: those whose deltas the sender has merged
  bool answer = false;                ///< true in the answer

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(vector);
    appended(archive, turn, number, objects, answer);
  }
};

/// Asks for the `receipts` of an object.
struct receipts_request {
  std::uint64_t hash = 0;  ///< of the sender's receipts; if the reader has the same, it sends none
  dot from{};              ///< where the last page ended; the counter is 0 for the first page

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(hash, from.by, from.counter);
  }
};

/// Some `receipts` of an object, read before anything that the sender says about its state.
struct receipts_page {
  causal_context receipts{};  ///< the next ones in dot order
  dot next{};                 ///< where the next page begins; the counter is 0 after the last one

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(receipts, next.by, next.counter);
  }
};

/// A question about one object: what does the sender of the question lack?
struct question {
  /// What the question tells of the state of the sender.
  enum class about : std::uint8_t {
    sum,     ///< its hash
    events,  ///< the events that it has seen; the reader sends all others
    pieces,  ///< sums of what is alive
  };

  object_key object;                  ///< the object
  about tells = about::events;        ///< which of the other fields are set
  std::uint64_t sum = 0;              ///< see `state_hash`
  causal_context seen{};              ///< see `object_state::add_events`
  cursor at{};                        ///< where the last answer ended, if it was too long for a frame
  bool open = false;                  ///< copied from that answer: `at` refers to a state
  strips pieces{};                    ///< see `object_state::add_sums`
  std::vector<std::uint64_t> sums{};  ///< of the pieces
  /// In the first question about an object, and in those for further pages. Appended to the fetch.
  std::optional<receipts_request> receipts{};
  /// The last `piece::early` of this object. Appended to the fetch.
  std::optional<std::uint64_t> early{};

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(object, tells, sum, seen, at, open, pieces, sums);
  }
};

/// Asks for what the sender lacks of some objects.
struct fetch {
  static constexpr gossip::kind id = kind::fetch;  ///< the kind of frame

  std::uint32_t number = 0;           ///< copied into the answer
  bool claims = false;                ///< asks for `chunk::claims`
  std::vector<question> questions{};  ///< in ascending order of objects
  /// The question covers all objects of the reader after the first key and up to the second one. The sender
  /// does not know those that are in no question. An empty name at the end stands for all further objects.
  std::optional<std::pair<object_key, object_key>> others{};
  std::uint64_t time =
      0;  ///< the wall clock of the sender in milliseconds: what has expired by then does not count
  gossip::demand demand{};   ///< for the answer
  std::uint64_t strays = 0;  ///< 1 more than `claims::strays` in the first answer, to ask for `chunk::calm`
  bool receipts = false;     ///< asks for the receipts of the objects that are in no question, too
  /// In a check: 1 more than `claims::strays` in the last comparison with the reader. The reader has no hash
  /// of an object that it has not opened, so it leaves the object out if that has been calm since.
  std::uint64_t checked = 0;
  bool early = false;  ///< asks for the deltas that wait for their time at the reader, too

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(number, claims, questions, others, time, demand);
    appended_column requests(questions, &question::receipts);
    appended_column numbers(questions, &question::early);
    appended(archive, strays, receipts, checked, requests.values, early, numbers.values);
    requests.store(archive);
    numbers.store(archive);
  }
};

/// What a node has, for a peer that is going to claim the same.
struct claims {
  std::vector<version_vector::entry> vector;  ///< the version vector
  /// The batches that its objects contain beyond that, or may contain soon.
  std::vector<version_vector::entry> later;
  std::uint64_t strays = 0;  ///< counts the changes of objects that the version vector does not show

  /// The batches in `vector` and `later` that are not in the vector of earlier claims.
  causal_context since(const claims& earlier) const;

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(vector, later, strays);
  }
};

/// What the asker lacks of one object.
struct piece {
  /// What the parts are.
  enum class extent : std::uint8_t {
    none,   ///< there are none, since the program uses the object: ask again
    more,   ///< there are none, since the states differ in too much for one answer
    some,   ///< some of what the asker lacks
    whole,  ///< everything that it lacks, read at one moment
  };

  object_key object;           ///< the object
  std::string type_name{};     ///< the name of its type, if the sender knows it
  extent has = extent::some;   ///< what `parts` are
  std::vector<bytes> parts{};  ///< encoded parts of the state, or deltas that are set aside
  cursor next{.end = true};    ///< where the next answer begins, unless nothing is left
  bool open = true;            ///< whether the sender has opened the object, so that `next` refers to a state
  std::vector<std::uint32_t> unequal{};  ///< the pieces in the question that differ in too much
  causal_context lacks{};                ///< the batches that the sender lacks of the object
  std::vector<departure> departed{};     ///< empty, except from version 0.2
  /// Unless this is the only page, the piece has nothing of the state. Appended to the chunk.
  std::optional<receipts_page> receipts{};
  /// Set if `parts` begin with deltas that wait for their time, which they can with any extent: the
  /// `set_aside_delta::number` of the last one. Appended to the chunk.
  std::optional<std::uint64_t> early{};

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(object, type_name, has);
    encoded(archive, parts);
    archive(next, open, unequal, lacks, departed);
  }
};

/// The answer to a fetch. About objects without a piece there is nothing to say.
struct chunk {
  static constexpr gossip::kind id = kind::chunk;  ///< the kind of frame

  std::uint32_t check = 0;                 ///< see `checksum`
  std::uint32_t number = 0;                ///< copied from the fetch
  std::uint32_t answers = 0;               ///< the time in its demand
  std::optional<gossip::claims> claims{};  ///< what the sender had when it began to answer
  std::vector<piece> pieces{};             ///< in ascending order of objects
  std::optional<object_key> until{};  ///< if there was no room for everything: the last object that it covers
  /// With claims: bit i is set if no object in group i (`stray_group`) has had strays since `fetch::strays`.
  std::uint64_t calm = 0;
  /// With claims: what the sender lacks of objects for which it has no room; see `gaps::unlisted`.
  causal_context unlisted{};

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(check, number, answers, claims, pieces, until);
    appended_column pages(pieces, &piece::receipts);
    appended_column numbers(pieces, &piece::early);
    appended(archive, calm, pages.values, unlisted, numbers.values);
    pages.store(archive);
    numbers.store(archive);
  }
};

/// See `receipts_request::hash`. O(writers).
std::uint64_t hash_of(const causal_context& receipts);

/// Divides the names of objects into 64 groups.
std::size_t stray_group(const std::string& name);

/// The checksum of all other fields. A chunk determines which batches its reader claims to have afterwards.
/// If a peer damaged it before sending it, it would damage the data of others.
std::uint32_t checksum(const chunk& body);
/// The same for the bytes of any message whose first field is its checksum.
std::uint32_t checksum(std::span<const std::byte> body);

/// Throws `decode_error` unless `body`, the bytes of such a message, has this checksum.
void verify(std::uint32_t check, std::span<const std::byte> body);

/// Decodes the body of a frame, without the fields that a later version has appended. Throws `decode_error`.
template <class Body>
Body read(std::span<const std::byte> body, const wire::limits& most) {
  auto found = wire::decode<Body>(body, most, wire::rest::ignored);
  if constexpr (requires { found.check; }) verify(found.check, body);
  return found;
}

/// Reports that the sender has set an update of the reader aside because its stamps are too far ahead.
struct ahead {
  static constexpr gossip::kind id = kind::ahead;  ///< the kind of frame

  std::uint64_t by_ms = 0;  ///< by how many milliseconds the stamps exceed the accepted lead

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(by_ms);
  }
};

/// What nodes publish about themselves at the moment; see `presence_table`.
struct presence {
  static constexpr gossip::kind id = kind::presence;  ///< the kind of frame

  /// The value of one node.
  struct entry {
    std::uint64_t about = 0;       ///< what it is about
    replica_id who{};              ///< the node that has published it
    std::uint64_t version = 0;     ///< rises with each value of this node
    std::optional<bytes> value{};  ///< nothing if it was withdrawn

    /// For cereal.
    template <class Archive>
    void serialize(Archive& archive) {
      archive(about, who, version, value);
    }
  };
  std::vector<entry> entries;  ///< the values

  /// For cereal.
  template <class Archive>
  void serialize(Archive& archive) {
    archive(entries);
  }
};

}  // namespace hearsay::gossip

/// The valid values.
template <>
struct hearsay::wire::enum_range<hearsay::gossip::question::about> {
  static constexpr auto first = gossip::question::about::sum;    ///< the first one
  static constexpr auto last = gossip::question::about::pieces;  ///< the last one
};
/// The valid values.
template <>
struct hearsay::wire::enum_range<hearsay::gossip::piece::extent> {
  static constexpr auto first = gossip::piece::extent::none;  ///< the first one
  static constexpr auto last = gossip::piece::extent::whole;  ///< the last one
};
