#include "lists_cli/follow/host_settings.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "cli/client/settings_line.h"
#include "lists_cli/follow/outlet_kinds.h"
#include "lists_cli/lookup/list_output.h"
#include "text/scan.h"

/* Judging. */

/* The command line that the unit makes of them. */
static bool host_settings_parse(struct host_settings *settings, char ret_fault[OPTIONS_ERROR_BYTES]) {
    static char genesis[] = "--genesis", state[] = "--state=given";
    char *line[3 + 2 * LOCAL_WORDS_MAX];
    const struct local_words *members = &settings->words.members, *options = &settings->words.options;
    memcpy((void *)line, (const void *)members->at, members->count * sizeof *line);
    line[members->count] = genesis;
    line[members->count + 1] = settings->words.genesis;
    line[members->count + 2] = state;
    memcpy((void *)(line + members->count + 3), (const void *)options->at, options->count * sizeof *line);
    return options_parse(&command_follow, (int)(members->count + 3 + options->count), line, &settings->follow,
                         ret_fault) == STATUS_OK;
}

bool host_settings_judge(struct host_settings *settings, char ret_fault[OPTIONS_ERROR_BYTES]) {
    struct local_host *words = &settings->words;
    local_host_parse(words, settings->text);
    settings->spares = (struct spares){0};
    const char *lack = settings->is_too_long                               ? "it is too long"
                       : words->url == NULL || !options_is_url(words->url) ? "MEMBERS= does not begin with a URL"
                       : words->genesis == NULL                            ? "GENESIS= names no file"
                                                                           : NULL;
    if (words->fault != NULL)
        (void)snprintf(ret_fault, OPTIONS_ERROR_BYTES, "line %u: %s", (unsigned)words->fault_line, words->fault);
    else if (lack != NULL)
        (void)snprintf(ret_fault, OPTIONS_ERROR_BYTES, "%s", lack);
    return words->fault == NULL && lack == NULL && host_settings_parse(settings, ret_fault) &&
           nftables_read_spares(&settings->follow, &settings->spares, ret_fault) &&
           follow_would_start(&settings->follow, false, ret_fault);
}

const char *host_settings_wall(const struct host_settings *settings) {
    const struct invocation *follow = &settings->follow;
    const char *name = list_output_value(follow, "nftables-name"), *topic = list_output_value(follow, "topic");
    if (list_output_value(follow, "nftables-table") != NULL) return NULL;
    if (name != NULL) return name;
    return list_output_value(follow, "nftables") == NULL ? NULL : topic != NULL ? topic : TOPIC_THREATS;
}

uint16_t host_settings_missed_ssh(const struct spares *spares) {
    for (size_t i = 0; i < SPARES_PORTS_MAX; i++)
        if (spares->ssh_ports[i] != 0 && spares_guard(spares, spares->ssh_ports[i])) return 0;
    for (size_t i = 0; i < SPARES_PORTS_MAX; i++)
        if (spares->open_ports[i] == spares->ssh_ports[0]) return 0;
    return spares_guard(spares, 22) ? spares->ssh_ports[0] : 0;
}

void host_settings_print_ports(const struct spares *spares) {
    (void)fputs(spares->guarded[0].first == 0 ? "on all ports" : "only on port ", stdout);
    for (size_t i = 0; i < SPARES_PORTS_MAX && spares->guarded[i].first != 0; i++) {
        (void)printf("%s%u", i > 0 ? ", " : "", spares->guarded[i].first);
        if (spares->guarded[i].last != spares->guarded[i].first) (void)printf("-%u", spares->guarded[i].last);
    }
    struct spares unspared = *spares;
    memset(unspared.open_ports, 0, sizeof unspared.open_ports);
    size_t count = 0;
    for (size_t i = 0; i < SPARES_PORTS_MAX; i++)
        if (spares->open_ports[i] != 0 && spares_guard(&unspared, spares->open_ports[i]))
            (void)printf("%s%u", count++ > 0 ? ", " : " except ", spares->open_ports[i]);
    if (count > 0 && isatty(STDOUT_FILENO) == 1) (void)fputs(" (TCP)", stdout); /* scripts know the line without */
}

/* Changing. */

struct host_span {
    char *begin, *end;
};

static void host_settings_replace(struct host_settings *settings, struct host_span span, const char *text) {
    size_t bytes = strlen(text), rest = strlen(span.end) + 1;
    if ((size_t)(span.begin - settings->text) + bytes + rest > sizeof settings->text) {
        settings->is_too_long = true;
        return;
    }
    memmove(span.begin + bytes, span.end, rest);
    memcpy(span.begin, text, bytes); /* NOLINT(bugprone-not-null-terminated-result) */
}

/* The last assignment counts. A missing one is added. */
static struct host_span host_settings_value(struct host_settings *settings, const char *variable) {
    char added[64], *at = settings->text;
    struct host_span value = {0};
    for (struct settings_row line; *at != '\0'; at += line.bytes) {
        line = settings_line_read(at);
        if (strcmp(line.name, variable) == 0) value = (struct host_span){at + line.value, at + line.value_end};
    }
    if (value.begin != NULL) return value;
    (void)snprintf(added, sizeof added, "%s%s=\n", at > settings->text && at[-1] != '\n' ? "\n" : "", variable);
    host_settings_replace(settings, (struct host_span){at, at}, added);
    if (*at != '\0') at += strlen(added) - 1;
    return (struct host_span){at, at};
}

/* Empty at the end of the value. */
static struct host_span host_settings_word(char *from, struct host_span value) {
    char *begin = from + strspn(from, SETTINGS_BETWEEN);
    if (begin >= value.end) return (struct host_span){value.end, value.end};
    return (struct host_span){begin, begin + strcspn(begin, SETTINGS_BETWEEN)};
}

struct host_option_place {
    struct host_span whole, value; /* both are empty, and at the end of all options, if it is not there */
};

static struct host_option_place host_settings_find(struct host_settings *settings, const char *name) {
    const struct host_span all = host_settings_value(settings, "OPTIONS");
    size_t bytes = strlen(name);
    struct host_span word = host_settings_word(all.begin, all);
    for (; word.begin < word.end; word = host_settings_word(word.end, all)) {
        if (strncmp(word.begin, name, bytes) != 0) continue;
        if (word.begin[bytes] == '=') return (struct host_option_place){word, {word.begin + bytes + 1, word.end}};
        if (word.begin + bytes != word.end) continue;
        const struct host_span next = host_settings_word(word.end, all);
        if (next.begin == next.end || *next.begin == '-')
            return (struct host_option_place){word, {word.end, word.end}};
        return (struct host_option_place){{word.begin, next.end}, next};
    }
    return (struct host_option_place){word, word};
}

const char *host_settings_option(struct host_settings *settings, const char *name) {
    static char value[LOCAL_SETTINGS_BYTES];
    const struct host_option_place place = host_settings_find(settings, name);
    (void)snprintf(value, sizeof value, "%.*s", (int)(place.value.end - place.value.begin), place.value.begin);
    return place.whole.begin < place.whole.end ? value : NULL;
}

void host_settings_set_option(struct host_settings *settings, const char *name, const char *value) {
    char words[LOCAL_SETTINGS_BYTES];
    struct host_option_place place = host_settings_find(settings, name);
    bool is_there = place.whole.begin < place.whole.end;
    if (value != NULL && place.value.begin < place.value.end && *value != '\0') {
        host_settings_replace(settings, place.value, value);
    } else if (value != NULL) {
        (void)snprintf(words, sizeof words, "%s%s%s%s", is_there ? "" : " ", name, *value != '\0' ? " " : "", value);
        host_settings_replace(settings, place.whole, words);
    } else if (is_there) {
        place.whole.begin -= place.whole.begin[-1] == ' ';
        place.whole.end += place.value.begin < place.value.end && strchr("\"'", place.value.begin[-1]) != NULL;
        host_settings_replace(settings, place.whole, "");
    }
}

void host_settings_extend_option(struct host_settings *settings, const char *name, const char *words) {
    char value[LOCAL_SETTINGS_BYTES];
    for (struct slice rest = slice_of_text(words); rest.bytes > 0;) {
        const struct slice word = scan_until(&rest, ",");
        const char *earlier = host_settings_option(settings, name);
        bool has_it = false;
        if (earlier == NULL) earlier = "";
        for (struct slice old = slice_of_text(earlier); old.bytes > 0;)
            has_it |= slice_equal(scan_until(&old, ","), word);
        if (has_it || word.bytes == 0) continue;
        (void)snprintf(value, sizeof value, "%.4000s%s%.*s", earlier, *earlier != '\0' ? "," : "", (int)word.bytes,
                       (const char *)word.data);
        host_settings_set_option(settings, name, value);
    }
}

void host_settings_set_first(struct host_settings *settings, const char *variable, const char *word) {
    const struct host_span value = host_settings_value(settings, variable);
    host_settings_replace(settings, host_settings_word(value.begin, value), word);
}
