#include "wire/report.h"

#include "codec/cbor.h"
#include "wire/field.h"
#include "wire/proof.h"

enum { REPORT_KIND = 3, REPORT_FIELDS = 2, OFFENCE_FIELDS = 3 };

_Static_assert(OFFENCE_REPORT_BYTES_MAX <= PROOF_BYTES_MAX, "a report fits where a proof does");

uint32_t offence_report_count(const struct offence_report *report) {
    uint32_t count = 0;
    for (uint32_t m = 0; m < MEMBERS_MAX; m++) count += report->offences[m] != OFFENCE_NONE;
    return count;
}

void offence_report_put(struct writer *writer, const struct offence_report *report) {
    field_put_kind(writer, REPORT_FIELDS, REPORT_KIND);
    cbor_put_array(writer, offence_report_count(report));
    for (uint32_t m = 0; m < MEMBERS_MAX; m++) {
        if (report->offences[m] == OFFENCE_NONE) continue;
        cbor_put_array(writer, OFFENCE_FIELDS);
        cbor_put_uint(writer, m);
        cbor_put_uint(writer, report->offences[m]);
        cbor_put_uint(writer, report->heights[m]);
    }
}

/* `least` is the lowest member that may come next. */
static enum status offence_take(struct reader *reader, uint32_t *least, struct offence_report *report) {
    uint32_t member, offence;
    TRY(cbor_take_array_exactly(reader, OFFENCE_FIELDS));
    TRY(field_take_u32(reader, MEMBERS_MAX - 1, &member));
    TRY(field_take_u32(reader, OFFENCE_LIGHT_CLIENT_ATTACK, &offence));
    if (member < *least || offence == OFFENCE_NONE) return STATUS_BAD_VALUE;
    *least = member + 1;
    report->offences[member] = (enum offence)offence;
    return cbor_take_uint(reader, &report->heights[member]);
}

enum status offence_report_read(struct slice bytes, struct offence_report *ret_report) {
    struct reader reader = reader_of(bytes);
    struct offence_report report = {0};
    uint32_t count, least = 0;
    TRY(field_take_kind(&reader, REPORT_FIELDS, REPORT_KIND));
    TRY(field_take_count(&reader, MEMBERS_MAX, &count));
    if (count == 0) return STATUS_BAD_VALUE;
    for (uint32_t i = 0; i < count; i++) TRY(offence_take(&reader, &least, &report));
    TRY(reader_end(&reader));
    *ret_report = report;
    return STATUS_OK;
}
