// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cassert>
#include <cmath>
#include <numbers>

namespace hearsay::membership {

/// The natural logarithm of a positive number, with the same bits on every machine. The last bit of
/// `std::log` differs between C libraries, which could give a simulation another course. This function uses
/// only operations that IEEE 754 defines exactly, and the build forbids the compiler to fuse them.
inline double logarithm(double x) {
  assert(x > 0);
  int exponent = 0;
  const double mantissa = 2 * std::frexp(x, &exponent);  // from 1 to 2
  const double z = (mantissa - 1) / (mantissa + 1);      // log(mantissa) = 2 (z + z^3 / 3 + z^5 / 5 + ...)
  double sum = 0;
  for (int power = 35; power > 0; power -= 2) sum = sum * z * z + 1.0 / power;
  return (exponent - 1) * std::numbers::ln2 + 2 * z * sum;
}

}  // namespace hearsay::membership
