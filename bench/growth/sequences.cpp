// SPDX-License-Identifier: BSL-1.0
#include <hearsay/document.hpp>

#include "subject.hpp"

namespace growth {

using namespace hearsay;

void sequences() {
  study<list<std::size_t>>(
      "list", "insert", log_n,
      [](auto& x, replica& me, std::size_t i) { return x.insert(me, i % (x.size() + 1), i); })
      .change("push_back", log_n, [](auto& x, replica& me, std::size_t i) { return x.push_back(me, i); })
      .change("set", log_n, [](auto& x, replica& me, std::size_t i) { return x.set(me, i, i); })
      .change("move", log_n, [](auto& x, replica& me, std::size_t i) { return x.move(me, i, i / 2); })
      .change("erase", log_n, [](auto& x, replica& me, std::size_t i) { return x.erase(me, i % x.size()); })
      .once("erase of a half", n_log_n, [](auto& x, replica& me) { return x.erase(me, 0, x.size() / 2); })
      .read("[], id, position", log_n,
            [](const auto& x, std::size_t i) { return std::pair(x[i], x.position(x.id(i))); })
      .container();
  study<list<std::size_t>>("list, always the middle", "insert", log_n,
                           [](auto& x, replica& me, std::size_t i) { return x.insert(me, x.size() / 2, i); });
  study<list<text>>("list of texts", "push_back", log_n, [](auto& x, replica& me, std::size_t) {
    return x.push_back(me, [&](auto& line) { line.insert(me, 0, "x"); });
  }).change("update", log_n, [](auto& x, replica& me, std::size_t i) {
    return x.update(me, i, [&](auto& line) { line.insert(me, 0, "x"); });
  });
  study<tree<ew_flag>>("tree", "insert", log_n,
                       [](auto& x, replica& me, std::size_t i) {
                         return x.insert(me, tree_root, i % (x.count() + 1),
                                         [&](auto& flag) { flag.enable(me); });
                       })
      .change("update", log_n,
              [](auto& x, replica& me, std::size_t i) {
                return x.update(me, x.child(tree_root, i % x.count()), [&](auto& flag) { flag.enable(me); });
              })
      .change("move", log_n,
              [](auto& x, replica& me, std::size_t i) {
                return x.move(me, x.child(tree_root, i % x.count()), tree_root, i / 2);
              })
      .change(
          "erase", log_n,
          [](auto& x, replica& me, std::size_t i) { return x.erase(me, x.child(tree_root, i % x.count())); })
      .once("empty_trash", linear,
            [](auto& x, replica& me) { return x.erase(me, x.child(tree_root, 0)), x.empty_trash(me); })
      .read("child, count, position", log_n,
            [](const auto& x, std::size_t i) { return x.position(x.child(tree_root, i % x.count())); })
      .read("contains", log_n,
            [](const auto& x, std::size_t i) { return x.contains(x.child(tree_root, i % x.count())); })
      .read("children, orphans", linear,
            [](const auto& x, std::size_t) { return std::pair(x.children(), x.orphans()); });
  study<text>("text", "insert", log_n,
              [](auto& x, replica& me, std::size_t i) { return x.insert(me, i % (x.size() + 1), "x"); })
      .change("replace", log_n, [](auto& x, replica& me, std::size_t i) { return x.replace(me, i, 1, "y"); })
      .change("erase", log_n, [](auto& x, replica& me, std::size_t i) { return x.erase(me, i / 2, 1); })
      .read("substr, convert", log_n,
            [](const auto& x, std::size_t i) {
              return std::pair(x.substr(i, 5), x.convert(i, text_unit::characters, text_unit::utf8));
            })
      .read("anchor, position", log_n, [](const auto& x, std::size_t i) { return x.position(x.anchor(i)); })
      .container();
  study<text>("text, always the end", "insert", log_n, [](auto& x, replica& me, std::size_t) {
    return x.insert(me, x.size(), "x");
  }).change("undo, redo", log_n, [](text& x, replica& me, std::size_t i) {
    text_history steps;
    return steps.erase(x, me, i / 2, 1), steps.undo(x, me), steps.redo(x, me);
  });
  replica author;
  const text body = text().insert(author, 0, std::string(sizes.back().elements, 'x'));
  study<marks>("marks", "add", linear,
               [&](auto& x, replica& me, std::size_t i) {
                 return x.add(me, body, {i / 20, 1, "bold"});
               })
      .change(
          "remove", linear,
          [&](auto& x, replica& me, std::size_t i) { return x.remove(me, body, i / 20, 1, "bold"); }, 20)
      .read("spans", n_log_n, [&](const auto& x, std::size_t) { return x.spans(body); });
}

void documents() {
  study<document>(
      "document, keys", "set", constant,
      [](auto& x, replica& me, std::size_t i) { return x.set(me, json_path() / std::to_string(i), i); })
      .change("set_default", constant,
              [](auto& x, replica& me, std::size_t i) {
                return x.set_default(me, json_path() / std::to_string(i), i);
              })
      .change(
          "erase", constant,
          [](auto& x, replica& me, std::size_t i) { return x.erase(me, json_path() / std::to_string(i)); })
      .once("erase of the root", linear, [](auto& x, replica& me) { return x.erase(me, ""); })
      .change("patch", constant,
              [](auto& x, replica& me, std::size_t i) {
                return x.patch(me, {{{"op", "add"}, {"path", "/a"}, {"value", i}}});
              })
      .read("find, kind, conflicts", constant,
            [](const auto& x, std::size_t i) {
              return std::pair(x.find(json_path() / std::to_string(i)),
                               x.conflicts(json_path() / std::to_string(i)));
            })
      .read("keys", n_log_n, [](const auto& x, std::size_t) { return x.keys(); })
      .read("whole_patch", n_log_n, [](const auto& x, std::size_t) { return x.whole_patch(); });
  study<document>("document, a list", "set of -", log_n,
                  [](auto& x, replica& me, std::size_t i) { return x.set(me, "/l/-", i); })
      .change("insert", log_n,
              [](auto& x, replica& me, std::size_t i) {
                return x.insert(me, json_path("/l") / (i % x.size("/l")), i);
              })
      .change("move", log_n,
              [](auto& x, replica& me, std::size_t i) {
                return x.move(me, json_path("/l") / (i % x.size("/l")), i / 2);
              })
      .change("erase", log_n,
              [](auto& x, replica& me, std::size_t i) {
                return x.erase(me, json_path("/l") / (i % x.size("/l")));
              })
      .read("get, size, stable", log_n, [](const auto& x, std::size_t i) {
        return x.get(x.stable(json_path("/l") / (i % x.size("/l"))));
      });
  study<document>("document, a text", "splice", log_n, [](auto& x, replica& me, std::size_t i) {
    return x.is_bottom() ? x.set(me, "/t", as_text()) : x.splice(me, "/t", i % (x.size("/t") + 1), 0, "x");
  });
  study<document>("document, a counter", "increment", log_w, [](auto& x, replica& me, std::size_t) {
    return x.increment(me, "/n");
  }).read("get", constant, [](const auto& x, std::size_t) { return x.get("/n"); });
}

}  // namespace growth
