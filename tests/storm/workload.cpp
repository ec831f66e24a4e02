// SPDX-License-Identifier: BSL-1.0
#include "tests/storm/workload.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <utility>

#include <hearsay/sim/invariants.hpp>

namespace storm {
namespace {

view marks_of_text(const std::string& text) {
  view found;
  for (std::size_t at = text.find('<'); at != std::string::npos; at = text.find('<', at + 1)) {
    char* end = nullptr;
    found.insert(std::strtoull(&text[at + 1], &end, 10));
    if (*end != '>') throw hearsay::sim::violation("a mark is torn apart: " + text.substr(at, 20));
  }
  return found;
}

}  // namespace

marks workload::marks_in(const json& value) {
  const view all = marks_of_text(value.dump());
  return {all.begin(), all.end()};
}

view workload::read(const json& value) const { return marks_of_text(value.dump()); }

std::string workload::add_mark(change& to, const place& where) {
  to.adds.insert(++last_);
  if (where.record != 0) to.places[last_] = where;
  return fmt::format("<{}>", last_);
}

std::int64_t workload::add_bit(change& to) {
  // The bits have to last until the end of a run.
  if (used_bits_ >= std::min(bits, 10 + ++calls_ / 5)) return 0;
  to.adds.insert(used_bits_);
  return std::int64_t{1} << used_bits_++;
}

view workload::bits_of(const json& number, mark first) {
  view found;
  for (mark bit = 0; bit < 64; ++bit) {
    if ((number.get<std::uint64_t>() >> bit & 1) != 0) found.insert(first + bit);
  }
  return found;
}

namespace {

// Makes some updates larger than a batch.
std::string padding(dice& draw) {
  const std::size_t most = draw.one_in(40) ? 6'000 : draw.one_in(5) ? 600 : 1;
  std::string dots(draw.below(most), '.');
  return dots;
}

// An entry without a mark that ends soon. Nodes with different clocks disagree on when it does.
void add_lease(const turn& at, json operation) {
  operation["key"] = fmt::format("lease {}", at.draw.below(20));
  operation["lifetime"] = 1 + at.draw.below(1000);
  at.apply(operation);
}

class counter_workload final : public workload {
 public:
  counter_workload() : workload(kind::counter) {}

  change write(const turn& at) override {
    change made;
    if (const std::int64_t amount = add_bit(made)) at.apply({{"do", "add"}, {"by", amount}});
    return made;
  }
  change edit(const turn& at) override { return write(at); }
  view read(const json& value) const override { return bits_of(value, 0); }
};

// Each key is the first mark of its bits.
class counters_workload final : public workload {
 public:
  counters_workload() : workload(kind::counters) {}

  change write(const turn& at) override {
    const std::size_t key = at.draw.below(used_.size());
    if (used_.at(key) == bits) return {};
    const mark bit = used_.at(key)++;
    at.apply({{"do", "add"}, {"key", std::to_string(100 * key)}, {"by", std::int64_t{1} << bit}});
    if (at.draw.one_in(2)) add_lease(at, {{"do", "add"}, {"by", 1}});
    return {.adds = {100 * key + bit}};
  }
  change edit(const turn& at) override {
    const mark first = 100 * at.draw.below(used_.size());
    const view seen = bits_of(at.object.value().value(std::to_string(first), json(0)), first);
    at.apply({{"do", "set"}, {"key", std::to_string(first)}, {"value", nullptr}});
    return {.removes = {seen.begin(), seen.end()}};
  }
  view read(const json& value) const override {
    view found;
    for (mark first = 0; first < 100 * used_.size(); first += 100)
      found.merge(bits_of(value.value(std::to_string(first), json(0)), first));
    return found;
  }

 private:
  std::array<mark, 3> used_{};
};

// Also notices at once if a dot is used twice, before that does any harm.
class set_workload final : public workload {
 public:
  set_workload() : workload(kind::set) {}

  change write(const turn& at) override {
    change made;
    const json add = {{"do", "set"}, {"key", add_mark(made) + padding(at.draw)}, {"value", true}};
    const hearsay::dot used = at.object.last_dot(at.object.apply(add, at.now));
    if (!dots_.emplace(at.era, used).second)
      throw hearsay::sim::violation(fmt::format("the dot {} is used twice", used));
    return made;
  }
  change edit(const turn& at) override {
    const json all = at.object.value();
    if (all.empty()) return {};
    const json element = at.draw.any_of(all);
    at.apply({{"do", "set"}, {"key", element}, {"value", nullptr}});
    return {.removes = marks_in(element)};
  }

 private:
  std::set<std::pair<std::uint64_t, hearsay::dot>> dots_;  // with their eras
};

// A key has a mark, and each of its values has another one.
class map_workload final : public workload {
 public:
  using workload::workload;

  change write(const turn& at) override {
    change made;
    put(at, add_mark(made), made);
    if (type == kind::expiring_map) add_lease(at, {{"do", "set"}, {"value", ""}});
    return made;
  }
  change edit(const turn& at) override {
    const json::object_t all = at.object.value();
    if (all.empty()) return {};
    const auto [key, value] = at.draw.any_of(all);
    if (marks_in(key).empty()) return {};
    change made{.removes = marks_in(value)};
    if (at.draw.one_in(2)) {
      made.revives = marks_in(key);
      put(at, key, made);
    } else {
      made.removes.merge(marks_in(key));
      at.apply({{"do", "set"}, {"key", key}, {"value", nullptr}});
    }
    return made;
  }

 private:
  void put(const turn& at, const std::string& key, change& made) {
    const std::string value = add_mark(made, {first_mark(key), "value"});
    at.apply({{"do", "set"}, {"key", key}, {"value", value + padding(at.draw)}});
  }
};

class text_workload final : public workload {
 public:
  text_workload() : workload(kind::text) {}

  change write(const turn& at) override {
    change made;
    const std::string text = at.object.value()["value"];
    const std::size_t gap = std::min(text.find('<', at.draw.below(text.size() + 1)), text.size());
    at.apply({{"do", "replace"}, {"at", gap}, {"count", 0}, {"text", add_mark(made)}});
    return made;
  }
  change edit(const turn& at) override {
    const std::string text = at.object.value()["value"];
    if (text.empty()) return {};
    const std::size_t first = text.rfind('<', at.draw.below(text.size()));
    const std::size_t count = text.find('>', first) + 1 - first;
    at.apply({{"do", "replace"}, {"at", first}, {"count", count}, {"text", ""}});
    return {.removes = marks_in(text.substr(first, count))};
  }
};

}  // namespace

std::unique_ptr<workload> make_workload(std::string_view name) {
  if (name == "counter") return std::make_unique<counter_workload>();
  if (name == "counters") return std::make_unique<counters_workload>();
  if (name == "set") return std::make_unique<set_workload>();
  if (name == "map") return std::make_unique<map_workload>(kind::map);
  if (name == "expiring_map") return std::make_unique<map_workload>(kind::expiring_map);
  if (name == "text") return std::make_unique<text_workload>();
  if (name == "rich_text") return make_rich_text_workload();
  return make_document_workload(name);
}

}  // namespace storm
