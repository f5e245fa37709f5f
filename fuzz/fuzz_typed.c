/* Fuzz target: a spot check's table, as people have edited it. What is taken from it is an answer to a case outside the sample, and a
 * refusal has a reason. */
#include <stdlib.h>

#include "labels_cli/spot/table/spot_table.h"
#include "require.h"

enum { FUZZ_TYPED_ROWS = 5, FUZZ_TYPED_CLASSES = 2 };

static void fuzz_typed_read(struct spot_table *table, const uint8_t *data, size_t bytes) {
    struct input input = {.name = "table", .text = malloc(bytes), .bytes = bytes};
    int8_t answers[FUZZ_TYPED_ROWS];
    size_t count = 0;
    require(input.text != NULL);
    memcpy(input.text, data, bytes);
    memset(answers, (uint8_t)CREDIMUS_NO_ANSWER, sizeof answers);
    table->session->run.importer = (struct importer){0};
    if (spot_read_typed(table, &input, answers, &count) != STATUS_OK)
        require(table->session->run.importer.error.text[0] != '\0');
    for (size_t row = 0; row < FUZZ_TYPED_ROWS; row++) {
        if (answers[row] == CREDIMUS_NO_ANSWER) continue;
        require(count > 0 && answers[row] >= CREDIMUS_SPOT_NO_CLASS && answers[row] < FUZZ_TYPED_CLASSES);
        require(table->fates != NULL && table->fates[row] != CREDIMUS_SPOT_CHECKED &&
                table->fates[row] != CREDIMUS_SPOT_LEFT_OUT);
    }
    free(input.text);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    static const uint64_t offsets[] = {0, 1, 5, 7, 8, 9};
    static const char *const classes[FUZZ_TYPED_CLASSES] = {"yes", "no"};
    static uint8_t fates[] = {CREDIMUS_SPOT_CHECKED, CREDIMUS_SPOT_DECIDED, CREDIMUS_SPOT_UNSURE,
                              CREDIMUS_SPOT_LEFT_OUT, CREDIMUS_SPOT_UNBACKED};
    static int8_t verdicts[] = {0, 1, CREDIMUS_NO_ANSWER, CREDIMUS_NO_ANSWER, CREDIMUS_NO_ANSWER};
    static int8_t reviews[FUZZ_TYPED_ROWS];
    static uint32_t odds[] = {0, 30, 5, 0, 0};
    static uint16_t ballots[] = {2, 2, 2, 0, 2};
    static struct credimus_draw draw = {.stamp.witnesses = 1, .ballots = ballots};
    static struct spot_session session;
    /* A group's table is read without learning its pool again, which would take real votes. */
    static const uint64_t numbers[FUZZ_TYPED_ROWS] = {1, 2, 3, 4, 5};
    static const struct spot_check check = {.size = 1};
    static struct spot_votes votes = {.all = {.subjects = "a0107=1bc",
                                              .offsets = offsets,
                                              .rows = FUZZ_TYPED_ROWS,
                                              .classes = classes,
                                              .classes_count = FUZZ_TYPED_CLASSES},
                                      .numbers = numbers};
    static const struct spot_sample sample = {&session, &votes, .draw = &draw};
    struct spot_table table = {&session, &votes, .sample = &sample, .verdicts = {verdicts, odds}};
    if (bytes == 0) return 0;
    votes.predictions.hypotheses = json_pack("[ss]", classes[0], classes[1]);
    (void)spot_is_table(slice_of(data, bytes));
    fuzz_typed_read(&table, data, bytes); /* as before the table is decided */
    table.fates = fates;
    table.check = &check;
    table.reviews = memset(reviews, (uint8_t)CREDIMUS_NO_ANSWER, sizeof reviews);
    fuzz_typed_read(&table, data, bytes);
    json_decref(votes.predictions.hypotheses);
    return 0;
}
