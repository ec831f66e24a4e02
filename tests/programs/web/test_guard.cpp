// SPDX-License-Identifier: BSL-1.0
#include "tests/catch.hpp"
#include "web/guard.hpp"

namespace guard_test {

TEST_CASE("requests from other sites are refused") {
  const web::guard here({"127.0.0.1", "localhost", "[::1]"});
  CHECK(here.refusal("127.0.0.1:8080", "", "").empty());
  CHECK(here.refusal("localhost:8080", "http://localhost:8080", "same-origin").empty());
  CHECK(here.refusal("LOCALHOST:8080", "http://localhost:8080", "").empty());
  CHECK(here.refusal("[::1]:8080", "http://[::1]:8080", "").empty());
  CHECK(here.refusal("127.0.0.1:8080", "", "none").empty());  // the user typed the address
  for (const auto* host :
       {"", "evil.example", "evil.example:8080", "127.0.0.1.evil.example", "127.0.0.1:8080.evil.example"}) {
    CAPTURE(host);
    CHECK(!here.refusal(host, "", "").empty());
  }
  for (const auto* origin : {"null", "http://evil.example", "http://127.0.0.1:8081", "ftp://127.0.0.1:8080",
                             "http://localhost:8080", "http://127.0.0.1:8080.evil.example"}) {
    CAPTURE(origin);
    CHECK(!here.refusal("127.0.0.1:8080", origin, "").empty());
  }
  CHECK(!here.refusal("127.0.0.1:8080", "", "cross-site").empty());
  CHECK(!here.refusal("127.0.0.1:8080", "", "same-site").empty());  // another port of this machine
}

TEST_CASE("a page behind a proxy accepts its own requests") {
  const web::guard here({"127.0.0.1", "localhost", "Notes.example"});
  CHECK(here.refusal("notes.example", "https://notes.example", "same-origin").empty());
  CHECK(here.refusal("notes.example:8080", "http://notes.example:8080", "").empty());
  CHECK(here.refusal("localhost:5173", "http://localhost:5173", "same-origin").empty());
  // The proxy has put the address of the node into the header Host.
  CHECK(here.refusal("127.0.0.1:8400", "https://notes.example", "same-origin").empty());
  CHECK(!here.refusal("127.0.0.1:8400", "https://evil.example", "same-origin").empty());
  CHECK(!here.refusal("127.0.0.1:8400", "null", "same-origin").empty());
  CHECK(!here.refusal("notes.example", "https://notes.example:8443", "same-site").empty());
}

TEST_CASE("a page that is served at an IPv6 address accepts its own requests") {
  CHECK(web::url_host("127.0.0.1") == "127.0.0.1");
  CHECK(web::url_host("localhost") == "localhost");
  const web::guard here({web::url_host("fe80::1")});
  CHECK(here.refusal("[fe80::1]:8080", "http://[fe80::1]:8080", "same-origin").empty());
}

}  // namespace guard_test
