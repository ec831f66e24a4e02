// SPDX-License-Identifier: BSL-1.0
//
// Clients that share their connections, as the spaces of one page do.

#include <fmt/format.h>

#include "tests/spaces/one_server.hpp"

namespace spaces_test::pool_test {

struct one_page : one_server {
  using one_server::one_server;

  void open(std::size_t count, right access = right::write) {
    std::vector<std::string> names;
    for (const server_machine& each : all.servers) names.push_back(each.name);
    while (count-- > 0) {
      notes.push_back(&all.devices.emplace_back(
          all, claims{.space = fmt::format("note/{}", notes.size()), .access = access}, names));
      notes.back()->share_sockets(), notes.back()->start();
    }
  }
  bool all_ready(duration most) {
    const auto is_ready = [](const device* each) {
      return each->link->is_admitted() && each->engine->caught_up();
    };
    return all.run(most, [&] { return std::all_of(notes.rbegin(), notes.rend(), is_ready); });
  }

  std::vector<device*> notes;
};

TEST_CASE_METHOD(one_page,
                 "1,001 spaces take two connections, and the first one need not wait for the others") {
  all.add_server();  // so the clients have less patience
  open(spaces::connection_pool::most_channels + 1, right::admin);
  notes.front()->add("first");
  CHECK(notes.front()->sync(3s));
  CHECK(all_ready(30s));
  all.run(30s);
  CHECK((all.sockets.dials == 2 && stats().channels == notes.size()));
}

TEST_CASE("a page takes more connections if its server allows fewer channels") {
  one_page page({.connection_channels = 4});
  page.open(40, right::admin);
  CHECK(page.all_ready(5s));
  CHECK(page.stats().connections == 10);
}

TEST_CASE_METHOD(one_page, "a space that is closed, refused or deleted leaves the others their connection") {
  open(4);
  notes[1]->fixed_token = "nonsense";
  for (device* each : notes) each->add(each->space);
  all.run(1s);
  notes[2]->crash();
  server.core->erase("note/3", all.now), server.serve();
  all.run(2min);
  CHECK((all.sockets.dials == 1 && stats().channels == 1));
  CHECK((has_problem(*notes[1], "refuses the token") && has_problem(*notes[3], "deleted")));
  CHECK((notes[0]->items() == strings{"note/0"} && server.stored_items("note/0") == strings{"note/0"}));
  notes[0]->crash(), notes[1]->crash();
  all.run(1s);
  CHECK(stats().connections == 0);
}

TEST_CASE_METHOD(one_page, "one client that finds a connection dead ends it for all") {
  open(3);
  REQUIRE(all_ready(2s));
  all.pause(notes[0]->connection, server, all.now + 1h);
  notes[0]->add("milk");
  CHECK(notes[0]->sync(22s));
  CHECK((all_ready(1s) && all.sockets.dials == 2));
}

TEST_CASE_METHOD(one_page, "each space learns that its server cannot save") {
  open(3);
  REQUIRE(all_ready(2s));
  server.disk.filled = true;
  open(1);
  CHECK(has_problem(*notes.back(), "cannot save", 500ms));
  for (device* each : notes) CHECK(has_problem(*each, "cannot save", 25s));
}

TEST_CASE_METHOD(one_page, "many spaces share a slow link without blaming their server") {
  const bool uploads = GENERATE(false, true);
  constexpr int count = 30;
  const auto fill = [](device& note) {
    for (int item = 0; item < 10; ++item) note.add(fmt::format("{:20000}", item));
  };
  for (int note = 0; !uploads && note < count; ++note) {
    device& writer = joined({.space = fmt::format("note/{}", note)});
    fill(writer), writer.stop();
  }
  all.add_server();
  all.sockets.byte_time = 8us;  // so the data alone take 48 s
  const instant began = all.now;
  open(count);
  if (uploads) {
    for (device* each : notes) fill(*each);
    for (device* each : notes) REQUIRE(each->sync(10min));
  }
  REQUIRE(all_ready(10min));
  CAPTURE(uploads);
  CHECK((all.now - began) / 1s < 150);
  CHECK(all.sockets.dials == 1);
  for (device* each : notes) CHECK(server.stored_items(each->space).size() + each->items().size() == 20);
}

}  // namespace spaces_test::pool_test
