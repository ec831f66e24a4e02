// SPDX-License-Identifier: BSL-1.0
//
// The data types that are new in this release.
//
// states write: prints the name of each type, the bytes of a sample state in hex, and its value as text.
// states read:  reads such lines. Fails unless each state decodes to that text and encodes to those bytes.
#include <fmt/format.h>

#include <iostream>
#include <map>
#include <memory>
#include <sstream>
#include <string>
#include <type_traits>

#include <hearsay/crdt.hpp>
#include <hearsay/wire.hpp>
using namespace hearsay;
std::string hex(const bytes& b) {
  std::string s;
  for (auto c : b) s += fmt::format("{:02x}", static_cast<unsigned>(c));
  return s;
}
bytes unhex(const std::string& s) {
  bytes b;
  for (std::size_t i = 0; i + 1 < s.size(); i += 2)
    b.push_back(static_cast<std::byte>(std::stoi(s.substr(i, 2), nullptr, 16)));
  return b;
}
struct line {
  std::string data, text;
};
std::map<std::string, line> lines;
bool writing = false, failed = false;
struct article {
  text body;
  hearsay::marks marks;
};
struct todo {
  text title;
  lww_field<bool> done;
  or_counter votes;
  or_set<std::string> tags;
};
constexpr deadline noon = deadline::from_milliseconds(1'700'049'600'000);

/// The value as text, with the deadlines and the places of marks.
template <class T>
std::string shown(const T& x) {
  std::string all = fmt::format("{}", x);
  if (next_deadline(x) != deadline()) all += fmt::format(" until {}", next_deadline(x).milliseconds());
  if constexpr (std::is_same_v<T, product<article>>) {
    for (const marked_span& each : x->marks.spans(x->body))
      all += fmt::format(" {}+{}:{}={}{}", each.position, each.count, each.name, each.value,
                         each.grows ? "..." : "");
  }
  return all;
}

template <class T, class F>
void type(const std::string& name, F write) {
  if (writing) {
    auto ms = std::make_shared<std::uint64_t>(1'700'000'000'000);
    const auto make = [&](std::uint64_t id) { return replica({id}, hearsay::clock([ms] { return *ms; })); };
    replica a = make(1), b = make(0x0123456789abcdef);
    T x;
    write(x, a, b);
    std::cout << name << '\t' << hex(wire::encode(x)) << '\t' << shown(x) << '\n';
    return;
  }
  const auto found = lines.find(name);
  if (found == lines.end()) {
    std::cout << "no state of " << name << " was given\n";
    failed = true;
    return;
  }
  try {
    const T x = wire::decode<T>(unhex(found->second.data));
    const std::string text = shown(x);
    const auto now = hex(wire::encode(x));
    if (text != found->second.text) {
      std::cout << "a released state of " << name << " is misread: " << found->second.text << " became "
                << text << '\n';
    } else if (now != found->second.data) {
      std::cout << "a released state of " << name << " is encoded differently: " << found->second.data
                << " became " << now << '\n';
    } else {
      return;
    }
    failed = true;
  } catch (const std::exception& e) {
    std::cout << "a released state of " << name << " is refused: " << e.what() << '\n';
    failed = true;
  }
}
int main(int, char** argv) {
  writing = std::string(argv[1]) == "write";
  if (!writing)
    for (std::string l; std::getline(std::cin, l);) {
      std::istringstream s(l);
      std::string n;
      line v;
      std::getline(s, n, '\t');
      std::getline(s, v.data, '\t');
      std::getline(s, v.text);
      lines[n] = v;
    }
  type<or_counter>("or_counter", [](auto& x, auto& a, auto& b) {
    x.increment(a, 9), x.reset(b), x.increment(a, 300), x.decrement(b, 7);
  });
  type<or_counter>("or_counter with a deadline", [](auto& x, auto& a, auto&) { x.increment(a, 3, noon); });
  type<counter_map<std::string>>("counter_map<string>", [](auto& x, auto& a, auto& b) {
    x.increment(a, "fig", 300), x.decrement(b, "fig", 7), x.increment(a, "pear"), x.erase(b, "pear");
  });
  type<counter_map<std::string>>("counter_map<string> with a deadline", [](auto& x, auto& a, auto& b) {
    x.increment(a, "fig", 2, noon), x.increment(b, "fig"), x.increment(b, "plum");
  });
  type<lww_field<std::string>>("lww_field<string>", [](auto& x, auto& a, auto& b) {
    auto e = x;
    x.set(a, "red"), x.merge(e.set(b, "blue"));
  });
  type<lww_field<std::string>>("lww_field<string> with a deadline",
                               [](auto& x, auto& a, auto&) { x.set(a, "red", noon); });
  type<or_map<std::string, record<todo>>>("or_map<string,record<todo>>", [](auto& x, auto& a, auto& b) {
    x.update(a, "milk", [&](auto& milk) {
      milk.update(a, &todo::title, [&](auto& title) { title.insert(a, 0, "Buy milk"); });
      milk.update(b, &todo::done, [&](auto& done) { done.set(b, true, noon); });
      milk.update(b, &todo::votes, [&](auto& votes) { votes.increment(b, 300); });
    });
    x.update(b, "tea", [&](auto& tea) { tea.update(b, &todo::tags, [&](auto& all) { all.add(b, "hot"); }); });
  });
  type<product<article>>("product<text,marks>", [](auto& x, auto& a, auto& b) {
    x.update(&article::body, [&](auto& body) { body.insert(a, 0, "The quick fox"); });
    x.update(&article::marks, [&](auto& all) {
      all.add(a, x->body, {.position = 4, .count = 9, .name = "bold", .grows = true});
      all.add(b, x->body, {.position = 0, .count = 3, .name = "link", .value = "#top"});
      all.remove(b, x->body, 6, 2, "bold");
    });
    x.update(&article::body, [&](auto& body) { body.erase(b, 2, 1), body.insert(b, 12, "es"); });
  });
  return failed ? 1 : 0;
}
