// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <optional>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include <hearsay/crdt/lww_field.hpp>
#include <hearsay/crdt/record.hpp>
#include <hearsay/laws/mutate.hpp>
#include <hearsay/laws/types/observed.hpp>
#include <hearsay/laws/types/or_map.hpp>
#include <hearsay/laws/types/product.hpp>

namespace hearsay::laws {
/// @cond

namespace detail {

template <class Fields, class Places = places<Fields>>
inline constexpr bool fields_marked = false;
template <class Fields, std::size_t... I>
inline constexpr bool fields_marked<Fields, std::index_sequence<I...>> =
    (has_marks<hearsay::detail::field_type<I, Fields>> && ...) &&
    !hearsay::detail::has_required<hearsay::record<Fields>>;

template <class Fields, class Places>
struct record_model;

template <class Fields, std::size_t... I>
struct record_model<Fields, std::index_sequence<I...>> {
  template <std::size_t J>
  using field = model<hearsay::detail::field_type<J, Fields>>;
  using fields = hearsay::detail::fields<Fields>;

  using op = std::variant<typename field<I>::op...>;
  using mark = std::variant<typename field<I>::mark...>;

  static op draw(source& c) {
    std::optional<op> drawn;
    fields::at(c.below(sizeof...(I)),
               [&](auto at) { drawn.emplace(std::in_place_index<at>, field<at>::draw(c)); });
    return *drawn;
  }

  static auto expected(std::span<const issued<op>> all, const operation_set& seen) {
    return observed<record_model>(all, seen);
  }
  static auto value(const record_contents<Fields>& x) {
    return std::tuple{field<I>::value(x.template get<I>())...};
  }

  template <std::size_t J>
  static std::vector<typename field<J>::mark> of_field(const std::vector<mark>& marks) {
    std::vector<typename field<J>::mark> found;
    for (const auto& each : marks) {
      if (each.index() == J) found.push_back(std::get<J>(each));
    }
    return found;
  }
  static std::optional<std::vector<mark>> new_marks(const op& x, const std::vector<mark>& there) {
    std::optional<std::vector<mark>> fresh;
    fields::at(x.index(), [&](auto at) {
      const auto found = field<at>::new_marks(std::get<at>(x), of_field<at>(there));
      if (!found) return;
      fresh.emplace();
      for (const auto& each : *found) fresh->push_back(mark(std::in_place_index<at>, each));
    });
    return fresh;
  }
  static bool removes(const op& x, const mark& m) {
    bool found = false;
    fields::at(x.index(), [&](auto at) {
      found = m.index() == at && field<at>::removes(std::get<at>(x), std::get<at>(m));
    });
    return found;
  }
  static auto result(const std::vector<mark>& left) {
    return std::tuple{field<I>::result(of_field<I>(left))...};
  }
};

}  // namespace detail

/// The model of each field gets the marks of that field.
template <class Fields>
requires(detail::fields_marked<Fields>) struct model<hearsay::record<Fields>>
    : detail::record_model<Fields, detail::places<Fields>> {
};

template <class Fields>
struct mutate<hearsay::record<Fields>> {
  static hearsay::record<Fields> apply(hearsay::record<Fields>& x, replica& me, source& c) {
    if constexpr (detail::fields_marked<Fields>) {
      return apply(x, me, c, model<hearsay::record<Fields>>::draw(c));
    } else {
      hearsay::record<Fields> delta;
      hearsay::detail::fields<Fields>::at(c.below(hearsay::detail::fields<Fields>::count), [&](auto at) {
        c.note("field {}: ", static_cast<std::size_t>(at));
        delta = x.template update<at>(me, [&](auto& field) {
          return mutate<hearsay::detail::field_type<at, Fields>>::apply(field, me, c);
        });
      });
      if constexpr (hearsay::detail::has_required<hearsay::record<Fields>>)
        complete(x, me, c, delta, typename Fields::crdt_required());
      return delta;
    }
  }
  template <auto... Members>
  static void complete(hearsay::record<Fields>& x, replica& me, source& c, hearsay::record<Fields>& delta,
                       required<Members...>) {
    const auto fill = [&]<class T>(lww_field<T>& field) {
      if (field.empty()) field.set(me, c.item<T>());
    };
    (delta.merge(x.update(me, Members, fill)), ...);
  }
  template <class Op>
  static hearsay::record<Fields> apply(hearsay::record<Fields>& x, replica& me, source& c, const Op& op) {
    hearsay::record<Fields> delta;
    hearsay::detail::fields<Fields>::at(op.index(), [&](auto at) {
      c.note("field {}: ", static_cast<std::size_t>(at));
      delta = x.template update<at>(me, [&](auto& field) {
        return mutate<hearsay::detail::field_type<at, Fields>>::apply(field, me, c, std::get<at>(op));
      });
    });
    return delta;
  }
};

/// @endcond
}  // namespace hearsay::laws
