// SPDX-License-Identifier: BSL-1.0
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace storm {

/// Each write leaves a mark of its own in its object, so that a reader can tell which writes it has.
using mark = std::uint64_t;
using marks = std::set<mark>;
/// The marks that a user sees in an object.
using view = std::multiset<mark>;
/// A logical timestamp. The judge gives each event a higher one than the event before.
using moment = std::uint64_t;
/// Names a disk, or the memory of a process. 0 stands for none.
using copy = std::uint64_t;
using copies = std::set<copy>;

/// Where a mark is, if it is part of a record.
struct place {
  mark record = 0;
  std::string field{};  ///< that holds one value; empty for a list or a text, which has room for all
  bool operator==(const place&) const = default;
};

/// What a user means to do to an object with one call.
struct change {
  marks adds{};
  bool edits_default = false;  ///< it writes into an element that has no mark, and that an erasure takes
  marks removes{};             ///< the user has seen these
  marks revives{};             ///< may come back, if somebody else removes them
  marks repeats{};             ///< may come back, if somebody else erases the object
  marks purges{};       ///< were removed before, so they may go even if a restore has brought them back
  bool erases = false;  ///< a drop or a restore, which also takes what the user has not seen
  std::map<mark, place> places{};
};

/// What a call that has succeeded tells its user.
struct promise {
  enum class held_by : std::uint8_t {
    each,  ///< as `sync` says
    some,  ///< as `leave` and `stop` say, which name nobody
  };
  held_by how;
  copies of;
  bool to_writer = true;  ///< false if it was given to a process that had only received the change
};

/// Knows what the users did and were told, and nothing of nodes or merges. Throws `sim::violation` if a view
/// contradicts that. judge.cpp has the rules for conflicts.
class judge {
 public:
  moment now() { return ++now_; }

  copy new_copy();
  void lose(copy which);
  /// The copies that have existed at any time since then.
  copies copies_since(moment then) const;

  /// Notes a change by the process with this memory and this disk.
  moment did(copy memory, copy disk, const std::string& object, change what);
  /// Confirms the changes that this process has made before `call`, or that earlier ones saved on its disk.
  void confirm(copy memory, copy disk, moment call, const promise& said);
  /// Notes that a node has reported the loss of changes to an object, so that no later success covers them.
  void refuse(copy memory, copy disk, const std::string& object);
  /// Notes that the node of a copy has handed on all that it had before `call`.
  void hand_over(copy from, moment call, const copies& heirs);

  /// Notes that `to` have got a copy of the disk `from`, as it was at the moment `taken`.
  void bring_back(copy from, moment taken, const copies& to, bool imported = false);

  /// Demands what a copy has confirmed.
  void check_copy(const std::string& object, const view& shown, copy which) const;
  /// Demands what all lasting nodes had before a process has started.
  void check_caught_up(const std::string& object, const view& shown, moment started,
                       const copies& lasting) const;
  /// Demands all that was confirmed.
  void check_all(const std::string& object, const view& shown) const;
  /// The same, when `all` copies agree. This view binds from now on, while one of the `lasting` ones
  /// survives.
  void settle(const std::string& object, const view& shown, const copies& all, const copies& lasting);

  /// True if a process can seem to have opened an object after a restore, although it has done so before.
  bool clocks_differ = false;

 private:
  struct given_promise : promise {
    moment given = 0;
  };
  struct act : change {
    moment begun = 0;
    copy memory = 0;  // 0 for the view of `settle`
    copy disk = 0;
    moment settled = 0;    // by the next such view
    moment forgotten = 0;  // of an erasure: the last view before which all its copies were lost
    bool refused = false;
    std::vector<given_promise> promises{};
    std::map<copy, moment> known_to{};

    bool is_view() const { return memory == 0; }
  };
  struct history {
    std::vector<act> acts;
    std::map<mark, moment> written;  // for the first time
    std::map<mark, place> places;
  };
  using selection = std::function<bool(const act&, const given_promise&)>;

  void give(act& to, const promise& said);
  bool binds(const promise& said) const;
  static bool follows(const act& later, const promise& said, const act& earlier);
  bool may_be_gone(const history& of, const act& write, const promise& said, mark which,
                   const view& shown) const;
  static bool revives(const history& of, const act& write, const act& removal, mark which, const view& shown);
  static bool may_be_back(const history& of, const act& removal, const promise& said, mark which,
                          const view& shown);
  void check(const std::string& object, const view& shown, const selection& is_owed) const;

  moment now_ = 0;
  std::map<copy, moment> lost_;  // has all copies; 0 while one exists
  std::map<std::string, history> objects_;
};

}  // namespace storm
