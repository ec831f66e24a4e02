// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include <hearsay/node.hpp>

#include "action.hpp"
#include "history.hpp"
#include "parse.hpp"
#include "state.hpp"
#include "web/pages.hpp"

namespace board {

struct backend_options {
  hearsay::node_options node{};
  std::string name = "somebody";       ///< of people who have not entered one
  std::vector<std::string> columns{};  ///< to create if the board has none
  /// Time until removed notes and columns are purged.
  std::chrono::minutes keep_removed = std::chrono::hours(24 * 30);
  limits most{};
};

/// A node with the board, and the objects that its pages follow: the maps "notes", "deleted" and "board", and
/// the texts "title ID" and "text ID" of each note.
class backend {
 public:
  explicit backend(backend_options options);
  backend(const backend&) = delete;
  backend& operator=(const backend&) = delete;
  ~backend();

  web::pages& pages() { return pages_; }

  /// The state of the board in canonical bytes, the board as JSON, and its size and network traffic as JSON.
  std::string encoded() const;
  std::string text() const;
  std::string stats() const;

  hearsay::node& node() { return node_; }

  /// Leaves the cluster, and stops the node.
  void close();

 private:
  history& history_of(web::page& by) const;
  web::json answer(web::page& by, const web::json& asked);
  std::shared_ptr<web::object> open_text(const std::string& name);

  void on_local_change(record_id id, std::uint64_t from);
  void on_remote_change(const state& changes);
  void publish();
  void publish_notes(std::map<record_id, std::uint64_t> changed, bool all);
  void publish_members();
  void purge();

  const backend_options options_;
  hearsay::node node_;
  hearsay::shared<state> board_;
  const std::shared_ptr<web::values> notes_ = std::make_shared<web::values>();
  const std::shared_ptr<web::values> deleted_ = std::make_shared<web::values>();
  const std::shared_ptr<web::values> about_ = std::make_shared<web::values>();
  web::pages pages_;

  // Work for the publisher thread.
  std::mutex mutex_;
  std::condition_variable wake_;
  std::map<record_id, std::uint64_t> changed_;  // notes, with the key of the page that changed them, or 0
  bool columns_ = true;
  bool members_ = true;
  bool all_ = true;
  bool ending_ = false;
  std::map<record_id, std::uint64_t> from_;  // of each note, the page that changed it last
  std::thread publisher_;
  hearsay::subscription board_changes_;
};

}  // namespace board
