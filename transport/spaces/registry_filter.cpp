// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/registry_filter.hpp"

#include <utility>

namespace hearsay::spaces {
namespace {

gossip::options filter_options(const server_options& of) {
  gossip::options made = engine_options(of);
  made.make_object = registry_lists::make_object;
  return made;
}

}  // namespace

registry_filter::registry_filter(const needs& with, link partner, std::string prefix, std::uint64_t seed,
                                 instant now)
    : with_(with),
      partner_(partner),
      prefix_(std::move(prefix)),
      engine_(filter_options(with.options), replica(replica_id{seed | 1}, clock(with.options.time)), seed,
              now),
      lists_(engine_, now) {
  engine_.attach(partner_.endpoint(), partner_.placeholder(), gossip::role::server, now);
}

void registry_filter::receive(std::span<const std::byte> frame, instant now) {
  const auto opened = open_frame(frame);
  if (!opened) return;
  if (std::exchange(partner_id_, opened->sender) != opened->sender)
    engine_.attach(partner_.endpoint(), partner_id_, gossip::role::server, now);
  engine_.receive(frame, now);
  if (const auto told = digest_in(*opened); told && told->vector == engine_.versions().hash()) {
    if (!std::exchange(caught_up_, true)) lists_.add(with_.registry.all(), prefix_, now);
    delivered_ |= !engine_.pending() && told->vector == engine_.versions().hash();
  }
  serve(now);
}

void registry_filter::pass_on(const registry_entries& some, instant now) {
  // An update would repeat what the partner has, or replace a later revocation. `receive` adds all entries
  // later.
  if (!caught_up_) return;
  lists_.add(some, prefix_, now);
  serve(now);
}

void registry_filter::tick(instant now) {
  if (next() > now) return;
  engine_.tick(now);
  serve(now);
}

void registry_filter::serve(instant now) {
  if (const registry_entries some = lists_.take_added(); !some.empty())
    with_.registry.add(some, prefix_, now);
  while (auto sent = engine_.poll())
    with_.out.send_frame(partner_, registry::space_name, std::move(sent->frame));
}

}  // namespace hearsay::spaces
