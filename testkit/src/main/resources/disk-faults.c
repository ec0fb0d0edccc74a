/* Preloaded into a node, injects the faults that DiskFaults.java puts into the file $DISK_FAULTS. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/uio.h>
#include <unistd.h>

enum { SLOTS = 64 };
/* A positive fault is the delay of each sync in milliseconds. */
enum { IO_ERROR = -1, READ_ONLY = -2, HANG = -3, UNREADABLE = -4, NO_SYNC = -5 };
enum operation { READ, WRITE, SYNC };
enum { SKIPPED = 2 };

static struct slot {
  volatile int fault;
  char directory[1020];
} *slots;

__attribute__((constructor)) static void map_slots(void) {
  int fd = open(getenv("DISK_FAULTS"), O_RDONLY);
  void *mapped = mmap(NULL, SLOTS * sizeof *slots, PROT_READ, MAP_SHARED, fd, 0);
  slots = mapped == MAP_FAILED ? NULL : mapped;
  close(fd);
}

static int inject(struct slot *slot, enum operation operation) {
  while (slot->fault == HANG && operation != READ) usleep(20000);
  int fault = slot->fault;
  if (fault > 0 && operation == SYNC) usleep(1000 * fault);
  if (fault == NO_SYNC && operation == SYNC) return SKIPPED;
  if (fault != IO_ERROR && (fault != READ_ONLY || operation == READ)) return 0;
  errno = fault == IO_ERROR ? EIO : EROFS;
  return 1;
}

/* Whether an operation fails on a path or, if that is null, on a descriptor. A sync may be SKIPPED instead. */
static int fails(const char *path, int fd, enum operation operation) {
  char link[32], target[PATH_MAX];
  for (int i = 0; slots && i < SLOTS && slots[i].directory[0]; i++) {
    if (!slots[i].fault || (slots[i].fault > 0 && operation != SYNC)) continue;
    if (!path) {
      sprintf(link, "/proc/self/fd/%d", fd);
      ssize_t length = readlink(link, target, sizeof target - 1);
      target[length < 0 ? 0 : length] = 0;
      path = target;
    }
    size_t end = strlen(slots[i].directory);
    if (!strncmp(path, slots[i].directory, end) && (!path[end] || path[end] == '/')) {
      if (slots[i].fault == UNREADABLE && operation == READ && fd >= 0 && fcntl(fd, F_GETFL) & O_DIRECT) {
        errno = EIO;
        return 1;
      }
      return inject(&slots[i], operation);
    }
  }
  return 0;
}

#define FORWARD(name, failure, ...)            \
  static __typeof__(name) *next;               \
  if (!next) next = dlsym(RTLD_NEXT, #name);   \
  int outcome = (failure);                     \
  return outcome == SKIPPED ? 0 : outcome ? -1 : next(__VA_ARGS__)
#define ON_FILE(name, operation, ...) FORWARD(name, fails(NULL, fd, operation), __VA_ARGS__)
#define ON_PATH(name, operation, ...) FORWARD(name, fails(path, -1, operation), __VA_ARGS__)

ssize_t read(int fd, void *to, size_t size) { ON_FILE(read, READ, fd, to, size); }
ssize_t pread64(int fd, void *to, size_t size, off64_t at) { ON_FILE(pread64, READ, fd, to, size, at); }
ssize_t write(int fd, const void *from, size_t size) { ON_FILE(write, WRITE, fd, from, size); }
ssize_t writev(int fd, const struct iovec *from, int count) { ON_FILE(writev, WRITE, fd, from, count); }
ssize_t pwrite64(int fd, const void *from, size_t size, off64_t at) { ON_FILE(pwrite64, WRITE, fd, from, size, at); }
int ftruncate64(int fd, off64_t size) { ON_FILE(ftruncate64, WRITE, fd, size); }
int fsync(int fd) { ON_FILE(fsync, SYNC, fd); }
int fdatasync(int fd) { ON_FILE(fdatasync, SYNC, fd); }
int mkdir(const char *path, mode_t mode) { ON_PATH(mkdir, WRITE, path, mode); }
int rename(const char *path, const char *to) { ON_PATH(rename, WRITE, path, to); }
int unlink(const char *path) { ON_PATH(unlink, WRITE, path); }

int open64(const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  mode_t mode = flags & O_CREAT ? va_arg(rest, mode_t) : 0;
  va_end(rest);
  ON_PATH(open64, (flags & O_ACCMODE) == O_RDONLY ? READ : WRITE, path, flags, mode);
}
