// SPDX-License-Identifier: BSL-1.0
#include <stdexcept>
#include <utility>

#include <hearsay/document/document.hpp>

#include "change.hpp"

namespace hearsay {

document document::commit(document&& delta) {
  detail::journal::require_mergeable(*this, delta);
  try {
    if (is_bottom()) {  // `join` would assign the state, and an update would then compare it with a copy
      causal_context context = delta.context_;
      store_ = delta.store_;
      context_ = std::move(context);
    } else {
      detail::causal_access::join(*this, delta);
    }
  } catch (...) {
    report(*this, restrict(delta.context_));  // what has been merged before memory ran out
    throw;
  }
  detail::report_in_place(*this, delta);
  return std::move(delta);
}

document document::set(replica& by, const json_path& path, const json& value) {
  document delta;
  detail::document_change(*this, by, by.time().now(), delta).set(detail::route(path), value);
  return commit(std::move(delta));
}

document document::set_default(replica& by, const json_path& path, const json& value) {
  document delta;
  detail::document_change(*this, by, {}, delta).set_default(detail::route(path), value);
  return commit(std::move(delta));
}

document document::insert(replica& by, const json_path& path, const json& value) {
  document delta;
  detail::document_change(*this, by, by.time().now(), delta).insert(detail::route(path), value);
  return commit(std::move(delta));
}

document document::erase(replica& by, const json_path& path) {
  document delta;
  detail::document_change(*this, by, {}, delta).erase(detail::route(path));
  return commit(std::move(delta));
}

document document::move(replica& by, const json_path& element, std::size_t to) {
  document delta;
  detail::document_change(*this, by, {}, delta).move(detail::route(element), to);
  return commit(std::move(delta));
}

document document::increment(replica& by, const json_path& path, std::int64_t amount) {
  document delta;
  detail::document_change(*this, by, {}, delta).increment(detail::route(path), amount);
  return commit(std::move(delta));
}

document document::patch(replica& by, const json& operations) {
  return commit(detail::delta_of_patch(*this, by, operations));
}

// A text finds the place of new characters while it changes, so this cannot build its delta first.
document document::splice(replica& by, const json_path& path, std::size_t position, std::size_t count,
                          std::string_view characters) {
  const detail::route wanted(path);
  const detail::slot_number x = wanted.require(store_, json_kind::text);
  const std::size_t length = store_[x].more ? store_[x].more->text.size() : 0;
  if (position > length || count > length - position) {
    throw std::out_of_range(
        fmt::format("document: cannot replace {} characters at position {} of {}, which has {}", count,
                    position, wanted.quoted(), length));
  }
  if (!detail::count_characters(characters))
    throw std::invalid_argument("document: a text has to be valid UTF-8");
  document delta, marker;
  if (count == 0 && characters.empty()) return delta;
  if (count != 0) detail::document_change(*this, by, {}, marker).keep(x);
  if (!marker.is_bottom()) marker = commit(std::move(marker));
  const detail::slot_number text = marker.is_bottom() ? x : wanted.require(store_);  // a merge can renumber
  detail::dot_text typed;
  store_.splice(text, context_, by.author(), position, count, characters, delta.context_, typed);
  delta.store_.put(delta.store_.reach(store_, text), typed);
  detail::journal::limits_of(this).count(characters.size());
  detail::report_in_place(*this, delta);
  detail::causal_access::join(delta, marker);
  return delta;
}

}  // namespace hearsay
