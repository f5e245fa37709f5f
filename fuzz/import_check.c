#include "import_check.h"

#include "import/weigh/account.h"
#include "require.h"
#include <jansson.h>
#include <stdlib.h>

static const json_t *import_check_belief(void *context, const char *question) {
    (void)question;
    return context;
}

static void check_lines(const struct upload *upload, size_t bytes) {
    json_error_t error;
    for (size_t i = 0; i < upload->count; i++) {
        size_t begin = upload_begin(upload, i);
        json_t *json = json_loadb(upload->text + begin, upload->lines[i].end - begin, JSON_ALLOW_NUL, &error);
        require(json_is_object(json));
        require(upload->lines[i].line >= 1 && upload->lines[i].line <= bytes + 1);
        json_decref(json);
    }
}

void import_check(import_read *read, const uint8_t *data, size_t bytes) {
    struct upload upload;
    struct blame blame = {.line = 0};
    json_t *names = json_pack("{s:[sss*]}", "hypotheses", "pass", "fail", bytes % 4 == 0 ? "unknown" : NULL);
    struct upload_reading reading = {.question = "00112233445566778899aabbccddeeff",
                                     .certain = "0.9",
                                     .belief = import_check_belief,
                                     .context = names};
    char *text = malloc(bytes + 1);
    if (text == NULL) abort();
    if (bytes > 0) memcpy(text, data, bytes);
    enum status status = read(text, bytes, &reading, &upload, &blame);
    if (status == STATUS_OK) {
        struct import_account account;
        uint64_t rows = 0;
        check_lines(&upload, bytes);
        account_of_evidence(&reading, &account);
        for (unsigned i = 0; i < ROW_FATES; i++) rows += account.fates[i];
        require(rows == account.rows);
    } else {
        require(blame.text[0] != '\0' && blame.line <= bytes + 1);
    }
    upload_free(&upload);
    json_decref(names);
    free(text);
}
