// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>

#include "transport/files/file_folder.hpp"

/// The bytes of files in an export: the table `files`, with a row for each block. Earlier versions ignore it,
/// and an export without files has none. Both functions throw `std::runtime_error`.
namespace hearsay::transport {

/// Adds all whole files to an export.
void export_files(const file_folder& from, const std::string& to);
/// Adds the files in an export that a folder lacks, and checks their hashes.
void import_files(const file_folder& to, const std::string& from);

}  // namespace hearsay::transport
