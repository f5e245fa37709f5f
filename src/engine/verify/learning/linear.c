#include "learning/linear.h"

#include "learning/memory.h"
#include "learning/stored.h"

/* A fit takes so many rows of each hypothesis. Centres and deviations are the means of those of the last so many fits. */
enum { LINEAR_ROWS = 32, LINEAR_SPAN = 8, LINEAR_TERMS = 2 * INPUTS_PER_BLOCK };
/* weight -= LINEAR_RATE / (sensors that vary) * ((share - [is the truth]) * term + LINEAR_DECAY * weight) */
#define LINEAR_RATE  0.02F
#define LINEAR_DECAY 0.001F
#define LINEAR_CLIP  3.0F
/* E|z| of a standard normal z. It also turns a mean absolute deviation into a standard one. */
#define LINEAR_MEAN_DISTANCE 0.8F
/* A deviation below this share of the centre is rounding. Below the second, any number is 0, since subnormal ones are slow. */
#define LINEAR_RESOLUTION 1e-6F
#define LINEAR_TINY       1e-15F
/* No sound weight comes near this, so a stored one that is larger is damaged. */
#define LINEAR_WEIGHT_MAX 1e6F

bool linear_widen(struct linear *linear, uint32_t sensors_count, const struct credimus_heap *heap) {
    if (sensors_count <= linear->sensors_count) return true;
    struct linear_sensor *sensors = memory_resize(heap, linear->sensors, sensors_count, sizeof *sensors);
    if (sensors == NULL) return false;
    memset(sensors + linear->sensors_count, 0, (sensors_count - linear->sensors_count) * sizeof *sensors);
    linear->sensors = sensors;
    linear->sensors_count = sensors_count;
    return true;
}

bool linear_sees_change(const struct linear *linear, uint32_t sensor) {
    bool varies = false;
    for (size_t i = 0; i < INPUTS_PER_BLOCK; i++) varies |= linear->sensors[sensor].scales[i] > 0;
    return varies;
}

/* Scores. */

/* A missing input is at its centre. */
static void linear_terms(const struct linear_sensor *sensor, const float *block, float ret_terms[LINEAR_TERMS]) {
    const lanes zero = {0};
    for (size_t at = 0; at < INPUTS_PER_BLOCK; at += LANES) {
        const lanes inputs = lanes_at(block + at), scales = lanes_at(sensor->scales + at);
        lanes z = lanes_choose(inputs > INPUT_MISSING, (inputs - lanes_at(sensor->centres + at)) * scales, zero);
        z = lanes_choose(z > LINEAR_CLIP, zero + LINEAR_CLIP, lanes_choose(z < -LINEAR_CLIP, zero - LINEAR_CLIP, z));
        *(lanes *)(ret_terms + at) = z;
        *(lanes *)(ret_terms + INPUTS_PER_BLOCK + at) =
            lanes_choose(scales > 0, lanes_absolute(z) - LINEAR_MEAN_DISTANCE, zero);
    }
}

/* share = exp(score) / sum(exp(score)), where score = bias + sum(weight * term) */
static void linear_softmax(const struct linear *linear, const float *inputs, float (*ret_terms)[LINEAR_TERMS],
                           float *ret_shares) {
    float most = -INFINITY, total = 0;
    for (uint32_t s = 0; s < linear->sensors_count; s++)
        linear_terms(&linear->sensors[s], inputs + (s + 1) * INPUTS_PER_BLOCK, ret_terms[s]);
    for (uint32_t h = 0; h < linear->hypotheses_count; h++) {
        lanes sums = {linear->biases[h]};
        for (uint32_t s = 0; s < linear->sensors_count; s++)
            for (size_t at = 0; at < LINEAR_TERMS; at += LANES)
                sums += lanes_at(linear->sensors[s].weights[h] + at) * lanes_at(ret_terms[s] + at);
        ret_shares[h] = (sums[0] + sums[1]) + (sums[2] + sums[3]);
        most = ret_shares[h] > most ? ret_shares[h] : most;
    }
    for (uint32_t h = 0; h < linear->hypotheses_count; h++) {
        const float below = most - ret_shares[h];
        ret_shares[h] = below == 0 ? 1 : below < 30 ? (float)exp((double)-below) : 0;
        total += ret_shares[h];
    }
    for (uint32_t h = 0; h < linear->hypotheses_count; h++) ret_shares[h] /= total;
}

void linear_shares(const struct linear *linear, const float *inputs, float *ret_shares) {
    float terms[CREDIMUS_STATION_SENSORS_MAX][LINEAR_TERMS];
    linear_softmax(linear, inputs, terms, ret_shares);
}

/* Fitting. */

static uint32_t linear_rows_of(const struct sample *sample, uint32_t h) {
    return sample->counts[h] < LINEAR_ROWS ? sample->counts[h] : LINEAR_ROWS;
}

/* The mean of the distances from `centres`, signed or absolute, of the inputs that are not missing. Without any it is `otherwise`. */
static lanes linear_mean_from(const struct sample *sample, size_t first_input, lanes centres, bool is_absolute,
                              lanes otherwise) {
    lanes sums = {0};
    lanes_mask counts = {0};
    for (uint32_t h = 0; h < sample->hypotheses_count; h++)
        for (uint32_t i = 0; i < linear_rows_of(sample, h); i++) {
            const lanes inputs = lanes_at(sample->rows[h][i] + first_input);
            const lanes distances = lanes_choose(inputs > INPUT_MISSING, inputs - centres, (lanes){0});
            sums += is_absolute ? lanes_absolute(distances) : distances;
            counts -= inputs > INPUT_MISSING;
        }
    return lanes_choose(counts > 0, sums / __builtin_convertvector(counts, lanes), otherwise);
}

static void linear_find_scales(struct linear_sensor *sensor) {
    for (size_t i = 0; i < INPUTS_PER_BLOCK; i++) {
        const float centre = sensor->centres[i] < 0 ? -sensor->centres[i] : sensor->centres[i];
        if (centre < LINEAR_TINY) sensor->centres[i] = 0;
        if (sensor->deviations[i] < LINEAR_TINY + LINEAR_RESOLUTION * centre) sensor->deviations[i] = 0;
        sensor->scales[i] = sensor->deviations[i] > 0 ? 1 / sensor->deviations[i] : 0;
    }
}

/* An input that has not varied so far takes the sample's centre and deviation at once. */
static void linear_standardise(struct linear_sensor *sensor, const struct sample *sample, size_t first_input,
                               float rate) {
    const lanes zero = {0};
    for (size_t at = 0; at < INPUTS_PER_BLOCK; at += LANES) {
        lanes *centres = (lanes *)(sensor->centres + at), *deviations = (lanes *)(sensor->deviations + at);
        const lanes rates = lanes_choose(*deviations > 0, zero + rate, zero + 1);
        const lanes shifts = linear_mean_from(sample, first_input + at, *centres, false, zero);
        const lanes distances =
            linear_mean_from(sample, first_input + at, *centres + shifts, true, *deviations * LINEAR_MEAN_DISTANCE);
        *centres += rates * shifts;
        *deviations += rates * (distances / LINEAR_MEAN_DISTANCE - *deviations);
    }
    linear_find_scales(sensor);
}

static void linear_step(struct linear *linear, const float *inputs, uint32_t truth, float rate) {
    float terms[CREDIMUS_STATION_SENSORS_MAX][LINEAR_TERMS], errors[CREDIMUS_TRACK_HYPOTHESES_MAX];
    linear_softmax(linear, inputs, terms, errors);
    for (uint32_t h = 0; h < linear->hypotheses_count; h++) {
        const float error = errors[h] - (float)(h == truth);
        linear->biases[h] -= rate * error;
        for (uint32_t s = 0; s < linear->sensors_count; s++)
            for (size_t at = 0; at < LINEAR_TERMS; at += LANES) {
                lanes *weights = (lanes *)(linear->sensors[s].weights[h] + at);
                const lanes moved = *weights - rate * (error * lanes_at(terms[s] + at) + LINEAR_DECAY * *weights);
                *weights = lanes_choose(lanes_absolute(moved) > LINEAR_TINY, moved, (lanes){0});
            }
    }
}

void linear_fit(struct linear *linear, const struct sample *sample) {
    uint32_t varying = 0;
    linear->fits += linear->fits < LINEAR_SPAN;
    for (uint32_t s = 0; s < linear->sensors_count; s++) {
        linear_standardise(&linear->sensors[s], sample, (s + 1) * INPUTS_PER_BLOCK, 1 / (float)linear->fits);
        varying += linear_sees_change(linear, s);
    }
    for (uint32_t i = 0; i < LINEAR_ROWS && varying > 0; i++)
        for (uint32_t h = 0; h < linear->hypotheses_count; h++)
            if (sample->counts[h] > 0)
                linear_step(linear, sample->rows[h][i % sample->counts[h]], h, LINEAR_RATE / (float)varying);
}

/* Storing. */

void linear_save(const struct linear *linear, struct writer *writer) {
    stored_put_u32(writer, linear->fits);
    stored_put_floats(writer, linear->biases, linear->hypotheses_count);
    for (const struct linear_sensor *it = linear->sensors; it < linear->sensors + linear->sensors_count; it++) {
        stored_put_floats(writer, it->centres, INPUTS_PER_BLOCK);
        stored_put_floats(writer, it->deviations, INPUTS_PER_BLOCK);
        for (uint32_t h = 0; h < linear->hypotheses_count; h++)
            stored_put_floats(writer, it->weights[h], LINEAR_TERMS);
    }
}

enum status linear_load(struct linear *linear, uint32_t sensors_count, struct reader *reader) {
    TRY(stored_take_count(reader, LINEAR_SPAN, &linear->fits));
    TRY(stored_take_floats(reader, linear->hypotheses_count, LINEAR_WEIGHT_MAX, linear->biases));
    for (struct linear_sensor *it = linear->sensors; it < linear->sensors + sensors_count; it++) {
        TRY(stored_take_floats(reader, INPUTS_PER_BLOCK, -INPUT_MISSING, it->centres));
        TRY(stored_take_floats(reader, INPUTS_PER_BLOCK, -INPUT_MISSING, it->deviations));
        for (uint32_t h = 0; h < linear->hypotheses_count; h++)
            TRY(stored_take_floats(reader, LINEAR_TERMS, LINEAR_WEIGHT_MAX, it->weights[h]));
        linear_find_scales(it);
    }
    return STATUS_OK;
}
