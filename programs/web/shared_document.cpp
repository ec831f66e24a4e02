// SPDX-License-Identifier: BSL-1.0
#include "shared_document.hpp"

#include <algorithm>

#include <hearsay/document/detail/element_ids.hpp>
#include <hearsay/document/detail/transaction.hpp>
#include <hearsay/dynamic/detail/document_access.hpp>

namespace web {
namespace {

using hearsay::detail::transaction;

// A write that must not be made twice leaves a dead dot of its page, which outlives a restart of the node.
// Returns false if the document has that dot.
bool add_receipt(hearsay::document& state, const json& once) {
  const hearsay::replica_id page{
      hearsay::detail::stable_hash(once.at("writer").get_ref<const std::string&>())};
  const std::uint64_t number = exactly<std::uint32_t>(once.at("number"));
  if (number <= state.context().max(page)) return false;
  hearsay::document receipt;
  hearsay::detail::causal_access::context(receipt).insert(page, {state.context().next(page), number});
  transaction::commit(state, receipt);
  return true;
}

}  // namespace

shared_document::shared_document(const hearsay::any_object& of) : of_(of.as<hearsay::document>()) {
  changes_ = hearsay::dynamic::follow(of_, [this](hearsay::document& changes, bool again) {
    {
      const std::lock_guard lock(mutex_);
      json patch;
      if (again) {
        // The first call can come when a page already has the value, which it need not load twice.
        if (of_.read([&](const hearsay::document& now) { return now == copy_; })) return;
        copy_ = std::move(changes);
      } else {
        patch = hearsay::detail::apply_with_ids(copy_, changes);
      }
      if (patch.is_array() && patch.empty()) return;
      add_version(std::move(patch), {});
    }
    announce();
  });
}

void shared_document::add_version(json patch, std::string request) {
  const std::size_t bytes = patch.is_null() ? most_bytes + 1 : patch.dump().size();
  bytes_ += latest_.emplace_back(change{std::move(patch), bytes}).bytes;
  count();
  for (; latest_.size() > most_patches || bytes_ > most_bytes; latest_.pop_front())
    bytes_ -= latest_.front().bytes;
  if (!request.empty()) done_.emplace_back(version(), std::move(request));
  if (done_.size() > most_patches) done_.pop_front();
}

json shared_document::since(std::uint64_t& seen) {
  const std::lock_guard lock(mutex_);
  if (seen == version()) return nullptr;
  json news{{"patch", json::array()}, {"done", json::array()}};
  json& patch = news["patch"];
  if (seen > version() || version() - seen > latest_.size()) {
    patch = copy_.whole_patch();
    if (json ids = hearsay::detail::ids_within(copy_, {}); !ids.is_null()) patch[0]["ids"] = std::move(ids);
  } else {
    news["from"] = seen;
    for (auto each = latest_.end() - static_cast<std::ptrdiff_t>(version() - seen); each != latest_.end();
         ++each)
      patch.insert(patch.end(), each->patch.begin(), each->patch.end());
  }
  for (const auto& [at, request] : done_) {
    if (at > seen) news["done"].push_back(request);
  }
  seen = version();
  return news;
}

json shared_document::ask(page&, const json& request) {
  constexpr std::size_t longest_id = 64;
  json operation = request;
  for (const char* const of_request : {"page", "id", "object", "kind", "once"}) operation.erase(of_request);
  json answer;
  {
    // The listener waits, so the version that gets this change also names the request.
    const std::lock_guard lock(mutex_);
    hearsay::document delta;
    of_.update([&](hearsay::document& state, hearsay::replica& me) {
      delta = transaction::run(state, me, [&] {
        if (!request.contains("once") || add_receipt(state, request["once"]))
          hearsay::dynamic::carry_out(state, me, operation);
      });
    });
    add_version(hearsay::detail::apply_with_ids(copy_, delta), request.value("id", "").substr(0, longest_id));
    answer["seen"] = version();
  }
  announce();
  return answer;
}

}  // namespace web
