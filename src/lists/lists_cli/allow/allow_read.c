/* The child's side of lists_cli/allow/allow.h. */
#include <dirent.h>
#include <errno.h>
#include <netdb.h>
#include <stdlib.h>

#include "base/check.h"
#include "cli/options.h"
#include "feeds/allowed.h"
#include "home/owner.h"
#include "import/secrets.h"
#include "lists_cli/allow/allow.h"
#include "publish/allowlist_packed.h"
#include "tables_cli/engine.h"
#include "text/scan.h"

static enum status allow_read_file(struct importer *importer, const char *path, struct allowlist *list) {
    struct input input;
    struct blame blame = {0};
    uint32_t narrower;
    char name[CONFIG_PATH_BYTES];
    if (allow_is_cleartext(path)) {
        secrets_name_place(path, name, sizeof name);
        return importer_fail(importer, STATUS_NOT_ALLOWED, "%s was not read, since " ALLOW_CLEARTEXT, name);
    }
    TRY(input_load(importer, path, &input));
    enum status status = allowed_read(list, input.text, input.bytes, &narrower, &blame);
    input_free(&input);
    if (status != STATUS_OK) return input_refuse(importer, input.name, STATUS_BAD_FORMAT, &blame, "");
    if (blame.text[0] != '\0') importer_note(importer, "%s: %s", input.name, blame.text);
    if (narrower > 0)
        importer_note(importer, "%s: skipped %u rule%s about less than a whole address, domain or URL", input.name,
                      (unsigned)narrower, narrower == 1 ? "" : "s");
    return STATUS_OK;
}

static enum status allow_read_place(struct importer *importer, const char *path, struct allowlist *list) {
    char inner[CONFIG_PATH_BYTES + NAME_MAX + 2];
    struct dirent **names;
    enum status status = STATUS_OK;
    if (!options_is_directory(path)) return allow_read_file(importer, path, list);
    int count = OWNER_CALL(path, scandir(path, &names, NULL, alphasort));
    if (count < 0) return importer_fail(importer, STATUS_IO, "%s can't be read: %s", path, strerror(errno));
    for (int i = 0; i < count; i++) {
        (void)snprintf(inner, sizeof inner, "%s/%s", path, names[i]->d_name);
        if (status == STATUS_OK && allow_is_list_name(names[i]->d_name) && !options_is_directory(inner))
            status = allow_read_file(importer, inner, list);
        if (names[i]->d_name[0] != '.' && !allow_is_list_name(names[i]->d_name))
            importer_note(importer, "%s is passed over: " ALLOW_NO_LIST_NAME, inner);
        free(names[i]);
    }
    free(names);
    return status;
}

static enum status allow_rescue(struct importer *importer, const char *path, struct allowlist *list) {
    struct input input;
    struct subject subject;
    TRY(input_load(importer, path, &input));
    for (struct slice rest = slice_of(input.text, input.bytes); rest.bytes > 0;) {
        const struct slice word = scan_before(scan_trim(scan_line(&rest)), SCAN_BLANKS "#;,");
        if (subject_read(SUBJECT_ADDRESS, word, &subject) || subject_read(SUBJECT_NETWORK, word, &subject))
            if (!subject_is_huge(subject_text(&subject)))
                allowlist_keep_network(list, prefix_of(subject.text), ALLOW_ANY_KIND);
    }
    input_free(&input);
    return STATUS_OK;
}

/* A name server that filters answers with 0.0.0.0 or ::, which is no answer. */
static enum status allow_read_name(struct importer *importer, const char *name, struct allowlist *list) {
    struct addrinfo *all;
    int error = getaddrinfo(name, NULL, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &all);
    if (error != 0) return importer_fail(importer, STATUS_NOT_FOUND, "it does not resolve (%s)", gai_strerror(error));
    for (const struct addrinfo *at = all; at != NULL; at = at->ai_next) {
        char text[NI_MAXHOST], address[HOST_BYTES_MAX + 1];
        if (getnameinfo(at->ai_addr, at->ai_addrlen, text, sizeof text, NULL, 0, NI_NUMERICHOST) == 0 &&
            host_address(slice_of_text(text), address) && strcmp(address, "0.0.0.0") != 0 &&
            strcmp(address, "::") != 0)
            allowlist_keep_network(list, prefix_of(address), ALLOW_KIND(SUBJECT_ADDRESS));
    }
    freeaddrinfo(all);
    return STATUS_OK;
}

/* The parent names the URL, so the sentence does not. */
static enum status allow_read_url(struct importer *importer, const char *entry, struct allowlist *list) {
    struct input input;
    struct blame blame = {0};
    size_t bytes = strcspn(entry, "#");
    char *url = strndup(entry, bytes);
    CHECK(url != NULL);
    enum status status = input_load(importer, url, &input);
    free(url);
    if (status != STATUS_OK) {
        char *text = importer->error.text;
        size_t named = strlen(input.name);
        if (named > 0 && strncmp(text, input.name, named) == 0 && strncmp(text + named, ": ", 2) == 0)
            memmove(text, text + named + 2, strlen(text + named + 2) + 1);
        return status;
    }
    status = allowed_read_ranges(list, input.text, input.bytes, entry + bytes + (entry[bytes] == '#'), &blame);
    input_free(&input);
    return status == STATUS_OK ? STATUS_OK : importer_fail(importer, STATUS_BAD_FORMAT, "%s", blame.text);
}

static bool allow_resolves(const struct invocation *invocation) {
    return strcmp(invocation->arguments[0], ALLOW_RESOLVE) == 0;
}

int allow_read(const struct invocation *invocation, const char *place, struct allowlist *list) {
    struct engine_run run;
    engine_begin(invocation, &run);
    return engine_exit(&run, allow_read_place(&run.importer, place, list));
}

static int allow_hand_back(const struct invocation *invocation) {
    struct allowlist list = {.takes_text = strcmp(invocation->arguments[0], "text") == 0};
    struct engine_run run;
    size_t bytes;
    engine_begin(invocation, &run);
    const char *place = invocation->arguments[1];
    bool is_rescue = strcmp(invocation->arguments[0], ALLOW_RESCUE) == 0;
    uint8_t status = (uint8_t)(is_rescue                     ? allow_rescue(&run.importer, place, &list)
                               : !allow_resolves(invocation) ? allow_read_place(&run.importer, place, &list)
                               : options_is_url(place)       ? allow_read_url(&run.importer, place, &list)
                                                             : allow_read_name(&run.importer, place, &list));
    char *packed = allowlist_pack(&list, &bytes);
    confined_tell(CONFINED_RESULT, slice_of(&status, 1),
                  status == STATUS_OK ? slice_of(packed, bytes) : slice_of_text(run.importer.error.text));
    free(packed);
    allowlist_free(&list);
    return COMMAND_DONE;
}

static int allow_run(const struct invocation *invocation) {
    struct confined_job job = confined_job_of(invocation);
    job.sandbox.has_network = allow_resolves(invocation);
    if (!allow_resolves(invocation)) confined_add_folder(&job, invocation->arguments[1]);
    return confined_run(&job, allow_hand_back);
}

const struct command command_allow_list = {
    .name = ALLOW_COMMAND,
    .arguments = "text|indicators|" ALLOW_RESCUE "|" ALLOW_RESOLVE " PLACE",
    .help = "Read an allow list for the parent process",
    .arguments_min = 2,
    .arguments_max = 2,
    .run = allow_run,
};
