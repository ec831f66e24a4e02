// SPDX-License-Identifier: BSL-1.0
// Each module that contains hearsay has a `process_state`, and an ELF note that points to it. The loader
// lists the notes of all modules, even of those that export no symbol.
#include <cstring>

#include <hearsay/crdt/detail/hash.hpp>
#include <hearsay/crdt/detail/process.hpp>
#include <hearsay/version.hpp>

#if defined(__ELF__) && !defined(HEARSAY_PLAIN_POSIX)
#include <dlfcn.h>
#include <link.h>
#endif

namespace hearsay::detail {
namespace {

thread_state& own_thread_state() noexcept {
  static constinit thread_local thread_state state;
  return state;
}

const hash_secret& own_secret() {
  static const hash_secret drawn;
  return drawn;
}

}  // namespace

struct marked_state : process_state {
  const void* self;  // tells it from other memory
};

extern "C" {
#ifdef __ELF__
[[gnu::used, gnu::visibility("hidden")]]
#endif
constinit marked_state hearsay_own_state{{own_thread_state, own_secret}, &hearsay_own_state};
}

#if defined(__ELF__) && !defined(HEARSAY_PLAIN_POSIX)

// The type of the note is the version, because another version may have another `process_state`.
#define HEARSAY_NOTE_TYPE \
  (HEARSAY_VERSION_MAJOR * 1000000 + HEARSAY_VERSION_MINOR * 1000 + HEARSAY_VERSION_PATCH)
#define HEARSAY_QUOTE(text) #text
#define HEARSAY_QUOTE_VALUE(macro) HEARSAY_QUOTE(macro)
// clang-format off
__asm__(".pushsection .note.hearsay, \"a\", %note\n"
        ".balign 4\n"
        ".long 8, 8, " HEARSAY_QUOTE_VALUE(HEARSAY_NOTE_TYPE) "\n"
        ".asciz \"hearsay\"\n"
        ".hidden __ehdr_start\n"
        ".long hearsay_own_state - ., __ehdr_start - .\n"
        ".popsection");
// clang-format on

namespace {

struct state_note {
  std::uint32_t name_size = 8, content_size = 8, type = HEARSAY_NOTE_TYPE;
  char name[8] = "hearsay";
};

struct first_module {
  process_state* state = &hearsay_own_state;
  const char* file = "";  // empty for the program itself
};

// Null unless the module has its state at this address.
marked_state* state_at(const dl_phdr_info& module, std::uintptr_t at) {
  for (std::size_t i = 0; i < module.dlpi_phnum && at % alignof(marked_state) == 0; ++i) {
    const auto& segment = module.dlpi_phdr[i];
    const std::uintptr_t begin = module.dlpi_addr + segment.p_vaddr, end = begin + segment.p_memsz;
    if (segment.p_type != PT_LOAD || (segment.p_flags & PF_W) == 0 || at < begin ||
        at > end - sizeof(marked_state))
      continue;
    auto* const found = reinterpret_cast<marked_state*>(at);
    return found->self == found ? found : nullptr;
  }
  return nullptr;
}

int find_state_note(dl_phdr_info* module, std::size_t, void* result) {
  constexpr state_note wanted;
  for (std::size_t i = 0; i < module->dlpi_phnum; ++i) {
    const auto& segment = module->dlpi_phdr[i];
    if (segment.p_type != PT_NOTE) continue;
    const std::uintptr_t begin = module->dlpi_addr + segment.p_vaddr, end = begin + segment.p_memsz;
    for (std::uintptr_t at = begin; at + sizeof wanted + wanted.content_size <= end; at += 4) {
      if (std::memcmp(reinterpret_cast<const void*>(at), &wanted, sizeof wanted) != 0) continue;
      const auto target = [content = at + sizeof wanted](std::size_t word) {
        const auto* const offset = reinterpret_cast<const std::int32_t*>(content) + word;
        return reinterpret_cast<std::uintptr_t>(offset) + static_cast<std::uintptr_t>(*offset);
      };
      // patchelf moves notes, and leaves their content as it is. The distance from the ELF header stays
      // right.
      marked_state* found = state_at(*module, module->dlpi_addr + target(0) - target(1));
      if (found == nullptr) found = state_at(*module, target(0));  // a program at a fixed address
      if (found == nullptr) continue;
      *static_cast<first_module*>(result) = {found, module->dlpi_name};
      return 1;
    }
  }
  return 0;
}

}  // namespace

// Takes no lock of its own, since the loader may hold its lock while a constructor calls this function.
process_state& this_process() noexcept {
  static constinit std::atomic<process_state*> known = nullptr;
  if (process_state* const state = known.load(std::memory_order_acquire)) return *state;
  first_module first;
  dl_iterate_phdr(find_state_note, &first);
  if (first.state != &hearsay_own_state && *first.file != '\0')
    dlopen(first.file, RTLD_LAZY | RTLD_NOLOAD | RTLD_NODELETE);  // `dlclose` must not take the state away
  known.store(first.state, std::memory_order_release);
  return *first.state;
}

#else

process_state& this_process() noexcept { return hearsay_own_state; }

#endif

}  // namespace hearsay::detail
