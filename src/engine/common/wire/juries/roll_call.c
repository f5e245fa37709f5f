#include "wire/juries/roll_call.h"

#include "base/check.h"
#include "wire/field.h"
#include "wire/juries/round.h"
#include "wire/line.h"

enum { ROLL_SEAL_FIELDS = 3 };

_Static_assert((int)DOCKET_ENTRY_BYTES_MAX + (int)ROLL_SEAL_BYTES_MAX <= (int)LATER_BYTES_MAX,
               "both are later fields");

/* Seals. */

void roll_seal_put(struct writer *writer, const struct roll_seal *seal) {
    cbor_put_array(writer, ROLL_SEAL_FIELDS);
    field_put_hash(writer, &seal->before);
    field_put_hash(writer, &seal->jurors);
    cbor_put_array(writer, member_set_count(&seal->guilty));
    for (uint32_t m = member_set_next(&seal->guilty, 0); m < MEMBERS_MAX; m = member_set_next(&seal->guilty, m + 1))
        cbor_put_uint(writer, m);
}

enum status roll_seal_of(const struct record_belief *verdict, struct roll_seal *ret_seal) {
    struct reader reader = reader_of(verdict->later.bytes);
    struct later_fields entry;
    uint32_t count, place;
    if (!record_belief_is_case(verdict) || record_belief_is_tracked(verdict) || verdict->later.count < 2)
        return STATUS_BAD_TYPE;
    TRY(later_take(&reader, 1, &entry));
    TRY(cbor_take_array_exactly(&reader, ROLL_SEAL_FIELDS));
    TRY(cbor_take_hash(&reader, &ret_seal->before));
    TRY(cbor_take_hash(&reader, &ret_seal->jurors));
    TRY(field_take_count(&reader, MEMBERS_MAX, &count));
    member_set_clear(&ret_seal->guilty);
    for (uint32_t i = 0; i < count; i++) {
        TRY(field_take_u32(&reader, MEMBERS_MAX - 1, &place));
        if (member_set_next(&ret_seal->guilty, place) < MEMBERS_MAX) return STATUS_NOT_CANONICAL;
        (void)member_set_add(&ret_seal->guilty, place);
    }
    return STATUS_OK;
}

/* Writing. */

void roll_put_jurors(struct writer *writer, const struct roster *roster, const struct member_set *guilty) {
    const size_t start = writer->bytes;
    for (uint32_t m = 0; m < roster->members; m++) {
        if (!roster_has(roster, m)) continue;
        if (writer->bytes > start) writer_put_u8(writer, ' ');
        writer_put_decimal(writer, m);
        writer_put_u8(writer, member_set_has(guilty, m) ? '!' : ':');
        writer_put_text(writer, roster->names[m]);
    }
}

void roll_put_ballots(struct writer *writer, const struct docket_entry *entry) {
    for (uint32_t i = 0; i < entry->ballots_count; i++) {
        if (i > 0) writer_put_u8(writer, ' ');
        writer_put_decimal(writer, entry->ballots[i].member);
        writer_put_u8(writer, ':');
        if (entry->ballots[i].vote >= 0)
            writer_put_decimal(writer, (uint64_t)entry->ballots[i].vote);
        else
            writer_put_u8(writer, '-');
        writer_put_u8(writer, ':');
        writer_put_decimal(writer, entry->ballots[i].odds);
    }
}

void roll_advance(struct hash *running, const struct hash *jurors, struct slice ballots) {
    struct sha256 sha;
    sha256_begin(&sha);
    sha256_add(&sha, running->bytes, HASH_BYTES);
    sha256_add(&sha, jurors->bytes, HASH_BYTES);
    sha256_add(&sha, ballots.data, ballots.bytes);
    sha256_end(&sha, running);
}

struct hash roll_hash_after(const struct roll_seal *seal, const struct docket_entry *entry) {
    uint8_t text[ROLL_BALLOTS_BYTES_MAX];
    struct writer writer = writer_of(text, sizeof text);
    struct hash running = seal->before;
    roll_put_ballots(&writer, entry);
    CHECK(writer_status(&writer) == STATUS_OK);
    roll_advance(&running, &seal->jurors, writer_slice(&writer));
    return running;
}

/* Reading. */

/* One of the two texts, at one of its words. */
struct roll_words {
    struct slice rest;
    uint32_t place; /* MEMBERS_MAX: after the last */
    uint8_t mark;
    struct slice value;
};

static enum status roll_take_word(struct roll_words *words, uint32_t least) {
    const size_t before = words->rest.bytes;
    const struct slice word = line_take_until(&words->rest, ' ');
    size_t digits = 0;
    words->place = MEMBERS_MAX;
    if (before == 0) return STATUS_OK;
    while (digits < word.bytes && word.data[digits] != ':' && word.data[digits] != '!') digits++;
    if (digits == word.bytes || word.bytes + 1 == before) return STATUS_BAD_FORMAT;
    words->mark = word.data[digits];
    words->value = slice_of(word.data + digits + 1, word.bytes - digits - 1);
    return line_count(slice_of(word.data, digits), least, MEMBERS_MAX - 1, &words->place);
}

static enum status roll_take_name(struct roll_words *names, struct roll_juror *juror) {
    juror->name = names->value;
    juror->is_guilty = names->mark == '!';
    return field_name_valid(juror->name) ? roll_take_word(names, names->place + 1) : STATUS_BAD_FORMAT;
}

static enum status roll_take_ballot(struct roll_words *votes, struct docket_ballot *ballot) {
    const struct slice vote = line_take_until(&votes->value, ':');
    const bool abstains = slice_equal(vote, slice_of_text("-"));
    uint32_t index = 0;
    if (!abstains) TRY(line_count(vote, 0, HYPOTHESES_MAX - 1, &index));
    ballot->vote = abstains ? BALLOT_ABSTAINS : (int32_t)index;
    TRY(line_count(votes->value, 0, UINT32_MAX, &ballot->odds));
    return votes->mark == ':' ? roll_take_word(votes, votes->place + 1) : STATUS_BAD_FORMAT;
}

enum status roll_read(struct slice jurors, struct slice ballots, struct roll_call *ret_call) {
    struct roll_words names = {.rest = jurors}, votes = {.rest = ballots};
    if (jurors.bytes == 0) return STATUS_BAD_FORMAT;
    TRY(roll_take_word(&names, 0));
    TRY(roll_take_word(&votes, 0));
    for (ret_call->count = 0; names.place < MEMBERS_MAX || votes.place < MEMBERS_MAX; ret_call->count++) {
        const uint32_t place = names.place < votes.place ? names.place : votes.place;
        struct roll_juror *juror = &ret_call->jurors[ret_call->count];
        *juror = (struct roll_juror){.ballot = {place, ROLL_NO_BALLOT, 0}};
        if (names.place == place) TRY(roll_take_name(&names, juror));
        if (votes.place == place) TRY(roll_take_ballot(&votes, &juror->ballot));
    }
    return STATUS_OK;
}

enum status roll_next(struct roll_cursor *cursor, struct roll_call *ret_call) {
    if (cursor->uncalled > 0) {
        cursor->uncalled--;
        ret_call->count = 0;
        return STATUS_OK;
    }
    if (line_next_is(cursor->rest, "jurors")) TRY(line_take_value(&cursor->rest, "jurors", &cursor->jurors));
    TRY(line_take_value(&cursor->rest, "ballots", &cursor->ballots));
    return cursor->ballots.bytes > 0 ? roll_read(cursor->jurors, cursor->ballots, ret_call) : STATUS_BAD_FORMAT;
}
