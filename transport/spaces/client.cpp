// SPDX-License-Identifier: BSL-1.0
#include <fmt/format.h>

#include <random>

#include <hearsay/spaces/client.hpp>

#include "transport/spaces/client_channel.hpp"
#include "transport/spaces/client_time.hpp"
#include "transport/spaces/refusal_check.hpp"
#include "transport/spaces/server_leads.hpp"

namespace hearsay::spaces {
namespace {

using namespace std::chrono_literals;
using gossip::duration;
using gossip::event_kind;
using gossip::problem_kind;
using gossip::write_ban;

constexpr duration least_dial_pause = 250ms;  // after all servers have failed; it doubles
constexpr duration most_dial_pause = 10s;
constexpr duration most_refused_pause = 1min;  // the same if a server has refused the token
constexpr duration answer_time = 10s;          // for `dial` and `join`
constexpr duration most_queue_time = 10min;    // in addition, while a shared connection is busy
constexpr duration silence_time = 2500ms;      // for a probe or an inquiry, if there are other servers
constexpr duration stable_after = 10s;         // a connection that ends sooner does not reset the pause
constexpr duration renewal_lead = 1min;        // before a token expires, but at most half of its time
constexpr duration least_renewal_pause = 2s;   // for `renew_token`
constexpr duration least_check_pause = 500ms;  // the same for `refuses`

}  // namespace

/// Owns the connection, the token and the channel.
class client::parts {
 public:
  parts(options given, gossip::engine& engine, host& around, std::uint64_t seed, instant now)
      : options_(std::move(given)),
        engine_(engine),
        host_(around),
        random_(static_cast<std::uint32_t>(seed)),
        dial_at_(now) {
    check_name(options_.space);
    if (options_.servers.empty()) throw std::invalid_argument("a client needs the address of a server");
    if (!engine.options().is_client())
      throw std::invalid_argument("the engine of a client needs the role of a writer or a reader");
    engine_.resolving_seeds(true);
  }

  void on_token(std::string token, instant now) {
    if (token.empty() || token.size() > max_token_bytes)
      return on_no_token(fmt::format("it has {} bytes, not 1 to {}", token.size(), max_token_bytes), now);
    fetching_ = false;
    token_ = std::move(token);
    if (channel_) send_join(now);
  }

  void on_no_token(const std::string& why, instant now) {
    fetching_ = false;
    if (channel_) on_terms();
    if (channel_) return void(renew_at_ = now + std::max<duration>((expires_ - now) / 4, 1s));
    report(event_kind::server_refuses, "this client has no token: " + why);
    engine_.resolving_seeds(false);
    pause(most_dial_pause, now);
  }

  void on_open(instant now) {
    time_ = {};
    send_join(now);
  }

  void on_message(std::span<const std::byte> data, instant now) try {
    if (channel_) channel_->beat.on_message();
    if (const auto found = decode(data)) std::visit([&](const auto& body) { on(body, now); }, *found);
  } catch (const decode_error& error) {
    give_up(fmt::format("its message cannot be read: {}", error.what()), now);
  }

  void on_close(const std::string& why, instant now) {
    lacks_right_ = false;
    if (check_) check_->on_failure();
    report(event_kind::server_lost, fmt::format("no connection to {}: {}", server(), why));
    try_next(most_dial_pause, now);
  }

  void set_online(bool wanted, instant now) {
    online_ = wanted;
    if (!online_ && dialled_) host_.hang_up(), disconnect(now);
    engine_.resolving_seeds(online_ && !channel_ && !is_deleted());
    if (channel_) channel_->beat.probe_by(now);
    dial_at_ = now;
    failures_ = 0;
  }

  void renew_token(instant now) {
    if (channel_) renew_at_ = std::min(renew_at_, std::max(now, renewed_at_ + least_renewal_pause));
  }

  void hand_over(instant now) {
    if (channel_) channel_->hand_over(now);
  }

  bool refuses(instant since, instant now) {
    if (!(channel_ ? channel_->refuses_writes() : lacks_right_)) return false;
    if (check_ && !(channel_ ? check_->has_answers(channel_->confirmations())
                             : check_->is_locked_out(options_.servers.size())))
      return false;
    if (check_ && check_->began() >= since) {
      if (channel_) channel_->look_for_room(now);  // the latest update may be a removal
      return !channel_ || channel_->refuses_writes();
    }
    check_.emplace(now);
    instant& next = channel_ ? renew_at_ : dial_at_;
    next = std::min(next, std::max(now, renewed_at_ + least_check_pause));
    if (!channel_) failures_ = 0;
    return false;
  }

  void tick(instant now) {
    if (channel_ && host_.heard_at() > channel_->beat.asked_at()) channel_->beat.on_message();
    if (silent_at() <= now) host_.on_silence();
    if (deadline() <= now) give_up("it does not answer", now);
    if (channel_ && time_.take_jump(engine_.self().time(), now)) renew_token(now);
    if (channel_ && renew_at_ <= now) renew_at_ = instant::max(), fetch_token();
    if (wants_to_dial() && dial_at_ <= now) dial(now);
    if (channel_) channel_->tick(now);
    while (auto next = engine_.poll()) {
      if (channel_ && next->endpoint == server()) {
        channel_->send(std::move(next->frame), now);
      } else {
        host_.pass_on(std::move(*next));
      }
    }
    if (!channel_) return;
    if (!channel_->refuses_writes()) check_.reset();
    if (const auto allowed = channel_->lacks_room()) {
      const std::size_t names = engine_.objects().erased_names();
      report(event_kind::server_refuses,
             fmt::format("the space '{}' is full: the server refuses updates that take it beyond {} bytes. "
                         "Erase something, or get a token with a higher claim 'bytes'{}",
                         options_.space, *allowed,
                         names == 0 ? ""
                                    : fmt::format(". The names of {} erased objects keep their room for good",
                                                  names)));
    } else if (channel_->has_refused_writes()) {
      report(event_kind::server_refuses,
             fmt::format("the token only allows to read '{}', so earlier updates of this client stay here",
                         options_.space));
    } else if (channel_->damaged_since() != instant::max()) {
      report(event_kind::server_refuses,
             fmt::format("the space '{}' is damaged on {}, so data may be missing here. The status of that "
                         "server says what to do",
                         options_.space, server()));
    } else if (channel_->has_other_data()) {
      report(
          event_kind::server_refuses,
          fmt::format("this reader has updates of '{}' that {} lacks, probably since a restore. A token that "
                      "may write brings them back; deleting the local copy drops them",
                      options_.space, server()));
    } else if (!channel_->beat.saves()) {
      report(event_kind::server_refuses,
             fmt::format("{} cannot save updates, so it confirms none. The status of that server says why",
                         server()));
    } else {
      problem_.reset();
    }
  }

  instant next_tick() const {
    if (channel_) return std::min({deadline(), renew_at_, channel_->next()});
    return wants_to_dial() ? dial_at_ : deadline();
  }

  bool online() const { return online_; }
  bool is_admitted() const { return channel_.has_value(); }
  const std::optional<gossip::diagnosis>& problem() const { return problem_; }
  std::vector<gossip::event> take_events() { return events_.take(); }

 private:
  const std::string& server() const { return options_.servers[server_]; }
  bool is_deleted() const { return engine_.ban() == write_ban::deleted; }
  bool wants_to_dial() const { return online_ && !is_deleted() && !dialled_ && !fetching_; }

  // The link may only be slow. So the wait gets up to 16 times as long with repeated silences, until a
  // lasting connection answers a probe within a second.
  instant patience_ends(instant since) const {
    const duration patience = options_.servers.size() > 1 ? silence_time : 2 * answer_time;
    return since == instant::max() ? since : since + patience * (1 << std::min(silences_, 4U));
  }

  // When the connection counts as dead.
  instant silent_at() const {
    instant answer_by = answer_by_;
    // The answer can wait behind the messages of other clients on the same connection.
    if (const instant heard = host_.heard_at(); heard != instant{0} && answer_by != instant::max())
      answer_by = std::clamp(heard + answer_time, answer_by, answer_by + most_queue_time);
    return channel_ ? std::min(answer_by, patience_ends(channel_->beat.asked_at())) : answer_by;
  }

  instant deadline() const {
    if (!channel_ || options_.servers.size() == 1) return silent_at();
    // The next server may have an intact copy.
    return std::min(silent_at(), patience_ends(channel_->damaged_since()));
  }

  void fetch_token() {
    if (std::exchange(fetching_, true)) return;
    if (check_) check_->on_request();
    host_.fetch_token();
  }

  void dial(instant now) {
    if (expires_ <= now) token_.clear(), expires_ = instant::max();
    if (token_.empty()) return fetch_token();
    dialled_ = true;
    // A server that hangs must not keep a new client from the others. On a slow link, the next turns have
    // more time.
    const std::size_t turns = std::min<std::size_t>(failures_ / options_.servers.size(), 3);
    answer_by_ = now + (options_.servers.size() > 1 ? answer_time / 8 * (1 << turns) : answer_time);
    host_.dial(server());
  }

  void send_join(instant now) {
    answer_by_ = now + answer_time;
    time_.on_join(engine_.self().time());
    host_.send(encode(join{client_channel::number, options_.space, token_}));
  }

  void on(const joined& body, instant now) {
    try {
      if (!options_.user.empty() && options_.user != body.user) {
        // This user's writes would arrive with the next token of the owner.
        engine_.set_ban(write_ban::other_user);
        throw std::runtime_error(
            fmt::format("the data of this client belong to the user {:?}, but the token is for "
                        "{:?}. Give each user a folder of their own",
                        options_.user, body.user));
      }
      host_.admit(body.user, body.may_write);
    } catch (const std::exception& error) {
      return on_refusal(error.what(), now);
    }
    options_.user = body.user;
    host_.on_server_time(body.time);
    const std::int64_t correction = time_.on_joined(engine_.self().time(), body, now);
    const duration valid =
        std::chrono::milliseconds(std::min<std::uint64_t>(body.valid_ms, gossip::for_ever / 1ms));
    renewed_at_ = now;
    expires_ = now + valid;
    renew_at_ = now + std::max<duration>({valid / 2, valid - renewal_lead, 250ms});
    const instant asked_at = std::exchange(answer_by_, instant::max()) - answer_time;
    was_expired_ = lacks_right_ = false;
    engine_.set_ban(body.may_write ? write_ban::none : write_ban::reader);
    if (!channel_) {
      channel_.emplace(engine_, host_, server());
      channel_->beat.on_first_trip(now - asked_at);
      joined_at_ = now;
      leads_.on_admitted(lead_of(body.time));
      events_.add(event_kind::server_joined, {}, {}, fmt::format("connected to {}", server()));
    }
    channel_->on_joined(body, now);
    on_terms();
    if (correction != 0) on_corrected_clock(correction, now);
    avoid_fast_clock(body.time, now);
  }

  std::uint64_t lead_of(std::uint64_t server_time) const {
    return server_time - std::min(server_time, engine_.self().time().wall());
  }

  // Such a server ends entries with a TTL too early. A client that believes it has taken its time by now.
  void avoid_fast_clock(std::uint64_t server_time, instant now) {
    const std::size_t present = server_;
    leads_.note(present, lead_of(server_time));
    if (!leads_.has_better_than(present, now)) return;
    give_up("its clock is ahead", now);
    leads_.forgive(present);  // it may still be the best one
  }

  void on_corrected_clock(std::int64_t by, instant now) {
    events_.add(event_kind::clock_corrected, {}, {},
                fmt::format("this client's clock was {} s {} {}, and now follows that server",
                            std::abs(by) / 1000, by < 0 ? "ahead of" : "behind", server()));
    // Without a peer, the engine would give up the entries that have ended too early.
    channel_->attach_server(now);
    engine_.tick(now);  // so that its stamps go back with the clock before the next update
  }

  void on_terms() {
    if (check_ && !fetching_ && !check_->on_terms(channel_->confirmations())) check_.reset();
  }

  void on(const carried& body, instant now) {
    if (channel_) channel_->on_frame(body.frame, now), engine_.resolving_seeds(false);
  }
  void on(const resting& body, instant now) {
    if (channel_) channel_->on_resting(body.with, now), engine_.resolving_seeds(false);
  }
  void on(const no_room& body, instant now) {
    if (channel_) channel_->on_no_room(body.allowed, now);
  }
  void on(const pulse& body, instant now) {
    if (!channel_) return;
    if (body.time != 0) host_.on_pulse_time(body.time);
    if (const std::int64_t by = time_.on_pulse(engine_.self().time(), body, now)) on_corrected_clock(by, now);
    const bool stable = now - joined_at_ >= stable_after;
    const bool is_fast = channel_->beat.on_pulse(body, now);
    if (is_fast && stable && channel_->damaged_since() == instant::max()) silences_ = 0;
    // Such a server still has its data to read. So the client stays for a while if the others have failed,
    // too.
    if (!body.saves && options_.servers.size() > (stable ? 1 : failures_ + 1))
      return give_up("it cannot save updates", now);
    if (body.time == 0) return;
    channel_->on_server_time(body.time);
    avoid_fast_clock(body.time, now);
  }
  void on(const channel_end& body, instant now) {
    if (body.channel == heartbeat::refused_channel) return on(pulse{true}, now);
    const auto cause = static_cast<reason>(body.cause);
    if (cause == reason::deleted) return on_deleted(now);
    if (cause != reason::expired && cause != reason::forbidden) return give_up(body.text, now);
    if (cause == reason::forbidden || std::exchange(was_expired_, true))
      return on_refusal(fmt::format("{} refuses the token: {}", server(), body.text), now);
    // The process may have been asleep. That is no problem, unless the next token has expired, too.
    host_.hang_up();
    disconnect(now);
    token_.clear();
    dial_at_ = now;
  }
  template <class Other>
  void on(const Other&, instant) {}  // only for servers

  void on_refusal(std::string text, instant now) {
    host_.hang_up();
    token_.clear();
    lacks_right_ = true;
    if (check_) check_->on_refused_token();
    report(event_kind::server_refuses, std::move(text));
    try_next(most_refused_pause, now);
  }

  void on_deleted(instant now) {
    host_.hang_up();
    disconnect(now);
    engine_.resolving_seeds(false);
    engine_.drop_copy(now);
    std::string text = fmt::format("the space '{}' was deleted", options_.space);
    try {
      host_.admit(options_.user, false);  // or the next process would take writes until it meets a server
    } catch (const std::exception& error) {
      text += fmt::format(", and this client cannot note that: {}", error.what());
    }
    report(event_kind::space_deleted, std::move(text));
  }

  void give_up(const std::string& why, instant now) {
    if (answer_by_ > now && deadline() <= now) ++silences_;  // the link may only be slow
    host_.hang_up();
    on_close(why, now);
  }

  void disconnect(instant now) {
    if (channel_ && now - joined_at_ >= stable_after) failures_ = 0;
    if (channel_) channel_->end(now), check_.reset();
    channel_.reset();
    dialled_ = false;
    answer_by_ = instant::max();
    engine_.resolving_seeds(true);
  }

  void try_next(duration longest, instant now) {
    disconnect(now);
    leads_.on_failure(server_, now);
    server_ = (server_ + 1) % options_.servers.size();
    pause(longest, now);
    // `stop` waits for the other servers, but not for another turn.
    engine_.resolving_seeds(failures_ < options_.servers.size());
  }

  // The jitter keeps the clients of a server that has failed from arriving together.
  void pause(duration longest, instant now) {
    const std::size_t turns = ++failures_ / options_.servers.size();
    const duration whole =
        failures_ % options_.servers.size() != 0
            ? least_dial_pause
            : std::min(least_dial_pause * (1 << std::min<std::size_t>(turns - 1, 16)), longest);
    dial_at_ = now + whole / 2 + whole / 2048 * static_cast<std::int64_t>(random_() % 1024);
  }

  // Each problem is an event once, however often the client tries.
  void report(event_kind kind, std::string text) {
    const auto is =
        kind == event_kind::server_lost ? problem_kind::server_silent : problem_kind::server_refuses;
    if (!problem_ || problem_->kind != is || kind == event_kind::space_deleted)
      events_.add(kind, {}, {}, text);
    problem_ = {{gossip::problem::subject::peer, server(), std::move(text)}, is};
  }

  options options_;
  gossip::engine& engine_;
  host& host_;
  std::minstd_rand random_;
  gossip::event_list events_;
  std::optional<gossip::diagnosis> problem_;
  client_time time_;
  server_leads leads_{options_.servers.size()};
  bool online_ = true;

  std::string token_;
  bool fetching_ = false, was_expired_ = false;
  bool lacks_right_ = false;  // the last server has refused the token
  std::optional<refusal_check> check_;
  instant expires_ = instant::max(), renew_at_ = instant::max(), renewed_at_{0};

  std::size_t server_ = 0, failures_ = 0;
  unsigned silences_ = 0;
  bool dialled_ = false;
  instant dial_at_, answer_by_ = instant::max(), joined_at_{0};
  std::optional<client_channel> channel_;
};

client::client(options given, gossip::engine& engine, host& around, std::uint64_t seed, instant now)
    : parts_(std::make_unique<parts>(std::move(given), engine, around, seed, now)) {}
client::~client() = default;

void client::on_token(std::string token, instant now) { parts_->on_token(std::move(token), now); }
void client::on_no_token(const std::string& why, instant now) { parts_->on_no_token(why, now); }
void client::on_open(instant now) { parts_->on_open(now); }
void client::on_message(std::span<const std::byte> data, instant now) { parts_->on_message(data, now); }
void client::on_close(const std::string& why, instant now) { parts_->on_close(why, now); }
void client::set_online(bool online, instant now) { parts_->set_online(online, now); }
void client::renew_token(instant now) { parts_->renew_token(now); }
void client::hand_over(instant now) { parts_->hand_over(now); }
bool client::refuses(instant since, instant now) { return parts_->refuses(since, now); }
bool client::online() const { return parts_->online(); }
void client::tick(instant now) { parts_->tick(now); }
gossip::instant client::next_tick() const { return parts_->next_tick(); }
bool client::is_admitted() const { return parts_->is_admitted(); }
std::optional<gossip::diagnosis> client::problem() const { return parts_->problem(); }
std::vector<gossip::event> client::take_events() { return parts_->take_events(); }

}  // namespace hearsay::spaces
