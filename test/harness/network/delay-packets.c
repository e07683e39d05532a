// Returns each packet of a TUN interface to that interface after a delay, for kernels without netem.
// Usage: delay-packets <interface>. Each line of the standard input sets the delay in microseconds, and is confirmed by an empty
// line of output. The program ends with its input.

#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

#define MTU 1500
// A full queue drops packets, like a router.
#define MAX_PACKETS 16384
#define NS_PER_SECOND 1000000000

static struct packet {
  int64_t due_ns;
  ssize_t length;
  char bytes[MTU];
} queue[MAX_PACKETS];
static uint64_t first, end;

static int64_t now_ns(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return (int64_t)now.tv_sec * NS_PER_SECOND + now.tv_nsec;
}

static int open_interface(const char *name) {
  struct ifreq request = {.ifr_flags = IFF_TUN | IFF_NO_PI};
  strncpy(request.ifr_name, name, IFNAMSIZ - 1);
  int tun = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
  if (tun < 0 || ioctl(tun, TUNSETIFF, &request) < 0) err(1, "/dev/net/tun");
  return tun;
}

static void receive(int tun, int64_t delay_ns) {
  for (;;) {
    // One slot is always free.
    struct packet *packet = &queue[end % MAX_PACKETS];
    packet->length = read(tun, packet->bytes, MTU);
    if (packet->length <= 0) return;
    packet->due_ns = now_ns() + delay_ns;
    if (end - first < MAX_PACKETS - 1) end++;
  }
}

// Returns the time until the next packet is due, or -1 without one.
static int64_t send_due(int tun) {
  for (; first < end; first++) {
    struct packet *packet = &queue[first % MAX_PACKETS];
    int64_t left_ns = packet->due_ns - now_ns();
    if (left_ns > 0) return left_ns;
    if (write(tun, packet->bytes, packet->length) < 0) warn("write");
  }
  // Without this, the packets would touch all pages of the queue.
  first = end = 0;
  return -1;
}

int main(int count, char **arguments) {
  if (count != 2) errx(2, "usage: delay-packets <interface>");
  int tun = open_interface(arguments[1]);
  // A network does not wait for a free core. Only root gets the priority.
  sched_setscheduler(0, SCHED_FIFO, &(struct sched_param){.sched_priority = 1});
  prctl(PR_SET_TIMERSLACK, 1);
  struct pollfd files[] = {{.fd = tun, .events = POLLIN}, {.fd = STDIN_FILENO, .events = POLLIN}};
  for (int64_t delay_ns = 0;;) {
    int64_t left_ns = send_due(tun);
    struct timespec timeout = {left_ns / NS_PER_SECOND, left_ns % NS_PER_SECOND};
    if (ppoll(files, 2, left_ns < 0 ? NULL : &timeout, NULL) <= 0) continue;
    if (files[0].revents != 0) receive(tun, delay_ns);
    if (files[1].revents == 0) continue;
    char line[32] = {0};
    if (read(STDIN_FILENO, line, sizeof line - 1) <= 0) return 0;
    delay_ns = atoll(line) * 1000;
    if (write(STDOUT_FILENO, "\n", 1) < 0) return 0;
  }
}
