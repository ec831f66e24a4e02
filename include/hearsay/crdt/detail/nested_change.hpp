// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <exception>
#include <typeinfo>
#include <utility>

#include <hearsay/crdt/causal_context.hpp>
#include <hearsay/crdt/detail/process.hpp>

namespace hearsay::detail {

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
    to = std::move(from);
  }
  nested_change(const nested_change&) = delete;
  nested_change& operator=(const nested_change&) = delete;
  ~nested_change() {
    if (from_ != nullptr) *from_ = std::move(*to_);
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
  /// Where the context of a container is now.
  static const causal_context& follow(const causal_context& own) noexcept;
  /// The dots of `among` that are alive in the container, or in one around it.
  causal_context alive(const causal_context& among) const;
  /// Throws std::invalid_argument if there are any.
  void require_unused(const causal_context& dots) const;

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

  const void* container_;
  const std::type_info* type_;
  nested_change* outer_;
  causal_context *from_ = nullptr, *to_ = nullptr;
  dot_finder find_ = nullptr;
  bool refused_ = false;
};

}  // namespace hearsay::detail
