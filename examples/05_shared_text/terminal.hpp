// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <poll.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

#include <map>
#include <optional>
#include <string>

/// Passes on each key at once and does not print it, until the end of the program.
class raw_terminal {
 public:
  raw_terminal() {
    tcgetattr(STDIN_FILENO, &before_);
    termios raw = before_;
    raw.c_lflag &= ~static_cast<tcflag_t>(ICANON | ECHO | ISIG | IEXTEN);
    raw.c_iflag &= ~static_cast<tcflag_t>(IXON);
    tcsetattr(STDIN_FILENO, TCSANOW, &raw);
  }
  ~raw_terminal() { tcsetattr(STDIN_FILENO, TCSANOW, &before_); }

 private:
  termios before_{};
};

inline winsize terminal_size() {
  winsize size{};
  ioctl(STDOUT_FILENO, TIOCGWINSZ, &size);
  return size.ws_row > 1 && size.ws_col > 1 ? size : winsize{24, 80, 0, 0};
}

/// Waits for a key: a character in UTF-8, or a name such as "\tleft". Keys without a meaning are empty.
/// Nothing at the end of the input.
inline std::optional<std::string> read_key() {
  constexpr char escape = 0x1b;
  std::string key;
  const auto more = [&](int milliseconds) {
    pollfd input{STDIN_FILENO, POLLIN, 0};
    char byte = 0;
    if (poll(&input, 1, milliseconds) != 1 || read(STDIN_FILENO, &byte, 1) != 1) return false;
    key += byte;
    return true;
  };
  if (!more(-1)) return std::nullopt;
  while (key[0] == escape) {
    if (!more(50)) return "";  // the key Escape, since the bytes of a sequence come together
    key.erase(0, 1);
    if (key != "[" && key != "O") continue;
    while (key.size() < 16 && more(50) && (key.back() < '@' || key == "[[")) {
    }
    static const std::map<std::string, std::string> names{
        {"A", "\tup"},    {"B", "\tdown"}, {"C", "\tright"}, {"D", "\tleft"},   {"H", "\thome"},
        {"1~", "\thome"}, {"F", "\tend"},  {"4~", "\tend"},  {"3~", "\tdelete"}};
    const auto found = names.find(key.substr(1));
    return found == names.end() ? "" : found->second;
  }
  const auto first = static_cast<unsigned char>(key[0]);
  while (key.size() < (first < 0xc0 ? 1U : first < 0xe0 ? 2U : first < 0xf0 ? 3U : 4U)) {
    if (!more(50)) return "";
  }
  return key;
}
