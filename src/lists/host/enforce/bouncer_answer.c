/* Every text here is an address or a topic's name, so none needs escaping. */
#include "enforce/bouncer_answer.h"

/* No duration means "for ever" to all versions. For ipset the bouncer cuts this to 24 days, and there a renewal does extend it. */
enum { BOUNCER_KEPT_S = 3650 * 86400 };

/* FNV-1a, in 31 bits since some bouncers' integers have no more. */
static uint32_t bouncer_id(const struct prefix *piece) {
    uint32_t hash = 2166136261U ^ piece->bits;
    for (size_t i = 0; i < sizeof piece->bytes; i++) hash = (hash ^ piece->bytes[i]) * 16777619U;
    return hash >> 1 | (hash < 2);
}

/* Bouncers crash without a type or a duration, also in a deletion, and read no unit longer than hours. */
static void bouncer_put_decision(struct writer *writer, const struct prefix *piece, const char *scenario,
                                 uint64_t lease_s) {
    char text[PREFIX_TEXT_BYTES];
    prefix_text(piece, text);
    writer_put_text(writer, "{\"id\":");
    writer_put_decimal(writer, bouncer_id(piece));
    writer_put_text(writer, ",\"origin\":\"" BOUNCER_ORIGIN "\",\"type\":\"ban\",\"scenario\":\"");
    writer_put_text(writer, scenario);
    writer_put_text(writer, prefix_is_address(piece) ? "\",\"scope\":\"Ip" : "\",\"scope\":\"Range");
    writer_put_text(writer, "\",\"value\":\"");
    writer_put_text(writer, text);
    writer_put_text(writer, "\",\"duration\":\"");
    writer_put_decimal(writer, lease_s);
    writer_put_text(writer, "s\"}");
}

void bouncer_answer_lookup(const struct blocked *blocked, const struct bouncer_query *query, uint64_t lease_s,
                           struct writer *writer) {
    struct prefix piece;
    if (query->skips_all || query->has_other_subject || !blocked_find(blocked, &query->subject, &piece)) {
        writer_put_text(writer, "null");
        return;
    }
    writer_put_text(writer, "[");
    bouncer_put_decision(writer, &piece, query->scenario, lease_s);
    writer_put_text(writer, "]");
}

enum status bouncer_answer_begin(struct bouncer_answer *answer, struct decisions *decisions,
                                 const struct bouncer_query *query, const struct decisions_caller *caller,
                                 uint64_t now_ms) {
    *answer = (struct bouncer_answer){
        .decisions = decisions, .query = *query, .part = caller != NULL ? BOUNCER_DELETED : BOUNCER_ALL};
    answer->to.turn = (int64_t)(now_ms * 2 * BOUNCER_TURNS / (decisions->lease_s * 1000));
    if (caller != NULL) TRY(decisions_position(decisions, caller, &answer->from));
    return decisions_last_serial(decisions, &answer->to.serial);
}

/* How many turns' renewals are due. All, if the caller is unknown, or the clock or the lease has changed. */
static uint64_t bouncer_turns_due(const struct bouncer_answer *answer) {
    if (answer->query.is_startup || answer->part == BOUNCER_ALL) return 0;
    return (uint64_t)answer->to.turn - (uint64_t)answer->from.turn;
}

static bool bouncer_sends_all(const struct bouncer_answer *answer) {
    return answer->part == BOUNCER_ALL || (answer->part == BOUNCER_NEW && answer->query.is_startup);
}

static bool bouncer_sends(const struct bouncer_answer *answer, const struct decision *decision) {
    bool is_news = decision->serial > answer->from.serial;
    if (!bouncer_query_wants(&answer->query, &decision->piece)) return false;
    if (decision->is_gone) return is_news && answer->part == BOUNCER_DELETED;
    if (((uint64_t)answer->to.turn - (bouncer_id(&decision->piece) >> 16)) % BOUNCER_TURNS <
        bouncer_turns_due(answer))
        return answer->part != BOUNCER_DELETED || answer->query.renews_by_deleting;
    return bouncer_sends_all(answer) || (is_news && answer->part == BOUNCER_NEW);
}

static const struct {
    const char *before, *after;
    enum bouncer_part next;
} bouncer_parts[] = {
    [BOUNCER_DELETED] = {"{\"deleted\":", ",", BOUNCER_NEW},
    [BOUNCER_NEW] = {"\"new\":", "}", BOUNCER_DONE},
    [BOUNCER_ALL] = {"", "", BOUNCER_DONE},
};

static void bouncer_begin_part(struct bouncer_answer *answer, struct writer *writer) {
    writer_put_text(writer, bouncer_parts[answer->part].before);
    bool renews =
        bouncer_turns_due(answer) > 0 && (answer->part != BOUNCER_DELETED || answer->query.renews_by_deleting);
    answer->serial = bouncer_sends_all(answer) || renews ? 0 : answer->from.serial;
    answer->has_begun = true;
    answer->has_any = false;
}

static void bouncer_end_part(struct bouncer_answer *answer, struct writer *writer) {
    writer_put_text(writer, answer->has_any ? "]" : "null");
    writer_put_text(writer, bouncer_parts[answer->part].after);
    answer->part = bouncer_parts[answer->part].next;
    answer->has_begun = false;
}

enum status bouncer_answer_next(struct bouncer_answer *answer, struct writer *writer) {
    struct decision some[BOUNCER_PORTION_DECISIONS];
    size_t count = 0, taken = 0, before = writer->bytes;
    if (!answer->has_begun) bouncer_begin_part(answer, writer);
    TRY(decisions_read(answer->decisions, answer->serial, some, BOUNCER_PORTION_DECISIONS, &count));
    for (; taken < count && some[taken].serial <= answer->to.serial; taken++) {
        answer->serial = some[taken].serial;
        if (!bouncer_sends(answer, &some[taken])) continue;
        writer_put_text(writer, answer->has_any ? "," : "[");
        bouncer_put_decision(writer, &some[taken].piece, answer->query.scenario,
                             answer->query.keeps ? BOUNCER_KEPT_S : answer->decisions->lease_s);
        answer->has_any = true;
    }
    if (taken < BOUNCER_PORTION_DECISIONS) bouncer_end_part(answer, writer);
    if (writer->bytes == before) writer_put_text(writer, " ");
    return writer_status(writer);
}
