// SPDX-License-Identifier: BSL-1.0
#include "json_commands.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iostream>
#include <stdexcept>
#include <string>
#include <utility>

namespace program {
namespace {

using nlohmann::json;

/// JSON text that has been checked. It goes to the agent as it is, since printing a deep value needs much
/// stack.
std::string checked_json(std::string text, const std::string& source, const char* advice = "") {
  if (text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff"))
    throw std::invalid_argument(source + " is in UTF-16: save it as UTF-8");
  if (text.starts_with("\xef\xbb\xbf")) text.erase(0, 3);
  std::size_t byte = text.find('\0');  // which the parser would take for the end
  std::string why = "a null character";
  try {
    if (byte == std::string::npos) return static_cast<void>(json::parse(text).is_null()), text;
  } catch (const json::parse_error& error) {
    byte = std::min(error.byte - 1, text.size());
    why = error.what();
    why = why.substr(std::min(why.find(" - "), why.size() - 3) + 3, 200);
  } catch (const json::out_of_range&) {
    throw std::invalid_argument(fmt::format("{} has a number that is too large", source));
  }
  std::size_t line = 1, column = 1;
  for (std::size_t i = 0; i < byte; ++i) {
    if (text[i] == '\n' || (text[i] == '\r' && text[i + 1] != '\n')) ++line, column = 0;
    if ((text[i] & 0xc0) != 0x80) ++column;
  }
  throw std::invalid_argument(
      fmt::format("{} is not JSON: line {}, column {}: {}{}", source, line, column, why, advice));
}

std::string json_in_file(const std::string& path) {
  if (std::filesystem::is_directory(path)) throw std::runtime_error(path + " is a folder");
  std::ifstream file;
  if (path != "-") file.open(path, std::ios::binary);
  std::istream& in = path == "-" ? std::cin : file;
  if (!in) throw std::runtime_error(fmt::format("cannot read {}: {}", path, std::strerror(errno)));
  std::string text(most_json_bytes, '\0');
  text.resize(static_cast<std::size_t>(in.read(text.data(), most_json_bytes).gcount()));
  if (text.size() > most_json_bytes - (1 << 16))  // the rest of the operation needs room, too
    throw std::runtime_error(
        fmt::format("{} is too large: load at most 15 MiB at once, to different paths", path));
  return checked_json(std::move(text), path == "-" ? "standard input" : path);
}

std::string in_quotes(const std::string& word) {
  try {
    return json(word).dump();
  } catch (const json::type_error&) {
    throw std::invalid_argument(fmt::format("'{}' is not UTF-8", word));
  }
}

/// A command whose arguments are members of an operation.
class json_command {
 public:
  json_command(CLI::App& parent, request& wanted, const char* kind, const char* name, const char* about)
      : command_(parent.add_subcommand(name, about)), wanted_(&wanted), kind_(kind) {
    command_->add_option("NAME", wanted.name, fmt::format("Name of the {}", kind))->required();
  }

  /// Adds an argument whose word `as_json` turns into the value of a member.
  json_command& with(const char* name, const char* member, const char* about,
                     const std::function<std::string(const std::string&)>& as_json = in_quotes,
                     bool required = true) {
    const auto add = [wanted = wanted_, member, as_json](const std::string& word) {
      wanted->json += fmt::format(R"(,"{}":{})", member, as_json(word));
    };
    command_->add_option_function<std::string>(name, add, about)->required(required);
    return *this;
  }
  /// Adds a flag that stands for a member.
  json_command& with_flag(const char* name, const char* about, const char* member) {
    command_->add_flag_callback(
        name, [wanted = wanted_, member] { wanted->json += fmt::format(",{}", member); }, about);
    return *this;
  }
  json_command& with_value() {
    const auto value = [](const std::string& word) {
      return checked_json(word, "the value", R"(; write a string as '"text"')");
    };
    const auto kind = [](const std::string& word) { return fmt::format(R"({{"":{}}})", in_quotes(word)); };
    return with("JSON", "value", "Write -- before a negative number", value)
        .with("--as", "as", "Let the value merge as a text, a counter or an atom", kind, false);
  }
  json_command& with_position() {
    return with(
        "POSITION", "at", "Number of children before it; default: the end",
        [](const std::string& word) { return checked_json(word, "the position"); }, false);
  }

  /// `first` are the first members of the operation. An argument for one of them replaces it.
  CLI::App* does(const char* first) {
    return command_->callback([wanted = wanted_, kind = kind_, first] {
      wanted->command = operation::apply;
      wanted->version = with_texts;
      wanted->key = kind;
      wanted->json = fmt::format("{{{}{}}}", first, wanted->json);
      wanted->amount = static_cast<std::int64_t>(wanted->json.size());
    });
  }

 private:
  CLI::App* command_;
  request* wanted_;
  const char* kind_;
};

}  // namespace

std::vector<CLI::App*> add_json_commands(CLI::App& app, request& wanted) {
  const auto of_document = [&](const char* name, const char* about) {
    return json_command(app, wanted, "document", name, about);
  };
  CLI::App& tree = *app.add_subcommand("tree", "Change a tree of JSON values")->require_subcommand(1);
  const auto of_tree = [&](const char* name, const char* about) {
    return json_command(tree, wanted, "tree", name, about);
  };
  const char *const path = "A JSON Pointer, such as /shop/price; /todos/- appends to a list",
                    *const item = "Id of an item", *const parent = "Id of an item, or root",
                    *const file = "File to read, or - for standard input";
  const auto from_file = [](const std::string& word) { return json_in_file(word); };
  return {
      of_document("set", "Set the value at a path of a JSON document")
          .with("PATH", "path", path)
          .with_value()
          .does(R"("do":"set")"),
      of_document("load", "Replace a JSON document, or a part of it, by the content of a file")
          .with("FILE", "value", file, from_file)
          .with("PATH", "path", "A JSON Pointer; default: the whole document", in_quotes, false)
          .with_flag("--default", "Load it only if nothing is there, and let every other write win",
                     R"("do":"set_default")")
          .does(R"("do":"set","path":"")"),
      of_document("patch", "Apply a JSON Patch to a document: all of it, or nothing")
          .with("FILE", "patch", file, from_file)
          .does(R"("do":"patch")"),
      of_tree("add", "Insert an item, and print its id")
          .with("PARENT", "parent", parent)
          .with_value()
          .with_position()
          .does(R"("do":"insert")"),
      of_tree("set", "Set the value at a path of an item")
          .with("ITEM", "item", item)
          .with("PATH", "path", path)
          .with_value()
          .does(R"("do":"set")"),
      of_tree("move", "Move an item with all below it")
          .with("ITEM", "item", item)
          .with("PARENT", "parent", parent)
          .with_position()
          .does(R"("do":"move")"),
      of_tree("erase", "Move an item to the trash").with("ITEM", "item", item).does(R"("do":"erase")"),
      of_tree("empty-trash", "Destroy the items in the trash").does(R"("do":"empty_trash")"),
  };
}

}  // namespace program
