// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <typeinfo>
#include <utility>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/detail/function_ref.hpp>
#include <hearsay/crdt/detail/process.hpp>

namespace hearsay::detail {

/// What the copy of a nested value remembers, for its way back into the container. It is no part of the
/// state.
struct value_copy {
  /// The context at that time, unless the copy has merged something. All further dots belong to this value.
  std::optional<causal_context> base;
  /// Returns the value that was copied, in the container of a change. Empty if that is unknown.
  std::function<const void*(const nested_change&)> find{};
};

/// Tells the values of one container apart, in the same way on every replica.
struct value_name {
  /// Returns a `stable_hash`, or nothing if the key has none.
  function_ref<std::optional<std::uint64_t>()> hash;
  bool is_new = false;  ///< the value has just been made, so that no other replica can write to it
};

/// Where a value is within all containers that lend it their context.
struct nesting {
  enum class state : std::uint8_t { outermost, named, is_new, unknown };

  state is = state::outermost;
  std::uint64_t hash = 0;  ///< of all names
};

/// Exists while a function of the program changes a value or a field of a *container*. The container is half
/// changed then, so it refuses other changes. The nested changes of a thread form a stack.
///
/// A causal container also lends its context to the value. That context names the dots of all other values,
/// but the value lacks their items, so as a state of its own it would erase them.
class nested_change {
 public:
  /// Adds to `found` the dots of `among` that are alive in a container.
  using dot_finder = void (*)(const void* container, const causal_context& among, causal_context& found);

  /// For a container that lends nothing.
  template <class T>
  explicit nested_change(const T& container) noexcept
      : container_(&container), type_(&typeid(mark<T>)), outer_(std::exchange(top(), this)) {}
  /// Moves the context `from` the container `to` the value, and back at the end.
  template <class T>
  nested_change(const T& container, causal_context& from, causal_context& to, dot_finder find) noexcept
      : container_(&container),
        type_(&typeid(mark<T>)),
        outer_(std::exchange(top(), this)),
        from_(&from),
        to_(&to),
        find_(find) {
    if (from.body_) copied_ = from.body_->copied;
    to = std::move(from);
  }
  nested_change(const nested_change&) = delete;
  nested_change& operator=(const nested_change&) = delete;
  ~nested_change() {
    if (from_ != nullptr) *from_ = std::move(*to_);
    if (from_ != nullptr && from_->body_)
      from_->body_->copied = std::move(copied_);  // the value may have been assigned
    top() = outer_;
  }

  /// Throws std::logic_error if a value of this container is being changed.
  template <class T>
  static void require_none(const T& container) {
    if (of(container) != nullptr) refuse();
  }
  /// The same only if some part of the container has lent its context.
  template <class T>
  static void require_no_loan(const T& container) {
    const nested_change* const own = of(container);
    for (const nested_change* each = own != nullptr ? top() : own; each != own; each = each->outer_) {
      if (each->from_ != nullptr) refuse();
    }
  }
  /// The same for a move, which cannot throw. If this returns true, the caller does nothing, and `result` has
  /// the error.
  template <class T>
  static bool refuses_move(const T& container) noexcept {
    nested_change* const found = of(container);
    if (found != nullptr) found->refused_ = true;
    return found != nullptr;
  }
  [[noreturn]] static void refuse();
  /// The exception with which the change ends, after the function has ended with `failure`.
  std::exception_ptr result(std::exception_ptr failure) const {
    return refused_ && !failure ? error() : failure;
  }

  /// The change that has lent this context, or null.
  static const nested_change* lender_of(const causal_context& borrowed) noexcept {
    const nested_change* each = top();
    while (each != nullptr && each->to_ != &borrowed) each = each->outer_;
    return each;
  }
  /// Where the value with this context is. A `value_copy` does not know that.
  static nesting nesting_of(const causal_context& borrowed);
  /// Where the context of a container is now.
  static const causal_context& follow(const causal_context& own) noexcept;
  /// The dots of `among` that are alive in the container, or in one around it.
  causal_context alive(const causal_context& among) const;
  /// The dots that the `value` takes from another state with the context `seen`. Of that, `theirs` are alive
  /// there, and `mine` in the value. Throws std::invalid_argument if that state is none of this value, so
  /// that the merge would lose items.
  causal_context dots_to_merge(const void* value, const causal_context& seen, const causal_context& theirs,
                               const causal_context& mine) const;

  /// The container, if it has this type.
  template <class T>
  const T* container() const noexcept {
    return *type_ == typeid(mark<T>) ? static_cast<const T*>(container_) : nullptr;
  }
  /// Notes that this is the context of a `value_copy`.
  static void note_copy(causal_context& of, decltype(value_copy::find) find = {});
  /// Call this before a state merges another one.
  static void note_merge(causal_context& of) {
    if (of.body_ && of.body_->copied && of.body_->copied->base) forget_base(of);
  }

  bool replaces = false;             ///< the container has erased the old value
  const value_name* name = nullptr;  ///< of the value

 private:
  template <class T>
  struct mark {};

  static nested_change*& top() noexcept { return this_thread_state().innermost_change; }
  template <class T>
  static nested_change* of(const T& container) noexcept {
    nested_change* each = top();
    // A product and its first field share an address.
    while (each != nullptr && (each->container_ != &container || *each->type_ != typeid(mark<T>)))
      each = each->outer_;
    return each;
  }
  static std::exception_ptr error();
  static void forget_base(causal_context& of);

  const void* container_;
  const std::type_info* type_;
  nested_change* outer_;
  causal_context *from_ = nullptr, *to_ = nullptr;
  dot_finder find_ = nullptr;
  std::shared_ptr<const value_copy> copied_;  // of the container
  bool refused_ = false;
};

}  // namespace hearsay::detail
