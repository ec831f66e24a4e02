// SPDX-License-Identifier: BSL-1.0
//
// The functions of hearsay.h for sets and maps, and those that counters by key have in common with them.
#include <algorithm>
#include <deque>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "bytes_map.hpp"
#include "object_access.hpp"
#include "transport/dynamic/carry_out.hpp"

namespace hearsay::c {
namespace {

const std::string& value_of(const std::string& entry) { return entry; }
const std::string& value_of(const lww_field_contents<std::string>& entry) { return *entry.get(); }

// The next four functions hide the difference between a map of bytes and the other kinds.

/// The value of a key. It can lie in `joined`.
template <class T>
std::optional<std::string_view> find(const hearsay_object* of, const T& state, std::string_view key,
                                     std::string& joined) {
  if constexpr (expiring::has<T>) {
    if (of->holds_bytes) return bytes_map::get(state, key, joined);
  }
  const auto* const found = state.get(key);
  return found != nullptr ? std::optional<std::string_view>(value_of(*found)) : std::nullopt;
}

bool has(const hearsay_object* of, const auto& state, std::string_view key) {
  return state.contains(key) && !(of->holds_bytes && bytes_map::is_piece(key));
}

template <class T>
void require_fit(const hearsay_object* of, const T& state, const operation& wanted) {
  if constexpr (expiring::has<T>) {
    if (of->holds_bytes) return bytes_map::require_fit(state, wanted);
  }
  require_sendable(state, std::string(wanted.key), std::string(wanted.value));
}

template <class T>
void write(const hearsay_object* of, T& state, replica& me, const operation& wanted) {
  if constexpr (expiring::has<T>) {
    if (of->holds_bytes) return bytes_map::write(state, me, wanted);
  }
  carry_out(state, me, wanted);
}

/// Entries that refer to the state, and to `joined`.
template <class T>
std::vector<hearsay_entry> entries_of(const hearsay_object* of, const T& state,
                                      std::deque<std::string>& joined) {
  std::vector<hearsay_entry> all;
  all.reserve(state.size());
  for (const auto& each : state) {
    if constexpr (std::same_as<T, common::set>) {
      all.push_back({each.data(), each.size(), "", 0, 0});
    } else if constexpr (std::same_as<T, common::counters>) {
      all.push_back({each.first.data(), each.first.size(), "", 0, each.second});
    } else if (of->holds_bytes) {
      if (joined.empty() || !joined.back().empty()) joined.emplace_back();
      if (const auto value = find(of, state, each.first, joined.back()))
        all.push_back({each.first.data(), each.first.size(), value->data(), value->size(), 0});
    } else {
      const std::string& value = value_of(each.second);
      all.push_back({each.first.data(), each.first.size(), value.data(), value.size(), 0});
    }
  }
  return all;
}

/// See `hearsay_map_versions`. The entries refer to the state, and to `joined`.
std::vector<hearsay_entry> versions_of(const hearsay_object* of, const common::expiring_map& state,
                                       std::string_view key, std::deque<std::string>& joined) {
  std::vector<hearsay_entry> all;
  if (!has(of, state, key)) return all;
  const auto& writes = detail::causal_access::store(*state.get(key));
  writes.for_each([&](dot, const auto& each) {
    const auto value = of->holds_bytes ? bytes_map::join(state, key, each.value, joined.emplace_back())
                                       : std::optional<std::string_view>(each.value);
    if (value)
      all.insert(&each == writes.winner() ? all.begin() : all.end(),
                 {"", 0, value->data(), value->size(), 0});
  });
  return all;
}

/// Copies entries and their bytes into one block for `hearsay_free`.
hearsay_entry* packed(const std::vector<hearsay_entry>& all) {
  std::size_t size = 0;
  for (const hearsay_entry& each : all) size += sizeof each + each.key_size + each.value_size + 2;
  auto* const made = static_cast<hearsay_entry*>(allocate(size));
  char* end = reinterpret_cast<char*>(std::ranges::copy(all, made).out);
  const auto move_in = [&](const char*& bytes, std::size_t count) {
    end = std::copy_n(std::exchange(bytes, end), count + 1, end);  // with the zero of the string
  };
  for (hearsay_entry& each : std::span(made, all.size())) {
    move_in(each.key, each.key_size);
    move_in(each.value, each.value_size);
  }
  return made;
}

hearsay_status trim_map(hearsay_object* map, size_t max_keys, size_t max_bytes, size_t* removed,
                        bytes_map::order by) {
  reset(removed);
  return guarded([&] {
    update<expiring>(map, [&](auto& state, replica& me) {
      if (!map->holds_bytes) refuse_kind(map->object, "is not opened as a map of bytes");
      const std::size_t count = bytes_map::trim(state, me, max_keys, max_bytes, by);
      if (removed != nullptr) *removed = count;
    });
  });
}

}  // namespace
}  // namespace hearsay::c

using namespace hearsay::c;
namespace common = hearsay::common;

hearsay_status hearsay_set_add(hearsay_object* set, const char* element, size_t element_size) {
  return guarded([&] {
    const operation wanted{.key = bytes_of(element, element_size, "element")};
    update<one_of<common::set>>(set,
                                [&](auto& state, hearsay::replica& me) { carry_out(state, me, wanted); });
  });
}

hearsay_status hearsay_map_put(hearsay_object* map, const char* key, size_t key_size, const char* value,
                               size_t value_size, int64_t ttl_ms) {
  return guarded([&] {
    const operation wanted{.key = bytes_of(key, key_size, "key"),
                           .value = bytes_of(value, value_size, "value"),
                           .lifetime = lifetime_of(map, ttl_ms)};
    update<maps>(map, [&](auto& state, hearsay::replica& me) { write(map, state, me, wanted); });
  });
}

hearsay_status hearsay_map_get(hearsay_object* map, const char* key, size_t key_size, char** value,
                               size_t* value_size) {
  reset(value, value_size);
  return guarded([&] {
    required(value, "value");
    const std::string_view wanted = bytes_of(key, key_size, "key");
    peek<maps>(map, [&](const auto& state) {
      std::string joined;
      if (const auto found = find(map, state, wanted, joined)) hand_out(*found, value, value_size);
    });
    return found_if(*value != nullptr);
  });
}

hearsay_status hearsay_map_take(hearsay_object* map, const char* key, size_t key_size, char** value,
                                size_t* value_size) {
  reset(value, value_size);
  return guarded([&] {
    required(value, "value");
    const operation wanted{.key = bytes_of(key, key_size, "key"), .removes = true};
    std::unique_ptr<char, void (*)(void*)> taken(nullptr, hearsay_free);
    std::size_t size = 0;
    update<maps>(map, [&](auto& state, hearsay::replica& me) {
      std::string joined;
      const auto found = find(map, state, wanted.key, joined);
      if (!found) return;
      taken.reset(copy_of(*found));
      size = found->size();
      write(map, state, me, wanted);
    });
    *value = taken.release();
    if (value_size != nullptr) *value_size = size;
    return found_if(*value != nullptr);
  });
}

hearsay_status hearsay_map_get_or_put(hearsay_object* map, const char* key, size_t key_size,
                                      const char* fresh, size_t fresh_size, int64_t ttl_ms, char** value,
                                      size_t* value_size) {
  reset(value, value_size);
  return guarded([&] {
    required(value, "value");
    const operation wanted{.key = bytes_of(key, key_size, "key"),
                           .value = bytes_of(fresh, fresh_size, "fresh"),
                           .lifetime = lifetime_of(map, ttl_ms)};
    std::unique_ptr<char, void (*)(void*)> copy(nullptr, hearsay_free);
    std::size_t size = 0;
    update<maps>(map, [&](auto& state, hearsay::replica& me) {
      std::string joined;
      const auto found = find(map, state, wanted.key, joined);
      const std::string_view stays = found.value_or(wanted.value);
      copy.reset(copy_of(stays));
      size = stays.size();
      if (!found) write(map, state, me, wanted);
    });
    *value = copy.release();
    if (value_size != nullptr) *value_size = size;
  });
}

hearsay_status hearsay_map_versions(hearsay_object* map, const char* key, size_t key_size,
                                    hearsay_entry** versions, size_t* count) {
  reset(versions, count);
  return guarded([&] {
    required(versions, "versions");
    required(count, "count");
    const std::string_view wanted = bytes_of(key, key_size, "key");
    peek<expiring>(map, [&](const auto& state) {
      std::deque<std::string> joined;
      const std::vector<hearsay_entry> all = versions_of(map, state, wanted, joined);
      *versions = packed(all);
      *count = all.size();
    });
  });
}

hearsay_status hearsay_map_put_if(hearsay_object* map, const char* key, size_t key_size, const char* value,
                                  size_t value_size, int64_t ttl_ms, const hearsay_entry* versions,
                                  size_t count) {
  return guarded([&] {
    const operation wanted{.key = bytes_of(key, key_size, "key"),
                           .value = bytes_of(value, value_size, "value"),
                           .lifetime = lifetime_of(map, ttl_ms)};
    const std::span expected(count != 0 ? required(versions, "versions") : versions, count);
    const auto content = [](const hearsay_entry& each) {
      return bytes_of(each.value, each.value_size, "value");
    };
    bool same = false;
    update<expiring>(map, [&](auto& state, hearsay::replica& me) {
      std::deque<std::string> joined;
      same = std::ranges::equal(versions_of(map, state, wanted.key, joined), expected, {}, content, content);
      if (same) write(map, state, me, wanted);
    });
    return same ? hearsay_status{HEARSAY_OK} : failed(HEARSAY_NOT_FOUND, "the key has other values by now");
  });
}

hearsay_status hearsay_map_ttl(hearsay_object* map, const char* key, size_t key_size, int64_t* ttl_ms) {
  reset(ttl_ms);
  return guarded([&] {
    required(ttl_ms, "ttl_ms");
    const std::string_view wanted = bytes_of(key, key_size, "key");
    std::optional<hearsay::deadline> end;
    peek<expiring>(map, [&](const auto& state) {
      if (has(map, state, wanted)) end = state.get(wanted)->until();
    });
    if (end && end != hearsay::deadline()) {
      std::uint64_t now = 0;
      map->object.visit([&](const auto& typed) { now = hearsay::detail::handle_access::wall(typed); });
      *ttl_ms = static_cast<int64_t>(std::max(end->milliseconds(), now + 1) - now);
    }
    return found_if(end.has_value());
  });
}

hearsay_status hearsay_map_touch(hearsay_object* map, const char* key, size_t key_size, int64_t ttl_ms) {
  return guarded([&] {
    operation wanted{.key = bytes_of(key, key_size, "key"), .lifetime = lifetime_of(map, ttl_ms)};
    std::optional<std::string> value;
    update<expiring>(map, [&](auto& state, hearsay::replica& me) {
      std::string joined;
      value = find(map, state, wanted.key, joined);
      if (!value) return;
      wanted.value = *value;
      write(map, state, me, wanted);
    });
    return found_if(value.has_value());
  });
}

hearsay_status hearsay_map_trim(hearsay_object* map, size_t max_keys, size_t max_bytes, size_t* removed) {
  return trim_map(map, max_keys, max_bytes, removed, bytes_map::order::oldest);
}

hearsay_status hearsay_map_evict(hearsay_object* map, size_t max_keys, size_t max_bytes, size_t* removed) {
  return trim_map(map, max_keys, max_bytes, removed, bytes_map::order::fair);
}

hearsay_status hearsay_set_toggle(hearsay_object* set, const hearsay_entry* entries, size_t count) {
  return guarded([&] {
    std::vector<std::string_view> all;
    for (const hearsay_entry& each : std::span(count != 0 ? required(entries, "entries") : entries, count))
      all.push_back(bytes_of(each.key, each.key_size, "key"));
    update<one_of<common::set>>(set, [&](common::set& state, hearsay::replica& me) {
      for (const std::string_view each : all) require_sendable(state, std::string(each));
      for (const std::string_view each : all)
        carry_out(state, me, operation{.key = each, .removes = state.contains(each)});
    });
  });
}

hearsay_status hearsay_write_all(hearsay_object* object, const hearsay_entry* entries, size_t count,
                                 int64_t ttl_ms) {
  return guarded([&] {
    const auto lifetime = lifetime_of(object, ttl_ms);
    std::vector<operation> all;
    all.reserve(count);
    for (const hearsay_entry& each : std::span(count != 0 ? required(entries, "entries") : entries, count)) {
      all.push_back({.key = bytes_of(each.key, each.key_size, "key"),
                     .removes = each.value == nullptr,
                     .value = each.value != nullptr ? bytes_of(each.value, each.value_size, "value") : "",
                     .lifetime = lifetime});
    }
    update<sets_and_maps>(object, [&](auto& state, hearsay::replica& me) {
      for (const operation& each : all) {  // a mutator that throws would leave the entries before it
        if (!each.removes) require_fit(object, state, each);
      }
      for (const operation& each : all) {
        if (!each.removes || has(object, state, each.key)) write(object, state, me, each);
      }
    });
  });
}

hearsay_status hearsay_size(hearsay_object* object, size_t* size) {
  reset(size);
  return guarded([&] {
    required(size, "size");
    peek<sized>(object, [&]<class T>(const T& state) {
      if constexpr (std::same_as<T, common::text>) {
        *size = state->text.size();
      } else if constexpr (expiring::has<T>) {
        *size = object->holds_bytes ? bytes_map::size(state) : state.size();
      } else {
        *size = state.size();
      }
    });
  });
}

hearsay_status hearsay_contains(hearsay_object* object, const char* key, size_t key_size) {
  return guarded([&] {
    const std::string_view wanted = bytes_of(key, key_size, "key");
    bool found = false;
    peek<keyed>(object, [&](const auto& state) { found = has(object, state, wanted); });
    return found_if(found);
  });
}

hearsay_status hearsay_remove(hearsay_object* object, const char* key, size_t key_size) {
  return guarded([&] {
    const operation wanted{.key = bytes_of(key, key_size, "key"), .removes = true};
    bool found = false;
    update<keyed>(object, [&](auto& state, hearsay::replica& me) {
      found = has(object, state, wanted.key);
      if (found) write(object, state, me, wanted);
    });
    return found_if(found);
  });
}

hearsay_status hearsay_clear(hearsay_object* object) {
  return guarded([&] {
    update<keyed>(object, []<class T>(T& state, hearsay::replica& me) {
      if constexpr (std::same_as<T, common::map>) {
        std::vector<std::string> keys;
        for (const auto& each : state) keys.push_back(each.first);
        for (const std::string& key : keys) state.erase(me, key);
      } else {
        state.clear(me);
      }
    });
  });
}

hearsay_status hearsay_entries(hearsay_object* object, hearsay_entry** entries, size_t* count) {
  reset(entries, count);
  return guarded([&] {
    required(entries, "entries");
    required(count, "count");
    read<keyed>(object, [&](const auto& state) {
      std::deque<std::string> joined;
      const std::vector<hearsay_entry> all = entries_of(object, state, joined);
      *entries = packed(all);
      *count = all.size();
    });
    std::ranges::sort(std::span(*entries, *count), {},
                      [](const hearsay_entry& each) { return std::string_view(each.key, each.key_size); });
  });
}
