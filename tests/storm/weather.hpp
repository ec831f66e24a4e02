// SPDX-License-Identifier: BSL-1.0
#pragma once

#include "tests/storm/deployment.hpp"

namespace storm {

/// Draws what happens to a deployment: three periods of work and faults, and after each a task of the
/// operator.
class weather {
 public:
  explicit weather(deployment& of);
  void run();

 private:
  struct erasure {
    std::uint64_t era;
    moment made;
    bool restores;
  };

  void act();
  void work();
  void change_object(process& at, subject& which);
  void erase_object();
  void write_unaware(process& late, subject& erased);
  void test_a_promise();
  void pause();
  void settle();
  process* any_user();
  bool is_left_out(process& at, const subject& which, bool removes);

  deployment& all_;
  dice& draw_ = all_.draw;
  bool erases_;
  std::optional<backup> backup_;
  std::map<const subject*, std::vector<erasure>> erasures_;
  std::map<const subject*, std::uint64_t> last_write_;  // by the clock that is furthest ahead
};

}  // namespace storm
