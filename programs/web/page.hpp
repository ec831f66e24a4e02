// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <any>
#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <string>

#include <hearsay/crdt/text_history.hpp>

#include "object.hpp"
#include "person.hpp"

namespace web {

/// A page in a browser, and what this node remembers of it. A page keeps its id when it is reloaded.
class page {
 public:
  person who;
  std::any own;  ///< data that the program attaches to the page

  /// The undo history of a text. Forgets that of another text if there are too many.
  hearsay::text_history& history_of(const std::string& text);
  /// Has to be called before an edit of a text. Edits without a pause between them are one step.
  void type(const std::string& text);
  /// Makes the next edit a step of its own.
  void pause() { typing_.clear(); }

 private:
  friend class pages;

  // A request that the page has given up on can arrive after later ones.
  bool has_done(const std::string& request) const;
  void note_done(const std::string& request);

  std::mutex asking_;         // one request at a time
  std::string last_request_;  // its id
  json last_answer_;
  std::deque<std::size_t> done_;  // hashes of the ids of its latest requests
  struct history {
    hearsay::text_history steps{100};
    std::chrono::steady_clock::time_point used{};
  };
  std::map<std::string, history> histories_;
  std::string typing_;                                      // the text whose last step goes on, or empty
  std::function<void(page&, const std::string&)> on_step_;  // see pages::on_step

  // Under the mutex of `pages`:
  person shown_;             // `who` after the last request
  std::size_t streams_ = 0;  // open event streams; without any, the page is closed
  std::chrono::steady_clock::time_point used_{};
};

}  // namespace web
