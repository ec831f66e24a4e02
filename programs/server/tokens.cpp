// SPDX-License-Identifier: BSL-1.0
#include "tokens.hpp"

#include <fmt/format.h>
#include <jwt/jwt.hpp>
#include <nlohmann/json.hpp>
#include <openssl/ec.h>
#include <openssl/err.h>

#include <algorithm>
#include <array>
#include <memory>
#include <string_view>

namespace program {
namespace {

using hearsay::spaces::refusal;
using nlohmann::json;
using std::chrono::system_clock;

constexpr std::array<std::string_view, 3> rights{"read", "write", "admin"};  // in the order of `right`
constexpr std::chrono::seconds clock_difference{60};  // by which the backend may be ahead

void require_line_feeds(const std::string& pem, std::string_view what) {
  if (pem.find("-----\r") != std::string::npos && pem.find('\n') == std::string::npos)
    throw std::invalid_argument(
        fmt::format("the lines of {} end with CR alone: save it with LF or CR LF", what));
}

bool is_p256(const std::string& pem, decltype(&PEM_read_bio_PUBKEY) read) {
  const std::unique_ptr<BIO, decltype(&BIO_free)> text(
      BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), BIO_free);
  pem_password_cb* const no_password = [](char*, int, int, void*) { return -1; };
  const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(
      read(text.get(), nullptr, no_password, nullptr), EVP_PKEY_free);
  if (!key || EVP_PKEY_id(key.get()) != EVP_PKEY_EC) return false;
#if OPENSSL_VERSION_NUMBER >= 0x30000000
  std::array<char, 64> curve{};
  return EVP_PKEY_get_group_name(key.get(), curve.data(), curve.size(), nullptr) == 1 &&
         OBJ_sn2nid(curve.data()) == NID_X9_62_prime256v1;
#else
  return EC_GROUP_get_curve_name(EC_KEY_get0_group(EVP_PKEY_get0_EC_KEY(key.get()))) == NID_X9_62_prime256v1;
#endif
}

bool is_token_letter(char each) {
  return (each >= 'a' && each <= 'z') || (each >= 'A' && each <= 'Z') || (each >= '0' && each <= '9') ||
         each == '-' || each == '_' || each == '.';
}

std::string from_base64(std::string_view part) { return jwt::base64_uri_decode(part.data(), part.size()); }

const json& claim(const json& all, const char* name, bool (json::*has_type)() const noexcept,
                  const char* type) {
  const auto found = all.find(name);
  if (found == all.end() || !((*found).*has_type)())
    throw refusal(fmt::format("it needs the claim '{}' with {}", name, type));
  return *found;
}

std::string text_claim(const json& all, const char* name) {
  return claim(all, name, &json::is_string, "a string").get<std::string>();
}

system_clock::time_point time_claim(const json& all, const char* name) {
  constexpr double latest = 8e9;  // the clock ends in 2262
  const auto seconds = claim(all, name, &json::is_number, "the seconds since 1970").get<double>();
  if (seconds > 100 * latest)
    throw refusal(fmt::format("its claim '{}' has milliseconds, not seconds", name));
  return system_clock::time_point(std::chrono::round<system_clock::duration>(
      std::chrono::duration<double>(std::clamp(seconds, 0.0, latest))));
}

}  // namespace

std::vector<std::string> public_keys_in(const std::string& pem, const std::string& file) {
  constexpr std::string_view head = "-----BEGIN PUBLIC KEY";
  require_line_feeds(pem, file);
  std::vector<std::string> keys;
  for (std::size_t at = pem.find(head); at != std::string::npos;) {
    const std::size_t next = pem.find(head, at + 1);
    const bool is_commented_out = pem.find('#', pem.rfind('\n', at) + 1) < at;
    if (!is_commented_out) keys.push_back(pem.substr(at, next - at));
    at = next;
  }
  const auto is_good = [](const std::string& key) { return is_p256(key, PEM_read_bio_PUBKEY); };
  if (pem.find("PRIVATE KEY") != std::string::npos || keys.empty() || !std::ranges::all_of(keys, is_good))
    throw std::invalid_argument(
        fmt::format("{} has something that is no public key of the curve P-256. Make one: openssl ecparam "
                    "-name prime256v1 -genkey "
                    "-noout -out private.pem && openssl ec -in private.pem -pubout -out public.pem",
                    file));
  return keys;
}

// `jwt::decode` reads the header before it checks the signature, and some headers trip its assertions. So the
// signature comes first here, with an algorithm that no token can choose.
hearsay::spaces::grant token_check::operator()(const std::string& token, const std::string& space) const {
  if (token.size() > hearsay::spaces::max_token_bytes || std::ranges::count(token, '.') != 2 ||
      !std::ranges::all_of(token, is_token_letter))
    throw refusal("it is no JSON Web Token");
  const std::size_t first = token.find('.'), last = token.rfind('.');
  const std::string signed_part = token.substr(0, last), signature = token.substr(last + 1);
  const bool fits = std::ranges::any_of(keys_, [&](const std::string& key) {
    return jwt::PEMSign<jwt::algo::ES256>::verify(key, signed_part, signature).first;
  });
  ERR_clear_error();
  if (!fits) throw refusal("no key of this server has signed it with the algorithm ES256");
  const json header = json::parse(from_base64(token.substr(0, first)), nullptr, false);
  if (!header.is_object() || header.value("alg", json()) != "ES256" || header.contains("crit"))
    throw refusal("its header has to name the algorithm ES256, and no extension");
  return read_claims(from_base64(signed_part.substr(first + 1)), space);
}

hearsay::spaces::grant token_check::read_claims(const std::string& claims, const std::string& space) const {
  const json all = json::parse(claims, nullptr, false);
  if (!all.is_object()) throw refusal("its claims are no object of JSON");
  const auto audience = all.find("aud");
  if (audience == all.end() || audience->is_object() ||  // iterating over a single value visits that value
      std::find(audience->begin(), audience->end(), json(audience_)) == audience->end())
    throw refusal("its claim 'aud' does not name this server");
  if (!issuer_.empty() && text_claim(all, "iss") != issuer_)
    throw refusal("its claim 'iss' does not name the issuer of this server");
  const auto* const access = std::ranges::find(rights, text_claim(all, "access"));
  if (access == rights.end()) throw refusal("its claim 'access' has to be read, write or admin");
  hearsay::spaces::grant made{text_claim(all, "sub"),
                              static_cast<hearsay::spaces::right>(access - rights.begin()),
                              time_claim(all, "iat"), time_claim(all, "exp")};
  // A token from the future would outlast a revocation.
  const auto latest = system_clock::now() + clock_difference;
  if (made.issued > latest || (all.contains("nbf") && time_claim(all, "nbf") > latest))
    throw refusal("it is not valid yet: check the clocks of the backend and the server");
  if (all.contains("bytes"))
    made.bytes = claim(all, "bytes", &json::is_number_unsigned, "a whole number").get<std::uint64_t>();
  if (const std::string allowed = text_claim(all, "space"); !hearsay::spaces::covers(allowed, space))
    throw refusal(fmt::format("it is for {:?}, not for {:?}", allowed, space));
  return made;
}

std::string make_token(const std::string& pem, const std::string& audience, const std::string& issuer,
                       const std::string& space, const hearsay::spaces::grant& allowed) {
  require_line_feeds(pem, "the private key");
  if (!is_p256(pem, PEM_read_bio_PrivateKey))
    throw std::invalid_argument("--key has to be a private key of the curve P-256, without a password");
  const auto seconds = [](system_clock::time_point time) {
    return std::chrono::duration<double>(
               std::chrono::floor<std::chrono::milliseconds>(time.time_since_epoch()))
        .count();
  };
  jwt::jwt_object token(jwt::params::algorithm("ES256"), jwt::params::secret(pem));
  token.add_claim("sub", allowed.user).add_claim("aud", audience).add_claim("space", space);
  token.add_claim("access", std::string(rights.at(static_cast<std::size_t>(allowed.access))));
  token.add_claim("iat", seconds(allowed.issued)).add_claim("exp", seconds(allowed.expires));
  if (!issuer.empty()) token.add_claim("iss", issuer);
  if (allowed.bytes != 0) token.add_claim("bytes", allowed.bytes);
  return token.signature();
}

}  // namespace program
