/* Judges a certificate: cc verify.c $(pkg-config --cflags --libs credimus)
 * ./a.out [--allow-unpromised] FILE.cert genesis.json [HYPOTHESIS [P]] */
#include <credimus/rely.h>
#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

static unsigned char file[1 << 20], scratch[CREDIMUS_SCRATCH_SIZE], genesis[CREDIMUS_GENESIS_SIZE];
static struct credimus_findings findings;

static size_t example_read_file(const char *path) {
    FILE *opened = fopen(path, "rb");
    const size_t size = opened != NULL ? fread(file, 1, sizeof file, opened) : 0;
    if (opened == NULL || fclose(opened) != 0) err(CREDIMUS_MISUSE, "%s", path);
    return size;
}

int main(int count, char **words) {
    struct credimus_reliance reliance = {.size = sizeof reliance, .now_us = (uint64_t)time(NULL) * 1000000};
    struct credimus_judgement judgement = {.size = sizeof judgement, .findings = &findings};
    const struct credimus_verdict *verdict = &findings.claim.belief.verdict;
    struct credimus_trust *trust = malloc(credimus_trust_size());
    size_t size = 0;
    if (count > 1 && strcmp(words[1], "--allow-unpromised") == 0)
        reliance.waivers = CREDIMUS_ALLOW_UNPROMISED, words++, count--;
    if (count < 3 || trust == NULL) errx(CREDIMUS_MISUSE, "give a certificate and the genesis");
    reliance.inquiry.demand.policy.expect = count > 3 ? words[3] : NULL;
    reliance.inquiry.demand.policy.min_probability = count > 4 ? words[4] : NULL;
    int flaw = credimus_genesis_read((char *)file, example_read_file(words[2]), genesis, sizeof genesis, &size);
    if (flaw == 0) flaw = credimus_trust_open(genesis, size, NULL, 0, trust);
    if (flaw != 0) errx(CREDIMUS_MISUSE, "%s: %s", words[2], credimus_verify_text(flaw));
    flaw = credimus_rely(trust, file, example_read_file(words[1]), &reliance, scratch, sizeof scratch, &judgement);
    free(trust);
    if (flaw != CREDIMUS_HOLDS) errx(flaw, "%s: %s", words[1], judgement.fault);
    printf("%s %s: %u of %u signed, %u would have had to lie\n", verdict->title, verdict->outcome, verdict->signers,
           verdict->members, verdict->flip_margin);
    return CREDIMUS_HOLDS;
}
