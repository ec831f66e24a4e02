// SPDX-License-Identifier: BSL-1.0
#include "transport/system/addresses.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <memory>

#include "transport/system/system.hpp"

namespace hearsay::transport {
namespace {

constexpr std::uint16_t discard_port = 9;  // any port would do: connecting a UDP socket only chooses a route

// Empty for a link-local address of IPv6, which means nothing without the name of its interface.
std::string text_of(const sockaddr* address) {
  if (address == nullptr || (address->sa_family != AF_INET && address->sa_family != AF_INET6)) return {};
  socket_address copy;
  std::memcpy(&copy.storage, address,
              address->sa_family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6));
  const bool link_local = address->sa_family == AF_INET6 && IN6_IS_ADDR_LINKLOCAL(&copy.storage.sin6_addr);
  return link_local ? std::string() : copy.text();
}

std::string bound_address(int socket) {
  socket_address near;
  return ::getsockname(socket, near.get(), &near.size) == 0 ? text_of(near.get()) : "";
}

// Like the sockets of ZeroMQ, it takes IPv4-mapped addresses whatever the default of the system is.
detail::descriptor probe_for(const socket_address& address) {
  auto probe = udp_socket(address.storage.sin6_family);
  const int off = 0;
  if (probe.get() >= 0 && address.storage.sin6_family == AF_INET6)
    ::setsockopt(probe.get(), IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof off);
  return probe;
}

}  // namespace

std::optional<socket_address> socket_address::of(std::string_view address, std::uint16_t port) {
  socket_address made;
  made.storage.sin6_port = htons(port);  // at the same place for IPv4
  if (address.size() > 2 && address.front() == '[') {
    made.storage.sin6_family = AF_INET6;
    const std::string inner(address.substr(1, address.size() - 2));
    if (inet_pton(AF_INET6, inner.c_str(), &made.storage.sin6_addr) != 1) return std::nullopt;
    return made;
  }
  sockaddr_in four{};
  four.sin_family = AF_INET;
  four.sin_port = htons(port);
  if (inet_pton(AF_INET, std::string(address).c_str(), &four.sin_addr) != 1) return std::nullopt;
  std::memcpy(&made.storage, &four, sizeof four);
  made.size = sizeof four;
  return made;
}

std::string socket_address::text() const {
  std::array<char, INET6_ADDRSTRLEN> out{};
  if (storage.sin6_family == AF_INET6)
    return fmt::format("[{}]", inet_ntop(AF_INET6, &storage.sin6_addr, out.data(), out.size()));
  if (storage.sin6_family != AF_INET) return {};
  sockaddr_in four{};
  std::memcpy(&four, &storage, sizeof four);
  return inet_ntop(AF_INET, &four.sin_addr, out.data(), out.size());
}

bool is_local_address(std::string_view address) {
  auto from = socket_address::of(address, 0), to = socket_address::of(address, discard_port);
  if (!from || !to) return false;
  const auto probe = probe_for(*from);
  if (probe.get() < 0) return errno != EAFNOSUPPORT;
  // Some machines let programs bind any address, but none lets them send from it.
  if (::bind(probe.get(), from->get(), from->size) != 0) return errno != EADDRNOTAVAIL;
  return ::connect(probe.get(), to->get(), to->size) == 0;
}

bool has_lost_address(int socket) {
  const std::string address = bound_address(socket);
  return !address.empty() && !is_local_address(address);
}

std::string source_address(std::string_view to) {
  auto far = socket_address::of(to, discard_port);
  if (!far) return {};
  const auto probe = probe_for(*far);
  if (::connect(probe.get(), far->get(), far->size) != 0) return {};
  const std::string found = bound_address(probe.get());
  return found == "0.0.0.0" ? std::string() : found;  // a route without any address
}

std::vector<std::string> local_addresses() {
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0) {  // services may be forbidden to ask
    const std::string usual = source_address("192.0.2.1");
    return usual.empty() ? std::vector<std::string>() : std::vector{usual};
  }
  const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> owner(first, ::freeifaddrs);
  std::vector<std::string> all;
  for (const ifaddrs* each = first; each != nullptr; each = each->ifa_next) {
    if ((each->ifa_flags & IFF_UP) == 0 || (each->ifa_flags & IFF_LOOPBACK) != 0) continue;
    if (std::string address = text_of(each->ifa_addr); !address.empty()) all.push_back(std::move(address));
  }
  return all;
}

lookup look_up(const std::string& name) {
  addrinfo wanted{};
  wanted.ai_socktype = SOCK_STREAM;
  addrinfo* first = nullptr;
  if (const int error = ::getaddrinfo(name.c_str(), nullptr, &wanted, &first); error != 0) {
    const char* const check = error == EAI_AGAIN ? "the network and the name server" : "how it is spelled";
    return {.failure = fmt::format("the name {} cannot be resolved ({}). Check {}", name, gai_strerror(error),
                                   check)};
  }
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(first, ::freeaddrinfo);
  lookup found;
  auto& all = found.addresses;
  for (const addrinfo* each = first; each != nullptr && all.size() < lookup::most_addresses;
       each = each->ai_next) {
    if (std::string address = text_of(each->ai_addr); !address.empty()) all.push_back(std::move(address));
  }
  std::ranges::sort(all);
  all.erase(std::unique(all.begin(), all.end()), all.end());
  if (all.empty())
    found.failure = fmt::format("the name {} has only link-local addresses. Give it another one", name);
  return found;
}

}  // namespace hearsay::transport
