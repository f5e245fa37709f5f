/* Compares histories, and proves their forks (wire/history.h). A statement is first only read, and verified once it contradicts
 * another. One that does not verify is passed over, so that it can't hide a later fork. */
#include "wire/history.h"

#include "codec/base64.h"
#include "codec/note.h"
#include "wire/line.h"

/* Returns the lines that it has taken. */
static struct slice history_take_lines(struct slice *rest, uint64_t most) {
    const struct slice from = *rest;
    struct slice line;
    while (most > 0 && line_next_is(*rest, "handover") && line_take(rest, &line) == STATUS_OK) most--;
    return slice_of(from.data, from.bytes - rest->bytes);
}

struct history history_of(struct slice file) {
    struct history history = {0};
    for (;;) {
        if (history.handovers.bytes == 0) history.handovers = history_take_lines(&file, UINT64_MAX);
        struct slice line, here = file;
        uint64_t epoch;
        if (file.bytes == 0 || line_take(&file, &line) != STATUS_OK) return history;
        if (line.bytes == 0) break;
        if (line_take_decimal(&here, "first-epoch", &epoch) == STATUS_OK) history.first_epoch = epoch;
    }
    history.note = file;
    return history;
}

struct slice history_lines(const struct history *history, uint64_t from, uint64_t to) {
    struct slice rest = history->handovers;
    if (from < history->first_epoch) from = history->first_epoch;
    (void)history_take_lines(&rest, from - history->first_epoch);
    return history_take_lines(&rest, to > from ? to - from : 0);
}

enum status history_follow(const struct history *history, const struct hash *chain, uint8_t *scratch,
                           struct roster *roster) {
    uint64_t lines;
    if (history->first_epoch > roster->epoch) return STATUS_MISSING;
    return handover_file_follow(history_lines(history, roster->epoch, UINT64_MAX), chain, scratch, roster, &lines);
}

/* Statements. */

/* Of the result, only the checkpoint and the signatures are set. */
static enum status history_read_note(struct slice note, const struct hash *chain, const struct roster *roster,
                                     struct handover *ret_signed) {
    TRY(checkpoint_note_read(note, chain, roster, &ret_signed->checkpoint, ret_signed->signatures,
                             &ret_signed->count));
    if (ret_signed->checkpoint.epoch != roster->epoch) return STATUS_WRONG_EPOCH;
    return ret_signed->count >= quorum_size(roster_heads(roster), roster->threshold) ? STATUS_OK
                                                                                     : STATUS_BELOW_THRESHOLD;
}

enum status history_check_note(struct slice note, const struct hash *chain, const struct roster *roster,
                               struct checkpoint *ret_checkpoint) {
    struct handover parts;
    TRY(history_read_note(note, chain, roster, &parts));
    *ret_checkpoint = parts.checkpoint;
    return STATUS_OK;
}

static enum status history_decode(struct slice *rest, const char *word, struct history_statement *statement) {
    struct slice value;
    size_t bytes;
    TRY(line_take_value(rest, word, &value));
    TRY(base64_decode(value, statement->room, sizeof statement->room, &bytes));
    statement->text = slice_of(statement->room, bytes);
    return STATUS_OK;
}

/* From a handover's line or, if that is empty, from the note. */
static enum status history_glance(struct slice line, struct slice note, const struct hash *chain,
                                  struct history_statement *ret_statement) {
    struct handover handover;
    struct note parts;
    ret_statement->is_end = line.bytes > 0;
    ret_statement->text = note;
    if (!ret_statement->is_end) {
        if (note.bytes == 0) return STATUS_MISSING;
        TRY(note_read(note, &parts));
        return checkpoint_read(parts.text, chain, &ret_statement->checkpoint);
    }
    TRY(history_decode(&line, "handover", ret_statement));
    TRY(handover_read(ret_statement->text, &handover));
    ret_statement->checkpoint = handover.checkpoint;
    return STATUS_OK;
}

static void history_sort_signatures(struct handover *parts) {
    for (uint32_t i = 1; i < parts->count; i++) {
        const struct checkpoint_signature one = parts->signatures[i];
        uint32_t at = i;
        for (; at > 0 && parts->signatures[at - 1].member > one.member; at--)
            parts->signatures[at] = parts->signatures[at - 1];
        parts->signatures[at] = one;
    }
}

/* A note is written anew, since strangers' signatures could make it too large for a proof. */
static enum status history_verify(struct history_statement *statement, const struct hash *chain,
                                  const struct roster *roster) {
    struct handover parts;
    struct roster next;
    if (statement->is_end) {
        TRY(handover_read(statement->text, &parts));
        TRY(handover_verify(&parts, chain, roster, &next));
    } else {
        struct writer writer = writer_of(statement->room, sizeof statement->room);
        TRY(history_read_note(statement->text, chain, roster, &parts));
        history_sort_signatures(&parts);
        checkpoint_note_put(&writer, &parts.checkpoint, chain, roster, parts.signatures, parts.count);
        TRY(writer_status(&writer));
        statement->text = writer_slice(&writer);
    }
    statement->checkpoint = parts.checkpoint;
    member_set_clear(&statement->signers);
    for (uint32_t i = 0; i < parts.count; i++) member_set_add(&statement->signers, parts.signatures[i].member);
    return STATUS_OK;
}

static bool history_contradict(const struct history_statement *a, const struct history_statement *b) {
    if (a->checkpoint.height == b->checkpoint.height) return !checkpoint_equal(&a->checkpoint, &b->checkpoint);
    return a->checkpoint.height < b->checkpoint.height ? a->is_end : b->is_end;
}

static enum status history_prove(struct history_fork *fork, const struct hash *chain) {
    TRY(history_follow(&fork->shared, chain, fork->scratch, &fork->roster));
    TRY(history_verify(&fork->statements[1], chain, &fork->roster));
    TRY(history_verify(&fork->statements[0], chain, &fork->roster));
    return history_contradict(&fork->statements[0], &fork->statements[1]) ? STATUS_OK : STATUS_NOT_PROOF;
}

/* Forks. */

bool history_find_fork(const struct hash *chain, const struct roster *trusted, const struct history *ours,
                       const struct history *theirs, struct history_fork *ret_fork) {
    struct history_statement *a = &ret_fork->statements[0], *b = &ret_fork->statements[1];
    uint64_t epoch = theirs->first_epoch > trusted->epoch ? theirs->first_epoch : trusted->epoch;
    struct slice our_rest = history_lines(ours, epoch, UINT64_MAX),
                 their_rest = history_lines(theirs, epoch, UINT64_MAX);
    ret_fork->roster = *trusted;
    for (bool has_more = true; has_more; epoch++) {
        const struct slice our_line = history_take_lines(&our_rest, 1),
                           their_line = history_take_lines(&their_rest, 1);
        has_more = our_line.bytes > 0 && their_line.bytes > 0;
        if (history_glance(our_line, ours->note, chain, a) != STATUS_OK ||
            history_glance(their_line, theirs->note, chain, b) != STATUS_OK || !history_contradict(a, b))
            continue;
        ret_fork->shared = (struct history){trusted->epoch, .handovers = history_lines(ours, trusted->epoch, epoch)};
        if (history_prove(ret_fork, chain) == STATUS_OK) return true;
    }
    return false;
}

static const char *history_word(const struct history_statement *statement) {
    return statement->is_end ? "end" : "note";
}

void history_fork_put(struct writer *writer, const struct history_fork *fork) {
    writer_put_text(writer, HISTORY_FORK_FIRST_LINE);
    line_put_decimal(writer, "first-epoch", fork->shared.first_epoch);
    writer_put(writer, fork->shared.handovers.data, fork->shared.handovers.bytes);
    for (size_t i = 0; i < 2; i++)
        line_put_base64(writer, history_word(&fork->statements[i]), fork->statements[i].text);
}

enum status history_fork_read(struct slice file, const struct hash *chain, const struct roster *trusted,
                              struct history_fork *ret_fork) {
    struct slice line;
    TRY(line_take(&file, &line));
    if (!slice_equal(slice_of(line.data, line.bytes + 1), slice_of_text(HISTORY_FORK_FIRST_LINE)))
        return STATUS_VERSION;
    ret_fork->shared = (struct history){0};
    TRY(line_take_decimal(&file, "first-epoch", &ret_fork->shared.first_epoch));
    ret_fork->shared.handovers = history_take_lines(&file, UINT64_MAX);
    for (struct history_statement *each = ret_fork->statements; each < ret_fork->statements + 2; each++) {
        each->is_end = line_next_is(file, "end");
        TRY(history_decode(&file, history_word(each), each));
    }
    if (file.bytes > 0) return STATUS_BAD_FORMAT;
    ret_fork->roster = *trusted;
    return history_prove(ret_fork, chain);
}
