/* Eight of 25 members tell a thousand small lies each. It runs beside `credimus testnet up group --members 25`. */
#include <credimus/client.h>
#include <err.h>
#include <stdio.h>
#define TRY(call) ((call) == 0 ? (void)0 : errx(1, "%s failed. %s", #call, credimus_client_error(client, NULL, NULL)))

int main(void) {
    static char names[1000][16], folder[24], scratch[CREDIMUS_SCRATCH_SIZE];
    static struct credimus_reading said[1000];
    static struct credimus_findings found;
    const char *const answers[] = {"worn", "sound"};
    const int64_t lie = -100000000, truth = 4000000000; /* -0.1 and 4 nats for "worn" */
    const struct credimus_client_options options = {sizeof options, .directory = folder};
    const struct credimus_question pump = {
        sizeof pump, "Worn?", "pump 3", answers, .hypotheses_count = 2, .is_independent = 1, .waits_for_all = 1};
    const struct credimus_inquiry inquiry = {.demand.subject = "pump 3", .one_in = 99, .allows_independent = 1};
    struct credimus_logged report = {.size = sizeof report};
    struct credimus_client *client = NULL;
    uint8_t id[CREDIMUS_QUESTION_SIZE], *proof;
    size_t size;
    for (int m = 0; m < 25; m++) { /* In a real group, each member does this for itself. */
        for (int i = 0; i < 1000; i++) {
            (void)snprintf(names[i], sizeof names[i], "hum %d", i);
            said[i] = (struct credimus_reading){sizeof *said, id, names[i], m < 8 ? &lie : &truth, .loglik_count = 1};
        }
        (void)snprintf(folder, sizeof folder, "group/m%d", m);
        credimus_client_close(client);
        TRY(credimus_client_open(&options, &client));
        TRY(credimus_client_ask(client, &pump, id));
        TRY(credimus_client_tell(client, said, m < 8 ? 1000 : 1, CREDIMUS_ACK_COMMITTED));
    }
    TRY(credimus_client_wait(client, id, &inquiry, 60000, &found, NULL, NULL));
    const int64_t sum = found.promise.textbook[0] - found.promise.textbook[1];
    printf("plain sum: %s, at %.0f nats for worn\n", answers[sum < 0], (double)sum / 1e9);
    printf("verdict: %s. %s\n", found.claim.belief.verdict.outcome, found.promise.text);
    TRY(credimus_client_prove(client, id, 3, "hum 500", &proof, &size));
    const struct credimus_trust *keys = credimus_client_trust(client); /* The rest needs no member. */
    const int flaw = credimus_trust_report(keys, proof, size, id, "hum 500", scratch, sizeof scratch, &report);
    if (flaw != 0) errx(1, "the proof fails: %s", credimus_verify_text(flaw));
    printf("proven: %s sent %.1f nats, and a quorum logged it\n", report.name, (double)report.loglik[0] / 1e9);
    credimus_client_free(proof);
    credimus_client_close(client);
}
