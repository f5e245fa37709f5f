#include "diagnosis/health_tracks.h"

#include <inttypes.h>

#include "api/prometheus.h"
#include "api/render.h"
#include "codec/rfc3339.h"
#include "health/troubles.h"
#include "machine/juries/jury_reads.h"
#include "machine/questions/track_reads.h"
#include "text/refusal.h"

enum { HEALTH_TRACKS_KEY_BYTES = TOPIC_NAME_BYTES_MAX + 32, HEALTH_TRACKS_CLAUSE_BYTES = 96 };
/* A note on a sensor takes so many answered reports, in all and under each truth that counts, and names only a few members. */
enum {
    HEALTH_TRACKS_REPORTS_MIN = 50,
    HEALTH_TRACKS_TRUTH_REPORTS_MIN = 10,
    HEALTH_TRACKS_MARGIN_PERCENT = 5,
    HEALTH_TRACKS_NAMED_MAX = 4
};

struct health_track {
    const struct machine *machine;
    const struct record_topic *topic;
    const struct track *track;
    uint32_t self;
};

/* Troubles. Each of these writes the detail of one, or nothing if that does not apply. */

static void health_tracks_no_checker(struct text *detail, const struct health_track *of) {
    const struct slice lone = track_lone_checker(&of->topic->terms.track);
    struct track_roles roles;
    track_roles_of(render_roster(of->machine), &of->topic->terms.track, &roles);
    if (member_set_count(&roles.checkers) >= roles.needed) return;
    if (lone.bytes > 0)
        text_format(detail, "the checker %.*s is no member any more, so nobody can answer", REFUSAL_QUOTE(lone));
    else
        text_format(detail, "an answer takes %" PRIu32 " votes, and only %" PRIu32 " of the members are checkers",
                    roles.needed, member_set_count(&roles.checkers));
}

static void health_tracks_few_stations(struct text *detail, const struct health_track *of) {
    const struct roster *roster = render_roster(of->machine);
    struct track_roles roles;
    track_roles_of(roster, &of->topic->terms.track, &roles);
    if (member_set_count(&roles.stations) < roles.quorum)
        text_format(detail, "a verdict takes %" PRIu32 " stations, and only %" PRIu32 " of the members are",
                    roles.quorum, member_set_count(&roles.stations));
}

static void health_tracks_over_bound(struct text *detail, const struct health_track *of) {
    const struct track_record *record = &of->track->record;
    for (uint32_t h = 0; h < record->hypotheses_count; h++) {
        const struct track_errors errors = track_record_errors(record, h);
        if (track_errors_are_within(errors, of->track->one_in)) continue;
        text_format(detail, "%s%" PRIu64 " of %" PRIu64 " questions that were %s%.*s got a wrong verdict",
                    detail->bytes > 0 ? "; " : "", errors.wrong, errors.questions,
                    errors.wrong > record->of[h].wrong ? "or may have been " : "",
                    REFUSAL_QUOTE(of->topic->terms.hypotheses[h]));
        text_format(detail, ", and 1 in %" PRIu32 " takes %" PRIu64 " more such answers", of->track->one_in,
                    errors.wrong * of->track->one_in - errors.questions);
    }
}

static void health_tracks_overdue(struct text *detail, const struct health_track *of) {
    uint64_t overdue = 0;
    for (uint32_t h = 0; h < of->track->record.hypotheses_count; h++) overdue += of->track->record.of[h].overdue;
    if (overdue > 0)
        text_format(detail, "%" PRIu64 " %s overdue, and counted as wrong", overdue,
                    overdue == 1 ? "verdict's answer is" : "verdicts' answers are");
    else if (of->track->missed > 0)
        text_format(detail, "%" PRIu64 " %s become overdue since the last one came", of->track->missed,
                    of->track->missed == 1 ? "answer has" : "answers have");
}

static enum track_reason health_tracks_reason(const struct health_track *of, uint32_t call) {
    return track_record_judge(&of->track->record, of->track->one_in, 0, call);
}

/* Calls that outrun their stakes are a trouble only if that stops every verdict. */
static void health_tracks_waiting(struct text *detail, const struct health_track *of) {
    const struct track_record *record = &of->track->record;
    const uint32_t waiting_max = of->topic->terms.track.waiting_max;
    uint32_t held = 0, free = 0;
    for (uint32_t h = 0; h < record->hypotheses_count; h++) {
        held += health_tracks_reason(of, h) == REASON_TOO_MANY_WAITING;
        free += health_tracks_reason(of, h) == REASON_NONE;
    }
    if (waiting_max > 0 && record->waiting >= waiting_max)
        text_format(detail, "%" PRIu64 " verdicts await their answers, and no more are given from %" PRIu32 " on",
                    record->waiting, waiting_max);
    else if (held > 0 && free == 0)
        text_format(detail,
                    "%" PRIu64 " questions await their answers, which is all that the confirmed calls can cover",
                    of->track->due);
}

/* Apart from the bound and the calls that wait. */
static bool health_tracks_lacks_credit(const struct track_record *record, uint32_t call) {
    return track_judge_credit(record, call) == REASON_LOW_CREDIT;
}

static uint32_t health_tracks_count_lacking(const struct track_record *record) {
    uint32_t count = 0;
    for (uint32_t h = 0; h < record->hypotheses_count; h++) count += health_tracks_lacks_credit(record, h);
    return count;
}

static void health_tracks_put_credits(struct text *detail, const struct health_track *of) {
    const struct track_record *record = &of->track->record;
    const int needed = track_credit_needed(record);
    text_format(detail, "a verdict takes a credit of %d, and", needed);
    for (uint32_t h = 0, named = 0; h < record->hypotheses_count; h++) {
        const struct track_counts *counts = &record->of[h];
        if (!health_tracks_lacks_credit(record, h)) continue;
        text_format(detail, "%s %.*s has %" PRId64, named++ > 0 ? "," : "",
                    REFUSAL_QUOTE(of->topic->terms.hypotheses[h]), counts->credit);
        if (counts->credit >= needed)
            text_format(detail,
                        " but only %" PRIu64 " confirmed calls for %" PRIu64 " verdicts that were not confirmed",
                        counts->confirmed, counts->mistaken + track_unchecked(counts) - counts->awaited);
    }
    text_format(detail, "; answers so far: %" PRIu64 ", due: %" PRIu64, of->track->answers, of->track->due);
}
_Static_assert(TRACK_STAKE == 4, "the sentences here say so");

static void health_tracks_unseen(struct text *detail, const struct health_track *of) {
    const struct track_record *record = &of->track->record;
    bool is_held = false;
    for (uint32_t h = 0; h < record->hypotheses_count; h++)
        is_held |= health_tracks_reason(of, h) == REASON_UNSEEN_RIVAL;
    for (uint32_t h = 0; is_held && h < record->hypotheses_count; h++)
        if (record->of[h].answered < of->track->one_in)
            text_format(detail, "%s%.*s has been the answer %" PRIu64 " times, and ruling it out takes %" PRIu32,
                        detail->bytes > 0 ? "; " : "", REFUSAL_QUOTE(of->topic->terms.hypotheses[h]),
                        record->of[h].answered, of->track->one_in);
}

/* It is worth a warning only once questions have gone without a verdict. */
static bool health_tracks_is_stopped(const struct health_track *of) {
    const struct track_record *record = &of->track->record;
    return of->track->newest > 0 && health_tracks_count_lacking(record) == record->hypotheses_count;
}

static void health_tracks_no_credit(struct text *detail, const struct health_track *of) {
    if (health_tracks_is_stopped(of)) health_tracks_put_credits(detail, of);
}

/* A rare hypothesis may lack its credit for good. */
static void health_tracks_some_credit(struct text *detail, const struct health_track *of) {
    if (!health_tracks_is_stopped(of) && health_tracks_count_lacking(&of->track->record) > 0)
        health_tracks_put_credits(detail, of);
}

static bool health_tracks_is_silent(const struct health_track *of, uint32_t member) {
    const struct juror *juror = machine_juror(of->machine, of->topic->name, member);
    if (!member_set_has(&machine_track_roles(of->machine, of->topic->name)->stations, member)) return false;
    return juror_is_silent(juror) || juror->shortfall > 0 ||
           machine_stalled_for(of->machine, of->topic->name, member) > 0;
}

static void health_tracks_silent(struct text *detail, const struct health_track *of) {
    const struct roster *roster = machine_roster(of->machine);
    const uint64_t stalled = machine_stalled(of->machine, of->topic->name);
    const uint64_t lost = machine_docket(of->machine, of->topic->name)->attendance.shortfall;
    struct member_set silent = {0};
    for (uint32_t m = 0; m < roster->members; m++)
        if (roster_has(roster, m) && health_tracks_is_silent(of, m)) (void)member_set_add(&silent, m);
    if (member_set_count(&silent) == 0) return;
    const uint64_t run = lost > 0 && stalled == 0 ? machine_docket(of->machine, of->topic->name)->attendance.run : 0;
    if (run > 0) text_format(detail, "the last %" PRIu64 " questions have had their quorum, but before them ", run);
    text_put_text(detail, "no reports in time from ");
    render_put_names(detail, roster, &silent);
    if (stalled > 0) text_format(detail, "; questions that still lack a quorum after a window: %" PRIu64, stalled);
    if (lost > 0) text_format(detail, "; questions that have ended without a quorum: %" PRIu64, lost);
}

/* Only for this member, since a liar can report on questions that it has made up. */
static void health_tracks_alone(struct text *detail, const struct health_track *of) {
    char time[RFC3339_BYTES];
    const uint64_t since_us = roster_has(machine_roster(of->machine), of->self)
                                  ? machine_alone_since_us(of->machine, of->topic, of->self)
                                  : 0;
    if (since_us > 0)
        text_format(detail, "too few have reported on this member's questions since %s for any to begin",
                    rfc3339_put(since_us, RFC3339_SECONDS, time));
}

/* Writes a clause if the member does hardly better than a sensor that is stuck. Each truth that is not too rare counts alike. */
static bool health_tracks_judge_sensor(const struct health_track *of, const struct track_agreement *agreement,
                                       uint32_t member, char ret_clause[HEALTH_TRACKS_CLAUSE_BYTES]) {
    const uint32_t blank = agreement->blank[member];
    uint32_t truths = 0, percent = 0, right = 0, reports = 0;
    for (uint32_t h = 0; h < TRACK_HYPOTHESES_MAX; h++) {
        right += agreement->right[member][h];
        reports += agreement->reports[member][h];
        if (agreement->reports[member][h] < HEALTH_TRACKS_TRUTH_REPORTS_MIN) continue;
        truths++;
        percent += 100u * agreement->right[member][h] / agreement->reports[member][h];
    }
    if (reports == 0 && blank >= HEALTH_TRACKS_REPORTS_MIN && !health_tracks_is_silent(of, member)) {
        (void)snprintf(ret_clause, HEALTH_TRACKS_CLAUSE_BYTES, "favoured no hypothesis on any of %" PRIu32, blank);
        return true;
    }
    const uint32_t stuck = 100 / (truths > 1 ? truths : 2);
    if (truths == 0 || reports < HEALTH_TRACKS_REPORTS_MIN || percent / truths > stuck + HEALTH_TRACKS_MARGIN_PERCENT)
        return false;
    (void)snprintf(ret_clause, HEALTH_TRACKS_CLAUSE_BYTES, "favoured the truth on %" PRIu32 " of %" PRIu32 ", %s",
                   right, reports,
                   percent / truths < stuck / 2 ? "as if it were inverted" : "about as a stuck sensor would");
    return true;
}

static void health_tracks_astray(struct text *detail, const struct health_track *of) {
    const struct roster *roster = machine_roster(of->machine);
    struct track_agreement agreement;
    char clause[HEALTH_TRACKS_CLAUSE_BYTES];
    uint32_t named = 0;
    machine_track_agreement(of->machine, of->topic->name, &agreement);
    for (uint32_t m = 0; m < roster->members; m++)
        if (member_set_has(&machine_track_roles(of->machine, of->topic->name)->stations, m) &&
            health_tracks_judge_sensor(of, &agreement, m, clause) && named++ < HEALTH_TRACKS_NAMED_MAX)
            text_format(detail, "%s%s %s", named > 1 ? "; " : "of the newest answered questions, ", roster->names[m],
                        clause);
    if (named > HEALTH_TRACKS_NAMED_MAX)
        text_format(detail, "; and %" PRIu32 " more members", named - HEALTH_TRACKS_NAMED_MAX);
}

#define HEALTH_TRACKS_DUE "To see what is due: credimus answer MEMBER_DIR --due --topic TOPIC"
#define HEALTH_TRACKS_CREDIT                                                                                                              \
    "Each call that an answer confirms adds 1, and a wrong or overdue one takes up to 4. If the credit stays low although answers come, " \
    "the sensors are too weak or wrong, which `credimus backtest` shows. " HEALTH_TRACKS_DUE

static const struct {
    void (*describe)(struct text *detail, const struct health_track *of);
    struct health_kind kind; /* its key is the cause */
} health_tracks_kinds[] = {
    {health_tracks_no_checker,
     {"track_no_checker", HEALTH_WARNING, "A TOPIC HAS LOST ITS CHECKER",
      "Admit that member again, or name other checkers: credimus topic propose MEMBER_DIR TOPIC --checkers NAMES"}},
    {health_tracks_few_stations,
     {"track_few_stations", HEALTH_WARNING, "A TOPIC HAS TOO FEW STATIONS",
      "Name more stations: credimus topic propose MEMBER_DIR TOPIC --stations NAMES"}},
    {health_tracks_over_bound,
     {"track_over_bound", HEALTH_WARNING, "A TRACK RECORD IS OVER ITS BOUND",
      "The other hypotheses get no verdicts until further answers bring it within the bound, so keep answering, overdue verdicts first. "
      "See whether the sensors have failed. If the answers were wrong: credimus answer CHECKER_DIR --from FILE --correct --topic TOPIC"}},
    {health_tracks_overdue,
     {"track_overdue", HEALTH_WARNING, "ANSWERS ARE OVERDUE",
      "This ends when the checkers answer again, and have answered each overdue verdict. If they need more time, propose a longer --answer-within. " HEALTH_TRACKS_DUE}},
    {health_tracks_waiting,
     {"track_waiting", HEALTH_WARNING, "TOO MANY VERDICTS AWAIT THEIR ANSWERS",
      "Verdicts resume when the checkers answer some. If the topic has a --waiting-max, a higher one may do too. " HEALTH_TRACKS_DUE}},
    {health_tracks_no_credit,
     {"track_no_credit", HEALTH_WARNING, "TOO FEW ANSWERS FOR ANY VERDICT", HEALTH_TRACKS_CREDIT}},
    {health_tracks_some_credit,
     {"track_low_credit", HEALTH_OK, "TOO FEW ANSWERS FOR SOME VERDICTS", HEALTH_TRACKS_CREDIT}},
    {health_tracks_unseen,
     {"track_unseen_rival", HEALTH_OK, "A HYPOTHESIS HAS TOO SELDOM BEEN TRUE",
      "The other hypotheses get verdicts once the record shows that this one is found. Report and answer past cases of it, or propose a lower --one-in."}},
    {health_tracks_silent,
     {"station_silent", HEALTH_WARNING, "STATIONS ARE SILENT",
      "This ends once they report again, and questions have had their quorum for a while. See whether their programs run, and use the same subjects. "
      "If they are only late, propose a longer --window or --deadline."}},
    {health_tracks_astray,
     {"station_astray", HEALTH_OK, "SENSORS DISAGREE WITH THE ANSWERS",
      "See whether those sensors are stuck or inverted. They may also be merely weak, or the answers wrong. "
      "To plot the members' reputations over time: credimus record MEMBER_DIR --topic TOPIC --report FILE"}},
    {health_tracks_alone,
     {"station_alone", HEALTH_WARNING, "THIS MEMBER REPORTS ALONE",
      "This ends when others report on the same questions. Ask your partners whether their stations run, and spell their subjects as yours does."}},
};

void health_tracks_add_of(const struct machine *machine, const struct record_topic *topic, uint32_t self,
                          json_t *troubles) {
    const struct health_track of = {machine, topic, machine_track(machine, topic->name), self};
    char name[TOPIC_NAME_BYTES_MAX + 1] = "", key[HEALTH_TRACKS_KEY_BYTES];
    memcpy(name, topic->name.data, topic->name.bytes);
    for (size_t i = 0; i < sizeof health_tracks_kinds / sizeof *health_tracks_kinds; i++) {
        struct health_kind kind = health_tracks_kinds[i].kind;
        struct text detail = {0};
        health_tracks_kinds[i].describe(&detail, &of);
        (void)snprintf(key, sizeof key, "%s %s", kind.key, name);
        kind.key = key;
        if (detail.bytes > 0) {
            json_t *trouble =
                health_add(troubles, kind, "in the topic %s, %.*s", name, (int)detail.bytes, detail.data);
            health_fill(health_label(health_tracks_kinds[i].kind.key, trouble), "TOPIC", name);
        }
        text_free(&detail);
    }
}

static bool health_tracks_next(const struct machine *machine, struct machine_topic *topic) {
    while (machine_topic_next(machine, topic->record.name, topic))
        if (topic_is_tracked(&topic->record.terms)) return true;
    return false;
}

void health_tracks_add(const struct machine *machine, uint32_t self, json_t *troubles) {
    for (struct machine_topic topic = {0}; health_tracks_next(machine, &topic);)
        health_tracks_add_of(machine, &topic.record, self, troubles);
}

/* Metrics. */

static void health_tracks_put_line(struct text *text, const char *name, const struct health_track *of,
                                   const char *label, struct slice value, const char *state, double number) {
    char spelled[HYPOTHESIS_BYTES_MAX + 1] = "";
    memcpy(spelled, value.data, value.bytes);
    text_format(text, "credimus_%s{topic=\"%.*s\",%s=\"", name, (int)of->topic->name.bytes,
                (const char *)of->topic->name.data, label);
    metrics_put_label(text, spelled);
    if (state != NULL) text_format(text, "\",state=\"%s", state);
    text_put_text(text, "\"} ");
    text_put_double(text, number);
    text_put_text(text, "\n");
}
_Static_assert(MEMBER_NAME_BYTES_MAX <= HYPOTHESIS_BYTES_MAX, "either is a label");

static void health_tracks_put_questions(struct text *text, const char *name, const struct health_track *of) {
    static const char *const states[] = {"sealed", "decided", "pending", "due", "waiting"};
    const struct docket *docket = machine_docket(of->machine, of->topic->name);
    const uint64_t counts[] = {docket->sealed.number, docket->decided, of->topic->caseload.pending, of->track->due,
                               of->track->record.waiting};
    for (size_t i = 0; i < sizeof states / sizeof *states; i++)
        health_tracks_put_line(text, name, of, "state", slice_of_text(states[i]), NULL, (double)counts[i]);
}

static void health_tracks_put_counts(struct text *text, const char *name, const struct health_track *of) {
    static const char *const states[] = {"answered", "right", "wrong", "overdue", "forfeited", "credit", "mistaken"};
    for (uint32_t h = 0; h < of->track->record.hypotheses_count; h++) {
        const struct track_counts *all = &of->track->record.of[h];
        const double counts[] = {(double)all->answered, (double)all->right,     (double)all->wrong,
                                 (double)all->overdue,  (double)all->forfeited, (double)all->credit,
                                 (double)all->mistaken};
        for (size_t i = 0; i < sizeof states / sizeof *states; i++)
            health_tracks_put_line(text, name, of, "hypothesis", of->topic->terms.hypotheses[h], states[i],
                                   counts[i]);
    }
}

static void health_tracks_put_reputations(struct text *text, const char *name, const struct health_track *of) {
    const struct roster *roster = machine_roster(of->machine);
    for (uint32_t m = 0; m < roster->members; m++)
        if (roster_has(roster, m))
            health_tracks_put_line(text, name, of, "name", slice_of_text(roster->names[m]), NULL,
                                   (double)of->track->reputations[m] / TRACK_REPUTATION_ONE);
}

void health_tracks_put_metrics(struct text *text, const struct machine *machine, enum marking clearance) {
    static const struct {
        const char *name, *help;
        void (*put)(struct text *text, const char *name, const struct health_track *of);
        bool shows_outcomes;
    } metrics[] = {
        {"track_questions",
         "A topic's questions. The sealed include the decided. The due await an answer, and the waiting are those of them with a verdict.",
         health_tracks_put_questions, false},
        {"track_record",
         "Answered questions with this truth, and those with a right or wrong verdict; overdue, forfeited and mistaken verdicts for it; its credit.",
         health_tracks_put_counts, true},
        {"track_reputation", "The member's weight in a topic of questions, from 0 to 1.",
         health_tracks_put_reputations, false},
    };
    for (size_t i = 0; i < sizeof metrics / sizeof *metrics; i++) {
        metrics_put_head(text, metrics[i].name, "gauge", metrics[i].help);
        for (struct machine_topic topic = {0}; health_tracks_next(machine, &topic);)
            if (!metrics[i].shows_outcomes || topic.record.terms.marking <= clearance)
                metrics[i].put(text, metrics[i].name,
                               &(struct health_track){machine, &topic.record,
                                                      machine_track(machine, topic.record.name), MEMBERS_MAX});
    }
}
