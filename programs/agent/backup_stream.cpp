// SPDX-License-Identifier: BSL-1.0
#include "backup_stream.hpp"

#include <span>
#include <utility>

namespace program {

using hearsay::detail::backup_piece;

void send_piece(const channel& to, const backup_piece& piece) {
  hearsay::bytes head{static_cast<std::byte>(piece.is)};
  head.insert(head.end(), piece.key.begin(), piece.key.end());
  if (!to.send(head) || !to.send({piece.value.begin(), piece.value.end()}))
    throw no_agent("the other process has closed the connection");
}

void receive_pieces(const channel& from, const hearsay::detail::backup_sink& take) {
  constexpr std::size_t longest = 1'000'000'000;  // SQLite stores nothing longer
  const auto next = [&] {
    auto message = from.receive(longest);
    if (!message) throw no_agent("the other process has closed the connection before the end of the backup");
    return std::move(*message);
  };
  for (hearsay::bytes head; !(head = next()).empty();) {
    const hearsay::bytes value = next();
    take({static_cast<backup_piece::sort>(head.front()), std::span(head).subspan(1), value});
  }
}

}  // namespace program
