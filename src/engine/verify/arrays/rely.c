/* The public call of the judge (verifier/judge.h). It is in this room because a gate may have to compute a spot check again. */
#include "credimus/rely.h"

#include <string.h>

#include "arrays/group_table.h"
#include "library/relied.h"

struct rely_memory {
    const struct credimus_reliance *reliance;
    size_t lacking_bytes; /* what it would have taken, if the caller gave less */
};

static enum check_finding rely_repeat(void *context, const struct group_check *check, struct slice boxes,
                                      uint64_t since_s) {
    struct rely_memory *memory = context;
    if (boxes.bytes == 0) return FINDING_NONE;
    const size_t bytes = group_table_repeat_bytes(check, boxes);
    if (memory->reliance->memory == NULL || memory->reliance->memory_size < bytes) {
        memory->lacking_bytes = bytes;
        return FINDING_NONE;
    }
    if (group_table_repeat(check, boxes, memory->reliance->memory) != STATUS_OK) return FINDING_NONE;
    return group_table_finding_since(memory->reliance->memory, since_s).finding;
}

static int rely_misuse(struct credimus_judgement *judgement, const char *fault, size_t memory_size) {
    judgement->code = status_name(STATUS_USAGE);
    judgement->waiver = NULL;
    judgement->memory_size = memory_size;
    memcpy(judgement->fault, fault, strlen(fault) + 1);
    return CREDIMUS_MISUSE;
}

/* A demand that only a later release knows must not be dropped. */
static bool rely_take(const struct credimus_reliance *given, struct credimus_reliance *ret_reliance) {
    enum { SIZE_MIN_BYTES = offsetof(struct credimus_reliance, answers), SIZE_MAX_BYTES = 4096 };
    if (given == NULL || given->size < SIZE_MIN_BYTES || given->size > SIZE_MAX_BYTES) return false;
    for (size_t i = sizeof *given; i < given->size; i++)
        if (((const uint8_t *)given)[i] != 0) return false;
    *ret_reliance = (struct credimus_reliance){0};
    memcpy(ret_reliance, given, given->size < sizeof *given ? SIZE_MIN_BYTES : sizeof *given);
    return (given->size == SIZE_MIN_BYTES || given->size >= sizeof *given) &&
           ret_reliance->waivers < 2 * CREDIMUS_ALLOW_REFUTED && ret_reliance->demands < 2 * CREDIMUS_DEMAND_NEWEST;
}

int credimus_rely(const struct credimus_trust *trust, const uint8_t *certificate, size_t certificate_size,
                  const struct credimus_reliance *reliance, void *scratch, size_t scratch_size,
                  struct credimus_judgement *judgement) {
    struct credimus_reliance taken;
    struct rely_memory memory = {&taken, 0};
    if (judgement == NULL || judgement->size < sizeof *judgement) return CREDIMUS_MISUSE;
    if (!rely_take(reliance, &taken))
        return rely_misuse(judgement, "the reliance has a wrong size, or a field or a waiver of a later release", 0);
    if (reliance->now_us == 0) return rely_misuse(judgement, "the reliance lacks the time, in now_us", 0);
    const int answer = library_rely(trust, slice_of(certificate, certificate_size), &taken, rely_repeat, &memory,
                                    scratch, scratch_size, judgement);
    if (memory.lacking_bytes == 0) return answer;
    return rely_misuse(judgement, "it takes more memory to compute the spot check again", memory.lacking_bytes);
}
