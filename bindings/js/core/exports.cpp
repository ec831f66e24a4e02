// SPDX-License-Identifier: BSL-1.0
//
// The functions that replica_module.js calls. Each takes a number, the sizes of up to two strings in the
// input buffer, and two further numbers. It returns -1 after `message::failure`.

#include <vector>

#include "space_replica.hpp"

namespace hearsay::js {
namespace {

/// The class of the error in JavaScript.
enum class failure_kind : std::uint8_t { plain, type, range, forbidden, rethrown, memory };

std::string input;
std::unique_ptr<space_replica> space;
std::vector<std::unique_ptr<handle>> handles;

std::string_view first(std::size_t a) { return {input.data(), a}; }
std::string_view second(std::size_t a, std::size_t b) { return {input.data() + a, b}; }
std::span<const std::byte> bytes_in(std::string_view text) { return std::as_bytes(std::span(text)); }

double guarded(detail::function_ref<void()> work) {
  const auto fail = [](failure_kind kind, std::string_view text) {
    return tell(message::failure, text, static_cast<std::uint32_t>(kind)), -1;
  };
  try {
    return work(), 0;
  } catch (const failed_update&) {
    return fail(failure_kind::rethrown, {});
  } catch (const std::bad_alloc&) {
    return fail(failure_kind::memory, {});
  } catch (const gossip::access_error& error) {
    if (space->has_client()) space->client().renew_token(now());  // the user may have got the right meanwhile
    return fail(failure_kind::forbidden, error.what());
  } catch (const std::invalid_argument& error) {
    return fail(failure_kind::type, error.what());
  } catch (const json::exception& error) {
    return fail(failure_kind::type, error.what());
  } catch (const std::out_of_range& error) {
    return fail(failure_kind::range, error.what());
  } catch (const std::length_error& error) {
    return fail(failure_kind::range, error.what());
  } catch (const std::overflow_error& error) {
    return fail(failure_kind::range, error.what());
  } catch (const std::exception& error) {
    return fail(failure_kind::plain, error.what());
  }
}

void command(std::string_view what, std::string_view with, std::uint32_t slot) {
  if (what == "token") space->client().on_token(std::string(with), now());
  if (what == "no_token") space->client().on_no_token(std::string(with), now());
  if (what == "opened") space->client().on_open(now());
  if (what == "message") space->client().on_message(bytes_in(with), now());
  if (what == "closed") space->client().on_close(std::string(with), now());
  if (what == "online" || what == "offline") space->client().set_online(what == "online", now());
  if (what == "greet_tab") space->greet_tab(slot);
  if (what == "tab") space->on_tab(slot, bytes_in(with));
  if (what == "forget_tab") space->forget_tab(slot);
  if (what == "merge") space->merge(slot, bytes_in(with));
  if (what == "erase") space->engine().erase(std::string(with), now());
  if (what == "begin_anew") space->log().begin_anew();
  if (what == "take_entry") {
    const record_log::entry next = space->take_entry();
    tell(message::entry, next.data, next.replaces ? 1 : 0);
  }
}

}  // namespace

/// Makes the input buffer so large, and returns its address, or 0.
HEARSAY_EXPORT("room") const char* make_room(std::size_t size) try {
  return (input = std::string(size, '\0')).data();
} catch (const std::exception&) {
  return nullptr;
}

/// Takes whether there is a slot, the options in JSON, and the entries of the slot. The result says whether
/// they were damaged.
HEARSAY_EXPORT("start") double start(std::uint32_t stores, std::size_t a, std::size_t b) {
  return guarded([&] {
    const json given = json::parse(first(a));
    space = std::make_unique<space_replica>(
        spaces::client::options{given.at("servers"), given.at("space"), given.at("user")},
        bytes_in(second(a, b)), stores != 0);
    tell_result(space->log().was_damaged());
  });
}

HEARSAY_EXPORT("command") double run_command(std::uint32_t slot, std::size_t a, std::size_t b) {
  return guarded([&] { command(first(a), second(a, b), slot); });
}

/// Returns the milliseconds until the next turn.
HEARSAY_EXPORT("turn") double run_turn() {
  gossip::duration pause{0};
  return guarded([&] { pause = space->turn(); }) +
         std::max(std::chrono::duration<double, std::milli>(pause).count(), 0.0);
}

/// See `gossip::engine::take_discarded`. The second function takes the result of the first one.
HEARSAY_EXPORT("start_wait") double start_wait() {
  return guarded([] {
    const auto [writes, discards, reported] = space->engine().start_wait(now());
    tell_result(json::array({writes, discards, reported}));
  });
}
HEARSAY_EXPORT("take_discarded") double take_discarded(std::uint32_t, std::size_t a) {
  return guarded([&] {
    const json start = json::parse(first(a));
    tell_result(space->engine().take_discarded({start.at(0), start.at(1), start.at(2)}));
  });
}

/// `since` is a value of `performance.now()`.
HEARSAY_EXPORT("refuses") double refuses(std::uint32_t, std::size_t, std::size_t, double since) {
  return guarded(
      [&] { tell_result(json(space->refuses(gossip::instant(static_cast<std::int64_t>(since * 1e6))))); });
}

HEARSAY_EXPORT("changes") double changes() { return static_cast<double>(space->changes()); }
HEARSAY_EXPORT("saved") double saved() { return static_cast<double>(space->saved()); }
HEARSAY_EXPORT("logged") double logged() { return static_cast<double>(space->logged()); }
HEARSAY_EXPORT("has_entry") bool has_entry() { return space->log().has_changes(); }
HEARSAY_EXPORT("written") bool is_written() { return space->engine().is_written(); }
HEARSAY_EXPORT("complete") bool is_complete() {
  return space->log().noted.complete || space->engine().caught_up();
}
HEARSAY_EXPORT("caught_up") bool has_caught_up() { return space->engine().caught_up(); }
HEARSAY_EXPORT("connected") bool is_connected() {
  return space->has_client() && space->client().is_admitted();
}
HEARSAY_EXPORT("ban") int ban() { return static_cast<int>(space->engine().ban()); }

/// Takes the kind and the name, or the handle of a document, "inner_text" and a path. The result is the
/// number of the new handle.
HEARSAY_EXPORT("open") double open_object(std::uint32_t whole, std::size_t a, std::size_t b) {
  return guarded([&] {
    const auto number = static_cast<std::uint32_t>(handles.size());
    const std::string name(second(a, b));
    handles.push_back(first(a) == "inner_text" ? open_inner_text(*handles.at(whole), name, number)
                                               : open_handle(space->engine(), first(a), name, number));
    tell_result(number);
  });
}

// See `handle`.
HEARSAY_EXPORT("apply") double apply_to(std::uint32_t which, std::size_t a) {
  return guarded([&] { tell_result(handles.at(which)->apply(json::parse(first(a)))); });
}
HEARSAY_EXPORT("query") double query(std::uint32_t which, std::size_t a) {
  return guarded([&] { tell_result(handles.at(which)->query(json::parse(first(a)))); });
}
HEARSAY_EXPORT("write")
double write_to(std::uint32_t which, std::size_t a, std::size_t b, std::size_t x, std::size_t y) {
  return guarded([&] { handles.at(which)->write(first(a), second(a, b), x, y); });
}
HEARSAY_EXPORT("update") double update(std::uint32_t which) {
  return guarded([&] { handles.at(which)->update(); });
}
HEARSAY_EXPORT("news") double take_news(std::uint32_t which) {
  return guarded([&] { tell_result(handles.at(which)->take_news()); });
}
HEARSAY_EXPORT("unfollow") double unfollow(std::uint32_t which) {
  return guarded([&] { handles.at(which)->unfollow(); });
}

}  // namespace hearsay::js

#ifdef __wasm__
// For `std::random_device`. That of Emscripten 3.1 aborts.
extern "C" int getentropy(void* data, std::size_t size) { return hearsay::js::fill_random(data, size), 0; }
#endif
