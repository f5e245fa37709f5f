/* The list of questions (http/questions.h). There is no index: a page looks at so many questions at most, and may come out short or empty with a
 * cursor that leads on. */
#include "http/questions.h"

#include <inttypes.h>
#include <string.h>

#include "api/render.h"
#include "http/state.h"

/* What one request looks at: some ten milliseconds. */
enum { LOOKED_AT = 4096 };

enum status questions_read_status(const char *value, struct questions_wanted *wanted) {
    static const char *const words[] = {
        [QUESTION_OPEN] = "open", [QUESTION_DECIDED] = "decided", [QUESTION_UNDECIDED] = "undecided"};
    for (unsigned i = 0; i < sizeof words / sizeof words[0]; i++) {
        if (strcmp(value, words[i]) != 0) continue;
        wanted->has_status = true;
        wanted->status = i;
        return STATUS_OK;
    }
    return STATUS_BAD_VALUE;
}

enum status questions_read_text(const char *value, struct questions_wanted *wanted) {
    size_t bytes = strlen(value);
    if (bytes > sizeof wanted->text) return STATUS_TOO_LARGE;
    memcpy(wanted->text, value, bytes);
    wanted->bytes = (uint32_t)bytes;
    return STATUS_OK;
}

enum status questions_read_order(const char *value, struct questions_wanted *wanted) {
    wanted->newest = strcmp(value, "newest") == 0;
    return wanted->newest || strcmp(value, "oldest") == 0 ? STATUS_OK : STATUS_BAD_VALUE;
}

static uint8_t lower(uint8_t byte) { return byte >= 'A' && byte <= 'Z' ? byte + ('a' - 'A') : byte; }

static bool begins_with(const uint8_t *data, const char *text, size_t bytes) {
    for (size_t i = 0; i < bytes; i++)
        if (lower(data[i]) != lower((uint8_t)text[i])) return false;
    return true;
}

static bool has_text(const struct questions_wanted *wanted, struct slice text) {
    for (size_t at = 0; at + wanted->bytes <= text.bytes; at++)
        if (begins_with(text.data + at, wanted->text, wanted->bytes)) return true;
    return false;
}

bool questions_match(const struct questions_wanted *wanted, const struct record_belief *belief) {
    char hex[2 * QUESTION_ID_BYTES + 1];
    if (wanted->bytes == 0) return true;
    bytes_to_hex(belief->question.bytes, QUESTION_ID_BYTES, hex);
    if (wanted->bytes < sizeof hex && begins_with((const uint8_t *)hex, wanted->text, wanted->bytes)) return true;
    return has_text(wanted, belief->title) || has_text(wanted, belief->about.subject);
}

/* Who may open what a question hides is who asked it, and the machine says so before it looks at anything else. */
static bool is_own(const struct http *http, const struct question_id *id) {
    const struct item reveal = {.kind = ITEM_REVEAL, .reveal = {.question = *id}};
    enum status status =
        machine_check_item(replica_machine(http_replica(http)), http->self, &reveal, slice_of(NULL, 0));
    return status != STATUS_NOT_ALLOWED && status != STATUS_UNKNOWN_MEMBER;
}

static bool is_wanted(const struct request *request, const struct record_belief *belief) {
    const struct questions_wanted *wanted = &request->questions;
    if (wanted->has_status && wanted->status != belief->status) return false;
    if (!questions_match(wanted, belief)) return false;
    return !wanted->is_own || is_own(request->http, &belief->question);
}

/* Where the list is: `at` counts from the end that comes first, so that it is 0 at the beginning; new questions move the end, and a cursor says
 * where it was. */
struct walk {
    uint64_t at;
    uint64_t count;
    bool newest;
};

static struct walk begin(const struct request *request, uint64_t questions) {
    struct walk walk = {.at = request->from.major, .count = questions, .newest = request->questions.newest};
    bool goes_on = request->from.minor > 0 && request->from.minor <= questions;
    if (walk.newest && goes_on) walk.count = request->from.minor;
    return walk;
}

void questions_handle(struct request *request) {
    struct machine *machine = replica_machine(http_replica(request->http));
    uint64_t questions = machine_questions_count(machine);
    struct walk walk = begin(request, questions);
    struct notes notes = http_notes(request->http);
    struct record_belief belief;
    struct text text = {0};
    uint64_t put = 0;
    text_put_text(&text, "{\"questions\": [");
    for (uint64_t looked = 0; looked < LOOKED_AT && put < request->limit && walk.at < walk.count; looked++) {
        uint64_t index = walk.newest ? walk.count - 1 - walk.at : walk.at;
        if (machine_belief_at(machine, index, &belief) != STATUS_OK) break;
        walk.at++;
        if (!is_wanted(request, &belief)) continue;
        if (put++ > 0) text_put_text(&text, ", ");
        render_belief(&text, &notes, &belief, render_finality(&belief, false, request->http->certified_height));
    }
    text_format(&text, "], \"total\": %" PRIu64 ", \"next\": ", questions);
    render_next(&text, &(struct cursor){.major = walk.at, .minor = walk.newest ? walk.count : 0},
                walk.at < walk.count);
    text_put_text(&text, "}\n");
    answer_json(request, MHD_HTTP_OK, &text);
}
