// SPDX-License-Identifier: BSL-1.0
#include "json_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <string_view>

#include "border.hpp"

namespace hearsay::c {
namespace {

// The size of the UTF-8 sequence at the beginning, or 0 if there is none (RFC 3629, section 4).
std::size_t sequence_size(std::string_view bytes) {
  const auto within = [&](std::size_t at, unsigned least, unsigned most) {
    return at < bytes.size() && static_cast<unsigned char>(bytes[at]) - least <= most - least;
  };
  if (within(0, 0, 0x7f)) return 1;
  const unsigned first = static_cast<unsigned char>(bytes[0]);
  const unsigned least = first == 0xe0 ? 0xa0 : first == 0xf0 ? 0x90 : 0x80;
  const unsigned most = first == 0xed ? 0x9f : first == 0xf4 ? 0x8f : 0xbf;
  if (!within(0, 0xc2, 0xf4) || !within(1, least, most)) return 0;
  const std::size_t size = first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
  for (std::size_t at = 2; at < size; ++at) {
    if (!within(at, 0x80, 0xbf)) return 0;
  }
  return size;
}

void write_string(std::string& out, std::string_view bytes) {
  out += '"';
  while (!bytes.empty()) {
    const unsigned first = static_cast<unsigned char>(bytes[0]);
    const std::size_t size = first < 0x20 ? 0 : sequence_size(bytes);
    if (first == '"' || first == '\\') out += '\\';
    if (size == 0) out += fmt::format("\\u{:04x}", first < 0x20 ? first : 0xdc00 + first);
    out += bytes.substr(0, size);
    bytes.remove_prefix(size == 0 ? 1 : size);
  }
  out += '"';
}

void write_json(std::string& out, const json& value) {
  if (value.is_string()) return write_string(out, value.get_ref<const std::string&>());
  if (!value.is_structured()) {
    out += value.dump();
    return;
  }
  out += value.is_object() ? '{' : '[';
  for (auto each = value.begin(); each != value.end(); ++each) {
    if (each != value.begin()) out += ',';
    if (value.is_object()) {
      write_string(out, each.key());
      out += ':';
    }
    write_json(out, *each);
  }
  out += value.is_object() ? '}' : ']';
}

// Returns null after a fault.
json parse(const char* text, std::string& fault) {
  try {
    return json::parse(text);
  } catch (const json::parse_error& error) {
    fault = fmt::format("there is a mistake at byte {}", error.byte);
  } catch (const json::out_of_range&) {
    fault = "a number is too large";
  }
  return nullptr;
}

}  // namespace

char* text_of(const json& value) {
  std::string out;
  write_json(out, value);
  return copy_of(out);
}

json parse_object(const char* text, const char* name) {
  std::string fault;
  json parsed = parse(required(text, name), fault);
  if (parsed.is_object()) return parsed;
  if (fault.empty()) fault = fmt::format("they are a JSON {}", parsed.type_name());
  throw std::invalid_argument(fmt::format("the {} have to be a JSON object, but {}", name, fault));
}

json parse_value(const char* text) {
  // Most values are strings without escapes, for which the parser would take a fifth of the write.
  const std::string_view all = required(text, "value");
  const auto is_plain = [](char each) { return each >= ' ' && each <= '~' && each != '"' && each != '\\'; };
  if (all.size() >= 2 && all.front() == '"' && all.back() == '"') {
    if (const auto within = all.substr(1, all.size() - 2); std::ranges::all_of(within, is_plain))
      return within;
  }
  std::string fault;
  json parsed = parse(text, fault);
  if (fault.empty()) return parsed;
  throw std::invalid_argument("the value has to be JSON, but " + fault);
}

}  // namespace hearsay::c
