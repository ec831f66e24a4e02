// SPDX-License-Identifier: BSL-1.0
#include <httplib.h>
#include <netinet/in.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <fstream>
#include <optional>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>

#include <hearsay/common.hpp>
#include <hearsay/node.hpp>

#include "common/http_loop.hpp"
#include "tests/catch.hpp"
#include "tests/folder.hpp"
#include "web/server.hpp"

namespace server_test {

using web::json;

struct answer {
  int status = 0;
  json body;
};

struct site {
  explicit site(const web::pages_options& options = {.documents = 10}, const std::string& auth = "",
                const std::string& folder = "", const web::server_options& serves = {})
      : pages(node, options), server(pages, serves) {
    std::signal(SIGPIPE, SIG_IGN);
    if (!auth.empty()) pages.on_access(web::ask_application(auth));
    if (!folder.empty()) server.add_folder(folder);
    serving = std::jthread([this] { server.run(); });
  }
  ~site() { server.stop(); }

  httplib::Client http() const {
    httplib::Client client("127.0.0.1", server.port());
    client.set_read_timeout(60);
    return client;
  }
  answer ask(json request, const std::string& cookie = "") {
    request.emplace("page", "p");
    request.emplace("id", std::to_string(++requests));
    const auto got = http().Post("/hearsay/ask", {{"Cookie", cookie}}, request.dump(), "application/json");
    REQUIRE(got);
    return {got->status, json::parse(got->body)};
  }
  answer add(const std::string& name, const std::string& cookie = "") {
    return ask({{"do", "add"}, {"object", name}, {"kind", "counter"}, {"by", 1}}, cookie);
  }
  std::int64_t count(const std::string& name) { return node.open<hearsay::common::counter>(name).value(); }

  hearsay::node node;
  web::pages pages;
  web::server server;
  std::jthread serving;
  int requests = 0;
};

/// A connection for events. It needs no thread.
class events {
 public:
  explicit events(const site& at, const std::string& query = "")
      : socket_(::socket(AF_INET, SOCK_STREAM, 0)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(static_cast<std::uint16_t>(at.server.port()));
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    const std::string request = "GET /hearsay/events" + query + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
    REQUIRE(::connect(socket_, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0);
    REQUIRE(::write(socket_, request.data(), request.size()) == std::ssize(request));
  }
  events(const events&) = delete;
  events& operator=(const events&) = delete;
  ~events() { ::close(socket_); }

  /// The data of the next event that begins like this, or null if the connection ends before it.
  json after(const std::string& beginning) {
    const std::string mark = beginning + "\ndata: ";
    for (const auto end = std::chrono::steady_clock::now() + std::chrono::minutes(2);;) {
      REQUIRE(std::chrono::steady_clock::now() < end);
      const std::size_t at = text_.find(mark), last = text_.find("\n\n", at);
      if (last != std::string::npos) {
        const std::string data = text_.substr(at + mark.size(), last - at - mark.size());
        text_.erase(0, last);
        return json::parse(data);
      }
      std::string more(4096, ' ');
      const auto size = ::read(socket_, more.data(), more.size());
      if (size <= 0) return nullptr;
      text_.append(more, 0, static_cast<std::size_t>(size));
    }
  }

 private:
  int socket_;
  std::string text_;
};

json follow(const std::string& page, const json& hello, const std::string& name,
            const std::string& kind = "counter") {
  return {{"page", page},
          {"do", "follow"},
          {"stream", hello.at("stream")},
          {"objects", {{name, 0}}},
          {"kinds", {{name, kind}}}};
}

TEST_CASE("pages open objects by kind and name, within a limit") {
  site here({.documents = 2});
  here.pages.share("named", here.node.open<hearsay::common::counter>("named"));
  CHECK(here.add("a").body.at("value") == 1);
  const answer wrong = here.add(std::string(300, 'n'));
  CHECK(wrong.body.value("refused", false));
  const json element{{"do", "set"}, {"object", "named"}, {"kind", "set"}, {"key", "k"}, {"value", true}};
  CHECK(here.ask(element).status == 200);
  CHECK(here.node.open<hearsay::common::set>("named").contains("k"));

  const answer beyond = here.add("b");
  CHECK(beyond.status == 503);
  CHECK(!beyond.body.contains("refused"));  // the page keeps its write
  CHECK(here.add("a").body.at("value") == 2);
  CHECK(here.add("named").body.at("value") == 1);
}

TEST_CASE("by default, pages reach only what the program shares") {
  site here{web::pages_options()};
  CHECK(here.add("a").status == 404);
  CHECK(here.count("a") == 0);
}

TEST_CASE("the first news of an object that a page has opened has its values") {
  site here;
  here.node.stop();  // it calls no listener any more
  here.node.open<hearsay::common::map>("a").update([](auto& map, auto& me) { map.put(me, "k", "v"); });
  events stream(here, "?page=p");
  here.ask(follow("p", stream.after("hello\nid: p"), "a", "map"));
  CHECK(stream.after("id: p").at("a").at("values") == json{{"k", "v"}});
}

TEST_CASE("a page sees that its text was erased, and can write a new one") {
  site here;
  hearsay::any_object note(here.node, hearsay::kind::text, "note");
  note.apply({{"do", "append"}, {"text", "old"}});
  events stream(here, "?page=p");
  here.ask(follow("p", stream.after("hello\nid: p"), "note", "text"));
  CHECK(stream.after("id: p").at("note").at("text") == "old");
  here.node.erase("note");
  const json news = stream.after("id: p").at("note");
  CHECK(news.at("text") == "");
  here.ask({{"do", "edit"},
            {"object", "note"},
            {"kind", "text"},
            {"at", news.at("seen")},
            {"changes", {{0, 0, "new"}}}});
  CHECK(note.value() == "new");
}

TEST_CASE("a request that is too deep to be copied is refused, whatever its kind") {
  hearsay::node node;
  web::pages all(node, {.documents = 1});
  const std::string deep = std::string(200'000, '[') + std::string(200'000, ']');
  const std::string kind = GENERATE("map", "document");
  CHECK_THROWS_WITH(all.ask(R"({"page": "p", "id": "1", "do": "set", "object": "a", "kind": ")" + kind +
                                R"(", "value": )" + deep + '}',
                            {}),
                    "A request can have 300 levels.");
}

TEST_CASE("a long request has more time than a short one") {
  site here({.documents = 1}, "", "", {.body_time = std::chrono::seconds(0)});
  CHECK(here.ask({{"do", "here"}, {"name", "Ann"}, {"padding", std::string(100'000, ' ')}}).status == 200);
}

TEST_CASE("a request that arrives again after later ones is carried out once") {
  site here;
  const json first{{"id", "late"}, {"do", "add"}, {"object", "a"}, {"kind", "counter"}, {"by", 10}};
  here.ask(first);
  here.add("a");
  CHECK(here.ask(first).status == 200);
  CHECK(here.count("a") == 11);
}

TEST_CASE("one connection carries the events of several pages") {
  site here;
  events stream(here);
  const json token = stream.after("event: connection").at("connection");
  for (const std::string page : {"p", "q"}) {
    here.ask({{"page", page}, {"do", "join"}, {"connection", token}});
    here.ask(follow(page, stream.after("hello\nid: " + page), page));
    CHECK(stream.after("id: " + page).at(page).at("values").at("value") == 0);
  }
  here.ask({{"page", "p"}, {"do", "leave"}, {"connection", token}});
  CHECK(here.pages.people().at(here.node.id()).size() == 1);
  here.add("q");
  CHECK(stream.after("id: q").at("q").at("values").at("value") == 1);
  CHECK(here.ask({{"do", "join"}, {"connection", "another"}}).status == 404);
}

TEST_CASE("the application decides who reads and writes") {
  std::atomic<bool> revoked = false;
  httplib::Server application;
  application.Get("/auth", [&](const httplib::Request& request, httplib::Response& response) {
    const std::string cookie = request.get_header_value("Cookie");
    // Some versions of cpp-httplib decode the header.
    const bool known = request.get_header_value("X-Hearsay-Name").starts_with("a") &&
                       request.get_header_value("X-Hearsay-Kind") == "counter";
    const bool may =
        cookie == "writer" || (!revoked && request.get_header_value("X-Hearsay-Access") == "read");
    response.status = cookie.empty() ? 401 : cookie == "moved" ? 302 : known && may ? 204 : 403;
  });
  const int port = application.bind_to_any_port("127.0.0.1");
  web::http_loop loop(application, "127.0.0.1", port);
  std::optional<std::jthread> running([&] { loop.run(); });
  site here({.documents = 1, .recheck = std::chrono::seconds(1)},
            "http://127.0.0.1:" + std::to_string(port) + "/auth");

  const std::string name = "a\r\nX-Hearsay-Kind: set";
  for (const auto& [cookie, status] : {std::pair{"", 401}, {"reader", 403}, {"moved", 503}}) {
    const answer got = here.add(name, cookie);
    CHECK(got.status == status);
    CHECK(got.body.value("denied", false));
    CHECK(!got.body.contains("refused"));
  }
  CHECK(here.add("b", "writer").status == 403);  // and has not used up the one document
  CHECK(here.add(name, "writer").status == 200);

  events stream(here, "?page=p");
  const json request = follow("p", stream.after("hello\nid: p"), name);
  CHECK(here.ask(request).body["denied"][name]["status"] == 401);
  CHECK(here.ask(request, "reader").body == json::object());
  CHECK(stream.after("id: p").at(name).at("values").at("value") == 1);
  revoked = true;
  CHECK(stream.after("id: p").is_null());

  loop.stop();
  running.reset();
  CHECK(here.add(name, "writer").status == 503);
  CHECK(here.count(name) == 1);
  CHECK_THROWS_AS(web::ask_application("localhost:3000"), std::invalid_argument);
}

TEST_CASE("a node holds 1000 idle pages") {
  rlimit files{};
  getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = files.rlim_max;
  REQUIRE(setrlimit(RLIMIT_NOFILE, &files) == 0);
  site here;
  std::deque<events> all;
  for (std::size_t i = 0; i < 1000; ++i) {
    const std::string page = std::to_string(i);
    here.pages.ask([&] {
      json request = follow(page, all.emplace_back(here, "?page=" + page).after("hello\nid: " + page), "a");
      request["id"] = "1";
      return request.dump();
    }());
    all.back().after("id: " + page);
  }
  here.add("a");
  for (std::size_t i = 0; i < 1000; ++i)
    REQUIRE(all[i].after("id: " + std::to_string(i)).at("a").at("values").at("value") == 1);
}

TEST_CASE("other sites may link to any page, and browsers may keep it") {
  const testing::folder folder;
  folder.file("second.html", "first version");
  site here({}, "", folder.path());
  const httplib::Headers link{
      {"Sec-Fetch-Site", "cross-site"}, {"Sec-Fetch-Dest", "document"}, {"Accept-Encoding", "gzip, br"}};
  const auto first = here.http().Get("/second.html", link);
  CHECK(first->body == "first version");
  CHECK(first->get_header_value("Content-Encoding") != "br");
  CHECK(here.http().Get("/hearsay/events", link)->status == 403);
  CHECK(here.http()
            .Get("/second.html", {{"Sec-Fetch-Site", "cross-site"}, {"Sec-Fetch-Dest", "script"}})
            ->status == 403);

  const httplib::Headers again{{"If-None-Match", first->get_header_value("ETag")}};
  CHECK(here.http().Get("/second.html", again)->status == 304);
  folder.file("second.html", "the next version");
  CHECK(here.http().Get("/second.html", again)->body == "the next version");
}

}  // namespace server_test
