/*
 * A Linux preload library that injects disk faults. Before each call, it reads a command from the file in
 * CTX_DISK_FAULTS:
 *
 *   sync-eio PART     the next fdatasync of a file whose path contains PART fails once with EIO, and the command file is removed
 *   write-eio PART    the same for the next write
 *   full PART         while the command file exists, the first write is cut in half, and all later ones fail with ENOSPC
 *   quota PART        the same with EDQUOT
 *   hang-sync PART    fdatasync doesn't return while the command file exists
 *   slow-sync PART    each fdatasync takes a second while the command file exists
 *   slow-write PART   each write takes six seconds while the command file exists, so even a leader falls behind
 *
 * These commands kill the process once, as `kill -9` does, and remove the command file:
 *
 *   kill-write PART   halfway through the next write
 *   kill-blank PART   the same for the next write of spaces, which erases an entry's text
 *   kill-remove PART  before a matching file is removed
 *   kill-removed PART after a matching file is removed
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/types.h>
#include <unistd.h>

static int half_written;

/* Whether there is a command of this kind for the file with this path. */
static int commanded_for(const char *kind, const char *path) {
  const char *command_file = getenv("CTX_DISK_FAULTS");
  FILE *file = command_file ? fopen(command_file, "r") : NULL;
  if (!file) {
    half_written = 0;
    return 0;
  }
  char said_kind[32] = "", part[256] = "";
  int words = fscanf(file, "%31s %255s", said_kind, part);
  fclose(file);
  return words == 2 && strcmp(said_kind, kind) == 0 && strstr(path, part) != NULL;
}

static int commanded(const char *kind, int fd) {
  char link[64], path[512];
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  ssize_t length = readlink(link, path, sizeof path - 1);
  if (length < 0) return 0;
  path[length] = 0;
  return commanded_for(kind, path);
}

static int (*real_unlink)(const char *);

static void done(void) {
  if (!real_unlink) real_unlink = dlsym(RTLD_NEXT, "unlink");
  real_unlink(getenv("CTX_DISK_FAULTS"));
}

static void die(void) {
  done();
  kill(getpid(), SIGKILL);
  for (;;) pause();
}

int unlink(const char *path) {
  if (!real_unlink) real_unlink = dlsym(RTLD_NEXT, "unlink");
  if (commanded_for("kill-remove", path)) die();
  const int result = real_unlink(path);
  if (result == 0 && commanded_for("kill-removed", path)) die();
  return result;
}

int fdatasync(int fd) {
  static int (*real)(int);
  if (!real) real = dlsym(RTLD_NEXT, "fdatasync");
  while (commanded("hang-sync", fd)) usleep(50000);
  if (commanded("slow-sync", fd)) sleep(1);
  if (commanded("sync-eio", fd)) {
    done();
    errno = EIO;
    return -1;
  }
  return real(fd);
}

typedef ssize_t (*pwrite_call)(int, const void *, size_t, off_t);

static ssize_t faulty_pwrite(pwrite_call real, int fd, const void *bytes, size_t count, off_t at) {
  if (commanded("slow-write", fd)) sleep(6);
  if (commanded("write-eio", fd)) {
    done();
    errno = EIO;
    return -1;
  }
  const int is_blank = count > 0 && *(const char *)bytes == ' ';
  if (commanded("kill-write", fd) || (is_blank && commanded("kill-blank", fd))) {
    real(fd, bytes, count / 2, at);
    die();
  }
  const int full = commanded("full", fd);
  if (!full && !commanded("quota", fd)) return real(fd, bytes, count, at);
  if (half_written || count < 2) {
    errno = full ? ENOSPC : EDQUOT;
    return -1;
  }
  half_written = 1;
  return real(fd, bytes, count / 2, at);
}

ssize_t pwrite(int fd, const void *bytes, size_t count, off_t at) {
  static pwrite_call real;
  if (!real) real = (pwrite_call)dlsym(RTLD_NEXT, "pwrite");
  return faulty_pwrite(real, fd, bytes, count, at);
}

ssize_t pwrite64(int fd, const void *bytes, size_t count, off_t at) {
  static pwrite_call real;
  if (!real) real = (pwrite_call)dlsym(RTLD_NEXT, "pwrite64");
  return faulty_pwrite(real, fd, bytes, count, at);
}
