// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace hearsay::gossip {

/// The kinds of frames. Their numbers are on the wire, so a new kind goes last, and `kinds` names it.
enum class kind : std::uint8_t {
  hello = 1,     ///< introduces the sender and its endpoint
  digest,        ///< begins a round
  vector,        ///< the whole version vector, sent when a digest could not be interpreted
  exchange,      ///< batches, and a request for batches
  offer,         ///< tells a peer that it lacks batches which are in no log
  fetch,         ///< asks for what the sender lacks of some objects
  chunk,         ///< answers a fetch
  ahead,         ///< reports that the reader's clock is far ahead of the sender's
  presence,      ///< what nodes publish about themselves at the moment
  ping,          ///< probes a member; see membership/message.hpp for this and the next three kinds
  ack,           ///< answers a ping
  relay,         ///< asks the reader to ping another member
  nack,          ///< reports that the other member has not answered so far
  fragment,      ///< some bytes of a batch, a chunk or a file; see fragment.hpp
  next,          ///< asks for a fragment
  inquiry,       ///< asks which batches a node keeps; see inquiry.hpp
  confirmation,  ///< answers an inquiry
  farewell,      ///< the sender's process ends; see churn.hpp for this and the next five kinds
  fold,          ///< names the entries of version vectors that other entries have replaced
  unfold,        ///< asks the reader to keep such entries, because an older node takes part
  bequest,       ///< offers the writer ids of a process that ends
  claim,         ///< asks for writer ids
  grant,         ///< answers a claim
  update,        ///< the latest batches of the sender, perhaps with an inquiry; see inquiry.hpp
};
/// The name of the enumerator.
std::string_view to_string(kind which) noexcept;
/// The size of an array that is indexed by `kind`.
inline constexpr std::size_t kinds = static_cast<std::size_t>(kind::update) + 1;

}  // namespace hearsay::gossip
