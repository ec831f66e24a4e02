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
  void act();
  void work();
  void change_object(process& at, subject& which);
  void erase_object();
  void interrupt(process& restorer, subject& restored);
  void write_unaware(process& late, subject& erased);
  void test_a_promise();
  void pause();
  process* any_user();

  deployment& all_;
  dice& draw_ = all_.draw;
  bool erases_;
  std::optional<backup> backup_;
};

}  // namespace storm
