// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "nodes.hpp"
#include "tests/catch.hpp"
#include "tests/folder.hpp"
#include "tests/paths.hpp"

using testing::board_node;
using json = nlohmann::json;

namespace {

/// Three nodes that share a board.
struct three_nodes {
  three_nodes() : a("Ann", {}, testing::three_columns), b("Bob", {a.endpoint()}), c("Cleo", {a.endpoint()}) {
    for (auto* each : {&a, &b, &c}) {
      each->wait_for_event([seen = 0u](const json& news) mutable {
        if (news.contains("members")) seen = static_cast<unsigned>(news.at("members").size());
        return seen == 3;
      });
    }
    for (auto* each : {&b, &c}) each->until([](const json& now) { return now.at("columns").size() == 3; });
  }
  /// Checks that all three nodes show the board `expected` and hold the same bytes.
  void all_equal(const std::string& expected) {
    for (auto* each : {&a, &b, &c}) {
      each->until([&](const json& now) { return now.dump() == expected; });
      CHECK(each->get("/state") == a.get("/state"));
    }
  }
  board_node a, b, c;
};

/// Sends bytes to a port of this machine, which may refuse to read them all, and reads until the connection
/// is closed.
void send_to(int port, const std::string& bytes) {
  const int socket = ::socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in to{};
  to.sin_family = AF_INET;
  to.sin_port = htons(static_cast<std::uint16_t>(port));
  to.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  REQUIRE(::connect(socket, reinterpret_cast<const sockaddr*>(&to), sizeof to) == 0);
  static_cast<void>(::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL));
  char received[1000];
  while (::recv(socket, received, sizeof received, 0) > 0) {
  }
  ::close(socket);
}

bool has_notes(const json& board, std::size_t count) { return board.at("notes").size() == count; }

}  // namespace

TEST_CASE("a note and all changes to it reach every node") {
  three_nodes nodes;
  const auto made = nodes.a.ask({{"do", "create"}, {"column", nodes.a.column()}, {"title", "Paint"}});
  const auto id = made.at("id").get<std::string>();
  for (auto* each : {&nodes.b, &nodes.c}) each->until([](const json& now) { return has_notes(now, 1); });
  nodes.b.ask({{"do", "write"}, {"note", id}, {"text", "Two coats"}});
  nodes.c.ask({{"do", "write"}, {"note", id}, {"title", "Paint the fence"}});
  nodes.c.ask({{"do", "tag"}, {"note", id}, {"tag", "garden"}});
  nodes.a.ask({{"do", "vote"}, {"note", id}});
  const auto all = nodes.a.until([](const json& now) {
    const auto& note = now.at("notes").at(0);
    return note.at("text") == "Two coats" && note.at("title") == "Paint the fence" && note.at("votes") == 1 &&
           note.at("tags").size() == 1;
  });
  nodes.all_equal(all.dump());
  nodes.c.ask({{"do", "untag"}, {"note", id}, {"tag", "garden"}});
  nodes.b.until([](const json& now) { return now.at("notes").at(0).at("tags").empty(); });
}

TEST_CASE("edits that are made while a node is offline merge to one board on all three nodes") {
  three_nodes nodes;
  const auto id = nodes.a.ask({{"do", "create"}, {"column", nodes.a.column()}, {"title", "Paint"}}).at("id");
  for (auto* each : {&nodes.b, &nodes.c}) each->until([](const json& now) { return has_notes(now, 1); });
  nodes.c.ask({{"do", "online"}, {"on", false}});
  nodes.c.wait_for_event([](const json& news) { return news.value("online", true) == false; });
  nodes.c.ask({{"do", "write"}, {"note", id}, {"text", "written offline"}});
  nodes.c.ask({{"do", "create"}, {"column", nodes.c.column(1)}, {"title", "made offline"}});
  nodes.a.ask({{"do", "remove"}, {"note", id}});
  nodes.b.ask({{"do", "create"}, {"column", nodes.b.column(1)}, {"title", "made meanwhile"}});
  nodes.a.until([](const json& now) {
    return has_notes(now, 1) && now.at("notes").at(0).at("title") == "made meanwhile";
  });
  nodes.a.wait_for_event(
      [](const json& news) { return news.contains("members") && news.at("members").size() == 2; });
  CHECK(nodes.c.board().at("notes").size() == 2);

  nodes.c.ask({{"do", "online"}, {"on", true}});
  const auto all = nodes.a.until([](const json& now) { return has_notes(now, 3); });
  nodes.all_equal(all.dump());
  CHECK(nodes.b.note(id).at("kept") == "Ann");
  CHECK(nodes.b.note(id).at("text") == "written offline");
}

TEST_CASE("people are shown with their current note, and disappear with their page or node") {
  three_nodes nodes;
  const auto id = nodes.a.ask({{"do", "create"}, {"column", nodes.a.column()}, {"title", "Paint"}}).at("id");
  // Waits until Ann's page shows these people for a member.
  const auto shows = [&](const std::string& name, const std::string& people) {
    nodes.a.wait_for_event([&](const json& news) {
      for (const auto& each : news.value("members", json::array())) {
        if (each.at("name") != name) continue;
        std::string all;
        for (const auto& one : each.at("people"))
          all += one.at("name").get<std::string>() + " in " + one.at("place").get<std::string>();
        return all == people;
      }
      return false;
    });
  };
  nodes.b.wait_for_event(
      [&](const json&) {
        nodes.b.ask({{"do", "here"}, {"page", "bob"}, {"name", "Bobby"}, {"place", id}});
        shows("Bob's computer", "Bobby in " + id.get<std::string>());
        return true;
      },
      "bob");
  shows("Bob's computer", "");  // Bob has closed his page

  nodes.c.program().send_signal(SIGKILL);
  std::size_t left = 0;
  nodes.a.wait_for_event([&](const json& news) {
    bool cleo = !news.contains("members");
    for (const auto& each : news.value("members", json::array()))
      cleo = cleo || each.at("name") == "Cleo's computer";
    left = news.value("members", json::array()).size();
    return !cleo;
  });
  CHECK(left == 2);
}

TEST_CASE("invalid and foreign requests are refused with an error, and the node goes on") {
  board_node node("Ann", {}, testing::three_columns);
  auto& http = node.http();
  const auto status = [](const httplib::Result& answer) { return answer ? answer->status : -1; };
  const auto why = [&](const httplib::Result& answer) {
    return json::parse(answer->body).at("error").get<std::string>();
  };
  const auto column = node.column();
  const std::string good =
      json{{"page", "p"}, {"id", "1"}, {"do", "create"}, {"column", column}, {"title", "x"}}.dump();

  auto answer = http.Post("/hearsay/ask", good, "text/plain");
  CHECK(status(answer) == 415);
  CHECK(why(answer) == "The request has to be application/json.");
  CHECK(status(http.Post("/hearsay/ask", "{", "application/json")) == 400);
  CHECK(status(http.Post("/hearsay/ask", std::string(5'000'000, 'x'), "application/json")) == 413);
  answer = http.Post("/hearsay/ask", {{"Origin", "http://evil.example"}}, good, "application/json");
  CHECK(status(answer) == 403);
  CHECK(why(answer).starts_with("This request comes from another site"));
  answer = http.Post("/hearsay/ask", {{"Host", "evil.example:" + std::to_string(node.port())}}, good,
                     "application/json");
  CHECK(status(answer) == 403);
  CHECK(status(http.Get("/hearsay/events?page=x", {{"Sec-Fetch-Site", "cross-site"}})) == 403);
  CHECK(status(http.Get("/hearsay/events?page=")) == 400);
  CHECK(status(http.Get("/../../etc/passwd")) == 404);
  CHECK(status(http.Post(
            "/hearsay/ask",
            json{{"page", "p"}, {"id", "2"}, {"do", "create"}, {"column", "00000000000000aa"}, {"title", "x"}}
                .dump(),
            "application/json")) == 404);
  CHECK(has_notes(node.board(), 0));

  const auto page = http.Get("/");
  CHECK(status(page) == 200);
  CHECK(page->get_header_value("Content-Security-Policy").find("default-src 'none'") == 0);
  CHECK(page->get_header_value("X-Content-Type-Options") == "nosniff");
  CHECK(status(http.Post("/hearsay/ask", {{"Origin", node.address()}}, good, "application/json")) == 200);
  CHECK(has_notes(node.board(), 1));
}

TEST_CASE("the body of a refused request is not read as the next request") {
  board_node node("Ann", {}, testing::three_columns);
  const std::string wanted =
      json{{"page", "p"}, {"id", "1"}, {"do", "create"}, {"column", node.column()}, {"title", "x"}}.dump();
  const auto host = fmt::format("POST /hearsay/ask HTTP/1.1\r\nHost: 127.0.0.1:{}\r\n", node.port());
  std::string refused = host + "Origin: http://evil.example\r\nContent-Length: 20000\r\n\r\n";
  refused.resize(4096, ' ');  // cpp-httplib reads so much at once, and forgets it with the request
  send_to(node.port(), refused + host +
                           fmt::format("Content-Type: application/json\r\nContent-Length: {}\r\n\r\n{}",
                                       wanted.size(), wanted));
  CHECK(has_notes(node.board(), 0));
}

TEST_CASE("a request without a length is limited, too") {
  board_node node("Ann", {}, testing::three_columns);
  const std::string wanted =
      json{{"page", "p"}, {"id", "1"}, {"do", "create"}, {"column", node.column()}, {"title", "x"}}.dump();
  for (const bool small : {false, true}) {
    const auto padded = wanted + std::string(small ? 1'000 : 4'200'000, ' ');
    send_to(
        node.port(),
        fmt::format("POST /hearsay/ask HTTP/1.1\r\nHost: 127.0.0.1:{}\r\nContent-Type: application/json\r\n"
                    "Transfer-Encoding: chunked\r\n\r\n{:x}\r\n{}\r\n0\r\n\r\n",
                    node.port(), padded.size(), padded));
    CHECK(has_notes(node.board(), small ? 1 : 0));
  }
}

TEST_CASE("the number of pages is limited, and a closed page makes room for another") {
  board_node node("Ann", {}, {"--pages", "2"});
  const auto stream = [&](const std::string& page, const auto& meanwhile) {
    node.wait_for_event(
        [&](const json&) {
          meanwhile();
          return true;
        },
        page);
  };
  stream("one", [&] {
    stream("two", [&] {
      const auto answer = node.http().Get("/hearsay/events?page=three");
      REQUIRE(answer);
      CHECK(answer->status == 503);
      CHECK(answer->body.find("close one") != std::string::npos);
    });
  });
  // The node notices a closed page within one heartbeat. Until then it refuses new ones.
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(15);
  bool open = false;
  while (!open && std::chrono::steady_clock::now() < until) {
    node.http().Get(
        "/hearsay/events?page=three",
        [&](const httplib::Response& answer) { return open = answer.status == 200; },
        [](const char*, std::size_t) { return false; });
  }
  CHECK(open);
}

TEST_CASE("a node that saves the board has it after a restart") {
  const testing::folder folder;
  auto options = testing::three_columns;
  options.insert(options.end(), {"--data-dir", folder.path("data")});
  std::string before;
  {
    board_node node("Ann", {}, options);
    const auto made = node.ask({{"do", "create"}, {"column", node.column()}, {"title", "Paint"}});
    node.ask({{"do", "write"}, {"note", made.at("id")}, {"text", "Two coats"}});
    node.ask({{"do", "remove column"}, {"column", node.column(2)}});
    before = node.get("/board");
    node.program().send_signal(SIGINT);
    CHECK(node.program().wait() == 0);
  }
  {
    board_node node("Ann", {}, options);
    CHECK(node.get("/board") == before);
    node.ask({{"do", "create"}, {"column", node.column()}, {"title", "Paint again"}});
  }
}

TEST_CASE("the program refuses wrong arguments, and exits cleanly on SIGINT") {
  board_node node("Ann");
  for (const auto& wrong : std::vector<std::vector<std::string>>{{"--http", "70000"},
                                                                 {"--http", std::to_string(node.port())},
                                                                 {"--name", ""},
                                                                 {"--listen", "tcp://example.com:1"}}) {
    std::vector<std::string> command{testing::build_path("examples/board/board")};
    command.insert(command.end(), wrong.begin(), wrong.end());
    CAPTURE(wrong);
    testing::process other(command);
    CHECK(other.read_line() == "the end");
    CHECK(other.wait() != 0);
  }
  node.program().send_signal(SIGINT);
  CHECK(node.program().wait() == 0);
}

TEST_CASE("the demo starts three nodes that share a board, prints their addresses and stops them all") {
  testing::process demo(
      {testing::source_path("examples/board/three_nodes"), testing::build_path("examples/board/board")});
  std::vector<std::unique_ptr<httplib::Client>> pages;
  for (const std::string name : {"Ann", "Bob", "Cleo"}) {
    const auto line = demo.read_line();
    const auto before = name + "'s board: ";
    REQUIRE(line.starts_with(before + "http://127.0.0.1:"));
    pages.push_back(
        std::make_unique<httplib::Client>(line.substr(before.size(), line.size() - before.size() - 1)));
  }
  for (auto& each : pages) {
    const auto board = each->Get("/board");
    REQUIRE(board);
    CHECK(json::parse(board->body).at("columns").size() == 3);
  }
  demo.read_line();
  demo.send_signal(SIGINT);
  CHECK(demo.wait() == 0);
  for (auto& each : pages) CHECK(!each->Get("/board"));
}
