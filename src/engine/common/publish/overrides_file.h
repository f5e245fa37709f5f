/* Members and hosts must remember a few overrides across a restart, beside those that travel. Each such file is one whole update
 * (publish/overrides.h) that has the file's name in place of a topic, so it needs no format of its own. */
#ifndef PUBLISH_OVERRIDES_FILE_H
#define PUBLISH_OVERRIDES_FILE_H

#include "home/config.h"
#include "publish/overrides.h"

/* Replaces the sets. They are empty if the file is missing, and also if it is damaged, which is logged. */
void overrides_file_load(const char *directory, const char *name, struct override_set sets[OVERRIDE_ORIGINS]);
/* As file_replace. */
enum status overrides_file_save(const char *directory, const char *name,
                                const struct override_set sets[OVERRIDE_ORIGINS],
                                struct config_detail *ret_detail) MUST_USE;

#endif
