#include "follow/lifted.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/num.h"
#include "text/scan.h"
#include "wire/line.h"

void lifted_add(struct lifted *lifted, struct prefix network, uint64_t time_s) {
    lifted->lines[lifted->count++ % LIFTED_MAX] = (struct lifted_line){network, time_s};
    lifted->is_unsaved = true;
}

void lifted_read(struct lifted *lifted, struct slice file) {
    for (struct slice line; line_take(&file, &line) == STATUS_OK;) {
        char text[PREFIX_TEXT_BYTES] = "";
        struct prefix network;
        uint64_t time_s;
        const struct slice subject = scan_until(&line, "\t");
        if (subject.bytes < sizeof text) memcpy(text, subject.data, subject.bytes);
        if (override_read_network(text, &network) && line_decimal(line, &time_s) == STATUS_OK)
            lifted_add(lifted, network, time_s);
    }
}

void lifted_put(const struct lifted *lifted, uint64_t now_s, struct text *text) {
    char subject[PREFIX_TEXT_BYTES];
    for (uint64_t i = lifted->count - num_min_u64(lifted->count, LIFTED_MAX); i < lifted->count; i++) {
        const struct lifted_line *line = &lifted->lines[i % LIFTED_MAX];
        if (now_s - num_min_u64(now_s, line->time_s) > LIFTED_KEPT_S) continue;
        prefix_text(&line->network, subject);
        text_format(text, "%s\t%" PRIu64 "\n", subject, line->time_s);
    }
}
