/* Multinomial logistic regression on each input and on its distance from the usual, fitted by stochastic gradient steps. It sees a
 * smooth trend in few examples, where trees need many, and it goes on beyond the readings that it has seen. The clock is not among its
 * inputs. */
#ifndef LEARNING_LINEAR_H
#define LEARNING_LINEAR_H

#include "base/bytes.h"
#include "learning/inputs.h"

/* For one sensor's block. Each input x gives two terms: z = (x - centre) / deviation within +-LINEAR_CLIP, and |z| - E|z|. */
struct linear_sensor {
    float centres[INPUTS_PER_BLOCK], deviations[INPUTS_PER_BLOCK];
    float scales[INPUTS_PER_BLOCK]; /* 1 / deviation, or 0 for an input that does not vary */
    float weights[CREDIMUS_TRACK_HYPOTHESES_MAX][2 * INPUTS_PER_BLOCK];
};

/* All zeros but the hypotheses is one without sensors. */
struct linear {
    uint32_t hypotheses_count, sensors_count;
    uint32_t fits; /* so far, as long as that matters */
    float biases[CREDIMUS_TRACK_HYPOTHESES_MAX];
    struct linear_sensor *sensors;
};

/* False without memory. */
bool linear_widen(struct linear *linear, uint32_t sensors_count, const struct credimus_heap *heap) MUST_USE;
/* Takes a step for each of the sample's first few rows. */
void linear_fit(struct linear *linear, const struct sample *sample);
/* Whether the recent samples differ in any input of this sensor. */
bool linear_sees_change(const struct linear *linear, uint32_t sensor);
/* They add up to 1. */
void linear_shares(const struct linear *linear, const float *inputs, float *ret_shares);

void linear_save(const struct linear *linear, struct writer *writer);
/* Into a new one with room for at least the sensors that were saved. */
enum status linear_load(struct linear *linear, uint32_t sensors_count, struct reader *reader) MUST_USE;

#endif
