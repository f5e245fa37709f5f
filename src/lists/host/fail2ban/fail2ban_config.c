#include "fail2ban/fail2ban_config.h"

#include <ctype.h>
#include <dirent.h>
#include <stdlib.h>
#include <string.h>

#include "base/check.h"
#include "home/keys.h"
#include "text/scan.h"
#include "text/text.h"

/* The stock jail.conf has 26 KB. Python allows ten levels of quoting. The other bounds end includes and quotes that multiply. */
enum {
    INI_FILE_BYTES_MAX = 1 << 20,
    INI_NAME_BYTES = 256,
    INI_DEPTH_MAX = 10,
    INI_FILES_MAX = 4096,
    INI_QUOTES_MAX = 1024,
    INI_VALUE_BYTES_MAX = 1 << 20,
};

/* One file, in the syntax of Python's configparser. */

struct ini_parser {
    json_t *file, *section;
    char option[INI_NAME_BYTES]; /* the one whose value is being read; empty if there is none */
    size_t indent;               /* of that option's first line */
    struct text value;
};

static void ini_name(struct slice text, bool is_option, char ret_name[INI_NAME_BYTES]) {
    size_t bytes = text.bytes < INI_NAME_BYTES ? text.bytes : 0;
    for (size_t i = 0; i < bytes; i++) ret_name[i] = (char)(is_option ? tolower(text.data[i]) : text.data[i]);
    ret_name[bytes] = '\0';
}

static json_t *ini_section(json_t *config, const char *name) {
    if (json_object_get(config, name) == NULL) MUST(json_object_set_new_nocheck(config, name, json_object()));
    return json_object_get(config, name);
}

static void ini_end_option(struct ini_parser *parser) {
    text_put(&parser->value, "", 1);
    if (parser->option[0] != '\0' && parser->section != NULL && !parser->value.failed)
        MUST(json_object_set_new_nocheck(parser->section, parser->option, json_string_nocheck(parser->value.data)));
    parser->option[0] = '\0';
    text_free(&parser->value);
}

static struct slice ini_without_remark(struct slice line) {
    for (size_t i = 1; i < line.bytes; i++)
        if (line.data[i] == ';' && isspace(line.data[i - 1])) return slice_of(line.data, i);
    return line;
}

static void ini_take_line(struct ini_parser *parser, struct slice whole) {
    char name[INI_NAME_BYTES];
    struct slice line = scan_trim(ini_without_remark(whole));
    if (line.bytes == 0 || scan_begins(line, "#;")) return;
    size_t indent = (size_t)(line.data - whole.data);
    if (parser->option[0] != '\0' && indent > parser->indent) {
        text_put_text(&parser->value, "\n");
        text_put(&parser->value, line.data, line.bytes);
        return;
    }
    ini_end_option(parser);
    const uint8_t *end = memrchr(line.data, ']', line.bytes);
    if (line.data[0] == '[' && end != NULL) {
        ini_name(slice_of(line.data + 1, (size_t)(end - line.data) - 1), false, name);
        parser->section = name[0] != '\0' ? ini_section(parser->file, name) : NULL;
        return;
    }
    ini_name(scan_until(&line, "=:"), true, parser->option);
    parser->indent = indent;
    line = scan_trim(line);
    if (line.bytes > 0) text_put(&parser->value, line.data, line.bytes);
}

static json_t *ini_parse(struct slice text) {
    struct ini_parser parser = {.file = json_object()};
    CHECK(parser.file != NULL);
    while (text.bytes > 0) {
        size_t bytes = 0;
        while (bytes < text.bytes && text.data[bytes] != '\n' && text.data[bytes] != '\r') bytes++;
        ini_take_line(&parser, slice_of(text.data, bytes));
        bytes += bytes < text.bytes;
        text = slice_of(text.data + bytes, text.bytes - bytes);
    }
    ini_end_option(&parser);
    return parser.file;
}

static void ini_merge(json_t *config, json_t *file) {
    char key[2 * INI_NAME_BYTES];
    const char *name, *option;
    json_t *options, *value;
    json_object_foreach(file, name, options) {
        json_t *section = ini_section(config, name);
        json_object_foreach(options, option, value) {
            json_t *earlier = json_object_get(section, option);
            (void)snprintf(key, sizeof key, "overridden/%s", option);
            if (earlier != NULL) MUST(json_object_set_nocheck(section, key, earlier));
            MUST(json_object_set_nocheck(section, option, value));
        }
    }
}

void fail2ban_config_add(json_t *config, struct slice text) {
    json_t *file = ini_parse(text);
    ini_merge(config, file);
    json_decref(file);
}

/* Files and their order. */

struct ini_reader {
    json_t *config;
    char *text;
    unsigned files;
};

static void ini_read_file(struct ini_reader *reader, const char *path, unsigned depth);

/* An included file brings its .local with it. */
// NOLINTNEXTLINE(misc-no-recursion): INI_DEPTH_MAX
static void ini_include(struct ini_reader *reader, const char *from, const char *names, unsigned depth) {
    char path[CONFIG_PATH_BYTES];
    for (struct slice rest = slice_of_text(names != NULL ? names : ""); rest.bytes > 0;) {
        struct slice name = scan_line(&rest);
        if (name.bytes == 0) continue;
        int folder = scan_begins(name, "/") ? 0 : (int)(strrchr(from, '/') + 1 - from);
        (void)snprintf(path, sizeof path, "%.*s%.*s", folder, from, (int)name.bytes, name.data);
        ini_read_file(reader, path, depth + 1);
        if (!scan_suffix(&name, ".conf")) continue;
        (void)snprintf(path, sizeof path, "%.*s%.*s.local", folder, from, (int)name.bytes, name.data);
        ini_read_file(reader, path, depth + 1);
    }
}

// NOLINTNEXTLINE(misc-no-recursion): INI_DEPTH_MAX
static void ini_read_file(struct ini_reader *reader, const char *path, unsigned depth) {
    struct config_detail detail;
    size_t bytes;
    if (depth > INI_DEPTH_MAX || ++reader->files > INI_FILES_MAX ||
        file_read(path, false, reader->text, INI_FILE_BYTES_MAX, &bytes, &detail) != STATUS_OK)
        return;
    json_t *file = ini_parse(slice_of(reader->text, bytes));
    ini_include(reader, path, fail2ban_config_raw(file, "INCLUDES", "before"), depth);
    ini_merge(reader->config, file);
    ini_include(reader, path, fail2ban_config_raw(file, "INCLUDES", "after"), depth);
    json_decref(file);
}

static int ini_compare_names(const struct dirent **a, const struct dirent **b) {
    return strcmp((*a)->d_name, (*b)->d_name);
}

static void ini_read_layer(struct ini_reader *reader, const char *base, const char *suffix,
                           const char *const *skipped) {
    char path[CONFIG_PATH_BYTES + 2 * INI_NAME_BYTES];
    struct dirent **entries = NULL;
    (void)snprintf(path, sizeof path, "%s%s", base, suffix);
    ini_read_file(reader, path, 0);
    (void)snprintf(path, sizeof path, "%s.d", base);
    int count = scandir(path, &entries, NULL, ini_compare_names);
    for (int i = 0; i < count; i++) {
        const char *name = entries[i]->d_name, *end = strrchr(name, '.');
        bool is_read = name[0] != '.' && end != NULL && strcmp(end, suffix) == 0;
        for (size_t j = 0; skipped != NULL && skipped[j] != NULL; j++) is_read &= strcmp(name, skipped[j]) != 0;
        (void)snprintf(path, sizeof path, "%s.d/%s", base, name);
        if (is_read) ini_read_file(reader, path, 0);
        free(entries[i]);
    }
    free((void *)entries);
}

json_t *fail2ban_config_read(const char *folder, const char *name, const char *const *skipped) {
    char base[CONFIG_PATH_BYTES];
    struct ini_reader reader = {.config = json_object(), .text = malloc(INI_FILE_BYTES_MAX)};
    CHECK(reader.config != NULL && reader.text != NULL);
    (void)snprintf(base, sizeof base, "%s/%s", folder, name);
    ini_read_layer(&reader, base, ".conf", skipped);
    ini_read_layer(&reader, base, ".local", skipped);
    free(reader.text);
    return reader.config;
}

/* Values. */

const char *fail2ban_config_raw(const json_t *config, const char *section, const char *option) {
    return json_string_value(json_object_get(json_object_get(config, section), option));
}

/* NAME, default/NAME, known/NAME or SECTION/NAME. Each falls back to the default. */
static const char *ini_look_up(const json_t *config, const char *section, struct slice quoted) {
    char name[INI_NAME_BYTES], other[INI_NAME_BYTES], key[2 * INI_NAME_BYTES];
    ini_name(quoted, true, name);
    const char *value = fail2ban_config_raw(config, section, name);
    if (value == NULL && strchr(name, '/') != NULL) {
        ini_name(scan_until(&quoted, "/"), false, other);
        ini_name(quoted, true, name);
        (void)snprintf(key, sizeof key, "overridden/%s", name);
        value = strcmp(other, "known") == 0 ? fail2ban_config_raw(config, section, key)
                                            : fail2ban_config_raw(config, other, name);
    }
    return value != NULL ? value : fail2ban_config_raw(config, "DEFAULT", name);
}

struct ini_expansion {
    const json_t *config;
    const char *section;
    struct text value;
    unsigned quotes;
};

// NOLINTNEXTLINE(misc-no-recursion): INI_DEPTH_MAX
static bool ini_expand(struct ini_expansion *expansion, struct slice name, unsigned depth) {
    if (depth > INI_DEPTH_MAX || ++expansion->quotes > INI_QUOTES_MAX || expansion->value.bytes > INI_VALUE_BYTES_MAX)
        return false;
    if (scan_is(name, "__name__")) {
        text_put_text(&expansion->value, expansion->section);
        return true;
    }
    for (const char *at = ini_look_up(expansion->config, expansion->section, name); at != NULL && *at != '\0';) {
        const char *end = strncmp(at, "%(", 2) == 0 ? strstr(at, ")s") : NULL;
        if (end == NULL) {
            text_put(&expansion->value, at, 1);
            at += strncmp(at, "%%", 2) == 0 ? 2 : 1;
        } else if (ini_expand(expansion, slice_of(at + 2, (size_t)(end - at) - 2), depth + 1)) {
            at = end + 2;
        } else {
            return false;
        }
    }
    return true;
}

char *fail2ban_config_value(const json_t *config, const char *section, const char *option) {
    struct ini_expansion expansion = {.config = config, .section = section};
    bool is_whole = ini_expand(&expansion, slice_of_text(option), 0);
    text_put(&expansion.value, "", 1);
    if (!is_whole || expansion.value.failed) text_free(&expansion.value);
    return expansion.value.data;
}
