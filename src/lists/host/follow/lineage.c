#include "follow/lineage.h"

#include <stdlib.h>

#include "base/check.h"
#include "base/num.h"
#include "base/planted_bug.h"
#include "wire/handover_file.h"
#include "wire/line.h"

#define LINEAGE_FIRST_LINE "credimus/group/1"
#define LINEAGE_REMEDY     "; if the owner wants it, run `credimus setup host` here with a new line"

enum { LINEAGE_BYTES_MAX = 2 * GENESIS_LINE_BYTES_MAX + (LINEAGE_LEFT_MAX + 4) * 64 };

bool lineage_has_left(const struct lineage *lineage, const struct hash *chain) {
    for (uint32_t i = 0; i < lineage->left_count; i++)
        if (hash_equal(&lineage->left[i], chain)) return true;
    return false;
}

static void lineage_leave(struct lineage *lineage, const struct hash *chain) {
    if (lineage_has_left(lineage, chain)) return;
    if (lineage->left_count == LINEAGE_LEFT_MAX)
        memmove(lineage->left, lineage->left + 1, --lineage->left_count * sizeof *lineage->left);
    lineage->left[lineage->left_count++] = *chain;
    lineage->is_unsaved = true;
}

void lineage_init(struct lineage *lineage, struct verified_copy *copy) {
    const struct genesis *genesis = copy_genesis(copy);
    *lineage = (struct lineage){.copy = copy, .place = MEMBERS_MAX};
    genesis_chain(genesis, &lineage->given);
    lineage->chain = lineage->given;
    if (genesis_succeeds(genesis)) lineage->left[lineage->left_count++] = genesis->after.chain;
}

/* The file. */

void lineage_put(const struct lineage *lineage, struct text *text) {
    const struct verified_copy *heir = copy_heir(lineage->copy);
    struct writer writer = writer_of(malloc(LINEAGE_BYTES_MAX), LINEAGE_BYTES_MAX);
    CHECK(writer.data != NULL);
    writer_put_text(&writer, LINEAGE_FIRST_LINE "\n");
    line_put_base64(&writer, "given", slice_of(lineage->given.bytes, HASH_BYTES));
    line_put_decimal(&writer, "place", lineage->place);
    line_put_decimal(&writer, "since", lineage->since_us);
    for (uint32_t i = 0; i < lineage->left_count; i++)
        line_put_base64(&writer, "left", slice_of(lineage->left[i].bytes, HASH_BYTES));
    if (heir != NULL) successor_put_genesis(&writer, "before", copy_genesis(lineage->copy));
    successor_put_genesis(&writer, "genesis", copy_genesis(heir != NULL ? heir : lineage->copy));
    MUST(writer_status(&writer));
    text_put(text, writer.data, writer.bytes);
    free(writer.data);
}

static enum status lineage_take_head(struct slice *rest, struct lineage *read) {
    struct slice line;
    uint64_t place;
    TRY(line_take(rest, &line));
    if (!slice_equal(line, slice_of_text(LINEAGE_FIRST_LINE))) return STATUS_VERSION;
    TRY(line_take_hash(rest, "given", &read->given));
    TRY(line_take_decimal(rest, "place", &place));
    TRY(line_take_decimal(rest, "since", &read->since_us));
    if (place > MEMBERS_MAX) return STATUS_BAD_VALUE;
    read->place = (uint32_t)place;
    while (line_next_is(*rest, "left") && read->left_count < LINEAGE_LEFT_MAX)
        TRY(line_take_hash(rest, "left", &read->left[read->left_count++]));
    return STATUS_OK;
}

enum status lineage_read(struct lineage *lineage, struct slice file) {
    struct lineage read = {.copy = lineage->copy};
    struct genesis held, newest;
    struct hash held_chain;
    TRY(lineage_take_head(&file, &read));
    bool awaits = line_next_is(file, "before");
    if (awaits) TRY(successor_take_genesis(&file, "before", &held));
    TRY(successor_take_genesis(&file, "genesis", &newest));
    if (file.bytes > 0) return STATUS_BAD_FORMAT;
    genesis_chain(&newest, &read.chain);
    if (!hash_equal(&lineage->given, &read.given) && !hash_equal(&lineage->given, &read.chain))
        return STATUS_WRONG_CHAIN;
    if (!awaits) held = newest;
    genesis_chain(&held, &held_chain);
    /* A pinned roster stays with the genesis that it was given with. */
    if (!hash_equal(&held_chain, &lineage->given)) {
        copy_await(lineage->copy, &held);
        copy_move(lineage->copy);
    }
    if (awaits) copy_await(lineage->copy, &newest);
    read.is_unsaved = !hash_equal(&read.given, &lineage->given);
    read.given = lineage->given;
    *lineage = read;
    return STATUS_OK;
}

/* The member's answer. */

struct lineage_walk {
    struct successor successor; /* the last one that was read */
    struct roster roster;       /* the newest that is known of the chain before the next one */
    uint8_t scratch[HANDOVER_BYTES_MAX];
};

/* The statements that follow the last chain which the host knows. */
static struct slice lineage_news(const struct lineage *lineage, struct slice rest, struct successor *successor) {
    struct slice news = slice_of(NULL, 0);
    while (rest.bytes > 0) {
        const struct slice from = rest;
        MUST(successor_take(&rest, successor));
        if (hash_equal(&successor->after, &lineage->chain)) return from;
        if (lineage_has_left(lineage, &successor->after)) news = from;
    }
    return news;
}

/* Past the handovers that the roster has behind it, and as far as the others are good. */
static void lineage_follow_handovers(struct lineage_walk *walk) {
    struct slice rest = walk->successor.handovers, line;
    struct roster next = walk->roster;
    for (uint64_t epoch = 0; epoch < walk->roster.epoch && rest.bytes > 0; epoch++) MUST(line_take(&rest, &line));
    while (handover_file_next(&rest, &walk->successor.after, walk->scratch, &next) == STATUS_OK) walk->roster = next;
}

/* Whether the successor lacks a member that the host knows of from a later state than the successor's. */
static bool lineage_forgets_partner(const struct lineage *lineage, const struct successor *successor) {
    const struct verified_copy *newest = copy_heir(lineage->copy) != NULL ? copy_heir(lineage->copy) : lineage->copy;
    const struct roster *roster = copy_roster(newest);
    if (hash_equal(&successor->after, &lineage->chain) &&
        copy_facts(newest)->height <= successor->genesis.after.height)
        return false;
    for (uint32_t m = 0; m < roster->members; m++)
        if (roster_has(roster, m) && !genesis_has(&successor->genesis, m)) return true;
    return false;
}

/* A rival, too, must have the key that the member has now: one that it has replaced may be stolen. */
static const char *lineage_judge(const struct lineage *lineage, struct slice news, uint32_t place,
                                 struct lineage_walk *walk) {
    const struct verified_copy *heir = copy_heir(lineage->copy);
    bool is_rival = true, is_first = true, is_hasty = false;
    if (news.bytes == 0) return "the member is in a group that does not succeed this host's" LINEAGE_REMEDY;
    walk->roster = *copy_roster(heir != NULL ? heir : lineage->copy);
    while (news.bytes > 0) {
        MUST(successor_take(&news, &walk->successor));
        is_rival &= !hash_equal(&walk->successor.after, &lineage->chain);
        lineage_follow_handovers(walk);
        if (!roster_has(&walk->roster, place) ||
            successor_verify(&walk->successor, place, walk->roster.keys[place]) != STATUS_OK)
            return "the member's successor is refused: another key than this member's has signed it" LINEAGE_REMEDY;
        is_hasty |= is_first && successor_presumes(walk->successor.signed_us) &&
                    lineage_forgets_partner(lineage, &walk->successor);
        is_first = false;
        roster_of(&walk->successor.genesis, &walk->roster);
    }
    if (is_rival && (walk->successor.signed_us <= lineage->since_us || PLANTED_BUG(SECOND_RESTORE_REFUSED)))
        return "the member's successor is refused: it is older than the one that this host follows" LINEAGE_REMEDY;
    if (is_hasty)
        return "the member's successor is refused: it has forgotten its partners. Restore it again with --group FILE, or with --alone if they are gone";
    return NULL;
}

/* A host that was set up in a successor learns of the earlier chains too, since a backup from one of those may be restored. */
static void lineage_learn(struct lineage *lineage, const struct successors *successors, uint64_t now_us,
                          struct successor *successor) {
    for (struct slice rest = successors->statements; rest.bytes > 0;) {
        MUST(successor_take(&rest, successor));
        if (!hash_equal(&successor->after, &lineage->chain)) lineage_leave(lineage, &successor->after);
    }
    if (successors->statements.bytes > 0 && lineage->since_us == 0) {
        lineage->since_us = num_min_u64(successor->signed_us, now_us);
        lineage->is_unsaved = true;
    }
}

static void lineage_move(struct lineage *lineage, const struct successor *newest) {
    lineage_leave(lineage, &lineage->chain);
    lineage->chain = newest->chain;
    lineage->since_us = 0;
    lineage->is_unsaved = true;
    copy_await(lineage->copy, &newest->genesis);
}

static const char *lineage_take(struct lineage *lineage, const struct successors *successors, uint64_t now_us,
                                struct lineage_walk *walk) {
    uint32_t place = successors->place;
    if (!hash_equal(&successors->chain, &lineage->chain)) {
        if (lineage_has_left(lineage, &successors->chain))
            return "the member's group is refused: it is an old one, which this host has left for a successor" LINEAGE_REMEDY;
        if (lineage->place < MEMBERS_MAX) place = lineage->place;
        const char *refusal =
            lineage_judge(lineage, lineage_news(lineage, successors->statements, &walk->successor), place, walk);
        if (refusal != NULL) return refusal;
        lineage_move(lineage, &walk->successor);
    }
    lineage->is_unsaved |= place != lineage->place;
    lineage->place = place;
    lineage_learn(lineage, successors, now_us, &walk->successor);
    return NULL;
}

void lineage_hear(struct lineage *lineage, struct slice answer, uint64_t now_us) {
    struct successors successors;
    if (successors_read(answer, &successors) != STATUS_OK) {
        lineage->refusal = "the member's successors are refused: they are damaged, or of a newer release";
        return;
    }
    struct lineage_walk *walk = malloc(sizeof *walk);
    CHECK(walk != NULL);
    lineage->refusal = lineage_take(lineage, &successors, now_us, walk);
    free(walk);
}
