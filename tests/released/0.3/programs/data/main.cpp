// SPDX-License-Identifier: BSL-1.0
//
// data make DIR:   writes a data folder and an export, with files and the new data types.
// data check DIR:  opens copies of what a version has written, and compares all values. DIR stays as it is.
//
// The endpoints are within the process, because a node contacts those that it finds in its data.
#include <fstream>
#include <sstream>

#include <hearsay/dynamic.hpp>
#include <hearsay/node.hpp>

#include "../expect.hpp"
#include "../samples.hpp"

namespace fs = std::filesystem;
using hearsay::any_object, hearsay::file_info, hearsay::files, hearsay::kind, hearsay::node,
    hearsay::node_options, hearsay::replica_id, hearsay::system_milliseconds;

/// Calls `use(handle)` for each sample. The library has compiled the objects that `any_object` opens.
template <class Use>
void each_object(node& one, const Use& use) {
  use(any_object(one, kind::document, "plan").as<document>());
  use(any_object(one, kind::tree, "folders").as<folders>());
  use(one.open<task>("task"));
}

/// The bytes of a sample file.
std::string content(std::size_t size) {
  std::string all;
  for (std::size_t i = 0; i < size; ++i) all += static_cast<char>(i % 257);
  return all;
}

void put(node& one, const std::string& name, std::size_t size) {
  std::istringstream in(content(size));
  one.open_files("photos").put(name, in);
}

node_options with(const fs::path& folder) {
  return {.name = "alpha", .data_dir = folder, .listen = "inproc://alpha"};
}

std::string values_of(node& one) {
  std::string all;
  each_object(one, [&](auto object) {
    all += object.name() + '\t' + object.read([](const auto& x) { return shown(x); }) + '\n';
  });
  for (const kind each : {kind::text, kind::expiring_map})
    all += fmt::format("{}\t{}\n", to_string(each), any_object(one, each, "common").value().dump());
  const files photos = one.open_files("photos");
  for (const std::string& name : photos.names()) {
    const file_info file = photos.find(name).value();
    all += fmt::format("{}\t{} {}\n", name, file.size, file.hash_text());
    std::ostringstream out;
    EXPECT(photos.get(name, out, 120s) && out.str() == content(file.size));
  }
  return all;
}

void make(const fs::path& dir) {
  fs::create_directories(dir);
  // The writers live in 2023, so the data is old from the first day on.
  node_options options = with(dir / "data");
  options.time = [ago = system_milliseconds() - 1'700'000'000'000] { return system_milliseconds() - ago; };
  {
    node_options eager = options;
    eager.gossip.checkpoint_bytes = 200;  // these updates end up in checkpoints
    node one(eager);
    put(one, "2026/cat.jpg", 20'000);
    put(one, "replaced", 10);
    put(one, "erased", 20);
    each_object(one, [&](auto object) {
      object.update([](auto& x, auto& me) { first(x, me); });
      one.sync();
    });
  }
  node one(options);  // the updates of the second writer stay batches
  each_object(one, [](auto object) { object.update([](auto& x, auto& me) { second(x, me); }); });
  any_object(one, kind::text, "common").apply({{"do", "append"}, {"text", "The föx"}});
  any_object(one, kind::expiring_map, "common").apply({{"do", "set"}, {"key", "ann"}, {"value", "here"}});
  put(one, "replaced", 300);
  put(one, "empty", 0);
  one.open_files("photos").erase("erased");
  one.sync();
  std::ofstream(dir / "values.tsv") << values_of(one);
  one.export_to(dir / "export.sqlite");
}

void check(const fs::path& dir, const fs::path& work) {
  std::ostringstream expected;
  expected << std::ifstream(dir / "values.tsv").rdbuf();
  {
    fs::copy(dir / "data", work / "data", fs::copy_options::recursive);
    node one(with(work / "data"));
    compare("data_dir", values_of(one), expected.str());
    any_object plan(one, kind::document, "plan");
    plan.apply({{"do", "add"}, {"path", "/votes"}, {"by", 1}});
    plan.apply({{"do", "insert"}, {"path", "/scalars/1"}, {"value", "new"}});
    one.sync();
    EXPECT(plan.at("/votes") == 294 && plan.at("/scalars/1") == "new");
  }
  node one(with(work / "imported"));
  one.import_from(dir / "export.sqlite");
  compare("import", values_of(one), expected.str());
}

int main(int argc, char** argv) {
  if (argc != 3) return 2;
  const fs::path work = fs::temp_directory_path() / fmt::format("hearsay-{}", replica_id::random());
  fs::create_directories(work);
  try {
    std::string(argv[1]) == "make" ? make(argv[2]) : check(argv[2], work);
  } catch (const std::exception& error) {
    compare("stored data", error.what(), "no exception");
  }
  fs::remove_all(work);
  return failures == 0 ? 0 : 1;
}
