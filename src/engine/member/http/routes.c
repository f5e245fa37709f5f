/* The server's own routes (http/server/router.h). A test compares it with web/openapi.yaml. */
#include "http/clock.h"
#include "http/contents.h"
#include "http/health_list.h"
#include "http/questions/asset_reads.h"
#include "http/server/arguments.h"
#include "http/server/resource.h"

/* clang-format off */
#define ROUTE_ACK(fallback) {"ack", &argument_ack, fallback}
#define ROUTE_ATOMIC        {"atomic", &argument_atomic, "true"}
#define ROUTE_DRY_RUN       {"dry_run", &argument_dry_run, "false"}
#define ROUTE_FIRST_EPOCH   {"first_epoch", &argument_epoch, "0"}
#define ROUTE_FROM          {"from", &argument_from, "0"}

const struct route routes[] = {
    /* Writes. */
    {"POST", "/v1/questions", ROLE_WRITE, .handle = writes_handle_ask, .arguments = {ROUTE_ACK("committed")}},
    {"POST", "/v1/evidence", ROLE_STATION, .scope = SCOPE_SIFTED, .handle = writes_handle_tell, .worst_disk = HTTP_DISK_LOW,
        .arguments = {ROUTE_ACK("local"), ROUTE_ATOMIC, ROUTE_DRY_RUN}},
    {"POST", "/v1/retract", ROLE_WRITE, .scope = SCOPE_SIFTED, .handle = writes_handle_retract, ROUTE_TAKES_BACK(HTTP_DISK_LOW),
        .arguments = {ROUTE_ACK("local"), ROUTE_ATOMIC, ROUTE_DRY_RUN}},
    {"POST", "/v1/close", ROLE_WRITE, .handle = writes_handle_close, .arguments = {ROUTE_ACK("local"), ROUTE_ATOMIC}},
    {"POST", "/v1/questions/{question}/reveal", ROLE_ADMIN, .handle = writes_handle_reveal,
        .keys = {key_question}, .arguments = {ROUTE_ACK("committed")}},
    {"POST", "/v1/families/{+family}/close", ROLE_ADMIN, .handle = writes_handle_close_family,
        .keys = {key_family}, .arguments = {ROUTE_ACK("committed")}},
    {"POST", "/v1/items", ROLE_ADMIN, .handle = writes_handle_items, .arguments = {ROUTE_ACK("local"), ROUTE_ATOMIC}},
    {"POST", "/v1/proposals", ROLE_ADMIN, .handle = writes_handle_proposal, ROUTE_TAKES_BACK(HTTP_DISK_LOW),
        .arguments = {ROUTE_ACK("committed")}},

    /* Questions. */
    {"GET", "/v1/questions", ROLE_READ, .handle = questions_handle_list,
        .arguments = {ROUTE_FROM, ROUTE_PAGED("100"), {"offset", &argument_from, "0"},
                      {"status", &argument_status, NULL}, {"outcome", &argument_outcome, NULL},
                      {"text", &argument_text, NULL}, {"own", &argument_own, "false"},
                      {"order", &argument_order, "oldest"}, {"topics", &argument_topics, "true"},
                      {"whole", &argument_whole, "false"}}},
    {"GET", "/v1/questions/{question}", ROLE_READ, .scope = SCOPE_QUESTION, .handle = reads_handle_question,
        .keys = {key_question}, .arguments = {{"read", &argument_read, "committed"}}},
    {"GET", "/v1/questions/{question}/evidence", ROLE_READ, .scope = SCOPE_QUESTION, .handle = history_handle_evidence,
        .keys = {key_question}, .arguments = {ROUTE_PAGED("100")}},
    {"GET", "/v1/questions/{question}/history", ROLE_READ, .scope = SCOPE_QUESTION, .handle = questions_handle_history,
        .keys = {key_question}},
    {"GET", "/v1/contents/{report}", ROLE_READ, .handle = contents_handle, .keys = {contents_key}, .is_volatile = true},
    {"POST", "/v1/lookup", ROLE_READ, .handle = questions_handle_lookup, .has_body = true, .is_volatile = true,
        .arguments = {ROUTE_PAGED("100"), {"topics", &argument_topics, "true"},
                      {"closed", &argument_closed, "false"}}},
    {"GET", "/v1/families", ROLE_READ, .handle = reads_handle_families,
        .arguments = {ROUTE_FROM, ROUTE_PAGED("100")}},
    {"GET", "/v1/families/{+family}", ROLE_READ, .handle = reads_handle_family,
        .keys = {key_family}, .arguments = {ROUTE_FROM, ROUTE_PAGED("100")}},
    {"GET", "/v1/verdicts", ROLE_READ, .scope = SCOPE_SIFTED, .handle = verdicts_handle, .is_volatile = true,
        .arguments = {{"after", &verdicts_after, "now"}, {"topic", &verdicts_topic, NULL},
                      {"wait", &verdicts_wait, "false"}, {"limit", &argument_limit, "1000"}}},
    {"GET", "/v1/events", ROLE_READ, .handle = stream_handle, .is_volatile = true, .is_stream = true,
        .arguments = {{"types", &argument_types, NULL}, {"question", &argument_question, NULL}}},

    /* Topics. */
    {"GET", "/v1/topics", ROLE_READ, .scope = SCOPE_SIFTED, .handle = topics_handle_list},
    {"GET", "/v1/topics/{topic}", ROLE_READ, .scope = SCOPE_TOPIC, .handle = topics_handle_one, .keys = {key_topic}},
    {"POST", "/v1/topics/{topic}/proposals", ROLE_ADMIN, .handle = writes_handle_proposal,
        .keys = {key_topic}, .arguments = {ROUTE_ACK("committed")}},
    {"GET", "/v1/topics/{topic}/reports", ROLE_READ, .scope = SCOPE_TOPIC, .handle = own_reports_handle_all, .is_volatile = true,
        .keys = {key_topic},
        .arguments = {{"observation", &argument_observation, NULL}, {"cursor", &argument_cursor, NULL}}},
    {"POST", "/v1/topics/{topic}/reports", ROLE_READ, .scope = SCOPE_TOPIC, .handle = own_reports_handle_named, .has_body = true,
        .is_volatile = true, .keys = {key_topic}},
    {"GET", "/v1/topics/{topic}/lookup", ROLE_READ, .scope = SCOPE_TOPIC, .handle = lookup_handle,
        .keys = {key_topic}, .arguments = {{"subject", &argument_subject, NULL}}},
    {"POST", "/v1/topics/{topic}/lookup", ROLE_READ, .scope = SCOPE_TOPIC, .handle = lookup_handle, .has_body = true, .is_volatile = true,
        .keys = {key_topic}},
    {"GET", "/v1/topics/{topic}/question", ROLE_READ, .scope = SCOPE_TOPIC, .handle = rounds_handle_one, .keys = {key_topic},
        .arguments = {{"subject", &argument_subject, NULL}, {"at", &rounds_at, NULL},
                      {"read", &argument_read, "committed"}}},
    {"GET", "/v1/topics/{topic}/rounds", ROLE_READ, .scope = SCOPE_TOPIC, .handle = rounds_handle_series, .keys = {key_topic},
        .arguments = {{"subject", &argument_subject, NULL}, {"since", &rounds_since, NULL}, {"until", &rounds_at, NULL},
                      {"order", &rounds_order, "oldest"}, {"limit", &argument_limit, "1000"}}},
    {"GET", "/v1/topics/{topic}/current", ROLE_READ, .scope = SCOPE_TOPIC, .handle = rounds_handle_current, .keys = {key_topic},
        .arguments = {{"after", &rounds_after, NULL}, {"limit", &argument_limit, "1000"}}},
    {"GET", "/v1/topics/{topic}/cases", ROLE_READ, .scope = SCOPE_TOPIC, .handle = dockets_handle_cases, .keys = {key_topic}, .is_volatile = true,
        .arguments = {{"after", &dockets_after, NULL}, {"since", &dockets_since, NULL}, {"limit", &argument_limit, "100"}}},
    {"GET", "/v1/juries", ROLE_READ, .scope = SCOPE_SIFTED, .handle = dockets_handle_juries},

    /* A topic's track record. */
    {"POST", "/v1/topics/{topic}/answers", ROLE_WRITE, .scope = SCOPE_TOPIC, .handle = truths_handle, .keys = {key_topic}, .has_body = true,
        .worst_disk = HTTP_DISK_LOW, .arguments = {ROUTE_ACK("committed")}},
    {"GET", "/v1/topics/{topic}/answers", ROLE_READ, .scope = SCOPE_TOPIC, .handle = answer_lists_handle, .keys = {key_topic}, .is_volatile = true,
        .arguments = {{"after", &answer_lists_after, NULL}, {"limit", &argument_limit, "1000"}, {"wait", &verdicts_wait, "false"},
                      {"subjects", &answer_lists_subjects, "true"}}},
    {"GET", "/v1/topics/{topic}/answers/table", ROLE_READ, .scope = SCOPE_TOPIC, .handle = answer_lists_handle_table, .keys = {key_topic},
        .is_volatile = true, .arguments = {{"after", &answer_lists_after, NULL}, {"limit", &dockets_limit, "1000000"}, {"wait", &verdicts_wait, "false"},
                                           {"subjects", &answer_lists_subjects, "true"}, {"since", &answer_lists_since, NULL}, ROUTE_FIRST_EPOCH}},
    {"GET", "/v1/topics/{topic}/due", ROLE_READ, .scope = SCOPE_TOPIC, .handle = due_handle, .keys = {key_topic}, .is_volatile = true,
        .arguments = {ROUTE_PAGED("1000"), {"all", &due_all, "false"}}},
    {"GET", "/v1/topics/{topic}/assets", ROLE_READ, .scope = SCOPE_TOPIC, .handle = asset_reads_handle, .keys = {key_topic}, .is_volatile = true,
        .arguments = {{"after", &rounds_after, NULL}, {"limit", &argument_limit, "1000"}}},
    {"GET", "/v1/topics/{topic}/record", ROLE_READ, .scope = SCOPE_TOPIC, .handle = records_handle, .keys = {key_topic}, .is_volatile = true},

    /* A jury's spot checks. */
    {"GET", "/v1/topics/{topic}/spot-checks", ROLE_READ, .scope = SCOPE_TOPIC, .handle = spot_checks_handle_list, .keys = {key_topic},
        .is_volatile = true, .arguments = {{"until", &spot_checks_until, NULL}, {"limit", &spot_checks_limit, "30"}}},
    {"POST", "/v1/topics/{topic}/spot-checks", ROLE_WRITE, .scope = SCOPE_TOPIC, .handle = spot_checks_handle_open, .keys = {key_topic},
        .arguments = {ROUTE_ACK("committed")}},
    {"GET", "/v1/topics/{topic}/spot-checks/{check}", ROLE_READ, .scope = SCOPE_TOPIC, .handle = spot_checks_handle_one,
        .keys = {key_topic, spot_checks_key}, .is_volatile = true, .arguments = {{"sample", &spot_checks_sample, "false"}}},
    {"POST", "/v1/topics/{topic}/spot-checks/{check}/answers", ROLE_WRITE, .scope = SCOPE_TOPIC, .handle = spot_checks_handle_answers,
        .keys = {key_topic, spot_checks_key}, .worst_disk = HTTP_DISK_LOW, .arguments = {ROUTE_ACK("committed"), {"doubt", &spot_checks_doubt, "false"}}},
    {"POST", "/v1/topics/{topic}/spot-checks/{check}/abandon", ROLE_WRITE, .scope = SCOPE_TOPIC, .handle = spot_checks_handle_abandon,
        .keys = {key_topic, spot_checks_key}, .worst_disk = HTTP_DISK_LOW, .arguments = {ROUTE_ACK("committed")}},
    {"GET", "/v1/topics/{topic}/spot-checks/{check}/certificate", ROLE_READ, .scope = SCOPE_TOPIC, .handle = spot_checks_handle_certificate,
        .keys = {key_topic, spot_checks_key}, .is_volatile = true, .arguments = {{"ballots", &dockets_ballots, "false"}, ROUTE_FIRST_EPOCH}},

    /* What can be verified offline. */
    {"GET", "/v1/topics/{topic}/table", ROLE_READ, .scope = SCOPE_TOPIC, .handle = dockets_handle_table, .keys = {key_topic}, .is_volatile = true,
        .arguments = {{"after", &dockets_after, NULL}, {"since", &dockets_since, NULL}, {"limit", &dockets_limit, "1000000"},
                      {"ballots", &dockets_ballots, "false"}, ROUTE_FIRST_EPOCH}},
    {"GET", "/v1/certificates", ROLE_READ, .handle = certificates_handle_list, .arguments = {ROUTE_PAGED("100")}},
    {"GET", "/v1/certificates/{question}", ROLE_READ, .scope = SCOPE_QUESTION, .handle = certificates_handle_question, .keys = {key_question},
        .arguments = {ROUTE_FIRST_EPOCH}},
    {"GET", "/v1/certificates/families/{+family}", ROLE_READ, .handle = certificates_handle_family,
        .keys = {key_family}, .arguments = {ROUTE_FIRST_EPOCH}},
    {"GET", "/v1/certificates/{question}/report", ROLE_READ, .scope = SCOPE_QUESTION, .handle = report_proofs_handle, .keys = {key_question},
        .is_volatile = true, .arguments = {{"author", &report_proofs_author, NULL}, {"observation", &argument_observation, NULL},
                                           {"seq", &report_proofs_seq, NULL}, {"index", &report_proofs_index, NULL}}},
    {"GET", "/v1/topics/{topic}/certificate", ROLE_LIST, .scope = SCOPE_TOPIC, .handle = certificates_handle_topic,
        .keys = {key_topic}, .arguments = {{"subject", &argument_subject, NULL}, {"at", &rounds_at, NULL}, ROUTE_FIRST_EPOCH,
                                           {"since", &deltas_since, NULL}, {"wait", &deltas_wait, "false"}}},
    {"GET", "/v1/receipts/{+entry}", ROLE_READ, .handle = receipts_handle,
        .keys = {key_receipt}, .arguments = {{"alg", &argument_algorithm, NULL}}},
    {"GET", "/v1/proofs", ROLE_READ, .handle = proofs_handle_list, .arguments = {ROUTE_PAGED("1000")}},
    {"GET", "/v1/proofs/{proof}", ROLE_READ, .handle = proofs_handle_one, .keys = {key_proof}},
    {"GET", "/v1/handovers/{epoch}", ROLE_LIST, .scope = SCOPE_GROUP, .handle = proposals_handle_handover, .keys = {key_epoch}},
    {"GET", "/v1/snapshot", ROLE_READ, .handle = snapshots_handle_certificate},
    {"GET", "/v1/snapshot/{+chunk}", ROLE_READ, .handle = snapshots_handle_chunk, .keys = {key_chunk}},

    /* Block lists. */
    {"GET", "/v1/topics/{topic}/witnesses", ROLE_READ, .scope = SCOPE_TOPIC, .handle = witnesses_handle, .keys = {key_topic}},
    {"GET", "/v1/topics/{topic}/objections", ROLE_READ, .scope = SCOPE_TOPIC, .handle = objections_handle, .keys = {key_topic},
        .arguments = {ROUTE_PAGED("1000")}},
    {"GET", "/v1/topics/{topic}/entries", ROLE_READ, .scope = SCOPE_TOPIC, .handle = entries_handle, .keys = {key_topic},
        .arguments = {{"standing", &entries_standing, "listed"}, {"text", &argument_text, NULL},
                      {"within", &argument_subject, NULL}, ROUTE_PAGED("100")}},
    {"GET", "/v1/topics/{topic}/moves", ROLE_READ, .scope = SCOPE_TOPIC, .handle = topics_handle_moves, .keys = {key_topic}},

    /* The group. */
    {"GET", "/v1/genesis", ROLE_LIST, .scope = SCOPE_GROUP, .handle = page_handle_genesis},
    {"GET", "/v1/successors", ROLE_LIST, .scope = SCOPE_GROUP, .handle = page_handle_successors},
    {"GET", "/v1/members", ROLE_READ, .handle = reads_handle_members, .arguments = {ROUTE_PAGED("1000")}},
    {"GET", "/v1/proposals", ROLE_READ, .handle = proposals_handle_list},
    {"GET", "/v1/lanes", ROLE_READ, .handle = history_handle_lanes,
        .arguments = {{"cursor", &argument_cursor, NULL}, {"limit", &argument_batches, "16"}}},

    /* This member. */
    {"GET", "/v1/status", ROLE_READ, .scope = SCOPE_SIFTED, .handle = status_handle, .is_volatile = true},
    {"GET", "/v1/health", ROLE_READ, .handle = health_list_handle, .is_volatile = true},
    {"POST", "/v1/reload", ROLE_ADMIN, .handle = status_handle_reload, .is_volatile = true, .worst_disk = HTTP_DISK_FULL},
    {"POST", "/v1/clock", ROLE_ADMIN, .handle = http_clock_handle_trust, .is_volatile = true, .worst_disk = HTTP_DISK_FULL},
    {"GET", "/v1/token", ROLE_LIST, .scope = SCOPE_GROUP, .handle = access_handle_token, .is_volatile = true},
    {"GET", "/metrics", ROLE_READ, .handle = reads_handle_metrics, .is_volatile = true, .is_probe = true},
    {"GET", "/healthz", ROLE_NONE, .handle = reads_handle_health, .is_volatile = true, .is_probe = true},
    {"GET", "/readyz", ROLE_NONE, .handle = reads_handle_ready, .is_volatile = true, .is_probe = true},
    {"GET", "/v1/problems/{error}", ROLE_NONE, .handle = problems_handle, .keys = {key_problem}},
    {"GET", "/", ROLE_NONE, .handle = page_handle},
    {"GET", "/web/{file}", ROLE_NONE, .handle = page_handle_file, .keys = {key_page_file}},
    {0},
};
/* clang-format on */
