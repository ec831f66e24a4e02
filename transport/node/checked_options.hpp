// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/node/options.hpp>

namespace hearsay::transport {

/// Returns the options as the parts of a node expect them: with current names, canonical endpoints and the
/// keys of the secret. Throws `option_error`, and `std::runtime_error` if libzmq is too old.
node_options checked_options(node_options options);

/// Removes `node_options::shared_dir`, and moves the options that exist twice to the node. Throws
/// `option_error` for those that processes cannot share.
node_options without_shared_dir(node_options options);

}  // namespace hearsay::transport
