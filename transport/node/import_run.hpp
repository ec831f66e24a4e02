// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/node/backup.hpp>

#include "transport/node/roles/node_role.hpp"

namespace hearsay::transport {

/// Imports or restores a backup at a node; see `detail::backup_access::import_from`.
///
/// > All refusals come before the first change, because a node cannot take an update back.
backup_report run_import(node_role& role, const detail::backup_source& from, const detail::import_plan& plan);

}  // namespace hearsay::transport
