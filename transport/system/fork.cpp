// SPDX-License-Identifier: BSL-1.0
#include <dirent.h>
#include <netdb.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <mutex>
#include <set>
#include <stdexcept>
#include <system_error>
#include <vector>

#include <hearsay/node/detail/fork.hpp>
#include <hearsay/node/detail/object_mutex.hpp>

#include "transport/system/calls.hpp"

namespace hearsay::detail {
namespace {

constexpr auto longest_wait = std::chrono::milliseconds(100);  // for updates that run
constexpr auto short_wait = std::chrono::milliseconds(5);      // while other objects are locked
constexpr int longest_start = 1000;                            // milliseconds until the child runs

}  // namespace

using get_name = int (*)(int, sockaddr*, socklen_t*);

/// The address of one end of a socket.
struct socket_name {
  socket_name(get_name get, int socket) {
    if (get(socket, reinterpret_cast<sockaddr*>(&address), &size) != 0) size = 0;
  }
  bool operator==(const socket_name& other) const {
    return size == other.size && std::memcmp(&address, &other.address, size) == 0;
  }
  /// 0 if the socket has no port.
  std::uint16_t port() const {
    if (address.ss_family == AF_INET) return ntohs(reinterpret_cast<const sockaddr_in&>(address).sin_port);
    return address.ss_family == AF_INET6 ? ntohs(reinterpret_cast<const sockaddr_in6&>(address).sin6_port)
                                         : std::uint16_t{0};
  }
  /// As in an endpoint. Empty if the socket has another family, or no name.
  std::string text() const {
    if (size > offsetof(sockaddr_un, sun_path) && address.ss_family == AF_UNIX) {
      const auto* const path = reinterpret_cast<const sockaddr_un&>(address).sun_path;
      const std::size_t length = size - offsetof(sockaddr_un, sun_path);
      return path[0] == '\0' ? "ipc://@" + std::string(path + 1, length - 1) : std::string("ipc://") + path;
    }
    std::array<char, NI_MAXHOST> host{};
    std::array<char, NI_MAXSERV> port{};
    if (size == 0 || (address.ss_family != AF_INET && address.ss_family != AF_INET6) ||
        getnameinfo(reinterpret_cast<const sockaddr*>(&address), size, host.data(), host.size(), port.data(),
                    port.size(), NI_NUMERICHOST | NI_NUMERICSERV) != 0)
      return {};
    const std::string name = host.data();
    return "tcp://" + (address.ss_family == AF_INET ? name : '[' + name + ']') + ':' + port.data();
  }

  sockaddr_storage address{};
  socklen_t size = sizeof address;
};

/// A socket of a node.
struct node_socket {
  explicit node_socket(int number) : descriptor(number) {}
  bool operator==(const node_socket&) const = default;

  int descriptor;
  socket_name here{::getsockname, descriptor}, there{::getpeername, descriptor};
};

/// The functions that run before and after each fork. The thread that forks holds `mutex` meanwhile.
/// Each module of a program has its own handlers, for the locks and sockets that it has created.
class fork_handlers {
 public:
  static fork_handlers& get() {
    static auto& all = *new fork_handlers;  // never destroyed, since a process may fork until it ends
    return all;
  }

  std::mutex mutex;
  std::set<object_mutex*> mutexes;
  std::multiset<std::string> endpoints;
  std::multiset<int> descriptors;
  std::multiset<int> sockets;  // see `note_socket`

 private:
  fork_handlers() {
    const int failed =
        pthread_atfork([] { get().prepare(); }, [] { get().in_parent(); }, [] { get().in_child(); });
    if (failed != 0) throw std::system_error(failed, std::generic_category(), "pthread_atfork");
  }

  void prepare() {
    mutex.lock();
    lock_objects();
    if (endpoints.empty()) return;
    try {
      find_sockets();
    } catch (const std::exception&) {  // there is no memory left: the child keeps its copies
    }
    closed_ = transport::open_pipe();
  }

  // An update of two objects holds one and waits for the other. So this waits long for a lock only while it
  // holds no other one.
  void lock_objects() {
    const auto now = std::chrono::steady_clock::now;
    const auto deadline = now() + longest_wait;
    for (auto each = mutexes.begin(); each != mutexes.end();) {
      object_mutex& next = **each++;
      if (next.before_fork(std::min(now() + short_wait, deadline + short_wait)) || now() >= deadline)
        continue;
      for (object_mutex* held : mutexes) held->after_fork(false);
      next.before_fork(deadline);
      each = mutexes.begin();
    }
  }

  void find_sockets() {
    std::vector<std::uint16_t> ports;
    for (const std::string& each : endpoints) {
      if (each.starts_with("tcp:"))
        std::from_chars(each.data() + each.rfind(':') + 1, each.data() + each.size(), ports.emplace_back());
    }
    std::ranges::sort(ports);
    const auto may_match = [&](const socket_name& name) {  // is much faster than `is_known`
      return name.size > offsetof(sockaddr_un, sun_path) &&
             (name.address.ss_family == AF_UNIX || std::ranges::binary_search(ports, name.port()));
    };
    const auto look_at = [&](int descriptor) {
      const node_socket found(descriptor);
      if ((may_match(found.here) || may_match(found.there)) && is_known(found)) sockets_.push_back(found);
    };
    if (!sockets.contains(unknown_socket)) {
      std::ranges::for_each(sockets, look_at);
    } else if (const std::shared_ptr<DIR> all{::opendir("/dev/fd"),
                                              [](DIR* open) { return open && ::closedir(open); }}) {
      while (const dirent* const each = ::readdir(all.get())) {
        if (each->d_name[0] != '.') look_at(std::atoi(each->d_name));
      }
    }
  }

  bool is_known(const node_socket& socket) const {
    const std::string here = socket.here.text();
    const std::string port = here.substr(std::min(here.rfind(':'), here.size()));
    return endpoints.contains(here) || endpoints.contains(socket.there.text()) ||
           (here.starts_with("tcp:") &&
            (endpoints.contains("tcp://0.0.0.0" + port) || endpoints.contains("tcp://[::]" + port)));
  }

  void in_parent() {
    for (object_mutex* each : mutexes) each->after_fork(false);
    // Waits until the child has closed its copies. The node could not listen again before that.
    ::close(closed_[1]);
    pollfd end{closed_[0], POLLIN, 0};
    while (closed_[0] >= 0 && ::poll(&end, 1, longest_start) < 0 && errno == EINTR) {
    }
    ::close(closed_[0]);
    finish();
  }

  // Calls only functions that are async-signal-safe. Other threads may have held any lock during the fork.
  void in_child() {
    ++forks_;
    for (object_mutex* each : mutexes) each->after_fork(true);
    for (const node_socket& each : sockets_) {
      if (each == node_socket(each.descriptor)) ::close(each.descriptor);  // not replaced meanwhile
    }
    for (const int each : descriptors) ::close(each);
    for (const int each : closed_) ::close(each);
    // The child may use these numbers and endpoints for files of its own, and fork again.
    inherited_endpoints_.merge(endpoints);
    inherited_descriptors_.merge(descriptors);
    inherited_descriptors_.merge(sockets);
    finish();
  }

  void finish() {
    closed_ = {-1, -1};
    sockets_.clear();
    mutex.unlock();
  }

  std::atomic<unsigned>& forks_ = this_process().forks;
  // Only keep the memory, because `in_child` must not free any.
  std::multiset<std::string> inherited_endpoints_;
  std::multiset<int> inherited_descriptors_;
  std::vector<node_socket> sockets_;
  std::array<int, 2> closed_{-1, -1};  // a pipe that ends when the child has closed its sockets
};

void refuse_child() {
  throw std::logic_error(
      "hearsay: this process was created by fork, and the node runs in its parent only: create a new node "
      "after fork, or fork before you create the node");
}

fork_exit::~fork_exit() {
  if (made_.inherited()) std::exit(EXIT_SUCCESS);
}

object_mutex::object_mutex() : handlers_(fork_handlers::get()) {
  const std::lock_guard lock(handlers_.mutex);
  handlers_.mutexes.insert(this);
}

object_mutex::~object_mutex() {
  const std::lock_guard lock(handlers_.mutex);
  handlers_.mutexes.erase(this);
}

void object_mutex::refuse() {
  throw std::logic_error(
      "hearsay: another thread was using this object when fork created this process, so its copy cannot be "
      "read here: fork while no update or read takes long");
}

template <class Collection, class Make>
std::shared_ptr<void> add_for_children(Collection& to, const Make& make) {
  fork_handlers& all = fork_handlers::get();
  const std::lock_guard lock(all.mutex);
  const auto place = to.insert(to.end(), make());
  return {nullptr, [&all, &to, place, made = process_mark()](void*) {
            if (made.inherited()) return;
            const std::lock_guard held(all.mutex);
            to.erase(place);
          }};
}

std::shared_ptr<void> close_in_children(std::string endpoint) {
  return add_for_children(fork_handlers::get().endpoints, [&] { return std::move(endpoint); });
}

std::shared_ptr<void> close_in_children(const std::function<std::string()>& listen) {
  return add_for_children(fork_handlers::get().endpoints, listen);
}

std::shared_ptr<void> note_socket(int descriptor) {
  return add_for_children(fork_handlers::get().sockets, [=] { return descriptor; });
}

std::shared_ptr<void> close_in_children(int descriptor) {
  return add_for_children(fork_handlers::get().descriptors, [=] { return descriptor; });
}

}  // namespace hearsay::detail
