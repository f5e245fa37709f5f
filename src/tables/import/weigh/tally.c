/* Tallies (import/weigh/tally.h). */
#include "import/weigh/tally.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/check.h"
#include "base/num.h"
#include "subject/subject.h"

static const struct {
    const char *field;
    const char *noun; /* NULL: the command prints it itself */
    const char *note;
} tally_kinds[TALLY_KINDS] = {
    [TALLY_ITEMS] = {"items", NULL, NULL},
    [TALLY_ASKED] = {"asked", NULL, NULL},
    [TALLY_INVALID] = {"invalid", "object", "skipped: invalid"},
    [TALLY_BAD] = {"bad_lines", "bad line", "skipped"},
    [TALLY_EXCEPTIONS] = {"exceptions", "line", "not listed: an exception, switched off or expired"},
    [TALLY_CANCELLED] = {"cancelled", "rule", "cancelled, wholly or in part, by an exception"},
    [TALLY_NARROWER] = {"narrower", "rule", "skipped: not about a whole address, domain or URL"},
    [TALLY_UNCOVERED] = {"uncovered", "domain",
                         "reported without the names below: that takes a topic with covers (rules 6)"},
    [TALLY_SUFFIXES] = {"public_suffixes", "domain",
                        "reported without the names below: a public suffix, whose names belong to strangers"},
    [TALLY_HUGE] = {"huge_networks", "network",
                    "wider than /10, or /20 in IPv6: it counts for no address in it, and lists leave it out"},
    [TALLY_SILENT] = {"abstained", "row", "skipped: empty, unknown or failed"},
    [TALLY_REMARK] = {"doubted", "row", "skipped: a remark objects; to overrule it, add --column ignore=NAME"},
    [TALLY_TYPE] =
        {"other_type", "row",
         "skipped: no address, domain, URL, email or file hash; if it is, add --map TYPE=domain or the like"},
    [TALLY_PRIVATE] =
        {"private", "row",
         "skipped: a private address among public ones; to count it, name the column with --column subject=NAME"},
    [TALLY_UNIT] = {"other_unit", "reading", "skipped: in another unit"},
    [TALLY_UNCHOSEN] = {"unchosen", "row", "skipped: not chosen by --only"},
    [TALLY_IGNORED] = {"ignored", "object", "skipped: not evidence"},
    [TALLY_EXPIRED] = {"expired", "indicator", "skipped: expired"},
    [TALLY_OUTDATED] = {"outdated", "report", "skipped: observed longer ago than --for or the topic's lifetime"},
    [TALLY_SUPERSEDED] = {"superseded", "report", "skipped: a newer version is known"},
    [TALLY_AMBER] = {"tlp_amber", "report", "withheld: TLP:amber (share with --tlp amber)"},
    [TALLY_AMBER_STRICT] = {"tlp_amber_strict", "report",
                            "withheld: TLP:amber+strict (share with --tlp amber+strict)"},
    [TALLY_RED] = {"tlp_red", "report", "withheld: TLP:red (share with --tlp red)"},
    [TALLY_CLOSED] = {"closed", "report", "skipped: the question is closed"},
    [TALLY_UNASKED] = {"unasked", "report", "skipped: no question about the subject (create one with --ask)"},
    [TALLY_UNEXPLAINED] = {"unknown_id", "report", "skipped: about an id that is not a known indicator"},
    [TALLY_REISSUED] = {"reissued", "indicator", "skipped: the source keeps publishing the subject under new ids"},
    [TALLY_FULL] = {"full", "report", "skipped: this member has reached its limit on the question"},
    [TALLY_APART] = {"outside_topic", "report",
                     "sent to questions outside the topic, whose list has a weaker TLP marking"},
    [TALLY_OWN_TERMS] = {"own_terms", "report",
                         "sent to this member's own questions, whose terms are not the import's"},
    [TALLY_SHORTENED] = {"shortened", "report",
                         "on a subject that is too long: it is shortened, so lists and TAXII can't serve it"},
    [TALLY_VANISHED] = {"vanished", "report", "no longer on the server"},
    [TALLY_ROUNDED] = {"rounded", "reading", "rounded to the decimals that the group keeps"},
    [TALLY_ABSTENTIONS] = {"abstentions", "vote", "for no hypothesis"},
    [TALLY_RENEWED] = {"renewed", "earlier report", "renewed"},
    [TALLY_KNOWN] = {"known", "report", "unchanged since an earlier import"},
    [TALLY_LATE] = {"late", "report", "too late: the observation is sealed or the question is decided"},
    [TALLY_REPLACED] = {"replaced", "earlier report", "updated"},
    [TALLY_RETRACTED] = {"taken_back", "earlier report", "retracted or replaced"},
};

static void tally_add_omitted(struct tally *tally, const struct omissions *omitted,
                              const uint32_t kept_back[MARKINGS]) {
    for (unsigned i = OMISSION_SILENT; i < OMISSIONS; i++) {
        tally->counts[TALLY_SILENT + i - OMISSION_SILENT] += omitted->counts[i];
        names_join(&tally->causes[i], &omitted->causes[i]);
    }
    tally->counts[TALLY_AMBER] += kept_back[MARKING_AMBER];
    tally->counts[TALLY_AMBER_STRICT] += kept_back[MARKING_AMBER_STRICT];
    tally->counts[TALLY_RED] += kept_back[MARKING_RED];
    if (kept_back[MARKING_RED] > 0) names_join(&tally->restrictions, &omitted->restrictions);
}

void tally_add_evidence(struct tally *tally, const struct upload_reading *reading) {
    account_of_evidence(reading, &tally->account);
    tally_add_omitted(tally, &reading->omitted, reading->kept_back);
    tally->counts[TALLY_ROUNDED] += reading->rounded;
    if (reading->topic != NULL)
        tally->counts[TALLY_ABSTENTIONS] += reading->sides[UPLOAD_NEITHER] - reading->readings;
}

void tally_add_reports(struct tally *tally, const struct reports *reports) {
    struct tally left_out = {.first_invalid = reports->first_invalid};
    left_out.counts[TALLY_INVALID] = reports->invalid;
    left_out.counts[TALLY_BAD] = reports->bad;
    left_out.counts[TALLY_EXCEPTIONS] = reports->exceptions;
    left_out.counts[TALLY_CANCELLED] = reports->cancelled;
    left_out.counts[TALLY_NARROWER] = reports->narrower;
    left_out.counts[TALLY_UNCOVERED] = reports->uncovered;
    left_out.counts[TALLY_SUFFIXES] = reports->suffixes;
    left_out.counts[TALLY_IGNORED] = reports->ignored;
    left_out.counts[TALLY_EXPIRED] = reports->expired;
    left_out.counts[TALLY_OUTDATED] = reports->outdated;
    left_out.counts[TALLY_SUPERSEDED] = reports->superseded;
    left_out.understood = reports->expired + reports->outdated + reports->superseded;
    for (unsigned i = 0; i < MARKINGS; i++) left_out.understood += reports->kept_back[i];
    for (uint32_t i = 0; i < reports->count; i++) {
        const struct report report = reports_at(reports, i);
        left_out.understood += !report.is_recalled;
        if (!report_is_counted(&report) || report.is_withdrawn) continue;
        left_out.unsure += report.confidence < CONFIDENCE_FULL;
        left_out.counts[TALLY_SHORTENED] += subject_is_shortened(reports_text(reports, report.subject));
        left_out.counts[TALLY_HUGE] += reports->has_covers && subject_is_huge(reports_text(reports, report.subject));
    }
    tally_add_omitted(&left_out, &reports->omitted, reports->kept_back);
    tally_add(tally, &left_out);
}

void tally_add(struct tally *tally, const struct tally *more) {
    if (tally->counts[TALLY_INVALID] == 0) tally->first_invalid = more->first_invalid;
    for (unsigned i = 0; i < TALLY_KINDS; i++) tally->counts[i] += more->counts[i];
    tally->unsure += more->unsure;
    tally->freed += more->freed;
    tally->understood += more->understood;
    for (unsigned i = 0; i < OMISSIONS; i++) names_join(&tally->causes[i], &more->causes[i]);
    names_join(&tally->restrictions, &more->restrictions);
    tally->claims_digest += more->claims_digest;
}

void tally_print_notes(const struct tally *tally, struct importer *importer) {
    const struct blame *first = &tally->first_invalid;
    for (unsigned i = 0; i < TALLY_KINDS; i++) {
        if (tally->counts[i] == 0 || tally_kinds[i].noun == NULL) continue;
        char example[sizeof *first + 32] = "";
        if (i == TALLY_INVALID)
            (void)snprintf(example, sizeof example, " (the first: %s%s%s)", first->path,
                           first->path[0] != '\0' ? ": " : "", first->text);
        const char *causes =
            i >= TALLY_SILENT && i <= TALLY_UNCHOSEN ? tally->causes[OMISSION_SILENT + i - TALLY_SILENT].text : "";
        if (i == TALLY_ABSTENTIONS) causes = tally->causes[OMISSION_SILENT].text;
        if (causes[0] != '\0') (void)snprintf(example, sizeof example, " (%s)", causes);
        importer_note(importer, "%s%s%" PRIu64 " %s%s %s%s", tally->file != NULL ? tally->file : "",
                      tally->file != NULL ? ": " : "", tally->counts[i], tally_kinds[i].noun,
                      tally_plural(tally->counts[i]), tally_kinds[i].note, example);
    }
    if (tally->restrictions.text[0] != '\0')
        importer_note(
            importer,
            "taken for TLP:red, because they look like restrictions and are not understood: %s (if one allows sharing, add --map 'MARKING=green')",
            tally->restrictions.text);
}

void tally_print_change(const struct tally *tally, struct importer *importer) {
    const uint64_t *counts = tally->counts;
    char updated[48] = "";
    uint64_t resent = counts[TALLY_REPLACED] + counts[TALLY_RENEWED];
    if (counts[TALLY_REPLACED] > 0)
        (void)snprintf(updated, sizeof updated, ", %" PRIu64 " updated", counts[TALLY_REPLACED]);
    importer_note(importer, "%" PRIu64 " added, %" PRIu64 " removed%s, %" PRIu64 " unchanged",
                  counts[TALLY_ITEMS] - num_min_u64(resent, counts[TALLY_ITEMS]), counts[TALLY_RETRACTED], updated,
                  counts[TALLY_KNOWN] + counts[TALLY_RENEWED]);
}

void tally_print_json(const struct tally *tally, const struct importer *importer, json_t *head) {
    for (unsigned i = 0; i < TALLY_KINDS; i++)
        MUST(json_object_set_new(head, tally_kinds[i].field, json_integer((json_int_t)tally->counts[i])));
    if (tally->restrictions.text[0] != '\0')
        (void)json_object_set_new(head, "unknown_markings", json_string(tally->restrictions.text));
    if (tally->account.noun != NULL) MUST(json_object_set_new(head, "reading", account_json(&tally->account)));
    importer->ports->result(head);
}
