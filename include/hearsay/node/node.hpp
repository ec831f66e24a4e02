// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <chrono>
#include <cstdint>
#include <exception>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <hearsay/node/backup.hpp>
#include <hearsay/node/completion.hpp>
#include <hearsay/node/detail/new_object.hpp>
#include <hearsay/node/detail/role_traits.hpp>
#include <hearsay/node/files.hpp>
#include <hearsay/node/options.hpp>
#include <hearsay/node/presence.hpp>
#include <hearsay/node/shared.hpp>
#include <hearsay/node/stats.hpp>
#include <hearsay/node/status.hpp>
#include <hearsay/node/time_limit.hpp>

namespace hearsay {
namespace transport {
class node_role;
}
namespace detail {
/// A number that changes when an erasure discards updates that a node has made under this name. A program
/// with many callers needs it to tell which of them a `gossip::discarded_error` concerns.
std::uint64_t discard_mark(const node& of, const std::string& name);
}  // namespace detail

/// A node of a cluster. It holds replicated objects and gossips with the other nodes until all copies are
/// equal.
///
///     hearsay::node node({.listen = "tcp://127.0.0.1:7400", .seeds = {"tcp://127.0.0.1:7401"}});
///     auto visits = node.open<hearsay::g_counter>("visits");
///     visits.update([](auto& counter, auto& me) { counter.increment(me, 5); });
///     visits.value();  // 5, plus the increments of the other nodes
///
/// One thread owns the sockets and runs the protocol. Listeners and callbacks run on other threads. Any
/// thread may call any member function, and so may listeners, callbacks, and the functions that are passed to
/// `shared::update` and `read`. Only `sync` and `export_to` throw there. Each start creates a new replica
/// with a new id, unless `node_options::keep_writer` is set. `id`, `endpoint` and `error` return at once.
/// Most other functions wait some milliseconds for the node's thread.
///
/// The node's thread handles no signals. Of the program's code, it runs only the data types and the functions
/// in the options `time` and `gossip`.
///
/// After a `fork`, the node runs in the parent only. In the child, handles still read their copies, and
/// destructors and `stop` do nothing. Everything else throws `std::logic_error`. The child can create a node
/// of its own. The child keeps none of the node's sockets open, except a connection that is just being
/// established. `fork` waits up to 100 ms for running updates and reads. The child cannot read an object that
/// was still in use after that time.
class node {
 public:
  /// Binds `options.listen` and starts the node. Throws `std::invalid_argument` for invalid options, such as
  /// an endpoint that other machines can reach (see `node_options::allow_insecure_network`). Throws
  /// `std::runtime_error` if the endpoint cannot be bound, if `data_dir` is in use or cannot be created, or
  /// if libzmq is older than 4.3.3. The constructor and `set_online` also throw `std::runtime_error` if they
  /// find fewer than 20 free file descriptors.
  explicit node(node_options options = {});
  node(const node&) = delete;
  node& operator=(const node&) = delete;
  /// Stops the node and waits for running listeners and callbacks. If one of them destroys the node, the
  /// destructor waits for the others only. Handles and their objects stay usable. A running member without
  /// `node_options::data_dir` also announces that it has left, if a peer takes its last updates. A global
  /// node stays usable until its own destructor runs, also from `atexit` and from the destructors of other
  /// globals.
  ~node();

  /// Returns the object with this name and type, and creates it if there is none. Every node that opens the
  /// object holds a copy of it. Objects with the same name and different types are separate objects, and the
  /// event `type_conflict` reports them. Waits for the node's thread. Throws `std::invalid_argument` if the
  /// name is empty or longer than `gossip.max_name_bytes`, and `std::length_error` if `gossip.max_objects`
  /// objects are open already. The first call decodes what the node has kept for the object, while all other
  /// objects go on.
  template <crdt T>
  shared<T> open(const std::string& name) {
    return shared<T>(core_,
                     std::static_pointer_cast<detail::node_object<T>>(open(name, detail::new_object<T>)));
  }
  /// Refuses a type that nodes cannot share, and says what it lacks.
  template <class T>
  requires(!crdt<T> && detail::checked_crdt<T>) void open(const std::string&) = delete;

  /// Returns the files with this name, and creates the object if there is none; see `files`. From now on,
  /// this node fetches the bytes of all of them. Throws `std::logic_error` without `node_options::data_dir`,
  /// and otherwise like `open`.
  files open_files(const std::string& name);

  /// Changes two objects of this node, both or neither:
  ///
  ///     node.update(orders, stock, [](auto& open, auto& left, auto& me) {
  ///       open.add(me, "order 17");
  ///       left.decrement(me, "apples", 3);
  ///     });
  ///
  /// Calls `change(state of a, state of b, me)`, which returns nothing. The changes are saved and sent
  /// together, so no crash leaves those of one object without the others. A reader at another node can still
  /// see one object before the other; the fields of a `product` change at one moment. It does not hold one
  /// lock while it waits for the other, and is otherwise like `shared::update`: if `change` throws, what it
  /// has changed before stays. Throws `std::invalid_argument` for a handle of another node.
  template <class A, class B, class Change>
  void update(const shared<A>& a, const shared<B>& b, Change&& change) {
    require_own(a.core_, a.name());
    require_own(b.core_, b.name());
    a.core_.wait_to_update(*a.object_);
    b.core_.wait_to_update(*b.object_);
    const auto notify = [&](const auto& object) { a.core_.touched(object); };
    if (a.with_lock(
            [&] { return gossip::update_together(a.object_, b.object_, a.writer(), change, notify); }))
      a.core_.flush();
  }
  /// The same for a function with a result. Returns a copy of it.
  template <class A, class B, detail::has_result<A, B, replica> Change>
  auto update(const shared<A>& a, const shared<B>& b, Change&& change) {
    return detail::with_result<A, B, replica>(change, [&](auto plain) { this->update(a, b, plain); });
  }

  /// Erases all objects with this name on every node. The name can be used again at once. Handles stay valid,
  /// and their objects continue without content. The other nodes get the event `erased`. If one of them
  /// has to discard an update that this node had not seen, its `sync` throws `gossip::discarded_error` once,
  /// or its `leave` returns false. Throws `std::invalid_argument` for a name that is empty, too long, or
  /// begins with "hearsay.". A running update or read finishes with the old content.
  void erase(const std::string& name);

  /// What each node publishes about itself at the moment, such as its cursor. Nodes that use the same name
  /// and type see each other's values.
  template <class T>
  hearsay::presence<T> presence(const std::string& name = {}) {
    return hearsay::presence<T>(core_, name);
  }

  /// The id by which peers know this node. It can change; see `gossip::engine::renew_identity`. Updates can
  /// have another one, `me.author()`, since a node may continue the writer id of a process that has ended.
  /// Ids do not last, so recognize nodes by their name.
  replica_id id() const;
  /// The endpoint at which other nodes reach this node. It can change; see `node_options::advertise`. The
  /// reference stays valid and keeps its value. An endpoint that begins with `out:` cannot be dialled.
  const std::string& endpoint() const;
  /// A snapshot of all counters. Waits for the node's thread.
  node_stats stats() const;
  /// All current problems with objects, peers, members and the clock. Empty if there are none.
  std::vector<gossip::problem> health() const;
  /// The problems of this node with their remedies, the lag of each member, the largest and busiest objects,
  /// what exists only here, and the disk; see docs/operating/monitoring.md. Asks up to 32 members, and waits
  /// for them and for the sizes of objects, but at most for the time `patience`. With 0, it only returns what
  /// the node knows already. Updates go on meanwhile.
  node_status status(time_limit patience = std::chrono::milliseconds(250)) const;
  /// The objects that have content, in the order of their names, whether this node has opened them or not.
  /// Objects whose name begins with "hearsay." belong to the library. The `type` of an object is empty if no
  /// peer has sent the name of that type yet.
  std::vector<gossip::object_info> objects() const;
  /// @name Members, with the option `name` or `gossip.members`; see docs/internals/membership.md
  /// @{

  /// The current members as this node sees them, including itself. Members that are dead, have left or were
  /// refused are not among them. Empty without the option.
  std::vector<std::pair<replica_id, membership::member>> members() const;
  /// All members that this node remembers, including those that are dead, have left or were refused.
  std::vector<std::pair<replica_id, membership::member>> known_members() const;
  /// For each other current member, the number of this node's batches that it has not acknowledged. Members
  /// acknowledge batches when they answer a probe. This node probes the next member on the ring every
  /// `probe_interval` (1.2 s). After every `random_probe_every` (5) such probes, it also probes a neighbour
  /// or a member that has not acknowledged everything. So all n members are probed within about 6 n seconds.
  /// A member that only dials out appears only at the members to which it is connected, and lists only them.
  std::map<replica_id, std::uint64_t> unacknowledged() const;
  /// The earlier name of `unacknowledged`.
  [[deprecated("it is called unacknowledged")]] std::map<replica_id, std::uint64_t> behind() const {
    return unacknowledged();
  }
  /// Replaces the tags that this node shows to the other members. Throws `std::invalid_argument` if they are
  /// too long or one begins with `hearsay.`, and `std::logic_error` without the option.
  void set_tags(const membership::tag_map& tags);
  /// Hands over this node's last updates and its rights, as `stop` does, announces that it has left, and
  /// stops it. Returns true if `membership::options::handover_members` members have these updates, or if
  /// every member that answers has them and there is at least one. The last member of a cluster returns true,
  /// but not while another member is dead, or if it has writes and no seed has answered. Where a seed has a
  /// disk, only members with a disk count.
  /// Members that leave at the same time wait up to a second for each other.
  /// Gives up after `leave_timeout` (5 s) without progress, and after `leave_limit` (10 min) in any case.
  /// The bytes of files get the same time again.
  /// Before that, it waits in the same way until a member that stays has intact bytes of each file that is
  /// open here. Returns false if the node has lost records that no peer has replaced. Throws
  /// `std::logic_error` without the option.
  bool leave();
  /// Like `leave`, for a service that gets SIGTERM and may start again with its `node_options::data_dir`.
  /// Members that restart before it returns still count it in their majorities, for up to a day.
  bool leave_for_now();

  /// Removes a member that is gone for good, on all nodes, as if it had left. Majorities no longer count it.
  /// If it returns, it is a member again. Throws `std::invalid_argument` if no member has this name, or if it
  /// is alive or suspected, and `std::logic_error` without the option.
  void forget(const std::string& name);
  /// @}

  /// Whether this node knows an object with this name and type. The program may not have opened it.
  template <detail::checked_crdt T>
  bool exists(const std::string& name) const {
    return exists(name, gossip::type_tag(type_name<T>()));
  }

  /// Waits until all updates that this node made before are on its disk. They then survive the end of the
  /// process and a power failure. Any number of threads can wait for the same write. Throws
  /// `gossip::storage_error` if the disk does not work; the updates stay in memory, and are saved when it
  /// does. Throws it also if an update cannot be encoded, because a `save` function of the program throws;
  /// everything else is saved then. Throws `std::logic_error` without `node_options::data_dir`, and within an
  /// update or a read, since it waits for those that run.
  ///
  /// With `node_options::shared_dir`, it waits until the updates are in that folder, and all its running
  /// processes show them. It throws `gossip::storage_error` if that takes more than 30 s.
  void sync() const;

  /// Stands for more than half of the members that have not left, dead ones included. Members that only dial
  /// out do not count, neither among all nor among those that have the updates. Nor does a member without a
  /// disk, if one of its seeds has a disk.
  static constexpr std::size_t majority = 0;
  /// Waits until `copies` members have these updates on their disks, this node included, but at most for the
  /// time `timeout`. A member without a disk counts when it has them in memory. Reports no copies if an
  /// update came after `stop`. A member also needs the bytes
  /// of the files that this process has put, which it fetches only if it has opened them. So the `majority`
  /// for a file is that of the members which do, but at least two. Throws `gossip::storage_error` like
  /// `sync`, and `std::logic_error` without the option `name` or `gossip.members`.
  saved_copies sync(std::size_t copies, time_limit timeout) const;
  /// The same, for a program whose updates need not wait for the files of others.
  saved_copies sync(std::size_t copies, time_limit timeout, sync_scope scope) const;

  /// @name Backups; see docs/operating/backups.md, and `verify_backup`
  /// @{

  /// Writes all objects to a new file, as they are at one moment, with the bytes of their `files`. Then it
  /// reads the file again and verifies it. The node continues to work. Throws `gossip::storage_error` if that
  /// fails, and `std::logic_error` without `node_options::data_dir`. If an object is incomplete, or the bytes
  /// of a file are missing or damaged here, it writes all the rest, and then throws `gossip::storage_error`.
  /// So it does if the node's disk is full. Only the owner of the file can read it. The log names the members
  /// that do not answer, since they may have later writes. It also throws `gossip::storage_error` if the file
  /// exists, or cannot be written. The files of a set that this node has not opened count as missing.
  void export_to(const std::string& file) const;
  /// Merges the objects in such a file. They keep what they have, and elements that were removed since the
  /// export stay removed. Leaves out the objects of hearsay itself, whose names begin with "hearsay.", such
  /// as the list of keys. Throws `std::runtime_error` if the file is no export; nothing is merged then. If a
  /// part of it is damaged or cannot be kept, it merges all the rest, and then throws an error that names
  /// that part.
  void import_from(const std::string& file) const;
  /// The same for the objects with these names, or for all if there are none. Throws `std::invalid_argument`,
  /// and merges nothing, if the file lacks one of them.
  void import_from(const std::string& file, const std::vector<std::string>& names) const;
  /// Puts the objects with these names, or all in the file, back as they were. For each name, an
  /// `erase` and an import form one update. Other objects stay as they are, and so does one that is damaged
  /// in the file. Throws like `import_from`.
  /// If the disk fails or lacks room, throws `gossip::storage_error` and changes nothing. If it fails only
  /// after the restore has begun, the error says that the outcome is open.
  void restore_from(const std::string& file, const std::vector<std::string>& names = {}) const;
  /// @}

  /// Waits until this node shows everything that a peer had which has caught up itself. In a cluster that has
  /// just started, it waits for the data of all seeds; see docs/guide/node.md. A program calls this before it
  /// relies on its objects, and a short-lived one before its first update, so that it can continue the writer
  /// id of an earlier process.
  /// Returns false if nothing has arrived for the time `quiet`, for example because no peer answers, or after
  /// the time `most`. Further updates of peers that cannot be its source do not count. A node without peers
  /// gets false. After one success, it returns true at once, unless the space of a client was deleted. It can
  /// also wait again after `add_peer`: in a shared folder, and in a node whose source was its own worker, or
  /// a node without seeds that had such a source.
  bool catch_up(time_limit quiet, time_limit most = std::chrono::minutes(1)) const;

  /// @name Waiting without a thread; see docs/guide/event-loops.md
  /// These forms return at once, and pass to `done` what the blocking forms throw or return:
  ///
  ///     node.sync(2, 5s, [](std::exception_ptr error, hearsay::saved_copies saved) { ... });
  ///
  /// `done` is called exactly once, and runs like a listener. If the node stops first, `stop` or the
  /// destructor may make the call. If it has stopped already, these functions do. They throw, and never call
  /// `done`, only for a mistake of the program: a `std::logic_error` of the blocking form, or a
  /// `std::length_error` if 100,000 callbacks are waiting.
  ///
  /// The callbacks run one after the other, in the order in which their waits end, so one that blocks delays
  /// the others. Each is destroyed after its call. When the node stops, all waits end, and a `sync` can
  /// report fewer copies than there are. If `done` then calls `sync` again after each failure, these calls
  /// nest, and the 17th throws `std::logic_error`.
  /// @{

  /// Like `sync()`. The argument of `done` is null if the updates are saved.
  void sync(completion<std::exception_ptr> done) const;
  /// Like `sync(copies, timeout)`. After an error, the copies are not `enough`.
  void sync(std::size_t copies, time_limit timeout, completion<std::exception_ptr, saved_copies> done) const;
  /// Like `sync(copies, timeout, scope)`.
  void sync(std::size_t copies, time_limit timeout, sync_scope scope,
            completion<std::exception_ptr, saved_copies> done) const;
  /// Like `catch_up(quiet)`.
  void catch_up(time_limit quiet, completion<bool> done) const;
  /// Like `catch_up(quiet, most)`.
  void catch_up(time_limit quiet, time_limit most, completion<bool> done) const;
  /// @}

  /// Contacts another node as if it were a seed. Throws `std::invalid_argument` for an endpoint that the
  /// constructor would refuse.
  void add_peer(const std::string& endpoint);

  /// Takes the node off the network, or back to it. Going offline closes every socket. Coming back binds the
  /// same endpoint and contacts the known peers at once. Everything else works offline: updates wait in the
  /// log. With members, this node and the others declare each other dead after a while. Throws
  /// `std::runtime_error` and stays offline if the endpoint was taken meanwhile. Throws `std::logic_error` if
  /// the node has stopped.
  void set_online(bool online);
  /// Whether the node is on the network; see `set_online`.
  bool online() const;
  /// Replaces `node_options::trusted`. Connections of nodes whose keys are missing now are closed. Throws
  /// `std::logic_error` without `node_options::key`, and with `node_options::cluster_key`.
  void set_trusted(std::set<public_key> keys);
  /// The list of keys that the cluster trusts: an object like any other, which all nodes with the same
  /// `node_options::cluster_key` share and obey. Save it after each change, and pass it as
  /// `node_options::keys` at the next start. Throws `std::logic_error` without that option.
  shared<key_list> keys() const;

  /// Waits until `holds()` returns true. Calls it at once, and again each time the node has done something or
  /// a listener or callback has returned. The calls are made on this thread and without any lock. Returns the
  /// last result, which is false if `timeout` has passed or the node has stopped.
  bool wait_for(time_limit timeout, const std::function<bool()>& holds) const;

  /// Stops the node. Delivers the last updates to a peer (see `node_options::stop_timeout`), logs those that
  /// are lost, closes the sockets and ends the thread. Reads, updates and `open` still work on
  /// the local copies. Without `node_options::keep_writer`, these last updates transfer the node's rights in
  /// each open `bounded_counter` to the peer that has answered last.
  ///
  /// Then waits at most `stop_timeout` again for listeners and callbacks to process what is left for them,
  /// and destroys them. None of them is called after `stop`. A call that blocks may still be running; its
  /// function is destroyed when it returns. Only callbacks of `sync` and `catch_up` still follow such a call.
  /// `stop` may be called repeatedly and by several threads. Later updates are neither saved nor sent, and
  /// `sync()` throws `gossip::storage_error` after such an update.
  void stop() noexcept;
  /// The exception that ended the node's thread before `stop`, or null. It was also logged. The node then
  /// behaves as after `stop`.
  std::exception_ptr error() const;

 private:
  friend struct detail::backup_access;
  friend detail::role_traits detail::traits_of(const node& of);
  friend std::uint64_t detail::discard_mark(const node& of, const std::string& name);

  void require_own(const detail::core_ptr& of_handle, const std::string& name) const;
  bool exists(const std::string& name, std::uint32_t type) const;
  using new_object = std::shared_ptr<gossip::object>(const std::string& name, const wire::limits& most);
  std::shared_ptr<gossip::object> open(const std::string& name, new_object* make) const;

  detail::process_ptr<transport::node_role> role_;
  detail::core_ptr core_;
};

}  // namespace hearsay
