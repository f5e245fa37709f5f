#include "lists_cli/lookup/list_output.h"

#include <stdlib.h>
#include <sys/stat.h>

#include "base/check.h"
#include "cli/options.h"
#include "home/owner.h"

static const struct {
    const char *key;
    const char *words;
} list_output_fates[BLOCKLIST_FATES] = {
    [BLOCKLIST_DISPUTED] = {"disputed", "disputed (see --disputed)"},
    [BLOCKLIST_WEAK] = {"low_support", "with too little support"},
    [BLOCKLIST_OTHER_TYPE] = {"other_type", "of another type (see --type)"},
    [BLOCKLIST_UNFIT] = {"unfit", "not canonical, or not expressible in this format"},
    [BLOCKLIST_RESERVED] = {"reserved", "private, loopback, link-local or multicast"},
    [BLOCKLIST_HUGE] = {"huge", "too wide a network"},
    [BLOCKLIST_SUFFIX] = {"public_suffix", "on the Public Suffix List"},
    [BLOCKLIST_ALLOWED] = {"allowed", "allowed"},
};

/* Options. */

static uint32_t list_output_option(const struct invocation *invocation, const char *name) {
    for (uint32_t i = 0;; i++) {
        CHECK(invocation->command->options[i].name != NULL);
        if (strcmp(invocation->command->options[i].name, name) == 0) return i;
    }
}

const char *list_output_value(const struct invocation *invocation, const char *name) {
    return option_text(invocation, list_output_option(invocation, name), NULL);
}

int list_output_refuse_options(const struct invocation *invocation) {
    static const struct option_spec own[] = {LIST_OUTPUT_OPTIONS};
    for (size_t i = 0; i < sizeof own / sizeof own[0]; i++)
        if (list_output_value(invocation, own[i].name) != NULL)
            return command_misuse(invocation, "--%s needs --format " LIST_OUTPUT_FORMATS, own[i].name);
    return COMMAND_DONE;
}

static int list_output_choose(const struct invocation *invocation, struct blocklist_choice *choice) {
    const char *format, *type = NULL;
    uint64_t support = 0;
    int code =
        option_word(invocation, list_output_option(invocation, "format"), blocklist_format_names, "list", &format);
    if (code == COMMAND_DONE)
        code = option_word(invocation, list_output_option(invocation, "type"), blocklist_type_names, NULL, &type);
    if (code == COMMAND_DONE)
        code = option_number(invocation, list_output_option(invocation, "min-support"), 0, MEMBERS_MAX, 0, &support);
    if (code != COMMAND_DONE) return code;
    choice->min_support = (uint32_t)support;
    choice->takes_disputed = list_output_value(invocation, "disputed") != NULL;
    (void)blocklist_choose_format(choice, format);
    if (type == NULL || (blocklist_choose_type(choice, type) && blocklist_types(choice) != 0)) return COMMAND_DONE;
    return command_misuse(invocation, "--format %s can't hold --type %s; --format list holds every type", format,
                          type);
}

int list_output_open(const struct invocation *invocation, allow_loader *load, struct list_output *ret_output) {
    struct blocklist_choice choice = {0};
    const char *allow = list_output_value(invocation, "allow");
    *ret_output = (struct list_output){.invocation = invocation};
    int code = list_output_choose(invocation, &choice);
    ret_output->allowed.takes_text = choice.types == BLOCKLIST_TEXT;
    if (code == COMMAND_DONE && allow != NULL) code = load(invocation, allow, &ret_output->allowed);
    allowlist_settle(&ret_output->allowed);
    blocklist_begin(&ret_output->list, &choice, &ret_output->allowed);
    return code;
}

void list_output_close(struct list_output *output) {
    blocklist_free(&output->list);
    allowlist_free(&output->allowed);
}

/* Writing. */

/* Secondary servers fetch a zone only when its serial has risen, so it counts on from the file that is replaced. */
static uint32_t list_output_serial(struct blocklist *list, struct blocklist_label label, const char *path) {
    struct stat about;
    char *old = NULL;
    size_t room = 0, bytes;
    owner_enter(path);
    FILE *file = stat(path, &about) == 0 && S_ISREG(about.st_mode) ? fopen(path, "re") : NULL;
    owner_leave();
    if (file == NULL) return label.serial;
    const char *soa = getdelim(&old, &room, '\0', file) > 0 ? strstr(old, BLOCKLIST_SOA) : NULL;
    (void)fclose(file);
    if (soa != NULL) {
        label.serial = (uint32_t)strtoul(soa + strlen(BLOCKLIST_SOA), NULL, 10);
        char *text = blocklist_text(list, &label, &bytes);
        label.serial += strcmp(text, old) != 0;
        free(text);
    }
    free(old);
    return label.serial;
}

char *list_output_text(struct blocklist *list, struct slice topic, enum marking marking, const char *path,
                       size_t *ret_bytes) {
    struct blocklist_label label = {topic, marking, 1};
    if (path != NULL && list->choice.format == BLOCKLIST_RPZ) label.serial = list_output_serial(list, label, path);
    return blocklist_text(list, &label, ret_bytes);
}

static void list_output_print_liars(uint32_t liars) {
    if (liars == 0)
        (void)fputs("  one liar could add anything\n", stderr);
    else
        (void)fprintf(stderr, "  each entry has at least %u witnesses, so %u %s can add nothing\n", liars + 1, liars,
                      liars == 1 ? "liar" : "liars");
}

static void list_output_print_summary(const struct list_output *output, enum marking marking) {
    uint32_t liars;
    const struct blocklist *list = &output->list;
    (void)fprintf(stderr, "credimus %s: %llu listed", output->invocation->command->name,
                  (unsigned long long)list->counts[BLOCKLIST_LISTED]);
    if (list->cut > 0)
        (void)fprintf(stderr, ", %llu with %sallowed or private addresses cut out", (unsigned long long)list->cut,
                      list->holes.count > 0 ? "freed, " : "");
    (void)fprintf(stderr, ", %s\n", blocklist_marking(marking));
    if (blocklist_withstands(list, &liars)) list_output_print_liars(liars);
    if (list->narrowed > 0)
        (void)fprintf(
            stderr,
            "  narrowed: %llu block less than the list does, as this format can't say \"below\" or \"except\" there (rpz and dnsmasq can)\n",
            (unsigned long long)list->narrowed);
    if (list->spare > 0) (void)fprintf(stderr, "  left out: %llu beyond the best\n", (unsigned long long)list->spare);
    for (unsigned fate = BLOCKLIST_LISTED + 1; fate < BLOCKLIST_FATES; fate++)
        if (list->counts[fate] > 0)
            (void)fprintf(stderr, "  left out: %llu %s\n", (unsigned long long)list->counts[fate],
                          list_output_fates[fate].words);
}

static void list_output_print_json(const struct blocklist *list, const struct blocklist_label *label) {
    uint32_t liars;
    json_t *left_out = json_object();
    for (unsigned fate = BLOCKLIST_LISTED + 1; fate < BLOCKLIST_FATES; fate++)
        MUST(
            json_object_set_new(left_out, list_output_fates[fate].key, json_integer((json_int_t)list->counts[fate])));
    if (list->choice.best > 0)
        MUST(json_object_set_new(left_out, "beyond_best", json_integer((json_int_t)list->spare)));
    json_t *json = json_pack("{s:s%, s:s, s:I, s:I, s:o}", "topic", label->topic.data, label->topic.bytes, "marking",
                             marking_names[label->marking], "listed", (json_int_t)list->counts[BLOCKLIST_LISTED],
                             "cut", (json_int_t)list->cut, "left_out", left_out);
    if (list->narrowed > 0) MUST(json_object_set_new(json, "narrowed", json_integer((json_int_t)list->narrowed)));
    if (blocklist_withstands(list, &liars)) MUST(json_object_set_new(json, "withstands", json_integer(liars)));
    command_print_json(json, 0);
}

int list_output_write(struct list_output *output, struct slice topic, enum marking marking) {
    struct blocklist_label label = {topic, marking, 1};
    const char *path = list_output_value(output->invocation, "output");
    size_t bytes;
    char *text = list_output_text(&output->list, topic, marking, path, &bytes);
    confined_mark(marking, true);
    int code = path != NULL ? confined_write(output->invocation, path, slice_of(text, bytes)) : COMMAND_DONE;
    /* main says why standard output failed. */
    if (path == NULL && (fwrite(text, 1, bytes, stdout) != bytes || fflush(stdout) != 0)) code = COMMAND_REFUSED;
    free(text);
    if (code != COMMAND_DONE) return code;
    if (path != NULL && output->invocation->json)
        list_output_print_json(&output->list, &label);
    else
        list_output_print_summary(output, marking);
    return COMMAND_DONE;
}
