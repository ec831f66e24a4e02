// SPDX-License-Identifier: BSL-1.0
#include "agent.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <functional>
#include <future>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <stop_token>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include <hearsay/dynamic/status.hpp>

#include "backup_service.hpp"
#include "channel.hpp"
#include "client.hpp"
#include "common/end_signals.hpp"
#include "common/error_text.hpp"
#include "data.hpp"
#include "key_service.hpp"
#include "last_port.hpp"
#include "monitor_server.hpp"
#include "output.hpp"
#include "problem_watch.hpp"
#include "replies.hpp"
#include "shared_files.hpp"
#include "transport/settings/cluster_keys.hpp"
#include "transport/settings/default_port.hpp"
#include "write_wait.hpp"

namespace program {
namespace {

constexpr std::chrono::milliseconds forever{-1};

class agent {
 public:
  explicit agent(agent_options options)
      : options_(std::move(options)),
        listener_(options_.ipc),
        data_(node_),
        files_(node_, !options_.settings.node.data_dir.empty()),
        node_(start_at_last_port(with_events())) {
    save_port(options_.settings.node, node_, options_.log_format);
    if (const auto& members = options_.settings.node.gossip.members) tags_ = members->tags;
    keys_ = options_.settings.keep_keys(node_);
  }
  agent(const agent&) = delete;
  agent& operator=(const agent&) = delete;
  ~agent() {
    stop_.notify();
    stopping_.request_stop();
    workers_.clear();
  }

  bool run() {
    const int signalled = catch_end_signals();
    if (options_.metrics)
      monitor_.emplace(*options_.metrics, node_, options_.shows_names, [this] { return ready(); });
    problems_.emplace(node_, options_.log_format, [this] { stop_.notify(); });
    const hearsay::node_options& given = options_.settings.node;
    const auto& name = given.server ? given.server.space : given.name;
    const auto& shown = name.empty() ? node_.endpoint() : name;
    print_started({fmt::format("{}", node_.id()), shown, node_.endpoint(), "alive", 0, tags_}, options_.ipc,
                  options_.json || options_.log_format == log_format::json);
    return serve_until(signalled);
  }

  void end() { ending_ = true, stop_.notify(); }

  /// Serves commands until `end`, `leave`, or until this descriptor is readable.
  bool serve_until(int signalled) {
    for (;;) {
      std::array<pollfd, 3> found{pollfd{stop_.get(), POLLIN, 0}, pollfd{signalled, POLLIN, 0},
                                  pollfd{listener_.get(), POLLIN, 0}};
      if (poll(found.data(), found.size(), -1) <= 0) continue;
      if (found[0].revents != 0 || found[1].revents != 0) {
        stop_.notify();
        problems_.reset();
        require_no_failure();
        if (role_.needs_leave || ending_) return leave(&hearsay::node::leave_for_now);
        node_.stop();
        return true;
      }
      if (found[2].revents != 0) accept();
    }
  }

 private:
  struct worker {
    std::atomic<bool> done = false;
    std::jthread thread;
  };

  hearsay::node_options with_events() {
    hearsay::node_options node = hearsay::merge_all_kinds(options_.settings.node);
    node.on_event = [this](const hearsay::gossip::event& event) {
      if (event.kind == hearsay::gossip::event_kind::erased) data_.dropped(event.object);
    };
    node.keep_all_files = node.shared_dir.empty();
    return node;
  }

  /// A node that has failed serves nobody, so the agent ends, and its supervisor can start another one.
  void require_no_failure() const try {
    if (node_.error()) std::rethrow_exception(node_.error());
  } catch (const std::exception& error) {
    throw std::runtime_error(
        fmt::format("the agent ends, because its node has failed: {}", error_text(error)));
  }

  hearsay::node_status status() const {
    constexpr std::chrono::milliseconds longest = std::chrono::seconds(3);
    const std::chrono::milliseconds time = std::min(options_.contact_time, longest);
    return time.count() == 0 ? node_.status() : node_.status(time);
  }

  void forget(const std::string& name) {
    const auto has_name = [&](const auto& each) { return each.second.profile.name == name; };
    node_.wait_for(options_.contact_time, [&] { return std::ranges::none_of(node_.members(), has_name); });
    node_.forget(name);
  }

  /// Whether clients would see the data of the cluster.
  bool ready() {
    if (ending_ || node_.error()) return false;
    if (!ready_) ready_ = node_.status().ready;
    return ready_;
  }

  void accept() {
    workers_.remove_if([](const worker& each) { return each.done.load(); });
    auto client = listener_.accept();
    if (!client) return;
    client->set_timeout(options_.patience);
    if (workers_.size() >= options_.clients) {
      send_reply(*client,
                 refusal(fmt::format("{} clients are served already; try again later", options_.clients)));
      return;
    }
    auto& mine = workers_.emplace_back();
    mine.thread = std::jthread([this, &mine, one = std::move(*client)] {
      try {
        for (auto patience = options_.patience; serve(one, patience); patience = forever) {
        }
      } catch (const timed_out&) {  // the client does not read
      }
      if (node_.error()) stop_.notify();
      mine.done = true;
    });
  }

  /// Serves one request, which has to begin within `patience`. False if no other follows.
  bool serve(const channel& client, std::chrono::milliseconds patience) {
    std::uint8_t version = with_counters;  // of a refusal that comes before the request is known
    const auto answer = [&](reply made) {
      made.version = version;
      return send_reply(client, made);
    };
    try {
      if (!wait_for(client, {}, patience)) return false;
      const auto bytes = client.receive(request_limits.frame_bytes);
      if (!bytes) return false;
      auto wanted = decode_message<request>(*bytes, request_limits);
      version = wanted.version_of_reply();
      if (wanted.command == operation::apply && !receive_json(client, wanted)) return false;
      if (node_.error() && wanted.command != operation::leave) std::rethrow_exception(node_.error());
      // The other members take nothing that follows the handover, and this disk may be wiped.
      if (ending_ && writes(wanted.command))
        throw std::runtime_error("this agent is leaving, so nothing was done: use another one");
      const bool reaches_disk = wanted.wait == copies::majority ? role_.majority_is_stored : role_.resumes;
      if (wanted.wait != copies::none && !reaches_disk)
        throw std::invalid_argument("this agent has no disk, so nothing was done: start it with --data-dir");
      if (wanted.command == operation::send_export) return send_export(node_, client, answer);
      if (wanted.command == operation::take_import) return answer(take_import(node_, client, wanted));
      if (is_for_backups(wanted.command)) return serve_backups(client, wanted, answer);
      if (is_for_files(wanted.command)) return serve_files(client, wanted, answer);
      if (wanted.command != operation::watch)
        return answer(with_copies(node_, wanted, [&] { return reply_to(wanted); }));
      watch(client, wanted, answer);
      return false;
    } catch (const timed_out&) {
      return false;
    } catch (const hearsay::decode_error& error) {
      answer(refusal(error.what()));
      return false;  // what follows may be the rest of it
    } catch (const std::exception& error) {
      return answer(refusal(error_text(error)));
    }
  }

  /// Receives what follows the request `apply`. False if the client has closed the connection.
  static bool receive_json(const channel& client, request& wanted) {
    if (wanted.amount < 0 || std::cmp_greater(wanted.amount, most_json_bytes))
      throw hearsay::decode_error(
          fmt::format("an operation can have {} bytes, not {}", most_json_bytes, wanted.amount));
    while (std::cmp_less(wanted.json.size(), wanted.amount)) {
      const auto piece = client.receive(file_piece);
      if (!piece || piece->empty()) return false;
      wanted.json.append(reinterpret_cast<const char*>(piece->data()), piece->size());
    }
    return true;
  }

  /// False in any case, since an error can leave a part of a file in the connection.
  bool serve_files(const channel& client, const request& wanted, const std::function<bool(reply)>& answer) {
    client.set_timeout({});  // the other end may be a slow pipe
    const std::stop_callback ending(stopping_.get_token(), [&] { shutdown(client.get(), SHUT_RDWR); });
    std::optional<reply> last;
    try {
      if (wanted.command == operation::put_file)
        last = with_copies(node_, wanted, [&] { return files_.put(wanted, client, answer); });
      if (wanted.command == operation::get_file) last = files_.get(wanted, client, answer);
      if (wanted.command == operation::erase_file)
        last = with_copies(node_, wanted, [&] { return files_.erase(wanted); });
      if (wanted.command == operation::list_files) last = files_.list(wanted, client, answer);
    } catch (const std::exception& error) {
      last = refusal(error_text(error));
    }
    if (last) answer(std::move(*last));
    return false;
  }

  /// False in any case, for the same reason.
  bool serve_backups(const channel& client, const request& wanted, const std::function<bool(reply)>& answer) {
    if (wanted.command == operation::stream_export && !role_.resumes)
      throw std::invalid_argument("this agent has no disk, so it cannot export: start it with --data-dir");
    client.set_timeout({});
    const std::stop_callback ending(stopping_.get_token(), [&] { shutdown(client.get(), SHUT_RDWR); });
    answer({});
    reply last;
    try {
      const nlohmann::json outcome = serve_backup(node_, options_.settings.node, wanted, client);
      if (wanted.command == operation::restore) {
        for (const auto& each : outcome.at("objects")) data_.dropped(each.at("name"));
      }
      last.text = json_text(outcome);
    } catch (const hearsay::detail::open_outcome& error) {
      last = refusal(error_text(error));
      // An import has always had the code of a refusal.
      if (wanted.command == operation::restore) last.result = result::late;
    } catch (const std::exception& error) {
      last = refusal(error_text(error));
    }
    answer(std::move(last));
    return false;
  }

  /// Waits until the client sends something, or `changes` has news. False if the agent ends or the time is
  /// over.
  bool wait_for(const channel& client, const data::watcher* changes, std::chrono::milliseconds most) const {
    std::array<pollfd, 3> ready{pollfd{stop_.get(), POLLIN, 0}, pollfd{client.get(), POLLIN, 0},
                                pollfd{changes ? changes->get() : -1, POLLIN, 0}};
    int found = 0;
    do {
      found = poll(ready.data(), ready.size(), static_cast<int>(most.count()));
    } while (found < 0);
    return found != 0 && ready[0].revents == 0 && (!changes || ready[1].revents == 0);
  }

  /// The objects of a name, without those that the client does not know.
  reply objects_for(const request& wanted) {
    reply made = data_.get(wanted.name, wanted.command == operation::watch);
    objects& found = made.found;
    if (wanted.version_of_reply() < with_texts)
      found.text.reset(), found.expiring_map.reset(), found.document.reset(), found.tree.reset();
    return made;
  }

  void watch(const channel& client, const request& wanted, const std::function<bool(reply)>& answer) {
    data::watcher changes(data_, wanted.name);
    reply last = objects_for(wanted);
    if (last.found == objects{} && last.text.empty()) last.text = data_.other_types(wanted.name);
    while (answer(last)) {
      reply next;
      do {
        if (!wait_for(client, &changes, forever)) return;
        changes.clear();
        next = objects_for(wanted);
      } while (next.found == last.found && next.text == last.text);
      last = std::move(next);
    }
  }

  reply reply_to(const request& wanted) {
    reply made;
    const std::string key = wanted.key.value_or("");
    switch (wanted.command) {
      case operation::members:
        made.members = members(wanted.all);
        break;
      case operation::tags:
        made.tags = set_tags(wanted);
        break;
      case operation::leave:
        if (!leave(&hearsay::node::leave)) made.result = result::late;
        stop_.notify();
        break;
      case operation::status:
        made.text = json_text(status_json(status()));
        break;
      case operation::forget:
        forget(wanted.name);
        break;
      case operation::names:
        made.names = data_.names();
        break;
      case operation::drop:
        made.changed = data_.drop(wanted.name);
        if (!made.changed) made.result = result::missing;
        break;
      case operation::incr:
      case operation::count:
      case operation::add:
      case operation::remove:
      case operation::put:
      case operation::append:
      case operation::replace:
      case operation::apply:
      case operation::erase:
        made = data_.write(wanted);
        break;
      case operation::keys:
      case operation::invite:
      case operation::revoke:
      case operation::rotate:
        return serve_keys(keys(), wanted);
      case operation::export_to:
        node_.export_to(wanted.name);
        break;
      case operation::import_from:
        node_.import_from(wanted.name);
        break;
      case operation::has:
        made.changed = data_.has(wanted.name, key);
        if (!made.changed) made.result = result::missing;
        break;
      case operation::stream_export:
      case operation::stream_import:
      case operation::restore:
      case operation::preview:
      case operation::send_export:
      case operation::put_file:
      case operation::get_file:
      case operation::erase_file:
      case operation::list_files:
      case operation::take_import:  // `serve` does these
        break;
      case operation::get:
      case operation::watch:
        if (!wanted.key) {
          made = objects_for(wanted);
        } else if (auto value = data_.get(wanted.name, key)) {
          made.found.map.emplace().emplace(key, std::move(*value));
        } else {
          made.found.counter = data_.count(wanted.name, key);
          if (!made.found.counter && wanted.all) made.found.document = data_.part(wanted.name, key);
          if (!made.found.counter && wanted.all && key == "trash") made.found.tree = data_.trash(wanted.name);
        }
        if (made.found == objects{} && made.text.empty()) made.result = result::missing;
        break;
    }
    if (made.result == result::missing) made.text = data_.other_types(wanted.name);
    return made;
  }

  hearsay::settings::cluster_keys& keys() {
    if (keys_) return *keys_;
    throw std::runtime_error(options_.settings.node.secret.empty()
                                 ? "this agent runs without keys: see hearsay keys init"
                                 : "all nodes of this cluster share one secret, so there is no list of keys: "
                                   "to shut a machine out, change the secret");
  }

  std::vector<member_row> members(bool all) const {
    std::vector<member_row> rows;
    const auto here = node_.members();
    for (const auto& [id, one] : all ? node_.known_members() : here) {
      const bool refused =
          one.here() && std::ranges::any_of(here, [&, self = id, about = one.profile](auto& other) {
            return other.first != self && (other.second.profile.name == about.name ||
                                           other.second.profile.endpoint == about.endpoint);
          });
      rows.push_back({fmt::format("{}", id), one.profile.name, one.profile.endpoint,
                      refused ? "refused" : std::string(to_string(one.status)), one.incarnation.value,
                      one.profile.tags});
    }
    return rows;
  }

  std::map<std::string, std::string> set_tags(const request& wanted) {
    const std::lock_guard lock(tagging_);
    auto fresh = tags_;
    for (const auto& [tag, value] : wanted.tags) {
      if (value) {
        fresh.insert_or_assign(tag, *value);
      } else {
        fresh.erase(tag);
      }
    }
    if (fresh != tags_) node_.set_tags(fresh);
    return tags_ = fresh;
  }

  bool leave(bool (hearsay::node::*how)()) {
    ending_ = true;
    const std::lock_guard lock(leaving_);
    if (!left_) left_ = (node_.*how)();
    return *left_;
  }

  agent_options options_;
  listener listener_;
  data data_;  // before the node, whose events it takes
  shared_files files_;
  hearsay::node node_;
  const hearsay::detail::descriptor reservation_ = hearsay::settings::reserve_port(options_.settings.node);
  const hearsay::detail::role_traits role_ = hearsay::detail::traits_of(node_);
  std::mutex tagging_;
  std::map<std::string, std::string> tags_;
  std::mutex leaving_;
  std::optional<bool> left_;
  std::atomic<bool> ready_ = false, ending_ = false;
  std::unique_ptr<hearsay::settings::cluster_keys> keys_;
  wakeup stop_;  // readable once the agent ends
  std::stop_source stopping_;
  std::optional<monitor_server> monitor_;
  std::optional<problem_watch> problems_;
  std::list<worker> workers_;
};

}  // namespace

bool run_agent(agent_options options) { return agent(std::move(options)).run(); }

bool with_own_agent(agent_options options, const std::function<void()>& command) {
  agent own(std::move(options));
  auto ended = std::async(std::launch::async, [&] { return own.serve_until(-1); });
  try {
    command();
  } catch (...) {
    own.end();
    throw;
  }
  return own.end(), ended.get();
}

}  // namespace program
