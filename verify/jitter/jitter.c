/*
 * A library for LD_PRELOAD that delays a process at random, as a busy machine with a slow disk does. It brings out
 * races that a quiet machine hides. JITTER_MILLIS is the longest delay, and most delays are far shorter.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

/* One delay in so many may be as long as JITTER_MILLIS, and the others take at most a tenth of that. */
#define LONG_ONE_IN 8

/* Threads wake each other too often to be delayed each time. */
#define WAKE_ONE_IN 24

static int (*real_fsync)(int);
static int (*real_fdatasync)(int);
static int (*real_epoll_wait)(int, struct epoll_event *, int, int);
static int (*real_signal)(pthread_cond_t *);
static long micros_max;
static pthread_once_t once = PTHREAD_ONCE_INIT;

static void prepare(void) {
    real_fsync = dlsym(RTLD_NEXT, "fsync");
    real_fdatasync = dlsym(RTLD_NEXT, "fdatasync");
    real_epoll_wait = dlsym(RTLD_NEXT, "epoll_wait");
    real_signal = dlsym(RTLD_NEXT, "pthread_cond_signal");
    const char *millis = getenv("JITTER_MILLIS");
    micros_max = millis == NULL ? 0 : 1000 * atol(millis);
}

/* Each thread has its own generator, because a lock would order the threads. */
static long below(long bound) {
    static __thread unsigned seed;
    if (seed == 0) {
        struct timespec now;
        clock_gettime(CLOCK_MONOTONIC, &now);
        seed = (unsigned)now.tv_nsec;
    }
    return rand_r(&seed) % bound;
}

static void delay(long one_in) {
    if (micros_max > 0 && below(one_in) == 0) {
        int error = errno;
        long micros = below(below(LONG_ONE_IN) == 0 ? micros_max : micros_max / 10);
        nanosleep(&(struct timespec){.tv_sec = micros / 1000000, .tv_nsec = micros % 1000000 * 1000}, NULL);
        errno = error;
    }
}

int fsync(int file) {
    pthread_once(&once, prepare);
    delay(1);
    return real_fsync(file);
}

int fdatasync(int file) {
    pthread_once(&once, prepare);
    delay(1);
    return real_fdatasync(file);
}

int epoll_wait(int poll, struct epoll_event *events, int count_max, int timeout_millis) {
    pthread_once(&once, prepare);
    int count = real_epoll_wait(poll, events, count_max, timeout_millis);
    if (count > 0) {
        delay(WAKE_ONE_IN);
    }
    return count;
}

/* The JVM unparks a thread with this call, so the woken thread overtakes the one that woke it. */
int pthread_cond_signal(pthread_cond_t *condition) {
    pthread_once(&once, prepare);
    int result = real_signal(condition);
    delay(WAKE_ONE_IN);
    return result;
}
