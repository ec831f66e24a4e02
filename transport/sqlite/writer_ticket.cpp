// SPDX-License-Identifier: BSL-1.0
#include "transport/sqlite/writer_ticket.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "transport/system/calls.hpp"

namespace hearsay::transport {
namespace {

namespace fs = std::filesystem;

fs::path ticket_of(const std::string& database) {
  return fs::path(database).replace_filename(writer_ticket::file_name);
}

// Differs for a copy of the database, and after each write to it or to its log.
std::string fingerprint(const std::string& database) {
  const auto file = facts_of(database);
  if (!file) return {};
  return fmt::format("{}:{}:{}.{}:{}", file->number, file->size, file->changed / 1'000'000'000,
                     file->changed % 1'000'000'000, facts_of(database + "-wal").value_or(file_facts()).size);
}

bool remove_durably(const fs::path& file) {
  if (::unlink(file.c_str()) != 0) return false;
  const detail::descriptor folder(::open(file.parent_path().c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  return folder.get() >= 0 && detail::sync_to_disk(folder.get()) == 0;
}

}  // namespace

found_ticket take_ticket(const std::string& database) {
  const fs::path file = ticket_of(database);
  const std::string now = fingerprint(database);
  std::ifstream in(file);
  if (!in)
    return {{}, now.empty() ? "" : "the last process did not stop cleanly, or ran without keep_writer"};
  writer_ticket found;
  std::string then;
  const bool readable = static_cast<bool>(in >> std::hex >> found.id.value >> found.salt >> then);
  if (!remove_durably(file)) return {{}, fmt::format("the file {} cannot be removed", file.string())};
  if (!readable || found.id == replica_id{})
    return {{}, fmt::format("the file {} was damaged", file.string())};
  if (then != now) return {{}, "the data were copied, restored or changed since the last process stopped"};
  return {found};
}

void leave_ticket(const std::string& database, const writer_ticket& ticket) {
  // No fsync: a ticket that a power failure has torn is not valid, which is safe.
  std::ofstream(ticket_of(database)) << fmt::format("{:x} {:x} {}\n", ticket.id.value, ticket.salt,
                                                    fingerprint(database));
}

}  // namespace hearsay::transport
