/* Markings (reader/field/marking.h). */
#include "reader/field/marking.h"

#include "text/scan.h"
#include "text/words.h"

/* What may stand between "TLP" and its level. */
#define MARKING_GAP  " \t:-_=.\"'/([*\xc2\xa0\xef\xbc\x9a\xe2\x80\x93\x94"
#define MARKING_ENDS " \t\r\n,;|.\"'/()[]*!<>_-\\"
/* What may surround a stamp, with long dashes. */
#define MARKING_FRAME MARKING_ENDS "#=:\xe2\x80\x93\x94"

#define MARKING_PROTOCOLS "tlp*|pap|traffic light protocol"
/* Words that restrict wherever they stand, and those that do so only if they are the whole label. */
#define MARKING_PHRASES                                                                                              \
    "do not share|do not distribute|do not redistribute|do not forward|do not publish|do not disclose|don t share|"  \
    "not for distribution|not for redistribution|not for release|not for publication|not to be shared|internal use|" \
    "internal only|official use only|fouo|noforn|eyes only|vs nfd|strictly confidential|company confidential|"       \
    "private and confidential|classification restricted"
#define MARKING_WORDS "confidential|restricted|secret|top secret|official sensitive|cui|embargo*|nda"
/* MISP's taxonomies of restrictions, besides TLP and PAP. */
#define MARKING_TAXONOMIES                                                                                           \
    "iep|iep2 policy|nato|euci|de vs|fr classif|dni ism|ais marking|eu marketop and publicadmin|releasable to|rel to"

/* MARKINGS if it is none. */
static enum marking marking_of_colour(struct slice word) {
    static const char *const colours[MARKINGS] = {"clear|white|green", "amber", "amber strict", "red"};
    enum marking marking = MARKING_GREEN;
    while (marking < MARKINGS && !words_are(word, colours[marking])) marking++;
    return marking;
}

bool marking_is_colour(struct slice word) { return marking_of_colour(word) < MARKINGS; }

bool marking_is_strict_colour(struct slice word) {
    const enum marking marking = marking_of_colour(word);
    return marking > MARKING_GREEN && marking < MARKINGS;
}

/* `marking` is what the text means by itself, or MARKINGS. */
static enum marking marking_settle(struct marking_reader reader, struct slice text, enum marking marking) {
    struct slice meant = guide_map(reader.guide, (struct column){0}, text);
    if (meant.data != text.data && marking_is_colour(meant)) return marking_of_colour(meant);
    if (marking < MARKINGS) return marking;
    if (reader.unknown != NULL) (void)names_add(reader.unknown, text);
    return MARKING_RED;
}

static void marking_skip_gap(struct slice *rest) {
    do {
        while (scan_begins(*rest, MARKING_GAP)) *rest = slice_of(rest->data + 1, rest->bytes - 1);
    } while (scan_prefix(rest, "level") || scan_prefix(rest, "marking") || scan_prefix(rest, "classification") ||
             scan_prefix(rest, "2.0") || scan_prefix(rest, "1.0") || scan_prefix(rest, "v2"));
}

/* Takes the colour that `rest` begins with. */
static enum marking marking_take_colour(struct slice *rest) {
    struct slice colour = words_find(scan_before(*rest, "\n"), "amber strict|amber|clear|white|green|red");
    if (colour.bytes == 0 || colour.data != rest->data) return MARKINGS;
    *rest = slice_of(rest->data + colour.bytes, rest->bytes - colour.bytes);
    return marking_of_colour(colour);
}

/* `text` begins with the name of a protocol, of `bytes` bytes. After a colon there must be a level; "tlp-rules" is a
 * word like any other. PAP's amber and red forbid blocking, which is what a group's list is for. */
static enum marking marking_of_protocol(struct marking_reader reader, struct slice text, size_t bytes) {
    enum { NEAR_BYTES = 96 };
    if (text.bytes > NEAR_BYTES) text.bytes = NEAR_BYTES;
    struct slice rest = slice_of(text.data + bytes, text.bytes - bytes);
    marking_skip_gap(&rest);
    struct slice gap = slice_of(text.data + bytes, text.bytes - bytes - rest.bytes);
    enum marking marking = marking_take_colour(&rest);
    bool is_announced = scan_has(gap, ":") || scan_has(gap, "=");
    if (marking == MARKINGS && (!is_announced || scan_until(&rest, MARKING_ENDS).bytes == 0)) return MARKING_GREEN;
    struct slice whole = slice_of(text.data, text.bytes - rest.bytes);
    while (scan_begins(slice_of(whole.data + whole.bytes - 1, 1), MARKING_ENDS)) whole.bytes--;
    return marking_settle(reader, whole, scan_begins(text, "pP") && marking != MARKING_GREEN ? MARKINGS : marking);
}

static enum marking marking_search(struct marking_reader reader, struct slice text, const char *phrases) {
    enum marking marking = MARKING_GREEN;
    for (struct slice rest = text;;) {
        struct slice found = words_find(rest, phrases);
        if (found.bytes == 0) break;
        rest = slice_of(found.data, rest.bytes - (size_t)(found.data - rest.data));
        if (words_are(found, "tlp*")) found.bytes = strlen("tlp");
        bool is_phrase = words_are(found, MARKING_PHRASES);
        marking = marking_stricter(marking, is_phrase ? marking_settle(reader, found, MARKINGS)
                                                      : marking_of_protocol(reader, rest, found.bytes));
        rest = slice_of(rest.data + found.bytes, rest.bytes - found.bytes);
    }
    return marking;
}

enum marking marking_of_protocols(struct marking_reader reader, struct slice text) {
    return marking_search(reader, text, MARKING_PROTOCOLS);
}

/* Whether `word`, a part of the line, is a clause of its own: after a comment's mark, a colon or a dash, and before punctuation. */
static bool marking_stands_alone(struct slice line, struct slice word) {
    const size_t start = (size_t)(word.data - line.data);
    struct slice before = scan_trim(slice_of(line.data, start));
    const struct slice after = slice_of(word.data + word.bytes, line.bytes - start - word.bytes);
    const struct slice attached = scan_before(after, " \t"), next = scan_trim(after);
    if (before.bytes > 0 && !scan_only(before, MARKING_FRAME) && !scan_suffix(&before, ":") &&
        !scan_suffix(&before, " -"))
        return false;
    return attached.bytes > 0 ? scan_only(attached, MARKING_FRAME)
                              : next.bytes == 0 || scan_begins(next, MARKING_FRAME);
}

/* Unlike "steals confidential data". A heading such as "Restricted (adult) sites" is no stamp either. */
static bool marking_is_stamp(struct slice line, struct slice word) {
    return scan_only(word, "CONFIDETALRS") || words_are(scan_unquote(line), "restricted") ||
           (words_are(word, "confidential") && marking_stands_alone(line, word));
}

enum marking marking_in_text(struct marking_reader reader, struct slice text) {
    enum marking marking = marking_search(reader, text, MARKING_PROTOCOLS "|" MARKING_PHRASES);
    while (text.bytes > 0) {
        const struct slice line = scan_line(&text);
        for (struct slice rest = line, word; (word = words_find(rest, "confidential|restricted")).bytes > 0;) {
            if (marking_is_stamp(line, word))
                marking = marking_stricter(marking, marking_settle(reader, word, MARKINGS));
            rest = slice_of(word.data + word.bytes, rest.bytes - (size_t)(word.data - rest.data) - word.bytes);
        }
    }
    return marking;
}

enum marking marking_of_label(struct marking_reader reader, struct slice label) {
    label = scan_trim(label);
    struct slice rest = label;
    bool is_taxonomy = words_are(scan_until(&rest, ":"), MARKING_TAXONOMIES) && rest.bytes > 0;
    bool is_open =
        is_taxonomy && (words_occur(rest, "unclassified") ||
                        (words_occur(rest, "tlp*|traffic light protocol") && words_occur(rest, "white|clear|green")));
    if ((is_taxonomy && !is_open) || words_are(label, MARKING_WORDS "|internal|private"))
        return marking_settle(reader, label, MARKINGS);
    return marking_in_text(reader, label);
}

enum marking marking_of_level(struct marking_reader reader, struct slice level) {
    struct slice rest = level = scan_unquote(scan_trim(level));
    if (level.bytes == 0 ||
        words_are(level, "-|none|null|n/a|public|unclassified|unrestricted|open|community|everyone"))
        return MARKING_GREEN;
    if (scan_prefix(&rest, "tlp")) marking_skip_gap(&rest);
    enum marking marking = marking_of_colour(rest);
    if (marking == MARKINGS && words_are(level, "pap white|pap clear|pap green")) marking = MARKING_GREEN;
    return marking_settle(reader, level, marking);
}

/* 0, "your organisation only", is TLP:AMBER+STRICT, and 4, a sharing group, is a closed circle like TLP:AMBER. */
enum marking marking_of_distribution(struct marking_reader reader, struct slice number) {
    int distribution = scan_rank(number, "0 1 2 3 4 5");
    if (distribution < 0) return marking_of_level(reader, number);
    return distribution == 0 ? MARKING_AMBER_STRICT : distribution == 4 ? MARKING_AMBER : MARKING_GREEN;
}

bool marking_is_field(struct slice name) {
    return words_occur(name,
                       "tlp*|pap|marking*|traffic light*|confidentiality|restriction*|releasability|share level|"
                       "sharing level|sharing group|security classification|data classification|handling caveat*") ||
           words_are(name, "distribution|event distribution|sharing|handling|sensitivity|dissemination|visibility");
}

bool marking_has_own_colours(struct slice name) { return words_occur(name, "colo*|severity|risk|rag"); }

bool marking_restricts(struct slice label) {
    return marking_of_label((struct marking_reader){0}, label) != MARKING_GREEN;
}
