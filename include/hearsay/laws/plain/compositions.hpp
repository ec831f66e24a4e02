// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <tuple>
#include <utility>

#include <hearsay/crdt/lexicographic.hpp>
#include <hearsay/crdt/named_fields.hpp>
#include <hearsay/crdt/product.hpp>
#include <hearsay/crdt/record.hpp>
#include <hearsay/laws/plain.hpp>
#include <hearsay/laws/plain/collections.hpp>
#include <hearsay/laws/plain/nested.hpp>
#include <hearsay/laws/plain/values.hpp>
#include <hearsay/wire/field.hpp>

// The plain models of the types with fields.
namespace hearsay::laws {

/// @cond
namespace detail {

template <class T, class Fields,
          class Places = std::make_index_sequence<hearsay::detail::field_count<Fields>()>>
struct plain_fields {};

template <class T, class Fields, std::size_t... I>
requires(has_plain<hearsay::detail::field_type<I, Fields>>&&...) struct plain_fields<
    T, Fields, std::index_sequence<I...>> {
  template <std::size_t J>
  using field_type = hearsay::detail::field_type<J, Fields>;
  using type = std::tuple<plain_type<field_type<I>>...>;

  static T apply(T& x, type& all, replica& me, source& c) {
    std::function<void()> meddle;
    if constexpr (hearsay::detail::causal_type<T>)
      meddle = [&] { x.template update<0>([](field_type<0>&) { return field_type<0>(); }); };
    T delta;
    const auto change = [&](auto i) {
      c.note("field {}: ", static_cast<std::size_t>(i));
      delta.merge(x.template update<i>(me, change_nested<field_type<i>>(std::get<i>(all), me, c, meddle)));
    };
    hearsay::detail::fields<Fields>::at(c.below(sizeof...(I)), change);
    if constexpr (hearsay::detail::has_required<T>)
      (delta.merge(complete<I>(x, std::get<I>(all), me, c)), ...);
    return delta;
  }
  static type value(const auto& x) { return type(plain<field_type<I>>::value(x.template get<I>())...); }

 private:
  // Sets a field that may be required.
  template <std::size_t J>
  static T complete([[maybe_unused]] T& x, [[maybe_unused]] auto& held, [[maybe_unused]] replica& me,
                    [[maybe_unused]] source& c) {
    if constexpr (hearsay::detail::is_a<field_type<J>, lww_field>) {
      if (!held.empty()) return {};
      held.push_back(c.item<typename field_type<J>::value_type>());
      return x.template update<J>([&](field_type<J>& each) { each.set(me, held[0]); });
    }
    return {};
  }
};

}  // namespace detail

template <class Fields>
struct plain<hearsay::record<Fields>> : detail::plain_fields<hearsay::record<Fields>, Fields> {};
template <class Fields>
struct plain<product<Fields>> : detail::plain_fields<product<Fields>, Fields> {};

template <std::same_as<named_fields> T>
struct plain<T> {
  using type = std::tuple<std::vector<int>, plain_type<or_set<int>>, std::int64_t, std::string>;
  static T apply(T& x, type& all, replica& me, source& c) {
    const std::size_t kind = c.below(std::size_t{4});
    c.note("named field {}: ", kind);
    if (kind == 2)
      return x.update(me, field<or_counter>("a"),
                      [&](auto& sum) { plain<or_counter>::apply(sum, std::get<2>(all), me, c); });
    if (kind == 3)
      return x.update(me, field<text>("a"),
                      [&](auto& body) { plain<text>::apply(body, std::get<3>(all), me, c); });
    const bool removes = c.flip();
    const int next = c.item<int>();
    detail::note_call(c, removes ? "remove" : "write", next);
    if (kind == 0) {
      std::get<0>(all).assign(removes ? 0U : 1U, next);
      return x.update(me, field<lww_field<int>>("a"),
                      [&](auto& one) { removes ? one.clear(me) : one.set(me, next); });
    }
    removes ? void(std::get<1>(all).erase(next)) : void(std::get<1>(all).insert(next));
    return x.update(me, field<or_set<int>>("a"),
                    [&](auto& set) { removes ? set.remove(me, next) : set.add(me, next); });
  }
  static type value(const typename T::contents& x) {
    const auto read = [&]<class Field>(const field<Field>& which) {
      return plain<Field>::value(x.get(which));
    };
    return {read(field<lww_field<int>>("a")), read(field<or_set<int>>("a")), read(field<or_counter>("a")),
            read(field<text>("a"))};
  }
};

template <has_plain A, has_plain B>
struct plain<lexicographic<A, B>> {
  using type = std::pair<plain_type<A>, plain_type<B>>;
  static lexicographic<A, B> apply(lexicographic<A, B>& x, type& both, replica& me, source& c) {
    if (detail::pick<5, 1>(c) == 0) {
      c.note("update: ");
      return x.update(
          detail::change_nested<B>(both.second, me, c, [&] { x.advance([](A&) { return A(); }); }));
    }
    c.note("advance: ");
    const A before = x.first();
    auto delta =
        x.advance(detail::change_nested<A>(both.first, me, c, [&] { x.update([](B&) { return B(); }); }));
    if (x.first() != before) both.second = {};
    return delta;
  }
  static type value(const lexicographic<A, B>& x) {
    return {plain<A>::value(x.first()), plain<B>::value(x.second())};
  }
};
/// @endcond

}  // namespace hearsay::laws
