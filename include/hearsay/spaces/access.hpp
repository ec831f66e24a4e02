// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>

/// Spaces: small clusters whose clients talk only to servers, which admit them by tokens. See
/// docs/guide/spaces.md. The classes here do no I/O; `hearsay::server_link` and `hearsay::sync_server` run
/// them.
namespace hearsay::spaces {

/// What a user may do.
enum class right : std::uint8_t {
  read,   ///< get the space, and publish a presence
  write,  ///< also change and erase anything in it
  admin,  ///< also list and delete spaces, revoke users, and follow a server
};

/// What a valid token allows.
struct grant {
  std::string user;            ///< any name of up to `max_name_bytes`
  right access = right::read;  ///< in the space that was asked for
  /// When the token was made. A revocation refuses the tokens from before it.
  std::chrono::system_clock::time_point issued{};
  /// When the server ends the channel, unless the client has shown another token by then.
  std::chrono::system_clock::time_point expires{};
  /// The size up to which this user may fill the space. 0 means `server_limits::space_bytes`.
  std::uint64_t bytes = 0;
};

/// Why a channel ends.
enum class reason : std::uint8_t {
  done,       ///< the client has left, or has opened another channel
  expired,    ///< the token has expired; a new one can help
  forbidden,  ///< the token is wrong, or its user was revoked
  deleted,    ///< the space is gone for good
  busy,       ///< the server is at a limit; try later, or at another one
};

/// Refuses a token. The client gets the text.
class refusal : public std::runtime_error {
 public:
  /// `text` is the result of `what`.
  explicit refusal(const std::string& text, reason cause = reason::forbidden)
      : std::runtime_error(text), cause_(cause) {}
  /// The reason that the server sends to the client.
  reason cause() const noexcept { return cause_; }

 private:
  reason cause_;
};

/// The longest name of a space or a user.
inline constexpr std::size_t max_name_bytes = 128;
/// The longest token.
inline constexpr std::size_t max_token_bytes = 8192;

/// Throws `std::invalid_argument` unless a space can have this name: up to `max_name_bytes` printable ASCII
/// characters, without blanks and `*`, and not beginning with `hearsay.`.
void check_name(std::string_view space);
/// Whether `pattern` names all that `asked` names. Each is a name, or a prefix and `*`.
bool covers(std::string_view pattern, std::string_view asked) noexcept;

}  // namespace hearsay::spaces
