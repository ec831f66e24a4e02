// SPDX-License-Identifier: BSL-1.0
#include "key_service.hpp"

namespace program {

reply serve_keys(const hearsay::settings::cluster_keys& keys, const request& wanted) {
  reply made;
  if (wanted.command == operation::keys) made.keys = keys.list();
  if (wanted.command == operation::invite) made.text = keys.invite();
  if (wanted.command == operation::rotate) keys.rotate();
  if (wanted.command == operation::revoke) {
    made.changed = keys.revoke(wanted.name);
    if (!made.changed) made.result = result::missing;
    if (made.changed && !keys.is_shared())
      made.text =
          "no other member has confirmed the revocation yet. Until one has it, the others still trust that "
          "key, and this machine must keep its data";
  }
  return made;
}

}  // namespace program
