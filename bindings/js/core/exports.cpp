// SPDX-License-Identifier: BSL-1.0
//
// The functions that replica_instance.js calls. Each takes the number of a space, another number, the sizes
// of up to two strings in the input buffer, and two further numbers. It returns -1 after `message::failure`.

#include <unordered_map>
#include <vector>

#include "space_replica.hpp"

namespace hearsay::js {
namespace {

/// The class of the error in JavaScript.
enum class failure_kind : std::uint8_t { plain, type, range, forbidden, rethrown, memory };

class sockets final : public spaces::connection_pool::host {
  void dial(std::uint32_t which, const std::string& server) override { tell(message::dial, server, which); }
  void send(std::uint32_t to, bytes data) override { tell(message::send, data, to); }
  std::size_t unsent(std::uint32_t of) const override { return static_cast<std::size_t>(unsent_bytes(of)); }
  void hang_up(std::uint32_t which) override { tell(message::hang_up, std::string_view(), which); }
};

sockets real_sockets;
spaces::connection_pool connections(real_sockets);

using space_number = std::uint32_t;
struct open_space {
  open_space(space_number number, const json& given, std::span<const std::byte> entries, bool stores)
      : link(connections, given.at("group"), [number] { tell(message::wake, std::string_view(), number); }),
        content({given.at("servers"), given.at("space"), given.at("user")}, link, entries, stores) {}

  spaces::connection_pool::member link;
  space_replica content;
  std::vector<std::unique_ptr<handle>> handles;
};

std::string input;
std::unordered_map<space_number, open_space> all_spaces;

space_replica& space(space_number in) { return all_spaces.at(in).content; }
handle& handle_at(space_number in, std::uint32_t which) { return *all_spaces.at(in).handles.at(which); }
std::string_view first(std::size_t a) { return {input.data(), a}; }
std::string_view second(std::size_t a, std::size_t b) { return {input.data() + a, b}; }
std::span<const std::byte> bytes_in(std::string_view text) { return std::as_bytes(std::span(text)); }

double guarded(space_number in, detail::function_ref<void()> work) {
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
    if (space(in).has_client())
      space(in).client().renew_token(now());  // the user may have got the right meanwhile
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

void command(space_number in, std::string_view what, std::string_view with, std::uint32_t slot) {
  if (what == "token") space(in).client().on_token(std::string(with), now());
  if (what == "no_token") space(in).client().on_no_token(std::string(with), now());
  if (what == "hand_over") space(in).hand_over();
  if (what == "stop") all_spaces.at(in).link.hang_up();
  if (what == "online" || what == "offline") space(in).client().set_online(what == "online", now());
  if (what == "greet_tab") space(in).greet_tab(slot);
  if (what == "tab") space(in).on_tab(slot, bytes_in(with));
  if (what == "forget_tab") space(in).forget_tab(slot);
  if (what == "merge") space(in).merge(slot, bytes_in(with));
  if (what == "erase") space(in).engine().erase(std::string(with), now());
  if (what == "compact") space(in).make_room();
  if (what == "begin_anew") space(in).log().begin_anew();
  if (what == "take_entry") {
    const record_log::entry next = space(in).take_entry();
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
HEARSAY_EXPORT("start") double start(space_number in, std::uint32_t stores, std::size_t a, std::size_t b) {
  return guarded(in, [&] {
    all_spaces.try_emplace(in, in, json::parse(first(a)), bytes_in(second(a, b)), stores != 0);
    tell_result(space(in).log().was_damaged());
  });
}

/// Frees a space that has had the command "stop".
HEARSAY_EXPORT("drop") double drop(space_number in) { return all_spaces.erase(in), 0; }

/// Takes the entries of a slot as the second string, and needs no space. The result says whether a server has
/// all their changes.
HEARSAY_EXPORT("is_saved") double is_saved(space_number in, std::uint32_t, std::size_t a, std::size_t b) {
  return guarded(in, [&] {
    const record_log log(bytes_in(second(a, b)));
    tell_result(!log.noted.unsaved && !log.was_damaged());
  });
}

/// Takes an event of a socket, and its data. It needs no space.
HEARSAY_EXPORT("socket")
double on_socket(space_number in, std::uint32_t which, std::size_t a, std::size_t b) {
  return guarded(in, [&] {
    if (first(a) == "opened") connections.on_open(which);
    if (first(a) == "message") connections.on_message(which, bytes_in(second(a, b)), now());
    if (first(a) == "closed") connections.on_close(which, std::string(second(a, b)));
  });
}

HEARSAY_EXPORT("command")
double run_command(space_number in, std::uint32_t slot, std::size_t a, std::size_t b) {
  return guarded(in, [&] { command(in, first(a), second(a, b), slot); });
}

/// Returns the milliseconds until the next turn.
HEARSAY_EXPORT("turn") double run_turn(space_number in) {
  gossip::duration pause{0};
  return guarded(in, [&] { pause = space(in).turn(); }) +
         std::max(std::chrono::duration<double, std::milli>(pause).count(), 0.0);
}

/// See `gossip::engine::take_discarded`. The second function takes the result of the first one.
HEARSAY_EXPORT("start_wait") double start_wait(space_number in) {
  return guarded(in, [&] {
    const auto [writes, discards, reported] = space(in).engine().start_wait(now());
    tell_result(json::array({writes, discards, reported}));
  });
}
HEARSAY_EXPORT("take_discarded") double take_discarded(space_number in, std::uint32_t, std::size_t a) {
  return guarded(in, [&] {
    const json start = json::parse(first(a));
    tell_result(space(in).engine().take_discarded({start.at(0), start.at(1), start.at(2)}));
  });
}

/// `since` is a value of `performance.now()`.
HEARSAY_EXPORT("refuses")
double refuses(space_number in, std::uint32_t, std::size_t, std::size_t, double since) {
  return guarded(in, [&] { tell_result(json(space(in).refuses(instant_of(since)))); });
}

HEARSAY_EXPORT("changes") double changes(space_number in) { return static_cast<double>(space(in).changes()); }
HEARSAY_EXPORT("saved") double saved(space_number in) { return static_cast<double>(space(in).saved()); }
HEARSAY_EXPORT("logged") double logged(space_number in) { return static_cast<double>(space(in).logged()); }
HEARSAY_EXPORT("has_entry") bool has_entry(space_number in) { return space(in).log().has_changes(); }
HEARSAY_EXPORT("written") bool is_written(space_number in) { return space(in).engine().is_written(); }
HEARSAY_EXPORT("copying") bool is_copying(space_number in) { return space(in).engine().transferring(); }
HEARSAY_EXPORT("complete") bool is_complete(space_number in) {
  return space(in).log().noted.complete || space(in).engine().caught_up();
}
HEARSAY_EXPORT("caught_up") bool has_caught_up(space_number in) { return space(in).engine().caught_up(); }
HEARSAY_EXPORT("connected") bool is_connected(space_number in) {
  return space(in).has_client() && space(in).client().is_admitted();
}
HEARSAY_EXPORT("ban") int ban(space_number in) { return static_cast<int>(space(in).engine().ban()); }

/// Takes the kind and the name, or the handle of a document, "inner_text" and a path. The result is the
/// number of the new handle.
HEARSAY_EXPORT("open")
double open_object(space_number in, std::uint32_t whole, std::size_t a, std::size_t b) {
  return guarded(in, [&] {
    auto& handles = all_spaces.at(in).handles;
    const auto number = static_cast<std::uint32_t>(handles.size());
    const std::string name(second(a, b));
    handles.push_back(first(a) == "inner_text" ? open_inner_text(*handles.at(whole), name, number)
                                               : open_handle(space(in).engine(), first(a), name, number));
    tell_result(number);
  });
}

// See `handle`.
HEARSAY_EXPORT("apply") double apply_to(space_number in, std::uint32_t which, std::size_t a) {
  return guarded(in, [&] { tell_result(handle_at(in, which).apply(json::parse(first(a)))); });
}
HEARSAY_EXPORT("query") double query(space_number in, std::uint32_t which, std::size_t a) {
  return guarded(in, [&] { tell_result(handle_at(in, which).query(json::parse(first(a)))); });
}
HEARSAY_EXPORT("write")
double write_to(space_number in, std::uint32_t which, std::size_t a, std::size_t b, std::size_t x,
                std::size_t y) {
  return guarded(in, [&] { handle_at(in, which).write(first(a), second(a, b), x, y); });
}
HEARSAY_EXPORT("update") double update(space_number in, std::uint32_t which) {
  return guarded(in, [&] { handle_at(in, which).update(); });
}
HEARSAY_EXPORT("news") double take_news(space_number in, std::uint32_t which) {
  return guarded(in, [&] { tell_result(handle_at(in, which).take_news()); });
}
HEARSAY_EXPORT("unfollow") double unfollow(space_number in, std::uint32_t which) {
  return guarded(in, [&] { handle_at(in, which).unfollow(); });
}

}  // namespace hearsay::js

#ifdef __wasm__
// For `std::random_device`. That of Emscripten 3.1 aborts.
extern "C" int getentropy(void* data, std::size_t size) { return hearsay::js::fill_random(data, size), 0; }
#endif
