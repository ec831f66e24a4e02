// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include <hearsay/crdt/causal.hpp>
#include <hearsay/crdt/concepts.hpp>
#include <hearsay/crdt/detail/collection.hpp>
#include <hearsay/crdt/detail/continuing.hpp>
#include <hearsay/crdt/detail/merge_and_tell.hpp>
#include <hearsay/crdt/detail/restamping.hpp>
#include <hearsay/crdt/detail/slice.hpp>
#include <hearsay/crdt/repair.hpp>
#include <hearsay/crdt/strips.hpp>
#include <hearsay/gossip/detail/object/state_hash.hpp>
#include <hearsay/wire/codec.hpp>

namespace hearsay::gossip {

class any_value;
using value_ptr = std::unique_ptr<any_value>;
/// The parts of one delta.
using decoded_parts = std::vector<std::shared_ptr<any_value>>;

/// A state or a delta of any data type. The logic of an object is written against this interface, so the
/// library contains it, and a program compiles only `value_of` for each of its types.
///
/// Most functions are those of hearsay/crdt/concepts.hpp. All values in one call must have the same type. A
/// function that produces a value assigns it to `result`, which the caller has allocated before. So no
/// allocation can fail between a change of the state and the report of this change.
class any_value {
 public:
  /// The facts about a type that the engine needs.
  struct traits {
    bool has_ttls;     ///< its entries can have deadlines
    bool tombstones;   ///< see `keeps_tombstones`
    bool restampable;  ///< see `detail::restampable`
    bool sums;         ///< see `detail::contains_sums`
    bool rights;       ///< see `holds_rights`
    bool continuable;  ///< see `detail::continuable`
    bool repairs;      ///< see `detail::repairing`
  };

  virtual ~any_value() = default;

  timestamp newest;      ///< see `hearsay::newest`
  timestamp deciding;    ///< see `hearsay::newest_deciding`
  std::size_t size = 0;  ///< of the bytes from which it was decoded

  /// Returns bottom. Does not read this value, so it needs no lock.
  virtual value_ptr blank() const = 0;
  /// Returns a copy.
  value_ptr copy() const;
  /// Returns a decoded value of this type. Needs no lock either. Throws `decode_error`.
  value_ptr parse(std::span<const std::byte> from, const wire::limits& limits) const;
  /// The time before which the tombstones of this type have expired. A node cannot recognize what the
  /// tombstones in a type of the program have erased, so these stay unless the program has promised a time.
  timestamp expired_tombstones(const cutoffs& expired) const;

  virtual traits type() const = 0;
  /// The address of the value with its real type.
  virtual const void* address() const = 0;
  virtual void assign(const any_value& other) = 0;
  virtual void move_from(any_value& other) = 0;
  virtual void decode(std::span<const std::byte> from, const wire::limits& limits) = 0;
  virtual bytes encode(const wire::limits& limits) const = 0;
  /// Sets `newest` and `deciding`.
  virtual void read_stamps() = 0;

  virtual bool is_bottom() const = 0;
  virtual void merge(const any_value& other) = 0;
  virtual void absorb(const any_value& delta, any_value& result) = 0;
  /// Like `absorb`, but returns only whether anything was new. May move the content out of `delta`.
  virtual bool merge_news(any_value& delta) = 0;
  virtual void part(cursor& at, std::size_t max_bytes, const causal_context& seen,
                    any_value& result) const = 0;
  virtual void take_removals(any_value& result) = 0;

  /// @name For types that have a `slice`
  /// @{
  virtual bytes encode_slice(const causal_context& dots, const wire::limits& limits) const = 0;
  virtual std::vector<causal_context> divide_slice(const causal_context& dots,
                                                   std::size_t max_bytes) const = 0;
  /// @}

  virtual summary summary_of(cursor& at, const range& within, const summary_key& key) const = 0;
  virtual void add_events(cursor& at, causal_context& to) const = 0;
  virtual void add_sums(cursor& at, const strips& all, std::vector<strips::tally>& to,
                        const cutoffs& expired) const = 0;
  virtual void difference(cursor& at, const strips& all, std::vector<strips::tally>& unequal,
                          const cutoffs& expired, any_value& result) const = 0;
  virtual void overlap(const any_value& other, any_value& result) const = 0;

  virtual deadline next_deadline() const = 0;
  virtual void expire(std::uint64_t now, any_value& result) = 0;
  virtual void forget_removals(const any_value& removals) = 0;
  /// The size in memory. O(state).
  virtual std::size_t memory() const = 0;
  /// The number of elements, or of the leaves of a document or tree. 0 for a type without a member `size`.
  virtual std::uint64_t entries() const = 0;

  virtual std::optional<std::uint64_t> last_dots(replica_id writer) const = 0;
  virtual void for_each_total(replica_id writer, hearsay::detail::total_visitor visit) = 0;
  virtual void written_by(replica_id writer, any_value& result) const = 0;
  /// Returns false if the value has certainly kept all tombstones of its lww_maps.
  virtual bool forget_tombstones(timestamp before) = 0;
  virtual void collect(hearsay::detail::collection& how, any_value& result) = 0;
  /// Returns the result of `detail::restamped`, or null if that is bottom.
  virtual value_ptr restamped(const any_value& delta, hearsay::detail::restamp_rule rule) const = 0;
  virtual void transfer_all(replica& by, replica_id to, any_value& result) = 0;

  /// @name See `detail::repairing`. The results are null if they are bottom.
  /// @{
  virtual bool may_need_rescue(const any_value& part) const = 0;
  virtual value_ptr rescue(const any_value& delta) const = 0;
  virtual value_ptr resolve(const causal_context& arrived) const = 0;
  /// The answer to a delta that removes all events but those of `kept`.
  virtual value_ptr rescue_from_erasure(const any_value& kept) const = 0;
  virtual bool has_partial_records() const = 0;
  /// @}
};

/// A value of type `T` behind that interface.
template <crdt T>
class value_of final : public any_value {
 public:
  static constexpr bool has_ttls = requires(T & x) { x.expire(std::uint64_t{0}); };
  static constexpr bool sliced = hearsay::detail::sliceable<T>;
  static constexpr traits facts{has_ttls,
                                keeps_tombstones<T>,
                                hearsay::detail::restampable<T>,
                                hearsay::detail::contains_sums<T>,
                                holds_rights<T>,
                                hearsay::detail::continuable<T>,
                                hearsay::detail::repairing<T>};

  /// Moves a `T` into a value of this type.
  [[gnu::noinline]] static void set(any_value& to, T&& from) { typed(to) = std::move(from); }

  value_ptr blank() const override { return value_ptr(new value_of); }
  traits type() const override { return facts; }
  const void* address() const override { return &value; }
  void assign(const any_value& other) override { set(*this, T(typed(other))); }
  void move_from(any_value& other) override { set(*this, std::move(typed(other))); }
  void decode(std::span<const std::byte> from, const wire::limits& limits) override {
    set(*this, wire::decode<T>(from, limits));
  }
  bytes encode(const wire::limits& limits) const override { return wire::encode(value, limits); }
  void read_stamps() override {
    newest = hearsay::newest(value);
    deciding = hearsay::newest_deciding(value);
  }

  bool is_bottom() const override { return hearsay::is_bottom(value); }
  void merge(const any_value& other) override { value.merge(typed(other)); }
  void absorb(const any_value& delta, any_value& result) override {
    set(result, hearsay::absorb(value, typed(delta)));
  }
  bool merge_news(any_value& delta) override { return hearsay::detail::merge_and_tell(value, typed(delta)); }
  void part(cursor& at, std::size_t max_bytes, const causal_context& seen, any_value& result) const override {
    set(result,
        seen.empty() ? hearsay::part(value, at, max_bytes) : hearsay::part(value, at, max_bytes, seen));
  }
  void take_removals(any_value& result) override { set(result, hearsay::take_removals(value)); }

  bytes encode_slice([[maybe_unused]] const causal_context& dots,
                     [[maybe_unused]] const wire::limits& limits) const override {
    if constexpr (sliced) return wire::encode(hearsay::detail::slice<T>{value, dots}, limits);
    return {};
  }
  std::vector<causal_context> divide_slice([[maybe_unused]] const causal_context& dots,
                                           [[maybe_unused]] std::size_t max_bytes) const override {
    if constexpr (sliced) return hearsay::detail::slice<T>{value, dots}.parts(max_bytes);
    return {};
  }

  summary summary_of(cursor& at, const range& within, const summary_key& key) const override {
    return hearsay::summary_of(value, at, within, key);
  }
  void add_events(cursor& at, causal_context& to) const override {
    at.end = !comparable<T>;
    if constexpr (comparable<T>) value.add_events(at, to);
  }
  void add_sums(cursor& at, const strips& all, std::vector<strips::tally>& to,
                const cutoffs& expired) const override {
    at.end = !comparable<T>;
    if constexpr (comparable<T>) value.add_sums(at, all, to, expired_tombstones(expired), *expired.key);
  }
  void difference(cursor& at, const strips& all, std::vector<strips::tally>& unequal, const cutoffs& expired,
                  any_value& result) const override {
    at.end = !comparable<T>;
    if constexpr (comparable<T>)
      set(result, value.difference(at, all, unequal, expired_tombstones(expired), *expired.key));
  }
  void overlap(const any_value& other, any_value& result) const override {
    set(result, hearsay::overlap(value, typed(other)));
  }

  deadline next_deadline() const override { return hearsay::next_deadline(value); }
  void expire(std::uint64_t now, any_value& result) override {
    if constexpr (has_ttls) set(result, hearsay::expire(value, now));
  }
  void forget_removals(const any_value& removals) override {
    hearsay::forget_removals(value, typed(removals));
  }
  std::size_t memory() const override { return metrics_of(value).bytes; }
  std::uint64_t entries() const override {
    if constexpr (facts.repairs) {
      return hearsay::detail::causal_access::store(value).dots();
    } else if constexpr (requires {
                           { value.size() } -> std::same_as<std::size_t>;
                         }) {
      return value.size();
    } else if constexpr (requires {
                           { value.template get<0>().size() } -> std::same_as<std::size_t>;
                         }) {
      return value.template get<0>().size();  // such as a text with marks
    }
    return 0;
  }

  std::optional<std::uint64_t> last_dots(replica_id writer) const override {
    return hearsay::detail::last_dots(value, writer);
  }
  void for_each_total([[maybe_unused]] replica_id writer,
                      [[maybe_unused]] hearsay::detail::total_visitor visit) override {
    if constexpr (facts.continuable) value.for_each_total(writer, visit);
  }
  void written_by(replica_id writer, any_value& result) const override {
    set(result, hearsay::written_by(value, writer));
  }
  bool forget_tombstones(timestamp before) override {
    if constexpr (facts.restampable) {
      const auto earlier = fingerprint_of(value);
      hearsay::forget_tombstones(value, before);
      return !(fingerprint_of(value) == earlier);
    } else {
      hearsay::forget_tombstones(value, before);
      return false;
    }
  }
  void collect(hearsay::detail::collection& how, any_value& result) override {
    set(result, hearsay::detail::collect(value, how));
  }
  value_ptr restamped([[maybe_unused]] const any_value& delta,
                      [[maybe_unused]] hearsay::detail::restamp_rule rule) const override {
    if constexpr (facts.restampable) return unless_bottom(value.restamped(typed(delta), rule, 0));
    return nullptr;
  }
  void transfer_all([[maybe_unused]] replica& by, [[maybe_unused]] replica_id to,
                    [[maybe_unused]] any_value& result) override {
    if constexpr (facts.rights) set(result, value.transfer_all(by, to));
  }

  bool may_need_rescue([[maybe_unused]] const any_value& part) const override {
    if constexpr (facts.repairs) return value.may_need_rescue(typed(part));
    return false;
  }
  value_ptr rescue([[maybe_unused]] const any_value& delta) const override {
    if constexpr (facts.repairs) return unless_bottom(value.rescue(typed(delta)));
    return nullptr;
  }
  value_ptr resolve([[maybe_unused]] const causal_context& arrived) const override {
    if constexpr (facts.repairs) return unless_bottom(value.resolve(arrived));
    return nullptr;
  }
  value_ptr rescue_from_erasure([[maybe_unused]] const any_value& kept) const override {
    if constexpr (facts.repairs) {
      T removal;
      hearsay::detail::causal_access::context(removal) = value.context().minus(typed(kept).context());
      return unless_bottom(value.rescue(removal));
    }
    return nullptr;
  }

  bool has_partial_records() const override {
    if constexpr (facts.repairs && requires { value.has_partial_records(); })
      return value.has_partial_records();
    return false;
  }

  T value{};

 private:
  value_ptr unless_bottom(T&& found) const {
    if (hearsay::is_bottom(found)) return nullptr;
    value_ptr made = blank();
    set(*made, std::move(found));
    return made;
  }
  static T& typed(any_value& any) { return static_cast<value_of&>(any).value; }
  static const T& typed(const any_value& any) { return static_cast<const value_of&>(any).value; }
};

}  // namespace hearsay::gossip
