// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <functional>
#include <memory>
#include <type_traits>
#include <utility>

namespace hearsay {

class node;

/// The callback that receives the result of `node::sync` or `node::catch_up`. Any function that takes these
/// arguments converts to it. The function need not be copyable, so it can own a `std::promise`.
template <class... Result>
class completion {
 public:
  /// Takes over the function.
  template <class Function>
  requires std::is_invocable_v<Function&, Result...> completion(Function function)
      : call_([kept = std::make_shared<Function>(std::move(function))](Result... result) {
          static_cast<void>((*kept)(std::move(result)...));
        }) {}

 private:
  friend class node;

  std::function<void(Result...)> call_;
};

}  // namespace hearsay
