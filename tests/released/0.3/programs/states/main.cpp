// SPDX-License-Identifier: BSL-1.0
//
// states write: prints the name of each new type, the bytes of a sample state in hex, and its value as text.
// states read:  reads such lines. Fails unless each state decodes to that text and encodes to those bytes.
#include <hearsay/wire.hpp>

#include "../expect.hpp"
#include "../samples.hpp"

template <class T>
std::string line_of(const T& x) {
  std::string line = hearsay::type_name<T>() + '\t';
  for (const std::byte each : hearsay::wire::encode(x))
    line += fmt::format("{:02x}", static_cast<unsigned>(each));
  return line + '\t' + shown(x);
}

template <class T>
void state(bool writing) {
  if (writing) {
    const auto then = [] { return std::uint64_t{1'700'000'000'000}; };
    replica a({1}, hearsay::clock(then)), b({0x0123456789abcdef}, hearsay::clock(then));
    T x, y;
    first(x, a);
    second(y, b);
    x.merge(y);
    std::cout << line_of(x) << '\n';
    return;
  }
  std::string line;
  std::getline(std::cin, line);
  hearsay::bytes encoded;
  for (std::size_t at = line.find('\t') + 1; line.at(at) != '\t'; at += 2)
    encoded.push_back(static_cast<std::byte>(std::stoi(line.substr(at, 2), nullptr, 16)));
  compare("a released state", line_of(hearsay::wire::decode<T>(encoded)), line);
}

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  const bool writing = std::string(argv[1]) == "write";
  state<document>(writing);
  state<folders>(writing);
  state<task>(writing);
  state<site>(writing);
  return failures == 0 ? 0 : 1;
}
