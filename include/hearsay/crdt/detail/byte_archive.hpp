// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cereal/cereal.hpp>
#include <cereal/types/array.hpp>
#include <cereal/types/common.hpp>
#include <cereal/types/map.hpp>
#include <cereal/types/optional.hpp>
#include <cereal/types/set.hpp>
#include <cereal/types/string.hpp>
#include <cereal/types/tuple.hpp>
#include <cereal/types/utility.hpp>
#include <cereal/types/variant.hpp>
#include <cereal/types/vector.hpp>

#include <cstddef>
#include <cstdint>
#include <type_traits>

#include <hearsay/crdt/detail/char_order.hpp>
#include <hearsay/crdt/detail/plain_values.hpp>

namespace hearsay::detail {

/// A plain value for which neither the program nor cereal has a function.
template <class T, class Archive>
concept saved_plainly = plain_value<T> && !cereal::traits::is_output_serializable<T, Archive>::value;

/// The base of cereal archives that look at the bytes of values, as they lie in memory, and write nothing.
/// `Self` gets numbers and strings by `take(data, size)`, and the sizes of containers by `take_size(size)`.
/// It gets numbers by `take_number(number)` and strings by `take_string(size)` if it has these functions.
///
/// It finds the functions that save a type as cereal::OutputArchive does. That class also keeps account of
/// pointers, and to make and destroy one takes several times as long as to save a small value. (The base
/// cereal::access is there so that the functions of cereal for standard types are found.)
template <class Self>
class byte_archive : cereal::access {
  using access = cereal::access;

 public:
  using is_saving = std::true_type;
  using is_loading = std::false_type;

  template <class... Ts>
  Self& operator()(const Ts&... values) {
    (save_one(values), ...);
    return static_cast<Self&>(*this);
  }
  template <class T>
  Self& operator<<(const T& value) {
    return static_cast<Self&>(*this)(value);
  }
  template <class T>
  Self& operator&(const T& value) {
    return static_cast<Self&>(*this)(value);
  }

  /// The class version of the next value. It is the same for all values of a type, so most archives ignore
  /// it.
  void take_version(std::uint32_t) noexcept {}

 private:
  // False where cereal::specialize says that `T` is saved in another way.
  template <class T, cereal::specialization way>
  static constexpr bool allows = !cereal::traits::is_specialized<T, Self>::value ||
                                 !std::is_base_of_v<std::false_type, cereal::specialize<Self, T, way>>;

  template <class T, class... Version>
  void save_one(const T& value, Version... version) {
    using enum cereal::specialization;
    auto& to = static_cast<Self&>(*this);
    auto& open = const_cast<T&>(value);  // for `serialize`, which is never const but changes nothing here
    if constexpr (std::is_arithmetic_v<T> && sizeof value <= 8) {  // others have padding
      if constexpr (requires { to.take_number(value); }) {
        to.take_number(value);
      } else {
        to.take(&value, sizeof value);
      }
    } else if constexpr (std::same_as<T, std::string> && requires { to.take_string(value.size()); }) {
      to.take_string(value.size());
    } else if constexpr (rotated<T>) {
      to(cereal::make_size_tag(static_cast<cereal::size_type>(value.size())));
      signed_walk walk(value);
      for (std::size_t left = value.size(); left != 0; --left) to(walk.next());
    } else if constexpr (narrow_duration<T>) {
      const std::int64_t count = value.count();
      to(cereal::make_nvp(standard_form<T>::label, count));
    } else if constexpr (allows<T, member_serialize> &&
                         requires { access::member_serialize(to, open, version...); }) {
      access::member_serialize(to, open, version...);
    } else if constexpr (allows<T, member_load_save> &&
                         requires { access::member_save(to, value, version...); }) {
      access::member_save(to, value, version...);
    } else if constexpr (allows<T, member_load_save_minimal> &&
                         requires { access::member_save_minimal(to, value, version...); }) {
      to(access::member_save_minimal(to, value, version...));
    } else if constexpr (allows<T, non_member_serialize> &&
                         requires { CEREAL_SERIALIZE_FUNCTION_NAME(to, open, version...); }) {
      CEREAL_SERIALIZE_FUNCTION_NAME(to, open, version...);
    } else if constexpr (allows<T, non_member_load_save> &&
                         requires { CEREAL_SAVE_FUNCTION_NAME(to, value, version...); }) {
      CEREAL_SAVE_FUNCTION_NAME(to, value, version...);
    } else if constexpr (allows<T, non_member_load_save_minimal> &&
                         requires { CEREAL_SAVE_MINIMAL_FUNCTION_NAME(to, value, version...); }) {
      to(CEREAL_SAVE_MINIMAL_FUNCTION_NAME(to, value, version...));
    } else if constexpr (saved_plainly<T, Self>) {
      save_plain(to, value);
    } else if constexpr (sizeof...(version) == 0 && !std::is_empty_v<T>) {
      const std::uint32_t class_version{cereal::detail::Version<T>::version};
      to.take_version(class_version);
      save_one(value, class_version);
    } else {
      static_assert(
          std::is_empty_v<T>,
          "hearsay: cereal cannot save this type, as it has to for elements, keys and values. Make it "
          "a plain struct, give it a member `serialize`, or include what cereal has for it.");
    }
  }
};

template <class Self, class T>
void CEREAL_SAVE_FUNCTION_NAME(byte_archive<Self>& to, const cereal::BinaryData<T>& data) {
  using number =
      std::remove_cv_t<std::remove_all_extents_t<std::remove_pointer_t<std::remove_reference_t<T>>>>;
  auto& self = static_cast<Self&>(to);
  if constexpr (requires(number any) { self.take_number(any); }) {
    const auto* const all = static_cast<const number*>(data.data);
    for (std::size_t i = 0; i < data.size / sizeof(number); ++i) self.take_number(all[i]);
  } else {
    self.take(data.data, static_cast<std::size_t>(data.size));
  }
}
template <class Self, class T>
void CEREAL_SAVE_FUNCTION_NAME(byte_archive<Self>& to, const cereal::NameValuePair<T>& named) {
  to(named.value);
}
template <class Self, class T>
void CEREAL_SAVE_FUNCTION_NAME(byte_archive<Self>& to, const cereal::base_class<T>& base) {
  to(*base.base_ptr);
}
template <class Self, class T>
void CEREAL_SAVE_FUNCTION_NAME(byte_archive<Self>& to, const cereal::SizeTag<T>& tag) {
  static_cast<Self&>(to).take_size(static_cast<std::size_t>(tag.size));
}

}  // namespace hearsay::detail
