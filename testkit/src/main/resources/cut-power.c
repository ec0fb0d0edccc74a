/* cut-power DIRECTORY IMAGE: stops the ext4 in IMAGE without writing its journal or dirty pages. For LoopDisks.java. */
#include <err.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/major.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

/* Kernel headers have these only since Linux 6.4. */
#define EXT4_IOC_SHUTDOWN _IOR('X', 125, uint32_t)
#define EXT4_GOING_FLAGS_NOLOGFLUSH 2

static int is_in_image(int fd, const char *image) {
  struct stat opened, expected, backing;
  char path[PATH_MAX];
  if (fstat(fd, &opened) || major(opened.st_dev) != LOOP_MAJOR) return 0;
  snprintf(path, sizeof path, "/sys/dev/block/%d:%u/loop/backing_file", LOOP_MAJOR, minor(opened.st_dev));
  FILE *attribute = fopen(path, "r");
  if (!attribute || !fgets(path, sizeof path, attribute)) return 0;
  path[strcspn(path, "\n")] = 0;
  if (stat(path, &backing) || stat(image, &expected)) return 0;
  return backing.st_dev == expected.st_dev && backing.st_ino == expected.st_ino;
}

int main(int count, char **arguments) {
  if (count != 3) errx(2, "usage: cut-power DIRECTORY IMAGE");
  int fd = open(arguments[1], O_RDONLY | O_DIRECTORY);
  if (fd < 0) err(1, "%s", arguments[1]);
  /* The ioctl would stop the machine's own file system too. Unlike a path, the descriptor cannot change after the check. */
  if (!is_in_image(fd, arguments[2])) errx(1, "%s is not a mount of %s", arguments[1], arguments[2]);
  uint32_t flags = EXT4_GOING_FLAGS_NOLOGFLUSH;
  if (ioctl(fd, EXT4_IOC_SHUTDOWN, &flags)) err(1, "%s", arguments[1]);
  return 0;
}
