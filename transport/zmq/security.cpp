// SPDX-License-Identifier: BSL-1.0
#include "transport/zmq/security.hpp"

#include <fmt/format.h>
#include <sodium.h>

#include <algorithm>
#include <cstring>
#include <stdexcept>
#include <utility>

#include "transport/keys/sodium.hpp"

namespace hearsay::transport {
namespace {

constexpr std::string_view domain = "hearsay";
constexpr int enforce_domain = 93;        // ZMQ_ZAP_ENFORCE_DOMAIN, which libzmq 4.3.4 hides in its header
constexpr char first_byte = 'h';          // of a routing id; ZeroMQ reserves 0
constexpr std::size_t routing_size = 17;  // that byte, the salt, and a random number

void set(zmq::socket_t& socket, int option, const void* value, std::size_t size) {
  if (zmq_setsockopt(socket.handle(), option, value, size) != 0) throw zmq::error_t();
}

replica_id id_of(const public_key& key, std::uint64_t salt) {
  std::array<unsigned char, 40> input{};
  std::memcpy(input.data(), key.bytes().data(), 32);
  std::memcpy(input.data() + 32, &salt, 8);
  std::array<unsigned char, crypto_generichash_BYTES_MIN> hash{};
  crypto_generichash(hash.data(), hash.size(), input.data(), input.size(), nullptr, 0);
  replica_id id;
  for (std::size_t i = 0; i < 8; ++i) id.value = id.value << 8 | hash[i];
  return id;
}

// Ed25519 keys become CURVE keys, so that one key pair both encrypts and signs.
std::string curve_id(const public_key& key) {
  std::string curve(32, '\0');
  if (crypto_sign_ed25519_pk_to_curve25519(reinterpret_cast<unsigned char*>(curve.data()),
                                           reinterpret_cast<const unsigned char*>(key.bytes().data())) != 0)
    throw std::logic_error("an invalid public key");  // cannot happen, since `public_key` checks it
  return curve;
}

void set_secret(zmq::socket_t& socket, const key_pair& own) {
  std::array<unsigned char, crypto_sign_PUBLICKEYBYTES> id{};
  std::array<unsigned char, crypto_sign_SECRETKEYBYTES> secret{};
  std::array<unsigned char, 32> curve{};
  crypto_sign_seed_keypair(id.data(), secret.data(),
                           reinterpret_cast<const unsigned char*>(own.seed().data()));
  crypto_sign_ed25519_sk_to_curve25519(curve.data(), secret.data());
  sodium_memzero(secret.data(), secret.size());
  set(socket, ZMQ_CURVE_SECRETKEY, curve.data(), curve.size());
  sodium_memzero(curve.data(), curve.size());
}

}  // namespace

security::security(const key_pair& own, std::set<public_key> trusted) : own_(own) {
  if (zmq_has("curve") == 0) {
    throw std::runtime_error(
        "the installed libzmq cannot encrypt connections, which a node with a key needs: it was built "
        "without "
        "CURVE. Install one that has it, such as Debian's libzmq5, or build it with -DENABLE_CURVE=ON");
  }
  init_sodium();
  set_trusted(std::move(trusted));
}

bool security::trusts(const public_key& key) const {
  const std::lock_guard lock(mutex_);
  return trusted_.contains(key.text());
}

bool security::admits(std::string_view user_id) const {
  const std::lock_guard lock(mutex_);
  return trusted_.contains(user_id) || invited_.contains(user_id);
}

bool security::set_trusted(std::set<public_key> trusted, const std::set<public_key>& invited) {
  trusted.insert(own_.id());  // a node may be among its own seeds
  const std::lock_guard lock(mutex_);
  const auto entries = [&](const std::set<public_key>& keys) {
    key_map made;
    for (const public_key& each : keys) {
      const std::string text = each.text();
      const auto known = trusted_.find(text);  // computing the CURVE key takes long
      made.emplace(text,
                   known != trusted_.end() ? known->second : entry{each, curve_id(each), fingerprint(each)});
    }
    return made;
  };
  key_map now_invited = entries(invited), now_trusted = entries(trusted);
  const bool removed =
      !std::ranges::all_of(trusted_, [&](const auto& each) { return now_trusted.contains(each.first); });
  trusted_ = std::move(now_trusted);
  invited_ = std::move(now_invited);
  user_ids_.clear();
  for (const auto* const some : {&trusted_, &invited_}) {
    for (const auto& [text, each] : *some) user_ids_.emplace(each.curve_key, text);
  }
  return removed;
}

replica_id security::new_replica(std::uint64_t random) {
  const std::lock_guard lock(mutex_);
  for (salt_ = random;; ++salt_) {
    if (const replica_id id = id_of(own_.id(), salt_); id != replica_id{}) return id;
  }
}

std::uint64_t security::salt() const {
  const std::lock_guard lock(mutex_);
  return salt_;
}

std::optional<gossip::verified_peer> security::sender(std::string_view routing_id,
                                                      std::string_view user_id) const {
  const auto salt = salt_in(routing_id);
  return salt ? sender(user_id, *salt) : std::nullopt;
}

std::optional<std::uint64_t> security::salt_in(std::string_view routing_id) {
  if (routing_id.size() != routing_size || routing_id.front() != first_byte) return std::nullopt;
  std::uint64_t salt = 0;
  std::memcpy(&salt, routing_id.data() + 1, sizeof salt);
  return salt;
}

std::uint64_t security::fingerprint(const public_key& key) { return id_of(key, 0).value; }

std::optional<public_key> security::trusted_key(std::uint64_t fingerprint) const {
  const std::lock_guard lock(mutex_);
  for (const auto& [text, each] : trusted_) {
    if (each.fingerprint == fingerprint) return each.key;
  }
  return std::nullopt;
}

std::optional<gossip::verified_peer> security::sender(std::string_view user_id, std::uint64_t salt) const {
  const std::lock_guard lock(mutex_);
  const auto found = trusted_.find(user_id);
  if (found == trusted_.end()) return std::nullopt;
  return gossip::verified_peer{id_of(found->second.key, salt), found->first};
}

std::optional<public_key> security::invited(std::string_view user_id) const {
  const std::lock_guard lock(mutex_);
  const auto found = invited_.find(user_id);
  if (found == invited_.end()) return std::nullopt;
  return found->second.key;
}

void security::secure_inbox(zmq::socket_t& socket) const {
  const int on = 1;
  set(socket, ZMQ_CURVE_SERVER, &on, sizeof on);
  set_secret(socket, own_);
  set(socket, ZMQ_ZAP_DOMAIN, domain.data(), domain.size());
  set(socket, enforce_domain, &on, sizeof on);  // refuses everybody if there is no `doorman`
}

void security::secure_link(zmq::socket_t& socket, const public_key& peer) const {
  const std::string server = curve_id(peer), own = curve_id(own_.id());
  set(socket, ZMQ_CURVE_SERVERKEY, server.data(), server.size());
  set(socket, ZMQ_CURVE_PUBLICKEY, own.data(), own.size());
  set_secret(socket, own_);
  // Random, since ZeroMQ refuses a second connection with the same one.
  std::array<char, routing_size> routing_id{first_byte};
  const std::uint64_t current = salt();
  std::memcpy(routing_id.data() + 1, &current, sizeof current);
  randombytes_buf(routing_id.data() + 9, 8);
  set(socket, ZMQ_ROUTING_ID, routing_id.data(), routing_id.size());
}

std::string security::user_id(std::string_view curve_key) const {
  const std::lock_guard lock(mutex_);
  const auto found = user_ids_.find(curve_key);
  return found == user_ids_.end() ? std::string() : found->second;
}

doorman::doorman(zmq::context_t& context, const security& keys)
    : keys_(keys), socket_(context, zmq::socket_type::rep) {
  socket_.set(zmq::sockopt::linger, 0);
  socket_.set(zmq::sockopt::sndtimeo, 0);
  socket_.bind("inproc://zeromq.zap.01");
}

std::size_t doorman::answer() {
  std::size_t refused = 0;
  for (zmq::message_t part; socket_.recv(part, zmq::recv_flags::dontwait);) {
    std::vector<std::string> request{part.to_string()};
    while (part.more() && socket_.recv(part, zmq::recv_flags::dontwait)) request.push_back(part.to_string());
    const std::vector<std::string> reply = reply_to(request, keys_);
    if (reply.empty() || reply[2] != "200") ++refused;
    for (std::size_t i = 0; i < reply.size(); ++i) {
      const auto flags = i + 1 < reply.size() ? zmq::send_flags::sndmore : zmq::send_flags::none;
      socket_.send(zmq::buffer(reply[i]), flags | zmq::send_flags::dontwait);
    }
    if (reply.empty()) socket_.send(zmq::message_t(), zmq::send_flags::dontwait);  // REP has to reply
  }
  return refused;
}

std::vector<std::string> doorman::reply_to(const std::vector<std::string>& request, const security& keys) {
  // version, request id, domain, address, routing id, mechanism, key
  if (request.size() < 6 || request[0] != "1.0") return {};
  const bool curve = request.size() == 7 && request[2] == domain && request[5] == "CURVE";
  const std::string user = curve ? keys.user_id(request[6]) : std::string();
  if (user.empty()) return {"1.0", request[1], "400", "this key is not trusted", "", ""};
  return {"1.0", request[1], "200", "", user, ""};
}

}  // namespace hearsay::transport
