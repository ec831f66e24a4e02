// SPDX-License-Identifier: BSL-1.0
#include "transport/keys/secret.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <stdexcept>
#include <string>

#include "transport/keys/sodium.hpp"

namespace hearsay::transport {
namespace {

constexpr std::string_view how_to_make_one =
    "Make one with `hearsay keys secret` or `openssl rand -base64 32`";

// A password can have the length of a secret by chance. Fewer than one in a billion random texts fail this.
bool looks_random(std::string_view text) {
  const auto has = [&](char first, char last) {
    return std::ranges::any_of(text, [=](char c) { return c >= first && c <= last; });
  };
  return has('a', 'z') && has('A', 'Z') && std::set(text.begin(), text.end()).size() >= 16;
}

key_pair key_in(std::string line, std::size_t number) {
  const std::size_t size = line.size();
  if (line.ends_with('=')) line.pop_back();
  std::ranges::replace(line, '+', '-');
  std::ranges::replace(line, '/', '_');
  const auto decoded = from_base64(line);
  if (decoded && decoded->size() == 32 && looks_random(line)) return key_pair(line);
  // Whoever records a handshake can test guesses of the secret, as fast as their machines can.
  throw std::invalid_argument(fmt::format(
      "secret {} has {} characters, and is not 32 random bytes in base64. Passwords are refused, since "
      "others could guess them. {}",
      number, size, how_to_make_one));
}

}  // namespace

std::vector<key_pair> keys_in_secret(std::string_view text) {
  constexpr std::string_view byte_order_mark = "\xef\xbb\xbf", separators = " \t\r\n,";
  if (text.starts_with(byte_order_mark)) text.remove_prefix(byte_order_mark.size());
  std::vector<key_pair> all;
  for (std::size_t at = text.find_first_not_of(separators); at != std::string_view::npos;
       at = text.find_first_not_of(separators, at)) {
    if (all.size() == most_secrets)
      throw std::invalid_argument(
          fmt::format("there are more than {} secrets: remove the old ones", most_secrets));
    const std::string_view word = text.substr(at, text.find_first_of(separators, at) - at);
    all.push_back(key_in(std::string(word), all.size() + 1));
    at += word.size();
  }
  if (all.empty()) throw std::invalid_argument(fmt::format("the secret is empty. {}", how_to_make_one));
  return all;
}

}  // namespace hearsay::transport
