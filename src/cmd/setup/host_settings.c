#include "cmd/setup/host_settings.h"

#include <stdio.h>
#include <string.h>

#include "cmd/follow/outlet_kinds.h"
#include "cmd/lists/list_output.h"
#include "text/scan.h"

#define HOST_SETTINGS_BETWEEN " \t\r\n\\\"'"

/* Judging. */

bool host_settings_judge(struct host_settings *settings, char ret_fault[OPTIONS_ERROR_BYTES]) {
    static char genesis[] = "--genesis=given", state[] = "--state=given", member[] = "https://given";
    char *line[3 + LOCAL_WORDS_MAX] = {member, genesis, state};
    struct local_host *words = &settings->words;
    memcpy(words->settings, settings->text, sizeof words->settings);
    local_host_parse(words);
    memcpy((void *)(line + 3), (const void *)words->options, words->options_count * sizeof *line);
    settings->spares = (struct spares){0};
    const char *fault = settings->is_too_long                               ? "it is too long"
                        : words->url == NULL || !options_is_url(words->url) ? "MEMBERS= does not begin with a URL"
                        : words->genesis == NULL                            ? "GENESIS= names no file"
                                                                            : NULL;
    if (fault == NULL) {
        if (options_parse(&command_follow, 3 + (int)words->options_count, line, &settings->follow, ret_fault) !=
            STATUS_OK)
            return false;
        if (settings->follow.help) {
            (void)snprintf(ret_fault, OPTIONS_ERROR_BYTES,
                           "with --help or -h, the follower would only print its help");
            return false;
        }
        if (settings->follow.arguments_count == 1 || options_is_url(settings->follow.arguments[1]))
            return nftables_read_spares(&settings->follow, &settings->spares, ret_fault);
        (void)snprintf(ret_fault, OPTIONS_ERROR_BYTES, "\"%.80s\" belongs to no option",
                       settings->follow.arguments[1]);
        return false;
    }
    (void)snprintf(ret_fault, OPTIONS_ERROR_BYTES, "%s", fault);
    return false;
}

const char *host_settings_wall(const struct host_settings *settings) {
    const struct invocation *follow = &settings->follow;
    const char *name = list_output_value(follow, "nftables-name"), *topic = list_output_value(follow, "topic");
    if (list_output_value(follow, "nftables-table") != NULL) return NULL;
    if (name != NULL) return name;
    return list_output_value(follow, "nftables") == NULL ? NULL : topic != NULL ? topic : TOPIC_THREATS;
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

/* What must follow a text for a new line to begin. After a backslash, that takes an empty line. */
static const char *host_settings_break(const char *text) {
    size_t bytes = strlen(text);
    bool is_ended = bytes == 0 || text[bytes - 1] == '\n';
    if (bytes > is_ended && text[bytes - 1 - is_ended] == '\\') return is_ended ? "\n" : "\n\n";
    return is_ended ? "" : "\n";
}

/* As systemd reads it: the last assignment counts. A missing one is added. The span ends before any closing quote. */
static struct host_span host_settings_value(struct host_settings *settings, const char *variable) {
    char line[64];
    char *begin = NULL, *end = NULL, *all = settings->text + strlen(settings->text);
    for (char *at = settings->text; at < all; at += local_setting_bytes(at) + 1) {
        char *name = at + strspn(at, " \t");
        if (strncmp(name, variable, strlen(variable)) != 0) continue;
        char *sign = name + strlen(variable) + strspn(name + strlen(variable), " \t");
        if (*sign != '=') continue;
        begin = sign + 1;
        end = at + local_setting_bytes(at);
    }
    if (begin == NULL) {
        (void)snprintf(line, sizeof line, "%s%s=\n", host_settings_break(settings->text), variable);
        host_settings_replace(settings, (struct host_span){all, all}, line);
        begin = end = settings->is_too_long ? all : all + strlen(line) - 1;
    }
    while (end > begin && strchr(" \t\r\n\\", end[-1]) != NULL) end--;
    const char *first = begin + strspn(begin, " \t");
    if (end > first + 1 && (*first == '"' || *first == '\'') && end[-1] == *first) end--;
    return (struct host_span){begin, end};
}

/* Empty at the end of the value. */
static struct host_span host_settings_word(char *from, struct host_span value) {
    char *begin = from + strspn(from, HOST_SETTINGS_BETWEEN);
    if (begin >= value.end) return (struct host_span){value.end, value.end};
    return (struct host_span){begin, begin + strcspn(begin, HOST_SETTINGS_BETWEEN)};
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
