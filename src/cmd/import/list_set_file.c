/* Describing a set of lists (cmd/import/list_set_file.h). */
#include "cmd/import/list_set_file.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "cmd/options.h"
#include "home/keys.h"
#include "import/secrets.h"
#include "text/scan.h"
#include "wire/field.h"

#define LIST_SET_KEYS    "url publisher terms interval auth auth-header user ca cert copies enabled stale-after"
#define LIST_SET_LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"

enum { LIST_SET_VALUE_BYTES_MAX = 2048, LIST_SET_WITNESSES_USUAL = 2 };

static uint32_t list_set_find(const struct list_set_draft *draft, struct slice name) {
    uint32_t at = 0;
    while (at < draft->count && !slice_equal(slice_of_text(draft->lists[at].name), name)) at++;
    return at;
}

/* Files. Messages quote no values, since a URL may hold a key. */

struct list_set_parser {
    struct list_set_draft *draft;
    struct list_description *list; /* NULL above the first */
    uint64_t named;                /* the lists that this file has had, as bits */
    uint32_t given;                /* the settings that this section has had */
};

/* Each returns what is wrong, or NULL. */

static const char *list_set_take_name(struct list_set_parser *parser, struct slice line) {
    struct list_set_draft *draft = parser->draft;
    if (!scan_suffix(&line, "]")) return "a list begins with [NAME], on a line of its own";
    struct slice name = scan_trim(line);
    if (!scan_only(name, LIST_SET_LETTERS) || name.bytes > LIST_SET_NAME_BYTES_MAX)
        return "a list's name has 1 to 64 letters, digits, dots, dashes or underscores";
    uint32_t at = list_set_find(draft, name);
    if (at == LIST_SET_DESCRIBED_MAX) return "there are too many lists";
    if ((parser->named >> at & 1) != 0) return "this file has a list of that name already";
    if (at == draft->count) memcpy(draft->lists[draft->count++].name, name.data, name.bytes);
    parser->named |= UINT64_C(1) << at;
    parser->list = &draft->lists[at];
    parser->given = 0;
    return NULL;
}

static const char *list_set_take_witnesses(struct list_set_parser *parser, struct slice key, const char *value) {
    uint64_t witnesses;
    if (!scan_is(key, "witnesses")) return "only `witnesses` can stand above the first [NAME]";
    if (parser->given++ != 0) return "this setting is given twice";
    if (options_number(value, 1, LIST_SET_MAX, &witnesses) != STATUS_OK)
        return "`witnesses` takes a whole number from 1 to 32";
    parser->draft->witnesses = (uint32_t)witnesses;
    return NULL;
}

static const char *list_set_check_value(enum list_setting setting, const char *value) {
    bool is_path = setting == LIST_AUTH || setting == LIST_CA || setting == LIST_CERT;
    if (is_path && value[0] != '/') return "this setting takes the absolute path of a file";
    if (setting == LIST_URL && value[0] != '/' && strstr(value, "://") == NULL)
        return "`url` takes a URL that starts with https://, or an absolute path";
    if (setting == LIST_URL && value[0] != '/' && strchr(value, ' ') != NULL)
        return "a URL has no blanks, and a comment needs a line of its own";
    if (setting == LIST_ENABLED && !scan_is(slice_of_text(value), "yes no")) return "`enabled` takes yes or no";
    return NULL;
}

/* An empty value takes back what an earlier file has set. */
static const char *list_set_take_setting(struct list_set_parser *parser, struct slice line) {
    char value[LIST_SET_VALUE_BYTES_MAX + 1] = "";
    if (!scan_has(line, "=")) return "a line is a [NAME], a KEY = VALUE or a # comment";
    struct slice key = scan_until(&line, "="), text = scan_unquote(scan_trim(line));
    if (text.bytes > 0 && !field_text_valid(text, LIST_SET_VALUE_BYTES_MAX))
        return "the value is too long, or has a control character";
    if (text.bytes > 0) memcpy(value, text.data, text.bytes);
    if (parser->list == NULL) return list_set_take_witnesses(parser, key, value);
    int setting = scan_rank(key, LIST_SET_KEYS);
    if (setting < 0)
        return scan_is(key, "witnesses") ? "`witnesses` belongs above the first [NAME]"
                                         : "unknown setting; a list has these: " LIST_SET_KEYS;
    if ((parser->given >> setting & 1) != 0) return "this setting is given twice";
    parser->given |= UINT32_C(1) << setting;
    parser->list->settings[setting] = text.bytes > 0 ? text_pages_keep(&parser->draft->texts, value) : NULL;
    return text.bytes > 0 ? list_set_check_value((enum list_setting)setting, value) : NULL;
}

enum status list_set_parse(struct list_set_draft *draft, const char *name, struct slice text,
                           struct config_detail *ret_detail) {
    struct list_set_parser parser = {.draft = draft};
    for (unsigned number = 1; text.bytes > 0; number++) {
        struct slice line = scan_trim(scan_line(&text));
        if (line.bytes == 0 || scan_begins(line, "#;")) continue;
        const char *wrong = (scan_prefix(&line, "[") ? list_set_take_name : list_set_take_setting)(&parser, line);
        if (wrong == NULL) continue;
        config_detail_set(ret_detail, "%s:%u: %s", name, number, wrong);
        return STATUS_BAD_FORMAT;
    }
    return STATUS_OK;
}

enum status list_set_read(struct list_set_draft *draft, const char *path, struct config_detail *ret_detail) {
    size_t bytes;
    char *text = malloc(LIST_SET_FILE_BYTES_MAX);
    CHECK(text != NULL);
    enum status status = file_read_text(path, text, LIST_SET_FILE_BYTES_MAX, &bytes, ret_detail);
    if (status == STATUS_OK) status = list_set_parse(draft, path, slice_of(text, bytes), ret_detail);
    free(text);
    return status;
}

void list_set_draft_free(struct list_set_draft *draft) { text_pages_free(&draft->texts); }

/* Lists without a name. All members see a name, so it is only a URL's host, or the name of a file. */

struct list_description *list_set_add_place(struct list_set_draft *draft, const char *place) {
    char shown[FEED_NAME_BYTES], name[LIST_SET_NAME_BYTES_MAX + 1];
    if (draft->count == LIST_SET_DESCRIBED_MAX) return NULL;
    secrets_name_place(place, shown, sizeof shown);
    const char *file = strrchr(place, '/');
    struct slice stem = options_is_url(place) ? scan_before(slice_of_text(strstr(shown, "://") + 3), "/")
                                              : slice_of_text(file != NULL ? file + 1 : place);
    int bytes = snprintf(name, sizeof name - 4, "%.*s", (int)stem.bytes, (const char *)stem.data);
    if (bytes == 0) name[bytes++] = '_';
    if (bytes > (int)sizeof name - 5) bytes = (int)sizeof name - 5;
    name[bytes] = '\0';
    for (int i = 0; i < bytes; i++)
        if (strchr(LIST_SET_LETTERS ":", name[i]) == NULL) name[i] = '_';
    for (uint8_t number = 2; list_set_find(draft, slice_of_text(name)) < draft->count; number++)
        (void)snprintf(name + bytes, sizeof name - (size_t)bytes, "#%u", (unsigned)number);
    struct list_description *list = &draft->lists[draft->count++];
    memcpy(list->name, name, sizeof name);
    list->settings[LIST_URL] = place;
    return list;
}

/* The set. */

static bool list_set_is_enabled(const struct list_description *list) {
    return list->settings[LIST_ENABLED] == NULL || scan_is(slice_of_text(list->settings[LIST_ENABLED]), "yes");
}

static enum status list_set_refuse(struct config_detail *ret_detail, const char *name, const char *wrong) {
    config_detail_set(ret_detail, "list %s: %s", name, wrong);
    return STATUS_BAD_VALUE;
}

/* The slowest recorded list rested for a week. A file is its owner's business. */
static bool list_set_fill_staleness(const char *given, struct set_list *list) {
    const char *text = given != NULL ? given : options_is_url(list->place) ? "30d" : "never";
    uint64_t stale_us = 0;
    bool is_never = strcmp(text, "never") == 0;
    if (!is_never && options_duration(text, &stale_us) != STATUS_OK) return false;
    list->stale_s = stale_us / 1000000;
    return is_never || list->stale_s >= LIST_SET_COPY_S;
}

static enum status list_set_fill(const struct list_description *from, struct set_list *list,
                                 struct config_detail *ret_detail) {
    const char *const *settings = from->settings;
    uint64_t interval_us = list->interval_s * 1000000;
    if (settings[LIST_URL] == NULL) return list_set_refuse(ret_detail, from->name, "it has no url");
    if (settings[LIST_INTERVAL] != NULL && options_duration(settings[LIST_INTERVAL], &interval_us) != STATUS_OK)
        return list_set_refuse(ret_detail, from->name,
                               "an interval is seconds, or a number with s, m, h or d (like 2h)");
    list->interval_s = (interval_us + 999999) / 1000000;
    if (list->interval_s > LIST_SET_INTERVAL_S_MAX)
        return list_set_refuse(ret_detail, from->name, "an interval is at most 1d, since a copy counts for two days");
    memcpy(list->name, from->name, sizeof list->name);
    list->place = settings[LIST_URL] + (strncmp(settings[LIST_URL], "file:///", 8) == 0 ? 7 : 0);
    if (!list_set_fill_staleness(settings[LIST_STALE_AFTER], list))
        return list_set_refuse(ret_detail, from->name, "`stale-after` takes never, or a time of at least 2d");
    list->publisher = settings[LIST_PUBLISHER];
    list->terms = settings[LIST_TERMS];
    list->access.secret_file = settings[LIST_AUTH];
    list->access.header = settings[LIST_AUTH_HEADER];
    list->access.user = settings[LIST_USER];
    list->access.certificate_file = settings[LIST_CERT];
    list->access.is_in_url = strstr(list->place, FEED_KEY_MARK) != NULL;
    if (settings[LIST_CA] != NULL) list->access.ca_file = settings[LIST_CA];
    return STATUS_OK;
}

/* Sets of described lists, as bits: each list itself, and all that it copies, also through others or through disabled ones. */
static enum status list_set_trace(const struct list_set_draft *draft, uint64_t ret_origins[LIST_SET_DESCRIBED_MAX],
                                  struct config_detail *ret_detail) {
    for (uint32_t i = 0; i < draft->count; i++) {
        const char *copies = draft->lists[i].settings[LIST_COPIES];
        ret_origins[i] = UINT64_C(1) << i;
        for (struct slice rest = slice_of_text(copies != NULL ? copies : ""); rest.bytes > 0;) {
            struct slice name = scan_until(&rest, ", ");
            uint32_t original = list_set_find(draft, name);
            if (name.bytes == 0) continue;
            if (original == draft->count || original == i)
                return list_set_refuse(ret_detail, draft->lists[i].name,
                                       "`copies` takes the names of other lists of the set");
            ret_origins[i] |= UINT64_C(1) << original;
        }
    }
    for (uint32_t through = 0; through < draft->count; through++)
        for (uint32_t i = 0; i < draft->count; i++)
            if ((ret_origins[i] >> through & 1) != 0) ret_origins[i] |= ret_origins[through];
    return STATUS_OK;
}

enum status list_set_finish(const struct list_set_draft *draft, const struct set_list *usual,
                            struct list_set *ret_set, struct config_detail *ret_detail) {
    uint64_t origins[LIST_SET_DESCRIBED_MAX];
    uint32_t described[LIST_SET_MAX], count = 0;
    TRY(list_set_trace(draft, origins, ret_detail));
    for (uint32_t i = 0; i < draft->count; i++) {
        if (!list_set_is_enabled(&draft->lists[i]) && draft->lists[i].settings[LIST_URL] != NULL) continue;
        if (count == LIST_SET_MAX)
            return list_set_refuse(ret_detail, draft->lists[i].name, "a set has at most 32 lists");
        struct set_list *list = &ret_set->lists[count];
        *list = *usual;
        TRY(list_set_fill(&draft->lists[i], list, ret_detail));
        list->is_copier = origins[i] != UINT64_C(1) << i;
        for (uint32_t before = 0; before < count; before++) {
            if (strcmp(ret_set->lists[before].place, list->place) == 0)
                return list_set_refuse(ret_detail, list->name,
                                       "its address is given twice, and would count as two lists");
            if ((origins[described[before]] & origins[i]) == 0) continue;
            list->kin |= UINT32_C(1) << before;
            ret_set->lists[before].kin |= UINT32_C(1) << count;
        }
        described[count++] = i;
    }
    ret_set->count = count;
    ret_set->witnesses = draft->witnesses > 0 ? draft->witnesses : LIST_SET_WITNESSES_USUAL;
    if (ret_set->witnesses <= count) return STATUS_OK;
    config_detail_set(ret_detail, "an entry takes %u lists, but the set has %u", (unsigned)ret_set->witnesses,
                      (unsigned)count);
    return STATUS_BAD_VALUE;
}
