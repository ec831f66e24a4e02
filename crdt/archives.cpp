// SPDX-License-Identifier: BSL-1.0
// The base classes of cereal have several hash tables, so these functions take long to compile.
#include <hearsay/wire/reader.hpp>
#include <hearsay/wire/writer.hpp>

namespace hearsay::wire {
namespace {

// cereal looks up class versions in a static table, also for a write from the destructor of a global object.
// This function runs before the constructors of such objects, so the table outlives them.
[[gnu::constructor(101)]] void create_version_table() {
  cereal::detail::StaticObject<cereal::detail::Versions>::getInstance();
}

}  // namespace

writer::writer(bytes& out, const limits& most)
    : base(this), out_(out), limits_(most), at_(out.data() + out.size()), end_(at_) {}
writer::~writer() noexcept { finish(); }

reader::reader(std::span<const std::byte> in, const limits& most)
    : base(this),
      limits_(most),
      begin_(in.data()),
      at_(in.data()),
      end_(in.data() + in.size()),
      reservable_(8 * in.size()) {}
reader::~reader() noexcept = default;

}  // namespace hearsay::wire
