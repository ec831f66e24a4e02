// SPDX-License-Identifier: BSL-1.0
#include "transport/files/backup_objects.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "transport/files/file_names.hpp"
#include "transport/gossip/ledger/exports.hpp"
#include "transport/gossip/ledger/records.hpp"
#include "transport/sqlite/record_file.hpp"

namespace hearsay::transport {
namespace {

/// Records as a storage that gives each of them away once.
class given_records final : public gossip::storage {
 public:
  given_records(backup_records all, bool lacks_some) : all_(std::move(all)), lacks_some_(lacks_some) {}

  void load(const reader& take) override {
    if (lacks_some_) take("", std::nullopt);
    for (; !all_.empty(); all_.erase(all_.begin())) {
      const auto& [key, value] = *all_.begin();
      const auto content = record_file::content(key, value);
      damaged += content ? 0 : 1;
      take({reinterpret_cast<const char*>(key.data()), key.size()}, content);
    }
  }
  void write(gossip::storage_write) override {}
  std::uint64_t confirmed() const override { return 0; }

  std::size_t damaged = 0;

 private:
  backup_records all_;
  bool lacks_some_;
};

}  // namespace

backup_objects::backup_objects(backup_records records, bool lacks_records,
                               const std::vector<std::string>& names) {
  const bool had_damage = records.contains({static_cast<std::byte>(gossip::records::kind::damage)});
  given_records source(std::move(records), lacks_records);
  gossip::records::content found = gossip::records::read(source);
  const std::set<std::string> chosen(names.begin(), names.end());
  const auto wanted = [&](const std::string& name) {
    return !name.starts_with(gossip::reserved_names) && (chosen.empty() || chosen.contains(name));
  };
  std::size_t lost_parts = 0, with_lost_parts = 0;
  for (const auto& [object, parts] : found.objects) {
    const std::size_t lost =
        found.damaged == 0 ? 0 : object.parts - std::min<std::size_t>(object.parts, parts.size());
    lost_parts += lost;
    with_lost_parts += lost != 0 ? 1 : 0;
    if (!wanted(object.key.name)) continue;
    if (lost != 0 && damaged.insert(object.key.name).second) {
      add_flaw(fmt::format("a part of '{}' is damaged", object.key.name));
    } else if ((object.lacks_all || !object.lacks.empty()) && damaged.insert(object.key.name).second) {
      add_flaw(fmt::format("'{}' lacked some updates when it was exported", object.key.name));
    }
  }
  any_may_be_damaged = found.damaged != 0 && (lacks_records || source.damaged != lost_parts ||
                                              found.missing != with_lost_parts || lost_parts == 0);
  if (any_may_be_damaged) add_flaw("some records are damaged, so any object can lack updates or be missing");
  if (had_damage) {
    any_may_be_damaged = true;
    add_flaw(
        "its node had lost records, so any object can lack updates or be missing: see the status of that "
        "node");
  }
  shown = gossip::latest_shown(found);
  deltas = gossip::to_import(gossip::deltas_of(std::move(found)));
  list(names);
}

void backup_objects::list(const std::vector<std::string>& names) {
  std::map<std::uint32_t, std::string> types;  // only the first delta of a writer has the name
  for (const gossip::object_delta& each : deltas) {
    if (!each.type_name.empty()) types[each.object.type] = each.type_name;
  }
  const std::set<std::string> chosen(names.begin(), names.end());
  std::erase_if(deltas, [&](const auto& each) {
    return (each.delta.empty() && each.object.type != 0) ||
           !(chosen.empty() || chosen.contains(each.object.name));
  });
  std::map<gossip::object_key, std::vector<const gossip::object_delta*>> sorted;
  for (gossip::object_delta& each : deltas) {
    if (each.object.type == 0) continue;  // only the era of a name
    auto& parts = sorted[each.object];
    if (parts.empty()) each.type_name = types[each.object.type];
    parts.push_back(&each);
  }
  for (const std::string& name : names) {
    const auto first = sorted.lower_bound({name});
    if ((first == sorted.end() || first->first.name != name) && !damaged.contains(name)) {
      throw std::invalid_argument(fmt::format(
          "the backup has no object '{}'{}, so nothing was changed: verifying it lists its objects", name,
          any_may_be_damaged ? " that can be read" : ""));
    }
  }
  for (const auto& [key, parts] : sorted) {
    backup_report::object& row =
        report.objects.emplace_back(backup_report::object{key.name, types[key.type]});
    for (const gossip::object_delta* const each : parts) row.bytes += each->delta.size();
    if (key.type == gossip::type_tag(files::type())) add_files(key.name, parts, row);
  }
}

void backup_objects::add_files(const std::string& object, std::span<const gossip::object_delta* const> parts,
                               backup_report::object& row) {
  file_names all;
  try {
    for (const gossip::object_delta* const each : parts)
      all.merge(wire::decode<file_names>(each->delta, wire::limits::none()));
  } catch (const decode_error& error) {
    damaged.insert(object);
    add_flaw(fmt::format("a part of '{}' cannot be read: {}", object, error.what()));
  }
  newest_files[object] = all.newest();
  const name_hash of = hash_of_name(object);
  for (const auto& [name, info] : all) {
    ++row.files;
    row.bytes += info.size;
    if (info.size != 0)
      files.emplace(file_id{{of, hash_of_name(name)}, info.hash}, named_file{object, name, info});
  }
}

void backup_objects::remove(const std::string& name) {
  std::erase_if(deltas, [&](const auto& each) { return each.object.name == name; });
  std::erase_if(files, [&](const auto& each) { return each.second.object == name; });
  newest_files.erase(name);
  std::erase_if(report.objects, [&](const auto& each) { return each.name == name; });
}

void backup_objects::add_flaw(std::string text) {
  if (report.flaws.size() < backup_report::most_flaws) return report.flaws.push_back(std::move(text));
  report.flaws.resize(backup_report::most_flaws + 1);
  report.flaws.back() = fmt::format("and {} further flaws", ++unlisted_flaws_);
}

}  // namespace hearsay::transport
