// SPDX-License-Identifier: BSL-1.0
#include <fcntl.h>
#include <fmt/format.h>
#include <sodium.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <stdexcept>

#include <hearsay/node/detail/system_calls.hpp>
#include <hearsay/node/keys.hpp>

#include "transport/keys/secret.hpp"
#include "transport/keys/sodium.hpp"

namespace hearsay {
namespace {

using key_bytes = std::array<std::byte, 32>;

constexpr std::size_t text_size = 43;  // of a key

unsigned char* raw(auto& bytes) { return reinterpret_cast<unsigned char*>(bytes.data()); }
const unsigned char* raw(const auto& bytes) { return reinterpret_cast<const unsigned char*>(bytes.data()); }

key_bytes from_text(std::string_view text, std::string_view what) {
  const auto decoded = transport::from_base64(text);
  key_bytes key{};
  if (!decoded || decoded->size() != key.size()) {
    const std::string fault = text.size() == text_size ? "it has a wrong character"
                                                       : fmt::format("it has {} characters", text.size());
    throw std::invalid_argument(fmt::format(
        "this is not a {} key: {}, and should have {} of A-Z, a-z, 0-9, - and _", what, fault, text_size));
  }
  std::ranges::copy(*decoded, key.begin());
  return key;
}

key_bytes random_bytes() {
  transport::init_sodium();
  key_bytes bytes{};
  randombytes_buf(bytes.data(), bytes.size());
  return bytes;
}

key_bytes public_half(const key_bytes& seed) {
  transport::init_sodium();
  key_bytes id{};
  std::array<unsigned char, crypto_sign_SECRETKEYBYTES> secret{};
  crypto_sign_seed_keypair(raw(id), secret.data(), raw(seed));
  sodium_memzero(secret.data(), secret.size());
  return id;
}

// Two Ed25519 keys that differ only in this bit have the same CURVE key. Keys with the bit are not used, so
// that nobody can claim the encrypted connections of another key.
bool has_sign(const key_bytes& id) { return (id[31] & std::byte{0x80}) != std::byte{0}; }

// The same seed, or the first one that is derived from it and has a usable public half.
key_bytes usable(key_bytes seed) {
  while (has_sign(public_half(seed)))
    crypto_generichash(raw(seed), seed.size(), raw(seed), seed.size(), nullptr, 0);
  return seed;
}

[[noreturn]] void failed(std::string_view what, const std::string& path) {
  throw std::runtime_error(fmt::format("cannot {} the key file {}: {}", what, path, std::strerror(errno)));
}

// The beginning of a file that other users cannot have read.
class private_file {
 public:
  explicit private_file(const std::string& path) {
    const detail::descriptor from{::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK)};
    if (from.get() < 0) failed("open", path);
    struct stat about {};
    struct statvfs mount {};
    if (::fstat(from.get(), &about) != 0) failed("read the mode of", path);
    // Docker and Kubernetes mount secrets read-only, with an owner and a mode that the program cannot change.
    const bool mounted = ::fstatvfs(from.get(), &mount) == 0 && (mount.f_flag & ST_RDONLY) != 0;
    if (!S_ISREG(about.st_mode) ||
        (!mounted && (about.st_uid != ::geteuid() || (about.st_mode & 077) != 0))) {
      throw std::runtime_error(fmt::format(
          "others may have read the key file {}: it must be a file of your own with mode 0600, or be on a "
          "read-only mount. Replace the key, or run chmod 600 if you are sure that nobody has read it",
          path));
    }
    const auto got = ::read(from.get(), text_.data(), text_.size());
    if (got < 0) failed("read", path);
    size_ = static_cast<std::size_t>(got);
  }
  private_file(const private_file&) = delete;
  private_file& operator=(const private_file&) = delete;
  ~private_file() { sodium_memzero(text_.data(), text_.size()); }

  /// Without the byte order mark that some editors add.
  std::string_view text() const {
    const std::string_view all(text_.data(), size_);
    if (all.starts_with("\xff\xfe") || all.starts_with("\xfe\xff"))
      throw std::invalid_argument("this file is in UTF-16: save it as UTF-8");
    return all.substr(all.starts_with("\xef\xbb\xbf") ? 3 : 0);
  }

 private:
  std::array<char, 1024> text_{};
  std::size_t size_ = 0;
};

}  // namespace

public_key::public_key(std::string_view text) : public_key(from_text(text, "public")) {}

public_key::public_key(const key_bytes& bytes) : bytes_(bytes) {
  transport::init_sodium();
  key_bytes curve{};
  if (has_sign(bytes_) || crypto_sign_ed25519_pk_to_curve25519(raw(curve), raw(bytes_)) != 0)
    throw std::invalid_argument(
        "this is not a valid public key");  // it may be a secret, so it is not printed
}

std::string public_key::text() const { return transport::to_base64(bytes_); }

key_pair::key_pair() : seed_(usable(random_bytes())), id_(public_half(seed_)) {}

key_pair::key_pair(std::string_view secret)
    : seed_(usable(from_text(secret, "secret"))), id_(public_half(seed_)) {}

key_pair::~key_pair() { sodium_memzero(seed_.data(), seed_.size()); }

std::string key_pair::secret() const { return transport::to_base64(seed_); }

key_pair key_pair::load(const std::string& path) {
  const private_file content(path);
  try {
    const std::string_view text = content.text();
    return key_pair(text.substr(std::min(text.find_first_not_of(" \t\r\n"), text.size()), text_size));
  } catch (const std::invalid_argument& error) {
    throw std::runtime_error(fmt::format("{}: {}", path, error.what()));
  }
}

std::string load_secret(const std::string& path) {
  const private_file content(path);
  try {
    transport::keys_in_secret(content.text());
  } catch (const std::invalid_argument& error) {
    throw std::runtime_error(fmt::format("{}: {}", path, error.what()));
  }
  return std::string(content.text());
}

void key_pair::save(const std::string& path) const {
  // Written under another name first, so that a crash leaves no incomplete key.
  const std::string draft = path + ".new";
  ::unlink(draft.c_str());
  const detail::descriptor to{::open(draft.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600)};
  if (to.get() < 0) failed("create", path);
  std::string text = secret() + '\n';
  const bool saved = ::write(to.get(), text.data(), text.size()) == static_cast<ssize_t>(text.size()) &&
                     detail::sync_to_disk(to.get()) == 0 && ::link(draft.c_str(), path.c_str()) == 0;
  const int reason = errno;
  sodium_memzero(text.data(), text.size());
  ::unlink(draft.c_str());
  errno = reason;
  if (!saved) failed("write", path);
}

}  // namespace hearsay
