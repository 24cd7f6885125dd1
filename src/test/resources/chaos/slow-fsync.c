// Delays a process's fsyncs, through LD_PRELOAD. The file that SLOW_FSYNC names holds a number of
// milliseconds and a part of the affected paths. Deleting that file ends all delays.
#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#define STEP_MS 50

static void delay(int fd) {
  const char *control = getenv("SLOW_FSYNC");
  FILE *file = control ? fopen(control, "r") : NULL;
  if (!file) return;
  long ms;
  char part[256], link[32], path[4096] = "";
  int fields = fscanf(file, "%ld %255s", &ms, part);
  fclose(file);
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  if (fields != 2 || readlink(link, path, sizeof path - 1) < 0 || !strstr(path, part)) return;
  for (; ms > 0 && access(control, F_OK) == 0; ms -= STEP_MS) usleep(STEP_MS * 1000);
}

int fsync(int fd) {
  delay(fd);
  return syscall(SYS_fsync, fd);
}

int fdatasync(int fd) {
  delay(fd);
  return syscall(SYS_fdatasync, fd);
}
