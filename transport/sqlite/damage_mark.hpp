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

/// The key of the record `records::kind::damage`. It counts only while the file exists.
std::string record_key();

/// @name These throw `std::filesystem::filesystem_error`.
/// @{
void create(const std::string& data_dir);
/// Creates the file if these writes add that record. Their transaction removes the damaged records.
void before_writes(const std::string& data_dir, std::span<const gossip::storage_write* const> writes);
/// Removes the file if they have removed the record. The repair may have been in the same transaction.
void after_writes(const std::string& data_dir, std::span<const gossip::storage_write* const> writes);
/// @}

/// Nothing if the file is known not to exist.
std::optional<gossip::diagnosis> problem(const std::string& data_dir);

}  // namespace hearsay::transport::damage_mark
