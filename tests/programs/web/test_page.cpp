// SPDX-License-Identifier: BSL-1.0
//
// The shared page in a real browser: each person has a node and a page.
#include <algorithm>
#include <memory>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "browser.hpp"
#include "tests/catch.hpp"
#include "tests/effort.hpp"
#include "tests/examples/example.hpp"
#include "tests/process/process.hpp"

using json = nlohmann::json;

namespace {

const std::string executable = testing::example("06_shared_page");

const std::string control = "\xee\x80\x89", shift = "\xee\x80\x88";  // key codes of WebDriver

/// Two nodes with a page each.
struct two_pages {
  two_pages() {
    for (std::size_t i = 0; i < 2; ++i) start(i);
    for (std::size_t i = 0; i < 2; ++i) {
      windows[i] = one.window();
      one.open(addresses[i]);
      one.type("#name", i == 0 ? "Ann\t" : "Bob\t");
      one.click("#note");
    }
  }
  void start(std::size_t i) {
    nodes[i].reset();
    nodes[i] =
        std::make_unique<testing::process>(std::vector{executable, ports[i], ports[2 + i], ports[1 - i]});
    addresses[i] = nodes[i]->read_line();
    addresses[i].pop_back();
  }
  void kill(std::size_t i) {
    nodes[i]->send_signal(SIGKILL);
    nodes[i]->wait();
  }
  testing::browser& at(std::size_t i) {
    one.select_window(windows[i]);
    return one;
  }
  std::string text(std::size_t i) { return at(i).run("return document.getElementById('note').value"); }
  /// Waits until both pages show the same text with this number of characters, and returns it.
  std::string until_equal(std::size_t size) {
    for (std::size_t i = 0; i < 2; ++i)
      wait(i, "document.getElementById('note').value.length === " + std::to_string(size));
    const auto all = text(0);
    for (int i = 0; i < 100 && text(1) != all; ++i) at(1).run("return 0");
    CHECK(text(1) == all);
    return all;
  }
  /// Waits until a JavaScript expression is true. The value of a field is no part of the page that `until`
  /// watches. Gives up when the text has not changed for 20 seconds.
  void wait(std::size_t i, const std::string& holds) {
    for (std::string before = text(i); !becomes_true(i, holds);) {
      const std::string now = text(i);
      if (std::exchange(before, now) == now) FAIL("timed out while waiting for " << holds << "\n" << now);
    }
  }
  bool becomes_true(std::size_t i, const std::string& holds) {
    const auto found = at(i).run_async(
        "const done = arguments[arguments.length - 1]; const from = performance.now();"
        "const look = () => { if (" +
        holds +
        ") done(true); else if (performance.now() - from > 20000) done(false);"
        "else setTimeout(look, 10); }; look();");
    return found == true;
  }

  const std::vector<std::string> ports = [] {
    std::vector<std::string> all;
    for (int i = 0; i < 4; ++i) all.push_back(std::to_string(testing::free_port()));
    return all;
  }();
  std::unique_ptr<testing::process> nodes[2];
  std::string addresses[2];
  testing::browser& one = testing::shared_browser();
  std::string windows[2];
};

}  // namespace

TEST_CASE("two people who type into one text at once leave each other's words whole") {
  two_pages pages;
  pages.at(0).type("#note", "Shared: ");
  pages.until_equal(8);
  for (std::size_t i = 0; i < 2; ++i) pages.at(i).run("document.activeElement.setSelectionRange(8, 8)");
  std::string words[2];
  for (std::size_t i = 0; i < 2; ++i) {
    for (int n = 0; words[i].size() < 100; ++n)
      words[i] += std::string(i == 0 ? "Ann" : "Bob") + char('a' + n % 26) + ' ';
    pages.at(i).begin_to_type(words[i]);
  }
  for (std::size_t i = 0; i < 2; ++i) pages.wait(i, "window.typed");
  const auto all = pages.until_equal(8 + words[0].size() + words[1].size());
  CAPTURE(all);
  CHECK((all == "Shared: " + words[0] + words[1] || all == "Shared: " + words[1] + words[0]));

  // A person who replaces everything by something that begins alike replaces everything.
  for (std::size_t i = 0; i < 2; ++i) pages.at(i).run("document.activeElement.select()");
  const std::string day[2] = {"We meet on Monday. ", "We meet on Sunday. "};
  for (std::size_t i = 0; i < 2; ++i) pages.at(i).type("#note", day[i].substr(0, 1));
  for (std::size_t i = 0; i < 2; ++i) pages.at(i).type("#note", day[i].substr(1));
  const auto both = pages.until_equal(2 * day[0].size());
  CHECK((both == day[0] + day[1] || both == day[1] + day[0]));
}

TEST_CASE("random edits at four pages and two nodes end in one text") {
  two_pages pages;
  const auto seed = std::random_device{}();
  CAPTURE(seed);
  const std::size_t edits = testing::scaled(400U);
  // Each window has two connections, which edit at any place without a pause.
  for (std::size_t i = 0; i < 2; ++i) {
    pages.at(i).run(R"(
      let state = arguments[0] % 2147483646 + 1;
      const random = (below) => (state = state * 48271 % 2147483647) % below;
      window.left = 2;
      window.repeated = 0;  // texts that had to be loaded again, because the page and the node disagreed
      import("/hearsay.js").then(({ connect }) => {
        window.texts = [0, 1].map(() => {
          const node = connect();
          const text = node.text("note");
          let edits = arguments[1];
          const next = () => {
            if (text.seen === 0) return setTimeout(next, 5);
            if (edits === arguments[1]) {
              const { follow } = node;
              node.follow = function () { ++repeated; return follow.call(this); };
            }
            if (edits-- === 0) return --window.left;
            const { value } = text;
            const at = random(value.length + 1);
            const removed = random(3) === 0 ? Math.min(random(8), value.length - at) : 0;
            text.edit(at, removed, random(5) === 0 ? "" : "abcdefgh".slice(random(8)));
            setTimeout(next, random(4) === 0 ? random(30) : 0);
          };
          next();
          return text;
        });
      });)",
                    {seed + i, edits});
  }
  std::string all;
  for (std::size_t i = 0; i < 2; ++i) pages.wait(i, "window.left === 0");
  for (int tries = 0; tries < 200; ++tries) {
    std::vector<std::string> seen;
    for (std::size_t i = 0; i < 2; ++i) {
      seen.push_back(pages.text(i));
      for (const auto& each : pages.at(i).run("return texts.map((each) => each.value)")) seen.push_back(each);
    }
    all = seen.front();
    if (std::ranges::count(seen, all) == 6) break;
    all.clear();
  }
  CHECK(all.size() > edits);
  for (std::size_t i = 0; i < 2; ++i) CHECK(pages.at(i).run("return window.repeated") == 0);
}

TEST_CASE("text that is typed while the node is dead is there once when it is back") {
  two_pages pages;
  pages.at(0).type("#note", "before ");
  pages.until_equal(7);
  pages.kill(0);
  pages.wait(0, "document.getElementById('status').textContent !== ''");
  pages.at(0).type("#note", "typed by Ann ");
  pages.at(1).run("document.activeElement.setSelectionRange(0, 0)");
  pages.at(1).type("#note", "typed by Bob ");
  pages.start(0);
  CHECK(pages.until_equal(33) == "typed by Bob before typed by Ann ");
  pages.wait(0, "document.getElementById('status').textContent === ''");
}

TEST_CASE("edits anywhere in a text keep their places after a restart of the node") {
  two_pages pages;
  pages.at(0).type("#note", "one two three four five ");
  pages.until_equal(24);
  pages.kill(0);
  pages.wait(0, "document.getElementById('status').textContent !== ''");
  const auto replace = [&](std::size_t page, const std::string& word, const std::string& by) {
    pages.at(page).run(
        "const [word, by] = arguments; const at = note.value.indexOf(word);"
        "note.setSelectionRange(at, at + word.length); document.execCommand(by ? 'insertText' : 'delete', "
        "false, by);",
        {word, by});
  };
  replace(0, "two ", "");
  replace(0, "four ", "Ann four ");
  replace(1, "five ", "");
  replace(1, "one ", "one Bob ");
  pages.start(0);
  CHECK(pages.until_equal(23) == "one Bob three Ann four ");
}

TEST_CASE("two people add a word at one place while a node restarts") {
  two_pages pages;
  pages.at(0).type("#note", "Buy ");
  pages.until_equal(4);
  pages.kill(0);
  pages.at(0).type("#note", "milk ");
  pages.at(1).run("note.setSelectionRange(4, 4)");
  pages.at(1).type("#note", "bread ");
  pages.start(0);
  const auto all = pages.until_equal(15);
  CHECK((all == "Buy milk bread " || all == "Buy bread milk "));
}

TEST_CASE("late answers of the node disturb neither an undo nor a text that is opened again") {
  two_pages pages;
  pages.at(0).run(
      "const { fetch } = window; window.fetch = async (...all) => {"
      "const answer = await fetch(...all); await new Promise((done) => setTimeout(done, 100)); return "
      "answer; };");
  pages.at(0).type("#note", "wrong" + control + "z" + control + "right");
  CHECK(pages.until_equal(5) == "right");
  pages.at(0).run(R"(
    import("/hearsay.js").then(async ({ connect }) => {
      const node = connect();
      const pause = () => new Promise((done) => setTimeout(done, 5));
      const closed = node.text("note");
      await closed.ready();
      closed.edit(0, 0, "a");
      closed.leave();
      do await pause(); while (closed.sending || closed.unsent);
      const opened = node.text("note");
      await opened.ready();
      for (let i = 0; i < 50; ++i) {
        opened.edit(0, 0, "b");
        await pause();
      }
    });)");
  CHECK(pages.until_equal(56) == std::string(50, 'b') + "aright");
}

TEST_CASE("a text with the line ends of Windows can be edited by two people at once") {
  two_pages pages;
  pages.at(0).run(
      "import('/hearsay.js').then(async ({ connect }) => { const text = connect().text('note'); await "
      "text.ready();"
      "text.edit(0, 0, 'one\\r\\ntwo\\r\\n'); });");
  const std::string shown = "one\u200b\ntwo\u200b\n";
  CHECK(pages.until_equal(10) == shown);
  for (std::size_t i = 0; i < 2; ++i) pages.at(i).type("#note", i == 0 ? "Ann" : "Bob");
  const auto all = pages.until_equal(16);
  CHECK(all.find(shown) != all.npos);
  pages.at(1).type("#note", control + "z");
  CHECK(pages.until_equal(13).find(shown) != all.npos);
}

TEST_CASE("text that the node has not confirmed survives a reload") {
  two_pages pages;
  pages.at(0).type("#note", "one ");
  pages.until_equal(4);
  auto& page = pages.at(0);
  // The node receives the first request, but the page does not learn of it.
  page.run(
      "const { fetch } = window; let first = true; window.fetch = async (...all) => { if (first) { first = "
      "false; await fetch(...all); }"
      "throw new TypeError('offline'); };");
  page.type("#note", "two three ");
  page.reload();
  CHECK(pages.until_equal(14) == "one two three ");
}

TEST_CASE("what closed tabs have typed and pasted while their node was away is sent once by the next one") {
  two_pages pages;
  const auto second = pages.one.window();
  pages.one.open(pages.addresses[0]);
  pages.at(0).type("#note", "one ");
  pages.until_equal(4);
  pages.kill(0);
  pages.at(0).run("document.execCommand('insertText', false, '漢'.repeat(23000))");
  pages.one.open("about:blank");
  pages.one.select_window(second);
  pages.one.type("#note", "two ");
  pages.one.open("about:blank");
  pages.start(0);
  pages.windows[0] = pages.one.window();
  pages.one.open(pages.addresses[0]);
  CHECK(pages.until_equal(23'008).find("two ") != std::string::npos);
  CHECK(pages.at(0).run("return localStorage.length") == 0);
}

TEST_CASE("each person undoes their own edits, and sees the cursors of the others") {
  two_pages pages;
  pages.at(0).type("#note", "Ann");
  pages.until_equal(3);
  pages.at(1).type("#note", "Bob");
  pages.until_equal(6);
  pages.wait(0, "document.querySelector('.cursor')?.textContent === 'Bob'");
  pages.wait(1, "document.querySelector('.cursor')?.textContent === 'Ann'");
  pages.at(0).type("#note", control + "z");
  CHECK(pages.until_equal(3) == "Bob");
  pages.at(1).type("#note", control + "z");
  pages.until_equal(0);
  pages.at(0).type("#note", control + shift + "z");
  CHECK(pages.until_equal(3) == "Ann");
  pages.at(0).type("#note",
                   control + "a" + control + " word" + control + "z");  // before the node has the word
  CHECK(pages.until_equal(3) == "Ann");
  pages.at(0).open("about:blank");
  pages.wait(1, "document.querySelector('.cursor') === null");
}

TEST_CASE("an unfinished composition is not disturbed by others, and characters of two units stay whole") {
  two_pages pages;
  pages.at(0).type("#note", "あ");
  pages.until_equal(1);
  pages.at(0).devtools("Input.imeSetComposition",
                       {{"text", "かんじ"}, {"selectionStart", 3}, {"selectionEnd", 3}});
  pages.at(1).run("document.activeElement.setSelectionRange(0, 0)");
  pages.at(1).devtools("Input.insertText", {{"text", "😀"}});
  pages.at(1).devtools("Input.insertText", {{"text", "😁"}});
  pages.wait(1, "document.getElementById('note').value.length === 5");
  CHECK(pages.text(0) == "あかんじ");
  pages.at(0).devtools("Input.insertText", {{"text", "漢字"}});
  CHECK(pages.until_equal(7) == "😀😁あ漢字");
  // One emoji replaces another one, which begins with the same unit.
  pages.at(1).run("document.activeElement.setSelectionRange(0, 2)");
  pages.at(1).devtools("Input.insertText", {{"text", "😂"}});
  pages.wait(0, "document.getElementById('note').value.startsWith('😂')");
  CHECK(pages.until_equal(7) == "😂😁あ漢字");
}

TEST_CASE("a counter counts each click once") {
  two_pages pages;
  for (int i = 0; i < 10; ++i) pages.at(0).click("#like");
  pages.at(1).click("#like");
  for (std::size_t i = 0; i < 2; ++i) {
    pages.wait(i, "document.getElementById('like').textContent === 'Like (11)'");
    CHECK(pages.at(i).run("return document.getElementById('status').textContent") == "");
  }
}
