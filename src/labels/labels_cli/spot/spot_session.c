#include "labels_cli/spot/spot_session.h"

#include "base/check.h"
#include "text/array.h"

void spot_texts_add(struct spot_texts *texts, json_t *string) {
    if (texts->json == NULL) texts->json = json_array();
    const size_t count = json_array_size(texts->json);
    texts->texts = array_extended(texts->texts, count, sizeof *texts->texts);
    texts->texts[count] = json_string_value(string);
    MUST(json_array_append_new(texts->json, string));
}

void spot_show_progress(struct spot_session *session, size_t done, size_t total) {
    importer_progress(&session->run.importer, spot_only_draws(session->run.invocation) ? "drawing" : "deciding", done,
                      total);
}
