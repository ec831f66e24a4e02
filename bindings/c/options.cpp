// SPDX-License-Identifier: BSL-1.0
#include "options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <stdexcept>
#include <string_view>
#include <vector>

#include <hearsay/node/detail/machine_names.hpp>

#include "transport/gossip/peers/seed_names.hpp"

namespace hearsay::c {
namespace {

void expect(bool holds, std::string_view what, const json& value) {
  if (holds) return;
  throw std::invalid_argument(
      fmt::format("expected {}, but got {}", what, value.is_number() ? value.dump() : value.type_name()));
}

// An empty string is refused, since it often comes from a variable that is not set.
const std::string& string_of(const json& value) {
  expect(value.is_string(), "a string", value);
  const auto& text = value.get_ref<const std::string&>();
  if (text.empty() || text.find('\0') != std::string::npos)
    throw std::invalid_argument("the string is empty or has a zero byte");
  return text;
}

bool flag_of(const json& value) {
  expect(value.is_boolean(), "true or false", value);
  return value.get<bool>();
}

std::int64_t number_of(const json& value, std::uint64_t least, std::uint64_t most) {
  expect(value.is_number_unsigned() && value.get<std::uint64_t>() - least <= most - least,
         fmt::format("a whole number from {} to {}", least, most), value);
  return value.get<std::int64_t>();
}

std::string on_this_machine(const std::string& listen) {
  for (const std::string_view any : {"tcp://0.0.0.0:", "tcp://[::]:", "tcp://*:"}) {
    if (listen.starts_with(any)) return "tcp://127.0.0.1:" + listen.substr(any.size());
  }
  return listen;
}

using hearsay::settings::default_port;
using hearsay::settings::node_settings;
using hearsay::settings::shared_ports;

void set_option(node_settings& to, const node_settings::option& which, const json& value) {
  using takes = node_settings::option::takes;
  switch (which.values) {
    case takes::flag:
      return which.set(to, flag_of(value) ? "yes" : "no");
    case takes::text:
      return which.set(to, string_of(value));
    case takes::number:
      return which.set(to, std::to_string(number_of(value, which.allowed.least, which.allowed.most)));
    case takes::list:
      expect(value.is_array(), "an array", value);
      for (const json& each : value) which.set(to, string_of(each));
      return;
    case takes::tags:  // not as key=value, since these keys may contain the sign
      to.node.gossip.members->tags = tags_of(value);
  }
}

}  // namespace

membership::tag_map tags_of(const json& given) {
  expect(given.is_object(), "an object", given);
  for (const json& each : given) expect(each.is_string(), "a string as the value of a tag", each);
  return given.get<membership::tag_map>();
}

open_options::open_options(const char* text)
    : given_(parse_object(text != nullptr ? text : "{}", "options")) {
  read();
  const std::string& listen = settings.node.listen;
  const auto is_given = [&](const char* option) { return given_.contains(option); };
  shares_ports_ =
      !listen.ends_with('*') && !settings.node.key &&
      std::ranges::none_of(std::array{"listen", "advertise", "name", "data_dir", "shared_dir"}, is_given);
  if (!shares_ports_) return;
  has_seeds_ = !settings.node.seeds.empty();
  // Otherwise a process that gets the first port would know nobody, and could end before anybody has dialled
  // it.
  for (int port = default_port + 1; port < default_port + shared_ports; ++port) {
    if (hearsay::settings::has_listener(port)) add_sibling(port);
  }
  read();
  if (hearsay::settings::is_default_port_reserved()) use_next_port();
}

std::string open_options::at_port(int port) const {
  const std::string& listen = settings.node.listen;
  return fmt::format("{}:{}", listen.substr(0, listen.rfind(':')), port);
}

void open_options::add_sibling(int port) { siblings_.insert(on_this_machine(at_port(port))); }

std::vector<std::string> open_options::further_peers() const {
  std::vector<std::string> all;
  for (const std::string& each : siblings_) {
    if (has_seeds_) all.push_back(std::string(gossip::sibling_seed) + each);
  }
  return all;
}

void open_options::read() {
  settings = {};
  node_options& node = settings.node;
  std::map<std::string_view, std::function<void(const json&)>> readers;
  for (const auto& each : node_settings::all_options()) {
    if (!each.c_name.empty())
      readers[each.c_name] = [this, each](const json& value) { set_option(settings, each, value); };
  }
  readers["log"] = [this](const json& value) {
    watches_log = string_of(value) == "watch";
    expect(watches_log || value == "stderr", R"("stderr" or "watch")", value);
  };
  readers["token"] = [this](const json& value) {
    watches_tokens = string_of(value) == "watch";
    tokens = std::make_shared<token_box>(string_of(value));
    settings.client.token = [box = tokens] { return box->take(); };
  };
  if (given_.contains("server") && given_["server"].is_string())
    given_["server"] = json::array({given_["server"]});
  for (auto each = given_.begin(); each != given_.end(); ++each) {
    const auto found = readers.find(each.key());
    if (found == readers.end()) {
      std::string known;
      for (const auto& reader : readers) known += fmt::format(" {}", reader.first);
      throw std::invalid_argument(
          fmt::format("there is no option '{:.60}'; the options are:{}", each.key(), known));
    }
    try {
      found->second(*each);
    } catch (const std::invalid_argument& error) {
      throw std::invalid_argument(fmt::format("the option '{}' is not valid: {}", each.key(), error.what()));
    }
  }
  if (given_.count("secret") + given_.count("secret_file") + given_.count("key_dir") > 1)
    throw std::invalid_argument("set only one of the options 'secret', 'secret_file' and 'key_dir'");
  if (given_.count("token") + given_.count("token_file") > 1)
    throw std::invalid_argument("set only one of the options 'token' and 'token_file'");
  if (!has_seeds_) node.seeds.insert(node.seeds.end(), siblings_.begin(), siblings_.end());
  settings.complete();
  if (node.server) return;
  // Under the name of its endpoint, a node with any free port would take its last run for another member.
  if (node.name.empty() && !node.data_dir.empty() && node.listen.ends_with('*'))
    node.name = hearsay::detail::name_for_folder(node.data_dir);
}

bool open_options::use_next_port() {
  if (!shares_ports_ || port_ + 1 == default_port + shared_ports) return false;
  add_sibling(port_);
  given_["listen"] = at_port(++port_);
  // Its process may have ended since the first look. If not, the next call adds it again.
  siblings_.erase(on_this_machine(at_port(port_)));
  read();
  return true;
}

// Where another process of this machine reaches the node. Empty if it cannot.
std::string open_options::nearby(const std::string& endpoint) const {
  const std::string& listen = settings.node.listen;
  if (listen.starts_with("inproc:")) return {};
  if (listen.ends_with('*')) return endpoint.starts_with("out:") ? "" : endpoint;
  return on_this_machine(listen);
}

// A worker only dials out, so it needs no port, and counts in no majority. It has this node as its only seed,
// so that it begins with all that this node has.
json open_options::for_worker(const std::string& endpoint) const {
  const node_options& node = settings.node;
  if (!node.shared_dir.empty()) {
    // The child may have another working folder, and may not be allowed to read a file.
    json same = given_;
    same["shared_dir"] = std::filesystem::absolute(node.shared_dir).string();
    if (same.erase("secret_file") + same.erase("key_dir") != 0) same["secret"] = node.secret;
    return same;
  }
  if (node.server) {  // another client of the same user, without a disk
    json same = given_;
    same.erase("data_dir"), same.erase("keep_writer");
    for (const char* const file : {"token_file", "ca_file"}) {
      if (same.contains(file)) same[file] = std::filesystem::absolute(same[file].get<std::string>()).string();
    }
    return same;
  }
  const std::string parent = nearby(endpoint);
  if (node.key || (parent.empty() && node.seeds.empty())) return nullptr;
  json made{{"advertise", "none"}, {"listen", "tcp://127.0.0.1:*"}};
  made["seeds"] = parent.empty() ? node.seeds : std::vector{parent};
  if (!node.secret.empty()) made["secret"] = node.secret;
  if (given_.contains("log")) made["log"] = given_["log"];
  for (const auto& each : node_settings::all_options()) {
    const std::string name(each.c_name);
    if (each.inherited && given_.contains(name)) made[name] = given_[name];
  }
  return made;
}

}  // namespace hearsay::c
