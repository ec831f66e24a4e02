// SPDX-License-Identifier: BSL-1.0
#include "write_wait.hpp"

#include <fmt/format.h>

#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <string>

#include "replies.hpp"

namespace program {
namespace {

constexpr std::chrono::seconds majority_timeout{8};  // for clients before version 0.4

/// How long the client waits for a majority.
std::chrono::milliseconds patience_for(const request& wanted) {
  if (wanted.command == operation::put_file) return std::chrono::milliseconds(wanted.amount);
  const auto told = wanted.tags.find(request::wait_tag);
  if (told == wanted.tags.end() || !told->second) return majority_timeout;
  return std::chrono::milliseconds(std::strtoll(told->second->c_str(), nullptr, 10));
}

/// Returns why the wait has failed, or nothing.
std::string wait_for_copies(const hearsay::node& node, const request& wanted) try {
  // A file that few members have must not fail the commands of other clients.
  const bool has_files = wanted.command == operation::put_file;
  const auto scope = has_files ? hearsay::sync_scope::everything : hearsay::sync_scope::without_files;
  if (wanted.wait == copies::disk) {
    node.sync();
    return {};
  }
  const auto found = node.sync(hearsay::node::majority, patience_for(wanted), scope);
  return found.enough ? "" : fmt::format("so far only {} members have it on their disks", found.members);
} catch (const hearsay::gossip::discarded_error& error) {
  return fmt::format("other {}", error.what());
} catch (const hearsay::gossip::storage_error& error) {
  if (wanted.wait != copies::disk) throw;
  return error.what();
}

}  // namespace

reply with_copies(const hearsay::node& node, const request& wanted, const std::function<reply()>& write) {
  if (wanted.wait == copies::none) return write();
  const std::uint64_t mark = hearsay::detail::discard_mark(node, wanted.name);
  reply made = write();
  if (made.result != result::done) return made;
  const std::string failure = wait_for_copies(node, wanted);
  // The node reports a discard once, and the wait of another client may have got that report.
  if (hearsay::detail::discard_mark(node, wanted.name) != mark) {
    return refusal(
        fmt::format("updates of '{}' are discarded, because another node has erased or restored it "
                    "meanwhile. Read it, and repeat this command if its update is missing",
                    wanted.name));
  }
  if (failure.empty()) return made;
  made.result = result::late;
  made.text = "the command is carried out, but " + failure;
  return made;
}

}  // namespace program
