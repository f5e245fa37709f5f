/* Names the drawn cases that have no class as their answer. Each counts as a mistake, so a slip there costs verdicts. */
#include "base/check.h"
#include "cli/typo.h"
#include "conformal/lottery.h"
#include "jury/known.h"
#include "labels_cli/spot/answers/spot_answers.h"

/* Cases that a warning names. --json lists all. */
enum { SPOT_NAMED_MAX = 3 };

static void spot_name_stranger(const struct spot_answers *answers, const char *word, struct text *names) {
    struct typo typo = {.typed = word};
    for (uint32_t c = 0; c < answers->votes->all.classes_count; c++) typo_offer(&typo, answers->votes->classes[c]);
    text_format(names, " has \"%s\"", word);
    if (typo.nearest != NULL) text_format(names, " (did you mean \"%s\"?)", typo.nearest);
}

json_t *spot_list_lacking(const struct spot_answers *answers, bool are_strangers, struct text *names) {
    json_t *subjects = json_array();
    for (uint32_t i = 0; i < answers->sample->draw->stamp.size; i++) {
        const struct slice subject = lottery_subject(&answers->votes->all, answers->sample->draw->sample[i]);
        if (answers->checked.truths[i] >= 0 || (answers->checked.strangers[i] != NULL) != are_strangers) continue;
        MUST(json_array_append_new(subjects, json_stringn((const char *)subject.data, subject.bytes)));
        if (names == NULL || json_array_size(subjects) > SPOT_NAMED_MAX) continue;
        text_format(names, "%s%.*s", names->bytes > 0 ? ", " : "", (int)subject.bytes, (const char *)subject.data);
        if (are_strangers) spot_name_stranger(answers, answers->checked.strangers[i], names);
    }
    return subjects;
}

static uint32_t spot_warn_of_lacking(const struct spot_answers *answers, bool are_strangers) {
    struct text names = {0};
    json_t *subjects = spot_list_lacking(answers, are_strangers, &names);
    const uint32_t count = (uint32_t)json_array_size(subjects);
    if (count > 0)
        known_warn(answers->session->warnings,
                   "%u of %u answers %s %s: %.*s%s. Whatever the members say there counts as a mistake", count,
                   answers->sample->draw->stamp.size, count == 1 ? "is" : "are",
                   are_strangers ? "none of the members' classes" : "blank", (int)names.bytes, names.data,
                   count > SPOT_NAMED_MAX ? " and more" : "");
    text_free(&names);
    json_decref(subjects);
    return count;
}

uint32_t spot_warn_of_answers(const struct spot_answers *answers) {
    const uint32_t blanks = spot_warn_of_lacking(answers, false);
    return blanks + spot_warn_of_lacking(answers, true);
}
