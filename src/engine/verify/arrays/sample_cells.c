/* A sample is filled in with a spreadsheet, which rewrites whatever looks like a number or a date. These keep its stamp and its subjects
 * text, for the command and for Python alike. */
#include "base/bytes.h"
#include "base/limits.h"
#include "conformal/crowd.h"
#include "credimus/spot_check.h"
#include "library/arguments.h"

#define STAMP_VERSION "spot1-"
/* More than 256 members have another digest (conformal/lottery.c). */
#define STAMP_CROWD "spot2-"
/* Either of them, whose doubted verdicts are withheld. */
#define STAMP_WITHHOLDING "spot3-"

/* A spreadsheet shows and saves a longer number with an exponent. */
enum { SAMPLE_DIGITS_MAX = 11 };

static bool sample_is_digit(uint8_t byte) { return byte >= '0' && byte <= '9'; }
static bool sample_is_letter(uint8_t byte) { return (byte | ' ') >= 'a' && (byte | ' ') <= 'z'; }
static bool sample_is_of_seed(uint8_t byte) { return sample_is_digit(byte) || sample_is_letter(byte); }

static struct slice sample_take(struct slice *rest, bool (*fits)(uint8_t byte)) {
    struct slice run = slice_of(rest->data, 0);
    while (run.bytes < rest->bytes && fits(rest->data[run.bytes])) run.bytes++;
    *rest = slice_of(rest->data + run.bytes, rest->bytes - run.bytes);
    return run;
}

static bool sample_skip(struct slice *rest, const char *start) {
    const size_t bytes = strlen(start);
    if (rest->bytes < bytes || memcmp(rest->data, start, bytes) != 0) return false;
    *rest = slice_of(rest->data + bytes, rest->bytes - bytes);
    return true;
}

/* Stamps. */

void credimus_stamp_write(const struct credimus_stamp *stamp, char text[CREDIMUS_STAMP_SIZE]) {
    const uint32_t numbers[] = {stamp->size, stamp->members, stamp->witnesses};
    char digest[1 + 2 * HASH_BYTES + 1] = "-";
    struct writer writer = writer_of(text, CREDIMUS_STAMP_SIZE - 1);
    bytes_to_hex(stamp->digest, HASH_BYTES, digest + 1);
    const char *keeping = stamp->members > MEMBERS_MAX ? STAMP_CROWD : STAMP_VERSION;
    writer_put_text(&writer, stamp->withholds ? STAMP_WITHHOLDING : keeping);
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) {
        writer_put_decimal(&writer, numbers[i]);
        writer_put_u8(&writer, '-');
    }
    for (size_t i = 0; i < sizeof stamp->seed && stamp->seed[i] != '\0'; i++) writer_put(&writer, &stamp->seed[i], 1);
    writer_put_text(&writer, digest);
    text[writer.bytes] = '\0';
}

static bool stamp_take_number(struct slice *rest, uint32_t least, uint32_t most, uint32_t *number) {
    const struct slice digits = sample_take(rest, sample_is_digit);
    for (size_t i = 0; i < digits.bytes && *number <= most; i++)
        *number = 10 * *number + (uint32_t)(digits.data[i] - '0');
    return *number >= least && *number <= most && sample_skip(rest, "-");
}

static const char *stamp_parse(struct slice text, struct credimus_stamp *stamp) {
    static const char *const damaged = "stamp: it is damaged";
    static const char *const unknown = "stamp: it is none, or of a later version of Credimus";
    char again[CREDIMUS_STAMP_SIZE];
    struct slice rest = text;
    const bool is_crowd = sample_skip(&rest, STAMP_CROWD);
    stamp->withholds = !is_crowd && sample_skip(&rest, STAMP_WITHHOLDING);
    if (!is_crowd && !stamp->withholds && !sample_skip(&rest, STAMP_VERSION)) return unknown;
    if (!stamp_take_number(&rest, 2, CREDIMUS_SAMPLE_MAX, &stamp->size) ||
        !stamp_take_number(&rest, 1, CROWD_MEMBERS_MAX, &stamp->members))
        return damaged;
    if (is_crowd && stamp->members <= MEMBERS_MAX) return unknown;
    if (!stamp_take_number(&rest, 1, stamp->members, &stamp->witnesses))
        return "witnesses: expected 1 to as many as there are members";
    const struct slice seed = sample_take(&rest, sample_is_of_seed);
    if (seed.bytes == 0 || seed.bytes >= sizeof stamp->seed || !sample_skip(&rest, "-") ||
        rest.bytes > 2 * sizeof stamp->digest)
        return "seed: expected 1 to 64 letters or digits";
    memcpy(stamp->seed, seed.data, seed.bytes);
    if (bytes_from_hex(rest, stamp->digest, HASH_BYTES) != STATUS_OK) return damaged;
    credimus_stamp_write(stamp, again);
    return slice_equal(text, slice_of_text(again)) ? NULL : damaged;
}

int credimus_stamp_read(const char *text, size_t size, struct credimus_stamp *stamp, const char **fault) {
    struct credimus_stamp parsed = {0};
    const char *flaw = stamp_parse(slice_of(text, size), &parsed);
    if (flaw != NULL) return (int)library_refuse(STATUS_BAD_FORMAT, flaw, fault);
    *stamp = parsed;
    return 0;
}

/* Subjects. */

/* Whether it is one of the `words`, each of which a blank ends, or has at least the first `least` letters of one. */
static bool sample_spells(struct slice word, const char *words, size_t least) {
    for (struct slice rest = slice_of_text(words); rest.bytes > 0; (void)sample_skip(&rest, " ")) {
        const struct slice known = sample_take(&rest, sample_is_letter);
        size_t same = 0;
        while (same < word.bytes && same < known.bytes && (word.data[same] | ' ') == known.data[same]) same++;
        if (same == word.bytes && (same == known.bytes || same >= least)) return true;
    }
    return false;
}

/* With a digit, and no letters but those of exponents, dates and times. */
static bool sample_looks_like_value(struct slice rest) {
    static const char months[] =
        "january february march april may june july august september october november december "
        "mrz mai juni juli oktober dezember enero abril agosto diciembre janvier mars avril juin juillet ";
    bool has_digit = false;
    while (rest.bytes > 0) {
        const struct slice word = sample_take(&rest, sample_is_letter);
        if (word.bytes == 0) {
            has_digit |= sample_is_digit(rest.data[0]);
            rest = slice_of(rest.data + 1, rest.bytes - 1);
        } else if (!sample_spells(word, months, 3) && !(has_digit && sample_spells(word, "e t z am pm ", 1))) {
            return false;
        }
    }
    return has_digit;
}

int credimus_needs_apostrophe(const char *subject, size_t size) {
    const struct slice text = slice_of(subject, size);
    struct slice rest = text;
    if (size == 0) return false;
    (void)sample_skip(&rest, "-");
    const struct slice digits = sample_take(&rest, sample_is_digit);
    if (digits.bytes > 0 && rest.bytes == 0)
        return digits.bytes > SAMPLE_DIGITS_MAX || (digits.data[0] == '0' && size > 1);
    const uint8_t lead = text.data[0];
    return lead <= ' ' || lead == '=' || lead == '+' || lead == '-' || lead == '@' || lead == '\'' ||
           sample_spells(text, "true false wahr falsch vrai faux verdadero falso na nan null none ", SIZE_MAX) ||
           sample_looks_like_value(text);
}
