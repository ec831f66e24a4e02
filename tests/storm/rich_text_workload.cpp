// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include <hearsay/sim/invariants.hpp>

#include "tests/storm/workload.hpp"

namespace storm {
namespace {

// Each word is one Chinese character, which stands for its mark. It can have comments, and one colour. Users
// change a version of the text, and restore that.
class rich_text_workload final : public workload {
 public:
  rich_text_workload() : workload(kind::text) {}

  change write(const turn& at) override {
    change made;
    std::vector<word> words = words_in(at.object.value());
    const auto gap = words.begin() + static_cast<std::ptrdiff_t>(at.draw.below(words.size() + 1));
    word& fresh = *words.insert(gap, {first_mark(add_mark(made))});
    if (at.draw.one_in(2)) format(at, fresh, made);
    return restore(at, words), made;
  }

  change edit(const turn& at) override {
    change made;
    std::vector<word> words = words_in(at.object.value());
    if (words.empty()) return made;
    const auto chosen = words.begin() + static_cast<std::ptrdiff_t>(at.draw.below(words.size()));
    const auto comment = chosen->formats.begin();  // if there is one: its name comes before "colour"
    if (at.draw.one_in(4)) {
      made.removes = marks_in(chosen->formats);
      made.removes.insert(chosen->own);
      words.erase(chosen);
    } else if (comment != chosen->formats.end() && comment->first != "colour" && at.draw.one_in(2)) {
      made.removes = marks_in(comment->first);
      chosen->formats.erase(comment);
    } else {
      format(at, *chosen, made);
    }
    return restore(at, words), made;
  }

  view read(const json& version) const override {
    view found;
    for (const word& each : words_in(version)) {
      found.insert(each.own);
      for (const mark one : marks_in(each.formats)) {
        if (formatted_.at(one) != each.own)
          throw hearsay::sim::violation(fmt::format("the format <{}> has moved to <{}>", one, each.own));
        found.insert(one);
      }
    }
    return found;
  }

 private:
  struct word {
    mark own;
    json::object_t formats{};  // the values by name
  };
  static constexpr mark first_character = 0x4e00;

  void format(const turn& at, word& which, change& made) {
    const bool is_colour = at.draw.one_in(2);
    const std::string text = add_mark(made, {which.own, is_colour ? "colour" : ""});
    json& value = which.formats[is_colour ? "colour" : text];
    made.removes = marks_in(value);
    value = is_colour ? text : "";
    formatted_[first_mark(text)] = which.own;
  }

  static std::vector<word> words_in(const json& version) {
    std::vector<word> words;
    const std::string text = version["value"];
    for (std::size_t at = 0; at < text.size(); at += 3) {
      const auto bits = [&](std::size_t byte, mark mask) {
        return static_cast<mark>(text[at + byte]) & mask;
      };
      words.push_back({(bits(0, 0x0f) << 12 | bits(1, 0x3f) << 6 | bits(2, 0x3f)) - first_character});
    }
    for (const json& each : version["marks"]) {
      for (std::size_t i = 0; i < each["count"]; ++i)
        words.at(each["position"].get<std::size_t>() + i).formats[each["name"]] = each["value"];
    }
    return words;
  }

  static void restore(const turn& at, const std::vector<word>& words) {
    std::string text;
    json spans = json::array();
    for (const word& each : words) {
      for (const auto& [name, value] : each.formats)
        spans.push_back({{"position", text.size() / 3}, {"count", 1}, {"name", name}, {"value", value}});
      const mark code = first_character + each.own;
      for (const mark byte : {0xe0 | code >> 12, 0x80 | (code >> 6 & 0x3f), 0x80 | (code & 0x3f)})
        text += static_cast<char>(byte);
    }
    at.apply({{"do", "restore"}, {"version", {{"value", text}, {"marks", spans}}}});
  }

  std::map<mark, mark> formatted_;  // the word of each format
};

}  // namespace

std::unique_ptr<workload> make_rich_text_workload() { return std::make_unique<rich_text_workload>(); }

}  // namespace storm
