// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <concepts>
#include <optional>
#include <type_traits>
#include <utility>

namespace hearsay::detail {

/// An optional group of options. Setting one of them through `->` creates the group. With a std::optional,
/// that would write to an empty one, which is undefined behavior and usually has no effect.
template <class T>
class engaging_optional : public std::optional<T> {
  using base = std::optional<T>;

 public:
  using base::base;
  engaging_optional() = default;
  engaging_optional(base other) : base(std::move(other)) {}

  template <class U = T>
  requires(!std::same_as<std::remove_cvref_t<U>, engaging_optional> &&
           std::is_assignable_v<base&, U>) engaging_optional&
  operator=(U&& other) {
    base::operator=(std::forward<U>(other));
    return *this;
  }

  T* operator->() { return this->has_value() ? &this->value() : &this->emplace(); }
  const T* operator->() const { return &this->value(); }
};

}  // namespace hearsay::detail
