// SPDX-License-Identifier: BSL-1.0
//
// The parts of the encoding of a path_store that do not depend on the archive.
#include <algorithm>

#include <hearsay/document/detail/path_store.hpp>

namespace hearsay::detail {

std::uint64_t path_store::measure(size_counter& size, std::size_t max_bytes, interval run, const leaf& at) {
  for (auto x = at.at; x != 0; x = (*at.in)[x].parent) size.add((*at.in)[x].name.size() + 2);  // at most
  if (const auto* const chain = std::get_if<dot_text::leaf>(&at.inner))
    return dot_text::measure(size, max_bytes, run, *chain);
  const auto* const item = std::get_if<const json_item*>(&at.inner);
  const auto* const born = std::get_if<birth>(&at.inner);
  size.add(12 + (item != nullptr   ? (*item)->bytes().size()
                 : born != nullptr ? born->place.size()
                                   : sizeof(tally)));
  return run.hi;
}

path_store::numbered_path path_store::number_path(saved& so_far, const leaf& at) {
  const path_store& in = *at.in;
  const bool is_birth = std::holds_alternative<birth>(at.inner);
  boost::container::small_vector<slot_number, 8> upwards;
  for (auto x = is_birth ? in[at.at].parent : at.at; x != 0; x = in[x].parent) upwards.push_back(x);
  numbered_path path;
  const std::size_t last = so_far.last;
  std::size_t known = 0;
  for (auto x = upwards.rbegin(); x != upwards.rend(); ++x) {
    path.number = so_far.numbers.of(*x);
    path.number > last ? path.fresh.push_back(in[*x].step()) : void(known = path.number);
  }
  path.back = last - known;
  so_far.last = std::max({last, path.number, is_birth ? so_far.numbers.of(at.at) : 0});
  return path;
}

std::size_t path_store::loaded::add(path_store& into, std::size_t parent, path_step step) {
  const known above = nodes[parent];
  require_canonical_document(above.steps < most_steps && step.name.size() <= most_path_bytes - above.bytes);
  require_canonical_document(step.is_element ? step.id().counter != 0
                                             : count_characters(step.name).has_value());
  require_canonical_document(into.find(above.slot, step) == no_slot);
  nodes.push_back({into.reach(above.slot, step), above.steps + 1,
                   above.bytes + static_cast<std::uint32_t>(step.name.size())});
  return nodes.size() - 1;
}

}  // namespace hearsay::detail
