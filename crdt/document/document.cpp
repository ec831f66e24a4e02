// SPDX-License-Identifier: BSL-1.0
#include <stdexcept>
#include <utility>

#include <hearsay/document/detail/transaction.hpp>
#include <hearsay/document/document.hpp>

#include "change.hpp"
#include "defaults.hpp"
#include "path_view.hpp"

namespace hearsay {

namespace {

using detail::document_change;
using detail::route;
using detail::transaction;
using mode = detail::assignment::mode;

// Builds a delta by `describe(document_change&)`.
document build(const document& state, replica& by, timestamp written, const auto& describe) {
  document delta;
  document_change draft(state, by, written, delta);
  describe(draft);
  draft.finish();
  return delta;
}

document as_document(detail::path_store::repair made) {
  document answer;
  detail::causal_access::store(answer) = std::move(made.store);
  detail::causal_access::context(answer) = std::move(made.context);
  return answer;
}

document change(document& state, replica& by, timestamp written, const auto& describe) {
  document delta = build(state, by, written, describe);
  transaction::commit(state, delta);
  return delta;
}

document write(document& state, replica& by, const json_path& path, const nlohmann::json* before,
               const nlohmann::json& value, mode how) {
  return change(state, by, transaction::stamp(state, by),
                [&](document_change& to) { to.write(route(path), before, value, how); });
}

}  // namespace

void detail::set_keeping_kind(document& state, replica& by, const json_path& path,
                              const nlohmann::json& value, const nlohmann::json* before) {
  write(state, by, path, before, value, mode::keep);
}

document document::set(replica& by, const json_path& path, const json& value) {
  return write(*this, by, path, nullptr, value, mode::set);
}

document document::set(replica& by, const json_path& path, const json& before, const json& value) {
  return write(*this, by, path, &before, value, mode::set);
}

document document::assign(replica& by, const json_path& path, const json& value) {
  return write(*this, by, path, nullptr, value, mode::assign);
}

document document::assign(replica& by, const json_path& path, const json& before, const json& value) {
  return write(*this, by, path, &before, value, mode::assign);
}

document document::set_default(replica& by, const json_path& path, const json& value) {
  return change(*this, by, {}, [&](document_change& to) { to.set_default(route(path), value); });
}

document document::insert(replica& by, const json_path& path, const json& value) {
  return change(*this, by, transaction::stamp(*this, by),
                [&](document_change& to) { to.insert(route(path), value); });
}

document document::erase(replica& by, const json_path& path) {
  return change(*this, by, {}, [&](document_change& to) { to.erase(route(path)); });
}

document document::move(replica& by, const json_path& element, std::size_t to) {
  return change(*this, by, {}, [&](document_change& draft) { draft.move(route(element), to); });
}

document document::reorder(replica& by, const json_path& list, const std::vector<std::size_t>& order) {
  return change(*this, by, {}, [&](document_change& to) { to.reorder(route(list), order); });
}

document document::increment(replica& by, const json_path& path, std::int64_t amount) {
  return change(*this, by, {}, [&](document_change& to) { to.increment(route(path), amount); });
}

document document::patch(replica& by, const json& operations) {
  return transaction::run(*this, by, [&] { detail::carry_out_patch(*this, by, operations); });
}

document document::rescue(const document& delta) const {
  return as_document(store_.rescue(context_, delta.store_, delta.context_));
}

document document::resolve(const causal_context& arrived) const {
  return as_document(store_.resolve(context_, arrived));
}

bool document::has_partial_records() const { return !store_.empty() && is_partial(store_, context_, 0); }

// A text finds the place of new characters while it changes, so this cannot build its delta first.
document document::splice(replica& by, const json_path& path, std::size_t position, std::size_t count,
                          std::string_view characters) {
  const detail::route wanted(path);
  const detail::slot_number x = wanted.require(store_, json_kind::text);
  std::size_t length = store_[x].more ? store_[x].more->text.size() : 0, stored_position = position;
  bool spans_veil = false;
  for (const auto& [first, size] : detail::veiled_ranges(store_, x)) {
    length -= size;
    spans_veil |= first > stored_position && first - stored_position < count;
    if (first < stored_position || (first == stored_position && count != 0)) stored_position += size;
  }
  if (position > length || count > length - position) {
    throw std::out_of_range(
        fmt::format("document: cannot replace {} characters at position {} of {}, which has {}", count,
                    position, wanted.quoted(), length));
  }
  if (!detail::count_characters(characters))
    throw std::invalid_argument("document: a text has to be valid UTF-8");
  document delta;
  if (count == 0 && characters.empty()) return delta;
  if (spans_veil)
    return change(*this, by, {}, [&](document_change& to) { to.splice(x, position, count, characters); });
  const document marker =
      build(*this, by, {}, [&](document_change& to) { to.prepare_splice(x, count != 0); });
  if (!marker.is_bottom()) transaction::commit(*this, marker);
  const detail::slot_number text = marker.is_bottom() ? x : wanted.require(store_);  // a merge can renumber
  if (transaction::is_open(*this)) {
    causal_context dots;
    if (count != 0) {
      store_[text].more->text.for_each_part(
          stored_position, count,
          [&](const detail::text_piece& piece, interval erased) { dots.insert(piece.first.by, erased); });
    }
    const std::uint64_t next = context_.next(by.author());
    dots.insert(by.author(), {next, next + characters.size()});
    transaction::prepare(*this, dots);
  }
  detail::dot_text typed;
  store_.splice(text, context_, by.author(), stored_position, count, characters, delta.context_, typed);
  delta.store_.put(delta.store_.reach(store_, text), typed);
  detail::journal::limits_of(this).count(characters.size());
  transaction::report(*this, delta);
  detail::causal_access::join(delta, marker);
  return delta;
}

}  // namespace hearsay
