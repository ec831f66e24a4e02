// SPDX-License-Identifier: BSL-1.0
#include "transport/node/runner.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <utility>

#include <hearsay/gossip/detail/object/listeners.hpp>

#include "transport/gossip/delivery/ending.hpp"
#include "transport/gossip/ledger/own_writes.hpp"
#include "transport/node/checked_options.hpp"
#include "transport/node/conditions.hpp"
#include "transport/system/phrases.hpp"
#include "transport/system/system.hpp"
#include "transport/zmq/endpoint.hpp"

namespace hearsay::transport {

std::shared_ptr<runner> runner::start(node_options options, bool for_folder) {
  const auto started = of_this_process(new runner(checked_options(std::move(options)), for_folder));
  started->start_threads();
  return started;
}

runner::runner(node_options options, bool for_folder)
    : options_(std::move(options)),
      keys_(options_.key ? std::make_unique<security>(*options_.key, options_.trusted) : nullptr),
      disk_(options_.data_dir.empty()
                ? nullptr
                : std::make_shared<database>(options_.data_dir, options_.unsaved_bytes,
                                             options_.key && !for_folder,
                                             std::bind_front(&rollback_files::before_writes, &rollbacks_))),
      engine_(engine_options(), replica(first_.id(), clock_note_.restore()), replica_id::random().value,
              steady_now(), first_.continues() ? gossip::start::same_writer : gossip::start::new_writer),
      admission_(options_.cluster_key ? std::make_unique<admission>(engine_, *keys_, options_, steady_now())
                                      : nullptr) {
  pump_.apply_keys(steady_now());  // before any seed is dialled
  if (options_.keep_writer) engine_.keep_writer();
  if (options_.server) {
    server_ = options_.server.connect({options_, engine_, counters_, mail_, *out_});
    link_ = server_.get();
  }
  if (disk_)
    files_ = std::make_shared<file_service>(guarded_, engine_.options().wire, saver_, *mail_, *out_,
                                            data_dir_, options_.keep_all_files);
}

void runner::retire(instant now) {
  if (!options_.keep_writer) engine_.retire(now);
}

std::function<void()> runner::waker() const {
  return [mail = std::weak_ptr(mail_)] {
    if (const auto there = mail.lock()) there->wake();
  };
}

gossip::options runner::engine_options() {
  if (endpoint().size() > options_.gossip.max_name_bytes)
    throw detail::worded<option_error>(
        phrase::about_options() + "the endpoint must not be longer than gossip.max_name_bytes",
        "gossip.max_name_bytes");
  gossip::options made = options_.gossip;
  made.cluster = options_.cluster;
  made.endpoint = endpoint();
  made.seeds.clear();  // `net_` passes them on
  if (disk_) made.storage = disk_;
  if (keys_) made.make_id = [this](std::uint64_t random) { return keys_->new_replica(random); };
  return made;
}

void runner::start_threads() {
  try {
    out_->start(options_.callback_queue, std::exchange(options_.log, nullptr),
                std::exchange(options_.log_info, nullptr), std::exchange(options_.on_event, nullptr));
    completions_->start();
    if (disk_) {
      disk_->notify([mail = mail_] { mail->wake(); });
      saver_.start();
      files_->start(engine_);
    }
    thread_ = start_quiet_thread([this] { main(); });
  } catch (...) {
    out_->close({});
    throw;
  }
  // The first read has to show what an earlier process has confirmed.
  if (disk_) saver_.take_found(saver::found_by::earlier_process);
}

// Listeners may write. They may also wait for the node, and only its end releases them.
void runner::drain() noexcept { out_->drain(std::min(options_.stop_timeout, gossip::ending::stop_patience)); }

void runner::end_thread(bool for_good) noexcept {
  if (for_good && !options().storage) leaves_ = true;
  mail_->stop();
  const std::lock_guard lock(joining_);
  if (thread_.joinable()) thread_.join();
}

// A listener often holds a handle of its node, so neither would be freed if the listener stayed.
void runner::close_callbacks() noexcept {
  out_->close(options_.stop_timeout);
  completions_->call_due();
}

void runner::join_callbacks() noexcept {
  out_->join();
  completions_->call_last();
}

bool runner::catch_up(gossip::duration quiet, gossip::duration most) {
  return waits_.wait(std::make_unique<caught_up>(quiet), steady_now() + most).enough;
}

std::uint64_t runner::received() {
  std::uint64_t bytes = 0;
  run([&](const gossip::engine& engine) { bytes = received_by(engine); });
  return bytes;
}

void runner::pace_writer() {
  std::uint64_t made = 0;
  const bool running = mail_->run([&](gossip::engine& engine) {
    engine.flush(steady_now());
    made = engine.versions().at(self().id());
  });
  if (running) pacer_.wait(made, steady_now());
}

node_stats runner::stats() {
  node_stats all;
  run([&](gossip::engine& engine) {
    all.gossip = engine.stats();
    all.transport = counters_;
    all.peers = engine.peers().known();
    all.objects = engine.objects().size();
    all.origins = engine.versions().entries().size();
    all.versions_hash = engine.versions().hash();
    all.log_bytes = engine.log().size_bytes();
    all.log_batches = all.log_intervals = engine.log().batches();
    all.transferring = engine.transferring();
    if (engine.detector()) all.detector_health = engine.detector()->health();
    all.unacknowledged = engine.unacknowledged();
  });
  all.transport.dropped_events = out_->dropped_events();
  all.transport.dropped_lines = out_->dropped_lines();
  return all;
}

void runner::add_peer(const std::string& endpoint) {
  run([&](gossip::engine& engine) {
    net_.seeds().add(endpoint);
    if (!mail_->closed()) net_.seeds().tick(engine, steady_now());
  });
}

void runner::set_online(bool online) {
  run([&](gossip::engine&) {
    if (!mail_->closed()) return link_->set_online(online, steady_now());
    if (online)
      throw detail::worded<std::logic_error>(phrase::about_call("set_online") + "the node has stopped");
  });
}

bool runner::online() {
  bool answer = false;
  run([&](gossip::engine&) { answer = link_->online(); });
  return answer;
}

void runner::set_trusted(std::set<public_key> keys) {
  if (!keys_)
    throw detail::worded<std::logic_error>(phrase::about_call("set_trusted") + "this node has no key; " +
                                           phrase::set_key());
  if (admission_)
    throw detail::worded<std::logic_error>(phrase::about_call("set_trusted") +
                                           "this node has a cluster_key; change node::keys");
  run([&](gossip::engine&) {
    if (keys_->set_trusted(std::move(keys))) net_.close_untrusted();
  });
}

std::shared_ptr<admission::list_object> runner::keys() const {
  if (!admission_)
    throw detail::worded<std::logic_error>(
        phrase::about_call("keys") + "this node has no list of keys; set " + phrase::option("cluster_key"));
  return admission_->list();
}

// The rest runs on the thread of the node.

void runner::main() {
  gossip::duration linger{0};
  std::exception_ptr failure;
  try {
    warn();
    linger = loop();
  } catch (...) {
    failure = std::current_exception();
    out_->log().write(fmt::format("the node has stopped: {}", gossip::describe(failure)));
  }
  const auto alone = guarded_.lock();
  if (files_) files_->stop();
  mail_->close(engine_, failure);
  mail_->take_updates(engine_);
  const writer_ticket ticket{self().id(), keys_ ? keys_->salt() : 0};
  if (disk_) disk_->close(options_.keep_writer && !failure ? std::optional(ticket) : std::nullopt);
  if (const std::string lost = engine_.close(steady_now()); !lost.empty()) out_->log().write(lost);
  waits_.close(engine_, steady_now());
  net_.go_offline(linger);
  link_->close();
}

void runner::warn() {
  if (const std::string why = first_.why_not_continued(self().id()); !why.empty())
    out_->log().write(fmt::format("this node takes a new id despite keep_writer, because {}", why));
  if (server_) return;
  if (options_.allow_insecure_network) {
    out_->log().write(fmt::format(
        "allow_insecure_network is set: nothing is encrypted, and anyone who reaches {} can read, "
        "write and join",
        options_.listen));
  }
  if (parse_endpoint(options_.listen, purpose::bind, reach_of(options_)).any_address &&
      options_.advertise.empty()) {
    if (endpoint().starts_with(undialable)) {
      out_->log().write("this machine has no address yet, so the node waits for a network");
    } else {
      out_->inform("this node announces the endpoint " + endpoint());
    }
  }
  const std::size_t files = 5 * options_.max_connections + options_.gossip.max_peers + 32;
  if (open_file_limit() < files) {
    out_->log().write(
        fmt::format("this process can open {} files, but with {} peers the node may need {}: raise ulimit -n",
                    open_file_limit(), options_.gossip.max_peers, files));
  }
}

gossip::duration runner::loop() {
  auto engine = guarded_.lock();
  std::optional<instant> end;
  bool busy = false;
  for (;;) {
    const instant now = steady_now();
    busy |= net_.follow_network(engine_, now);  // first, so that work for other threads finds the seeds
    // Work for other threads does not count, since most of it only reads, often for a `wait_for`.
    const mailbox::letters found = mail_->take(engine_);
    busy |= found.updates;
    if (found.stop && !end) {
      end = now + options_.stop_timeout;
      retire(now);
      const bool limited = options_.stop_timeout != node_options::while_progressing || !link_->online();
      engine_.stop(limited ? std::optional(options_.stop_timeout) : std::nullopt, now, leaves_);
    }
    waits_.begin(engine_, now);
    busy |= link_->receive(now);
    if (options().storage) engine_.stored(now);
    net_.report_connections(engine_, now);
    if (engine_.next_tick() <= now) {
      const std::uint64_t changes = engine_.stats().changes;
      busy |= engine_.pending();  // updates may be waiting for this flush
      busy |= engine_.waiting();
      const bool was_caught_up = engine_.caught_up();
      engine_.tick(now);
      busy |= engine_.caught_up() != was_caught_up;
      busy |= engine_.stats().changes != changes;
    }
    saver_.tick();
    engine_.self().time().wall();  // read regularly, to notice the end of a clock jump
    clock_note_.update(engine_.self().time());
    pump_.apply_keys(now);
    if (files_) files_->tick(engine_, now);
    if (net_.online()) net_.sockets().tick(now);
    busy |= link_->send(now);
    busy |= publish_events(now);
    const instant next_look = waits_.proceed(engine_, now);
    if (busy) mail_->notify();
    if (engine_.stopped() || (end && !link_->online() && !engine_.pending())) {
      engine_.flush(now);  // the disk still gets what came after the call of `stop`
      saver_.finish_checkpoint(engine_);
      return std::clamp(*end - now, {}, gossip::ending::stop_courtesy);
    }
    const instant invitations_end = admission_ ? admission_->next() : instant::max();
    const bool polls = !disk_ && engine_.awaits_storage();  // a storage of the program wakes nobody
    const instant saved_soon = polls ? now + options_.gossip.flush_delay : instant::max();
    const instant due = std::min({engine_.next_tick(), link_->next(), invitations_end, saved_soon, next_look,
                                  engine_.count_entries(now), files_ ? files_->next() : instant::max()});
    busy = net_.sleep(*mail_, due, engine_.collects_until(), engine);
  }
}

bool runner::publish_events(instant now) {
  const auto events = engine_.take_events();
  for (const gossip::event& each : events) {
    if (keys_ && options_.secret.empty() && each.kind == gossip::event_kind::member_joined)
      report_shared_key(each.peer, now);

    out_->publish(each, now);
  }
  return !events.empty();
}

// Two members with one key: probably one of them runs on a copy of the other's disk.
void runner::report_shared_key(replica_id member, instant now) {
  const auto all = engine_.members();
  const auto endpoint_of = [&](replica_id who) {
    const auto found = std::ranges::find(all, who, [](const auto& each) { return each.first; });
    return found == all.end() ? std::string() : found->second.profile.endpoint;
  };
  const std::string mine = endpoint_of(member), key = mine.substr(std::min(mine.rfind('/'), mine.size()));
  for (const auto& [who, other] : all) {
    const std::string& endpoint = other.profile.endpoint;
    if (key.size() > 1 && endpoint != mine && endpoint.ends_with(key))
      out_->publish({gossip::event_kind::key_shared, member, other.profile.name,
                     fmt::format("the members at {} and {} use the same key: give one of them a new one",
                                 mine, endpoint)},
                    now);
  }
}

}  // namespace hearsay::transport
