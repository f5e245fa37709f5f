/* Fuzz target: any file, read under a guide. Leading lines that begin with "c ", "m " or "o " are the values of --column,
 * --map and --only. Every row of a table that is taken is accounted for, and nothing marked is among its reports. */
#include "fuzz_exchange.h"
#include "import/weigh/account.h"

static size_t fuzz_guided_take_rules(char *text, size_t bytes, struct guide *guide) {
    size_t at = 0;
    for (char *end; bytes - at > 2 && text[at + 1] == ' ' && (end = memchr(text + at, '\n', bytes - at)) != NULL &&
                    end > text + at + 1;) {
        bool (*add)(struct guide *, const char *) = text[at] == 'c'   ? guide_add_column
                                                    : text[at] == 'm' ? guide_add_map
                                                                      : guide_add_choice;
        *end = '\0';
        (void)add(guide, text + at + 2);
        at = (size_t)(end + 1 - text);
    }
    return at;
}

static void fuzz_guided_read_reports(const struct guide *guide, char *text, size_t bytes) {
    static struct model model;
    struct reports reports = {.guide = guide};
    struct blame blame = {.line = 0};
    struct import_account account;
    uint64_t rows = 0;
    if (model.hypotheses_count == 0) model_default(&model);
    if (exchange_read(sniff_format(slice_of(text, bytes)), text, bytes, &reports, &blame) == STATUS_OK) {
        check_table(&reports, &model);
        account_of_reports(&reports, &model, &account);
        for (unsigned i = 0; i < ROW_FATES; i++) rows += account.fates[i];
        require(rows == account.rows);
        for (uint32_t i = 0; i < reports.count; i++) require(reports.list[i].marking == MARKING_GREEN);
    } else {
        require(blame.text[0] != '\0' && is_printable(blame.text) && is_printable(blame.path));
    }
    reports_free(&reports);
}

static const json_t *fuzz_guided_belief(void *context, const char *question) {
    (void)question;
    return context;
}

static void fuzz_guided_read_evidence(const struct guide *guide, char *text, size_t bytes) {
    struct upload upload;
    struct blame blame = {.line = 0};
    struct upload_reading reading = {.question = "q",
                                     .certain = "0.9",
                                     .guide = guide,
                                     .belief = fuzz_guided_belief,
                                     .context = json_pack("{s:[ss]}", "hypotheses", "fail", "pass")};
    bool is_table = sniff_format(slice_of(text, bytes)) == SNIFFED_TABLE;
    enum status status = is_table ? upload_from_csv(text, bytes, &reading, &upload, &blame)
                                  : upload_from_json(text, bytes, &reading, &upload, &blame);
    require(status == STATUS_OK ? upload.count <= reading.notes.rows : blame.text[0] != '\0');
    upload_free(&upload);
    json_decref(reading.context);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    for (unsigned pass = 0; pass < 2 && bytes > 0; pass++) {
        struct guide guide = {0};
        char *text = malloc(bytes);
        if (text == NULL) abort();
        size_t at = fuzz_guided_take_rules(memcpy(text, data, bytes), bytes, &guide);
        (pass == 0 ? fuzz_guided_read_reports : fuzz_guided_read_evidence)(&guide, text + at, bytes - at);
        free(text);
    }
    return 0;
}
