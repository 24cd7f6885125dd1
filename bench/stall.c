// Simulates a stalling disk, through LD_PRELOAD. During the first 500 ms of every five seconds,
// writes to files below a directory named "stalling" block until those 500 ms are over.
#define _GNU_SOURCE
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

#define PERIOD_SECONDS 5
#define STALL_NANOS 500000000

static void stall(int fd) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  if (time.tv_sec % PERIOD_SECONDS != 0 || time.tv_nsec >= STALL_NANOS) return;
  char link[32], path[4096] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  if (readlink(link, path, sizeof path - 1) < 0 || !strstr(path, "/stalling/")) return;
  time.tv_nsec = STALL_NANOS;
  clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &time, NULL);
}

ssize_t write(int fd, const void *bytes, size_t count) {
  stall(fd);
  return syscall(SYS_write, fd, bytes, count);
}

ssize_t writev(int fd, const struct iovec *parts, int count) {
  stall(fd);
  return syscall(SYS_writev, fd, parts, count);
}

ssize_t pwrite64(int fd, const void *bytes, size_t count, off64_t offset) {
  stall(fd);
  return syscall(SYS_pwrite64, fd, bytes, count, offset);
}
