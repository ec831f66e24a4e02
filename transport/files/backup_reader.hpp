// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <hearsay/node/backup.hpp>

#include "transport/files/backup_objects.hpp"

namespace hearsay::transport {

/// Reads the pieces of a backup, and checks the bytes of the files that the `plan` asks for. Adds them to the
/// folder `to`, unless that is null. The result has a flaw for each file that is not intact or not kept.
backup_objects read_pieces(const detail::backup_source& from, const detail::import_plan& plan,
                           const file_folder* to);

}  // namespace hearsay::transport
