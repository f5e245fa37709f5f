/* Describing a set of lists (lists_cli/feed/list_set_file.h). */
#include "lists_cli/feed/list_set_file.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/check.h"
#include "cli/options.h"
#include "feeds/convert.h"
#include "feeds/feed/set_words.h"
#include "home/keys.h"
#include "import/secrets.h"
#include "text/scan.h"
#include "wire/field.h"

#define LIST_SET_KEYS                                                                                                \
    "url publisher terms interval auth auth-header user ca cert copies enabled stale-after alone max-entries allow-http timeout dates timezone column map only midnight"
#define LIST_SET_YES     "yes true"
#define LIST_SET_NO      "no false"
#define LIST_SET_LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"

enum { LIST_SET_VALUE_BYTES_MAX = 2048, LIST_SET_WITNESSES_USUAL = 2, LIST_SET_TIMEOUT_S_MAX = 86400 };

static uint32_t list_set_find(const struct list_set_draft *draft, struct slice name) {
    uint32_t at = 0;
    while (at < draft->count && !slice_equal(slice_of_text(draft->lists[at].name), name)) at++;
    return at;
}

/* `list` is NULL if the slip stops none. */
static void list_set_note_slip(struct list_set_draft *draft, struct list_description *list, const char *line,
                               const char *wrong) {
    struct config_detail detail;
    config_detail_set(&detail, "%s: %s", line, wrong);
    const char *slip = text_pages_keep(&draft->texts, detail.text);
    if (draft->slips++ == 0) draft->slip = slip;
    if (list != NULL && list->slip == NULL) list->slip = slip;
}

static uint64_t list_set_digest(uint64_t digest, const char *text) {
    return 31 * digest + (text != NULL ? convert_digest(slice_of_text(text)) : 0);
}

/* Files. Messages quote no values, since a URL may hold a key. */

struct list_set_parser {
    struct list_set_draft *draft;
    const char *line;
    struct list_description *list;          /* NULL above the first */
    bool is_lost;                           /* it is unclear which list the lines up to the next [NAME] are about */
    uint32_t given[LIST_SET_DESCRIBED_MAX]; /* by list, the settings that this file has had */
    uint32_t given_above;
};

/* Each returns what is wrong, or NULL. */

/* A broken header stops the list that it seems to name, since the lines below it might have turned that off. */
static const char *list_set_take_name(struct list_set_parser *parser, struct slice line) {
    struct list_set_draft *draft = parser->draft;
    const char *wrong = NULL;
    bool is_opened = scan_prefix(&line, "["), is_closed = scan_suffix(&line, "]");
    struct slice whole = scan_trim(line), name = scan_before(whole, " \t]");
    bool is_a_name = scan_only(name, LIST_SET_LETTERS) && name.bytes <= LIST_SET_NAME_BYTES_MAX;
    parser->list = NULL;
    parser->is_lost = true;
    if (!is_opened || !is_closed)
        wrong = "a list begins with [NAME], on a line of its own";
    else if (!is_a_name || name.bytes < whole.bytes)
        wrong = "a list's name has 1 to 64 letters, digits, dots, dashes or underscores";
    if (!is_a_name) return wrong;
    uint32_t at = list_set_find(draft, name);
    if (at == LIST_SET_DESCRIBED_MAX) return "there are too many lists";
    if (at == draft->count) memcpy(draft->lists[draft->count++].name, name.data, name.bytes);
    parser->list = &draft->lists[at];
    parser->list->line = parser->line;
    parser->is_lost = wrong != NULL;
    return wrong;
}

static const char *list_set_take_above(struct list_set_parser *parser, struct slice key, const char *value) {
    uint64_t number;
    int setting = scan_rank(key, "witnesses max-entries");
    if (setting < 0) return "only `witnesses` and `max-entries` can stand above the first [NAME]";
    if ((parser->given_above >> setting & 1) != 0) return "this setting is given twice";
    parser->given_above |= UINT32_C(1) << setting;
    if (options_number(value, 1, setting == 0 ? LIST_SET_MAX : LIST_SET_ENTRIES_MAX, &number) != STATUS_OK)
        return setting == 0 ? "`witnesses` takes a whole number from 1 to 32"
                            : "`max-entries` takes a whole number from 1 to 1000000";
    if (setting == 0) {
        parser->draft->witnesses = (uint32_t)number;
        parser->draft->witnesses_line = parser->line;
    } else {
        parser->draft->entries_max = number;
    }
    return NULL;
}

static const char *list_set_check_value(enum list_setting setting, const char *value) {
    bool is_path = setting == LIST_AUTH || setting == LIST_CA || setting == LIST_CERT;
    bool is_switch = setting == LIST_ENABLED || setting == LIST_ALONE || setting == LIST_ALLOW_HTTP;
    if (is_path && value[0] != '/') return "this setting takes the absolute path of a file";
    if (setting == LIST_URL && value[0] != '/' && strstr(value, "://") == NULL)
        return "`url` takes a URL that starts with https://, or an absolute path";
    if (setting == LIST_URL && value[0] != '/' && strchr(value, ' ') != NULL) return "a URL has no blanks";
    if (is_switch && !scan_is(slice_of_text(value), LIST_SET_YES " " LIST_SET_NO))
        return "this setting takes yes or no";
    return NULL;
}

/* A zone's name would hold for the whole process. */
static const char *list_set_take_rule(struct list_description *list, enum list_setting setting, const char *value) {
    if (list->guide == NULL) list->guide = calloc(1, sizeof *list->guide);
    CHECK(list->guide != NULL);
    list->guide_digest = list_set_digest(list->guide_digest + setting, value);
    if (setting == LIST_COLUMN) return guide_add_column(list->guide, value) ? NULL : "`column` takes ROLE=NAME";
    if (setting == LIST_MAP) return guide_add_map(list->guide, value) ? NULL : "`map` takes [COLUMN:]VALUE=WORD";
    if (setting == LIST_ONLY) return guide_add_choice(list->guide, value) ? NULL : "`only` takes COLUMN=VALUE";
    if (setting == LIST_TIMEZONE)
        return scan_begins(slice_of_text(value), "+-") && moment_set_zone(&list->guide->times, value)
                   ? NULL
                   : "`timezone` takes an offset like +02:00";
    if (setting == LIST_MIDNIGHT)
        return moment_set_midnight(&list->guide->times, value) ? NULL : "`midnight` takes end or start";
    return moment_set_order(&list->guide->times, value) ? NULL : "`dates` takes dmy, mdy or ymd";
}

/* A comment begins a word, and none is within quotes. Texts that are only shown may have a semicolon anywhere. */
static struct slice list_set_uncommented(struct slice text, const char *marks) {
    const uint8_t *quote = scan_begins(text, "\"'") ? memchr(text.data + 1, text.data[0], text.bytes - 1) : NULL;
    for (size_t at = quote != NULL ? (size_t)(quote - text.data) : 1; at < text.bytes; at++)
        if (text.data[at - 1] <= ' ' && scan_begins(slice_of(text.data + at, 1), marks))
            return scan_trim(slice_of(text.data, at));
    return scan_begins(text, marks) ? slice_of(text.data, 0) : text;
}

/* An empty value takes back what an earlier file has set. */
static const char *list_set_take_setting(struct list_set_parser *parser, struct slice line) {
    char value[LIST_SET_VALUE_BYTES_MAX + 1] = "";
    struct list_description *list = parser->list;
    parser->is_lost = !scan_has(line, "=");
    if (parser->is_lost) return "a line is a [NAME], a KEY = VALUE or a # comment";
    struct slice key = scan_until(&line, "=");
    struct slice text =
        scan_unquote(list_set_uncommented(scan_trim(line), scan_is(key, "publisher terms") ? "#" : "#;"));
    if (text.bytes > 0 && !field_text_valid(text, LIST_SET_VALUE_BYTES_MAX))
        return "the value is too long, or has a control character";
    if (text.bytes > 0) memcpy(value, text.data, text.bytes);
    if (list == NULL) return list_set_take_above(parser, key, value);
    int setting = scan_rank(key, LIST_SET_KEYS);
    if (scan_is(key, "witnesses")) {
        list_set_note_slip(parser->draft, NULL, parser->line, "`witnesses` belongs above the first [NAME]");
        parser->draft->has_doubtful_top = true;
        return NULL;
    }
    if (setting < 0) return "unknown setting; `man credimus-feed` has those of a list";
    uint32_t *given = &parser->given[list - parser->draft->lists];
    const bool may_repeat = setting >= LIST_COLUMN && setting <= LIST_ONLY;
    if (!may_repeat && (*given >> setting & 1) != 0) return "this setting is given twice";
    *given |= UINT32_C(1) << setting;
    const char *wrong = text.bytes > 0 ? list_set_check_value((enum list_setting)setting, value) : NULL;
    if (wrong != NULL) return wrong;
    const char *kept = text_pages_keep(&parser->draft->texts, value);
    list->settings[setting] = text.bytes > 0 ? kept : NULL;
    list->lines[setting] = parser->line;
    return setting >= LIST_DATES ? list_set_take_rule(list, (enum list_setting)setting, kept) : NULL;
}

void list_set_parse(struct list_set_draft *draft, const char *name, struct slice text) {
    struct list_set_parser parser = {.draft = draft};
    struct config_detail place;
    draft->file = name;
    draft->digest = 31 * draft->digest + convert_digest(text);
    for (unsigned number = 1; text.bytes > 0; number++) {
        struct slice line = scan_trim(scan_line(&text));
        struct slice bare = scan_trim(scan_before(line, "#;"));
        bool is_name = scan_begins(line, "[") || (!scan_has(bare, "=") && scan_has(bare, "]"));
        if (!is_name && (line.bytes == 0 || scan_begins(line, "#;") || parser.is_lost)) continue;
        config_detail_set(&place, "%s:%u", name, number);
        parser.line = text_pages_keep(&draft->texts, place.text);
        const char *wrong = is_name ? list_set_take_name(&parser, bare) : list_set_take_setting(&parser, line);
        if (wrong != NULL) list_set_note_slip(draft, parser.list, parser.line, wrong);
        draft->has_doubtful_top |= wrong != NULL && parser.list == NULL;
        parser.is_lost &= is_name || parser.list != NULL;
    }
}

void list_set_read(struct list_set_draft *draft, const char *path) {
    struct config_detail detail;
    size_t bytes;
    char *text = malloc(LIST_SET_FILE_BYTES_MAX);
    CHECK(text != NULL);
    if (file_read_text(path, text, LIST_SET_FILE_BYTES_MAX, &bytes, &detail) == STATUS_OK)
        list_set_parse(draft, path, slice_of(text, bytes));
    else
        draft->unreadable = text_pages_keep(&draft->texts, detail.text);
    free(text);
}

void list_set_draft_free(struct list_set_draft *draft) {
    for (uint32_t i = 0; i < draft->count; i++) free(draft->lists[i].guide);
    text_pages_free(&draft->texts);
}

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

static bool list_set_says(const struct list_description *list, enum list_setting setting, const char *words) {
    return list->settings[setting] != NULL && scan_is(slice_of_text(list->settings[setting]), words);
}

/* In a file it is a slip. */
static enum status list_set_refuse(struct list_set_draft *draft, struct list_description *list,
                                   enum list_setting setting, const char *wrong, struct config_detail *ret_detail) {
    char words[IMPORT_SENTENCE_BYTES];
    struct set_list advised = {.file = "that file"};
    config_detail_set(ret_detail, "list %s: %s", list->name, wrong);
    if (list->line == NULL) return STATUS_BAD_VALUE;
    memcpy(advised.name, list->name, sizeof advised.name);
    (void)snprintf(words, sizeof words, "%s", ret_detail->text);
    set_words_advise(&advised, words);
    if (list->slip == NULL)
        list_set_note_slip(draft, list, list->lines[setting] != NULL ? list->lines[setting] : list->line, words);
    return STATUS_OK;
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

/* Leaves `seconds` as it is unless the text is given. */
static bool list_set_fill_time(const char *text, uint64_t least_s, uint64_t most_s, uint64_t *seconds) {
    uint64_t time_us = *seconds * 1000000;
    if (text != NULL && options_duration(text, &time_us) != STATUS_OK) return false;
    *seconds = (time_us + 999999) / 1000000;
    return *seconds >= least_s && *seconds <= most_s;
}

static void list_set_fill_texts(const struct list_description *from, struct set_list *list) {
    const char *const *settings = from->settings;
    const char *url = settings[LIST_URL] != NULL ? settings[LIST_URL] : "";
    memcpy(list->name, from->name, sizeof list->name);
    list->place = url + (strncmp(url, "file:///", 8) == 0 ? 7 : 0);
    list->publisher = settings[LIST_PUBLISHER];
    list->terms = settings[LIST_TERMS];
    list->guide = from->guide;
    list->address = (convert_digest(slice_of_text(list->place)) + 2 * from->guide_digest) | 1;
    for (enum list_setting setting = 0; setting < LIST_SETTINGS; setting++)
        list->settings = list_set_digest(list->settings, settings[setting]);
    list->is_alone = list_set_says(from, LIST_ALONE, LIST_SET_YES);
    list->allows_http |= list_set_says(from, LIST_ALLOW_HTTP, LIST_SET_YES);
    list->access.secret_file = settings[LIST_AUTH];
    list->access.header = settings[LIST_AUTH_HEADER];
    list->access.user = settings[LIST_USER];
    list->access.certificate_file = settings[LIST_CERT];
    list->access.is_in_url = strstr(list->place, FEED_KEY_MARK) != NULL;
    if (settings[LIST_CA] != NULL) list->access.ca_file = settings[LIST_CA];
}

/* Returns as a list_set_check does. */
static const char *list_set_fill_numbers(const struct list_description *from, struct set_list *list,
                                         enum list_setting *ret_setting) {
    const char *const *settings = from->settings;
    *ret_setting = LIST_INTERVAL;
    if (!list_set_fill_time(settings[LIST_INTERVAL], 0, UINT64_MAX, &list->interval_s))
        return "an interval is seconds, or a number with s, m, h or d (like 2h)";
    if (list->interval_s > LIST_SET_INTERVAL_S_MAX)
        return "an interval is at most 1d, since a copy counts for two days";
    list->access.has_interval = list->interval_s > 0;
    *ret_setting = LIST_STALE_AFTER;
    if (!list_set_fill_staleness(settings[LIST_STALE_AFTER], list))
        return "`stale-after` takes never, or a time of at least 2d";
    *ret_setting = LIST_TIMEOUT;
    if (settings[LIST_TIMEOUT] != NULL &&
        !list_set_fill_time(settings[LIST_TIMEOUT], 1, LIST_SET_TIMEOUT_S_MAX, &list->access.timeout_s))
        return "`timeout` takes a time from 1s to 1d";
    *ret_setting = LIST_MAX_ENTRIES;
    if (settings[LIST_MAX_ENTRIES] != NULL &&
        options_number(settings[LIST_MAX_ENTRIES], 1, LIST_SET_ENTRIES_MAX, &list->entries_max) != STATUS_OK)
        return "`max-entries` takes a whole number from 1 to 1000000";
    return NULL;
}

/* Sets of described lists, as bits: each list itself, and all that it copies, also through others or through disabled ones. */
static void list_set_trace(struct list_set_draft *draft, uint64_t ret_origins[LIST_SET_DESCRIBED_MAX]) {
    for (uint32_t i = 0; i < draft->count; i++) {
        struct list_description *list = &draft->lists[i];
        const char *copies = list->settings[LIST_COPIES];
        ret_origins[i] = UINT64_C(1) << i;
        for (struct slice rest = slice_of_text(copies != NULL ? copies : ""); rest.bytes > 0;) {
            struct slice name = scan_until(&rest, ", ");
            uint32_t original = list_set_find(draft, name);
            if (name.bytes == 0) continue;
            if (original == draft->count || original == i)
                list_set_note_slip(draft, list, list->lines[LIST_COPIES],
                                   "`copies` takes the names of other lists of the set");
            else
                ret_origins[i] |= UINT64_C(1) << original;
        }
    }
    for (uint32_t through = 0; through < draft->count; through++)
        for (uint32_t i = 0; i < draft->count; i++)
            if ((ret_origins[i] >> through & 1) != 0) ret_origins[i] |= ret_origins[through];
}

/* Appends it to the set, which has room. */
static enum status list_set_fill(struct list_set_draft *draft, struct list_description *from, list_set_check *check,
                                 struct list_set *set, struct config_detail *ret_detail) {
    struct set_list *list = &set->lists[set->count++];
    enum list_setting setting;
    list->file = from->line != NULL ? draft->file : NULL;
    list_set_fill_texts(from, list);
    const char *wrong = list_set_fill_numbers(from, list, &setting);
    if (wrong == NULL && check != NULL) wrong = check(list, &setting);
    for (const struct set_list *before = set->lists; before < list && wrong == NULL; before++) {
        setting = LIST_URL;
        if (before->slip == NULL && strcmp(before->place, list->place) == 0)
            wrong = "its address is given twice, and would count as two lists";
    }
    if (wrong != NULL) TRY(list_set_refuse(draft, from, setting, wrong, ret_detail));
    list->slip = from->slip;
    return STATUS_OK;
}

static enum status list_set_count_witnesses(struct list_set_draft *draft, struct list_set *set,
                                            struct config_detail *ret_detail) {
    bool has_alone = false;
    for (uint32_t i = 0; i < set->count; i++) has_alone |= set->lists[i].is_alone;
    set->witnesses = draft->witnesses > 0 ? draft->witnesses : LIST_SET_WITNESSES_USUAL;
    if (set->witnesses <= set->count || has_alone) return STATUS_OK;
    config_detail_set(ret_detail, "an entry takes %u lists, but the set has %u", (unsigned)set->witnesses,
                      (unsigned)set->count);
    if (draft->file == NULL || (draft->witnesses > 0 && draft->witnesses_line == NULL)) return STATUS_BAD_VALUE;
    list_set_note_slip(draft, NULL, draft->witnesses > 0 ? draft->witnesses_line : draft->file, ret_detail->text);
    return STATUS_OK;
}

enum status list_set_finish(struct list_set_draft *draft, const struct set_list *usual, list_set_check *check,
                            struct list_set *ret_set, struct config_detail *ret_detail) {
    uint64_t origins[LIST_SET_DESCRIBED_MAX] = {0};
    uint32_t described[LIST_SET_MAX] = {0};
    *ret_set = (struct list_set){.file = draft->file,
                                 .unreadable = draft->unreadable,
                                 .entries_max = draft->entries_max > 0 ? draft->entries_max : LIST_SET_ENTRIES_MAX};
    if (draft->unreadable != NULL) return STATUS_OK;
    ret_set->has_bad_syntax = draft->slips > 0;
    ret_set->has_doubtful_top = draft->has_doubtful_top;
    list_set_trace(draft, origins);
    for (uint32_t i = 0; i < draft->count; i++) {
        struct list_description *from = &draft->lists[i];
        uint32_t count = ret_set->count;
        bool is_enabled = from->slip != NULL || !list_set_says(from, LIST_ENABLED, LIST_SET_NO);
        if (from->settings[LIST_URL] == NULL)
            TRY(list_set_refuse(draft, from, LIST_URL, "it has no url", ret_detail));
        if (is_enabled && count == LIST_SET_MAX)
            TRY(list_set_refuse(draft, from, LIST_URL, "a set has at most 32 lists", ret_detail));
        if (!is_enabled || count == LIST_SET_MAX) continue;
        struct set_list *list = &ret_set->lists[count];
        *list = *usual;
        TRY(list_set_fill(draft, from, check, ret_set, ret_detail));
        list->is_copier = origins[i] != UINT64_C(1) << i;
        for (uint32_t before = 0; before < count; before++) {
            if ((origins[described[before]] & origins[i]) == 0) continue;
            list->kin |= UINT32_C(1) << before;
            ret_set->lists[before].kin |= UINT32_C(1) << count;
        }
        described[count] = i;
    }
    TRY(list_set_count_witnesses(draft, ret_set, ret_detail));
    ret_set->slip = draft->slip;
    ret_set->slips = draft->slips;
    return STATUS_OK;
}
