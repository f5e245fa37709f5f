/* The evidence of a question that waits for its answer, which is most of what a topic keeps. A report's likeliest hypothesis is 0 steps
 * below itself, so it is only named:
 *
 *     per place: that hypothesis, in the fewest bits that can name any; then 8 bits for each of the others
 *
 * Bits fill each byte from its lowest on. Silence is all zeros, so zeros can be appended for further places. */
#ifndef MACHINE_PACKED_STEPS_H
#define MACHINE_PACKED_STEPS_H

#include "belief/questions/track.h"

enum { PACKED_STEPS_BYTES_MAX = MEMBERS_MAX * TRACK_HYPOTHESES_MAX };

size_t packed_steps_bytes(uint32_t places, uint32_t hypotheses_count);
uint32_t packed_steps_places(size_t bytes, uint32_t hypotheses_count);
/* `steps` are as in struct track_evidence. Returns the part of `room` that is used. */
struct slice packed_steps_of(const uint8_t *steps, uint32_t places, uint32_t hypotheses_count,
                             uint8_t room[PACKED_STEPS_BYTES_MAX]);
/* Any bytes will do, if they are for at most MEMBERS_MAX places. */
void packed_steps_unpack(struct slice packed, uint32_t hypotheses_count, uint8_t *ret_steps);

#endif
