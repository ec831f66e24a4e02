// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <condition_variable>
#include <cstddef>
#include <memory>
#include <mutex>
#include <string>
#include <unordered_map>

#include <hearsay/gossip/object.hpp>

#include "transport/node/guarded_engine.hpp"

namespace hearsay::transport {

/// Opens objects for the threads of the program, and finds those that are open without the node's thread.
///
/// It keeps no object alive. The engine lets go of one only if nobody else has it at that moment; see
/// `object_table::entry::give_up_state`.
class open_objects {
 public:
  /// Creates an object without content. It also stands for the type.
  using maker = std::shared_ptr<gossip::object>(const std::string& name, const wire::limits& most);

  open_objects(guarded_engine& engine, const wire::limits& limits) : engine_(engine), limits_(limits) {}

  /// See `node::open`. If the object was not open, calls `prepare` before any thread gets it.
  std::shared_ptr<gossip::object> open(const std::string& name, maker* make,
                                       detail::function_ref<void(const gossip::object&)> prepare);

 private:
  struct entry {
    maker* type;
    std::weak_ptr<gossip::object> object{};
    bool opening = false;  // a second thread would load a second copy
  };

  entry& find(const std::string& name, maker* type);

  guarded_engine& engine_;
  const wire::limits& limits_;
  std::mutex mutex_;  // guards everything below
  std::condition_variable opened_;
  std::unordered_multimap<std::string, entry> all_;
  std::size_t left_ = 0;  // entries after those of released objects were last removed
};

}  // namespace hearsay::transport
