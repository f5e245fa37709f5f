/* Pipes (import/pipe.h). */
#include "import/pipe.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/check.h"
#include "codec/utf8.h"
#include "home/machine_clock.h"
#include "import/layout_notes.h"
#include "reader/evidence/logs.h"
#include "reader/sniff.h"
#include "text/scan.h"

enum {
    /* `cat` and `curl` are done by then, so their file is checked as a whole. */
    PIPE_PATIENCE_MS = 1000,
    PIPE_PAUSE_MS = 200,
    /* After so long without a look at the pipe, nobody knows when its lines came. */
    PIPE_STALE_US = 5000000,
    PIPE_READ_BYTES = 65536,
    /* While the member is away: about a day of one reading a second. */
    PIPE_WAITING_BYTES_MAX = 16 << 20,
};

enum status pipe_read(struct importer *importer, struct input *input, int timeout_ms) {
    if (poll(&(struct pollfd){.fd = STDIN_FILENO, .events = POLLIN}, 1, timeout_ms) <= 0) return STATUS_OK;
    input->text = realloc(input->text, input->bytes + PIPE_READ_BYTES);
    CHECK(input->text != NULL);
    ssize_t bytes = read(STDIN_FILENO, input->text + input->bytes, PIPE_READ_BYTES);
    if (bytes < 0 && errno != EINTR && errno != EAGAIN)
        return importer_fail(importer, STATUS_IO, "%s: %s", input->name, strerror(errno));
    input->bytes += bytes > 0 ? (size_t)bytes : 0;
    return bytes == 0 ? STATUS_NOT_FOUND : STATUS_OK;
}

struct slice pipe_lines(const struct input *input) {
    const char *last = input->bytes > 0 ? memrchr(input->text, '\n', input->bytes) : NULL;
    return slice_of(input->text, last != NULL ? (size_t)(last + 1 - input->text) : 0);
}

/* What is to be followed. */

static enum status pipe_accept_row(void *context, const struct named_row *record, struct blame *ret_blame) {
    (void)context, (void)record, (void)ret_blame;
    return STATUS_OK;
}

bool pipe_stands_alone(struct slice line) {
    struct blame unused;
    if (scan_begins(line, "{["))
        return records_read(line, slice_of(NULL, 0), pipe_accept_row, NULL, &unused) == STATUS_OK;
    return logs_read_lines(line, (struct logs_reader){.visit = pipe_accept_row, .blame = &unused}) == STATUS_OK;
}

/* Not a document of many lines, nor what has to be unpacked. */
static bool pipe_is_by_lines(struct slice text) {
    enum sniffed format = sniff_format(text);
    if (memchr(text.data, '\0', text.bytes) != NULL) return false;
    return format == SNIFFED_TABLE || ((format == SNIFFED_EVIDENCE || format == SNIFFED_JSON) &&
                                       pipe_stands_alone(scan_before(scan_trim(text), "\n")));
}

void pipe_drop(struct input *input, size_t bytes) {
    if (bytes > 0) memmove(input->text, input->text + bytes, input->bytes -= bytes);
}

enum status pipe_begin(struct importer *importer, struct input *ret_input) {
    struct stat about;
    uint64_t first_us = 0;
    enum status status = fstat(STDIN_FILENO, &about) == 0 && !S_ISREG(about.st_mode) ? STATUS_OK : STATUS_NOT_FOUND;
    *ret_input = (struct input){.name = INPUT_STANDARD};
    while (status == STATUS_OK && ret_input->bytes <= TOKENS_BYTES_MAX &&
           (first_us == 0 || machine_clock_us(CLOCK_MONOTONIC) - first_us < PIPE_PATIENCE_MS * UINT64_C(1000))) {
        status = pipe_read(importer, ret_input, PIPE_PAUSE_MS);
        if (first_us == 0 && scan_trim(pipe_lines(ret_input)).bytes > 0) first_us = machine_clock_us(CLOCK_MONOTONIC);
    }
    pipe_drop(ret_input, ret_input->bytes - utf8_unmarked(slice_of(ret_input->text, ret_input->bytes)).bytes);
    return status == STATUS_OK && first_us == 0 ? STATUS_NOT_FOUND : status;
}

enum status pipe_load(struct importer *importer, struct input *ret_input, bool *ret_is_open) {
    const enum status status = pipe_begin(importer, ret_input);
    *ret_is_open = status == STATUS_OK && pipe_is_by_lines(pipe_lines(ret_input));
    if (status != STATUS_OK && status != STATUS_NOT_FOUND) return status;
    return *ret_is_open ? STATUS_OK : input_load_rest(importer, ret_input);
}

/* Lines. */

struct pipe_follower {
    struct importer *importer;
    struct input *input;
    struct upload_reading *reading;
    struct delivery *delivery;
    struct tally *tally;
    bool has_form;  /* it is known whether there is a header */
    bool has_begun; /* a line was understood, and the user was told how */
    bool is_away;   /* the member */
    bool is_cut;    /* the rest of a line that is too long is still to come */
    char *head;     /* the lines above a table's rows */
    size_t head_bytes;
    uint64_t line;   /* the last that was taken */
    uint32_t unread; /* bad lines that never became evidence */
    struct upload waiting;
};

/* On failure the counts stay as they were. */
static enum status pipe_convert(struct pipe_follower *follower, struct slice lines, struct upload *ret_upload,
                                struct blame *ret_blame) {
    struct upload_reading *reading = follower->reading, before = *reading;
    size_t bytes = follower->head_bytes + lines.bytes;
    char *text = malloc(bytes + 1);
    CHECK(text != NULL);
    if (follower->head_bytes > 0) memcpy(text, follower->head, follower->head_bytes);
    memcpy(text + follower->head_bytes, lines.data, lines.bytes);
    reading->now_us = machine_clock_us(CLOCK_REALTIME);
    enum status status = reading->lacks_header && scan_begins(lines, "{[")
                             ? upload_from_json(text, bytes, reading, ret_upload, ret_blame)
                             : upload_from_csv(text, bytes, reading, ret_upload, ret_blame);
    free(text);
    if (status == STATUS_OK) return status;
    before.marking = reading->marking;
    memcpy(before.notes.columns, reading->notes.columns, sizeof before.notes.columns);
    before.notes.further = reading->notes.further;
    *reading = before;
    return status;
}

/* A table is tried as a whole until it has a row, and is refused as a file would be. A subscriber's first message may be
 * about something else. */
static enum status pipe_find_form(struct pipe_follower *follower) {
    struct upload_reading *reading = follower->reading, trial = *reading;
    struct slice lines = pipe_lines(follower->input), rest = lines, first = slice_of_text("#"), last = first;
    uint64_t count = 0;
    for (; rest.bytes > 0; count++) {
        struct slice line = scan_line(&rest);
        if (line.bytes > 0) last = line;
        if (scan_begins(first, "#")) first = last;
    }
    follower->has_form = reading->lacks_header =
        pipe_stands_alone(first) || (scan_before(last, " {").bytes < last.bytes && pipe_stands_alone(last));
    if (follower->has_form || lines.bytes == 0) return STATUS_OK;
    struct upload upload;
    struct blame blame = {0};
    char *copy = malloc(lines.bytes);
    CHECK(copy != NULL);
    trial.memory = NULL;
    trial.predict = NULL;
    enum status status = upload_from_csv(memcpy(copy, lines.data, lines.bytes), lines.bytes, &trial, &upload, &blame);
    upload_free(&upload);
    free(copy);
    if (trial.surveyed == 0 && count < PIPE_HEAD_LINES_MAX) return STATUS_OK;
    if (trial.notes.rows == 0 && status == STATUS_OK)
        return importer_fail(follower->importer, STATUS_NOT_FOUND, "%s holds no evidence", follower->input->name);
    if (trial.notes.rows == 0)
        return input_refuse(follower->importer, follower->input->name, status, &blame, "; nothing was submitted");
    for (rest = lines; follower->line + 1 < trial.first_line; follower->line++) (void)scan_line(&rest);
    follower->head_bytes = lines.bytes - rest.bytes;
    follower->head = malloc(follower->head_bytes + 1);
    CHECK(follower->head != NULL);
    memcpy(follower->head, lines.data, follower->head_bytes);
    pipe_drop(follower->input, follower->head_bytes);
    follower->has_form = true;
    return STATUS_OK;
}

static void pipe_skip(struct pipe_follower *follower, uint64_t line, const char *path, const char *why) {
    follower->tally->counts[TALLY_BAD]++;
    importer_note(follower->importer, "%s:%" PRIu64 ": %s%s%s; skipped", follower->input->name, line, path,
                  *path != '\0' ? ": " : "", why);
}

/* What the options must settle ends the run at its beginning, before a guess is submitted. */
static enum status pipe_take_line(struct pipe_follower *follower, struct slice line) {
    struct upload upload = {0};
    struct blame blame = {0};
    follower->line++;
    if (line.bytes == 0) return STATUS_OK;
    enum status status = follower->waiting.bytes < PIPE_WAITING_BYTES_MAX
                             ? pipe_convert(follower, line, &upload, &blame)
                             : blame_line(&blame, 0, STATUS_TOO_MANY, "too many lines wait for the member");
    const enum status judged = status == STATUS_OK ? layouts_judge_guesses(follower->importer) : STATUS_OK;
    for (size_t i = 0; i < upload.count && status == STATUS_OK && judged == STATUS_OK; i++)
        upload_add_line(&follower->waiting, upload_line_at(&upload, i), follower->line);
    upload_free(&upload);
    TRY(judged);
    blame.line = follower->line;
    if (status == STATUS_OK || scan_begins(line, "#")) return STATUS_OK;
    if (!follower->has_begun && (status == STATUS_CONFLICT || status == STATUS_MISSING))
        return input_refuse(follower->importer, follower->input->name, status, &blame, "; nothing was submitted");
    follower->unread++;
    pipe_skip(follower, blame.line, blame.path, blame.text);
    return STATUS_OK;
}

static enum status pipe_take_lines(struct pipe_follower *follower) {
    struct input *input = follower->input;
    if (!follower->has_form) TRY(pipe_find_form(follower));
    struct slice rest = follower->has_form ? pipe_lines(input) : slice_of(NULL, 0);
    size_t bytes = rest.bytes;
    for (; rest.bytes > 0; follower->is_cut = false) {
        struct slice line =
            slice_of(rest.data, (size_t)((const uint8_t *)memchr(rest.data, '\n', rest.bytes) - rest.data));
        rest = slice_of(rest.data + line.bytes + 1, rest.bytes - line.bytes - 1);
        if (follower->reading->lacks_header || scan_trim(line).bytes == 0) line = scan_trim(line);
        TRY(pipe_take_line(follower, follower->is_cut ? slice_of(NULL, 0) : line));
    }
    pipe_drop(input, bytes);
    if (input->bytes > PIPE_LINE_BYTES_MAX) {
        follower->unread += !follower->is_cut;
        if (!follower->is_cut) pipe_skip(follower, follower->line + 1, "", "the line is longer than 1 MiB");
        follower->is_cut = true;
        input->bytes = 0;
    }
    if (follower->has_begun || follower->waiting.count == 0) return STATUS_OK;
    follower->has_begun = true;
    if (follower->importer->is_json) return STATUS_OK;
    struct import_account account;
    account_of_evidence(follower->reading, &account);
    account_print_columns(&account, follower->importer, "");
    importer_note(follower->importer, "following %s line by line", input->name);
    return STATUS_OK;
}

/* Sending. */

/* Returns how many of the waiting lines are dealt with; 0 if the member can't take any now. */
static size_t pipe_send_some(struct pipe_follower *follower) {
    struct upload *waiting = &follower->waiting;
    struct reply reply;
    char path[64];
    size_t count = upload_chunk(waiting, 0, DELIVER_BYTES, DELIVER_LINES);
    struct slice lines = slice_of(waiting->text, upload_begin(waiting, count));
    if (follower->delivery == NULL) {
        (void)fwrite(lines.data, 1, follower->importer->is_json ? 0 : lines.bytes, stdout);
        (void)fflush(stdout);
        return count;
    }
    (void)snprintf(path, sizeof path, "evidence?ack=%s&atomic=false", follower->delivery->ack);
    if (deliver_post(follower->delivery, path, lines, &reply) != STATUS_OK) return 0;
    size_t bad = (size_t)reply_whole(reply.json, "index");
    if (deliver_is_taken(&reply)) {
        deliver_count(follower->delivery, &reply, 0);
    } else if (reply.status >= 500 || reply_whole(reply.json, "line") == 0 || bad >= count) {
        (void)importer_fail_as(follower->importer, &reply, "%s", reply_detail(&reply));
        count = 0;
    } else {
        follower->delivery->accepted += (uint64_t)reply_whole(reply.json, "accepted");
        follower->delivery->skipped += (uint64_t)reply_whole(reply.json, "late");
        follower->tally->counts[TALLY_LATE] += deliver_is_late(reply.json);
        if (!deliver_is_late(reply.json)) pipe_skip(follower, waiting->lines[bad].line, "", reply_detail(&reply));
        count = bad + 1;
    }
    reply_free(&reply);
    return count;
}

/* Sending again is harmless, since the member knows a repeated item. */
static void pipe_send(struct pipe_follower *follower) {
    while (follower->waiting.count > 0) {
        size_t count = pipe_send_some(follower);
        if (follower->is_away != (count == 0))
            importer_note(follower->importer, "%s%s",
                          count == 0 ? follower->importer->error.text : "the member takes lines again",
                          count == 0 ? "; lines wait until that changes" : "");
        follower->is_away = count == 0;
        if (follower->is_away) return;
        follower->tally->counts[TALLY_ITEMS] += count;
        upload_drop_first(&follower->waiting, count);
    }
}

static enum status pipe_all(struct pipe_follower *follower) {
    struct input *input = follower->input;
    for (bool is_over = false;;) {
        uint64_t looked_us = machine_clock_us(CLOCK_MONOTONIC);
        TRY(pipe_take_lines(follower));
        pipe_send(follower);
        if (is_over || importer_is_interrupted(follower->importer)) return STATUS_OK;
        bool is_waiting = poll(&(struct pollfd){.fd = STDIN_FILENO, .events = POLLIN}, 1, 0) > 0;
        bool is_stale = !follower->reading->is_fresh || machine_clock_us(CLOCK_MONOTONIC) - looked_us > PIPE_STALE_US;
        follower->reading->is_fresh = !is_waiting || !is_stale;
        enum status status = pipe_read(follower->importer, input, PIPE_PAUSE_MS);
        is_over = status == STATUS_NOT_FOUND;
        if (is_over && input->bytes > 0) input->text[input->bytes++] = '\n';
        if (!is_over) TRY(status);
    }
}

enum status pipe_follow(struct importer *importer, struct input *input, struct upload_reading *reading,
                        struct delivery *delivery, struct tally *tally) {
    struct pipe_follower follower = {
        .importer = importer, .input = input, .reading = reading, .delivery = delivery, .tally = tally};
    reading->is_fresh = true;
    upload_remember(reading);
    enum status status = pipe_all(&follower);
    upload_forget(reading);
    if (status == STATUS_OK && follower.waiting.count > 0)
        status = importer_fail(importer, STATUS_UNAVAILABLE,
                               "%s ended while the member could take nothing; lines that were not submitted: %zu",
                               input->name, follower.waiting.count);
    else if (status == STATUS_OK && reading->notes.rows == 0)
        status = importer_fail(importer, STATUS_NOT_FOUND, "%s holds no evidence", input->name);
    tally_add_evidence(tally, reading);
    tally->account.rows += follower.unread;
    tally->account.fates[ROW_SKIPPED] += follower.unread;
    upload_free(&follower.waiting);
    free(follower.head);
    return status;
}
