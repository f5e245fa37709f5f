#include "follow/host_allowed.h"

#include <stdlib.h>

#include "base/check.h"
#include "wire/line.h"

#define HOST_ALLOWED_FIRST_LINE "credimus/host-allowed/1"
#define HOST_ALLOWED_LAST_LINE  "end\n"

struct allowed_part *host_allowed_part(struct host_allowed *allowed, const char *place, bool is_name) {
    struct allowed_part **link = &allowed->first;
    while (*link != NULL && ((*link)->is_name != is_name || strcmp((*link)->place, place) != 0))
        link = &(*link)->next;
    if (*link != NULL) return *link;
    *link = calloc(1, sizeof **link + strlen(place) + 1);
    CHECK(*link != NULL);
    (*link)->is_name = is_name;
    memcpy((*link)->place, place, strlen(place) + 1);
    return *link;
}

void host_allowed_remove(struct allowed_part **link) {
    struct allowed_part *part = *link;
    *link = part->next;
    override_set_free(&part->set);
    free(part->trouble);
    free(part);
}

void host_allowed_free(struct host_allowed *allowed) {
    while (allowed->first != NULL) host_allowed_remove(&allowed->first);
}

void host_allowed_put(const struct host_allowed *allowed, struct text *text) {
    text_put_text(text, HOST_ALLOWED_FIRST_LINE "\n");
    for (const struct allowed_part *part = allowed->first; part != NULL; part = part->next) {
        text_put_text(text, part->is_name ? "name " : part->is_good ? "file " : "rest ");
        override_put_escaped(text, part->place);
        text_put_text(text, "\n");
        for (size_t i = 0; i < part->set.count; i++) override_put(text, OVERRIDE_ALLOWED, &part->set.at[i], true);
    }
    text_put_text(text, HOST_ALLOWED_LAST_LINE);
}

static enum status host_allowed_take_part(struct host_allowed *allowed, struct slice *rest) {
    bool is_name = line_next_is(*rest, "name"), is_rest = line_next_is(*rest, "rest");
    struct slice escaped, lines;
    unsigned origins;
    TRY(line_take_value(rest, is_name ? "name" : is_rest ? "rest" : "file", &escaped));
    TRY(override_take_lines(rest, &lines, &origins));
    char *place = (origins & ~(1U << OVERRIDE_ALLOWED)) == 0 ? override_unescaped(escaped) : NULL;
    if (place == NULL) return STATUS_BAD_FORMAT;
    struct allowed_part *part = host_allowed_part(allowed, place, is_name);
    free(place);
    part->is_good = !is_rest;
    (void)override_set_replace(&part->set, override_set_changed(&part->set, OVERRIDE_ALLOWED, lines), NULL, NULL);
    return STATUS_OK;
}

enum status host_allowed_read(struct host_allowed *allowed, struct slice file) {
    struct slice line;
    TRY(line_take(&file, &line));
    enum status status = slice_equal(line, slice_of_text(HOST_ALLOWED_FIRST_LINE)) ? STATUS_OK : STATUS_VERSION;
    while (status == STATUS_OK && !slice_equal(file, slice_of_text(HOST_ALLOWED_LAST_LINE)))
        status = host_allowed_take_part(allowed, &file);
    if (status != STATUS_OK) host_allowed_free(allowed);
    return status;
}
