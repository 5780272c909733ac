/*
 * usage: delay MILLIS
 *
 * Holds each packet of netfilter's queue 0 for MILLIS to twice that, so packets also overtake each other. tc's netem
 * does the same, but many kernels of virtual machines lack it.
 */
#include <arpa/inet.h>
#include <libnetfilter_queue/libnetfilter_queue.h>
#include <linux/netfilter.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

/* The kernel drops what does not fit its queue, which is as long. */
#define HELD_MAX 4096

static struct {
    int64_t due_millis;
    uint32_t id;
} held[HELD_MAX];

static int held_count;
static int delay_millis;

static int64_t now_millis(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static int hold(struct nfq_q_handle *queue, struct nfgenmsg *message, struct nfq_data *packet, void *unused) {
    (void)message;
    (void)unused;
    uint32_t id = ntohl(nfq_get_msg_packet_hdr(packet)->packet_id);
    if (held_count == HELD_MAX) {
        return nfq_set_verdict(queue, id, NF_DROP, 0, NULL);
    }
    held[held_count].due_millis = now_millis() + delay_millis + rand() % delay_millis;
    held[held_count++].id = id;
    return 0;
}

static void release_due(struct nfq_q_handle *queue) {
    int64_t now = now_millis();
    int kept = 0;
    for (int i = 0; i < held_count; i++) {
        if (held[i].due_millis <= now) {
            nfq_set_verdict(queue, held[i].id, NF_ACCEPT, 0, NULL);
        } else {
            held[kept++] = held[i];
        }
    }
    held_count = kept;
}

int main(int count, char **arguments) {
    delay_millis = count == 2 ? atoi(arguments[1]) : 0;
    if (delay_millis <= 0) {
        fputs("usage: delay MILLIS\n", stderr);
        return 2;
    }
    struct nfq_handle *netfilter = nfq_open();
    struct nfq_q_handle *queue = netfilter == NULL ? NULL : nfq_create_queue(netfilter, 0, hold, NULL);
    if (queue == NULL || nfq_set_mode(queue, NFQNL_COPY_META, 0) < 0 || nfq_set_queue_maxlen(queue, HELD_MAX) < 0) {
        perror("delay: queue 0 of netfilter");
        return 1;
    }
    fputs("ready\n", stderr);
    struct pollfd packets = {.fd = nfq_fd(netfilter), .events = POLLIN};
    for (;;) {
        static char buffer[65536];
        if (poll(&packets, 1, held_count == 0 ? -1 : 1) > 0) {
            int bytes = (int)recv(packets.fd, buffer, sizeof buffer, 0);
            if (bytes > 0) {
                nfq_handle_packet(netfilter, buffer, bytes);
            }
        }
        release_due(queue);
    }
}
