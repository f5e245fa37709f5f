#include "standing/straying.h"

#include "base/check.h"
#include "wire/field.h"
#include "wire/terms.h"

static struct stray *straying_find(struct straying *straying, const struct judged_reading *reading) {
    for (struct stray *stray = straying->strays; stray < straying->strays + STRAYS_MAX; stray++)
        if (stray->sum > 0 && slice_equal(stray_subject(stray), reading->subject) &&
            slice_equal(stray_topic(stray), reading->topic))
            return stray;
    return NULL;
}

static void stray_name(struct stray *stray, struct slice topic, struct slice subject) {
    CHECK(topic.bytes <= sizeof stray->topic && subject.bytes <= sizeof stray->subject);
    stray->topic_bytes = (uint32_t)topic.bytes;
    stray->subject_bytes = (uint32_t)subject.bytes;
    memcpy(stray->topic, topic.data, topic.bytes);
    memcpy(stray->subject, subject.data, subject.bytes);
}

/* Of equals it is always the last, so that the others can grow when a station is off in many series at once. */
static struct stray *straying_displace(struct straying *straying, const struct judged_reading *reading) {
    struct stray *lowest = straying->strays;
    for (struct stray *stray = lowest; stray < straying->strays + STRAYS_MAX; stray++)
        if (stray->sum <= lowest->sum) lowest = stray;
    *lowest = (struct stray){.sum = 0};
    stray_name(lowest, reading->topic, reading->subject);
    return lowest;
}

void straying_add(struct straying *straying, const struct judged_reading *reading) {
    struct stray *stray = straying_find(straying, reading);
    if (stray == NULL && !reading->is_miss) return;
    if (stray == NULL) stray = straying_displace(straying, reading);
    stray->sum = reading->is_miss ? stray->sum + (stray->sum < STRAYING_SUM_MAX) : stray->sum - 1;
    stray->until_us = reading->until_us;
    if (stray->rounds < UINT32_MAX) {
        stray->rounds++;
        stray->missed += reading->is_miss;
    }
    if (stray->sum == 0) *stray = (struct stray){.sum = 0};
}

void straying_expire(struct straying *straying, uint64_t now_us) {
    for (struct stray *stray = straying->strays; stray < straying->strays + STRAYS_MAX; stray++)
        if (stray->sum > 0 && stray->until_us <= now_us) *stray = (struct stray){.sum = 0};
}

uint32_t straying_ratio(const struct straying *straying) {
    uint32_t highest = 0;
    for (uint32_t i = 0; i < STRAYS_MAX; i++)
        if (straying->strays[i].sum > highest) highest = straying->strays[i].sum;
    return highest * STANDING_ONE / STRAYING_THRESHOLD;
}

OUTLET_COVERS(struct stray, 32 + TOPIC_NAME_BYTES_MAX + SUBJECT_BYTES_MAX);

static void stray_save_text(struct slice text, struct outlet *outlet) {
    outlet_put_u32(outlet, (uint32_t)text.bytes);
    outlet_put(outlet, text.data, text.bytes);
}

void straying_save(const struct straying *straying, struct outlet *outlet) {
    for (const struct stray *stray = straying->strays; stray < straying->strays + STRAYS_MAX; stray++) {
        outlet_put_u8(outlet, (uint8_t)stray->sum);
        if (stray->sum == 0) continue;
        outlet_put_u32(outlet, stray->rounds);
        outlet_put_u32(outlet, stray->missed);
        outlet_put_u64(outlet, stray->until_us);
        stray_save_text(stray_topic(stray), outlet);
        stray_save_text(stray_subject(stray), outlet);
    }
}

static enum status stray_load_text(struct reader *reader, struct slice *ret_text) {
    uint32_t bytes;
    TRY(reader_u32(reader, &bytes));
    return reader_take(reader, bytes, ret_text);
}

static enum status stray_load(struct stray *stray, struct reader *reader) {
    struct slice topic, subject;
    uint8_t sum;
    TRY(reader_u8(reader, &sum));
    if (sum == 0) return STATUS_OK;
    TRY(reader_u32(reader, &stray->rounds));
    TRY(reader_u32_to(reader, stray->rounds, &stray->missed));
    TRY(reader_u64(reader, &stray->until_us));
    TRY(stray_load_text(reader, &topic));
    TRY(stray_load_text(reader, &subject));
    if (sum > STRAYING_SUM_MAX || !topic_name_valid(topic) || !field_text_valid(subject, SUBJECT_BYTES_MAX))
        return STATUS_BAD_VALUE;
    stray->sum = sum;
    stray_name(stray, topic, subject);
    return STATUS_OK;
}

enum status straying_load(struct straying *straying, struct reader *reader) {
    for (uint32_t i = 0; i < STRAYS_MAX; i++) TRY(stray_load(&straying->strays[i], reader));
    return STATUS_OK;
}
