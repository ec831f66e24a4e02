// SPDX-License-Identifier: BSL-1.0
#include "route.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <stdexcept>

#include "values.hpp"

namespace hearsay {

json_path& json_path::operator/=(std::string_view key) {
  text_ += '/';
  for (const char each : key) {
    if (each == '~' || each == '/') text_ += '~';
    text_ += each == '~' ? '0' : each == '/' ? '1' : each;
  }
  return *this;
}

namespace detail {
namespace {

std::string in_quotes(std::string_view path) {
  constexpr std::size_t most = 200;
  if (!count_characters(path)) return "a path that is not UTF-8";
  return fmt::format("\"{}{}\"", first_characters(path, most), path.size() > most ? "..." : "");
}

std::optional<route::token> token_of(std::string_view step) {
  if (step.starts_with("~@")) {
    const auto id = parse_dot(step.substr(2));
    return id ? std::optional(route::token{.id = *id}) : std::nullopt;
  }
  route::token made;
  for (std::size_t tilde = step.find('~'); tilde != std::string_view::npos; tilde = step.find('~')) {
    const std::string_view escape = step.substr(tilde, 2);
    if (escape != "~0" && escape != "~1") return std::nullopt;
    made.text.append(step.data(), tilde).push_back(escape == "~0" ? '~' : '/');
    step.remove_prefix(tilde + 2);
  }
  made.text.append(step.data(), step.size());
  return made;
}

slot_number shown_child(const path_store& in, slot_number x, const route::token& step) {
  const json_kind kind = in.kind_of(x);
  slot_number child = no_slot;
  if (kind == json_kind::map && !step.is_id()) child = in.find(x, {false, view_of(step.text)});
  if (kind == json_kind::list && step.is_id()) child = in.find(x, path_step::of(step.id));
  if (kind == json_kind::list && !step.is_id()) {
    if (const auto index = step.index(); index && *index < in[x].elements) child = in.element(x, *index);
  }
  return child != no_slot && in[child].shown ? child : no_slot;
}

}  // namespace

std::optional<std::size_t> route::token::index() const noexcept {
  std::size_t number = 0;
  const char* const last = text.data() + text.size();
  const auto [end, error] = std::from_chars(text.data(), last, number);
  if (error != std::errc() || end != last || (text.size() > 1 && text[0] == '0')) return std::nullopt;
  return number;
}

route::route(const json_path& path) {
  const auto refuse_syntax = [&](std::string_view why) {
    throw std::invalid_argument(
        fmt::format("document: {} is no JSON Pointer: {}", in_quotes(path.str()), why));
  };
  std::string_view left = path.str();
  if (!left.empty() && left[0] != '/') refuse_syntax("it has to be empty or begin with /");
  while (!left.empty()) {
    const std::string_view step = left.substr(1, left.find('/', 1) - 1);
    left.remove_prefix(step.size() + 1);
    auto next = token_of(step);
    next ? tokens.push_back(std::move(*next)) : refuse_syntax("write ~0 for ~ and ~1 for / in a key");
  }
}

route::spot route::follow(const path_store& in) const {
  spot reached{in.root(), 0};
  for (; reached.steps < tokens.size(); ++reached.steps) {
    const slot_number child = shown_child(in, reached.at, tokens[reached.steps]);
    if (child == no_slot) break;
    reached.at = child;
  }
  return reached;
}

slot_number route::require(const path_store& in) const {
  const spot reached = follow(in);
  if (reached.steps != tokens.size()) refuse(in, reached);
  return reached.at;
}

slot_number route::require(const path_store& in, json_kind kind) const {
  const slot_number x = require(in);
  if (shown_kind(in, x) == kind) return x;
  const bool is_made = kind == json_kind::text || kind == json_kind::counter;
  throw std::invalid_argument(
      fmt::format("document: {} is a {}, not a {}{}", quoted(), to_string(shown_kind(in, x)), to_string(kind),
                  is_made ? fmt::format("; write it as a {} first", to_string(kind)) : ""));
}

void route::refuse(const path_store& in, spot reached) const {
  const json_kind kind = shown_kind(in, reached.at);
  const std::string why =
      kind == json_kind::map
          ? fmt::format("has no {}", tokens[reached.steps].is_id() ? "elements" : "such key")
      : kind != json_kind::list       ? "has no parts that could be changed"
      : tokens[reached.steps].is_id() ? "has no such element"
                                      : fmt::format("has {} elements", in[reached.at].elements);
  throw std::out_of_range(fmt::format("document: nothing is at {}: the {} at {} {}",
                                      quoted(reached.steps + 1), to_string(kind), quoted(reached.steps),
                                      why));
}

void route::pin(const path_store& in, spot known) {
  for (; known.steps != 0; known.at = in[known.at].parent) {
    token& each = tokens[--known.steps];
    if (in[known.at].is_element) each = {.id = in[known.at].step().id()};
  }
}

route route::parent() const {
  route above = *this;
  above.tokens.pop_back();
  return above;
}

json_path route::path(std::size_t steps) const {
  json_path made;
  for (std::size_t i = 0; i < std::min(steps, tokens.size()); ++i) {
    const token& each = tokens[i];
    made = each.is_id() ? made / each.id : std::move(made) / view_of(each.text);
  }
  return made;
}

std::string quoted(const json_path& path) { return in_quotes(path.str()); }

std::string route::quoted(std::size_t steps) const {
  return in_quotes(path(std::min(steps, most_steps + 1)).str());
}

}  // namespace detail
}  // namespace hearsay
