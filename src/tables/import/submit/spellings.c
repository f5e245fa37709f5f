/* Spellings (import/submit/spellings.h). */
#include "import/submit/spellings.h"

#include <stdio.h>
#include <strings.h>

#include "reader/field/advice.h"

/* Each subject costs the member a search. A round has few spellings, so the newest show them. */
enum { SPELLINGS_SUBJECTS_MAX = 16, SPELLINGS_ROUNDS = 32 };

/* The name of a round's series in `ret_name`, if it is the subject in other capitals. */
static bool spellings_is_other(const json_t *round, const char *topic, const char *subject,
                               char ret_name[SUBJECT_BYTES_MAX + 1]) {
    (void)snprintf(ret_name, SUBJECT_BYTES_MAX + 1, "%s", reply_text(round, "subject", ""));
    return strcmp(reply_text(round, "topic", ""), topic) == 0 && strcasecmp(ret_name, subject) == 0 &&
           strcmp(ret_name, subject) != 0;
}

static void spellings_compare_one(struct importer *importer, const char *topic, const char *subject) {
    char escaped[3 * SUBJECT_BYTES_MAX + 1], path[sizeof escaped + 64], other[SUBJECT_BYTES_MAX + 1];
    struct reply reply = {0};
    struct config_detail detail;
    if (strlen(subject) > SUBJECT_BYTES_MAX) return;
    path_escape(subject, escaped);
    (void)snprintf(path, sizeof path, "/v1/questions?order=newest&limit=%d&text=%s", SPELLINGS_ROUNDS, escaped);
    if (client_call(importer->client, path, slice_of(NULL, 0), NULL, &reply, &detail) != STATUS_OK) return;
    const json_t *rounds = json_object_get(reply.json, "questions");
    for (size_t i = 0; i < json_array_size(rounds); i++) {
        struct blame advice = {0};
        if (!spellings_is_other(json_array_get(rounds, i), topic, subject, other)) continue;
        advice_map(&advice, (struct column){0}, slice_of_text(subject), other);
        importer_note(
            importer,
            "warning: the group also has \"%s\", which is another series than \"%s\"; if they are one, let all stations spell it alike, as with %s",
            other, subject, advice.text);
        break;
    }
    reply_free(&reply);
}

void spellings_compare(struct importer *importer, const json_t *topic, json_t *subjects) {
    void *at = importer->client != NULL ? json_object_iter(subjects) : NULL;
    for (int i = 0; i < SPELLINGS_SUBJECTS_MAX && at != NULL; i++, at = json_object_iter_next(subjects, at))
        spellings_compare_one(importer, reply_text(topic, "topic", ""),
                              json_string_value(json_object_iter_value(at)));
}
