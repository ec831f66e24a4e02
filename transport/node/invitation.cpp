// SPDX-License-Identifier: BSL-1.0
#include <cereal/types/string.hpp>
#include <cereal/types/vector.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <thread>
#include <utility>

#include <hearsay/node/detail/system_calls.hpp>
#include <hearsay/node/invitation.hpp>
#include <hearsay/node/node.hpp>
#include <hearsay/wire/codec.hpp>

#include "transport/keys/sodium.hpp"
#include "transport/zmq/endpoint.hpp"
#include "transport/zmq/security.hpp"
#include "transport/zmq/sockets.hpp"

namespace hearsay {
namespace {

using steady = std::chrono::steady_clock;

constexpr std::size_t most_seeds = 3;

/// The content of an invitation's text.
struct parts {
  std::string cluster, secret;
  std::vector<std::string> seeds;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(cluster, secret, seeds);
  }
};

parts parse(std::string_view text) {
  try {
    if (const auto decoded = transport::from_base64(text)) return wire::decode<parts>(*decoded);
  } catch (const decode_error&) {
  }
  throw std::invalid_argument(
      "this is not an invitation: copy the whole line that the other machine printed");
}

enum class outcome { accepted, refused, silent };

/// Connects to a member in the name of `own`, and sends it `frame`.
outcome contact(zmq::context_t& context, const transport::parsed_endpoint& where, const key_pair& own,
                const bytes& frame, steady::time_point deadline) {
  const node_options defaults{.key = own};
  const transport::security keys(own, {*where.key});
  zmq::socket_t socket = make_socket(context, transport::role::link, defaults, where.ipv6);
  keys.secure_link(socket, *where.key);
  socket.set(zmq::sockopt::linger, 1000);
  transport::socket_monitor events(context, socket,
                                   ZMQ_EVENT_HANDSHAKE_SUCCEEDED | ZMQ_EVENT_HANDSHAKE_FAILED_AUTH |
                                       ZMQ_EVENT_CLOSED | ZMQ_EVENT_DISCONNECTED,
                                   defaults);
  socket.connect(where.address);
  const int left = detail::timeout_ms(deadline - steady::now());
  zmq_pollitem_t ready{events.handle(), 0, ZMQ_POLLIN, 0};
  if (left == 0 || zmq_poll(&ready, 1, left) <= 0) return outcome::silent;
  const auto event = events.next();
  if (!event || event->what != ZMQ_EVENT_HANDSHAKE_SUCCEEDED)
    return event && event->what == ZMQ_EVENT_HANDSHAKE_FAILED_AUTH ? outcome::refused : outcome::silent;
  if (!frame.empty()) socket.send(zmq::buffer(frame), zmq::send_flags::dontwait);
  return outcome::accepted;
}

}  // namespace

invitation::invitation(public_key by, key_pair admits, std::vector<std::string> endpoints)
    : cluster(by), key(std::move(admits)), seeds(std::move(endpoints)) {}

invitation::invitation(std::string_view text)
    : invitation([&] {
        parts read = parse(text);
        return invitation(public_key(read.cluster), key_pair(read.secret), std::move(read.seeds));
      }()) {}

std::string invitation::text() const {
  return transport::to_base64(wire::encode(parts{cluster.text(), key.secret(), seeds}));
}

invitation invite(node& inviting, const key_pair& cluster, std::chrono::seconds valid) {
  const std::string own = inviting.endpoint();
  auto list = inviting.keys();
  // Another machine can dial a member that only dials out, too, if it is behind the same NAT.
  std::vector<std::string> seeds{own}, leaves;
  for (const auto& [id, member] : inviting.members()) {
    if (id == inviting.id()) std::erase(seeds, own);
    auto& to = member.is_leaf() ? leaves : seeds;
    to.insert(id == inviting.id() ? to.begin() : to.end(), member.profile.endpoint);
  }
  if (seeds.empty()) seeds = std::move(leaves);
  std::erase_if(seeds, [](const std::string& each) { return each.starts_with(transport::undialable); });
  if (seeds.empty())
    throw std::runtime_error(
        "no member has an address that a new node could dial: connect this node to its cluster first");
  seeds.resize(std::min(seeds.size(), most_seeds));
  const key_pair guest;
  list.update([&](key_list& keys, replica& by) {
    const auto known = keys.keys(cluster.id(), by.time().wall());
    if (std::ranges::none_of(
            known, [&](const listed_key& each) { return each.accepted() && own.ends_with(each.key.text()); }))
      throw std::invalid_argument(
          "this is not the cluster key, or it does not trust this node yet: see hearsay::key_list::trust");
    return keys.invite(by, cluster, guest.id(), valid);
  });
  return {cluster.id(), guest, std::move(seeds)};
}

bool is_trusted(const invitation& invited, const key_pair& own, std::chrono::milliseconds timeout) {
  zmq::context_t context;
  for (const std::string& seed : invited.seeds) {
    const auto where =
        transport::parse_endpoint(seed, transport::purpose::connect, transport::reach::encrypted);
    const auto share = timeout / static_cast<std::int64_t>(invited.seeds.size());
    const outcome found = contact(context, where, own, {}, steady::now() + share);
    if (found != outcome::silent) return found == outcome::accepted;
  }
  throw no_answer("no member of the cluster answers");
}

void join_cluster(const invitation& invited, const key_pair& own, const std::string& name,
                  std::chrono::milliseconds timeout) {
  const auto end = steady::now() + timeout;
  // A member also refuses an invitation that it has not heard of yet, so the first refusals are not final.
  const auto has_spread = steady::now() + std::chrono::seconds(3);
  replica writer;
  const bytes registration = wire::encode(key_list().replace(writer, invited.key, own, name));
  zmq::context_t context;
  std::string why = "it names no members";
  constexpr auto pause = std::chrono::milliseconds(200);  // where nobody listens, this is known at once
  for (bool try_again = true; std::exchange(try_again, false) && steady::now() < end;
       std::this_thread::sleep_for(try_again ? pause : pause.zero())) {
    for (const std::string& seed : invited.seeds) {
      const auto where =
          transport::parse_endpoint(seed, transport::purpose::connect, transport::reach::encrypted);
      const auto soon = [&] { return std::min(end, steady::now() + std::chrono::seconds(3)); };
      const outcome first = contact(context, where, invited.key, registration, soon());
      // The member does not reply. It has registered the key when it accepts a connection with it.
      outcome second = outcome::silent;
      for (auto wait = std::chrono::milliseconds(20); first != outcome::silent; wait *= 2) {
        second = contact(context, where, own, {}, soon());
        if (second == outcome::accepted) return;
        if (first == outcome::refused || wait > std::chrono::seconds(1)) break;
        std::this_thread::sleep_for(wait);
      }
      try_again |= first != outcome::refused || second != outcome::refused || steady::now() < has_spread;
      why = first == outcome::refused
                ? fmt::format(
                      "{} refuses it, since it was used, has expired or was revoked, or a clock is wrong",
                      where.address)
                : fmt::format(
                      "{} does not answer. Check that its node runs, and that firewalls and routers let this "
                      "port pass",
                      where.address);
    }
  }
  throw std::runtime_error(fmt::format("the invitation does not work: {}", why));
}

}  // namespace hearsay
