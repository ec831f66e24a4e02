// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <hearsay/crdt/g_set.hpp>
#include <hearsay/crdt/report.hpp>
#include <hearsay/node/keys.hpp>
#include <hearsay/wire/enum_range.hpp>

namespace hearsay {

namespace detail {

/// A signed statement about a key. Keys and signatures are raw bytes.
struct key_statement {
  static constexpr std::string_view crdt_name = "key_statement";
  enum class kind : std::uint8_t { trust, invite, replace, revoke };  // later versions may add others

  kind what = kind::trust;
  std::string by{}, key{};    // the key that signed, and the key that the statement is about
  std::uint64_t time = 0;     // in milliseconds since the Unix epoch; when an invitation ends
  std::string name{};         // of the node with `key`
  std::string signature{};    // of the fields above, by `by`
  std::string countersign{};  // of the same, by `key`; only for `replace`

  friend auto operator<=>(const key_statement&, const key_statement&) = default;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(CEREAL_NVP(what), CEREAL_NVP(by), CEREAL_NVP(key), CEREAL_NVP(time), CEREAL_NVP(name),
            CEREAL_NVP(signature), CEREAL_NVP(countersign));
  }
};

}  // namespace detail

/// A key, as the list of a cluster shows it.
struct listed_key {
  /// Whether other nodes accept the key.
  enum class status : std::uint8_t {
    trusted,   ///< the key of a node
    replaced,  ///< a node has a new key, and has not started with it yet; this one is still accepted
    invited,   ///< the key of an invitation that nobody has used yet
    revoked    ///< the key is refused for ever
  };

  public_key key;           ///< the key
  std::string name;         ///< the name of the node; empty for an invitation
  status standing;          ///< whether the key is accepted
  std::uint64_t until = 0;  ///< when an invitation ends, in milliseconds since the Unix epoch; otherwise 0
  std::optional<public_key> successor{};  ///< the new key, if this one is replaced

  /// Whether a node with this key can connect.
  bool accepted() const { return standing == status::trusted || standing == status::replaced; }

  /// Compares all fields.
  bool operator==(const listed_key&) const = default;
};

/// The keys that a cluster trusts, as a replicated object. See `node::keys`.
///
/// The list is a grow-only set of signed statements, and `keys` concludes from them. Only the cluster key can
/// trust, invite and revoke. This is a key pair that belongs to no node. An invitation is a key that one node
/// can replace by its own. A node can replace its key, too, but cannot add another node: of several keys that
/// replace the same one, only the earliest counts.
///
/// Statements of later versions are kept and passed on. `keys` ignores them.
///
/// Below, n is the number of statements.
class key_list {
 public:
  /// See `type_name`.
  static constexpr std::string_view crdt_name = "key_list";
  /// See hearsay::reports_changes.
  using reports_changes = key_list;

  /// @name Mutators
  /// Each returns the delta.
  /// @{

  /// Trusts the key of a node, or changes the name that the list shows for it. Throws `std::invalid_argument`
  /// if the name has more than 256 bytes.
  key_list trust(replica& by, const key_pair& cluster, const public_key& key, const std::string& name);
  /// Lets one node join: the one that replaces `invited` in time. Throws `std::invalid_argument` if the time
  /// is not from a second to a year.
  key_list invite(replica& by, const key_pair& cluster, const public_key& invited,
                  std::chrono::seconds valid);
  /// Trusts `fresh` instead of `old`. An invitation ends at once. The key of a node stays valid until the new
  /// one revokes it, which a node with `node_options::cluster_key` does at its start. At a node that has this
  /// change, a seed with the old key in its options also stands for the new key.
  key_list replace(replica& by, const key_pair& old, const key_pair& fresh, const std::string& name);
  /// Ends the trust in a key for ever. If the cluster key revokes the key of a node, this includes all keys
  /// that the node has had or will have. The only other key that can revoke `key` is the one that replaced
  /// it.
  key_list revoke(replica& by, const key_pair& signer, const public_key& key);
  /// @}

  /// The keys that the owner of `cluster` trusts, has invited or has revoked, at a time in milliseconds since
  /// the Unix epoch. O(n log n).
  std::vector<listed_key> keys(const public_key& cluster, std::uint64_t now) const;
  /// Whether the owner of `cluster` has decided about this key, or about one that it replaces. Unlike `keys`,
  /// this also finds a key that has ended. O(n) for each of these keys.
  bool covers(const public_key& cluster, const public_key& key) const;
  /// The keys that replace this one, directly or through others, whether they are accepted or not. O(n) for
  /// each of them.
  std::vector<public_key> successors(const public_key& key) const;
  /// Whether this is one statement, which replaces the key `by`. O(1).
  bool only_replaces(const public_key& by) const;

  /// The number of statements. O(1).
  std::size_t size() const noexcept;
  /// Whether there are no statements. O(1).
  bool is_bottom() const noexcept { return size() == 0; }
  /// See `fingerprint_of`. O(1).
  std::size_t fingerprint() const noexcept { return size(); }
  /// See `hearsay::metrics`.
  hearsay::metrics metrics() const;
  /// Whether both lists have the same statements. O(n).
  friend bool operator==(const key_list& a, const key_list& b);

  /// Adds the statements of another list. O(m) for m statements there.
  void merge(const key_list& other);
  /// Merges `delta` and returns the statements that are new.
  key_list absorb(const key_list& delta);
  /// See `hearsay::part`.
  key_list part(cursor& at, std::size_t max_bytes) const;

  /// An empty list.
  key_list();
  /// A copy.
  key_list(const key_list&);
  /// Leaves an empty list behind.
  key_list(key_list&&) noexcept;
  /// Copies the statements.
  key_list& operator=(const key_list&);
  /// Takes the statements, and leaves an empty list behind.
  key_list& operator=(key_list&&) noexcept;
  /// Not inline, so that no program has to compile it.
  ~key_list();

  /// Encodes the statements with cereal.
  template <class Archive>
  void save(Archive& archive) const {
    archive(cereal::make_nvp("statements", statements_));
  }
  /// Decodes a list with cereal. Throws `decode_error` if a signature is wrong. This list is then unchanged.
  template <class Archive>
  void load(Archive& archive) {
    key_list read;
    archive(cereal::make_nvp("statements", read.statements_));
    read.verify();
    *this = std::move(read);
  }

 private:
  explicit key_list(g_set<detail::key_statement> statements);

  void verify() const;
  static public_key key_of(const std::string& raw);
  key_list add(replica& by, detail::key_statement statement, const key_pair& signer,
               const key_pair* other = {});

  g_set<detail::key_statement> statements_;
};

}  // namespace hearsay

template <>
struct hearsay::wire::enum_range<hearsay::detail::key_statement::kind> {
  static constexpr auto first = hearsay::detail::key_statement::kind::trust,
                        last = static_cast<hearsay::detail::key_statement::kind>(255);
};
