// SPDX-License-Identifier: BSL-1.0
#include "number_lists.hpp"

#include <algorithm>
#include <utility>

namespace hearsay::detail {
namespace {

// Each generation has so many counters: one for its marker, and then those of its elements. All generations
// have the places of the first one.
constexpr std::uint64_t generation_size = std::uint64_t{1} << 32;
// Each generation leaves an interval in the context.
constexpr std::uint64_t most_written_generations = 64, most_copied_generations = 65'536;

}  // namespace

bool is_list_of_numbers(const nlohmann::json& value) {
  return value.is_array() && !value.empty() && std::ranges::all_of(value, &nlohmann::json::is_number);
}

bool write_numbers(draft& change, replica_id writer, const draft::target& to, const nlohmann::json& numbers) {
  const std::uint64_t last = change.state_context().max(writer),
                      generation = last == 0 ? 0 : last / generation_size + 1;
  if (generation >= most_written_generations) return false;
  change.mark(to, json_kind::list);  // it outlives every erase that has not seen this list
  draft::pen other = change.take_pen(draft::pen::after({writer, generation * generation_size}));
  change.mark(to, json_kind::list);
  std::string place;
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    const dot id = change.next_dot();
    const draft::target element = change.child(to, path_step::of(id), i);
    change.add_birth(element, place = place_after(place, {writer, id.counter % generation_size}));
    other = change.take_pen(std::move(other));
    change.fill(element, numbers[i]);
    other = change.take_pen(std::move(other));
  }
  change.take_pen(std::move(other));
  return true;
}

void number_rescue::rescue(slot_number element) {
  const dot id = store_[element].step().id();
  const std::uint64_t position = id.counter % generation_size - 1;  // from 1
  if (derivation_of(id.by) != derivation::first_content || position == 0 || position > store_.dots() + 1024 ||
      !is_gone_(id))
    return;
  store_[element].items.for_each([&](dot value, const json_item& each) {
    if (each.what() < json_item::integer || each.what() > json_item::real || is_gone_(value)) return;
    const auto has_made_list = [&](dot marker) {
      if (marker.by != value.by || marker.counter > value.counter || is_gone_(marker)) return false;
      // A later value of its writer loses against the erase of a single element.
      return value.counter == marker.counter + position || is_gone_({id.by, id.counter - position});
    };
    if (std::ranges::any_of(store_.markers_of(store_[element].parent, json_kind::list).bases, has_made_list))
      copy(element, value, each);
  });
}

// The original stays, because another replica may know that this generation is gone, too.
void number_rescue::copy(slot_number element, dot value, const json_item& number) {
  const auto is_new = [this](dot event) { return !seen_.contains(event) && !made_.context.contains(event); };
  dot id = store_[element].step().id(), copied;
  do {
    if (id.counter / generation_size >= most_copied_generations) return;
    id.counter += generation_size;
    copied = {derived_writer(derivation::first_content, true,
                             stable_hash(value.by.value, id.counter / generation_size)),
              value.counter};
    if (is_gone_(copied)) return;  // somebody has seen the copy, and has erased or replaced it
  } while (is_gone_(id));
  if (!is_new(copied)) return;
  const slot_number to =
      made_.store.reach(made_.store.reach(store_, store_[element].parent), path_step::of(id));
  made_.store.put(to, copied.by, {copied.counter, copied.counter}, &number);
  made_.context.insert(copied);
  if (!is_new(id)) return;
  made_.store.put(to, id.by, {id.counter, id.counter}, path_store::birth{place_of(id)});
  made_.context.insert(id);
}

const std::string& number_rescue::place_of(dot id) {
  std::vector<std::string>& all = places_.try_emplace(id.by, 2).first->second;
  const auto counter = static_cast<std::size_t>(id.counter % generation_size);
  while (all.size() <= counter) all.push_back(place_after(all.back(), {id.by, all.size()}));
  return all[counter];
}

}  // namespace hearsay::detail
