// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <nlohmann/json_fwd.hpp>

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "protocol.hpp"

namespace program {

/// Escapes text for a terminal. Control characters, marks that change the direction of writing, and bytes
/// that are not UTF-8 become \n, \t, \xNN or \u{N}. A backslash becomes two.
std::string visible(std::string_view text);
/// The width of `visible` text in a terminal, if each character takes one column.
std::size_t columns(std::string_view text);
/// Rows as lines, with each column as wide as its widest cell. The first row is the heading.
std::string table(std::vector<std::vector<std::string>> rows);

/// A number of bytes for people, such as "1.5 MB".
std::string size_text(double bytes);

/// Prints text as it is. Throws `std::runtime_error` if standard output fails.
void print_text(const std::string& text);
/// The same for JSON, as one line.
void print_json(const nlohmann::json& value);

/// @name Output of the commands, for people or, with `json`, as one line of JSON.
/// JSON has U+FFFD for bytes that are not UTF-8, and strings for incarnations, which have more digits than a
/// double.
/// @{
void print_started(const member_row& self, const std::string& ipc, bool json);
void print_members(const std::vector<member_row>& members, bool json);
void print_names(const std::vector<name_row>& names, bool json);
void print_files(const std::vector<file_row>& files, bool json);
void print_tags(const std::map<std::string, std::string>& tags, bool json);
void print_objects(const request& wanted, const objects& found, bool json);
/// The result of a command that writes.
void print_written(const request& wanted, const reply& answer, bool json);
/// The differences between two states of a name's objects.
void print_changes(const std::string& name, const objects& before, const objects& now, bool json);
void print_has(bool json);
/// The text of --help, which can contain paths from the environment.
void print_help(const std::string& text);
void print_left(bool json);
void print_keys(const std::vector<hearsay::settings::key_row>& keys, bool json);
/// The public key of a machine that has just become a part of a cluster.
void print_key(const std::string& key, bool json);
void print_secret(const std::string& secret, bool json);
void print_invitation(const std::string& line, bool json);
void print_done(bool json);
void print_rotated(bool json);
/// To standard error.
void print_error(const std::string& what, int code, bool json);
void print_warning(const std::string& what, bool json);
/// To standard error, for people. Scripts read standard output.
void print_note(const std::string& what);
/// @}

}  // namespace program
