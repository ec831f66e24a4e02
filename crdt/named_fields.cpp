// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <set>
#include <string>
#include <string_view>

#include <hearsay/crdt/named_fields.hpp>

namespace hearsay {
namespace {

std::string hexadecimal(const bytes& value) {
  std::string digits = "0x";
  for (const std::byte each : value) digits += fmt::format("{:02x}", std::to_integer<unsigned>(each));
  return digits;
}

std::string field_text(const auto& field) { return fmt::format("{}", field); }
std::string field_text(const lww_field_contents<bytes>& field) { return hexadecimal(*field.get()); }
std::string field_text(const or_set_contents<bytes>& field) {
  std::set<std::string> elements;
  for (const bytes& each : field) elements.insert(hexadecimal(each));
  return fmt::format("{{{}}}", fmt::join(elements, ", "));
}

}  // namespace

bool named_fields_contents::empty() const noexcept { return !store_.live(); }

std::string named_fields_contents::printed() const {
  std::multimap<std::string_view, std::string> all;
  detail::fields<detail::named_maps>::for_each([&](auto kind) {
    if (const auto* const fields = store_.get<kind>()) {
      for (const auto& [key, value] : *fields) all.emplace(key, field_text(value));
    }
  });
  std::string joined;
  for (const auto& [key, value] : all) {
    const std::string_view shown = key.ends_with(':') ? key.substr(0, key.size() - 1) : key;
    joined += fmt::format("{}{}: {}", joined.empty() ? "" : ", ", shown, value);
  }
  return fmt::format("{{{}}}", joined);
}

}  // namespace hearsay
