// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include <hearsay/crdt/named_fields.hpp>
#include <hearsay/wire/codec.hpp>

namespace hearsay {
namespace detail {

/// A value is within a string of bytes, whose size the wire limits have bounded. Only its depth is left.
inline constexpr wire::limits field_limits = [] {
  wire::limits most = wire::limits::none();
  most.depth = wire::limits().depth;
  return most;
}();

/// The value in some bytes. Nothing if this program cannot read it, as with an enum whose range has grown.
template <class T>
std::optional<T> field_value(const bytes& encoded) {
  try {
    return wire::decode<T>(encoded, field_limits);
  } catch (const decode_error&) {
    return std::nullopt;
  }
}

/// How `named_fields` keep a type. `kind` is the place of its map in `named_maps`. `read` returns the
/// contents of the type, and `writer` has its mutators.
template <class T>
struct field_form {
  static_assert(
      sizeof(T) == 0,
      "hearsay: a named field is an lww_field, an or_set, an or_counter or a text. Use lww_field<T> for "
      "a plain value. A list or a map needs an object of its own");
};

template <class T>
requires(std::same_as<T, or_counter> || std::same_as<T, text>) struct field_form<T> {
  static constexpr std::size_t kind = std::same_as<T, or_counter> ? 2 : 3;
  using stored_type = T;
  using writer = T&;
  static std::string value_name() { return {}; }
  static const typename T::contents& read(const typename T::contents& stored) { return stored; }
};

template <class T>
struct field_form<lww_field<T>> {
  static constexpr std::size_t kind = 0;
  using stored_type = lww_field<bytes>;
  static std::string value_name() { return exact_name<T>(); }

  static lww_field_contents<T> read(const lww_field_contents<bytes>& stored) {
    lww_field<T> copy;
    if (auto value = stored.empty() ? std::nullopt : field_value<T>(*stored.get()))
      causal_access::store(copy).insert(dot{{1}, 1}, {std::move(*value), {}, stored.until()});
    return copy;
  }

  class writer {
   public:
    explicit writer(stored_type& stored) : stored_(stored) {}
    void set(replica& by, const T& value, deadline until = {}) {
      stored_.set(by, wire::encode(value, field_limits), until);
    }
    void clear(replica& by) { stored_.clear(by); }
    optional_copy<T> get() const { return read(stored_).get(); }
    deadline until() const { return stored_.until(); }
    bool empty() const { return !get(); }

   private:
    stored_type& stored_;
  };
};

template <class T>
struct field_form<or_set<T>> {
  static constexpr std::size_t kind = 1;
  using stored_type = or_set<bytes>;
  static std::string value_name() { return exact_name<T>(); }

  static or_set_contents<T> read(const or_set_contents<bytes>& stored) {
    or_set<T> copy;
    replica reader(replica_id{1});
    for (const bytes& each : stored) {
      if (auto element = field_value<T>(each)) copy.add(reader, std::move(*element));
    }
    return copy;
  }

  class writer {
   public:
    explicit writer(stored_type& stored) : stored_(stored) {}
    void add(replica& by, const T& element) { stored_.add(by, wire::encode(element, field_limits)); }
    void remove(replica& by, const T& element) { stored_.remove(by, wire::encode(element)); }
    void clear(replica& by) { stored_.clear(by); }
    bool contains(const T& element) const { return stored_.contains(wire::encode(element)); }
    std::size_t size() const { return stored_.size(); }
    bool empty() const { return stored_.empty(); }

   private:
    stored_type& stored_;
  };
};

}  // namespace detail

/// A field that a later version of a program adds to a `record` or a `product` with `named_fields`. Declare
/// it as a constant, and use it in place of a pointer to a member:
///
///     constexpr hearsay::field<hearsay::lww_field<int>> priority{"priority"};
///
///     task.update(me, priority, [&](auto& field) { field.set(me, 2); });
///     if (const auto value = task.get(priority).get()) std::cout << *value;
///
/// `T` is an `lww_field`, an `or_set`, an `or_counter` or a `text`. The field is stored under its name and
/// that of its type, and is empty until somebody writes it. So fields can be added and dropped in any order.
/// If the type of a field changes, it is another field, and no value is misread.
///
/// The values of an `lww_field` and an `or_set` are kept as bytes. So `get` returns a decoded copy of them,
/// which takes O(n) for a set. The function of `update` takes `auto&`, and receives an object with the
/// mutators of `T`, which return nothing.
template <class T>
class field : detail::field_form<T> {
  using form = detail::field_form<T>;

 public:
  /// A field with this name, which has to outlive it.
  constexpr explicit field(std::string_view name) : name_(name) {}

  /// The name.
  constexpr std::string_view name() const noexcept { return name_; }

 private:
  friend class named_fields;
  friend class named_fields_contents;

  std::string key() const {
    static const auto& type = *new std::string(':' + detail::shorten_name(form::value_name()));
    return std::string(name_) + type;
  }
  static void change(typename form::stored_type& stored, auto& change) {
    typename form::writer writer(stored);
    static_assert(std::is_invocable_v<decltype(change), typename form::writer&>,
                  "hearsay: `update` calls this function with the named field: [&](auto& field) { ... }");
    static_assert(std::is_class_v<typename form::writer> || !std::is_invocable_v<decltype(change), T>,
                  "hearsay: this function would change a copy, which has no effect. It has to take `auto&`");
    change(writer);
  }

  std::string_view name_;
};

}  // namespace hearsay
