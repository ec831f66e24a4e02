// SPDX-License-Identifier: BSL-1.0
#include <hearsay/dynamic.hpp>

int main() {
  hearsay::node node({.listen = "tcp://127.0.0.1:*"});
  hearsay::any_object hits(node, hearsay::kind::counters, "hits");
  hits.apply({{"do", "add"}, {"key", "ann"}, {"by", 2}});
  return hits.at("ann") == 2 ? 0 : 1;
}
