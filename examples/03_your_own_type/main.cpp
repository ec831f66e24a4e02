// SPDX-License-Identifier: BSL-1.0
//
// Defines a data type, a shopping cart, and tests its merge laws. A second cart has a deliberate mistake. The
// test finds it and reports a minimal history that exposes it.
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <iostream>
#include <map>
#include <ostream>
#include <string>
#include <string_view>
#include <utility>

#include <hearsay/crdt.hpp>
#include <hearsay/laws.hpp>

namespace {

/// What one replica did with one article. Both numbers only grow, so the larger value is the later one.
struct tally {
  static constexpr std::string_view cart_name = "cart";

  std::uint64_t put_in = 0, taken_out = 0;

  std::int64_t items() const { return static_cast<std::int64_t>(put_in - taken_out); }
  void put() { ++put_in; }
  void take() { ++taken_out; }
  void merge(const tally& other) {
    put_in = std::max(put_in, other.put_in);
    taken_out = std::max(taken_out, other.taken_out);
  }

  bool operator==(const tally&) const = default;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(put_in, taken_out);
  }
};

/// The mistake: a single number that goes up and down. The larger value need not be the later one.
struct balance {
  static constexpr std::string_view cart_name = "broken_cart";

  std::int64_t number = 0;

  std::int64_t items() const { return number; }
  void put() { ++number; }
  void take() { --number; }
  void merge(const balance& other) { number = std::max(number, other.number); }

  bool operator==(const balance&) const = default;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(number);
  }
};

/// A shopping cart that several devices share. A default-constructed cart is empty. A mutator takes the
/// writing replica and returns the delta. `merge` accepts states and deltas alike.
template <class Count>
class cart {
 public:
  static constexpr std::string_view crdt_name = Count::cart_name;

  cart put(hearsay::replica& me, const std::string& article) {
    auto& mine = counts_[{article, me.author()}];
    mine.put();
    return {article, me, mine};
  }

  cart take(hearsay::replica& me, const std::string& article) {
    if (!items().contains(article)) return {};  // nothing to do, so nothing to send
    auto& mine = counts_[{article, me.author()}];
    mine.take();
    return {article, me, mine};
  }

  /// The quantity of each article.
  std::map<std::string, std::int64_t> items() const {
    std::map<std::string, std::int64_t> sums;
    for (const auto& [key, count] : counts_) sums[key.first] += count.items();
    std::erase_if(sums, [](const auto& sum) { return sum.second <= 0; });
    return sums;
  }

  void merge(const cart& other) {
    for (const auto& [key, count] : other.counts_) counts_[key].merge(count);
  }

  bool operator==(const cart&) const = default;
  friend std::ostream& operator<<(std::ostream& out, const cart& c) {
    return out << fmt::format("{}", c.items());
  }

  template <class Archive>
  void serialize(Archive& archive) {
    archive(counts_);
  }

  cart() = default;

 private:
  cart(const std::string& article, const hearsay::replica& by, const Count& count)
      : counts_{{{article, by.author()}, count}} {}

  std::map<std::pair<std::string, hearsay::replica_id>, Count> counts_;
};

}  // namespace

// Draws one random mutation. The law tests need nothing else for a data type.
template <class Count>
struct hearsay::laws::mutate<cart<Count>> {
  static cart<Count> apply(cart<Count>& x, replica& me, source& c) {
    const bool takes = c.flip();
    const auto article = c.item<std::string>();
    c.note("{}({})", takes ? "take" : "put", article);  // the name of this step in the report
    return takes ? x.take(me, article) : x.put(me, article);
  }
};

int main() {
  const auto good = hearsay::laws::check<cart<tally>>();
  const auto broken = hearsay::laws::check<cart<balance>>();
  std::cout << good << '\n' << broken << '\n';

  const bool as_expected = good.holds() && !broken.holds();
  std::cout << (as_expected ? "The cart merges, and the mistake was found.\n"
                            : "The laws did not hold as expected.\n");
  return as_expected ? 0 : 1;
}
