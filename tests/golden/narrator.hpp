// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <set>
#include <string>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/sim.hpp>

namespace conversations {

using namespace hearsay;
using words = or_set<std::string>;

/// Puts frames into words.
struct narrator {
  std::map<replica_id, std::string> names;

  /// What a frame says. Its reader gives the ranks of a sketch their meaning.
  std::string say(const wire::frame& frame, const gossip::engine& reader) const {
    const auto as = [&]<class Body>(Body) { return gossip::read<Body>(frame.body, {}); };
    switch (static_cast<gossip::kind>(frame.kind)) {
      case gossip::kind::hello:
        return as(gossip::hello()).answer ? "I am here" : "I am here; answer me";
      case gossip::kind::digest:
        return as(gossip::digest()).hash == reader.versions().hash() ? "the same vector" : "another vector";
      case gossip::kind::vector:
        return "I have " + say(as(gossip::full_vector()).entries);
      case gossip::kind::exchange:
        return say(as(gossip::exchange()), reader.versions());
      case gossip::kind::update: {
        const gossip::update body = as(gossip::update());
        return say({.runs = {{frame.sender, body.first, body.batches}}, .request = {}, .missing = {}},
                   reader.versions());
      }
      case gossip::kind::offer:
        return "I have " + say(as(gossip::offer()).vector) + ", but not in my log";
      case gossip::kind::fetch:
        return say(as(gossip::fetch()));
      case gossip::kind::chunk:
        return say(as(gossip::chunk()));
      case gossip::kind::ping:
        return as(membership::ping()).doubted == timestamp() ? "are you there?" : "you are suspected";
      case gossip::kind::ack:
        return fmt::format("yes, with {} of your batches", as(membership::ack()).known);
      case gossip::kind::relay:
        return "ping " + names.at(as(membership::relay()).who) + " for me";
      case gossip::kind::nack:
        return "no answer so far";
      case gossip::kind::claim:
        return "do you have a spare writer id?";
      case gossip::kind::grant:
        return as(gossip::grant()).tickets.empty() ? "no" : "yes, take this one";
      default:
        return {};
    }
  }

 private:
  static std::string joined(const auto& all, const char* by = "; ") {
    return all.empty() ? "nothing" : fmt::format("{}", fmt::join(all, by));
  }

  std::string say(const std::vector<gossip::version_vector::entry>& vector) const {
    std::set<std::string> all;
    for (const auto& [origin, sequence] : vector)
      all.insert(fmt::format("{}:{}", names.at(origin), sequence));
    return joined(all, " ");
  }

  std::string say(const gossip::object_key& of, const bytes& delta) const {
    std::vector<std::string> all;
    if (of.name == gossip::engine::members_name) {
      const auto members = wire::decode<membership::members>(delta);
      for (const auto& [who, member] : members.all())
        all.push_back(fmt::format("{} is {}", names.at(who), to_string(member.status)));
    } else {
      auto set = wire::decode<words>(delta);
      if (!set.empty()) all.push_back(fmt::format("add {}", set));
      set.take_removals().context().for_each_interval(
          [&](replica_id by, interval dots) { all.push_back("remove " + say(by, dots)); });
    }
    return joined(all, ", ");
  }

  std::string say(replica_id by, interval dots) const {
    return dots.lo == dots.hi ? fmt::format("dot {} of {}", dots.lo, names.at(by))
                              : fmt::format("dots {} to {} of {}", dots.lo, dots.hi, names.at(by));
  }

  std::string say(gossip::exchange body, const gossip::version_vector& of_reader) const {
    std::vector<std::string> all;
    for (auto& [origin, sequence, batches] : body.runs) {
      for (const bytes& batch : batches) {
        for (const auto& each : gossip::decode_batch(batch, {origin, sequence}, {}).deltas)
          all.push_back(fmt::format("{}:{} ({})", names.at(origin), sequence, say(each.object, each.delta)));
        ++sequence;
      }
    }
    if (body.request.origins_tag != of_reader.origins_tag()) body.request = {};
    for (const auto& told : body.request.entries) {
      const auto [origin, own] = of_reader.entries()[told.rank];
      body.missing.push_back({origin, gossip::vector_sketch::resolve(told, own)});
    }
    if (!body.missing.empty()) all.push_back("send what follows " + say(body.missing));
    return joined(all);
  }

  std::string say(const gossip::fetch& body) const {
    std::vector<std::string> all;
    if (body.claims) all.push_back("what do you have?");
    for (const auto& each : body.questions) {
      if (each.tells == gossip::question::about::sum) all.push_back("my hash of " + each.object.name);
      each.seen.for_each_interval(
          [&](replica_id by, interval dots) { all.push_back("I have seen " + say(by, dots)); });
      for (std::size_t i = 0; i < each.sums.size(); ++i)
        all.push_back("my sum of " + say(each.pieces.piece(i).first, each.pieces.piece(i).second));
    }
    if (body.others) all.push_back("send all other objects");
    return joined(all);
  }

  std::string say(const gossip::chunk& body) const {
    std::vector<std::string> all;
    if (body.claims) all.push_back("I have " + say(body.claims->vector));
    for (const auto& each : body.pieces) {
      if (each.has == gossip::piece::extent::more || !each.unequal.empty())
        all.push_back(each.object.name + " differs");
      for (const bytes& part : each.parts) all.push_back(say(each.object, part));
    }
    return joined(all);
  }
};

}  // namespace conversations
