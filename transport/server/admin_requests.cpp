// SPDX-License-Identifier: BSL-1.0
#include "transport/server/admin_requests.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <strings.h>

#include <algorithm>
#include <charconv>

#include "transport/server/operations.hpp"
#include "transport/websocket/target.hpp"

namespace hearsay::transport {
namespace {

using nlohmann::json;

constexpr std::size_t changes_at_once = 1000;

struct http_error : std::runtime_error {
  http_error(unsigned code, const std::string& text, std::string methods = {})
      : std::runtime_error(text), status(code), allow(std::move(methods)) {}
  unsigned status;
  std::string allow;
};

websocket::response reply(const json& body, unsigned status = 200) {
  return {status, body.dump(-1, ' ', false, json::error_handler_t::replace) + '\n'};
}

void require_admin(server_thread& server, const websocket::request& asked, const std::string& spaces) {
  const std::string header = asked.header("authorization");
  constexpr std::string_view scheme = "Bearer ";
  const bool has_token = ::strncasecmp(header.c_str(), scheme.data(), scheme.size()) == 0;
  if (!has_token && !server.options().local_only)
    throw http_error(401, "send a token in the header 'Authorization: Bearer TOKEN'");
  spaces::grant allowed;
  try {
    allowed = server.options().authorize(has_token ? header.substr(scheme.size()) : "", spaces);
    server.call([&](const spaces::server& of, auto) { of.check(allowed); });
  } catch (const spaces::refusal& why) {
    throw http_error(why.cause() == spaces::reason::busy ? 503 : 401,
                     fmt::format("the token is refused: {}", why.what()));
  } catch (...) {  // its text may be a secret of the server
    server.log("a token cannot be checked: " + gossip::describe(std::current_exception()));
    throw http_error(503, "the server cannot check tokens at the moment");
  }
  if (allowed.access != spaces::right::admin) throw http_error(403, "the token needs the access 'admin'");
}

json list_changes(server_thread& server, const std::string& since, const std::string& prefix) {
  std::int64_t cursor = 0;
  const auto [end, error] = std::from_chars(since.data(), since.data() + since.size(), cursor);
  if (!since.empty() && (error != std::errc() || end != since.data() + since.size()))
    throw std::invalid_argument(
        fmt::format("{:?} is no cursor: send that of the last answer, or none", since));
  const changed_spaces found = server.disk().reader()->changes(cursor, prefix, changes_at_once);
  auto page = json::array();
  for (const auto& [space, deleted] : found.page)
    page.push_back({{"name", space.name}, {"bytes", space.bytes}, {"deleted", deleted}});
  return {{"spaces", std::move(page)}, {"cursor", std::to_string(found.cursor)}, {"more", found.more}};
}

json read_space(server_thread& server, const std::string& space) {
  server.call([&](const spaces::server& of, auto) {
    if (of.is_saving_removal(space))
      throw http_error(
          503, fmt::format("the removal of the space '{}' is not on the disk yet: ask again later", space));
    if (of.is_erased(space)) throw http_error(410, fmt::format("the space '{}' was deleted", space));
    if (of.is_moved(space))
      throw http_error(421, fmt::format("the space '{}' has moved: ask the server that has it now", space));
  });
  std::optional<space_reading> found = read_from_disk(server, space);
  if (!found) throw http_error(404, fmt::format("nobody has written to the space '{}'", space));
  return {{"name", space}, {"objects", std::move(found->objects)}, {"checksum", found->checksum}};
}

void require_method(const websocket::request& asked, std::initializer_list<std::string_view> methods) {
  if (std::ranges::count(methods, asked.method) != 0) return;
  const std::string all = fmt::format("{}", fmt::join(methods, ", "));
  throw http_error(405, fmt::format("this address does not take the method {:?}: use {}", asked.method, all),
                   all);
}

json route(server_thread& server, const websocket::request& asked) {
  websocket::target to(asked.target);
  const std::string name = to.path.substr(std::min(to.path.size(), std::string_view("/spaces/").size()));
  if (to.path == "/spaces") {
    require_method(asked, {"GET", "HEAD"});
    to.query.try_emplace("since", to.query["cursor"]);  // as the answer calls it
    const std::string& prefix = to.query["prefix"];
    if (!prefix.empty()) spaces::check_name(prefix);
    require_admin(server, asked, prefix + '*');
    server.call([&](const spaces::server& of, auto) { of.require_copied(prefix + '*'); });
    return list_changes(server, to.query["since"], prefix);
  }
  if (to.path.starts_with("/spaces/")) {
    require_method(asked, {"GET", "HEAD", "DELETE"});
    spaces::check_name(name);
    require_admin(server, asked, name);
    if (asked.method != "DELETE") return read_space(server, name);
    erase_space(server, name);
    return {{"deleted", name}};
  }
  if (to.path.starts_with("/moved/")) {
    require_method(asked, {"POST"});
    const std::string space = to.path.substr(std::string_view("/moved/").size());
    spaces::check_name(space);
    require_admin(server, asked, space);
    const std::string& checksum = to.query["checksum"];
    if (!erase_moved_space(server, space, checksum))
      throw http_error(
          409, fmt::format("'{}' has other updates here than at the checksum {:?}, so it stays. Repeat "
                           "the request with a new checksum",
                           space, checksum));
    return {{"moved", space}};
  }
  if (to.path.starts_with("/revoke/")) {
    require_method(asked, {"POST"});
    require_admin(server, asked, "*");  // the user loses all spaces
    revoke_user(server, name);
    return {{"revoked", name}};
  }
  if (to.path.starts_with("/accept/")) {
    require_method(asked, {"POST"});
    require_admin(server, asked, "*");
    if (!server.disk().find(name)) throw http_error(404, fmt::format("this server has no space {:?}", name));
    server.disk().load(name, [](auto, auto) {});  // throws for an unreadable page, which nobody can accept
    server.call([&](spaces::server& of, gossip::instant now) { of.accept_damage(name, now); });
    return {{"accepted", name}};
  }
  throw http_error(404,
                   "the requests are GET /spaces, GET /spaces/NAME, DELETE /spaces/NAME, POST /moved/NAME, "
                   "POST /revoke/USER and POST /accept/NAME, without a prefix. For a WebSocket, a proxy has "
                   "to pass the header Upgrade on");
}

}  // namespace

websocket::response answer_admin(server_thread& server, const websocket::request& asked) try {
  return reply(route(server, asked));
} catch (const http_error& error) {
  websocket::response answer = reply({{"error", error.what()}}, error.status);
  answer.allow = error.allow;
  return answer;
} catch (const std::invalid_argument& error) {
  return reply({{"error", error.what()}}, 400);
} catch (const std::exception& error) {
  return reply({{"error", error.what()}}, 503);
}

}  // namespace hearsay::transport
