/* Checks the proof of one report: cc report.c $(pkg-config --cflags --libs credimus); ./a.out FILE genesis.json OBSERVATION */
#include <credimus/report.h>
#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static char proof[1 << 20], json[1 << 18];
static unsigned char scratch[CREDIMUS_SCRATCH_SIZE], genesis[CREDIMUS_GENESIS_SIZE];

static size_t report_example_read(const char *path, char *to, size_t capacity) {
    FILE *file = fopen(path, "rb");
    if (file == NULL) err(CREDIMUS_MISUSE, "%s", path);
    const size_t size = fread(to, 1, capacity, file);
    (void)fclose(file);
    return size;
}

int main(int count, char **words) {
    struct credimus_logged report = {.size = sizeof report};
    size_t size = 0;
    if (count != 4) errx(CREDIMUS_MISUSE, "give the proof, the genesis and the observation's name");
    struct credimus_trust *trust = malloc(credimus_trust_size());
    if (trust == NULL) errx(CREDIMUS_MISUSE, "out of memory");
    int flaw =
        credimus_genesis_read(json, report_example_read(words[2], json, sizeof json), genesis, sizeof genesis, &size);
    if (flaw == 0) flaw = credimus_trust_open(genesis, size, NULL, 0, trust);
    if (flaw != 0) errx(CREDIMUS_MISUSE, "%s: %s", words[2], credimus_verify_text(flaw));
    size = report_example_read(words[1], proof, sizeof proof);
    flaw =
        credimus_trust_report(trust, (unsigned char *)proof, size, NULL, words[3], scratch, sizeof scratch, &report);
    free(trust);
    const char *reason = credimus_reason_name(flaw);
    if (strcmp(reason, "VERSION") == 0 || strcmp(reason, "MISSING") == 0)
        errx(CREDIMUS_MISUSE, "%s was not checked: %s", words[1], credimus_verify_text(flaw));
    if (strcmp(reason, "WRONG_OUTCOME") == 0)
        errx(CREDIMUS_UNEXPECTED, "%s is valid, but proves no report of that name", words[1]);
    if (flaw != 0) errx(CREDIMUS_INVALID, "%s: %s", words[1], credimus_verify_text(flaw));
    printf("%s sent \"%s\", and %u of %u members signed the log\n", report.name, report.observation, report.signers,
           report.members);
    return CREDIMUS_HOLDS;
}
