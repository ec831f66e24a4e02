// SPDX-License-Identifier: BSL-1.0
//
// A text editor for the terminal. Start it twice, and type in both:
//
//     05_shared_text 7400 7401
//     05_shared_text 7401 7400
//
// The first number is the port to listen on, the others are ports of peers. The cursors of the others are
// highlighted. Ctrl-Z undoes your own last edit, Ctrl-Y repeats it, and Ctrl-Q quits.
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <exception>
#include <mutex>
#include <set>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <hearsay/crdt/text.hpp>
#include <hearsay/crdt/text_history.hpp>
#include <hearsay/node.hpp>

#include "terminal.hpp"

namespace {

/// The position at which each row on the screen begins, and one more behind the end.
std::vector<std::size_t> rows_of(const hearsay::text& text) {
  const std::size_t width = terminal_size().ws_col - 1U;
  std::vector<std::size_t> rows{0};
  for (std::size_t i = 1; i <= text.size(); ++i) {
    if (text.substr(i - 1, 1) == "\n" || i - rows.back() == width) rows.push_back(i);
  }
  rows.push_back(text.size() + 1);
  return rows;
}

std::size_t row_at(const std::vector<std::size_t>& rows, std::size_t position) {
  return static_cast<std::size_t>(std::ranges::upper_bound(rows, position) - rows.begin()) - 1;
}

/// Where a key takes the cursor.
std::size_t moved(const hearsay::text& text, std::size_t at, const std::string& key) {
  const auto rows = rows_of(text);
  const std::size_t row = row_at(rows, at);
  const auto in = [&](std::size_t other) {
    return std::min(rows[other] + at - rows[row], rows[other + 1] - 1);
  };
  if (key == "\tleft" && at != 0) return at - 1;
  if (key == "\tright" && at != text.size()) return at + 1;
  if (key == "\tup" && row != 0) return in(row - 1);
  if (key == "\tdown" && row + 2 != rows.size()) return in(row + 1);
  if (key == "\thome") return rows[row];
  return key == "\tend" ? rows[row + 1] - 1 : at;
}

class editor {
 public:
  explicit editor(hearsay::node& node)
      : note_(node.open<hearsay::text>("note")), cursors_(node.presence<hearsay::text_anchor>("cursors")) {
    subscriptions_.push_back(note_.on_change([this](const hearsay::text&) { draw(); }));
    subscriptions_.push_back(cursors_.on_change([this] { draw(); }));
    draw();
  }

  /// Handles a key. Returns false for Ctrl-Q.
  bool press(std::string key) {
    if (key == ctrl('Q')) return false;
    // The place is found within the update, because others may have typed a moment ago.
    note_.update([&](hearsay::text& text, hearsay::replica& me) {
      if (key == ctrl('Z') || key == ctrl('Y')) {
        key == ctrl('Z') ? mine_.undo(text, me) : mine_.redo(text, me);
        return;
      }
      const auto size = text.size(), at = text.position(cursor_).value_or(size);
      auto to = moved(text, at, key);
      if (key == backspace) {
        if (at != 0) mine_.erase(text, me, at - 1, 1);
      } else if (key == remove && at != size) {
        mine_.erase(text, me, at, 1);
        ++to;
      } else if (key == "\n" || static_cast<unsigned char>(key[0]) >= ' ') {
        mine_.insert(text, me, at, key);
        if (key == " " || key == "\n") mine_.end_step();  // undo goes word by word
      }
      cursor_ = text.anchor(to + text.size() - size);
    });
    cursors_.set(cursor_);
    draw();
    return true;
  }

 private:
  static constexpr std::string_view remove = "\tdelete", backspace = "\x7f";
  static std::string ctrl(char letter) { return {static_cast<char>(letter & 0x1f)}; }

  void draw() {
    const auto others = cursors_.others();
    const std::lock_guard lock(drawing_);
    const std::size_t height = terminal_size().ws_row - 1U;
    std::string screen = "\x1b[2J\x1b[H";  // clear it, and begin at the top
    note_.read([&](const hearsay::text& text) {
      std::set<std::size_t> highlighted;
      for (const auto& [who, cursor] : others)
        highlighted.insert(text.position(cursor).value_or(text.size()));
      const auto own = text.position(cursor_).value_or(text.size());
      const auto rows = rows_of(text);
      const std::size_t row = row_at(rows, own);
      top_ = std::clamp(top_, row - std::min(row, height - 1), row);
      for (std::size_t shown = top_; shown < std::min(top_ + height, rows.size() - 1); ++shown) {
        for (std::size_t i = rows[shown]; i < rows[shown + 1]; ++i) {
          const auto character = text.substr(i, 1);
          const bool visible = character >= " ";
          if (own == i) screen += "\x1b[s";  // the terminal remembers this place
          if (highlighted.contains(i)) screen += "\x1b[7m" + (visible ? character : " ") + "\x1b[0m";
          if (visible && !highlighted.contains(i)) screen += character;
        }
        screen += '\n';
      }
    });
    fmt::print("{}\x1b[{}H\x1b[2mCtrl-Q quit  Ctrl-Z undo  Ctrl-Y redo\x1b[0m\x1b[u", screen,
               height + 1);  // and back to that place
    std::fflush(stdout);
  }

  hearsay::shared<hearsay::text> note_;
  hearsay::presence<hearsay::text_anchor> cursors_;
  hearsay::text_history mine_;
  hearsay::text_anchor cursor_;  // changes under the lock of the text
  std::mutex drawing_;
  std::size_t top_ = 0;  // the first row on the screen
  std::vector<hearsay::subscription> subscriptions_;
};

}  // namespace

int main(int argc, char** argv) {
  try {
    std::vector<std::string> endpoints;
    for (const std::string port : std::span(argv, static_cast<std::size_t>(argc)).subspan(1))
      endpoints.push_back("tcp://127.0.0.1:" + port);
    if (endpoints.empty()) throw std::invalid_argument("usage: 05_shared_text PORT PEER_PORT...");
    hearsay::node node({.listen = endpoints.front(), .seeds = endpoints, .log = [](std::string_view) {}});
    const raw_terminal keys;
    editor here(node);
    while (const auto key = read_key()) {
      if (!here.press(*key)) break;
    }
    return 0;
  } catch (const std::exception& error) {
    fmt::print(stderr, "{}\n", error.what());
    return 2;
  }
}
