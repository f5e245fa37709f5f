/* Input (import/input.h). */
#include "import/input.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>
#include <zlib.h>

#include "base/check.h"
#include "base/num.h"
#include "confine/child.h"
#include "home/owner.h"
#include "import/feed_server.h"
#include "import/secrets.h"
#include "reader/layout/layouts.h"
#include "reader/table/workbook.h"
#include "reader/unpack.h"
#include "text/cores.h"

enum { INPUT_FIRST_BYTES = 65536, INPUT_PIECE_BYTES = 2 << 20, INPUT_TIMEOUT_S = 300 };

struct input_pieces {
    int descriptor;
    char *text;
    _Atomic bool has_failed;
};

static void input_read_piece(void *context, size_t index) {
    struct input_pieces *pieces = context;
    const size_t at = index * INPUT_PIECE_BYTES;
    if (pread(pieces->descriptor, pieces->text + at, INPUT_PIECE_BYTES, (off_t)at) != INPUT_PIECE_BYTES)
        pieces->has_failed = true;
}

/* Reads the beginning of a large file on all cores, and returns how much. Errors are left to a plain read. */
static size_t input_read_pieces(struct input_pieces *pieces, size_t count) {
    if (count < 2 || lseek(pieces->descriptor, 0, SEEK_CUR) != 0) return 0;
    cores_run(count, input_read_piece, pieces);
    const size_t bytes = count * INPUT_PIECE_BYTES;
    return !pieces->has_failed && lseek(pieces->descriptor, (off_t)bytes, SEEK_SET) >= 0 ? bytes : 0;
}

/* Returns 0 or an errno. */
static int input_drain(int descriptor, struct input *input) {
    struct stat about;
    size_t capacity = input->bytes;
    if (fstat(descriptor, &about) != 0) return errno;
    while ((uint64_t)about.st_size <= TOKENS_BYTES_MAX && input->bytes <= TOKENS_BYTES_MAX) {
        if (input->bytes == capacity) {
            capacity = num_min_size(2 * capacity + (size_t)about.st_size + INPUT_FIRST_BYTES, TOKENS_BYTES_MAX + 1);
            char *grown = realloc(input->text, capacity);
            if (grown == NULL) return ENOMEM;
            input->text = grown;
            if (input->bytes == 0)
                input->bytes = input_read_pieces(&(struct input_pieces){descriptor, grown, false},
                                                 (size_t)about.st_size / INPUT_PIECE_BYTES);
        }
        ssize_t bytes = read(descriptor, input->text + input->bytes, capacity - input->bytes);
        if (bytes == 0) return 0;
        if (bytes < 0 && errno != EINTR) return errno;
        if (bytes > 0) input->bytes += (size_t)bytes;
    }
    return EFBIG;
}

struct input_sums {
    struct slice text;
    uLong of[TOKENS_BYTES_MAX / INPUT_PIECE_BYTES + 1];
};

static size_t input_piece_bytes(struct slice text, size_t index) {
    return num_min_size(INPUT_PIECE_BYTES, text.bytes - index * INPUT_PIECE_BYTES);
}

static void input_sum_piece(void *context, size_t index) {
    struct input_sums *sums = context;
    sums->of[index] = crc32_z(0, sums->text.data + index * INPUT_PIECE_BYTES, input_piece_bytes(sums->text, index));
}

/* It shows a change, not a forgery. */
static void input_note_fingerprint(struct importer *importer, const char *place, const struct input *input) {
    if (importer->fingerprints == NULL) return;
    struct input_sums sums = {.text = slice_of(input->text, input->bytes)};
    const size_t count = (input->bytes + INPUT_PIECE_BYTES - 1) / INPUT_PIECE_BYTES;
    uLong sum = 0;
    CHECK(input->bytes <= TOKENS_BYTES_MAX);
    cores_run(count, input_sum_piece, &sums);
    for (size_t i = 0; i < count; i++) sum = crc32_combine(sum, sums.of[i], (z_off_t)input_piece_bytes(sums.text, i));
    MUST(json_object_set_new_nocheck(importer->fingerprints, place,
                                     json_pack("[II]", (json_int_t)input->bytes, (json_int_t)sum)));
}

/* Takes the one sheet that the pinned layouts name, or else the only filled one. Sets the input's size to that of the new text. */
static enum status input_read_workbook(const struct importer *importer, struct input *input, char **ret_text,
                                       struct blame *ret_blame) {
    const struct slice file = slice_of(input->text, input->bytes);
    json_t *sheets = layouts_find_sheets(importer->layouts, input->name, input->holds_answers);
    enum status status = STATUS_MISSING;
    const char *found = NULL;
    const enum reading_release release = importer->guide.release;
    for (size_t i = 0; i < json_array_size(sheets) && (status == STATUS_OK || status == STATUS_MISSING); i++) {
        const char *name = json_string_value(json_array_get(sheets, i));
        char *text;
        status = workbook_read(file, name, release, &text, &input->bytes, ret_blame);
        if (status != STATUS_OK) continue;
        free(*ret_text);
        *ret_text = text;
        if (found != NULL)
            status = blame_line(
                ret_blame, 0, STATUS_CONFLICT,
                "--layout names both its sheets \"%.100s\" and \"%.100s\"; delete one layout, or put the file's name under \"files\" only in the other",
                found, name);
        found = name;
    }
    json_decref(sheets);
    if (status == STATUS_MISSING && found != NULL) status = STATUS_OK;
    if (status == STATUS_MISSING) {
        found = importer->sheet;
        status = workbook_read(file, found, release, ret_text, &input->bytes, ret_blame);
    }
    /* Only after today's reading, which refuses formulas that were never computed. */
    if (status == STATUS_OK && importer->stored_cells != RELEASE_LATEST && release == RELEASE_LATEST) {
        free(*ret_text);
        *ret_text = NULL;
        status = workbook_read(file, found, importer->stored_cells, ret_text, &input->bytes, ret_blame);
    }
    if (status == STATUS_TOO_MANY && importer->sheets != NULL) {
        sheets = workbook_list_sheets(file);
        MUST(json_array_extend(importer->sheets, sheets));
        json_decref(sheets);
    }
    if (status == STATUS_OK) input->sheet = found != NULL ? found : "";
    if (status != STATUS_OK) free(*ret_text);
    return status;
}

static enum status input_read(struct importer *importer, const char *path, struct input *input) {
    bool is_standard = strcmp(path, "-") == 0;
    struct blame blame;
    (void)snprintf(input->name, sizeof input->name, "%s", is_standard ? INPUT_STANDARD : path);
    int descriptor = is_standard ? STDIN_FILENO : owner_open(path, O_RDONLY | O_CLOEXEC);
    int error = descriptor < 0 ? errno : input_drain(descriptor, input);
    if (descriptor >= 0 && !is_standard) (void)close(descriptor);
    if (error == EFBIG)
        return importer_fail(importer, STATUS_TOO_LARGE, "%s is larger than 256 MiB; split it", input->name);
    if (error == ENOMEM)
        return importer_fail(importer, STATUS_IO, "%s: there is too little memory to read it; " CHILD_MEMORY_ADVICE,
                             input->name);
    if (error != 0)
        return importer_fail(importer, error == ENOENT ? STATUS_NOT_FOUND : STATUS_IO, "%s: %s", input->name,
                             strerror(error));
    input_note_fingerprint(importer, path, input);
    char *sheet = NULL;
    enum status status =
        importer->reads_workbooks ? input_read_workbook(importer, input, &sheet, &blame) : STATUS_NOT_FOUND;
    input->is_workbook = status == STATUS_OK;
    if (input->is_workbook) {
        free(input->text);
        input->text = sheet;
        status = unpack_encoding(&input->text, &input->bytes, &blame);
    }
    if (status == STATUS_NOT_FOUND) status = unpack_text(&input->text, &input->bytes, &blame);
    return status == STATUS_OK ? STATUS_OK : input_refuse(importer, input->name, status, &blame, "");
}

static enum status input_download(struct importer *importer, const char *url, struct input *input) {
    static const struct feed_dialect dialect = {0};
    static const struct feed_access access = {.timeout_s = INPUT_TIMEOUT_S};
    struct feed_server *server;
    struct feed_page page;
    struct feed_failure failure;
    const char *host = strstr(url, "://") + 3;
    if (host[strcspn(host, "@/?#")] == '@')
        return importer_fail(importer, STATUS_USAGE,
                             "other users can see credentials in a URL; use `credimus feed --user NAME --auth FILE`");
    secrets_name_place(url, input->name, sizeof input->name);
    secrets_add_url(url);
    enum status code = feed_server_open(importer, &dialect, &access, &server);
    if (code != STATUS_OK) return code;
    bool is_there = feed_server_fetch(server, &(struct feed_request){.url = url}, &page, &failure);
    feed_server_close(server);
    if (!is_there)
        return importer_fail(importer, failure.status, "%s: %s%s", input->name, failure.why,
                             strstr(failure.why, "--") != NULL ? ", with `credimus feed --list URL`" : "");
    input->text = page.text;
    input->bytes = page.bytes;
    input_note_fingerprint(importer, url, input);
    return STATUS_OK;
}

enum status input_load(struct importer *importer, const char *place, struct input *ret_input) {
    return input_load_over(importer, place, &(struct input){.text = NULL}, ret_input);
}

enum status input_load_answers(struct importer *importer, const char *place, struct input *ret_input) {
    return input_load_over(importer, place, &(struct input){.holds_answers = true}, ret_input);
}

enum status input_load_over(struct importer *importer, const char *place, struct input *spent,
                            struct input *ret_input) {
    if (client_is_url(place)) input_free(spent);
    *ret_input = (struct input){.text = spent->text, .holds_answers = spent->holds_answers};
    spent->text = NULL;
    enum status code = (client_is_url(place) ? input_download : input_read)(importer, place, ret_input);
    if (code != STATUS_OK) input_free(ret_input);
    return code;
}

enum status input_load_rest(struct importer *importer, struct input *input) {
    return input_read(importer, "-", input);
}

void input_free(struct input *input) {
    free(input->text);
    input->text = NULL;
    input->bytes = 0;
}

enum status input_refuse(struct importer *importer, const char *name, enum status status, const struct blame *blame,
                         const char *ending) {
    char line[32] = "";
    if (blame->line > 0) (void)snprintf(line, sizeof line, ":%" PRIu64, blame->line);
    return importer_fail(importer, status, "%s%s: %s%s%s%s", name, line, blame->path,
                         blame->path[0] != '\0' ? ": " : "", blame->text, ending);
}

void input_print_notes(struct importer *importer, const char *name, const struct reports *reports) {
    for (uint32_t i = 0; i < reports->bad && i < REPORTS_BAD_NAMED; i++)
        importer_note(importer, "%s:%" PRIu64 ": %s", name, reports->bad_lines[i].line, reports->bad_lines[i].text);
    if (reports->headed > 0)
        importer_note(importer,
                      "%s:%" PRIu64 ": this comment is taken for a heading; exceptions under such headings: %" PRIu32,
                      name, reports->heading_line, reports->headed);
}
