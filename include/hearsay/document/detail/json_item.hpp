// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <boost/container/string.hpp>
#include <cereal/cereal.hpp>
#include <cereal/types/string.hpp>
#include <cereal/types/vector.hpp>
#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <hearsay/crdt/clock.hpp>
#include <hearsay/crdt/detail/places.hpp>
#include <hearsay/crdt/errors.hpp>

namespace hearsay::detail {

/// Takes 24 bytes and holds 22 in place. A std::string takes 32 and holds 15, which is too few for an id.
using short_string = boost::container::string;
inline std::string_view view_of(const short_string& text) noexcept { return {text.data(), text.size()}; }
inline short_string shortened(std::string_view text) { return {text.data(), text.size()}; }

/// The limits of a document.
inline constexpr std::size_t most_steps = 128, most_path_bytes = 16 * 1024, most_scalar_bytes = 64 * 1024,
                             most_string_bytes = 8 * 1024 * 1024;

/// Whether a value has at most so many levels. Parsing a deeper one needs no stack, but copying it does.
bool nests_within(const nlohmann::json& value, std::size_t levels);

/// Throws decode_error unless `holds`.
void require_canonical_document(bool holds);

/// What one dot of a document says, unless it is a character, a sum or the birth of an element.
class json_item {
 public:
  enum tag : std::uint8_t {
    null,
    no,
    yes,
    integer,  ///< `number` has the bits of a std::int64_t
    large,    ///< `number` is an integer from 2^63 on
    real,     ///< `number` has the bits of a double
    string,   ///< in `text`
    atom,     ///< `text` is the JSON of an array or an object
    marker,   ///< keeps an empty container of the json_kind in `number`
    move,     ///< `text` is the new place of an element, which has had `number` moves
  };

  json_item() = default;
  json_item(tag what, std::uint64_t number, std::string_view text = {}, timestamp written = {});

  tag what() const noexcept { return static_cast<tag>(bytes_[0]); }
  bool is_scalar() const noexcept { return what() < marker; }
  std::uint64_t number() const noexcept {
    std::uint64_t read = 0;
    if (has_number(what())) std::memcpy(&read, bytes_.data() + 1, sizeof read);
    return read;
  }
  std::string_view text() const noexcept { return bytes().substr(has_number(what()) ? 9 : 1); }
  /// The tag, the number and the text. Equal values have equal bytes.
  std::string_view bytes() const noexcept { return view_of(bytes_); }
  /// Zero unless this is a scalar.
  timestamp written() const noexcept { return written_; }

  /// The item for a string that is too long for one. Its characters are a text with the next dots. To
  /// versions before 0.4, the item is an atom that loses against this text.
  static json_item heading(std::uint64_t characters, timestamp written);
  /// The number of characters that a `heading` announces, or else 0.
  std::uint64_t announced() const noexcept;

  using own_equality = void;
  friend bool operator==(const json_item&, const json_item&) = default;

  /// Encodes the item. Its timestamp is the difference from `stamp`, which it then replaces.
  template <class Archive>
  void save_fields(Archive& out, std::uint64_t& stamp) const {
    out(cereal::make_nvp("tag", static_cast<std::uint8_t>(what())));
    if (what() == integer) {
      out(cereal::make_nvp("number", static_cast<std::int64_t>(number())));
    } else if (has_number(what())) {
      out(cereal::make_nvp("number", number()));
    }
    if (what() == string || what() == atom) out(cereal::make_nvp("text", std::string(text())));
    if (what() == move) out(cereal::make_nvp("place", digits_of(text())));
    if (!is_scalar()) return;
    out(cereal::make_nvp("later", static_cast<std::int64_t>(written_.value - stamp)));
    stamp = written_.value;
  }
  template <class Archive>
  static json_item load_fields(Archive& in, std::uint64_t& stamp) {
    std::uint8_t what = 0;
    std::uint64_t number = 0;
    std::string text;
    in(cereal::make_nvp("tag", what));
    require_canonical_document(what <= move);
    if (std::int64_t whole = 0; what == integer) {
      in(cereal::make_nvp("number", whole));
      number = static_cast<std::uint64_t>(whole);
    } else if (has_number(static_cast<tag>(what))) {
      in(CEREAL_NVP(number));
    }
    if (what == string || what == atom) in(CEREAL_NVP(text));
    if (what == move) text = load_place(in);
    std::int64_t later = 0;
    if (what < marker) in(CEREAL_NVP(later));
    stamp += static_cast<std::uint64_t>(later);
    json_item made(static_cast<tag>(what), number, text, {what < marker ? stamp : 0});
    require_canonical_document(made.is_valid());
    return made;
  }
  template <class Archive>
  static std::string load_place(Archive& in) {
    std::vector<std::uint64_t> place;
    in(CEREAL_NVP(place));
    require_canonical_document(is_place(place));
    return place_with(place);
  }

  /// Whether a mutator could have written this.
  bool is_valid() const;

 private:
  static constexpr bool has_number(tag what) noexcept {
    return (what >= integer && what <= real) || what >= marker;
  }

  timestamp written_{};
  short_string bytes_;
};

}  // namespace hearsay::detail
