// SPDX-License-Identifier: BSL-1.0
// expect: cannot be printed. Give its type an fmt::formatter
#include <string>

#include <hearsay/crdt.hpp>

class code {
 public:
  auto operator<=>(const code&) const = default;

 private:
  int value_ = 0;
};

#ifdef WITHOUT_MISTAKE
std::string show(const hearsay::lww_map<int, double>& all) { return fmt::format("{}", all); }
#else
std::string show(const hearsay::lww_map<int, code>& all) { return fmt::format("{}", all); }
#endif
