// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <string>
#include <vector>

#include "database.hpp"
#include "settings.hpp"

/// The module's folder is the truth about the keys that were shared at the last start. Any other key that
/// Redis loads may exist nowhere else, so the user decides about it.
namespace redis {

/// The keys of Redis that the user wants to share from now on. Throws `std::runtime_error` if there is such a
/// key and no decision, or if it cannot be shared.
std::vector<std::string> keys_to_adopt(const settings& given, const database& redis);
/// Notes in the folder that it has all keys with the current prefixes.
void save_prefixes(const settings& given);
/// Removes that note if somebody has removed the database. Call it before the node creates a new one.
void forget_prefixes_without_data(const settings& given);

}  // namespace redis
