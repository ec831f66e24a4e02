// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <stdexcept>

#include <hearsay/crdt/detail/derived_writers.hpp>
#include <hearsay/crdt/detail/nested_change.hpp>

namespace hearsay::detail {

std::exception_ptr nested_change::error() {
  return std::make_exception_ptr(std::logic_error(
      "hearsay: a container can only be read while `update` changes one of its values or fields, and so can "
      "a copy that was made then. This call has changed nothing. Make it after that `update` has returned"));
}

void nested_change::refuse() { std::rethrow_exception(error()); }

const causal_context& nested_change::follow(const causal_context& own) noexcept {
  for (const nested_change* each = top(); each != nullptr; each = each->outer_) {
    if (each->from_ == &own) return follow(*each->to_);
  }
  return own;
}

nesting nested_change::nesting_of(const causal_context& borrowed) {
  using enum nesting::state;
  const nested_change* each = lender_of(borrowed);
  if (each == nullptr) return {borrowed.body_ && borrowed.body_->copied ? unknown : outermost};
  nesting found{named};
  for (; each != nullptr; each = lender_of(*each->from_)) {
    const auto hash = each->name != nullptr ? each->name->hash() : std::nullopt;
    found.hash = stable_hash(hash.value_or(0), found.hash);
    if (found.is != is_new && (!hash || each->copied_)) found.is = unknown;
    if (each->name != nullptr && each->name->is_new) found.is = is_new;
  }
  return found;
}

// The outermost container is not enough: its index gets the dots of a change only at the end.
causal_context nested_change::alive(const causal_context& among) const {
  causal_context found;
  for (const nested_change* each = this; each != nullptr; each = lender_of(*each->from_))
    each->find_(each->container_, among, found);
  return found;
}

causal_context nested_change::dots_to_merge(const void* value, const causal_context& seen,
                                            const causal_context& theirs, const causal_context& mine) const {
  const auto require = [](bool holds, const char* otherwise) {
    if (!holds)
      throw std::invalid_argument(fmt::format(
          "hearsay: cannot merge this state into a nested value, and nothing was changed: {}", otherwise));
  };
  const value_copy* const copy = seen.body_ ? seen.body_->copied.get() : nullptr;
  require(copy == nullptr || !copy->find || copy->find(*this) == value,
          "it is a copy of another key. To move content, add it with the mutators of the value");
  // Any other dot that is alive in neither state may belong to another value, here or on another replica.
  causal_context dots = copy != nullptr && copy->base ? seen.minus(*copy->base) : causal_context();
  const causal_context absent = theirs.minus(mine);
  require(!replaces || copy == nullptr || !copy->find || theirs.intersection(*to_).empty(),
          "`put` has erased the content that it has copied. Use `update`");
  require(alive(absent).empty() && absent.intersection(dots).intersection(*to_).empty(),
          "one of its dots is that of another write, perhaps to another key or field. Merge only a copy of "
          "the same value, and before its writer changes the container again");
  dots = dots.minus(*to_);
  dots.merge(theirs);
  dots.merge(mine);
  return dots;
}

void nested_change::note_copy(causal_context& of, decltype(value_copy::find) find) {
  if (of.empty()) return;
  of.make_body().copied.reset();  // or each base would keep the one before
  of.body_->copied = std::make_shared<value_copy>(value_copy{of, std::move(find)});
}

void nested_change::forget_base(causal_context& of) {
  of.body_->copied = std::make_shared<value_copy>(value_copy{std::nullopt, of.body_->copied->find});
}

}  // namespace hearsay::detail
