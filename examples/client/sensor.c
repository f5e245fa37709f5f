/* One organisation's part in a question: it asks, reports what it has seen, and looks for a verified verdict.
 *
 *     cc sensor.c $(pkg-config --cflags --libs credimus-client)
 *     ./a.out URL TOKEN_FILE genesis.json LOG_LIKELIHOOD_RATIO */
#include <credimus/client.h>
#include <err.h>
#include <stdio.h>

int main(int count, char **words) {
    static const char *const hypotheses[] = {"worn", "sound"};
    static struct credimus_findings found;
    struct credimus_client *member;
    uint8_t id[CREDIMUS_QUESTION_SIZE];
    int64_t ratio;
    if (count != 5 || credimus_nats(words[4], &ratio) != 0) errx(2, "usage: URL TOKEN_FILE genesis.json RATIO");
    const struct credimus_client_options options = {
        .size = sizeof options, .url = words[1], .token_file = words[2], .genesis_file = words[3]};
    const struct credimus_question question = {.size = sizeof question,
                                               .title = "Is pump 3 worn?",
                                               .subject = "pump 3",
                                               .hypotheses = hypotheses,
                                               .hypotheses_count = 2,
                                               .waits_for_all = 1};
    const struct credimus_reading reading = {
        .size = sizeof reading, .question = id, .observation = "vibration", .loglik = &ratio, .loglik_count = 1};
    const struct credimus_inquiry inquiry = {.demand.subject = "pump 3", .one_in = 99};

    int error = credimus_client_open(&options, &member);
    if (!error) error = credimus_client_ask(member, &question, id);
    if (!error) error = credimus_client_tell(member, &reading, 1, CREDIMUS_ACK_FINAL);
    if (!error) error = credimus_client_wait(member, id, &inquiry, 0, &found, NULL, NULL);
    if (error)
        printf("no verdict: %s\n", credimus_client_error(member, NULL, NULL));
    else
        printf("decided: %s. %s\n", found.claim.belief.verdict.outcome, found.promise.text);
    credimus_client_close(member);
    return error != 0;
}
