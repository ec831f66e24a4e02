// SPDX-License-Identifier: BSL-1.0
//
// A library for LD_PRELOAD. It shifts the clocks and stops the disk of a server, as servers.py writes to
// the file `faults`.
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

#include <cstdint>
#include <ctime>

namespace {

struct faults {
  std::int64_t clock_lead;  // in seconds
  std::int64_t slept;       // seconds that have passed, as while a machine sleeps
  std::int64_t disk_hangs;
  std::int64_t ran;  // seconds that have passed by all clocks
};
const faults none{};
const volatile faults* wanted = &none;

[[gnu::constructor]] void map_file() {
  const int file = open("faults", O_RDONLY);
  if (file < 0) return;
  wanted = static_cast<faults*>(mmap(nullptr, sizeof(faults), PROT_READ, MAP_SHARED, file, 0));
  close(file);
}

}  // namespace

// The system's headers have reserved names for the parameters.
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)
extern "C" int clock_gettime(clockid_t which, timespec* now) noexcept {
  const auto failed = static_cast<int>(syscall(SYS_clock_gettime, which, now));
  if (which == CLOCK_REALTIME || which == CLOCK_REALTIME_COARSE) now->tv_sec += wanted->clock_lead;
  if (which == CLOCK_REALTIME || which == CLOCK_REALTIME_COARSE || which == CLOCK_BOOTTIME)
    now->tv_sec += wanted->slept;
  now->tv_sec += wanted->ran;
  return failed;
}

extern "C" int pthread_cond_clockwait(pthread_cond_t* condition, pthread_mutex_t* mutex, clockid_t which,
                                      const timespec* until) {
  static auto* const real =
      reinterpret_cast<decltype(pthread_cond_clockwait)*>(dlsym(RTLD_NEXT, "pthread_cond_clockwait"));
  timespec by_kernel = *until;
  by_kernel.tv_sec -= wanted->ran;
  return real(condition, mutex, which, &by_kernel);
}

extern "C" int gettimeofday(timeval* to, void*) noexcept {
  timespec now{};
  clock_gettime(CLOCK_REALTIME, &now);
  *to = {now.tv_sec, now.tv_nsec / 1000};
  return 0;
}

extern "C" int fsync(int file) {
  while (wanted->disk_hangs != 0) usleep(1000);
  return static_cast<int>(syscall(SYS_fsync, file));
}

extern "C" int fdatasync(int file) { return fsync(file); }
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
