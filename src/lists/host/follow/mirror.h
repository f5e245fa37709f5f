/* A public list should need no more than a web server. A **mirror** is a directory of static files from which followers and
 * the timer work (docs/clients/formats.md, "Mirror"). All of them but the head are signed, so it can only delay.
 *
 * Invariants, also after a crash: every delta that the head names is there, and never changes. From the certificate, the head's
 * deltas lead to the newest height. The directory holds little more than twice the list.
 *
 * Only the certificate is synced, so the deltas begin anew after a reboot. */
#ifndef FOLLOW_MIRROR_H
#define FOLLOW_MIRROR_H

#include "follow/copy.h"
#include "home/config.h"

struct list_mirror;

/* Makes DIRECTORY/v1/topics/TOPIC. A list with a stricter marking than `marking` is withdrawn. STATUS_IO. */
enum status mirror_open(const char *directory, struct slice topic, enum marking marking,
                        struct list_mirror **ret_mirror, struct config_detail *ret_detail) MUST_USE;
/* After COPY_NEWER. It only remembers. */
void mirror_note(struct list_mirror *mirror, const struct copy_outcome *outcome);
/* Publishes what is new. Call it at most once a second, since web servers tell files apart by their second. With `is_last`,
 * the certificate does not wait for further changes. */
void mirror_tend(struct list_mirror *mirror, struct verified_copy *copy, uint64_t now_ms, bool is_last);
/* NULL: none. */
const char *mirror_trouble(const struct list_mirror *mirror);
void mirror_close(struct list_mirror *mirror);

#endif
