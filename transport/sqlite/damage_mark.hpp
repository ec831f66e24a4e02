// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <optional>
#include <span>
#include <string>

#include <hearsay/gossip/status.hpp>
#include <hearsay/gossip/storage.hpp>

/// The file `lost-records` in a data folder says that the node has found damaged records, and that no peer
/// has replaced them. It is a file so that all processes of a shared folder see it, and so that an operator
/// can accept the loss by deleting it.
namespace hearsay::transport::damage_mark {

/// Creates or removes the file if these writes do so with the record `records::kind::damage`. Call it before
/// their transaction, which removes the damaged records. Throws `std::filesystem::filesystem_error`.
void follow(const std::string& data_dir, std::span<const gossip::storage_write* const> writes);
/// Creates the file. Throws the same.
void create(const std::string& data_dir);
/// Passes all records on to `take`, except that one if the file does not exist now.
gossip::storage::reader without_accepted_damage(const std::string& data_dir, gossip::storage::reader take);
/// Nothing if the file does not exist.
std::optional<gossip::diagnosis> problem(const std::string& data_dir);

}  // namespace hearsay::transport::damage_mark
