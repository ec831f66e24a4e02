// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay.h>
#include <nlohmann/json.hpp>

#include <string>

#include "tests/catch.hpp"

namespace testing {

/// A node of the C interface that reads and watches the object "x".
class c_program {
 public:
  c_program(const std::string& seed, hearsay_kind kind) {
    const nlohmann::json options{{"seeds", {seed}}};
    REQUIRE(hearsay_node_open(options.dump().c_str(), &node_) == HEARSAY_OK);
    REQUIRE(hearsay_open(node_, kind, "x", &object_) == HEARSAY_OK);
    REQUIRE(hearsay_watch_object(object_, &watch_) == HEARSAY_OK);
  }
  c_program(const c_program&) = delete;
  c_program& operator=(const c_program&) = delete;
  ~c_program() {
    hearsay_node_close(node_);
    hearsay_close(object_);
    hearsay_watch_close(watch_);
  }

  hearsay_object* object() { return object_; }
  nlohmann::json value() {
    char* text = nullptr;
    REQUIRE(hearsay_to_json(object_, &text) == HEARSAY_OK);
    return parsed(text);
  }
  /// The values by key, as the watch has reported them.
  const nlohmann::json& heard() {
    for (char* text = nullptr; hearsay_watch_next(watch_, 0, &text) == HEARSAY_OK;) {
      const auto news = parsed(text);
      if (news["all"]) heard_ = nlohmann::json::object();
      heard_.merge_patch(news["values"]);
    }
    return heard_;
  }

 private:
  static nlohmann::json parsed(char* text) {
    const std::string copy = text;
    hearsay_free(text);
    return nlohmann::json::parse(copy);
  }

  hearsay_node* node_ = nullptr;
  hearsay_object* object_ = nullptr;
  hearsay_watch* watch_ = nullptr;
  nlohmann::json heard_;
};

}  // namespace testing
