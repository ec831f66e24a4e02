// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cassert>
#include <cstddef>
#include <random>
#include <utility>
#include <vector>

/// Random choices that are the same on every machine. Those of the standard library differ between its
/// implementations, and a seed would give another simulation.
namespace hearsay::draw {

/// A number from 0 to `size - 1`.
inline std::size_t index(std::mt19937_64& random, std::size_t size) {
  assert(size != 0);
  return static_cast<std::size_t>(random() % size);
}

/// Puts the elements into a random order.
template <class T>
void shuffle(std::mt19937_64& random, std::vector<T>& all) {
  for (std::size_t left = all.size(); left > 1; --left) std::swap(all[left - 1], all[index(random, left)]);
}

}  // namespace hearsay::draw
