/* The entries are filtered here rather than by the member, so that allow lists never leave this machine. */
#include "lists_cli/lookup/topic_list.h"

#include "cli/options.h"
#include "lists_cli/lookup/list_output.h"
#include "publish/cutouts.h"
#include "wire/line.h"

#define TOPIC_LIST_ENTRIES "/list?format=entries"

typedef void topic_list_visit(void *context, const struct list_entry *entry, uint32_t rank);

static enum status topic_list_take_rank(struct slice *line, uint32_t *ret_rank) {
    const uint8_t *tab = line->bytes > 0 ? memchr(line->data, '\t', line->bytes) : NULL;
    uint64_t rank;
    if (tab == NULL) return STATUS_BAD_FORMAT;
    size_t bytes = (size_t)(tab - line->data);
    TRY(line_decimal(slice_of(line->data, bytes), &rank));
    if (rank > UINT32_MAX) return STATUS_BAD_VALUE;
    *line = slice_of(tab + 1, line->bytes - bytes - 1);
    *ret_rank = (uint32_t)rank;
    return STATUS_OK;
}

static enum status topic_list_read(struct slice text, const struct blocklist_choice *choice, topic_list_visit *visit,
                                   void *context, enum marking *ret_marking) {
    struct slice line;
    enum marking marking = MARKING_GREEN;
    TRY(line_take(&text, &line));
    while (marking < MARKINGS && !slice_equal(line, slice_of_text(blocklist_marking(marking)))) marking++;
    if (marking == MARKINGS) return STATUS_BAD_FORMAT;
    while (text.bytes > 0) {
        struct list_entry entry;
        uint32_t rank = 0;
        TRY(line_take(&text, &line));
        if (choice->best > 0) TRY(topic_list_take_rank(&line, &rank));
        TRY(list_entry_read(line, &entry));
        /* Without its headers, a list with covers would be misread. */
        if (entry.has_witnesses && choice->witnesses == 0) return STATUS_MISSING;
        visit(context, &entry, rank);
    }
    *ret_marking = marking;
    return STATUS_OK;
}

/* `choice` is told of the topic before the first visit. */
static int topic_list_each(const struct invocation *invocation, const char *topic, const char *resource,
                           struct blocklist_choice *choice, topic_list_visit *visit, void *context,
                           enum marking *ret_marking) {
    struct reply reply;
    int code = client_get_topic(invocation, topic, resource, &reply);
    if (code != COMMAND_DONE) return code;
    choice->has_covers = reply.has_covers;
    choice->witnesses = reply.witnesses;
    _Static_assert(sizeof choice->group == sizeof reply.group, "both have the same name of a group");
    memcpy(choice->group, reply.group, sizeof reply.group);
    enum status status = topic_list_read(slice_of(reply.text, reply.bytes), choice, visit, context, ret_marking);
    reply_free(&reply);
    if (status == STATUS_OK) return COMMAND_DONE;
    if (status == STATUS_MISSING)
        return command_refuse(
            invocation, status_name(status),
            "the answer lacks the header Credimus-Witnesses, so nothing was written. A proxy must pass on all Credimus- headers");
    return command_refuse(invocation, status_name(status),
                          "the member's answer is not a list, so nothing was written");
}

static void topic_list_add(void *list, const struct list_entry *entry, uint32_t rank) {
    blocklist_add_ranked(list, entry, rank);
}

int topic_list_export(const struct invocation *invocation, const char *topic, uint32_t best, bool is_by_foresight) {
    const char *ranked = is_by_foresight ? "/list?format=ranked&rank=foresight" : "/list?format=ranked";
    struct list_output output;
    enum marking marking = MARKING_GREEN;
    int code = list_output_open(invocation, allow_fetch, &output);
    output.list.choice.best = best;
    if (code == COMMAND_DONE)
        code = topic_list_each(invocation, topic, best > 0 ? ranked : TOPIC_LIST_ENTRIES, &output.list.choice,
                               topic_list_add, &output.list, &marking);
    if (code == COMMAND_DONE) code = list_output_write(&output, slice_of_text(topic), marking);
    list_output_close(&output);
    return code;
}

static void topic_list_add_hole(void *holes, const struct list_entry *entry, uint32_t rank) {
    (void)rank;
    cutouts_add(holes, entry);
}

int topic_list_holes(const struct invocation *invocation, const char *topic, struct prefixes *holes) {
    enum marking marking;
    struct blocklist_choice choice = {0};
    int code = topic_list_each(invocation, topic, TOPIC_LIST_ENTRIES, &choice, topic_list_add_hole, holes, &marking);
    if (!choice.has_covers) holes->count = 0;
    cutouts_sort(holes);
    return code;
}
