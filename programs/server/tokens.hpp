// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include <hearsay/spaces/access.hpp>

namespace program {

/// Checks JSON Web Tokens with the algorithm ES256; see docs/operating/server.md for their claims.
class token_check {
 public:
  /// `keys` are texts in the format PEM, of which one has to fit. An empty `issuer` is not checked.
  token_check(std::vector<std::string> keys, std::string audience, std::string issuer = {})
      : keys_(std::move(keys)), audience_(std::move(audience)), issuer_(std::move(issuer)) {}

  /// See `hearsay::spaces::server_options::authorize`.
  hearsay::spaces::grant operator()(const std::string& token, const std::string& space) const;
  /// The part of that which follows the check of the signature. `claims` is a text in JSON.
  hearsay::spaces::grant read_claims(const std::string& claims, const std::string& space) const;

 private:
  std::vector<std::string> keys_;
  std::string audience_, issuer_;
};

/// Returns each key in a text. Throws `std::invalid_argument` unless all are public keys of the curve P-256.
/// `file` is for the message.
std::vector<std::string> public_keys_in(const std::string& pem, const std::string& file);

/// Returns a token for a space or a pattern. Throws `std::invalid_argument` unless the key is a private one
/// of the same curve.
std::string make_token(const std::string& pem, const std::string& audience, const std::string& issuer,
                       const std::string& space, const hearsay::spaces::grant& allowed);

}  // namespace program
