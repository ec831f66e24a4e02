// SPDX-License-Identifier: BSL-1.0
//
// A to-do list with folders, for the terminal. Each device keeps all of it, so it works offline.
//
//     export HEARSAY_SECRET=...            # the same on all devices; `hearsay keys secret` prints one
//     todo ~/.todo                         # finds the others on the local network
//     todo ~/.todo tcp://example.org:7400  # and through `hearsay agent` with that secret
//
// With a sync server, each customer has a list of their own. The file has a token for its space.
//
//     todo ~/.todo list/42 ann.jwt wss://example.org/sync [wss://second.example.org/sync]
#include <fmt/format.h>

#include <chrono>
#include <cstddef>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <fstream>
#include <iostream>
#include <sstream>
#include <stdexcept>
#include <string>
#include <vector>

#include <hearsay/crdt/tree.hpp>
#include <hearsay/document.hpp>
#include <hearsay/node.hpp>

namespace {

using hearsay::dot;

// Each item is {"title": "milk", "done": false}. Any item is also a folder. A later version can add keys.
using outline = hearsay::tree<hearsay::document>;

constexpr const char* help = R"(add TITLE       adds an item
in N TITLE      adds an item to the folder N
name N TITLE    renames an item
done N          ticks an item, or takes the tick away
move N M        moves N into the folder M, or to the top for 0; also out of the trash
erase N         moves N to the trash
trash           shows the trash
empty           destroys what is in the trash
sync            waits until this device and another one have each other's changes
list            shows the list; so does an empty line
quit
)";

/// Other programs can write any value, and any characters.
std::string line_of(const hearsay::document_contents& item) {
  const nlohmann::json title = item.find("/title").value_or("");
  std::string shown = title.is_string() ? title.get<std::string>() : title.dump();
  std::erase_if(shown, [](unsigned char each) { return each < ' '; });
  return fmt::format("[{}] {}", item.find("/done").value_or(false) == true ? 'x' : ' ', shown);
}

class todo_list {
 public:
  explicit todo_list(hearsay::node& node) : node_(node) {}

  /// Prints the items, and numbers them. A number keeps its item while other devices change the list.
  void show(dot top = hearsay::tree_root) {
    numbered_ = {hearsay::tree_root};
    fmt::print("{}", items_.read([&](const outline& all) {
      std::string lines;
      const auto add = [&](dot item, std::size_t depth) {
        lines += fmt::format("{:3} {:{}}{}\n", numbered_.size(), "", 2 * depth, line_of(*all.get(item)));
        numbered_.push_back(item);
      };
      all.walk(top, add);
      if (top != hearsay::tree_root) return lines;
      for (const dot orphan : all.orphans()) {  // another device has destroyed its folder
        add(orphan, 0);
        all.walk(orphan, [&](dot item, std::size_t depth) { add(item, depth + 1); });
      }
      return lines;
    }));
  }

  /// Carries out one line of the user.
  void run(const std::string& command, std::istream& words) {
    if (command == "trash") return show(hearsay::tree_trash);
    if (command == "sync") {
      const bool met =
          node_.catch_up(std::chrono::seconds(30)) && node_.sync(2, std::chrono::seconds(30)).enough;
      if (!met) {
        fmt::print("No other device answers. Your changes are saved here.\n");
        for (const auto& problem : node_.health()) fmt::print("{}\n", problem.text);
      }
    } else if (!command.empty() && command != "list") {
      items_.update([&](outline& all, hearsay::replica& me) { change(all, me, command, words); });
    }
    node_.sync();  // so that a power failure loses nothing that the user has done
    show();
  }

 private:
  void change(outline& all, hearsay::replica& me, const std::string& command, std::istream& words) const {
    if (command == "add" || command == "in") {
      const dot folder = command == "in" ? item(words) : hearsay::tree_root;
      const nlohmann::json fresh{{"title", title(words)}, {"done", false}};
      all.push_back(me, folder, [&](hearsay::document& one) { one.set(me, "", fresh); });
    } else if (command == "name") {
      all.update(me, item(words), [&](hearsay::document& one) { one.set(me, "/title", title(words)); });
    } else if (command == "done") {
      all.update(me, item(words), [&](hearsay::document& one) {
        one.set(me, "/done", one.find("/done").value_or(false) != true);
      });
    } else if (command == "move") {
      const dot moved = item(words);
      all.move(me, moved, item(words));
    } else if (command == "erase") {
      all.erase(me, item(words));
    } else if (command == "empty") {
      for (const dot shown : all.orphans()) all.move(me, shown, hearsay::tree_root);  // or they would go, too
      all.empty_trash(me);
    } else {
      throw std::invalid_argument(fmt::format("The commands are:\n{}", help));
    }
  }

  dot item(std::istream& words) const {
    std::size_t number = 0;
    if (!(words >> number) || number >= numbered_.size())
      throw std::invalid_argument("Name an item by its number in the last list.");
    return numbered_[number];
  }
  static std::string title(std::istream& words) {
    std::string rest;
    if (!std::getline(words >> std::ws, rest)) throw std::invalid_argument("The title is missing.");
    return rest;
  }

  hearsay::node& node_;
  hearsay::shared<outline> items_ = node_.open<outline>("todo");
  std::vector<dot> numbered_;
};

hearsay::node_options options_for_space(const std::vector<std::string>& arguments) {
  // A real application asks its backend, after its own login.
  const auto fetch_token = [file = arguments[2]] {
    std::string token;
    if (!(std::ifstream(file) >> token)) throw std::runtime_error(fmt::format("{} has none", file));
    return token;
  };
  return {.data_dir = arguments[0],
          .log = [](std::string_view) {},  // `sync` shows the problems
          .server = {std::vector(arguments.begin() + 3, arguments.end()), arguments[1], fetch_token}};
}

hearsay::node_options options_for(const std::vector<std::string>& arguments) {
  if (arguments.size() > 3 && arguments[3].starts_with("ws")) return options_for_space(arguments);
  const char* const secret = std::getenv("HEARSAY_SECRET");
  if (arguments.empty() || secret == nullptr)
    throw std::invalid_argument(
        "usage: HEARSAY_SECRET=... todo FOLDER [SEED...], or todo FOLDER SPACE TOKEN-FILE SERVER...");
  const char* const listen = std::getenv("HEARSAY_LISTEN");
  hearsay::node_options options{
      .data_dir = arguments[0], .listen = listen ? listen : "tcp://0.0.0.0:*", .secret = secret};
  options.gossip.members.emplace();
  options.seeds.assign(arguments.begin() + 1, arguments.end());
  if (listen == nullptr) options.seeds.emplace_back("lan");
  options.log = [](std::string_view) {};  // to be offline is normal here
  return options;
}

}  // namespace

int main(int argc, char** argv) try {
  hearsay::node node(options_for({argv + 1, argv + argc}));
  todo_list list(node);
  list.show();
  for (std::string line, command; std::puts(">"), std::fflush(stdout), std::getline(std::cin, line);
       command.clear()) {
    std::istringstream words(line);
    if (words >> command && command == "quit") break;
    try {
      list.run(command, words);
    } catch (const std::exception& error) {
      fmt::print("{}\n", error.what());
    }
  }
  return 0;
} catch (const std::exception& error) {
  fmt::print(stderr, "todo: {}\n", error.what());
  return 1;
}
