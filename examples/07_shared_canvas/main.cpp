// SPDX-License-Identifier: BSL-1.0
//
// A canvas on which several people draw. Start it twice, and open both addresses:
//
//     07_shared_canvas 7400 8400 7401
//     07_shared_canvas 7401 8401 7400
//
// The first number is the port to listen on, and the second one the port of the page. The others are ports of
// peers.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <compare>
#include <cstdint>
#include <cstdio>
#include <exception>
#include <memory>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <hearsay/crdt.hpp>
#include <hearsay/node.hpp>

#include "page_files.hpp"
#include "web/object.hpp"
#include "web/pages.hpp"
#include "web/server.hpp"

namespace {

/// Where a shape is, in pixels.
struct spot {
  static constexpr std::string_view crdt_name = "spot";

  std::int64_t x = 0, y = 0;

  friend auto operator<=>(const spot&, const spot&) = default;
  template <class Archive>
  void serialize(Archive& archive) {
    archive(CEREAL_NVP(x), CEREAL_NVP(y));
  }
};

/// If one person moves a shape while another one paints it, both changes count.
struct shape {
  hearsay::lww_field<spot> place;
  hearsay::lww_field<std::string> colour;
  hearsay::or_counter likes;
};
using shapes = hearsay::or_map<std::string, hearsay::record<shape>>;

/// Shows the shapes to the pages, and changes them.
class canvas : public web::values {
 public:
  explicit canvas(hearsay::shared<shapes> all)
      : all_(std::move(all)),
        changes_(all_.watch([this](const hearsay::news<shapes>& news) { show(news, as_json); })) {}

  web::json ask(web::page&, const web::json& request) override {
    const std::string key = request.at("key"), what = request.at("do");
    if (key.size() > 40) throw web::refused(400, "the name of a shape is too long");
    all_.update([&](shapes& all, hearsay::replica& me) {
      if (what == "erase") return void(all.erase(me, key));
      all.update(me, key, [&](auto& one) {
        if (what == "move") {
          const spot to{coordinate(request.at("x")), coordinate(request.at("y"))};
          one.update(me, &shape::place, [&](auto& place) { place.set(me, to); });
        } else if (what == "paint") {
          const std::string colour = request.at("colour");
          if (colour.size() > 20) throw web::refused(400, "there is no such colour");
          one.update(me, &shape::colour, [&](auto& field) { field.set(me, colour); });
        } else if (what == "like") {
          one.update(me, &shape::likes, [&](auto& likes) { likes.increment(me); });
        } else {
          throw web::refused(400, "a canvas cannot do that");
        }
      });
    });
    return web::json::object();
  }

 private:
  static std::int64_t coordinate(const web::json& number) {
    return std::clamp<std::int64_t>(number, 0, 10'000);
  }

  static web::json as_json(const hearsay::news<shapes>::value_type& one) {
    const spot* const place = one.get(&shape::place).get();
    if (place == nullptr) return nullptr;  // it was erased while somebody painted it
    const auto* const colour = one.get(&shape::colour).get();
    const auto [x, y] = *place;
    return {{"x", x},
            {"y", y},
            {"colour", colour ? *colour : "gray"},
            {"likes", web::shown(one.get(&shape::likes))}};
  }

  hearsay::shared<shapes> all_;
  hearsay::subscription changes_;
};

}  // namespace

int main(int argc, char** argv) {
  try {
    const std::vector<std::string> ports(argv + 1, argv + argc);
    if (ports.size() < 2) throw std::invalid_argument("usage: 07_shared_canvas PORT PAGE_PORT PEER_PORT...");
    std::vector<std::string> seeds;
    for (const auto& port : std::span(ports).subspan(2)) seeds.push_back("tcp://127.0.0.1:" + port);

    hearsay::node node({.listen = "tcp://127.0.0.1:" + ports[0], .seeds = seeds});
    web::pages pages(node);
    pages.share("canvas", std::make_shared<canvas>(node.open<shapes>("canvas")));
    if (!seeds.empty()) node.catch_up(std::chrono::seconds(3));

    web::server server(pages, {.port = std::stoi(ports[1])});
    for (const auto& each : page_files) server.add(each);
    fmt::print("{}\n", server.address());
    std::fflush(stdout);
    server.run();
    return 0;
  } catch (const std::exception& error) {
    fmt::print(stderr, "{}\n", error.what());
    return 2;
  }
}
