/* What a follower keeps of its owner's word besides the member's answers: the host's last good allow list, the file `lifted`, its
 * lineage, and its settings for readers. And the log of changes. A part of follow/follower.h. */
#include <inttypes.h>
#include <stdlib.h>

#include "base/check.h"
#include "follow/follower.h"
#include "follow/host_clock.h"
#include "home/keys.h"
#include "home/log.h"

/* The log. */

/* Of one update. Bans come a few at a time, and public lists by the thousand. */
enum { FOLLOWER_NAMED_MAX = 50 };

static void follower_name_override(const char *where, const struct override *before, const struct override *after) {
    char room[PREFIX_TEXT_BYTES];
    node_log(LOG_INFO, "%s is %s %s", override_text(after != NULL ? after : before, room),
             after != NULL ? "freed by" : "no longer freed by", where);
}

/* The first list is not named entry by entry. */
void follower_name_entry(void *context, struct slice text, const struct list_entry *entry) {
    static const char *const lists[] = {"a wider entry", "the group's list", "the own list", "both lists"};
    struct list_follower *follower = context;
    const struct blocklist_choice *choice = &follower->outlets.choice;
    enum list_place place = entry != NULL ? list_entry_place(entry) : LIST_ABSENT;
    struct subject subject;
    unsigned sides = 1;
    if (follower->named++ >= FOLLOWER_NAMED_MAX) {
        follower->unnamed[entry != NULL]++;
        return;
    }
    subject_of(text, &subject);
    if (entry == NULL) {
        node_log(LOG_INFO, "%s is no longer listed", subject.text);
        return;
    }
    if (follower->own != NULL) sides = overlay_sides_blocking(&follower->own->copy.overlay, text);
    if (!(place == LIST_LISTED || (place == LIST_DISPUTED && choice->takes_disputed)) ||
        entry->support < choice->min_support)
        node_log(LOG_INFO, "%s is left out%s", subject.text,
                 place == LIST_DISPUTED ? ": an objection holds it back" : "");
    else if (allowlist_covers(&follower->outlets.allowed, &subject))
        node_log(LOG_INFO, "%s is on %s, but the owner has freed it", subject.text, lists[sides]);
    else
        node_log(LOG_INFO, "%s is blocked by %s", subject.text, lists[sides]);
}

void follower_count_entries(struct list_follower *follower) {
    if (follower->named > FOLLOWER_NAMED_MAX)
        node_log(LOG_INFO, "further entries: %" PRIu64 " have come or changed, and %" PRIu64 " have gone",
                 follower->unnamed[1], follower->unnamed[0]);
    follower->named = follower->unnamed[0] = follower->unnamed[1] = 0;
}

/* Changes. */

static void follower_note_freed(struct list_follower *follower, const struct override *override) {
    if (override->reach == OVERRIDE_NETWORK && (override->kinds & ALLOW_KIND(SUBJECT_ADDRESS)) != 0)
        lifted_add(&follower->lifted, override->network, host_clock_us() / 1000000);
}

void follower_on_override(void *context, enum override_origin origin, const struct override *before,
                          const struct override *after) {
    struct list_follower *follower = context;
    char room[PREFIX_TEXT_BYTES];
    bool is_lift = origin == OVERRIDE_LIFTED;
    if (origin > OVERRIDE_LIFTED) return;
    /* A member that has gone back has the lifts that later bans have overtaken, and fail2ban must not lift those. */
    if (is_lift && after != NULL && follower->own->copy.overrides.is_forgetful &&
        after->time_s < follower->own->heard_us / 1000000)
        return;
    if (is_lift ? after == NULL : before != NULL && after != NULL) return;
    if (after != NULL) follower_note_freed(follower, after);
    if (!follower->logs_changes || follower->own->copy.overrides.position == 0) return;
    if (is_lift)
        node_log(LOG_INFO, "the ban of %s is lifted", override_text(after, room));
    else
        follower_name_override(origin == OVERRIDE_ALLOWED ? "the member's allow list" : "the member's objection",
                               before, after);
}

struct follower_allowing {
    struct list_follower *follower;
    const struct allowed_part *part;
};

static void follower_on_allowed(void *context, const struct override *before, const struct override *after) {
    const struct follower_allowing *allowing = context;
    if (after != NULL) follower_note_freed(allowing->follower, after);
    if (allowing->follower->logs_changes && allowing->follower->outlets.has_begun)
        follower_name_override(allowing->part->place, before, after);
}

void follower_allow(struct list_follower *follower, struct allowed_part *part, struct override_set next) {
    if (!override_set_replace(&part->set, next, follower_on_allowed, &(struct follower_allowing){follower, part}))
        return;
    follower->is_allowed_unsaved = follower->is_allowed_unshown = true;
}

void follower_show_allowed(struct list_follower *follower) {
    if (follower->is_allowed_unshown) outlets_show_allowed(&follower->outlets);
    follower->is_allowed_unshown = false;
    if (follower->files_trouble.text[0] == '\0') follower_save_files(follower);
}

/* The files. */

void follower_load_allowed(struct list_follower *follower) {
    size_t bytes = 0;
    uint8_t *data = journal_read(follower->journal.directory, LIFTED_FILE, &bytes);
    if (data != NULL) lifted_read(&follower->lifted, slice_of(data, bytes));
    follower->lifted.is_unsaved = false;
    free(data);
    data = journal_read(follower->journal.directory, HOST_ALLOWED_FILE, &bytes);
    if (data != NULL && host_allowed_read(&follower->allowed, slice_of(data, bytes)) != STATUS_OK) {
        node_log(LOG_WARNING, "%s/" HOST_ALLOWED_FILE " is damaged, and is not used", follower->journal.directory);
        follower->is_allowed_unsaved = true;
    }
    free(data);
    follower->is_allowed_unshown = true;
}

/* Frees the text. False if it has failed. */
static bool follower_save(struct list_follower *follower, const char *name, unsigned mode, struct text *text) {
    char path[CONFIG_PATH_BYTES + 16];
    (void)snprintf(path, sizeof path, "%s/%s", follower->journal.directory, name);
    CHECK(!text->failed);
    enum status status = file_replace(path, mode, slice_of(text->data, text->bytes), &follower->files_trouble);
    text_free(text);
    return status == STATUS_OK;
}

void follower_save_files(struct list_follower *follower) {
    struct lineage *lineage = follower->settings.lineage;
    follower->files_trouble.text[0] = '\0';
    if (lineage != NULL && lineage->is_unsaved) {
        struct text text = {0};
        lineage_put(lineage, &text);
        lineage->is_unsaved = !follower_save(follower, LINEAGE_FILE, 0600, &text);
    }
    follower_save_history(follower);
    if (follower->lifted.is_unsaved) {
        struct text text = {0};
        lifted_put(&follower->lifted, host_clock_us() / 1000000, &text);
        follower->lifted.is_unsaved = !follower_save(follower, LIFTED_FILE, 0644, &text);
    }
    if (follower->is_allowed_unsaved) {
        struct text text = {.is_unbounded = true};
        host_allowed_put(&follower->allowed, &text);
        follower->is_allowed_unsaved = !follower_save(follower, HOST_ALLOWED_FILE, 0600, &text);
    }
    if (follower->are_settings_unsaved) {
        const struct blocklist_choice *choice = &follower->outlets.choice;
        struct stored_settings settings = {.has_own = follower->own != NULL,
                                           .expire_us = follower->expire_us,
                                           .min_support = choice->min_support,
                                           .types = choice->types,
                                           .takes_disputed = choice->takes_disputed};
        struct text text = {0};
        memcpy(settings.trouble, follower->trouble, sizeof settings.trouble);
        stored_settings_put(&settings, &text);
        follower->are_settings_unsaved = !follower_save(follower, STORED_SETTINGS_FILE, 0600, &text);
    }
}
