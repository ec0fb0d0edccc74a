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
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

enum { SLOTS = 64, SECTORS = 256, SECTOR_BYTES = 4096 };
/* A positive fault is the delay of each sync in milliseconds or, with this bit, of each read. */
enum { SLOW_READS = 1 << 30 };
enum { IO_ERROR = -1, READ_ONLY = -2, HANG = -3, UNREADABLE = -4, NO_SYNC = -5 };
enum operation { READ, WRITE, SYNC };
enum { SKIPPED = 2 };

static struct slot {
  volatile int fault;
  char directory[1020];
} *slots;

/* The bad sectors follow the slots, and end at inode 0. A healed one has the offset -1. */
static volatile struct sector {
  long long device, inode, offset;
} *sectors;

__attribute__((constructor)) static void map_slots(void) {
  int fd = open(getenv("DISK_FAULTS"), O_RDWR);
  void *mapped = mmap(NULL, SLOTS * sizeof *slots + SECTORS * sizeof *sectors, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  slots = mapped == MAP_FAILED ? NULL : mapped;
  sectors = slots ? (void *)(slots + SLOTS) : NULL;
  close(fd);
}

/* Opening a file is not delayed. */
static int delays(int fault, int fd, enum operation operation) {
  return fault > 0 && fd >= 0 && operation == (fault & SLOW_READS ? READ : SYNC);
}

static int inject(struct slot *slot, int fd, enum operation operation) {
  while (slot->fault == HANG && operation != READ) usleep(20000);
  int fault = slot->fault;
  if (delays(fault, fd, operation)) usleep(1000 * (fault & ~SLOW_READS));
  if (fault == NO_SYNC && operation == SYNC) return SKIPPED;
  if (fault != IO_ERROR && (fault != READ_ONLY || operation == READ)) return 0;
  errno = fault == IO_ERROR ? EIO : EROFS;
  return 1;
}

/* Whether an operation fails on a path or, if that is null, on a descriptor. A sync may be SKIPPED instead. */
static int fails(const char *path, int fd, enum operation operation) {
  char link[32], target[PATH_MAX];
  for (int i = 0; slots && i < SLOTS && slots[i].directory[0]; i++) {
    if (!slots[i].fault || (slots[i].fault > 0 && !delays(slots[i].fault, fd, operation))) continue;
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
      return inject(&slots[i], fd, operation);
    }
  }
  return 0;
}

/* Whether an operation fails on a bad sector. A negative offset stands for the descriptor's position. */
static int hits_sector(int fd, enum operation operation, off64_t at, size_t size) {
  struct stat64 file;
  if (!sectors || !sectors->inode || !size || fstat64(fd, &file)) return 0;
  for (volatile struct sector *bad = sectors; bad < sectors + SECTORS && bad->inode; bad++) {
    if (bad->inode != file.st_ino || bad->device != file.st_dev || bad->offset < 0) continue;
    if (at < 0) at = fcntl(fd, F_GETFL) & O_APPEND ? file.st_size : lseek64(fd, 0, SEEK_CUR);
    off64_t start = bad->offset, end = start + SECTOR_BYTES;
    if (file.st_size <= start || (operation == WRITE && at <= start && at + size >= end)) {
      bad->offset = -1;
    } else if (at < end && at + size > start && (operation == WRITE || at < file.st_size)) {
      errno = EIO;
      return 1;
    }
  }
  return 0;
}

static size_t size_of(const struct iovec *parts, int count) {
  size_t size = 0;
  while (count > 0) size += parts[--count].iov_len;
  return size;
}

#define FORWARD(name, failure, ...)            \
  static __typeof__(name) *next;               \
  if (!next) next = dlsym(RTLD_NEXT, #name);   \
  int outcome = (failure);                     \
  return outcome == SKIPPED ? 0 : outcome ? -1 : next(__VA_ARGS__)
#define ON_FILE(name, operation, ...) FORWARD(name, fails(NULL, fd, operation), __VA_ARGS__)
#define ON_RANGE(name, operation, at, size, ...) \
  FORWARD(name, fails(NULL, fd, operation) || hits_sector(fd, operation, at, size), __VA_ARGS__)
#define ON_PATH(name, operation, ...) FORWARD(name, fails(path, -1, operation), __VA_ARGS__)

ssize_t read(int fd, void *to, size_t size) { ON_RANGE(read, READ, -1, size, fd, to, size); }
ssize_t pread64(int fd, void *to, size_t size, off64_t at) { ON_RANGE(pread64, READ, at, size, fd, to, size, at); }
ssize_t write(int fd, const void *from, size_t size) { ON_RANGE(write, WRITE, -1, size, fd, from, size); }
ssize_t writev(int fd, const struct iovec *from, int count) { ON_RANGE(writev, WRITE, -1, size_of(from, count), fd, from, count); }
ssize_t pwrite64(int fd, const void *from, size_t size, off64_t at) { ON_RANGE(pwrite64, WRITE, at, size, fd, from, size, at); }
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
