/*
 * The floor for small replicated records: one of three processes that make only the necessary
 * system calls. A leader writes each Produce request of FleetLoad to its partition's file and sends
 * it to both followers, which write it and acknowledge it. It responds when both have. One thread
 * batches whatever one epoll_wait returns. There is no validation, no index and no failure handling.
 *
 *   relay DIRECTORY PORT FOLLOWER-PORT FOLLOWER-PORT
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

enum {
  PARTITIONS = 48,
  SOCKETS_MAX = 16384,
  BUFFER_BYTES = 4 << 20, /* holds a request of every socket */
  PARTITION_AT = 38,
  RESPONSE_BYTES = 63,
};

struct buffer {
  char *bytes;
  size_t used;
};

static struct buffer staged[PARTITIONS], forwarded, received[SOCKETS_MAX];
static int files[PARTITIONS], followers[2], poller;
/* The sockets of the requests in order, and how many each follower has acknowledged. */
static int waiting[SOCKETS_MAX];
static unsigned requested, acknowledged[2], responded;

static long check(long result, const char *what) {
  if (result < 0) {
    perror(what);
    exit(1);
  }
  return result;
}

static unsigned int_at(const char *bytes) {
  unsigned value;
  memcpy(&value, bytes, sizeof value);
  return ntohl(value);
}

static void add(struct buffer *to, const char *bytes, size_t length) {
  if (!to->bytes) to->bytes = malloc(BUFFER_BYTES);
  memcpy(to->bytes + to->used, bytes, length);
  to->used += length;
}

static void watch(int socket) {
  int on = 1;
  setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  struct epoll_event event = {EPOLLIN, {.fd = socket}};
  check(epoll_ctl(poller, EPOLL_CTL_ADD, socket, &event), "epoll_ctl");
}

static struct sockaddr_in loopback(const char *port) {
  return (struct sockaddr_in){AF_INET, htons(atoi(port)), {htonl(INADDR_LOOPBACK)}, {0}};
}

static void write_staged(void) {
  for (int i = 0; i < PARTITIONS; i++) {
    if (staged[i].used) check(write(files[i], staged[i].bytes, staged[i].used), "write");
    staged[i].used = 0;
  }
}

static void on_acknowledgements(int follower) {
  static const char response[RESPONSE_BYTES] = {0, 0, 0, RESPONSE_BYTES - 4};
  unsigned counts[1024];
  long bytes = read(followers[follower], counts, sizeof counts);
  if (bytes <= 0) exit(1);
  for (size_t i = 0; i < bytes / sizeof *counts; i++) acknowledged[follower] += counts[i];
  while (responded != acknowledged[0] && responded != acknowledged[1]) {
    send(waiting[responded++ % SOCKETS_MAX], response, RESPONSE_BYTES, MSG_NOSIGNAL);
  }
}

/* A leader marks what it forwards in the API key, which is 0 for Produce. */
static void on_requests(int socket) {
  static char bytes[BUFFER_BYTES];
  struct buffer *rest = &received[socket];
  if (rest->used) memcpy(bytes, rest->bytes, rest->used);
  long got = read(socket, bytes + rest->used, sizeof bytes - rest->used);
  if (got <= 0) {
    close(socket);
    return;
  }
  size_t end = rest->used + got, at = 0, length;
  unsigned replicated = 0;
  for (; end - at >= 4 && end - at >= (length = 4 + int_at(bytes + at)); at += length) {
    add(&staged[int_at(bytes + at + PARTITION_AT) % PARTITIONS], bytes + at, length);
    if (bytes[at + 4]) {
      replicated++;
    } else {
      bytes[at + 4] = 1;
      add(&forwarded, bytes + at, length);
      waiting[requested++ % SOCKETS_MAX] = socket;
    }
  }
  rest->used = 0;
  if (at < end) add(rest, bytes + at, end - at);
  if (replicated) {
    write_staged();
    check(write(socket, &replicated, sizeof replicated), "write");
  }
}

int main(int count, char **arguments) {
  if (count != 5) return 2;
  check(chdir(arguments[1]), arguments[1]);
  for (int i = 0; i < PARTITIONS; i++) {
    char name[16];
    snprintf(name, sizeof name, "%d", i);
    files[i] = check(creat(name, 0600), name);
  }
  poller = check(epoll_create1(0), "epoll_create1");
  int on = 1, listener = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = loopback(arguments[2]);
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  check(bind(listener, (struct sockaddr *)&address, sizeof address), "bind");
  check(listen(listener, SOCKETS_MAX), "listen");
  watch(listener);
  for (int i = 0; i < 2; i++) {
    address = loopback(arguments[3 + i]);
    followers[i] = socket(AF_INET, SOCK_STREAM, 0);
    while (connect(followers[i], (struct sockaddr *)&address, sizeof address)) usleep(10000);
    watch(followers[i]);
  }
  for (;;) {
    struct epoll_event events[256];
    int ready = epoll_wait(poller, events, 256, -1);
    for (int i = 0; i < ready; i++) {
      int socket = events[i].data.fd;
      if (socket == listener) {
        watch(check(accept(listener, NULL, NULL), "accept"));
      } else if (socket == followers[0] || socket == followers[1]) {
        on_acknowledgements(socket == followers[1]);
      } else {
        on_requests(socket);
      }
    }
    write_staged();
    for (int i = 0; i < 2 && forwarded.used; i++) {
      check(write(followers[i], forwarded.bytes, forwarded.used), "write");
    }
    forwarded.used = 0;
  }
}
