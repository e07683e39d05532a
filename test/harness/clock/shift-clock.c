// Preloaded into workerd: adds the seconds in the file $SHIFTED_CLOCKS/<folder of the controller> to the system clock. The
// monotonic clock is unchanged, as after a real step. workerd does not start under libfaketime.

#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>

static const volatile int64_t *shift_seconds;

__attribute__((constructor)) static void map_shift(int argc, char **argv) {
  for (int i = 1; i < argc; i++) {
    if (strstr(argv[i], ".capnp") == NULL) continue;
    char *folder = dirname(strdup(argv[i]));
    // The workerd of `quorate controller` has this folder in its metadata directory.
    if (strcmp(basename(folder), "quorate") == 0) folder = dirname(folder);
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/%s", getenv("SHIFTED_CLOCKS"), basename(folder));
    void *mapped = mmap(NULL, sizeof *shift_seconds, PROT_READ, MAP_SHARED, open(path, O_RDONLY), 0);
    if (mapped == MAP_FAILED) abort();
    shift_seconds = mapped;
  }
}

int clock_gettime(clockid_t clock, struct timespec *time) {
  static int (*next)(clockid_t, struct timespec *);
  if (next == NULL) next = dlsym(RTLD_NEXT, "clock_gettime");
  int result = next(clock, time);
  int is_system_clock = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
  if (result == 0 && is_system_clock && shift_seconds != NULL) time->tv_sec += *shift_seconds;
  return result;
}

int gettimeofday(struct timeval *restrict time, void *restrict zone) {
  struct timespec precise;
  int result = clock_gettime(CLOCK_REALTIME, &precise);
  time->tv_sec = precise.tv_sec;
  time->tv_usec = precise.tv_nsec / 1000;
  return result;
}
