// SPDX-License-Identifier: BSL-1.0
#include <concepts>
#include <string>
#include <type_traits>
#include <utility>

#include <hearsay/gossip/fragment.hpp>
#include <hearsay/gossip/inquiry.hpp>
#include <hearsay/gossip/message.hpp>
#include <hearsay/membership/message.hpp>
#include <hearsay/sim/nonsense.hpp>
#include <hearsay/wire/codec.hpp>
#include <hearsay/wire/enum_range.hpp>
#include <hearsay/wire/frame.hpp>

namespace hearsay::sim {
namespace {

/// Visits the fields of a message like a cereal archive, and changes the one with the index `target`. A visit
/// with a `target` that does not exist counts the fields.
class field_changer {
 public:
  field_changer(std::size_t target, std::span<const replica_id> ids, std::mt19937_64& random)
      : target_(target), ids_(ids), random_(random) {}

  template <class... Ts>
  void operator()(Ts&&... fields) {
    (visit(fields), ...);
  }
  std::size_t count() const { return count_; }

 private:
  bool here() { return count_++ == target_; }
  std::size_t below(std::size_t n) { return static_cast<std::size_t>(random_() % n); }

  template <std::integral T>
  void visit(T& value) {
    if (!here()) return;
    const T choices[] = {0, static_cast<T>(value + 1), static_cast<T>(value - 1), static_cast<T>(~T{0}),
                         static_cast<T>(random_())};
    value = choices[below(std::size(choices))];
  }
  void visit(bool& value) {
    if (here()) value = !value;
  }
  void visit(replica_id& id) {
    if (here()) id = ids_.empty() || below(4) == 0 ? replica_id{random_()} : ids_[below(ids_.size())];
  }
  void visit(timestamp& stamp) { visit(stamp.value); }
  template <class T>
  void visit(cereal::NameValuePair<T>& field) {
    visit(field.value);
  }
  void visit(std::string& text) {
    if (here()) text.resize(below(text.size() + 2), 'x');
  }
  void visit(bytes& data) {
    if (!here()) return;
    if (data.empty() || below(3) == 0) {
      data.resize(below(data.size() + 2));
    } else {
      data[below(data.size())] = static_cast<std::byte>(random_());
    }
  }
  template <class T>
  void visit(std::vector<T>& all) {
    if (here()) {
      if (all.empty() || below(2) == 0) {
        all.emplace_back();
      } else {
        all.erase(all.begin() + static_cast<std::ptrdiff_t>(below(all.size())));
      }
    }
    for (T& each : all) visit(each);
  }
  template <class T>
  requires std::is_enum_v<T>
  void visit(T& value) {
    if (!here()) return;
    using all = wire::enum_range<T>;
    const auto count = static_cast<std::uint64_t>(all::last) - static_cast<std::uint64_t>(all::first) + 1;
    value = static_cast<T>(static_cast<std::uint64_t>(all::first) + below(count));
  }
  template <class A, class B>
  void visit(std::pair<A, B>& both) {
    visit(both.first);
    visit(both.second);
  }
  void visit(strips& all) {
    if (here()) all = {};
  }
  template <class T>
  void visit(std::optional<T>& value) {
    if (here()) value = value ? std::nullopt : std::optional<T>(T{});
    if (value) visit(*value);
  }
  void visit(causal_context& dots) {
    if (here()) {
      const replica_id by = ids_.empty() ? replica_id{1} : ids_[below(ids_.size())];
      dots.insert(by, {1, 1 + below(1000)});
    }
  }
  void visit(gossip::vector_sketch& sketch) {
    visit(sketch.origins_tag);
    for (auto& each : sketch.entries) visit(each.low);
  }
  template <class T>
  requires requires(T& value, field_changer& self) { value.serialize(self); }
  void visit(T& value) { value.serialize(*this); }

  std::size_t target_;
  std::size_t count_ = 0;
  std::span<const replica_id> ids_;
  std::mt19937_64& random_;
};

template <class Body>
bytes changed(std::span<const std::byte> data, std::span<const replica_id> ids, std::mt19937_64& random) {
  auto body = wire::decode<Body>(data);
  field_changer counter(~std::size_t{0}, ids, random);
  body.serialize(counter);
  field_changer changer(static_cast<std::size_t>(random() % counter.count()), ids, random);
  body.serialize(changer);
  return wire::encode(body);
}

}  // namespace

bytes nonsense(std::span<const std::byte> frame, std::uint32_t cluster, std::span<const replica_id> ids,
               std::mt19937_64& random) {
  using gossip::kind;
  const auto opened = wire::open(frame, cluster).first;
  const auto change = [&]<class Body>(Body) { return changed<Body>(opened.body, ids, random); };
  const auto body = [&]() -> bytes {
    switch (static_cast<kind>(opened.kind)) {
      case kind::hello:
        return change(gossip::hello());
      case kind::digest:
        return change(gossip::digest());
      case kind::vector:
        return change(gossip::full_vector());
      case kind::exchange:
        return change(gossip::exchange());
      case kind::offer:
        return change(gossip::offer());
      case kind::fetch: {
        // The node with the bug must not take the answer for one to what it has really asked.
        auto altered = wire::decode<gossip::fetch>(change(gossip::fetch()));
        altered.number = ~altered.number;
        return wire::encode(altered);
      }
      case kind::chunk:
        return change(gossip::chunk());
      case kind::ahead:
        return change(gossip::ahead());
      case kind::presence:
        return change(gossip::presence());
      case kind::fragment:
        return change(gossip::fragment());
      case kind::next:
        return change(gossip::next_fragment());
      case kind::inquiry:
        return change(gossip::inquiry());
      case kind::update:
        return change(gossip::update());
      case kind::confirmation:
        return change(gossip::confirmation());
      case kind::farewell:
      case kind::bequest:
        break;  // they have no fields
      case kind::fold:
        return change(gossip::fold());
      case kind::unfold:
        return change(gossip::unfold());
      case kind::claim:
        return change(gossip::claim());
      case kind::grant:
        return change(gossip::grant());
      case kind::ping:
        return change(membership::ping());
      case kind::ack:
        return change(membership::ack());
      case kind::relay:
        return change(membership::relay());
      case kind::nack:
        return change(membership::nack());
    }
    return {opened.body.begin(), opened.body.end()};
  }();
  return wire::seal(opened.kind, cluster, opened.sender, body);
}

}  // namespace hearsay::sim
