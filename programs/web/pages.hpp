// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <hearsay/crdt/lww_map.hpp>
#include <hearsay/crdt/pn_counter.hpp>
#include <hearsay/crdt/product.hpp>
#include <hearsay/crdt/text.hpp>
#include <hearsay/node.hpp>

#include "access.hpp"
#include "catalog.hpp"
#include "node_objects.hpp"
#include "object.hpp"
#include "open_text.hpp"
#include "page.hpp"
#include "person.hpp"

namespace web {

struct pages_options {
  std::string name = "somebody";  ///< the name of people who have not entered one
  std::size_t pages = 4096;       ///< the most pages to remember; closed ones make room, oldest first
  std::size_t name_bytes = 120;   ///< the most bytes in the name of a person
  std::size_t objects = 4096;     ///< the most objects that a page can follow at once
  std::size_t made = 4096;        ///< the most objects made on demand; unused ones make room, oldest first
  /// Whether answers wait until the disk of the node has the changes.
  bool save = false;
  std::size_t text = 100'000;  ///< the most characters in a text that a page can type
  /// The most objects that pages can open in the node, by a kind and a name. With 0, they reach only what the
  /// program shares. Otherwise they reach all objects of these kinds, unless `on_access` denies it.
  std::size_t documents = 0;
  std::chrono::seconds recheck{60};  ///< how long the permission to follow an object lasts
};

/// Lets pages in browsers read and change objects of a node. hearsay.js is the other side, and
/// docs/internals/pages.md describes both.
///
///     hearsay::node node(options);
///     web::pages pages(node);
///     pages.share("note", node.open<hearsay::text>("note"));
///     pages.share("likes", node.open<hearsay::pn_counter>("likes"));
///     web::server server(pages, {.port = 8080});
///     server.run();
///
/// Functions that set a function have to be called before the server runs. All others are thread-safe. None
/// may be called within shared::update or shared::read.
class pages {
 public:
  explicit pages(hearsay::node& node, pages_options most = {});
  ~pages();

  /// @name Objects that pages open by name
  /// @{
  void share(const std::string& name, hearsay::shared<hearsay::text> text);
  void share(const std::string& name, hearsay::shared<document> text_with_marks);
  void share(const std::string& name, hearsay::shared<hearsay::pn_counter> counter);
  void share(const std::string& name, hearsay::shared<hearsay::common::map> map);
  /// An object of any of the kinds that all interfaces have in common.
  void share(const std::string& name, hearsay::any_object shared);
  /// A map whose values are converted from and to JSON.
  template <class V>
  void share(const std::string& name, hearsay::shared<hearsay::lww_map<std::string, V>> map);
  /// Any other object.
  void share(const std::string& name, std::shared_ptr<object> shared);
  /// Sets a function that makes an object when a page opens a name that is not shared, such as a text that is
  /// a part of another object. `make` returns null for an unknown name. The object is dropped when no page
  /// has followed it for ten minutes.
  void share_on_demand(std::function<std::shared_ptr<object>(const std::string& name)> make);
  /// Shows what has changed in an object that was made on demand. Call this after each change.
  void refresh(const std::string& name);
  /// @}

  /// Sets a function for requests that belong to no object. It returns the answer, and can throw `refused`.
  void on_request(std::function<json(page& by, const json& request)> answer) { answer_ = std::move(answer); }

  /// Sets a function that decides about each request for an object.
  void on_access(access_check check) { check_ = std::move(check); }

  /// Sets a function that is called for each new step in a person's undo history of a text.
  void on_step(std::function<void(page& by, const std::string& text)> learn) { step_ = std::move(learn); }
  /// Undoes the last step of a person in a text, or repeats the one that was undone last.
  json revert(page& by, const std::string& text, bool redo);

  /// The people at the pages of all nodes, by the id of the node.
  std::map<hearsay::replica_id, std::vector<person>> people() const;
  /// Sets a function that is called after the result of `people` has changed.
  void on_people(std::function<void()> listen);

  /// @name For the server
  /// @{

  /// Answers a request of a page. Throws `refused`.
  json ask(std::string_view body, const credentials& by = {});
  /// Begins an event stream for a page, and returns its number. The bell rings when the stream may have news.
  /// Throws `postponed` if too many pages are open.
  std::uint64_t open_stream(const std::string& page, std::shared_ptr<bell> rings = std::make_shared<bell>());
  void close_stream(std::uint64_t number);
  /// The first event of a stream.
  json hello(std::uint64_t number);
  /// The next event, or nothing if there is none by a time, or after `end`.
  std::optional<std::string> next(std::uint64_t number, std::chrono::steady_clock::time_point until);
  /// Asks the function of `on_access` again, if that is due. Returns false if the stream has to end.
  bool recheck(std::uint64_t number);
  /// Ends all streams.
  void end();
  bool ended() const { return ended_; }
  /// @}

 private:
  struct followed {
    address at;
    std::shared_ptr<object> what;
    std::uint64_t seen = 0;
  };
  struct stream {
    std::string page;
    std::shared_ptr<bell> rings;
    std::map<std::string, followed> objects{};
    credentials by{};                                 // of its last `follow`
    std::chrono::steady_clock::time_point checked{};  // all of `objects` were allowed then, or later
  };

  std::shared_ptr<page> page_at(const std::string& id);
  stream copy_of(std::uint64_t number) const;  // without a bell if it is closed
  json answer_once(const json& request, const credentials& by);
  json answer(page& by, const json& request, const credentials& sender);
  json follow(const json& request, const credentials& by);
  json news_of(std::uint64_t number);
  void publish_people();
  void publish_own_people();

  hearsay::node& node_;
  const pages_options most_;
  const std::uint64_t run_;  // tells pages whether the node was restarted
  hearsay::presence<std::vector<person>> presence_;
  catalog objects_;
  access_check check_;
  std::function<json(page&, const json&)> answer_;
  std::function<void(page&, const std::string&)> step_;
  std::function<void()> people_changed_;

  mutable std::mutex mutex_;  // held only for moments, and never while an object is read or changed
  std::map<std::string, std::shared_ptr<page>> pages_;
  std::map<std::uint64_t, stream> streams_;
  std::uint64_t last_stream_ = 0;
  std::atomic<bool> ended_ = false;

  std::mutex publishing_;
  std::vector<person> published_;
  std::vector<hearsay::subscription> subscriptions_;
};

template <class V>
void pages::share(const std::string& name, hearsay::shared<hearsay::lww_map<std::string, V>> map) {
  share(name, std::make_shared<shared_map<V>>(std::move(map)));
}

}  // namespace web
