#include "api/track_form.h"

#include <inttypes.h>

#include "api/topic.h"
#include "base/rules.h"
#include "machine/questions/track_reads.h"

static enum status track_form_check_hypotheses(const struct topic_terms *terms, bool is_new,
                                               struct refusal *ret_refusal) {
    if (terms->hypotheses_count == 0)
        return refusal_say(ret_refusal, STATUS_MISSING,
                           "hypotheses: a topic of questions needs the answers that they can have");
    if (terms->hypotheses_count > TRACK_HYPOTHESES_MAX)
        return refusal_say(ret_refusal, STATUS_TOO_MANY, "hypotheses: a topic of questions has at most %d",
                           TRACK_HYPOTHESES_MAX);
    if (topic_hypothesis_index(terms, slice_of_text(TRUTH_UNKNOWN_WORD)) < terms->hypotheses_count)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "hypotheses: \"?\" is what a checker answers who does not know");
    if (is_new && topic_hypothesis_index(terms, slice_of_text(TRUTH_OUTAGE_WORD)) < terms->hypotheses_count)
        return refusal_say(
            ret_refusal, STATUS_BAD_VALUE,
            "hypotheses: \"outage\" is what a checker answers whose reference was down; call this one \"down\", for example");
    return STATUS_OK;
}

/* A number of votes was meant for the checkers that it came with, so it does not pass to others. And whoever lets f or fewer make an
 * answer trusts the members of today, so those are named. */
static enum status track_form_set_checkers(const struct track_form *form, const struct roster *roster,
                                           struct writer room, struct track_terms *terms,
                                           struct refusal *ret_refusal) {
    struct names_form names = *form->checkers;
    const bool is_lone = form->checker.data != NULL;
    if (is_lone && (names.is_given || (terms->answers_needed > 1 && form->has_answers_needed)))
        return refusal_say(
            ret_refusal, STATUS_DUPLICATE,
            "checker: a lone checker gives every answer; for several, give only checkers and answers_needed");
    if (is_lone) names = (struct names_form){.is_given = true, .count = 1, .names = {form->checker}};
    if (is_lone || (names.is_given && !form->has_answers_needed)) terms->answers_needed = is_lone;
    const bool is_of_all = (names.is_given ? names.count : terms->checkers.count) == 0;
    if (is_of_all && form->has_answers_needed && terms->answers_needed > 0 && roster->members > 0 &&
        terms->answers_needed <= quorum_minority(roster_heads(roster)))
        names_form_of_roster(roster, &names);
    return names.is_given ? names_form_encode(&names, is_lone ? "checker" : "checkers", roster, room,
                                              &terms->checkers, ret_refusal)
                          : STATUS_OK;
}

static bool track_form_lacks_checkers(const struct track_roles *roles, const struct track_terms *terms,
                                      struct refusal *ret_lack) {
    const uint32_t checkers = member_set_count(&roles->checkers);
    const struct slice lone = track_lone_checker(terms);
    if (checkers >= roles->needed) return false;
    if (lone.bytes > 0)
        (void)refusal_say(ret_lack, STATUS_BAD_VALUE,
                          "the checker %.*s is no member, so nobody can answer; propose another checker",
                          REFUSAL_QUOTE(lone));
    else
        (void)refusal_say(
            ret_lack, STATUS_BAD_VALUE,
            "an answer takes %" PRIu32 " votes, and only %" PRIu32
            " of the members can vote, so there is never one; name more --checkers, or give fewer --answers-needed",
            roles->needed, checkers);
    return true;
}

static bool track_form_lacks_stations(const struct track_roles *roles, uint32_t heads, struct refusal *ret_lack) {
    const uint32_t stations = member_set_count(&roles->stations);
    if (stations >= track_stations_needed(heads)) return false;
    (void)refusal_say(ret_lack, STATUS_BAD_VALUE,
                      "a verdict takes %" PRIu32 " stations in a group of %" PRIu32 ", and only %" PRIu32
                      " of the members are, so there is never one; name more --stations",
                      track_stations_needed(heads), heads, stations);
    return true;
}

bool track_form_lacks_members(const struct roster *roster, const struct track_terms *terms,
                              struct refusal *ret_lack) {
    struct track_roles roles;
    track_roles_of(roster, terms, &roles);
    return track_form_lacks_checkers(&roles, terms, ret_lack) ||
           track_form_lacks_stations(&roles, roster_heads(roster), ret_lack);
}

/* Members who have left the group don't keep the other terms from being changed. */
static enum status track_form_check_roles(const struct track_form *form, const struct roster *roster,
                                          const struct track_terms *terms, struct refusal *ret_refusal) {
    struct track_roles roles;
    if (terms->check_one_in > 1 && track_lone_checker(terms).bytes == 0)
        return refusal_say(
            ret_refusal, STATUS_BAD_VALUE,
            "check_one_in: the draw rests on one member's secret, so it takes a lone --checker; for several checkers, give --check-one-in 1");
    if (roster->members == 0) return STATUS_OK;
    track_roles_of(roster, terms, &roles);
    if ((form->checkers->is_given || form->has_answers_needed) &&
        track_form_lacks_checkers(&roles, terms, ret_refusal))
        return STATUS_BAD_VALUE;
    return form->stations.is_given && track_form_lacks_stations(&roles, roster_heads(roster), ret_refusal)
               ? STATUS_BAD_VALUE
               : STATUS_OK;
}

/* With a longer window, one dead station would make every verdict stale. */
static enum status track_form_set_period(const struct track_form *form, bool is_new, struct topic_terms *terms,
                                         struct refusal *ret_refusal) {
    struct period *period = &terms->track.period;
    if (form->period_s > 0) period->length_s = form->period_s;
    if (!period_valid(*period))
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "period_offset: it takes a period, and must be shorter than that");
    if (is_new && period->length_s > 0 && !form->has_window)
        terms->terms.window_us = num_min_u64(terms->terms.window_us, period_length_us(*period) / 2);
    return STATUS_OK;
}

static enum status track_form_check_rules(uint32_t rules, const struct track_terms *terms,
                                          struct refusal *ret_refusal) {
    if (rules >= RULES_STAKES || track_terms_are_plain(terms)) return STATUS_OK;
    return refusal_say(
        ret_refusal, STATUS_OLDER_RULES,
        "under rules %d, a topic of questions has a lone --checker and a --waiting-max, and no period, stations or --new-record; the members can vote to move to rules %d",
        RULES_TRACKS, RULES_STAKES);
}

enum status track_form_set(struct track_form *form, const struct roster *roster, bool is_new,
                           uint8_t scratch[TRACK_CHECKERS_BYTES_MAX + TRACK_STATIONS_BYTES_MAX],
                           struct topic_terms *terms, struct refusal *ret_refusal) {
    struct track_terms *track = &terms->track;
    if (roster->rules < RULES_TRACKS)
        return refusal_say(ret_refusal, STATUS_OLDER_RULES,
                           "kind: a topic of questions needs rules %d, to which the members can vote to move",
                           RULES_TRACKS);
    TRY(track_form_check_hypotheses(terms, is_new, ret_refusal));
    if (terms->jury.deadline_us == 0)
        return refusal_say(ret_refusal, STATUS_BAD_VALUE,
                           "deadline: a topic of questions always has one, so expected seconds above 0");
    TRY(track_form_set_checkers(form, roster, writer_of(scratch, TRACK_CHECKERS_BYTES_MAX), track, ret_refusal));
    if (form->stations.is_given)
        TRY(names_form_encode(&form->stations, "stations", roster,
                              writer_of(scratch + TRACK_CHECKERS_BYTES_MAX, TRACK_STATIONS_BYTES_MAX),
                              &track->stations, ret_refusal));
    TRY(track_form_set_period(form, is_new, terms, ret_refusal));
    track->restarts += form->is_new_record && !is_new;
    if (is_new && roster->rules < RULES_STAKES && !form->has_waiting_max)
        track->waiting_max = TRACK_WAITING_DEFAULT_13;
    TRY(track_form_check_rules(roster->rules, track, ret_refusal));
    return track_form_check_roles(form, roster, track, ret_refusal);
}
