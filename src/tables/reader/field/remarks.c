/* Remarks (reader/field/remarks.h). */
#include "reader/field/remarks.h"

#include <stdio.h>

#include "codec/utf8.h"
#include "text/scan.h"
#include "text/words.h"

static bool remarks_is_letter(uint8_t byte) { return (uint8_t)((byte | 0x20) - 'a') < 26 || byte >= 0x80; }

/* FNV-1a of the letters. A word has three of them in a row, and a blank before it. */
static uint64_t remarks_digest(struct slice text, uint32_t *ret_words) {
    uint64_t digest = UINT64_C(0xcbf29ce484222325);
    uint32_t run = 0;
    bool is_new = true;
    *ret_words = 0;
    for (size_t i = 0; i < text.bytes; i++) {
        run = remarks_is_letter(text.data[i]) ? run + 1 : 0;
        is_new |= text.data[i] == ' ';
        if (run > 0) digest = (digest ^ (text.data[i] | 0x20)) * UINT64_C(0x100000001b3);
        if (run != 3 || !is_new) continue;
        ++*ret_words;
        is_new = false;
    }
    return digest;
}

static void remarks_keep(struct remark *remark, struct slice text) {
    const char *before = text.bytes > REMARK_BYTES ? "..." : "";
    size_t room = REMARK_BYTES - strlen(before);
    if (text.bytes > room) text = slice_of(text.data + text.bytes - room, room);
    while (text.bytes > 0 && (text.data[0] & 0xc0) == 0x80) text = slice_of(text.data + 1, text.bytes - 1);
    (void)snprintf(remark->text, sizeof remark->text, "%s%.*s", before, (int)text.bytes, (const char *)text.data);
    for (char *at = remark->text; *at != '\0' && !utf8_valid(text); at++)
        if ((uint8_t)*at >= 0x80) *at = '?';
}

struct remark *remarks_add(struct remarks *remarks, struct column column, struct slice text) {
    uint32_t words, at = 0;
    uint64_t digest = remarks_digest(text, &words);
    while (at < remarks->count && remarks->list[at].digest != digest) at++;
    if (at == remarks->count) {
        if (words == 0 || (!scan_has(text, " ") && scan_before(text, "./\\@").bytes + 1 < text.bytes)) return NULL;
        if (words == 1 && column.name.bytes > 0 &&
            !words_occur(column.name, "remark*|comment*|note*|desc*|context|detail*|reason|info|summary|bemerkung*|"
                                      "kommentar*|hinweis*|comentari*|remarque*"))
            return NULL;
        remarks->has_more |= at == REMARKS_KEPT;
        if (at == REMARKS_KEPT) return NULL;
        (void)names_add(&remarks->columns, column.name);
        remarks->list[remarks->count++].digest = digest;
        remarks_keep(&remarks->list[at], text);
    }
    remarks->list[at].count++;
    return &remarks->list[at];
}

void remarks_view(const struct remarks *remarks, struct remarks_view *ret_view) {
    *ret_view =
        (struct remarks_view){.columns = remarks->columns, .distinct = remarks->count, .has_more = remarks->has_more};
    for (uint32_t i = 0; i < remarks->count; i++) {
        struct remark remark = remarks->list[i];
        for (struct remark *shown = ret_view->rarest; shown < ret_view->rarest + REMARKS_SHOWN && remark.count > 0;
             shown++) {
            if (shown->count > 0 && shown->count <= remark.count) continue;
            struct remark pushed = *shown;
            *shown = remark;
            remark = pushed;
        }
    }
}
