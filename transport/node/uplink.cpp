// SPDX-License-Identifier: BSL-1.0
#include "transport/node/uplink.hpp"

namespace hearsay {

std::unique_ptr<transport::uplink> server_link::connect(const transport::uplink_needs& with) const {
  return connect_(with);
}

}  // namespace hearsay
