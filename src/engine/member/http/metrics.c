/* Metrics: single values first, then those with one value per member. */
#include "http/metrics.h"

#include <inttypes.h>

#include "api/influence.h"
#include "api/render.h"
#include "base/num.h"
#include "http/server/resource.h"

struct metric {
    const char *name;
    const char *type;
    const char *help;
    uint64_t value;
};

static void metrics_put_all(struct text *text, const struct metric *metrics, size_t count) {
    for (size_t i = 0; i < count; i++) {
        metrics_put_head(text, metrics[i].name, metrics[i].type, metrics[i].help);
        text_format(text, "credimus_%s %" PRIu64 "\n", metrics[i].name, metrics[i].value);
    }
}

static void metrics_put_state(struct text *text, struct replica *replica) {
    struct replica_status status;
    replica_status(replica, &status);
    struct machine *machine = replica_machine(replica);
    struct machine_room room = machine_room(machine, status.self);
    const struct metric metrics[] = {
        {"height", "gauge", "Highest executed height.", machine_height(machine)},
        {"agreed_height", "gauge", "Highest height that a quorum agreed on.", status.finalized_height},
        {"final_height", "gauge", "Highest height with a certificate.", status.certified_height},
        {"epoch", "gauge", "Epoch of the agreement.", status.epoch},
        {"view", "gauge", "View of the agreement.", status.view},
        {"members", "gauge", "Members in this epoch.", roster_heads(replica_roster(replica))},
        {"log_leaves", "gauge", "Leaves of the log at the executed height.", status.checkpoint.size},
        {"questions", "gauge", "Asked questions in the state.", machine_questions_count(machine)},
        {"families", "gauge", "Question families in the state.", machine_families_count(machine)},
        {"state_used_bytes", "gauge", "What the state is charged.", room.used},
        {"state_common_bytes", "gauge", "The charge up to which any member may write.", room.common},
        {"state_share_bytes", "gauge", "What each member may hold even beyond that.", room.share},
        {"state_budget_bytes", "gauge", "The common room and all shares.", room.budget},
        {"outstanding_batches", "gauge", "This member's batches not yet executed.", status.outstanding},
        {"waiting_items", "gauge", "This member's durable items not yet in a batch.", status.waiting},
        {"recovering", "gauge", "1 while the member asks the others what it has signed.", status.recovering},
        {"lane_closed", "gauge", "1 while the member's lane is closed because it forgot what it signed.",
         status.lane_closed},
        {"diverged", "gauge", "1 when an honest majority has a different state.", status.diverged},
        {"block_time_seconds", "gauge", "Time of the last executed block.", machine_time_us(machine) / 1000000},
    };
    metrics_put_all(text, metrics, sizeof metrics / sizeof metrics[0]);
}

/* A fast clock delays this member's lane and a slow one delays the others', so monitors compare clocks. */
static void metrics_put_clock(struct text *text, struct replica *replica, struct replica_time now,
                              uint64_t lane_waits_us) {
    struct replica_status status;
    struct replica_lane lane;
    replica_status(replica, &status);
    replica_lane(replica, status.self, &lane);
    const struct metric metrics[] = {
        {"clock_seconds", "gauge", "Clock of this member, since 1970.", now.wall_us},
        {"lane_ahead_seconds", "gauge", "How far this member's newest batch is dated ahead of its clock.",
         lane.wall_us > now.wall_us ? lane.wall_us - now.wall_us : 0},
        {"lane_waiting_seconds", "gauge", "How long this member's evidence has been waiting without progress.",
         lane_waits_us},
    };
    for (size_t i = 0; i < sizeof metrics / sizeof metrics[0]; i++) {
        metrics_put_head(text, metrics[i].name, metrics[i].type, metrics[i].help);
        text_format(text, "credimus_%s ", metrics[i].name);
        text_put_double(text, (double)metrics[i].value / 1e6);
        text_put_text(text, "\n");
    }
}

/* Levels: 0 connected, 1 degraded, 2 major, 3 severe (docs/trust/protocol.md 6). */
static void metrics_put_partition(struct text *text, struct replica *replica) {
    struct machine_partition partition;
    struct replica_reach reach;
    replica_reach(replica, &reach);
    machine_partition(replica_machine(replica), &partition);
    const struct metric metrics[] = {
        {"partition_level", "gauge", "How much of the group is unreachable: 0 nobody, 3 more than a quarter.",
         reach.level},
        {"partition_unreachable", "gauge", "Members that this one can't reach.",
         member_set_count(&reach.unreachable)},
        {"partition_members_apart", "gauge", "Members that say they see a partition.", partition.apart},
        {"threshold_raised", "gauge", "1 while certificates need the raised threshold.", partition.is_raised},
        {"partition_outage", "gauge", "1 while members are away for so long that the threshold has fallen back.",
         partition.is_outage},
        {"monitoring_enhanced", "gauge", "1 while detectors and challenges are stricter.", partition.is_enhanced},
    };
    metrics_put_all(text, metrics, sizeof metrics / sizeof metrics[0]);
}

static void metrics_put_counters(struct text *text, struct replica *replica) {
    struct replica_status status;
    replica_status(replica, &status);
    const struct replica_counters *counters = &status.counters;
    const struct metric metrics[] = {
        {"items_total", "counter", "Items executed, of all members.", counters->items},
        {"batches_total", "counter", "Batches executed, of all members.", counters->batches},
        {"blocks_total", "counter", "Blocks executed.", counters->blocks},
        {"views_nullified_total", "counter", "Views that ended without a block.", counters->views_nullified},
        {"frames_received_total", "counter", "Frames received from other members.", counters->frames_in},
        {"frames_refused_total", "counter", "Frames from other members that were refused.", counters->frames_refused},
        {"fetches_total", "counter", "Batches and blocks requested.", counters->fetches},
        {"proposals_total", "counter", "Blocks proposed by this member.", counters->proposals},
        {"votes_total", "counter", "Votes signed by this member.", counters->votes},
        {"replies_withheld_total", "counter", "Requests from members that were over their limit.",
         counters->replies_withheld},
    };
    metrics_put_all(text, metrics, sizeof metrics / sizeof metrics[0]);
}

/* Counted in the state since the genesis, so these survive a restart. */
static void metrics_put_standing(struct text *text, const struct machine *machine) {
    struct machine_counts counts;
    machine_counts(machine, &counts);
    const struct {
        const char *outcome;
        uint64_t value;
    } answers[] = {
        {"right", counts.answers_right}, {"wrong", counts.answers_wrong}, {"missing", counts.answers_missing}};
    const struct metric alarms[] = {{"alarms_total", "counter", "Alarms of the detectors.", counts.alarms}};
    metrics_put_all(text, alarms, 1);
    metrics_put_head(text, "challenge_answers_total", "counter", "Answers to honesty challenges from all members.");
    for (size_t i = 0; i < sizeof answers / sizeof answers[0]; i++)
        text_format(text, "credimus_challenge_answers_total{outcome=\"%s\"} %" PRIu64 "\n", answers[i].outcome,
                    answers[i].value);
}

static void metrics_put_http(struct text *text, const struct metrics_http *http) {
    const struct metric metrics[] = {
        {"stale_seconds", "gauge", "How long a member that is cut off or far behind has not been up to date; else 0.",
         http->stale_s},
        {"file_lost", "gauge", "1 if the key, the configuration or the ledger has vanished from the disk.",
         http->has_lost_file},
        {"http_items_accepted_total", "counter", "Items accepted through the API.", http->items_accepted},
        {"http_items_repeated_total", "counter", "Items that were exact duplicates.", http->items_repeated},
        {"http_requests_limited_total", "counter", "Requests refused by the rate limit.", http->requests_limited},
        {"http_requests_refused_total", "counter", "Requests refused for their token, their origin or their rate.",
         http->requests_refused},
        {"http_audit_lost_total", "counter", "Lines that could not be written to the audit log.", http->audit_lost},
        {"http_connections", "gauge", "Open connections.", http->connections},
        {"http_connections_ended_total", "counter", "Connections closed for being slow, or to make room.",
         http->connections_ended},
        {"http_streams", "gauge", "Open event streams.", http->streams},
        {"http_streams_dropped_total", "counter", "Streams closed because the client fell behind.",
         http->streams_dropped},
        {"http_waiting_requests", "gauge", "Requests waiting for an acknowledgement or a long read.", http->waiting},
        {"http_body_bytes", "gauge", "Bytes of request bodies held in memory.", http->body_bytes},
        {"http_tls_expiry_seconds", "gauge", "When the API's TLS certificate expires, since 1970; 0: it has none.",
         http->tls_until_s},
        {"allow_list_troubles", "gauge", "Parts of the allow list that can't be read or renewed, or were refused.",
         http->allow_list_troubles},
        {"disk_low", "gauge", "1 while submissions are refused because disk space is low.",
         http->disk != HTTP_DISK_ROOM},
        {"disk_full", "gauge", "1 while the member waits for disk space and only serves reads.",
         http->disk == HTTP_DISK_FULL},
        {"engine_down", "gauge", "1 while the member's CometBFT node is not connected, or gets no blocks.",
         http->is_engine_down},
    };
    metrics_put_all(text, metrics, sizeof metrics / sizeof metrics[0]);
    metrics_put_head(text, "http_answers_total", "counter", "Answers by the first digit of their code.");
    for (unsigned i = 2; i <= 5; i++) {
        text_format(text, "credimus_http_answers_total{code=\"%uxx\"} %" PRIu64 "\n", i, http->answers[i]);
    }
}

static void metrics_put_ledger(struct text *text, const struct http_kept *kept) {
    const struct metric metrics[] = {
        {"ledger_damaged_rows", "gauge", "Damaged ledger rows waiting for a copy from other members.", kept->damaged},
        {"ledger_mended_rows_total", "counter", "Damaged ledger rows that were repaired.", kept->mended},
        {"ledger_patrolled_leaves", "gauge", "Leaves of the log that the current scan for damage has checked.",
         kept->scrubbed},
        {"ledger_patrol_ended_seconds", "gauge", "When the last full scan for damage finished, since 1970; 0: never.",
         kept->scrub_ended_us / 1000000},
    };
    metrics_put_all(text, metrics, sizeof metrics / sizeof metrics[0]);
}

/* What is known of one member. */
struct known {
    struct replica_peer peer;
    struct replica_lane lane;
    struct replica_time now;
    uint64_t started_us;
    struct standing_member standing;
    struct machine_asked asked;
    uint64_t held_bytes;
    enum level level; /* committed */
};

static uint64_t metrics_link_of(const struct known *k) { return k->peer.link_up; }
/* A member that was never heard from has been silent since startup. */
static uint64_t silent_of(const struct known *k) {
    uint64_t since_us = num_max_u64(k->peer.heard_us, k->started_us);
    return k->now.mono_us > since_us ? k->now.mono_us - since_us : 0;
}
static uint64_t forged_of(const struct known *k) { return k->peer.forged; }
static uint64_t ignored_of(const struct known *k) { return k->peer.is_ignored; }
static uint64_t metrics_height_of(const struct known *k) { return k->peer.height; }
static uint64_t seq_of(const struct known *k) { return k->lane.tip.seq; }
static uint64_t committed_of(const struct known *k) { return k->lane.committed_seq; }
static uint64_t forked_of(const struct known *k) { return k->lane.forked; }
static uint64_t proofs_of(const struct known *k) { return render_proofs(k->peer.proofs, &k->standing); }
static uint64_t metrics_weight_of(const struct known *k) { return k->standing.weight; }
static uint64_t reputation_of(const struct known *k) { return k->standing.reputation; }
static uint64_t metrics_suspicion_of(const struct known *k) { return k->standing.suspicion; }
static uint64_t alarmed_of(const struct known *k) { return k->standing.alarmed; }
static uint64_t level_of_member(const struct known *k) { return k->level; }
static uint64_t metrics_held_of(const struct known *k) { return k->held_bytes; }
static uint64_t closed_of(const struct known *k) { return k->asked.closed; }
static uint64_t opened_of(const struct known *k) { return k->asked.opened; }

static const struct {
    const char *name;
    const char *help;
    uint64_t (*value)(const struct known *known);
    bool is_of_self; /* also told of this member itself */
    double unit;     /* the value is divided by this */
} by_member[] = {
    {"peer_link_up", "1 while the link to the member is up.", metrics_link_of, false, 1},
    {"peer_silence_seconds", "Time since the member was last heard from, or since the start.", silent_of, false, 1e6},
    {"peer_bad_signatures", "Frames from the member with invalid signatures, since the start.", forged_of, false, 1},
    {"peer_ignored", "1 while the member is ignored because of invalid signatures.", ignored_of, false, 1},
    {"peer_height", "Height reported by the member.", metrics_height_of, false, 1},
    {"lane_seq", "Newest batch received from the member's lane.", seq_of, true, 1},
    {"lane_committed_seq", "Newest batch executed in the member's lane.", committed_of, true, 1},
    {"lane_forked", "1 when the member's lane has forked.", forked_of, true, 1},
    {"misbehaviour_proofs", "Proofs of misbehaviour against the member, including those in the log.", proofs_of, true,
     1},
    {"member_weight", "The member's weight in panels, pools, plain juries and series, from 0 to 1.",
     metrics_weight_of, true, STANDING_ONE},
    {"member_reputation", "Reputation from challenges and canaries, from 0 to 1.", reputation_of, true, STANDING_ONE},
    {"member_suspicion", "Suspicion in force, from 0 to 0.8.", metrics_suspicion_of, true, STANDING_ONE},
    {"member_alarmed", "1 while a detector's alarm on the member is active.", alarmed_of, true, 1},
    {"member_level", "The partition level that the member committed last, 0 to 3.", level_of_member, true, 1},
    {"member_held_bytes", "What the member's questions and reports would take by themselves.", metrics_held_of, true,
     1},
    {"member_questions_closed", "Questions asked by the member that have a verdict.", closed_of, true, 1},
    {"member_questions_opened", "Questions that the member has revealed.", opened_of, true, 1},
};

static void metrics_put_value(struct text *text, uint64_t value, double unit) {
    text_put_text(text, "\"} ");
    text_put_double(text, (double)value / unit);
    text_put_text(text, "\n");
}

static void metrics_put_members(struct text *text, struct replica *replica, struct replica_time now,
                                uint64_t started_us) {
    const struct machine *machine = replica_machine(replica);
    const struct roster *roster = replica_roster(replica);
    struct replica_status status;
    replica_status(replica, &status);
    for (size_t i = 0; i < sizeof by_member / sizeof by_member[0]; i++) {
        metrics_put_head(text, by_member[i].name, "gauge", by_member[i].help);
        for (uint32_t member = 0; member < roster->members; member++) {
            struct known known = {.now = now, .started_us = started_us};
            if (!roster_has(roster, member) || (member == status.self && !by_member[i].is_of_self)) continue;
            replica_peer(replica, member, &known.peer);
            replica_lane(replica, member, &known.lane);
            machine_standing(machine, member, &known.standing);
            machine_asked(machine, member, &known.asked);
            known.held_bytes = machine_room(machine, member).held;
            known.level = machine_member(machine, member).level;
            metrics_put_of_member(text, by_member[i].name, roster, member,
                                  (double)by_member[i].value(&known) / by_member[i].unit);
        }
    }
}

void metrics_put(struct text *text, struct replica *replica, struct replica_time now, const struct metrics_http *http,
                 const struct http_kept *kept) {
    metrics_put_state(text, replica);
    metrics_put_ledger(text, kept);
    metrics_put_clock(text, replica, now, http->lane_waits_us);
    metrics_put_partition(text, replica);
    metrics_put_counters(text, replica);
    metrics_put_standing(text, replica_machine(replica));
    metrics_put_http(text, http);
    metrics_put_members(text, replica, now, http->started_us);
}

void metrics_put_versions(struct text *text, struct replica *replica, const struct http_backend *backend) {
    const struct roster *roster = replica_roster(replica);
    metrics_put_head(text, "build_info", "gauge", "1, with this member's release as a label.");
    text_put_text(text, "credimus_build_info{version=\"" CREDIMUS_VERSION "\"} 1\n");
    metrics_put_head(text, "peer_build_info", "gauge",
                     "1, with the release that the member claimed last as a label.");
    for (uint32_t member = 0; backend->peer != NULL && member < roster->members; member++) {
        struct http_peer peer = {0};
        if (roster_has(roster, member)) backend->peer(backend->context, member, &peer);
        if (peer.version == NULL) continue;
        text_format(text, "credimus_peer_build_info{member=\"%" PRIu32 "\",name=\"", member);
        metrics_put_label(text, roster->names[member]);
        text_format(text, "\",version=\"%s\"} 1\n", peer.version);
    }
}

static void metrics_put_list(struct text *text, const char *name, const struct machine_topic *topic, uint32_t value) {
    text_format(text, "credimus_%s{topic=\"", name);
    text_put(text, topic->record.name.data, topic->record.name.bytes);
    metrics_put_value(text, value, 1);
}

/* A value of 0 is left out. */
static void metrics_put_in_list(struct text *text, const struct machine *machine, const char *name,
                                struct slice topic, uint32_t member, double value) {
    if (value <= 0) return;
    text_format(text, "credimus_%s{topic=\"%.*s\",member=\"%" PRIu32 "\",name=\"", name, (int)topic.bytes,
                (const char *)topic.data, member);
    metrics_put_label(text, machine_roster(machine)->names[member]);
    text_put_text(text, "\"} ");
    text_put_double(text, value);
    text_put_text(text, "\n");
}

static void metrics_put_objections_held(struct text *text, const struct machine *machine, struct slice topic) {
    for (uint32_t m = 0; m < machine_roster(machine)->members; m++)
        metrics_put_in_list(text, machine, "topic_objections_held", topic, m,
                            machine_objections_held(machine, topic, m));
}

static void metrics_put_influence(struct text *text, const struct machine *machine) {
    double values[INFLUENCE_FIGURES];
    for (size_t i = 0; i < INFLUENCE_FIGURES; i++) {
        metrics_put_head(text, influence_figures[i].metric, "gauge", influence_figures[i].help);
        for (struct machine_topic topic = {0}; machine_topic_next(machine, topic.record.name, &topic);)
            for (uint32_t m = 0;
                 m < machine_roster(machine)->members && influence_of(machine, &topic.record, m, values); m++)
                metrics_put_in_list(text, machine, influence_figures[i].metric, topic.record.name, m, values[i]);
    }
}

static void metrics_put_witnesses(struct text *text, const struct machine *machine) {
    metrics_put_head(text, "topic_witnesses", "gauge", "Members that an entry of the list takes.");
    for (struct machine_topic topic = {0}; machine_topic_next(machine, topic.record.name, &topic);)
        if (topic.record.witnesses > 0) metrics_put_list(text, "topic_witnesses", &topic, topic.record.witnesses);
    metrics_put_head(text, "topic_objections_budget", "gauge", "Entries that one member's objections can hold back.");
    for (struct machine_topic topic = {0}; machine_topic_next(machine, topic.record.name, &topic);)
        if (topic.record.witnesses > 0)
            metrics_put_list(text, "topic_objections_budget", &topic,
                             list_terms_objections(&topic.record.terms.list));
    metrics_put_head(text, "topic_objections_held", "gauge",
                     "Entries that the member's objections hold back, if any.");
    for (struct machine_topic topic = {0}; machine_topic_next(machine, topic.record.name, &topic);)
        if (topic.record.witnesses > 0) metrics_put_objections_held(text, machine, topic.record.name);
}

void metrics_put_topics(struct text *text, struct replica *replica, const struct objectors *objectors) {
    static const char *const by_topic[][2] = {
        {"topic_subjects", "Subjects that somebody reports on."},
        {"topic_listed", "Subjects on the topic's list."},
        {"topic_disputed", "Subjects that would be listed without the objections."},
    };
    for (size_t i = 0; i < sizeof by_topic / sizeof by_topic[0]; i++) {
        struct machine_topic topic = {0};
        metrics_put_head(text, by_topic[i][0], "gauge", by_topic[i][1]);
        while (machine_topic_next(replica_machine(replica), topic.record.name, &topic)) {
            const uint64_t values[] = {topic.subjects, topic.listed, topic.disputed};
            text_format(text, "credimus_%s{topic=\"", by_topic[i][0]);
            text_put(text, topic.record.name.data, topic.record.name.bytes);
            metrics_put_value(text, values[i], 1);
        }
    }
    metrics_put_witnesses(text, replica_machine(replica));
    metrics_put_influence(text, replica_machine(replica));
    metrics_put_head(text, "topic_held_back_ratio", "gauge",
                     "Share of the list that the member's objections hold back, if above a twentieth.");
    for (size_t i = 0; i < objectors->count; i++) {
        const struct objector *objector = &objectors->at[i];
        text_format(text, "credimus_topic_held_back_ratio{topic=\"%s\",member=\"%" PRIu32 "\",name=\"",
                    objector->topic, objector->member);
        metrics_put_label(text, replica_roster(replica)->names[objector->member]);
        metrics_put_value(text, objector->held, (double)objector->entries);
    }
}

void metrics_put_foresight(struct text *text, struct http *http) {
    static const char *const gauges[][2] = {
        {"topic_own_new", "Subjects that this member began to report in the last 14 days."},
        {"topic_own_listed_before", "Those of them that the list blocked already."},
    };
    struct index *index = http_index(http);
    for (size_t i = 0; i < sizeof gauges / sizeof gauges[0]; i++) {
        metrics_put_head(text, gauges[i][0], "gauge", gauges[i][1]);
        for (struct machine_topic topic = {0}; machine_topic_next(http_machine(http), topic.record.name, &topic);) {
            struct slice name = topic.record.name;
            if (!topic_is_list(&topic.record.terms)) continue;
            struct foresight foresight = moves_foresight(&index->store, name, index_now(index).wall_us);
            text_format(text, "credimus_%s{topic=\"%.*s\"} %" PRIu64 "\n", gauges[i][0], (int)name.bytes,
                        (const char *)name.data, i == 0 ? foresight.reported : foresight.foreseen);
        }
    }
}

static void metrics_put_by_role(struct text *text, const struct metric *metric, const uint64_t values[SHARE_ROLES]) {
    metrics_put_head(text, metric->name, metric->type, metric->help);
    for (enum share_role role = 0; role < SHARE_ROLES; role++)
        text_format(text, "credimus_%s{role=\"%s\"} %" PRIu64 "\n", metric->name, share_role_name(role),
                    values[role]);
}

void metrics_put_consumers(struct text *text, const struct share_quotas *shares, const struct deltas *deltas) {
    static const struct metric by_role[] = {
        {"http_share_places", "gauge", "Requests in progress, by the role that they count for.", 0},
        {"http_share_bytes", "gauge", "Bodies and large answers that are under way.", 0},
        {"http_share_refusals_total", "counter", "Requests refused because their caller had used up its share.", 0},
    };
    const struct metric metrics[] = {
        {"deltas_built_total", "counter", "Deltas built for followers.", deltas->built},
        {"deltas_sent_total", "counter", "Deltas sent to followers.", deltas->sent},
        {"deltas_missed_total", "counter", "Followers that were too far behind for a delta.", deltas->whole},
    };
    uint64_t values[sizeof by_role / sizeof *by_role][SHARE_ROLES];
    for (size_t role = 0; role < SHARE_ROLES; role++) {
        values[0][role] = shares->quotas[role].all.places;
        values[1][role] = shares->quotas[role].all.bytes;
        values[2][role] = shares->quotas[role].refusals;
    }
    for (size_t i = 0; i < sizeof by_role / sizeof *by_role; i++) metrics_put_by_role(text, &by_role[i], values[i]);
    metrics_put_all(text, metrics, sizeof metrics / sizeof *metrics);
}
