// SPDX-License-Identifier: BSL-1.0
#include "values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cmath>
#include <cstring>
#include <limits>
#include <stdexcept>

#include "defaults.hpp"

namespace hearsay {
namespace detail {
namespace {

using nlohmann::json;

// The subtypes of the binary values are this number plus their json_kind.
constexpr std::uint64_t subtypes = 0x6865'6172'7361'7900;

json wrapped(json_kind kind, std::string_view content) {
  return json::binary({content.begin(), content.end()}, subtypes + static_cast<std::uint64_t>(kind));
}

std::string_view content_of(const json& binary) {
  return {reinterpret_cast<const char*>(binary.get_binary().data()), binary.get_binary().size()};
}

bool is_atom(std::string_view text) {
  const json read = json::parse(text, nullptr, false);
  return read.is_structured() && nests_within(read, most_steps);
}

void require_string(std::string_view text, std::string_view what, std::size_t most = most_scalar_bytes) {
  if (text.size() > most)
    throw std::length_error(
        fmt::format("document: {} has {} bytes, but can have only {}", what, text.size(), most));
  if (!count_characters(text))
    throw std::invalid_argument(fmt::format("document: {} is not valid UTF-8", what));
}

void require_plain(const json& value, std::size_t depth) {
  if (depth > most_steps)
    throw std::length_error(fmt::format("document: an atom can have only {} levels", most_steps));
  if (value.is_binary()) throw std::invalid_argument("document: an atom can contain only plain JSON");
  if (!value.is_structured()) return void(item_for(value, {}));
  for (auto each = value.begin(); each != value.end(); ++each) {
    if (value.is_object()) require_string(each.key(), "a key");
    require_plain(*each, depth + 1);
  }
}

std::string long_string(const path_store::node& of, const json_item& heading) {
  std::string all;
  of.items.for_each([&](dot which, const json_item& each) {
    if (&each != &heading || !of.more) return;
    of.more->text.for_each_piece(
        which.by, {which.counter + 1, which.counter + heading.announced()},
        [&](const text_piece& piece, interval part) { return all += piece.characters(part), true; });
  });
  return all;
}

json counter_of(const path_store::node& of, bool typed) {
  const dot_sums::total sum = of.more ? of.more->sums.sum() : 0;
  const auto narrow = static_cast<std::int64_t>(sum);
  if (narrow != sum) return static_cast<double>(sum);  // an exception would hide the whole document
  return typed ? as_counter(narrow) : json(narrow);
}

}  // namespace

bool nests_within(const json& value, std::size_t levels) {
  if (!value.is_structured() || value.empty()) return true;
  return levels != 0 && std::all_of(value.begin(), value.end(),
                                    [&](const json& each) { return nests_within(each, levels - 1); });
}

void require_canonical_document(bool holds) {
  if (!holds) throw decode_error("document: not canonical");
}

json_item::json_item(tag what, std::uint64_t number, std::string_view text, timestamp written)
    : written_(written) {
  std::array<char, 9> head{static_cast<char>(what)};
  std::memcpy(&head[1], &number, sizeof number);
  const std::size_t size = has_number(what) ? head.size() : 1;
  bytes_.resize(size + text.size(), boost::container::default_init);
  std::ranges::copy(text, std::copy_n(head.data(), size, bytes_.data()));
}

// No other atom begins with a space.
json_item json_item::heading(std::uint64_t characters, timestamp written) {
  return {atom, 0, fmt::format(" [{}]", characters), written};
}

std::uint64_t json_item::announced() const noexcept {
  std::uint32_t characters = 0;
  if (what() == atom && text().starts_with(" ["))
    std::from_chars(text().data() + 2, text().data() + text().size(), characters);
  return characters;
}

bool json_item::is_valid() const {
  switch (what()) {
    case large:
      return number() >> 63 != 0;
    case real:
      return std::isfinite(std::bit_cast<double>(number()));
    case string:
      return text().size() <= most_scalar_bytes && count_characters(text());
    case atom:
      return text().size() <= most_scalar_bytes && is_atom(text());
    case marker:
      return number() > std::uint64_t(json_kind::scalar) && number() <= std::uint64_t(json_kind::map);
    default:
      return true;
  }
}

json_kind kind_for(const json& value) {
  if (value.is_object()) return json_kind::map;
  if (value.is_array()) return json_kind::list;
  if (!value.is_binary()) return json_kind::scalar;
  const std::uint64_t number = value.get_binary().subtype() - subtypes;
  const auto kind =
      number <= std::uint64_t(json_kind::text) ? static_cast<json_kind>(number) : json_kind::absent;
  if (kind == json_kind::absent ||
      (kind == json_kind::counter && content_of(value).size() != sizeof(std::int64_t)))
    throw std::invalid_argument("document: JSON has no binary values; encode the bytes as a string");
  return kind;
}

bool is_wrapped(const json& value, json_kind kind) {
  return value.is_binary() && value.get_binary().subtype() == subtypes + static_cast<std::uint64_t>(kind) &&
         (kind != json_kind::counter || content_of(value).size() == sizeof(std::int64_t));
}

std::string_view characters_in(const json& text) { return content_of(text); }

std::int64_t amount_in(const json& counter) {
  std::int64_t amount = 0;
  std::memcpy(&amount, content_of(counter).data(), sizeof amount);
  return amount;
}

bool is_long_string(const json& value) {
  if (!value.is_string() || value.get_ref<const std::string&>().size() <= most_scalar_bytes) return false;
  require_string(value.get_ref<const std::string&>(), "a string", most_string_bytes);
  return true;
}

json unwrapped(const json& binary) {
  if (is_wrapped(binary, json_kind::counter)) return amount_in(binary);
  return is_wrapped(binary, json_kind::scalar) ? json::parse(content_of(binary), nullptr, false)
                                               : json(content_of(binary));
}

json_item item_for(const json& scalar, timestamp written) {
  switch (scalar.type()) {
    case json::value_t::null:
      return {json_item::null, 0, {}, written};
    case json::value_t::boolean:
      return {scalar.get<bool>() ? json_item::yes : json_item::no, 0, {}, written};
    case json::value_t::number_integer:
      return {json_item::integer, scalar.get<std::uint64_t>(), {}, written};
    case json::value_t::number_unsigned: {
      const auto number = scalar.get<std::uint64_t>();
      return {number >> 63 != 0 ? json_item::large : json_item::integer, number, {}, written};
    }
    case json::value_t::number_float: {
      const auto number = scalar.get<double>();
      if (!std::isfinite(number))
        throw std::invalid_argument(fmt::format("document: JSON has no number {}", number));
      return {json_item::real, std::bit_cast<std::uint64_t>(number), {}, written};
    }
    case json::value_t::string:
      require_string(scalar.get_ref<const std::string&>(), "a string");
      return {json_item::string, 0, scalar.get_ref<const std::string&>(), written};
    case json::value_t::binary:
      require_string(content_of(scalar), "an atom");
      if (is_atom(content_of(scalar))) return {json_item::atom, 0, content_of(scalar), written};
      [[fallthrough]];
    default:
      throw std::invalid_argument(fmt::format("document: a {} value is not JSON", scalar.type_name()));
  }
}

json json_of(const path_store& store, slot_number x, const json_item& scalar, bool typed) {
  if (scalar.announced() != 0) return long_string(store[x], scalar);
  switch (scalar.what()) {
    case json_item::no:
    case json_item::yes:
      return scalar.what() == json_item::yes;
    case json_item::integer:
      return static_cast<std::int64_t>(scalar.number());
    case json_item::large:
      return scalar.number();
    case json_item::real:
      return std::bit_cast<double>(scalar.number());
    case json_item::string:
      return scalar.text();
    case json_item::atom:
      return typed ? wrapped(json_kind::scalar, scalar.text()) : json::parse(scalar.text());
    default:
      return nullptr;
  }
}

json json_of(const path_store& store, slot_number x, json_kind kind, bool typed) {
  if (x == no_slot) return json::object();
  const path_store::node& here = store[x];
  if (kind == json_kind::counter) return counter_of(here, typed);
  if (kind == json_kind::text) {
    std::string characters = shown_text(store, x).str();
    return typed ? as_text(characters) : json(std::move(characters));
  }
  if (kind == json_kind::list) {
    json::array_t all;
    all.reserve(here.elements);
    for (auto each = here.front; all.size() < here.elements; each = store.next_element(each))
      all.push_back(json_of(store, each, typed));
    return all;
  }
  if (kind == json_kind::map) {
    json::object_t all;
    for (auto each = here.first; each != no_slot; each = store[each].next) {
      if (store[each].shown && !store[each].is_element)
        all.emplace(view_of(store[each].name), json_of(store, each, typed));
    }
    return all;
  }
  const json_item* const found = store.scalar(x);
  return found != nullptr ? json_of(store, x, *found, typed) : json();
}

json_kind shown_kind(const path_store& store, slot_number x) noexcept {
  const json_kind kind = store.kind_of(x);
  if (kind != json_kind::absent) return kind;
  return x == store.root() ? json_kind::map : json_kind::scalar;
}

}  // namespace detail

std::string_view to_string(json_kind which) noexcept {
  static constexpr std::array<std::string_view, 6> names{"absent", "scalar", "counter",
                                                         "text",   "list",   "map"};
  const auto index = static_cast<std::size_t>(which);
  return index < names.size() ? names[index] : "unknown";
}

nlohmann::json as_text(std::string_view characters) { return detail::wrapped(json_kind::text, characters); }

nlohmann::json as_counter(std::int64_t start) {
  return detail::wrapped(json_kind::counter, {reinterpret_cast<const char*>(&start), sizeof start});
}

nlohmann::json as_atom(const nlohmann::json& value) {
  detail::require_plain(value, 0);
  return value.is_structured() ? detail::wrapped(json_kind::scalar, value.dump()) : value;
}

}  // namespace hearsay
