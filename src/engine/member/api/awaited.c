#include "api/awaited.h"

#include <inttypes.h>
#include <stdio.h>

#include "api/proposal.h"
#include "api/render.h"
#include "api/topic.h"

enum { QUOTED_BYTES = 4 * MEMBER_NAME_BYTES_MAX + 8 };

/* One word for a shell, and no option for the command. */
static void awaited_quote(const char *name, char ret_word[QUOTED_BYTES]) {
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
    struct writer writer = writer_of(ret_word, QUOTED_BYTES - 1);
    bool is_plain = name[strspn(name, plain)] == '\0';
    if (name[0] == '-') writer_put(&writer, "-- ", 3);
    if (!is_plain) writer_put_u8(&writer, '\'');
    for (const char *at = name; *at != '\0'; at++) {
        /* Some shells read a backslash even between single quotes. */
        if (*at == '\'' || *at == '\\')
            writer_put(&writer, (const char[]){'\'', '\\', *at, '\''}, 4);
        else
            writer_put(&writer, at, 1);
    }
    if (!is_plain) writer_put_u8(&writer, '\'');
    ret_word[writer_slice(&writer).bytes] = '\0';
}

#define AWAITED_SAY(field, ...) (void)snprintf(field, sizeof(field), __VA_ARGS__)
#define AWAITED_PROPOSE         "credimus member propose MEMBER_DIR "

static void awaited_describe_member(const struct roster *roster, const struct reconfigure *change,
                                    struct awaited *awaited) {
    char name[MEMBER_NAME_BYTES_MAX + 1], word[QUOTED_BYTES], key[2 * KEY_BYTES + 1];
    struct slice given = change->change == CHANGE_ADD ? change->name : slice_of_text(roster->names[change->member]);
    AWAITED_SAY(name, "%.*s", (int)given.bytes, (const char *)given.data);
    awaited_quote(name, word);
    bytes_to_hex(change->key, KEY_BYTES, key);
    if (change->change == CHANGE_ADD) {
        AWAITED_SAY(awaited->what, "add the member %s", name);
        AWAITED_SAY(awaited->command, AWAITED_PROPOSE "add --place %" PRIu32 " %s %s", change->member, word, key);
    } else if (change->change == CHANGE_KEY) {
        AWAITED_SAY(awaited->what, "replace the key of %s", name);
        AWAITED_SAY(awaited->command, AWAITED_PROPOSE "replace-key %s %s", word, key);
    } else {
        AWAITED_SAY(awaited->what, "remove the member %s", name);
        AWAITED_SAY(awaited->command, AWAITED_PROPOSE "remove %s", word);
    }
}

static void awaited_describe_change(const struct roster *roster, const struct reconfigure *change,
                                    struct awaited *awaited) {
    char value[32];
    const char *name = proposal_change_name(change->change), *verb = "", *unit = "";
    switch (change->change) {
    case CHANGE_ADD:
    case CHANGE_KEY:
    case CHANGE_REMOVE: awaited_describe_member(roster, change, awaited); return;
    case CHANGE_WITHDRAW:
    case CHANGE_READY: return; /* they are never kept */
    case CHANGE_THRESHOLD:
        verb = "set the threshold to";
        AWAITED_SAY(value, "%" PRIu32 "/%" PRIu32, change->threshold.numerator, change->threshold.denominator);
        break;
    case CHANGE_RULES:
        verb = "move to rules";
        AWAITED_SAY(value, "%" PRIu32, change->rules);
        break;
    case CHANGE_RAISE_FOR:
        verb = "keep a raised threshold for";
        name = "raise-for";
        AWAITED_SAY(value, "%" PRIu32 "s", change->raise_for_s);
        if (change->raise_for_s == RAISE_FOR_EVER) AWAITED_SAY(value, "ever");
        break;
    case CHANGE_BUDGET:
        verb = "set the state's budget to";
        unit = " bytes";
        AWAITED_SAY(value, "%" PRIu64, change->budget);
        break;
    }
    AWAITED_SAY(awaited->what, "%s %s%s", verb, value, unit);
    AWAITED_SAY(awaited->command, AWAITED_PROPOSE "%s %s", name, value);
}

struct awaited_walk {
    uint32_t member;
    uint32_t needed;
    awaited_visit *visit;
    void *context;
};

static void awaited_visit_topic(void *context, const struct topic_motion *motion) {
    const struct awaited_walk *walk = context;
    struct awaited awaited = {.is_topic = true, .proposers = motion->voters, .needed = walk->needed};
    char name[TOPIC_NAME_BYTES_MAX + 1], word[QUOTED_BYTES], id[2 * QUESTION_ID_BYTES + 1];
    _Static_assert(TOPIC_NAME_BYTES_MAX <= MEMBER_NAME_BYTES_MAX, "it can be quoted");
    if (member_set_has(&motion->voters, walk->member)) return;
    AWAITED_SAY(name, "%.*s", (int)motion->topic.name.bytes, (const char *)motion->topic.name.data);
    awaited_quote(name, word);
    bytes_to_hex(motion->id.bytes, QUESTION_ID_BYTES, id);
    AWAITED_SAY(awaited.what, "%s the topic %s", motion->topic.is_end ? "end" : "adopt terms for", name);
    AWAITED_SAY(awaited.command, "credimus topic vote MEMBER_DIR %s %s", word, id);
    walk->visit(walk->context, &awaited);
}

void awaited_each(const struct machine *machine, uint32_t member, awaited_visit *visit, void *context) {
    const struct roster *roster = machine_roster(machine), *next = machine_next_roster(machine);
    struct awaited_walk walk = {member, quorum_size(roster_heads(roster), roster->threshold), visit, context};
    if (!roster_has(next != NULL ? next : roster, member)) return;
    for (uint32_t m = 0; m < roster->members; m++) {
        struct reconfigure change;
        if (machine_proposal(machine, m, &change) != STATUS_OK) continue;
        struct awaited awaited = {.proposers = proposal_backers(machine, m, &change), .needed = walk.needed};
        if (member_set_count(&awaited.proposers) == 0 || member_set_has(&awaited.proposers, member)) continue;
        awaited_describe_change(roster, &change, &awaited);
        visit(context, &awaited);
    }
    topic_motions_each(machine, awaited_visit_topic, &walk);
}

struct awaited_list {
    struct text *text;
    const struct roster *roster;
    uint32_t count;
};

static void awaited_put_one(void *context, const struct awaited *awaited) {
    struct awaited_list *list = context;
    text_format(list->text, "%s{\"kind\": \"%s\"", list->count++ > 0 ? ", " : "",
                awaited->is_topic ? "topic" : "group");
    text_put_text(list->text, ", \"what\": ");
    text_put_string(list->text, slice_of_text(awaited->what));
    render_set(list->text, "proposers", list->roster, &awaited->proposers);
    text_format(list->text, ", \"needed\": %" PRIu32 ", \"command\": ", awaited->needed);
    text_put_string(list->text, slice_of_text(awaited->command));
    text_put_text(list->text, "}");
}

void awaited_put(struct text *text, const struct machine *machine, uint32_t member) {
    struct awaited_list list = {text, machine_roster(machine), 0};
    text_put_text(text, ", \"awaiting_vote\": [");
    awaited_each(machine, member, awaited_put_one, &list);
    text_put_text(text, "]");
}
