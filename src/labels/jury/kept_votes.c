#include "jury/kept_votes.h"

#include <stdlib.h>
#include <zlib.h>

#include "base/check.h"
#include "conformal/lottery.h"
#include "reader/layout/layouts.h"
#include "text/scan.h"

#define KEPT_FORMAT  "credimus/votes/"
#define KEPT_VERSION "1\n"

/* A vote's byte is its answer, counted from LINEUP_MISSING. With this bit a gap follows; an answer without it has a gap of 1. */
enum { KEPT_HAS_GAP = 0x80 };
enum {
    KEPT_PIECE_BYTES = 128 << 10,
    KEPT_CASE_BYTES_MAX = 2 + SUBJECT_BYTES_MAX + 2 + MEMBERS_MAX * (2 + 1 + 8),
};
_Static_assert(HYPOTHESES_MAX - LINEUP_MISSING <= KEPT_HAS_GAP, "an answer leaves that bit free");

static uint32_t kept_checksum(struct slice text) { return (uint32_t)crc32_z(0, text.data, text.bytes); }

/* Writing. */

/* The first rows of each file are only for a dry run, and may show true answers. */
json_t *kept_votes_describe(const struct importer *importer, const struct predictions *predictions, json_t *origin) {
    json_t *members = json_array(), *files = json_deep_copy(importer->layouts->files);
    for (uint32_t m = 0; m < predictions->lineup.judges_count; m++)
        MUST(json_array_append(members, predictions->names[m]));
    for (size_t i = 0; i < json_array_size(files); i++) (void)json_object_del(json_array_get(files, i), "votes");
    return json_pack("{s:o, s:O, s:o, s:I, s:b, s:o, s:O, s:I, s:I}", "origin", origin, "classes",
                     predictions->hypotheses, "members", members, "cases", (json_int_t)predictions->lineup.count,
                     "crowd", lineup_crowd(&predictions->lineup) != NULL, "files", files, "abstentions",
                     importer->layouts->abstentions, "columns_met", (json_int_t)predictions->rules_met, "choices_met",
                     (json_int_t)importer->choices_met);
}

static inline void kept_put_vote(struct writer *writer, struct conformal_guess vote) {
    const bool has_gap = vote.answer >= 0 && vote.gap != 1;
    uint64_t bits;
    memcpy(&bits, &vote.gap, sizeof bits);
    writer_put_u8(writer, (uint8_t)((vote.answer - LINEUP_MISSING) | (has_gap ? KEPT_HAS_GAP : 0)));
    if (has_gap) writer_put_u64(writer, bits);
}

static void kept_put_case(struct writer *writer, const struct credimus_votes *votes, const struct crowd_votes *crowd,
                          size_t row) {
    const struct slice subject = lottery_subject(votes, row);
    writer_put_u16(writer, (uint16_t)subject.bytes);
    writer_put(writer, subject.data, subject.bytes);
    if (crowd == NULL) {
        for (uint32_t m = 0; m < votes->members_count; m++)
            kept_put_vote(writer, opinion_vote(&votes->members[m], row));
        return;
    }
    const struct crowd_row its = crowd_row(votes, crowd, row, NULL);
    writer_put_u16(writer, (uint16_t)its.count);
    for (const struct crowd_ballot *ballot = its.ballots; ballot < its.ballots + its.count; ballot++) {
        writer_put_u16(writer, ballot->member);
        kept_put_vote(writer, (struct conformal_guess){ballot->gap, ballot->answer});
    }
}

void kept_votes_write(const json_t *head, const struct credimus_votes *votes, const struct crowd_votes *crowd,
                      void (*put)(void *context, struct slice piece), void *context) {
    char *text = json_dumps(head, JSON_COMPACT);
    uint8_t *piece = malloc(KEPT_PIECE_BYTES);
    CHECK(text != NULL && piece != NULL);
    struct writer writer = writer_of(piece, KEPT_PIECE_BYTES);
    put(context, slice_of_text(KEPT_FORMAT KEPT_VERSION));
    put(context, slice_of_text(text));
    writer_put_u8(&writer, '\n');
    writer_put_u32(&writer, kept_checksum(slice_of_text(text)));
    for (size_t row = 0; row < votes->rows; row++) {
        if (writer.bytes > KEPT_PIECE_BYTES - KEPT_CASE_BYTES_MAX) {
            put(context, writer_slice(&writer));
            writer.bytes = 0;
        }
        kept_put_case(&writer, votes, crowd, row);
    }
    CHECK(writer_status(&writer) == STATUS_OK);
    put(context, writer_slice(&writer));
    free(piece);
    free(text);
}

/* Reading. */

static enum status kept_take_head(struct reader *reader, struct slice file, json_t **ret_head) {
    struct slice line;
    uint32_t checksum;
    if (!scan_prefix(&file, KEPT_FORMAT) || !scan_begins(file, SCAN_DIGITS)) return STATUS_BAD_FORMAT;
    if (!scan_prefix(&file, KEPT_VERSION)) return STATUS_VERSION;
    const uint8_t *end = memchr(file.data, '\n', file.bytes);
    if (end == NULL) return STATUS_TRUNCATED;
    *reader = reader_of(file);
    TRY(reader_take(reader, (size_t)(end + 1 - file.data), &line));
    TRY(reader_u32(reader, &checksum));
    line.bytes--;
    if (checksum == kept_checksum(line))
        *ret_head = json_loadb((const char *)line.data, line.bytes, JSON_ALLOW_NUL, NULL);
    return *ret_head != NULL ? STATUS_OK : STATUS_BAD_FORMAT;
}

static bool kept_are_all(const json_t *array, json_type type) {
    for (size_t i = 0; i < json_array_size(array); i++)
        if (json_typeof(json_array_get(array, i)) != type) return false;
    return json_is_array(array);
}

/* As far as reader/layout/layouts.h relies on it. */
static bool kept_are_files(const json_t *files) {
    for (size_t f = 0; f < json_array_size(files); f++) {
        const json_t *file = json_array_get(files, f), *layouts = json_object_get(file, "layouts");
        if (!json_is_string(json_object_get(file, "file")) || !kept_are_all(layouts, JSON_OBJECT)) return false;
        for (size_t i = 0; i < json_array_size(layouts); i++)
            if (json_object_get(json_array_get(layouts, i), "files") != NULL ||
                !kept_are_all(json_object_get(json_array_get(layouts, i), "columns"), JSON_OBJECT))
                return false;
    }
    return json_is_array(files);
}

static enum status kept_begin_lineup(json_t *head, struct predictions *predictions, size_t *ret_cases) {
    json_t *classes, *members, *files, *abstentions;
    json_int_t cases, columns_met, choices_met;
    int is_crowd;
    struct blame unused;
    if (json_unpack(head, "{s:o, s:o, s:I, s:b, s:o, s:o, s:I, s:I}", "classes", &classes, "members", &members,
                    "cases", &cases, "crowd", &is_crowd, "files", &files, "abstentions", &abstentions, "columns_met",
                    &columns_met, "choices_met", &choices_met) != 0 ||
        !kept_are_all(classes, JSON_STRING) || json_array_size(classes) < HYPOTHESES_MIN ||
        json_array_size(classes) > HYPOTHESES_MAX || !kept_are_all(members, JSON_STRING) ||
        json_array_size(members) == 0 || cases < 1 || !kept_are_files(files) || !json_is_object(abstentions))
        return STATUS_BAD_FORMAT;
    *ret_cases = (size_t)cases;
    predictions->hypotheses = json_incref(classes);
    predictions->rules_met = (uint64_t)columns_met;
    predictions->may_be_crowd = is_crowd;
    predictions->lineup.classes = (uint32_t)json_array_size(classes);
    if (is_crowd) lineup_make_crowd(&predictions->lineup);
    for (size_t m = 0; m < json_array_size(members); m++) {
        const json_t *name = json_array_get(members, m);
        TRY(predictions_add_judge(predictions, slice_of(json_string_value(name), json_string_length(name)), 0,
                                  &unused));
    }
    return STATUS_OK;
}

static enum status kept_take_vote(struct reader *reader, uint32_t classes, struct conformal_guess *ret_vote) {
    uint8_t code;
    uint64_t bits;
    TRY(reader_u8(reader, &code));
    const int32_t answer = (code & ~KEPT_HAS_GAP) + LINEUP_MISSING;
    *ret_vote = (struct conformal_guess){answer >= 0, answer};
    if (answer >= (int32_t)classes) return STATUS_BAD_VALUE;
    if ((code & KEPT_HAS_GAP) == 0) return STATUS_OK;
    TRY(reader_u64(reader, &bits));
    memcpy(&ret_vote->gap, &bits, sizeof bits);
    return answer >= 0 && ret_vote->gap > 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

/* `seen` has, by member, the number of the last case on which it has voted. */
static enum status kept_take_ballots(struct reader *reader, struct lineup *lineup, size_t at, size_t *seen) {
    struct conformal_guess vote;
    uint16_t count, member;
    TRY(reader_u16(reader, &count));
    for (uint16_t i = 0; i < count; i++) {
        TRY(reader_u16(reader, &member));
        TRY(kept_take_vote(reader, lineup->classes, &vote));
        if (member >= lineup->judges_count || seen[member] == at + 1 || vote.answer == LINEUP_MISSING ||
            !lineup_add_ballot(lineup, at, member, vote, 0))
            return STATUS_BAD_VALUE;
        seen[member] = at + 1;
    }
    return STATUS_OK;
}

static enum status kept_take_case(struct reader *reader, struct predictions *predictions, size_t *seen) {
    struct lineup *lineup = &predictions->lineup;
    const size_t count = lineup->count;
    struct conformal_guess vote;
    struct slice subject;
    struct blame unused;
    uint16_t bytes;
    size_t at;
    TRY(reader_u16(reader, &bytes));
    TRY(reader_take(reader, bytes, &subject));
    TRY(predictions_place_case(predictions, subject, 0, &at, &unused));
    if (at != count) return STATUS_DUPLICATE;
    if (lineup_crowd(lineup) != NULL) return kept_take_ballots(reader, lineup, at, seen);
    for (uint32_t m = 0; m < lineup->judges_count; m++) {
        TRY(kept_take_vote(reader, lineup->classes, &vote));
        lineup->judges[m].answers[at] = (int8_t)vote.answer;
        lineup->judges[m].gaps[at] = vote.gap;
    }
    return STATUS_OK;
}

enum status kept_votes_read(struct slice file, json_t **ret_head, struct predictions *predictions) {
    struct reader reader;
    size_t cases;
    *ret_head = NULL;
    TRY(kept_take_head(&reader, file, ret_head));
    TRY(kept_begin_lineup(*ret_head, predictions, &cases));
    size_t *seen = calloc(predictions->lineup.judges_count, sizeof *seen);
    enum status status = STATUS_OK;
    CHECK(seen != NULL);
    while (status == STATUS_OK && predictions->lineup.count < cases)
        status = kept_take_case(&reader, predictions, seen);
    free(seen);
    return status == STATUS_OK ? reader_end(&reader) : status;
}

void kept_votes_restore(const json_t *head, struct importer *importer) {
    struct layouts *layouts = importer->layouts;
    MUST(json_array_extend(layouts->files, json_object_get(head, "files")));
    for (size_t i = 0; i < json_array_size(layouts->files); i++)
        MUST(json_object_set_new(json_array_get(layouts->files, i), "votes", json_array()));
    MUST(json_object_update(layouts->abstentions, json_object_get(head, "abstentions")));
    layouts->classes = json_deep_copy(json_object_get(head, "classes"));
    importer->choices_met = (uint64_t)json_integer_value(json_object_get(head, "choices_met"));
    importer->guide.keeps_digits = true;
}
