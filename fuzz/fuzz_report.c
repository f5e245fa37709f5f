/* Fuzz target: the proof of a report is written again byte for byte, and whatever passes for the group of tests/oracle/reports.py is one
 * of the reports that it has logged. The seeds are from there. The checks behind the signatures also run on their own, with the input's
 * own root, so that no hash guards them. */
#include "credimus/report.h"
#include "fuzz_wire.h"
#include "library/trusted.h"
#include "verifier/logged.h"

static const char fuzz_report_genesis[] =
    "{\"credimus\":1,\"name\":\"lookouts\",\"created\":\"2024-01-01T00:00:00.000000Z\",\"threshold\":\"3/4\",\"rules"
    "\":5,\"state_bytes_max\":1073741824,\"members\":[{\"name\":\"north\",\"key\":\"8a88e3dd7409f195fd52db2d3cba5"
    "d72ca6709bf1d94121bf3748801b40f6f5c\"},{\"name\":\"east\",\"key\":\"8139770ea87d175f56a35466c34c7ecccb8d"
    "8a91b4ee37a25df60f5b8fc9b394\"},{\"name\":\"south\",\"key\":\"ed4928c628d1c2c6eae90338905995612959273a5c"
    "63f93636c14614ac8737d1\"},{\"name\":\"west\",\"key\":\"ca93ac1705187071d67b83c7ff0efe8108e8ec4530575d772"
    "6879333dbdabe7c\"}]}";

static const struct credimus_trust *fuzz_report_trust(void) {
    static struct credimus_trust trust;
    static uint8_t genesis[CREDIMUS_GENESIS_SIZE];
    size_t bytes;
    if (trust.genesis.members > 0) return &trust;
    require(credimus_genesis_read(fuzz_report_genesis, sizeof fuzz_report_genesis - 1, genesis, sizeof genesis,
                                  &bytes) == 0);
    require(credimus_trust_open(genesis, bytes, NULL, 0, &trust) == 0);
    return &trust;
}

static void fuzz_report_unguarded(struct slice input, uint8_t *scratch) {
    static struct certificate certificate;
    static struct logged_report report;
    const struct credimus_trust *trust = fuzz_report_trust();
    const struct checkpoint checkpoint = {.size = 15};
    if (certificate_read(input, scratch, input.bytes, &certificate) != STATUS_OK || certificate.claim != CLAIM_REPORT)
        return;
    struct writer again = writer_for(input.bytes);
    certificate_put(&again, &certificate);
    require_same(&again, input);
    if (header_read(certificate.belief, &trust->chain, &report.header, &report.header_hash) != STATUS_OK) return;
    require(logged_check_batch(&certificate, &trust->chain, &checkpoint, &report) == STATUS_BAD_PROOF);
    if (logged_check_author(&certificate, &trust->genesis, &trust->newest, &checkpoint, &report) == STATUS_OK)
        require(report.is_vouched);
    certificate.report.path = (struct item_path){.item = certificate.report.path.item};
    report.header.count = 1;
    merkle_leaf(certificate.report.path.item, &report.header.root);
    if (logged_check_item(&certificate, &report) == STATUS_OK)
        require(report.tell.observation.bytes < CREDIMUS_OBSERVATION_SIZE);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    static struct credimus_logged logged;
    static uint8_t room[CREDIMUS_SCRATCH_SIZE];
    uint8_t *scratch = malloc(bytes + 1);
    uint32_t member;
    require(scratch != NULL);
    fuzz_report_unguarded(slice_of(data, bytes), scratch);
    if (credimus_trust_report(fuzz_report_trust(), data, bytes, NULL, NULL, scratch, bytes, &logged) == 0)
        require(logged.signers >= 3 && logged.observed_us == 5 && logged.question[15] == 15 &&
                logged.author % 2 == 1 && logged.loglik[0] <= 7000000000);
    if (credimus_trust_misbehaviour(fuzz_report_trust(), data, bytes, room, sizeof room, &member) == 0)
        require(member == 3);
    free(scratch);
    return 0;
}
