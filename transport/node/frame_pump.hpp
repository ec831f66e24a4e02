// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/gossip/engine.hpp>
#include <hearsay/node/stats.hpp>

#include "transport/node/admission.hpp"
#include "transport/node/connectivity.hpp"
#include "transport/node/pacer.hpp"
#include "transport/node/uplink.hpp"
#include "transport/system/reporter.hpp"

namespace hearsay::transport {

/// Moves frames between the sockets and the engine, on the node's thread. Keeps no frame itself.
///
/// No frame of an invited node reaches the engine. A frame that cannot be processed is counted and logged,
/// and does not stop the node.
class frame_pump final : public uplink {
 public:
  /// Keeps references to all arguments. `keys` is null without `node_options::cluster_key`.
  frame_pump(gossip::engine& engine, connectivity& net, admission* keys, pacer& writers,
             transport_counters& counters, reporter& log)
      : engine_(engine), net_(net), admission_(keys), pacer_(writers), counters_(counters), log_(log) {}

  /// Processes and answers frames for a limited time. Returns whether there were any.
  bool receive(instant) override;
  /// Sends the frames of the engine, or drops them while offline. Returns whether there were any.
  bool send(instant now) override;
  instant next() const override { return net_.next(); }
  bool online() const override { return net_.online(); }
  void set_online(bool online, instant now) override;
  /// Applies changes of the shared list of keys to the connections.
  void apply_keys(instant now);

 private:
  void on_frame(const inbox::message& received, instant now);

  gossip::engine& engine_;
  connectivity& net_;
  admission* const admission_;
  pacer& pacer_;
  transport_counters& counters_;
  reporter& log_;
};

}  // namespace hearsay::transport
