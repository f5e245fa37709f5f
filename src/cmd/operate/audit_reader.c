#include "cmd/operate/audit_reader.h"

#include <stdio.h>

#include "base/check.h"
#include "client/connection.h"
#include "home/keys.h"

/* The files of one kind. */
struct audit_source {
    FILE *files[2]; /* the older first; NULL: missing */
    json_t *line;   /* the next; NULL at the end */
    uint64_t time_us;
};

static enum status audit_source_open(const char *directory, const char *name, FILE **ret_file,
                                     struct config_detail *ret_detail) {
    char path[CONFIG_RESOLVED_BYTES];
    int file;
    (void)snprintf(path, sizeof path, "%s/%s", directory, name);
    enum status status = file_open(path, false, &file, ret_detail);
    if (status != STATUS_OK) return status == STATUS_NOT_FOUND ? STATUS_OK : status;
    *ret_file = fdopen(file, "r");
    CHECK(*ret_file != NULL);
    return STATUS_OK;
}

static void audit_source_advance(struct audit_source *source) {
    char text[AUDIT_LINE_BYTES];
    json_decref(source->line);
    for (size_t i = 0; i < 2; i++) {
        while (source->files[i] != NULL && fgets(text, sizeof text, source->files[i]) != NULL) {
            source->line = json_loads(text, JSON_REJECT_DUPLICATES, NULL);
            if (rfc3339_read(slice_of_text(reply_text(source->line, "time", "")), &source->time_us) == STATUS_OK)
                return;
            json_decref(source->line);
        }
    }
    source->line = NULL;
}

static void audit_merge(struct audit_source sources[AUDIT_KINDS], audit_visit *visit, void *context) {
    for (unsigned kind = 0; kind < AUDIT_KINDS; kind++) audit_source_advance(&sources[kind]);
    for (;;) {
        struct audit_source *oldest = NULL;
        for (struct audit_source *source = sources; source < sources + AUDIT_KINDS; source++)
            if (source->line != NULL && (oldest == NULL || source->time_us < oldest->time_us)) oldest = source;
        if (oldest == NULL || !visit(context, oldest->line, oldest->time_us)) return;
        audit_source_advance(oldest);
    }
}

enum status audit_read(const char *directory, unsigned kinds, audit_visit *visit, void *context,
                       struct config_detail *ret_detail) {
    struct audit_source sources[AUDIT_KINDS] = {0};
    enum status status = STATUS_OK;
    for (unsigned kind = 0; kind < AUDIT_KINDS && status == STATUS_OK; kind++) {
        if ((kinds >> kind & 1) == 0) continue;
        status = audit_source_open(directory, audit_kinds[kind].older_file, &sources[kind].files[0], ret_detail);
        if (status == STATUS_OK)
            status = audit_source_open(directory, audit_kinds[kind].file, &sources[kind].files[1], ret_detail);
    }
    if (status == STATUS_OK) audit_merge(sources, visit, context);
    for (struct audit_source *source = sources; source < sources + AUDIT_KINDS; source++) {
        json_decref(source->line);
        for (size_t i = 0; i < 2; i++)
            if (source->files[i] != NULL) (void)fclose(source->files[i]);
    }
    return status;
}
