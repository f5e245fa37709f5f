#include "http/passes.h"

#include <inttypes.h>

#include "http/metrics.h"
#include "http/server/state.h"

void passes_count(struct http *http, enum periodic_job job) {
    if (http != NULL) http->passes[job]++;
}

/* Prometheus keeps the label `job` for itself. */
void passes_put_metrics(struct text *text, const struct http *http) {
    static const char *const names[PERIODIC_JOBS] = {
        [PERIODIC_ACCESS] = "access", [PERIODIC_ALLOW] = "allow", [PERIODIC_FILES] = "files",
        [PERIODIC_GOSSIP] = "gossip", [PERIODIC_SCRUB] = "scrub",
    };
    metrics_put_head(text, "passes_total", "counter", "Finished passes of each periodic task.");
    for (size_t job = 0; job < PERIODIC_JOBS; job++)
        text_format(text, "credimus_passes_total{task=\"%s\"} %" PRIu64 "\n", names[job], http->passes[job]);
}
