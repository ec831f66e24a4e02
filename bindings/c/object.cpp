// SPDX-License-Identifier: BSL-1.0
//
// The functions of hearsay.h that open objects, and those for counters, texts, documents and trees.
#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <string_view>
#include <utility>

#include "crdt/document/change.hpp"
#include "object_access.hpp"
#include "transport/dynamic/carry_out.hpp"
#include "transport/dynamic/structured.hpp"
#include "transport/dynamic/text_json.hpp"

namespace hearsay::c {
namespace {

/// Calls `work`, for which a path or an item that is not there is no fault of the caller.
template <class Work>
void with_paths(const Work& work) {
  try {
    work();
  } catch (const std::out_of_range& error) {
    throw failure(HEARSAY_NOT_FOUND, error.what());
  }
}

/// Calls `write(state, me, path, value)` as one update of a document.
template <class Write>
hearsay_status write_at(hearsay_object* handle, const char* path, std::size_t path_size, const char* value,
                        const Write& write) {
  return guarded([&] {
    const json_path at{std::string(bytes_of(path, path_size, "path"))};
    const json parsed = parse_value(value);
    update<one_of<document>>(handle, [&](document& state, replica& me) {
      with_paths([&] { handle->steps.write(state, me, at, [&] { write(state, me, at, parsed); }); });
    });
  });
}

any_object::outcome carry_out(hearsay_object& handle, document& state, replica& me, const json& operation) {
  return handle.steps.carry_out(state, me, operation);
}
template <class T>
any_object::outcome carry_out(hearsay_object&, T& state, replica& me, const json& operation) {
  return dynamic::carry_out(state, me, operation);
}

json answer_of(const hearsay_object& handle, const document& state, const json& question) {
  return handle.steps.answer(state, question);
}
template <class T>
json answer_of(const hearsay_object&, const T& state, const json& question) {
  return dynamic::answer(state, question);
}

/// The position and the size of a slice, by the rules of Python.
std::pair<std::size_t, std::size_t> slice_of(std::size_t characters, std::int64_t begin, std::int64_t end) {
  const auto size = static_cast<std::int64_t>(characters);
  const auto within = [&](std::int64_t at) {
    return std::clamp<std::int64_t>(at < 0 ? at + size : at, 0, size);
  };
  return {within(begin), std::max(within(begin), within(end)) - within(begin)};
}

}  // namespace
}  // namespace hearsay::c

using namespace hearsay::c;
namespace common = hearsay::common;

void hearsay_let_reads_wait(int32_t wait) { reads_wait = wait != 0; }

hearsay_status hearsay_open(hearsay_node* node, hearsay_kind kind, const char* name,
                            hearsay_object** object) {
  reset(object);
  return guarded([&] {
    required(object, "object");
    required(node, "node")->state->require_own_process();
    const bool holds_bytes = kind == HEARSAY_BYTES_MAP;
    if (holds_bytes) kind = HEARSAY_EXPIRING_MAP;
    if (kind < 1 || std::cmp_greater(kind, hearsay::all_kinds.size()))
      throw std::invalid_argument(fmt::format("there is no kind with the number {}", kind));
    const hearsay::kind type = hearsay::all_kinds[static_cast<std::size_t>(kind - 1)];
    auto opened = std::make_unique<hearsay_object>(hearsay_object{
        node->state, hearsay::any_object(*node->node, type, required(name, "name")), holds_bytes});
    node->state->add_object(opened->object);
    *object = opened.release();
  });
}

void hearsay_close(hearsay_object* object) {
  if (object == nullptr || object->state->inherited()) return;
  object->state->remove_object(object->object);
  delete object;
}

hearsay_status hearsay_to_json(hearsay_object* object, char** json) {
  reset(json);
  return guarded([&] {
    required(json, "json");
    required(object, "object")->state->require_own_process();
    *json = text_of(object->object.value());
  });
}

hearsay_status hearsay_counter_add(hearsay_object* counter, int64_t amount, int64_t* total) {
  reset(total);
  return guarded([&] {
    update<one_of<common::counter>>(counter, [&](common::counter& state, hearsay::replica& me) {
      const std::int64_t before = total != nullptr ? state.value() : 0;  // may throw, so it comes first
      carry_out(state, me, operation{.by = amount});
      if (total != nullptr) *total = before + amount;
    });
  });
}

hearsay_status hearsay_counter_get(hearsay_object* counter, int64_t* total) {
  reset(total);
  return guarded([&] {
    required(total, "total");
    peek<one_of<common::counter>>(counter, [&](const common::counter& state) { *total = state.value(); });
  });
}

hearsay_status hearsay_counters_add(hearsay_object* counters, const char* key, size_t key_size,
                                    int64_t amount, int64_t ttl_ms, int64_t* total) {
  reset(total);
  return guarded([&] {
    const operation wanted{
        .key = bytes_of(key, key_size, "key"), .by = amount, .lifetime = lifetime_of(counters, ttl_ms)};
    update<one_of<common::counters>>(counters, [&](common::counters& state, hearsay::replica& me) {
      const std::int64_t before = total != nullptr ? state.value(wanted.key) : 0;
      carry_out(state, me, wanted);
      if (total != nullptr) *total = before + amount;
    });
  });
}

hearsay_status hearsay_counters_get(hearsay_object* counters, const char* key, size_t key_size,
                                    int64_t* total) {
  reset(total);
  return guarded([&] {
    required(total, "total");
    const std::string_view wanted = bytes_of(key, key_size, "key");
    std::optional<std::int64_t> found;
    peek<one_of<common::counters>>(counters,
                                   [&](const common::counters& state) { found = state.get(wanted); });
    *total = found.value_or(0);
    return found_if(found.has_value());
  });
}

hearsay_status hearsay_text_get(hearsay_object* text, int64_t begin, int64_t end, char** characters,
                                size_t* size) {
  reset(characters, size);
  return guarded([&] {
    required(characters, "characters");
    read<one_of<common::text>>(text, [&](const common::text& state) {
      const auto [at, count] = slice_of(state->text.size(), begin, end);
      hand_out(state->text.substr(at, count), characters, size);
    });
  });
}

hearsay_status hearsay_text_splice(hearsay_object* text, int64_t begin, int64_t end, const char* characters,
                                   size_t size) {
  return guarded([&] {
    const std::string_view inserted = bytes_of(characters, size, "characters");
    update<one_of<common::text>>(text, [&](common::text& state, hearsay::replica& me) {
      const auto [at, count] = slice_of(state->text.size(), begin, end);
      carry_out(state, me, operation{.value = inserted, .at = at, .count = count});
    });
  });
}

hearsay_status hearsay_apply(hearsay_object* object, const char* operation, char** outcome) {
  reset(outcome);
  return guarded([&] {
    const json wanted = parse_object(operation, "members of the operation");
    hearsay::any_object::outcome result;
    if (hearsay::dynamic::undo_steps::is_setting(wanted)) {
      read<one_of<hearsay::document>>(object, [&](const auto&) { object->steps.carry_out(wanted); });
    } else {
      update<structured>(object, [&](auto& state, hearsay::replica& me) {
        with_paths([&] { result = carry_out(*object, state, me, wanted); });
      });
    }
    if (outcome == nullptr) return;
    *outcome = !result.value.is_null()
                   ? text_of({{"existed", result.existed}, {"value", std::move(result.value)}})
                   : hearsay::c::copy_of(result.existed ? R"({"existed":true,"value":null})"
                                                        : R"({"existed":false,"value":null})");
  });
}

hearsay_status hearsay_document_set(hearsay_object* document, const char* path, size_t path_size,
                                    const char* value) {
  return write_at(document, path, path_size, value, [](auto& state, auto& me, auto& at, const json& parsed) {
    hearsay::detail::set_keeping_kind(state, me, at, parsed);
  });
}

hearsay_status hearsay_document_insert(hearsay_object* document, const char* path, size_t path_size,
                                       const char* value) {
  return write_at(document, path, path_size, value,
                  [](auto& state, auto& me, auto& at, const json& parsed) { state.insert(me, at, parsed); });
}

hearsay_status hearsay_query(hearsay_object* object, const char* question, char** answer) {
  reset(answer);
  return guarded([&] {
    required(answer, "answer");
    const json wanted = parse_object(question, "members of the question");
    json found;
    read<structured>(
        object, [&](const auto& state) { with_paths([&] { found = answer_of(*object, state, wanted); }); });
    *answer = text_of(found);
  });
}
