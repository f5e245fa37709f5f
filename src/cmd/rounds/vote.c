/* credimus vote: this member's one vote on a subject of a jury. */
#include <stdlib.h>

#include "base/check.h"
#include "cli/client/evidence.h"
#include "jury/own_model.h"
#include "labels_cli/layout_options.h"
#include "tables_cli/confined/broker.h"
#include "tables_cli/engine.h"
#include "tables_cli/guide_options.h"
#include "text/fields.h"

enum {
    OPTION_TOPIC,
    OPTION_ABSTAIN,
    OPTION_CONTENT,
    OPTION_ACK,
    OPTION_GAP,
    OPTION_KNOWN,
    OPTION_ANSWERS,
    OPTION_GUIDE
};

static const struct option_spec options[] = {
    {"topic", "NAME", "the jury", 0},
    {"abstain", NULL, "vote for nothing, so that the others need not wait", 0},
    {"content", "FILE", "your reasons, at most 64 KiB; not with secret ballots", 0},
    {"ack", "local|available|committed|final", "the acknowledgement to wait for (default committed)", 0},
    {"gap", "NATS", "for a jury with checkers, without --known: the log-odds of your class over the next (default 1)",
     0},
    {"known", "FILE", "for a calibrated jury: your model's scores on other cases, with a column \"truth\"", 0},
    {"answers", "FILE", "with --known: take the truth from this file, such as a spot check's table", 0},
    GUIDE_OPTION_SPECS,
    GUIDE_SCORES_SPEC,
    {0},
};

/* Like any table, the known answers are read in a confined child, which hands back the ballot. */
static int vote_measure(const struct invocation *invocation) {
    const struct own_model_files files = {option_text(invocation, OPTION_KNOWN, NULL),
                                          option_text(invocation, OPTION_ANSWERS, NULL)};
    struct engine_run run;
    struct own_model *model = NULL;
    json_t *topic = NULL, *ballot = NULL;
    engine_begin(invocation, &run);
    int code = guide_options_read(invocation, OPTION_GUIDE, &run.importer.guide);
    if (code == COMMAND_DONE) code = engine_connect(&run);
    if (code != COMMAND_DONE) return code;
    code = layout_options_begin(&run);
    CHECK(code == COMMAND_DONE); /* only the options for layouts can be wrong, and this command has none */
    enum status status = importer_find_rounds(&run.importer, option_text(invocation, OPTION_TOPIC, ""), &topic);
    if (status == STATUS_OK) status = own_model_open(&run.importer, topic, files, &model);
    if (status == STATUS_OK) status = own_model_vote(model, invocation->arguments[2], &ballot);
    char *text = json_dumps(ballot, JSON_COMPACT);
    if (text != NULL) confined_tell(CONFINED_RESULT, slice_of_text(text), slice_of(NULL, 0));
    free(text);
    json_decref(ballot);
    own_model_close(model);
    json_decref(topic);
    client_close(run.importer.client);
    layout_options_end(&run);
    return engine_exit(&run, status);
}

static int vote_calibrate(const struct invocation *invocation, json_t *vote) {
    struct broker broker;
    broker_begin(invocation, &broker);
    confined_add(&broker.job, option_text(invocation, OPTION_KNOWN, NULL));
    confined_add(&broker.job, option_text(invocation, OPTION_ANSWERS, NULL));
    int code = broker_run(&broker, vote_measure);
    json_t *ballot = json_loadb(broker.job.result.data, broker.job.result.bytes, 0, NULL);
    (void)json_object_set(vote, "vote", json_object_get(ballot, "vote"));
    (void)json_object_set(vote, "odds", json_object_get(ballot, "odds"));
    (void)json_object_set(vote, "gap", json_object_get(ballot, "gap"));
    json_decref(ballot);
    broker_end(&broker);
    return code;
}

static int vote_run(const struct invocation *invocation) {
    const char *content = option_text(invocation, OPTION_CONTENT, NULL);
    struct config_detail detail;
    if (!option_given(invocation, OPTION_TOPIC))
        return command_misuse(invocation, "missing option: --topic NAME, the jury");
    if (option_given(invocation, OPTION_ABSTAIN) == (invocation->arguments_count > 2))
        return command_misuse(invocation, "give either a HYPOTHESIS or --abstain");
    for (uint32_t option = OPTION_ANSWERS; options[option].name != NULL; option++)
        if (option_given(invocation, option) && !option_given(invocation, OPTION_KNOWN))
            return command_misuse(invocation, "--%s says how to read the file of --known", options[option].name);
    if (option_given(invocation, OPTION_GAP) && option_given(invocation, OPTION_KNOWN))
        return command_misuse(invocation, "with --known, the gap follows from your model's scores; leave out --gap");
    json_t *vote = json_pack("{s:n}", "vote");
    evidence_set_text(vote, "gap", option_text(invocation, OPTION_GAP, NULL));
    evidence_set_text(vote, "topic", option_text(invocation, OPTION_TOPIC, NULL));
    if (invocation->arguments_count > 2) evidence_set_text(vote, "vote", invocation->arguments[2]);
    int code = invocation->arguments_count > 2 && option_given(invocation, OPTION_KNOWN)
                   ? vote_calibrate(invocation, vote)
                   : COMMAND_DONE;
    if (code != COMMAND_DONE || confined_is_child()) {
        json_decref(vote);
        return code;
    }
    enum status status = content != NULL ? evidence_set_content(vote, content, &detail) : STATUS_OK;
    if (status == STATUS_OK) return evidence_say(invocation, "evidence", OPTION_ACK, vote);
    json_decref(vote);
    return command_refuse(invocation, status_name(status), "%s", detail.text);
}

const struct command command_vote = {
    .name = "vote",
    .arguments = "MEMBER_DIR SUBJECT [HYPOTHESIS]",
    .help = "Vote on a subject of a jury, such as a commit",
    .more =
        "A member has one vote on a subject, and can't change it. Sending the same one again is safe.\n"
        "If ballots are secret, the member opens yours automatically once voting has closed.\n"
        "With --known, HYPOTHESIS is what your model says, in the form of that file: fraud, fraud=0.93 or legit=0.05,fraud=0.93,mule=0.02.",
    .options = options,
    .arguments_min = 2,
    .arguments_max = 3,
    .json = true,
    .remote = true,
    .confines = true,
    .run = vote_run,
};
