/* A shortcut is worth its lines only while it saves time. Linked into credimus with --wrap, this lets bench/shortcuts.py
 * switch each one off in a running member: by a file of its name in the folder $SHORTCUTS_OFF. */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "http/read_ahead.h"
#include "machine/memos.h"

/* NOLINTBEGIN(bugprone-reserved-identifier) */
__typeof__(memos_clear) __real_memos_clear, __wrap_memos_clear;
__typeof__(memos_find) __real_memos_find, __wrap_memos_find;
__typeof__(record_belief_put_by) __real_record_belief_put_by, __wrap_record_belief_put_by;
__typeof__(read_ahead_init) __real_read_ahead_init, __wrap_read_ahead_init;
__typeof__(read_ahead_next) __real_read_ahead_next, __wrap_read_ahead_next;

static bool uses_memos, uses_stencils, reads_ahead;

static bool shortcut_is_on(const char *name) {
    char path[4096];
    const char *folder = getenv("SHORTCUTS_OFF");
    if (folder == NULL) return true;
    (void)snprintf(path, sizeof path, "%s/%s", folder, name);
    return access(path, F_OK) != 0;
}

void __wrap_memos_clear(struct memo memos[MEMOS]) {
    uses_memos = shortcut_is_on("memos");
    uses_stencils = shortcut_is_on("stencils");
    __real_memos_clear(memos);
}

struct memo *__wrap_memos_find(struct memo memos[MEMOS], const struct row *row) {
    return uses_memos ? __real_memos_find(memos, row) : NULL;
}

void __wrap_record_belief_put_by(struct writer *writer, struct record_stencil *stencil,
                                 const struct record_belief *belief) {
    if (uses_stencils)
        __real_record_belief_put_by(writer, stencil, belief);
    else
        record_belief_put(writer, RECORD_QUESTION, belief);
}

void __wrap_read_ahead_init(struct read_ahead *ahead, const struct http *http, const struct form_list *list,
                            const struct draft *blank) {
    reads_ahead = shortcut_is_on("read_ahead");
    __real_read_ahead_init(ahead, http, list, blank);
}

enum status __wrap_read_ahead_next(struct read_ahead *ahead, struct form_list *list, struct draft **ret_draft,
                                   struct refusal *ret_refusal) {
    if (reads_ahead) return __real_read_ahead_next(ahead, list, ret_draft, ret_refusal);
    *ret_draft = &ahead->items[0].draft;
    return form_list_next(list, *ret_draft, ret_refusal);
}
/* NOLINTEND(bugprone-reserved-identifier) */
