// SPDX-License-Identifier: BSL-1.0
#include "transport/spaces/token_checks.hpp"

namespace hearsay::spaces {

void token_checks::check(std::string token, std::string space, std::function<void(verdict, instant)> done) {
  const auto found = std::make_shared<verdict>();
  const auto failure = std::make_shared<std::string>();
  if (waiting_++ >= most_waiting)
    found->refused = refusal("too many tokens wait to be checked", reason::busy);
  const auto work = [&with = with_, token = std::move(token), space = std::move(space), found, failure] {
    try {
      if (found->refused) return;
      found->allowed = with.options.authorize(token, space);
      found->creates = found->allowed.access == right::write && !with.disk.find(space);
    } catch (const refusal& why) {
      found->refused = why;
    } catch (...) {  // its text may be a secret of the server
      *failure = gossip::describe(std::current_exception());
      found->refused = refusal("the server cannot check tokens at the moment", reason::busy);
    }
  };
  with_.host.defer(server::host::work_kind::token, work,
                   [this, found, failure, done = std::move(done)](instant now) {
                     --waiting_;
                     if (!failure->empty()) with_.host.log("a token cannot be checked: " + *failure);
                     try {
                       if (!found->refused) with_.registry.check(found->allowed);
                     } catch (const refusal& why) {
                       found->refused = why;
                     }
                     if (found->refused && found->refused->cause() != reason::busy)
                       with_.outages.on_refused_token(found->refused->what(), now);
                     if (!found->refused) with_.outages.on_accepted_token();
                     done(std::move(*found), now);
                   });
}

instant token_checks::end_of(const grant& allowed, instant now) const {
  const std::uint64_t end = milliseconds_of(allowed.expires);
  const std::uint64_t left = end - std::min(end, with_.options.time());
  return now + std::chrono::milliseconds(
                   std::min<std::uint64_t>(left, gossip::for_ever / std::chrono::milliseconds(1)));
}

}  // namespace hearsay::spaces
