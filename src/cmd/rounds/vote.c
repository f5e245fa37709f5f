/* credimus vote: this member's one vote on a subject of a jury. */
#include "cmd/client/evidence.h"
#include "cmd/options.h"
#include "text/fields.h"

enum { OPTION_TOPIC, OPTION_ABSTAIN, OPTION_CONTENT, OPTION_ACK };

static const struct option_spec options[] = {
    {"topic", "NAME", "the jury", 0},
    {"abstain", NULL, "vote for nothing, so that the others need not wait", 0},
    {"content", "FILE", "your reasons, at most 64 KiB; not with secret ballots", 0},
    {"ack", "local|available|committed|final", "the acknowledgement to wait for (default committed)", 0},
    {0},
};

static int vote_run(const struct invocation *invocation) {
    const char *content = option_text(invocation, OPTION_CONTENT, NULL);
    struct config_detail detail;
    if (!option_given(invocation, OPTION_TOPIC))
        return command_misuse(invocation, "missing option: --topic NAME, the jury");
    if (option_given(invocation, OPTION_ABSTAIN) == (invocation->arguments_count > 2))
        return command_misuse(invocation, "give either a HYPOTHESIS or --abstain");
    json_t *vote = json_pack("{s:n}", "vote");
    evidence_set_text(vote, "topic", option_text(invocation, OPTION_TOPIC, NULL));
    if (invocation->arguments_count > 2) evidence_set_text(vote, "vote", invocation->arguments[2]);
    enum status status = content != NULL ? evidence_set_content(vote, content, &detail) : STATUS_OK;
    if (status == STATUS_OK) return evidence_say(invocation, "evidence", OPTION_ACK, vote);
    json_decref(vote);
    return command_refuse(invocation, status_name(status), "%s", detail.text);
}

const struct command command_vote = {
    .name = "vote",
    .arguments = "MEMBER_DIR SUBJECT [HYPOTHESIS]",
    .help = "Vote on a subject of a jury, such as a commit",
    .more = "A member has one vote on a subject, and can't change it. Sending the same one again is safe.\n"
            "If ballots are secret, the member opens yours automatically once voting has closed.",
    .options = options,
    .arguments_min = 2,
    .arguments_max = 3,
    .json = true,
    .remote = true,
    .run = vote_run,
};
