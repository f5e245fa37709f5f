/* The lines of the Prometheus text format, for every room that writes metrics. */
#ifndef API_PROMETHEUS_H
#define API_PROMETHEUS_H

#include "text/text.h"
#include "wire/roster.h"

/* The lines before a family, and the escaped value of a label. */
void metrics_put_head(struct text *text, const char *name, const char *type, const char *help);
void metrics_put_label(struct text *text, const char *name);
/* One line of a metric that is labelled by member. */
void metrics_put_of_member(struct text *text, const char *name, const struct roster *roster, uint32_t member,
                           double value);

#endif
