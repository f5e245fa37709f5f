#include "text/cores.h"

#include <pthread.h>
#include <sched.h>
#include <stdatomic.h>

#include "base/check.h"
#include "base/num.h"

/* More would only wait for the steps between two calls. */
enum { CORES_MAX = 8, CORES_STACK_BYTES = 1 << 20 };

struct cores_job {
    void (*task)(void *context, size_t index);
    void *context;
    size_t count;
    atomic_size_t next;
};

static void *cores_work(void *context) {
    struct cores_job *job = context;
    for (size_t index; (index = atomic_fetch_add(&job->next, 1)) < job->count;) job->task(job->context, index);
    return NULL;
}

static size_t cores_count(void) {
    cpu_set_t allowed;
    return sched_getaffinity(0, sizeof allowed, &allowed) == 0 ? num_min_size((size_t)CPU_COUNT(&allowed), CORES_MAX)
                                                               : 1;
}

void cores_run(size_t count, void (*task)(void *context, size_t index), void *context) {
    struct cores_job job = {.task = task, .context = context, .count = count};
    const size_t wanted = count > 1 ? num_min_size(count, cores_count()) - 1 : 0;
    pthread_t threads[CORES_MAX];
    pthread_attr_t attributes;
    size_t started = 0;
    MUST(pthread_attr_init(&attributes));
    MUST(pthread_attr_setstacksize(&attributes, CORES_STACK_BYTES));
    while (started < wanted && pthread_create(&threads[started], &attributes, cores_work, &job) == 0) started++;
    MUST(pthread_attr_destroy(&attributes));
    (void)cores_work(&job);
    while (started > 0) MUST(pthread_join(threads[--started], NULL));
}
