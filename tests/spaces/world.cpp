// SPDX-License-Identifier: BSL-1.0
#include "tests/spaces/world.hpp"

#include <fmt/format.h>

#include <sstream>

namespace spaces_test {
namespace {

using hearsay::common::counter;
using hearsay::common::set;

spaces::grant read_token(const std::string& token, const std::string& space) {
  std::istringstream text(token);
  spaces::grant found;
  std::string pattern;
  int access = 0;
  std::int64_t issued = 0, expires = 0;
  if (!(text >> found.user >> pattern >> access >> issued >> expires >> found.bytes))
    throw spaces::refusal("it is no token");
  if (!spaces::covers(pattern, space)) throw spaces::refusal("it is for another space");
  found.access = static_cast<spaces::right>(access);
  found.issued += std::chrono::milliseconds(issued);
  found.expires += std::chrono::milliseconds(expires);
  return found;
}

std::shared_ptr<gossip::object> known_object(const std::string& name, std::uint32_t type,
                                             const hearsay::wire::limits& most) {
  if (type == gossip::type_tag(hearsay::type_name<set>()))
    return std::make_shared<gossip::replicated<set>>(name, most);
  if (type == gossip::type_tag(hearsay::type_name<counter>()))
    return std::make_shared<gossip::replicated<counter>>(name, most);
  if (type == gossip::type_tag(hearsay::type_name<hearsay::document>()))
    return std::make_shared<gossip::replicated<hearsay::document>>(name, most);
  return nullptr;
}

void trace(instant now, std::uint64_t connection, const machine& from, const bytes& message) {
  const spaces::message found = spaces::decode(message).value();
  const auto* const to_client = std::get_if<spaces::carried>(&found);
  const auto* const to_server = std::get_if<spaces::relayed>(&found);
  std::string frame;
  if (const auto opened = spaces::open_frame(to_client   ? to_client->frame
                                             : to_server ? to_server->frame
                                                         : bytes()))
    frame = fmt::format("{} {} of {}", to_server ? to_server->space : "",
                        to_string(static_cast<gossip::kind>(opened->kind)), opened->sender);
  const auto* const server = dynamic_cast<const server_machine*>(&from);
  const auto* const client = dynamic_cast<const device*>(&from);
  fmt::print("{} ms, connection {}, {}: kind {}, {} bytes {}\n", now / 1ms, connection,
             server   ? server->name
             : client ? client->token.user
                      : "a stranger",
             found.index(), message.size(), frame);
}

strings items_of(gossip::engine& engine, instant now) {
  return engine.open<set>("items", now)->read([](const set& all) { return strings(all.begin(), all.end()); });
}

}  // namespace

void alarm::set(world& in, instant when, std::function<void()> ring) {
  when = std::max(when, in.now);
  if (when >= *at_) return;
  *at_ = when;
  in.at(when, [at = std::weak_ptr(at_), when, ring = std::move(ring)] {
    if (const auto still = at.lock(); still && *still == when) *still = instant::max(), ring();
  });
}

server_machine::server_machine(world& in, std::string called, const spaces::server_limits& limits)
    : name(std::move(called)),
      options{read_token, in.make_object, limits,
              [&in, this] { return in.wall() + static_cast<std::uint64_t>(clock_error); }},
      world_(in) {
  disk.on_write = [this](bool urgent) { write_soon(urgent ? world_.up_to(world_.disk_time) : 200ms); };
}

void server_machine::write_soon(duration delay) {
  disk_alarm_.set(world_, world_.now + delay, [this] {
    if (disk_hangs || disk.filled) return write_soon(100ms);
    disk.confirm(disk.unconfirmed());
    core->stored(world_.now);
    serve();
  });
}

void server_machine::later(duration delay, std::function<void()> action) {
  world_.at(world_.now + delay, [this, process = process_, action = std::move(action)] {
    if (process == process_) action(), serve();
  });
}

void server_machine::start() {
  options.follows.assign(followed_ != nullptr ? 1 : 0, prefix_);
  core =
      std::make_unique<spaces::server>(options, disk, static_cast<host&>(*this), world_.random(), world_.now);
  keep_following();
  serve();
}

void server_machine::crash(bool silently) {
  ++process_;
  alarm_.cancel(), disk_alarm_.cancel();
  for (const std::uint64_t each : world_.connections_of(*this))
    world_.close(each, *this, silently ? 60s : 0s);
  following_ = 0;
  core.reset();
  disk.crash(world_.random() % (disk.unconfirmed() + 1));
}

void server_machine::stop() {
  core->stop(world_.now);
  serve();
  if (!world_.run(10s, [this] { return core->stopped(); }))
    throw std::runtime_error("the server does not stop");
  crash();
}

void server_machine::follow(server_machine& other, std::string prefix) {
  followed_ = &other;
  prefix_ = std::move(prefix);
  keep_following();
}

void server_machine::keep_following() {
  if (followed_ == nullptr || following_ != 0) return;
  if (!followed_->core) return later(1s, [this] { keep_following(); });
  const std::uint64_t made = following_ = world_.connect(*this, *followed_);
  followed_->core->on_open(made, world_.now);
  if (following_ == made)
    core->on_dialled(made, prefix_, world_.token_for({"server", "*", spaces::right::admin, 24h * 365}),
                     world_.now);
  followed_->serve(), serve();
}

void server_machine::serve() {
  alarm_.set(world_, std::max(core->next_tick(), world_.now + 10us),
             [this] { core->tick(world_.now), serve(); });
}

strings server_machine::stored_items(const std::string& space) {
  return items_of(*core->copy_of(space, world_.now)(), world_.now);
}

void server_machine::on_message(std::uint64_t connection, const bytes& data) {
  core->on_message(connection, data, world_.now);
  serve();
}

void server_machine::on_close(std::uint64_t connection) {
  core->on_close(connection, world_.now);
  if (connection == following_) following_ = 0, later(1s, [this] { keep_following(); });
  serve();
}

void server_machine::send(std::uint64_t to, bytes message) { world_.send(to, *this, std::move(message)); }
std::size_t server_machine::unsent(std::uint64_t to) const { return world_.unsent(to, *this); }
void server_machine::pause(std::uint64_t which, instant until) { world_.pause(which, *this, until); }

void server_machine::close(std::uint64_t which) {
  world_.close(which, *this);
  if (which == following_) following_ = 0, later(1s, [this] { keep_following(); });
}

void server_machine::defer(work_kind, std::function<void()> work, std::function<void(instant)> done) {
  later(world_.up_to(world_.work_time), [this, work = std::move(work), done = std::move(done)] {
    work();
    later(world_.up_to(world_.work_time), [this, done] { done(world_.now); });
  });
}

void shared_sockets::dial(std::uint32_t which, const std::string& server) {
  ++dials;
  server_machine& to = *std::ranges::find(world_.servers, server, &server_machine::name);
  routes[which] = {&to};
  world_.at(world_.now + world_.latency, [this, which, &to] {
    if (!routes.contains(which)) return;
    if (!to.core) return routes.erase(which), pool.on_close(which, "it is refused");
    to.core->on_open(routes[which].connection = world_.connect(*this, to), world_.now);
    to.serve();
    pool.on_open(which);
  });
}

void shared_sockets::send(std::uint32_t to, bytes message) {
  world_.send(routes.at(to).connection, *this, std::move(message));
}

std::size_t shared_sockets::unsent(std::uint32_t of) const {
  return world_.unsent(routes.at(of).connection, *this);
}

void shared_sockets::hang_up(std::uint32_t which) {
  if (const std::uint64_t open = routes.at(which).connection) world_.close(open, *this);
  routes.erase(which);
}

std::uint32_t shared_sockets::socket_of(std::uint64_t connection) const {
  return std::ranges::find(routes, connection, [](const auto& each) { return each.second.connection; })
      ->first;
}

void shared_sockets::on_message(std::uint64_t connection, const bytes& data) {
  pool.on_message(socket_of(connection), data, world_.now);
}

void shared_sockets::on_close(std::uint64_t connection) {
  pool.on_close(routes.extract(socket_of(connection)).key(), "it was cut");
}

device::device(world& in, claims given, std::vector<std::string> to)
    : token(std::move(given)), servers(std::move(to)), world_(in) {
  disk = std::make_shared<hearsay::sim::disk>(
      [this](std::function<void()> action) {
        later(world_.up_to(world_.disk_time),
              [this, action = std::move(action)] { action(), engine->stored(world_.now); });
      },
      [this] { return world_.random(); });
}

void device::later(duration delay, std::function<void()> action) {
  world_.at(world_.now + delay, [this, process = process_, action = std::move(action)] {
    if (process == process_) action(), serve();
  });
}

void device::share_sockets() {
  member_.emplace(world_.sockets.pool, "", [this] { later({}, [this] { take_shared_events(); }); });
}

void device::take_shared_events() {
  const auto [to, current] =
      member_->uses() != 0 ? world_.sockets.routes.at(member_->uses()) : shared_sockets::route();
  if (std::exchange(connection, current) != current && current != 0 && on_connected) on_connected(*to);
  member_->deliver(*link, world_.now);
}

void device::start() {
  gossip::options options{.endpoint = "client", .storage = disk};
  options.make_object = world_.make_object;
  options.role = reads_only ? gossip::role::reader : gossip::role::writer;
  hearsay::clock time([this] { return world_.wall() + static_cast<std::uint64_t>(clock_error); },
                      [this] { return world_.wall(); });
  engine = std::make_unique<gossip::engine>(options, hearsay::replica({world_.random() | 1}, std::move(time)),
                                            world_.random(), world_.now);
  connect();
}

void device::connect() {
  link = std::make_unique<spaces::client>(spaces::client::options{servers, space, user}, *engine,
                                          static_cast<host&>(*this), world_.random(), world_.now);
  serve();
}

void device::crash() {
  ++process_;
  alarm_.cancel();
  hang_up();
  link.reset();
  engine.reset();
}

void device::stop() {
  engine->retire(world_.now);
  engine->stop(std::nullopt, world_.now);
  serve();
  if (!world_.run(1min, [this] { return engine->stopped(); }))
    throw std::runtime_error("a client does not stop");
  crash();
}

void device::serve() {
  if (engine->next_tick() <= world_.now) engine->tick(world_.now);
  link->tick(world_.now);
  for (auto some : {engine->take_events(), link->take_events()})
    events.insert(events.end(), some.begin(), some.end());
  alarm_.set(world_, std::max(std::min(engine->next_tick(), link->next_tick()), world_.now + 10us),
             [this] { serve(); });
}

void device::add(const std::string& item) {
  engine->update(
      engine->open<set>("items", world_.now),
      [&](set& all, hearsay::replica& me) { return all.add(me, item); }, world_.now);
  serve();
}

void device::remove(const std::string& item) {
  engine->update(
      engine->open<set>("items", world_.now),
      [&](set& all, hearsay::replica& me) { return all.remove(me, item); }, world_.now);
  serve();
}

void device::count(std::uint64_t amount) {
  engine->update(
      engine->open<counter>("hits", world_.now),
      [&](counter& hits, hearsay::replica& me) { return hits.increment(me, amount); }, world_.now);
  serve();
}

strings device::items() { return items_of(*engine, world_.now); }

std::int64_t device::hits() {
  return engine->open<counter>("hits", world_.now)->read([](const counter& all) { return all.value(); });
}

bool device::sync(duration most) {
  const auto copies = engine->sync(2, world_.now);
  serve();
  return world_.run(most, [&] { return copies->enough; });
}

bool device::had(gossip::event_kind kind) const {
  return std::ranges::count(events, kind, &gossip::event::kind) != 0;
}

void device::on_message(std::uint64_t, const bytes& data) {
  spaces::message found = spaces::decode(data).value();
  if (loses && loses(found)) return;
  if (on_received) on_received(found);
  if (auto* const admitted = std::get_if<spaces::joined>(&found)) {
    admitted->may_write |= ignores_rights;
    if (has_old_server) admitted->release = 4'000;
  }
  link->on_message(spaces::encode(found), world_.now);
  serve();
}

void device::on_close(std::uint64_t) {
  connection = 0;
  link->on_close("it was cut", world_.now);
  serve();
}

void device::fetch_token() {
  later(world_.latency, [this] {
    has_tokens ? link->on_token(fixed_token.value_or(world_.token_for(token)), world_.now)
               : link->on_no_token("the backend is down", world_.now);
  });
}

void device::dial(const std::string& server) {
  if (member_) return member_->dial(server);
  later(world_.latency, [this, server, attempt = ++attempt_] {
    if (attempt != attempt_) return;
    server_machine& to = *std::ranges::find(world_.servers, server, &server_machine::name);
    if (!to.core) return link->on_close("it is refused", world_.now);
    connection = world_.connect(*this, to);
    if (on_connected) on_connected(to);
    to.core->on_open(connection, world_.now);
    to.serve();
    link->on_open(world_.now);
  });
}

void device::send(bytes message) {
  member_ ? member_->send(message) : world_.send(connection, *this, std::move(message));
}
std::size_t device::unsent() const { return member_ ? member_->unsent() : world_.unsent(connection, *this); }

void device::hang_up() {
  if (member_) member_->hang_up(), connection = 0;
  ++attempt_;
  if (connection != 0) world_.close(std::exchange(connection, 0), *this);
}

void device::pass_on(gossip::outgoing frame) {
  if (on_passed) on_passed(std::move(frame));
}

world::world(std::uint64_t seed) : random(seed), make_object(known_object) {}

server_machine& world::add_server(const spaces::server_limits& limits) {
  server_machine& made = servers.emplace_back(*this, fmt::format("server {}", servers.size() + 1), limits);
  made.start();
  return made;
}

device& world::add_device(claims token, std::vector<std::string> to) {
  if (to.empty()) std::ranges::transform(servers, std::back_inserter(to), &server_machine::name);
  device& made = devices.emplace_back(*this, std::move(token), std::move(to));
  made.start();
  return made;
}

std::string world::token_for(const claims& said) const {
  return fmt::format("{} {} {} {} {} {}", said.user, said.space, static_cast<int>(said.access), wall(),
                     static_cast<std::int64_t>(wall()) + said.valid / 1ms, said.bytes);
}

bool world::run(duration most, const std::function<bool()>& done) {
  const instant end = now + most;
  while (!(done && done())) {
    if (agenda_.empty() || agenda_.begin()->first > end) return now = end, false;
    const auto next = agenda_.extract(agenda_.begin());
    now = next.key();
    next.mapped()();
  }
  return true;
}

std::uint64_t world::connect(machine& from, machine& to) {
  connections_[++last_connection_] = {way{&from}, way{&to}};
  return last_connection_;
}

void world::put(std::uint64_t connection, std::size_t side, instant when, std::optional<bytes> message) {
  way& along = connections_.at(connection).at(side);
  along.size += message ? message->size() : 0;
  along.messages.emplace_back(when, std::move(message));
  along.next.set(*this, along.messages.front().first,
                 [this, connection, side] { deliver(connection, side); });
}

void world::deliver(std::uint64_t connection, std::size_t side) {
  auto& both = connections_.at(connection);
  way& along = both.at(side);
  if (along.messages.empty() || along.to == nullptr) return;
  const auto again = [this, connection, side] { deliver(connection, side); };
  if (const instant due = std::max(along.messages.front().first, along.paused_until); due > now)
    return along.next.set(*this, due, again);
  const std::optional<bytes> message = std::move(along.messages.front().second);
  along.messages.pop_front();
  machine& to = *along.to;
  if (message) {
    along.size -= message->size();
    along.next.set(*this, now, again);
    return to.on_message(connection, *message);
  }
  along.to = nullptr;
  if (both.at(1 - side).to == nullptr) connections_.erase(connection);
  to.on_close(connection);
}

void world::send(std::uint64_t connection, const machine& from, bytes message) {
  if (!connections_.contains(connection)) throw std::logic_error("a message for a connection that has ended");
  sent_bytes += message.size();
  if (std::getenv("HEARSAY_SPACES_TRACE") != nullptr) trace(now, connection, from, message);
  const auto is = [&](const spaces::message& kind) {
    return !message.empty() && static_cast<std::size_t>(message[0]) == kind.index();
  };
  if (is(spaces::carried()) || is(spaces::relayed())) ++sent_frames;
  const std::size_t side = 1 - side_of(connection, from);
  way& along = connections_.at(connection).at(side);
  const duration byte_time = from.byte_time + (along.to != nullptr ? along.to->byte_time : duration{0});
  along.busy_until = std::max(along.busy_until, now) + byte_time * static_cast<std::int64_t>(message.size());
  put(connection, side, along.busy_until + latency, std::move(message));
}

std::size_t world::unsent(std::uint64_t connection, const machine& from) const {
  return connections_.at(connection).at(1 - side_of(connection, from)).size;
}

void world::pause(std::uint64_t connection, const machine& reader, instant until) {
  connections_.at(connection).at(side_of(connection, reader)).paused_until = until;
}

void world::close(std::uint64_t connection, const machine& by, duration delay) {
  const std::size_t side = side_of(connection, by);
  auto& both = connections_.at(connection);
  both.at(side).to = nullptr;
  if (both.at(1 - side).to == nullptr) return void(connections_.erase(connection));
  put(connection, 1 - side, now + latency + delay, std::nullopt);
}

void world::cut(std::uint64_t connection) {
  for (std::size_t side = 0; side < 2; ++side) {
    way& along = connections_.at(connection).at(side);
    along.messages.clear(), along.size = 0;
    put(connection, side, now + up_to(latency * 50), std::nullopt);
  }
}

std::vector<std::uint64_t> world::connections_of(const machine& end) const {
  std::vector<std::uint64_t> all;
  for (const auto& [number, both] : connections_) {
    if (both[0].to == &end || both[1].to == &end) all.push_back(number);
  }
  return all;
}

}  // namespace spaces_test
