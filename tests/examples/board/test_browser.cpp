// SPDX-License-Identifier: BSL-1.0
//
// Tests the board in a real browser. There are three nodes, each a process with its own page.
#include <cstdio>
#include <string>

#include "nodes.hpp"
#include "tests/catch.hpp"
#include "tests/programs/web/browser.hpp"

using testing::board_node;
using testing::browser;
using testing::shared_browser;
using json = nlohmann::json;

namespace {

const std::string ready = "document.documentElement.dataset.ready !== undefined";

/// A JavaScript expression for the card of the note with this title.
std::string card(const std::string& title) {
  return "[...document.querySelectorAll('.note')].find((each) => each.querySelector('.open').textContent "
         "=== " +
         json(title).dump() + ")";
}
std::string shows(const std::string& title, const std::string& text) {
  return card(title) + ".querySelector('.text').textContent === " + json(text).dump();
}

/// A script that returns the visible part of the board as text.
const std::string board_text =
    R"(return [...document.querySelectorAll('.column:not([hidden])')].map((column) =>
  column.querySelector('h2').textContent + ': ' + [...column.querySelectorAll('.note')].map((note) =>
    ['.open', '.text', '.tags', '.vote', '.kept'].map((part) => note.querySelector(part).textContent).join('|')).join('; ')).join('\n');)";

/// Three nodes with a page each.
struct three_pages {
  explicit three_pages(browser& of)
      : one(of),
        ann("Ann", {}, testing::three_columns),
        bob("Bob", {ann.endpoint()}),
        cleo("Cleo", {ann.endpoint()}) {
    const std::string names[] = {"Ann", "Bob", "Cleo"};
    for (int i = 0; i < 3; ++i) {
      windows[i] = one.window();
      one.open(node(i).address());
      one.until(ready);
      one.run(
          "const name = document.getElementById('name'); name.value = arguments[0]; name.dispatchEvent(new "
          "Event('change'));",
          {names[i]});
    }
    for (int i = 0; i < 3; ++i) {
      at(i).until("document.querySelectorAll('.column').length === 4");
      one.until(
          "document.querySelectorAll('.people').length === 3 && "
          "[...document.querySelectorAll('.people')].every((each) => each.textContent.length > 2)");
    }
  }
  board_node& node(int i) { return i == 0 ? ann : i == 1 ? bob : cleo; }
  browser& at(int i) {
    one.select_window(windows[i]);
    return one;
  }
  /// Presses a button, which may be in a closed menu.
  void press(int i, const std::string& button) {
    at(i).run("document.querySelector(arguments[0]).click()", {button});
  }
  void on_all(const std::string& holds) {
    for (int i = 0; i < 3; ++i) at(i).until(holds);
  }
  /// Creates a note with the page's button.
  void make(int i, const std::string& title) {
    at(i).click(".add");
    one.until("!document.getElementById('editor').hidden");
    one.type("#title", title);
    one.until(card(title) + " !== undefined");
    one.click("#close");
  }
  void edit(int i, const std::string& title) {
    at(i).run(card(title).insert(0, "(") + ").querySelector('.open').click()");
    one.until("!document.getElementById('editor').hidden && document.getElementById('title').value !== ''");
  }
  void no_errors() {
    for (int i = 0; i < 3; ++i) CHECK(at(i).run("return document.documentElement.dataset.error ?? ''") == "");
  }
  /// Checks that all pages show the same board and that all nodes hold the same state.
  void same() {
    const auto text = at(0).run(board_text);
    for (int i = 1; i < 3; ++i) {
      CHECK(at(i).run(board_text) == text);
      CHECK(node(i).get("/board") == ann.get("/board"));
      CHECK(node(i).get("/state") == ann.get("/state"));
    }
  }

  browser& one;
  board_node ann, bob, cleo;
  std::string windows[3];
};

}  // namespace

TEST_CASE("a new note appears on every page, and concurrent edits of different fields are kept") {
  three_pages pages(shared_browser());
  pages.make(0, "Paint");
  pages.on_all(card("Paint") + " !== undefined");
  pages.edit(0, "Paint");
  pages.edit(1, "Paint");
  pages.at(0).until("document.getElementById('others').textContent === 'Bob is here, too.'");
  pages.at(0).type("#title", " the fence");
  pages.at(1).type("#text", "Two coats");
  pages.on_all(shows("Paint the fence", "Two coats"));
  pages.at(1).until("document.getElementById('title').value === 'Paint the fence'");
  pages.at(1).type("#new-tag", "garden\n");
  pages.on_all(card("Paint the fence") + ".querySelector('.tags').textContent === 'garden'");
  pages.at(1).click("#vote");
  pages.on_all(card("Paint the fence") + ".querySelector('.vote').textContent === '▲ 1'");
  pages.same();

  // Each person undoes their own last action, in the text or on the board.
  const std::string control = "\xee\x80\x89";  // key code of WebDriver
  pages.at(0).type("#title", control + "z");
  pages.on_all(card("Paint") + ".querySelector('.vote').textContent === '▲ 1'");
  pages.press(1, "#undo");
  pages.on_all(card("Paint") + ".querySelector('.vote').textContent === '▲ 0'");
  pages.press(1, "#redo");
  pages.on_all(card("Paint") + ".querySelector('.vote').textContent === '▲ 1'");
  pages.same();
  pages.no_errors();
}

TEST_CASE("two people who type into one note, one of them offline for a while, leave 200 more characters") {
  three_pages pages(shared_browser());
  pages.make(0, "Together");
  pages.on_all(card("Together") + " !== undefined");
  const char* names[] = {"Ann", "Bob"};
  std::string words[2];
  for (int i = 0; i < 2; ++i) {
    for (char c = 'a'; words[i].size() < 100; ++c) words[i] += names[i] + std::string(1, c) + ' ';
    pages.edit(i, "Together");
    pages.at(i).run("document.getElementById('text').focus()");
  }
  for (int i = 0; i < 2; ++i) pages.at(i).begin_to_type(words[i]);
  pages.at(1).until(card("Together") + ".querySelector('.text').textContent.length > 20");
  pages.press(1, "#online");
  pages.at(1).until("document.documentElement.dataset.online === 'false'");
  for (int i = 0; i < 2; ++i)
    pages.at(i).run_async(
        "const done = arguments[0]; const look = () => window.typed ? done() : setTimeout(look, 20); "
        "look();");
  pages.press(1, "#online");
  pages.on_all(card("Together") + ".querySelector('.text').textContent.length === 200");
  const auto all = pages.at(2)
                       .run("return " + card("Together") + ".querySelector('.text').textContent")
                       .get<std::string>();
  CHECK((all == words[0] + words[1] || all == words[1] + words[0]));
  pages.same();
  pages.no_errors();
}

TEST_CASE("edits made while a node is offline merge later, and its page marks the notes that are new") {
  three_pages pages(shared_browser());
  pages.make(0, "Paint");
  pages.on_all(card("Paint") + " !== undefined");
  pages.press(2, "#online");
  pages.at(2).until("!document.getElementById('offline').hidden");
  pages.edit(2, "Paint");
  pages.at(2).type("#text", "written offline");
  pages.at(2).until(shows("Paint", "written offline"));
  pages.at(2).click("#close");
  pages.make(2, "Made offline");
  pages.at(0).run(card("Paint").insert(0, "(") + ").querySelector('.open').focus()");
  pages.at(0).run(
      "document.activeElement.dispatchEvent(new KeyboardEvent('keydown', { key: 'Delete', bubbles: true }))");
  pages.at(1).until(card("Paint") + " === undefined");
  pages.make(1, "Made meanwhile");
  pages.at(0).until(card("Made meanwhile") +
                    " !== undefined && document.querySelectorAll('.member').length === 2");
  CHECK(pages.at(2).run("return document.querySelectorAll('.note').length") == 2);

  pages.press(2, "#online");
  pages.at(2).until(card("Made meanwhile") + ".classList.contains('news')");
  pages.on_all(
      "document.querySelectorAll('.note').length === 3 && document.querySelectorAll('.member').length === 3");
  pages.on_all(shows("Paint", "written offline"));
  pages.on_all(card("Paint") + ".querySelector('.kept').textContent.startsWith('Ann deleted this note')");
  pages.same();
  pages.no_errors();
}

TEST_CASE("people on a killed node disappear, and its page reports the lost connection and recovers") {
  three_pages pages(shared_browser());
  const auto port = std::to_string(pages.cleo.port());
  pages.cleo.program().send_signal(SIGKILL);
  for (int i = 0; i < 2; ++i) {
    pages.at(i).until(
        "document.querySelectorAll('.member').length === 2 && "
        "!document.getElementById('members').textContent.includes('Cleo')");
  }
  pages.at(2).until("!document.getElementById('lost').hidden");
  pages.cleo.program().wait();
  board_node again("Cleo", {pages.ann.endpoint()}, {"--http", port});
  pages.at(2).until(
      "document.getElementById('lost').hidden && document.querySelectorAll('.member').length === 3");
  pages.make(2, "Healed");
  pages.at(0).until(card("Healed") + " !== undefined");
  pages.at(2).reload();
  pages.at(2).until(card("Healed") + " !== undefined");
  CHECK(pages.at(2).run("return document.getElementById('name').value") == "Cleo");
  pages.at(2).until("!document.getElementById('undo').disabled");  // still possible after a reload
  pages.no_errors();
}

TEST_CASE("notes move by keyboard and touch, and a title that looks like HTML is shown as text") {
  three_pages pages(shared_browser());
  const std::string evil = "<img src=x onerror=\"document.title='evil'\"><b>bold</b>";
  pages.make(0, "Last");
  pages.make(0, "Second");
  pages.make(0, evil);
  pages.on_all(card(evil) + " !== undefined");
  CHECK(pages.at(1).run("return document.querySelectorAll('.note img, .note b').length") == 0);
  CHECK(pages.at(1).run("return document.title") == "Board");

  auto& page = pages.at(1);
  const auto column = [](const std::string& title) {
    return card(title) + ".closest('.column').querySelector('h2').textContent";
  };
  page.run("(" + card("Second") + ").querySelector('.open').focus()");
  const std::string alt = "\xee\x80\x8a", right = "\xee\x80\x94",
                    down = "\xee\x80\x95";  // key codes of WebDriver
  page.type(".open:focus", alt + right);
  pages.on_all(column("Second") + " === 'Doing'");
  CHECK(pages.at(1).run("return document.activeElement.textContent") == "Second");
  page.run("(" + card("Last") + ").querySelector('.open').focus()");
  page.type(".open:focus", down);
  CHECK(page.run("return document.activeElement.textContent") == evil);
  page.type(".open:focus", "v");
  pages.on_all(card(evil) + ".querySelector('.vote').textContent === '▲ 1'");

  // A finger presses the text of a note for a moment, and drags it into the last column.
  pages.at(0);
  const auto place = [&](const std::string& of) {
    return page.run("const box = (" + of +
                    ").getBoundingClientRect(); return [Math.round(box.x + box.width / 2), Math.round(box.y "
                    "+ box.height / 2)]");
  };
  const auto from = place(card("Last") + ".querySelector('.time')");
  const auto to = place("document.querySelectorAll('.notes')[2]");
  const auto go = [](const json& where, int ms) {
    return json{{"type", "pointerMove"}, {"duration", ms}, {"x", where[0]}, {"y", where[1]}};
  };
  page.perform_actions({{"type", "pointer"},
                        {"id", "finger"},
                        {"parameters", {{"pointerType", "touch"}}},
                        {"actions", json::array({go(from, 0),
                                                 {{"type", "pointerDown"}, {"button", 0}},
                                                 {{"type", "pause"}, {"duration", 500}},
                                                 go(to, 100),
                                                 {{"type", "pointerUp"}, {"button", 0}}})}});
  pages.on_all(column("Last") + " === 'Done'");
  pages.same();
  pages.no_errors();
}

TEST_CASE("a held note follows its finger while others move it, and returns to its place with Escape") {
  three_pages pages(shared_browser());
  for (const auto* title : {"Other", "Held"}) pages.make(0, title);
  pages.on_all(card("Held") + " !== undefined");
  auto& page = pages.at(0);
  const auto list = [](int i) { return "document.querySelectorAll('.notes')[" + std::to_string(i) + "]"; };
  const auto in = [&](int i) { return card("Held") + ".closest('.notes') === " + list(i); };
  const auto held = "return " + card("Held") + ".classList.contains('dragged')";
  const auto finger = [&](int id, const std::string& on) {
    const auto box = page.run("const box = (" + on + ").getBoundingClientRect(); return [box.x, box.y]");
    return json{{"id", id}, {"x", box[0].get<double>() + 20}, {"y", box[1].get<double>() + 20}};
  };
  const auto touch = [&](const std::string& what, const json& fingers) {
    page.devtools("Input.dispatchTouchEvent", {{"type", what}, {"touchPoints", fingers}});
  };
  const auto take = [&] {
    page.until("document.getAnimations().length === 0");
    touch("touchStart", json::array({finger(1, card("Held"))}));
    page.until(card("Held") + ".classList.contains('dragged')");
    touch("touchMove", json::array({finger(1, list(2))}));
  };

  // Somebody else moves the note, too.
  take();
  const auto id = page.run("return " + card("Held") + ".dataset.id");
  pages.bob.ask({{"do", "move"}, {"note", id}, {"column", pages.bob.column(1)}});
  pages.bob.ask({{"do", "write"}, {"note", id}, {"text", "by Bob"}});
  page.until(shows("Held", "by Bob"));
  CHECK(page.run(held) == true);
  page.type("body", "\xee\x80\x8c");  // Escape
  CHECK(page.run(held) == false);
  touch("touchEnd", json::array());
  pages.on_all(in(1));

  pages.at(0);
  take();
  const auto first = finger(1, list(2));
  touch("touchStart", {first, finger(2, list(1))});
  touch("touchMove", {first, finger(2, list(0))});
  touch("touchEnd", json::array());
  pages.on_all(in(2));
  pages.same();
  pages.no_errors();
}

TEST_CASE("a character that is being composed is kept when its note is closed, and the cursor disappears") {
  three_pages pages(shared_browser());
  pages.make(0, "Note");
  pages.on_all(card("Note") + " !== undefined");
  for (int i = 0; i < 2; ++i) pages.edit(i, "Note");
  const auto text = [](const std::string& value) {
    return "document.getElementById('text').value === " + json(value).dump();
  };
  pages.at(0).type("#text", "a");
  pages.at(1).until(text("a") + " && document.querySelector('.cursor') !== null");
  pages.at(0).devtools("Input.imeSetComposition",
                       {{"text", "か"}, {"selectionStart", 1}, {"selectionEnd", 1}});
  pages.press(0, "#close");
  pages.at(1).until(text("aか") + " && document.querySelector('.cursor') === null");
  pages.edit(0, "Note");
  pages.at(1).type("#text", "b");
  pages.at(0).until(shows("Note", "baか"));
  CHECK(pages.at(0).run("return document.getElementById('text').value") == "baか");
  pages.no_errors();
}

TEST_CASE("typed and pasted text is kept while events of the node arrive late") {
  auto& one = shared_browser();
  board_node node("Ann", {}, testing::three_columns);
  const std::string id =
      node.ask({{"do", "create"}, {"column", node.column()}, {"title", "Note"}, {"text", "()"}}).at("id");
  one.window();
  one.devtools("Page.addScriptToEvaluateOnNewDocument", {{"source", R"(
    window.SharedWorker = class extends SharedWorker {
      get port() {
        const port = super.port;
        return { postMessage: (data) => port.postMessage(data), close: () => port.close(),
                 set onmessage(listener) { port.onmessage = listener && ((event) => setTimeout(listener, 100, event)); } };
      }
    };)"}});
  one.open(node.address());
  one.until(card("Note") + " !== undefined");
  one.click(".open");
  one.until("document.getElementById('text').value === '()'");
  one.run("document.getElementById('text').focus(); document.activeElement.setSelectionRange(1, 1);");

  // The pauses are those of a fast typist. The node answers within them.
  const json pause{{"type", "pause"}, {"duration", 40}};
  json keys = json::array();
  std::string written = "(";
  for (int i = 0; i < 100; ++i) {
    const std::string key(1, static_cast<char>('a' + i % 26));
    for (const auto* what : {"keyDown", "keyUp"}) keys.push_back({{"type", what}, {"value", key}});
    keys.push_back(pause);
    written += key;
  }
  one.perform_actions({{"type", "key"}, {"id", "keyboard"}, {"actions", keys}});
  for (int i = 0; i < 12; ++i) {
    const auto paragraph = "\nParagraph " + std::to_string(i);
    one.devtools("Input.insertText", {{"text", paragraph}});
    one.perform_actions({{"type", "key"}, {"id", "keyboard"}, {"actions", json::array({pause})}});
    written += paragraph;
  }
  CHECK(one.run("return document.activeElement.value") == written + ")");
  CHECK(one.run("return document.activeElement.selectionStart") == written.size());
  one.until(shows("Note", written + ")"));
  CHECK(node.note(id).at("text") == written + ")");
  CHECK(one.run("return document.activeElement.value") == written + ")");
}

TEST_CASE("two pages of one node work at the same time") {
  auto& one = shared_browser();
  board_node node("Ann", {}, testing::three_columns);
  const auto first = one.window(), second = one.window(500, 800);
  for (const auto& each : {first, second}) {
    one.select_window(each);
    one.open(node.address());
    one.until("document.querySelectorAll('.column').length === 4");
  }
  one.click(".add");
  one.until("!document.getElementById('editor').hidden");
  one.type("#title", "From the phone");
  one.select_window(first);
  one.until(card("From the phone") + " !== undefined");
  CHECK(one.run("return document.getElementById('undo').disabled") == true);
  CHECK(one.run("return document.documentElement.scrollWidth <= innerWidth") == true);
  one.select_window(second);
  CHECK(one.run("return document.documentElement.scrollWidth <= innerWidth") == true);
}

TEST_CASE("the page shows 1,000 notes, and an edit by another person changes only its own card") {
  auto& one = shared_browser();
  board_node ann("Ann", {}, testing::three_columns), bob("Bob", {ann.endpoint()});
  bob.until([](const json& board) { return board.at("columns").size() == 3; });
  const std::string columns[] = {ann.column(0), ann.column(1), ann.column(2)};
  std::string id;
  for (int i = 0; i < 1000; ++i) {
    id = ann.ask({{"do", "create"},
                  {"column", columns[i % 3]},
                  {"title", "Note " + std::to_string(i)},
                  {"text", "What is to be done about number " + std::to_string(i)}})
             .at("id");
  }
  bob.until([](const json& board) { return board.at("notes").size() == 1000; });
  const auto window = one.window();
  one.open(bob.address());
  one.until(ready + " && document.querySelectorAll('.note').length === 1000");
  const auto loaded = one.run("return document.documentElement.dataset.ready").get<std::string>();

  // Records which cards change and how long frames take while the page scrolls and Ann writes.
  one.run(R"(window.touched = new Set(); window.longest = 0; let last = performance.now();
    new MutationObserver((all) => {
      for (const { target } of all) if (!target.matches('.time')) touched.add(target.closest('.note')?.dataset.id);
    }).observe(document.getElementById('columns'), { childList: true, subtree: true });
    const frame = (now) => { longest = Math.max(longest, now - last); last = now; scrollBy(0, 40); requestAnimationFrame(frame); };
    requestAnimationFrame((now) => { last = now; frame(now); });)");
  for (int i = 0; i < 50; ++i)
    ann.ask({{"do", "write"}, {"note", id}, {"title", "Edit " + std::to_string(i)}});
  one.until(card("Edit 49") + " !== undefined");
  CHECK(one.run("return [...touched]") == json::array({id}));
  // Printed only, since these times depend on the machine.
  std::printf("1,000 notes: loaded in %s ms, longest frame %.0f ms\n", loaded.c_str(),
              one.run("return longest").get<double>());
}

TEST_CASE("an example fills an empty board, and its notes can be searched, checked, deleted and restored") {
  auto& one = shared_browser();
  board_node node("Ann");
  one.window();
  one.open(node.address());
  one.click("#example");
  one.until("document.querySelectorAll('.note').length === 4");
  const auto press = [&](const std::string& what) {
    one.run("document.querySelector(arguments[0]).click()", {what});
  };
  const std::string visible =
      "[...document.querySelectorAll('.note:not([hidden])')].map((each) => "
      "each.querySelector('.open').textContent).join()";

  // Text with marks
  const auto party = card("Summer party");
  CHECK(one.run("return (" + party + ").querySelector('strong').textContent") == "everybody");
  one.run("(" + party + ").querySelectorAll('input')[1].click()");
  one.until("[...(" + party +
            ").querySelectorAll('input')].map((each) => each.checked).join() === 'true,true,false'");

  // Search, and a filter by tag
  one.type("#search", "LADDER lights");
  one.until(visible + " === 'Summer party'");
  one.clear("#search");
  const auto id = one.run("return (" + card("Go offline") + ").dataset.id");
  node.ask({{"do", "tag"}, {"note", id}, {"tag", "trips"}});
  one.until(card("Go offline") + ".querySelector('.tags button') !== null");
  one.run("(" + card("Go offline") + ").querySelector('.tags button').click()");
  one.until(visible + " === 'Go offline'");
  press("#filters .clear");
  one.until("document.querySelectorAll('.note:not([hidden])').length === 4");

  // Deleted notes
  one.run("(" + card("Go offline") + ").querySelector('.open').focus()");
  one.type(".open:focus", "\xee\x80\x97");  // Del
  one.until(card("Go offline") + " === undefined");
  press("#show-deleted");
  one.until("document.querySelector('#deleted-notes button') !== null");
  one.click("#deleted-notes button");
  one.until(card("Go offline") + ".querySelector('.tags').textContent === 'trips'");
  one.click("#deleted form button");

  // A new column is the last one, until it is dragged to the beginning.
  one.type("#new-column", "Later\n");
  const std::string columns =
      "[...document.querySelectorAll('.column:not([hidden]) h2')].map((each) => each.textContent).join()";
  one.until(columns + " === 'To do,Doing,Done,Later'");
  const auto from = one.run(
      "const box = [...document.querySelectorAll('.column h2')].at(-2).getBoundingClientRect(); return "
      "[box.x + 5, box.y + 5].map(Math.round)");
  const auto go = [](int x, const json& y, int ms) {
    return json{{"type", "pointerMove"}, {"duration", ms}, {"x", x}, {"y", y}};
  };
  one.perform_actions({{"type", "pointer"},
                       {"id", "mouse"},
                       {"parameters", {{"pointerType", "mouse"}}},
                       {"actions", json::array({go(from[0], from[1], 0),
                                                {{"type", "pointerDown"}, {"button", 0}},
                                                go(200, from[1], 100),
                                                go(30, from[1], 100),
                                                {{"type", "pointerUp"}, {"button", 0}}})}});
  one.until(columns + " === 'Later,To do,Doing,Done'");
  CHECK(one.run("return document.documentElement.dataset.error ?? ''") == "");
}
