/* A library for LD_PRELOAD that hides from a process how long it was frozen. See StoppedClock.java. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

enum { SECOND_NANOS = 1000000000 };

/* The content of the file $STOPPED_CLOCK. It changes only while this process is frozen. */
static const volatile int64_t *hidden_nanos;

static int (*real_gettime)(clockid_t, struct timespec *);
static int (*real_timedwait)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *);
static int (*real_clockwait)(pthread_cond_t *, pthread_mutex_t *, clockid_t, const struct timespec *);
static int (*real_sem_timedwait)(sem_t *, const struct timespec *);

__attribute__((constructor)) static void load(void) {
    const char *path = getenv("STOPPED_CLOCK");
    int file = path ? open(path, O_RDONLY) : -1;
    hidden_nanos = mmap(NULL, sizeof *hidden_nanos, PROT_READ, MAP_SHARED, file, 0);
    if (hidden_nanos == MAP_FAILED) {
        fputs("STOPPED_CLOCK must name a readable file.\n", stderr);
        _exit(1);
    }
    close(file);
    real_gettime = dlsym(RTLD_NEXT, "clock_gettime");
    real_clockwait = dlsym(RTLD_NEXT, "pthread_cond_clockwait");
    real_sem_timedwait = dlsym(RTLD_NEXT, "sem_timedwait");
    /* On x86, dlsym may return an obsolete version of this function. */
    real_timedwait = dlvsym(RTLD_NEXT, "pthread_cond_timedwait", "GLIBC_2.3.2");
    if (!real_timedwait) {
        real_timedwait = dlsym(RTLD_NEXT, "pthread_cond_timedwait");
    }
}

static struct timespec plus(const struct timespec *time, int64_t nanos) {
    int64_t sum = time->tv_nsec + nanos;
    int64_t seconds = sum / SECOND_NANOS - (sum % SECOND_NANOS < 0);
    return (struct timespec){time->tv_sec + seconds, sum - seconds * SECOND_NANOS};
}

int clock_gettime(clockid_t clock, struct timespec *now) {
    int64_t hidden;
    int result;
    do { /* Suppose the process is frozen between these two lines: then the clock would jump. */
        hidden = *hidden_nanos;
        result = real_gettime(clock, now);
    } while (hidden != *hidden_nanos);
    if (result == 0 && (clock == CLOCK_MONOTONIC || clock == CLOCK_REALTIME)) {
        *now = plus(now, -hidden);
    }
    return result;
}

int gettimeofday(struct timeval *now, __attribute__((unused)) void *zone) {
    struct timespec exact;
    int result = clock_gettime(CLOCK_REALTIME, &exact);
    TIMESPEC_TO_TIMEVAL(now, &exact);
    return result;
}

/* The kernel needs deadlines in real time. */

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
    struct timespec real = plus(deadline, *hidden_nanos);
    return real_timedwait(condition, mutex, &real);
}

int pthread_cond_clockwait(pthread_cond_t *condition, pthread_mutex_t *mutex, clockid_t clock, const struct timespec *deadline) {
    struct timespec real = plus(deadline, *hidden_nanos);
    return real_clockwait(condition, mutex, clock, &real);
}

int sem_timedwait(sem_t *semaphore, const struct timespec *deadline) {
    struct timespec real = plus(deadline, *hidden_nanos);
    return real_sem_timedwait(semaphore, &real);
}
