// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <httplib.h>
#include <nlohmann/json.hpp>
#include <unistd.h>

#include <cstdint>
#include <filesystem>
#include <memory>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "tests/process/process.hpp"

namespace testing {

/// Searches PATH for these programs. Returns the path of the first one found, or an empty string.
inline std::string program_of(const std::vector<std::string>& names) {
  const char* path = getenv("PATH");
  std::string folders = path == nullptr ? "" : path;
  for (std::size_t at = 0; at <= folders.size();) {
    const auto end = std::min(folders.find(':', at), folders.size());
    for (const auto& name : names) {
      const auto file = folders.substr(at, end - at) + "/" + name;
      if (access(file.c_str(), X_OK) == 0) return file;
    }
    at = end + 1;
  }
  return "";
}

/// A headless Chromium with several windows. chromedriver (Debian: chromium-driver) drives it with the W3C
/// WebDriver protocol. Throws std::runtime_error with the browser's message.
class browser {
 public:
  using json = nlohmann::json;

  static std::string driver() { return program_of({"chromedriver"}); }
  static std::string chromium() {
    return program_of(
        {"chromium-headless-shell", "chromium", "chromium-browser", "google-chrome", "google-chrome-stable"});
  }
  /// The program that is missing here, or an empty string if the browser can start.
  static std::string missing() {
    return chromium().empty() ? "Chromium (Debian: chromium)"
           : driver().empty() ? "chromedriver (Debian: chromium-driver)"
                              : "";
  }

  explicit browser(const std::vector<std::string>& more = {})
      : port_(free_port()), driver_({driver(), "--port=" + std::to_string(port_)}) {
    while (driver_.read_line().find("started successfully") == std::string::npos) {
    }
    http_ = std::make_unique<httplib::Client>("127.0.0.1", port_);
    http_->set_read_timeout(570);
    http_->set_keep_alive(true);
    http_->set_tcp_nodelay(true);
    json arguments{"--headless=new",
                   "--no-sandbox",
                   "--disable-gpu",
                   "--no-first-run",
                   "--disable-dev-shm-usage",
                   "--disable-background-networking",
                   "--disable-component-update",
                   "--disable-sync",
                   "--disable-extensions",
                   "--disable-background-timer-throttling",
                   "--disable-renderer-backgrounding",
                   "--disable-backgrounding-occluded-windows",
                   "--hide-scrollbars",
                   "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"};
    for (const auto& each : more) arguments.push_back(each);
    const json wanted{{"capabilities",
                       {{"alwaysMatch",
                         {{"goog:chromeOptions", {{"binary", chromium()}, {"args", arguments}}},
                          {"timeouts", {{"script", 550'000}}}}}}}};
    session_ = "/session/" + ask("POST", "/session", wanted).at("sessionId").get<std::string>();
  }
  ~browser() {
    try {
      ask("DELETE", session_, nullptr);
    } catch (const std::exception&) {
      // Killed with its driver.
    }
  }

  /// Opens a window of this size, selects it and returns its handle.
  std::string window(int width = 1200, int height = 800) {
    std::string made =
        first_.empty()
            ? ask("GET", session_ + "/window", nullptr).get<std::string>()
            : ask("POST", session_ + "/window/new", {{"type", "window"}}).at("handle").get<std::string>();
    if (first_.empty()) first_ = made;
    select_window(made);
    ask("POST", session_ + "/window/rect", {{"width", width}, {"height", height}});
    devtools("Emulation.setFocusEmulationEnabled",
             {{"enabled", true}});  // each window behaves as the active one
    return made;
  }
  /// Closes all windows but the first, which keeps the browser alive.
  void close_windows() {
    if (first_.empty()) window();
    for (const std::string each : ask("GET", session_ + "/window/handles", nullptr)) {
      if (each == first_) continue;
      select_window(each);
      ask("DELETE", session_ + "/window", nullptr);
    }
    select_window(first_);
  }
  /// Selects the window for the following calls.
  void select_window(const std::string& window) {
    if (std::exchange(selected_, window) != window) ask("POST", session_ + "/window", {{"handle", window}});
  }
  void open(const std::string& address) { ask("POST", session_ + "/url", {{"url", address}}); }
  void reload() { ask("POST", session_ + "/refresh", json::object()); }

  /// Runs `body` as the body of a JavaScript function, and returns its result.
  json run(const std::string& body, const json& arguments = json::array()) {
    return ask("POST", session_ + "/execute/sync", {{"script", body}, {"args", arguments}});
  }
  /// The same for a body that calls its last argument with the result.
  json run_async(const std::string& body, const json& arguments = json::array()) {
    return ask("POST", session_ + "/execute/async", {{"script", body}, {"args", arguments}});
  }
  /// Waits until a JavaScript expression is true. Checks it after each change of the page, and after each of
  /// its requests. Throws when there was none for 15 seconds.
  void until(const std::string& holds, const json& arguments = json::array()) {
    const auto found = ask("POST", session_ + "/execute/async", {{"args", arguments}, {"script", R"(
        const done = arguments[arguments.length - 1];
        const given = [...arguments].slice(0, -1);
        const test = new Function('return (' + )" + json(holds).dump() + R"( + ');');
        const look = () => { try { return test.apply(null, given); } catch (error) { return false; } };
        let late;
        const moved = () => {
          clearTimeout(late);
          if (look()) return end(true);
          late = setTimeout(() => end(look()), 15000);
        };
        const changes = new MutationObserver(moved);
        const requests = new PerformanceObserver(moved);
        const end = (how) => { changes.disconnect(); requests.disconnect(); done(how); };
        changes.observe(document.documentElement,
          { subtree: true, childList: true, attributes: true, characterData: true });
        requests.observe({ type: "resource" });
        moved();)"}});
    if (found != true)
      throw std::runtime_error("timed out while waiting for: " + holds + "\n" +
                               run("return document.body.innerText").get<std::string>());
  }
  void click(const std::string& selector) { ask("POST", element(selector) + "/click", json::object()); }
  /// Types into an element, as a keyboard does.
  void type(const std::string& selector, const std::string& keys) {
    ask("POST", element(selector) + "/value", {{"text", keys}});
  }
  /// Begins to type into the focused element as a person does, with 50 to 150 ms between two keys. Sets
  /// `typed` to true at the end.
  void begin_to_type(const std::string& text) {
    run(R"(
        const keys = [...arguments[0]];
        window.typed = false;
        const next = () => {
          if (keys.length === 0) return window.typed = true;
          document.execCommand("insertText", false, keys.shift());
          setTimeout(next, 50 + 100 * Math.random());
        };
        next();)",
        {text});
  }
  void clear(const std::string& selector) { ask("POST", element(selector) + "/clear", json::object()); }
  /// Performs actions of one input device, such as press, move and release.
  void perform_actions(const json& device) {
    ask("POST", session_ + "/actions", {{"actions", json::array({device})}});
  }
  /// A screenshot of the window, as a PNG in base64.
  std::string screenshot() { return ask("GET", session_ + "/screenshot", nullptr).get<std::string>(); }
  /// Sends a command of the Chrome DevTools Protocol.
  json devtools(const std::string& what, const json& given) {
    return ask("POST", session_ + "/goog/cdp/execute", {{"cmd", what}, {"params", given}});
  }

 private:
  // Waits as a person does: a page shows many elements only when the answer of its node has arrived.
  std::string element(const std::string& selector) {
    until("document.querySelector(arguments[0]).checkVisibility()", {selector});
    const auto found = ask("POST", session_ + "/element", {{"using", "css selector"}, {"value", selector}});
    return session_ + "/element/" + found.begin().value().get<std::string>();
  }
  json ask(const std::string& method, const std::string& path, const json& body) {
    const auto answer = method == "GET"      ? http_->Get(path)
                        : method == "DELETE" ? http_->Delete(path)
                                             : http_->Post(path, body.dump(), "application/json");
    if (!answer) throw std::runtime_error("chromedriver does not answer " + path);
    const auto read = json::parse(answer->body).at("value");
    if (answer->status != 200) throw std::runtime_error(path + ": " + read.value("message", answer->body));
    return read;
  }

  std::uint16_t port_;
  process driver_;
  std::unique_ptr<httplib::Client> http_;
  std::string session_;
  std::string first_;
  std::string selected_;
};

/// One browser for all test cases, since it takes seconds to start. Each call closes the pages of the
/// previous case. The cases share no storage, because each has ports of its own.
inline browser& shared_browser() {
  static browser one;
  one.close_windows();
  return one;
}

}  // namespace testing
