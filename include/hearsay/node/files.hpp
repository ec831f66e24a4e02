// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <array>
#include <chrono>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iosfwd>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <hearsay/crdt/replica_id.hpp>
#include <hearsay/node/subscription.hpp>
#include <hearsay/node/time_limit.hpp>

namespace hearsay {

/// What all nodes know about a file, whether they have its bytes or not.
struct file_info {
  static constexpr std::string_view crdt_name = "file";  ///< see `name_of`

  std::uint64_t size = 0;            ///< in bytes
  std::array<std::byte, 32> hash{};  ///< the BLAKE2b-256 of the bytes, as `b2sum -l 256` prints it
  std::uint64_t checksum = 0;        ///< a faster hash, with which `files::get` notices a damaged disk
  replica_id writer{};               ///< the node that has put the file

  /// The hash as 64 hexadecimal digits.
  std::string hash_text() const;

  /// Compares the members in order.
  friend auto operator<=>(const file_info&, const file_info&) = default;
};

/// A handle to files that nodes share by name, as `node::open_files` returns it:
///
///     auto photos = node.open_files("photos");
///     std::ifstream in("cat.jpg", std::ios::binary);
///     photos.put("cat.jpg", in);
///
///     std::ofstream out("copy.jpg", std::ios::binary);  // on any node
///     if (!photos.get("cat.jpg", out, 30s)) std::cout << "it has not arrived\n";
///
/// A file can have any size. It lies in the data folder, and takes a few MiB of memory while it travels. Of
/// two puts under one name, the later one wins. A record refers to a file by its name.
///
/// The names are an ordinary `lww_map`, so they arrive within milliseconds. Every node that has opened the
/// object then fetches the bytes from any peer that has them, and continues after a broken connection or a
/// restart. Updates of other objects do not wait for that. If the only node with the bytes is lost, so is the
/// file: `node::sync` with copies and `node::leave` wait until others have them.
///
/// Copies of a handle refer to the same object. Any number of threads may use them.
class files {
 public:
  /// Reads a stream to its end, and stores that under a name. The bytes are on the disk when it returns.
  /// Throws `std::invalid_argument` if the stream has failed already, as one does whose file does not exist.
  /// Throws `gossip::storage_error` if the bytes cannot be saved or the node has stopped, and passes on what
  /// the stream's buffer throws. Nothing has changed then.
  file_info put(const std::string& name, std::istream& from) const;

  /// Writes a file to a stream. Waits until the name and all bytes have arrived, which then come before those
  /// of other files. Returns false, and writes nothing, if that takes longer than `timeout` or the node
  /// stops. Throws `std::runtime_error` if the stream fails. Throws `gossip::storage_error` if the bytes on
  /// the disk turn out to be damaged; discard what was written then. The node fetches them again.
  bool get(const std::string& name, std::ostream& to, time_limit timeout) const;
  /// The same without waiting. While the bytes of the last put have not arrived, it writes those of the file
  /// that this put has replaced, if they are here.
  bool get_local(const std::string& name, std::ostream& to) const;

  /// Erases a file on all nodes, which then delete its bytes. Returns whether this node has known the name.
  /// For a known name, this also works on a full disk.
  bool erase(const std::string& name) const;

  /// The file with a name, or nothing.
  std::optional<file_info> find(const std::string& name) const;
  /// How many bytes of the file with a name are on this node. That is its size only when it is whole
  /// and checked, and 0 if there is no such name.
  std::uint64_t received(const std::string& name) const;
  /// The names that begin with `prefix`, in ascending order.
  std::vector<std::string> names(std::string_view prefix = {}) const;

  /// A function that receives a name with its file, or with nothing if it was erased.
  using listener = std::function<void(const std::string& name, const std::optional<file_info>& file)>;
  /// Calls a listener for each file, and then for each change on any node. The bytes may not be here yet, so
  /// the listener can call `get`. It runs like one of `shared::watch`.
  [[nodiscard]] subscription watch(listener listen) const;

  /// The name of the type of such an object, as `node::objects` lists it.
  static std::string type();

 private:
  friend class node;
  struct state;

  explicit files(std::shared_ptr<state> of) : state_(std::move(of)) {}

  std::shared_ptr<state> state_;
};

}  // namespace hearsay
