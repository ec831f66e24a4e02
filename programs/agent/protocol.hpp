// SPDX-License-Identifier: BSL-1.0
//
// The protocol between the program and its agent. A connection carries requests, and one reply to each; a
// watch gets replies until it ends. Each message is the wire codec's canonical bytes behind their number as 4
// bytes, little endian.
#pragma once

#include <cereal/types/map.hpp>
#include <cereal/types/optional.hpp>
#include <cereal/types/string.hpp>
#include <cereal/types/vector.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include <hearsay/wire.hpp>

#include "transport/settings/key_row.hpp"

namespace program {

/// Changes with the layout of a request or a reply. It is the first byte of both, which either side compares
/// before it decodes the rest. An agent answers each program in the program's version.
inline constexpr std::uint8_t protocol_version = 7;
/// The requests from `operation::status` on have this version, so that an earlier agent says why it refuses
/// them.
inline constexpr std::uint8_t with_status = 7;
/// From this version on, requests have a `lifetime` and a `position`, and replies have all members of
/// `objects`. Only requests that need it have this version, so that all others still work with
/// an agent of release 0.2.0.
inline constexpr std::uint8_t with_texts = 6;
/// From this version on, replies have `objects::counters`.
inline constexpr std::uint8_t with_counters = 5;
/// The version of release 0.1.0. Its requests are the same, and its replies begin without a version.
inline constexpr std::uint8_t first_version = 3;

/// The largest messages that either side accepts. Strings and elements have the wire's default limits, but a
/// text can fill a reply.
inline constexpr hearsay::wire::limits request_limits{.frame_bytes = std::size_t{1} << 18};
inline constexpr std::size_t file_piece = std::size_t{1} << 17;        ///< of a file, in one message
inline constexpr std::size_t most_json_bytes = std::size_t{16} << 20;  ///< of an operation
inline constexpr hearsay::wire::limits reply_limits{.frame_bytes = std::size_t{1} << 26,
                                                    .string_bytes = std::size_t{1} << 26};

enum class operation : std::uint8_t {
  members,
  tags,
  leave,
  names,
  drop,
  incr,
  add,
  remove,
  put,
  erase,
  get,
  keys,
  invite,
  revoke,
  rotate,
  export_to,
  import_from,
  watch,
  has,
  send_export,  ///< before version 0.4: the reply has the size as `found.counter`, and the file follows in
                ///< messages
  take_import,  ///< before version 0.4: a file of `amount` bytes follows in messages
  count,        ///< `incr` of the counter under a key
  put_file,     ///< after a first reply, the file follows in messages, of which the last one is empty
  get_file,     ///< replies say how far the file is, until one is `changed`. The file follows like that.
  erase_file,
  list_files,  ///< a `file_row` follows in each message, until one is empty
  append,
  replace,  ///< `amount` characters from `position` on
  apply,    ///< an operation for the kind in `key` follows in messages, as `amount` bytes of JSON
  status,   ///< the reply has JSON as its `text`
  forget,
  stream_export,  ///< see backup_stream.hpp
  stream_import,  ///< the keys of `tags` are the names of the objects
  restore,        ///< likewise. `all` is --force, and `lifetime` is the patience with a majority.
  preview,        ///< of a `restore`
};
constexpr bool is_for_backups(operation command) { return command >= operation::stream_export; }
constexpr bool is_for_files(operation command) {
  return command >= operation::put_file && command <= operation::list_files;
}
/// True if a command changes shared data.
constexpr bool writes(operation command) {
  using enum operation;
  constexpr std::array all{drop,    incr,        add,         remove, put,           erase,      invite,
                           revoke,  rotate,      import_from, count,  put_file,      erase_file, append,
                           replace, take_import, apply,       forget, stream_import, restore};
  return std::ranges::find(all, command) != all.end();
}
/// What a command that writes waits for.
enum class copies : std::uint8_t { none, disk, majority };
enum class result : std::uint8_t {
  done,
  missing,  ///< the name, key or element does not exist, or `text` says that the name has another type
  refused,  ///< `text` says why
  late,     ///< it took too long
};

struct request {
  std::uint8_t version = with_counters;
  operation command = operation::members;
  std::string name{};                ///< of the object, of the node to revoke, or of a file
  std::optional<std::string> key{};  ///< of a map, or an element of a set
  std::string value{};
  std::int64_t amount = 1;
  std::map<std::string, std::optional<std::string>> tags{};  ///< tags to set, and without a value, to remove
  /// Includes members that are dead, gone or refused. With `get` and `watch`, it includes the later kinds:
  /// the reply then has at least the version `with_texts`, unless the agent is older. With `get_file`, it
  /// includes a file that was replaced.
  bool all = false;
  copies wait = copies::none;
  std::optional<std::int64_t> lifetime{};  ///< of a key, in milliseconds
  std::int64_t position = 0;               ///< in a text
  std::string json{};                      ///< of `apply`; follows the request
  bool raw = false;                        ///< prints text as it is; stays in this process

  template <class Archive>
  void serialize(Archive& archive) {
    archive(version, command, name, key, value, amount, tags, all, wait);
    if (version >= with_texts) archive(lifetime, position);
  }

  /// With `copies::majority`, this tag has the milliseconds that the agent waits. Older agents ignore it.
  static constexpr const char* wait_tag = "hearsay.wait";

  bool reads_objects() const { return command == operation::get || command == operation::watch; }
  std::uint8_t version_of_reply() const {
    return all && reads_objects() ? std::max(version, with_texts) : version;
  }
};

struct member_row {
  std::string id, name, endpoint, status;
  std::uint64_t incarnation = 0;
  std::map<std::string, std::string> tags;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, name, endpoint, status, incarnation, tags);
  }
};

struct file_row {
  std::string name;
  std::uint64_t size = 0, received = 0;
  std::string hash;
};

struct name_row {
  std::string name, type;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(name, type);
  }
};

/// The contents of a name's objects. An object that was never written to is absent.
struct objects {
  std::optional<std::int64_t> counter;
  std::optional<std::vector<std::string>> set;  ///< ascending
  std::optional<std::map<std::string, std::string>> map;
  std::optional<std::map<std::string, std::int64_t>> counters;
  std::optional<std::string> text;
  std::optional<std::map<std::string, std::string>> expiring_map;
  std::optional<std::string> document, tree;  ///< as JSON

  bool operator==(const objects&) const = default;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(counter, set, map);
  }
};

struct reply {
  std::uint8_t version = protocol_version;
  program::result result = program::result::done;
  std::string text;  ///< of an error or a warning, the invitation, or why `found` lacks an object
  bool changed = false;
  std::vector<member_row> members;
  std::vector<name_row> names;
  std::vector<hearsay::settings::key_row> keys;
  std::map<std::string, std::string> tags;
  objects found;

  /// Says why `found` lacks an object of a name.
  void cannot_show(std::string_view kind, std::string_view why) {
    if (!text.empty()) text += "; ";
    text.append("cannot show the ").append(kind).append(": ").append(why);
  }

  template <class Archive>
  void serialize(Archive& archive) {
    archive(version, result, text, changed, members, names, keys, tags, found);
    if (version >= with_counters) archive(found.counters);
    if (version >= with_texts) archive(found.text, found.expiring_map, found.document, found.tree);
  }
};

/// Decodes a request or a reply. Throws `std::runtime_error` if it has another version.
template <class Message>
Message decode_message(const hearsay::bytes& data, const hearsay::wire::limits& most) {
  constexpr std::uint8_t oldest = std::is_same_v<Message, request> ? first_version : with_counters;
  if (!data.empty() && (data.front() < std::byte{oldest} || data.front() > std::byte{protocol_version})) {
    throw std::runtime_error(
        "the agent and this program are of different versions: restart the agent after an upgrade");
  }
  return hearsay::wire::decode<Message>(data, most);
}

}  // namespace program

template <>
struct hearsay::wire::enum_range<program::operation> {
  static constexpr auto first = program::operation::members, last = program::operation::preview;
};
template <>
struct hearsay::wire::enum_range<program::copies> {
  static constexpr auto first = program::copies::none, last = program::copies::majority;
};
template <>
struct hearsay::wire::enum_range<program::result> {
  static constexpr auto first = program::result::done, last = program::result::late;
};
