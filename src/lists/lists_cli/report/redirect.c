#include "lists_cli/report/redirect.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#include "lists_cli/report/courier.h"

/* The timer may be waiting for the old name, for one call. */
enum { REDIRECT_WAIT_MS = 25000 };

struct redirect {
    const char *directory, *token, *member;
    uint64_t lines;
    enum status status;
    struct config_detail *detail;
};

/* A line is in the new spool for good before it leaves the old one. */
static enum status redirect_lines(struct redirect *redirect, struct spool *from, const struct spool *to) {
    for (struct slice lines;;) {
        enum status status = spool_next(from, &lines);
        if (status != STATUS_OK) return status == STATUS_NOT_FOUND ? STATUS_OK : status;
        TRY(spool_append(to, lines));
        TRY(spool_sync(to));
        TRY(spool_drop(from));
        for (size_t i = 0; i < lines.bytes; i++) redirect->lines += lines.data[i] == '\n';
    }
}

static void redirect_spool(struct redirect *redirect, const char *label, const char *new_label) {
    struct spool from = spool_of(redirect->directory, label);
    const struct spool to = spool_of(redirect->directory, new_label);
    enum status status = spool_hold(&from, REDIRECT_WAIT_MS);
    bool is_held = status == STATUS_OK;
    if (is_held) status = redirect_lines(redirect, &from, &to);
    if (status != STATUS_OK) {
        redirect->status = status;
        config_detail_set(redirect->detail, "the spool %s can't be moved: %s", from.stem,
                          status == STATUS_IO ? strerror(errno) : status_text(status));
    }
    if (is_held) spool_release(&from);
}

static void redirect_visit(void *context, const char *label, uint64_t changed_s) {
    struct redirect *redirect = context;
    struct courier_address address;
    json_t *texts = courier_read_label(label, &address);
    (void)changed_s;
    if (texts != NULL && address.token != NULL && strcmp(address.token, redirect->token) == 0 &&
        strcmp(address.member, redirect->member) != 0) {
        address.member = redirect->member;
        char *new_label = courier_label(&address);
        if (new_label != NULL) redirect_spool(redirect, label, new_label);
        free(new_label);
    }
    json_decref(texts);
}

enum status redirect_spools(const char *directory, const char *token, const char *member, uint64_t *ret_lines,
                            struct config_detail *ret_detail) {
    struct redirect redirect = {directory, token, member, .detail = ret_detail};
    *ret_lines = 0;
    if (access(directory, F_OK) != 0) return STATUS_OK;
    TRY(spool_prepare(directory, ret_detail));
    (void)spool_each(directory, redirect_visit, &redirect);
    *ret_lines = redirect.lines;
    return redirect.status;
}
