#include "belief/lists/budgets.h"

#include "base/num.h"
#include "wire/field.h"

/* For each place in the budget of objections. Holes get what as many objections can cost. The resting entries of six real ad lists
 * fit one member's common part. */
enum { BUDGETS_HOLE_LINES_EACH = 128 - COVER_V6_BITS_MIN, BUDGETS_RESTING_LINES_EACH = 256 };
/* A longer text counts as several lines. An address counts twice, since it goes into kernels. */
enum { BUDGETS_LINE_BYTES = 64, BUDGETS_ADDRESS_LINES = 2 };

/* Prices. */

struct budgets_shape {
    enum area_unit unit;
    uint32_t bits; /* of a network's prefix */
    bool is_name;
};

static struct budgets_shape budgets_shape_of(struct slice subject) {
    struct cover_key key;
    enum cover_kind kind = cover_key_of(subject, &key);
    if (kind != COVER_ADDRESS && kind != COVER_NETWORK)
        return (struct budgets_shape){AREA_DOMAINS, 0, kind == COVER_NAME};
    return (struct budgets_shape){key.bytes[0] == '4' ? AREA_V4_ADDRESSES : AREA_V6_SITES, key.bits - 8, false};
}

bool budgets_is_too_wide(struct slice subject) {
    static const uint32_t bits_min[AREA_UNITS] = {BUDGETS_V4_BITS_MIN, BUDGETS_V6_BITS_MIN, 0};
    struct budgets_shape shape = budgets_shape_of(subject);
    return shape.bits < bits_min[shape.unit];
}

struct budgets_price {
    uint32_t hole_lines;
    uint32_t resting_lines;
    enum area_unit unit;
    uint64_t area;
};

/* In a zone, a wildcard stops at every name that exists. So each name between a hole and its cover takes two records. */
static uint32_t budgets_zone_lines(struct slice name) {
    uint32_t lines = 0;
    for (size_t i = 0; i < name.bytes; i++) lines += name.data[i] == '.' ? 2 : 0;
    return lines;
}

/* A hole splits the widest network that can be around it once for each further bit. */
static struct budgets_price budgets_price_of(struct slice subject) {
    struct budgets_shape shape = budgets_shape_of(subject);
    uint32_t lines = 1 + (uint32_t)subject.bytes / BUDGETS_LINE_BYTES;
    if (shape.unit == AREA_DOMAINS)
        return (struct budgets_price){shape.is_name ? budgets_zone_lines(subject) : lines, lines, AREA_DOMAINS, 1};
    bool is_v4 = shape.unit == AREA_V4_ADDRESSES;
    uint32_t widest_bits = is_v4 ? COVER_V4_BITS_MIN : COVER_V6_BITS_MIN,
             unit_bits = is_v4 ? 32 : BUDGETS_V6_BITS_MIN;
    return (struct budgets_price){shape.bits - widest_bits, BUDGETS_ADDRESS_LINES, shape.unit,
                                  shape.bits <= unit_bits ? UINT64_C(1) << (unit_bits - shape.bits) : 0};
}

static uint64_t budgets_scale(const struct list_terms *terms) {
    return num_max_u64(list_terms_objections(terms), OBJECTIONS_DEFAULT);
}

uint64_t budgets_hole_lines(const struct list_terms *terms) { return BUDGETS_HOLE_LINES_EACH * budgets_scale(terms); }

uint64_t budgets_resting_lines(const struct list_terms *terms) {
    return BUDGETS_RESTING_LINES_EACH * budgets_scale(terms);
}
_Static_assert(OBJECTIONS_MAX < UINT32_MAX / 2 / BUDGETS_RESTING_LINES_EACH, "a pair's lines fit 32 bits");

uint64_t budgets_resting_common(const struct list_terms *terms) { return budgets_resting_lines(terms) / 4 * 3; }

/* Charges are a number with a bit for each of these fields that is not 0, and then those fields. */

enum { CHARGES_CUTTER = 2 * MEMBER_SET_WORDS, CHARGES_REPORTER, CHARGES_COVERER, CHARGES_FIELDS };

struct charges_fields {
    uint64_t at[CHARGES_FIELDS];
};

static struct charges_fields charges_fields_of(const struct charges *charges) {
    struct charges_fields fields = {{[CHARGES_CUTTER] = charges->is_hole ? charges->cutter + 1 : 0,
                                     [CHARGES_REPORTER] = charges->is_resting ? charges->reporter + 1 : 0,
                                     [CHARGES_COVERER] = charges->is_resting ? charges->coverer : 0}};
    memcpy(fields.at, charges->covering.words, sizeof charges->covering.words);
    memcpy(fields.at + MEMBER_SET_WORDS, charges->excepting.words, sizeof charges->excepting.words);
    return fields;
}

bool charges_equal(const struct charges *a, const struct charges *b) {
    const struct charges_fields of_a = charges_fields_of(a), of_b = charges_fields_of(b);
    return memcmp(of_a.at, of_b.at, sizeof of_a.at) == 0;
}

void charges_keep(struct charges *charges, const struct charges *before) {
    if (before->is_hole && !charges->is_hole) {
        charges->is_hole = true;
        charges->cutter = before->cutter;
    }
    if (before->is_resting && !charges->is_resting) {
        charges->is_resting = true;
        charges->reporter = before->reporter;
        charges->coverer = before->coverer;
    }
}

void charges_put(struct writer *writer, const struct charges *charges) {
    const struct charges_fields fields = charges_fields_of(charges);
    uint32_t present = 0;
    for (uint32_t i = 0; i < CHARGES_FIELDS; i++) present |= (uint32_t)(fields.at[i] != 0) << i;
    if (present == 0) return;
    cbor_put_uint(writer, present);
    for (uint32_t i = 0; i < CHARGES_FIELDS; i++)
        if (fields.at[i] != 0) cbor_put_uint(writer, fields.at[i]);
}

enum status charges_take(struct reader *reader, struct charges *ret_charges) {
    uint64_t fields[CHARGES_FIELDS] = {0};
    uint32_t present;
    TRY(field_take_u32(reader, (1u << CHARGES_FIELDS) - 1, &present));
    if (present == 0) return STATUS_NOT_CANONICAL;
    for (uint32_t i = 0; i < CHARGES_FIELDS; i++) {
        if (!(present >> i & 1)) continue;
        TRY(cbor_take_uint(reader, &fields[i]));
        if (fields[i] == 0) return STATUS_NOT_CANONICAL;
    }
    uint64_t cutter = fields[CHARGES_CUTTER], reporter = fields[CHARGES_REPORTER], coverer = fields[CHARGES_COVERER];
    if (cutter > MEMBERS_MAX || reporter > MEMBERS_MAX || coverer >= (reporter > 0 ? MEMBERS_MAX : 1))
        return STATUS_BAD_VALUE;
    *ret_charges = (struct charges){.is_hole = cutter > 0,
                                    .is_resting = reporter > 0,
                                    .cutter = (uint32_t)cutter - (cutter > 0),
                                    .reporter = (uint32_t)reporter - (reporter > 0),
                                    .coverer = (uint32_t)coverer};
    memcpy(ret_charges->covering.words, fields, sizeof ret_charges->covering.words);
    memcpy(ret_charges->excepting.words, fields + MEMBER_SET_WORDS, sizeof ret_charges->excepting.words);
    return STATUS_OK;
}

/* Sums. */

/* `change` is 1, or UINT64_MAX to subtract. */
static void budgets_add(struct budgets *budgets, const struct budgets_price *price, const struct charges *charges,
                        uint64_t change) {
    const struct member_set *excepting = &charges->excepting, *covering = &charges->covering;
    for (uint32_t m = member_set_next(excepting, 0); m < MEMBERS_MAX; m = member_set_next(excepting, m + 1))
        budgets->of[m].exception_lines += change * price->hole_lines;
    for (uint32_t m = member_set_next(covering, 0); m < MEMBERS_MAX; m = member_set_next(covering, m + 1))
        budgets->of[m].area[price->unit] += change * price->area;
    if (charges->is_hole) {
        budgets->of[charges->cutter].holes += change;
        budgets->of[charges->cutter].hole_lines += change * price->hole_lines;
    }
    if (!charges->is_resting) return;
    budgets->of[charges->reporter].resting += change;
    budgets->of[charges->reporter].resting_lines += change * price->resting_lines;
    budgets->resting_lines[charges->reporter][charges->coverer] += (uint32_t)change * price->resting_lines;
}

void budgets_recharge(struct budgets *budgets, struct slice subject, const struct charges *before,
                      const struct charges *after) {
    if (charges_equal(before, after)) return;
    const struct budgets_price price = budgets_price_of(subject);
    budgets_add(budgets, &price, before, UINT64_MAX);
    budgets_add(budgets, &price, after, 1);
}

/* A group without a minority has nobody to bound. */
bool budgets_review(struct budgets *budgets, const struct list_terms *terms, uint32_t members, uint32_t minority) {
    struct member_set muted = {{0}}, crowded = {{0}};
    bool has_room_again = false;
    for (uint32_t m = 0; m < members && minority > 0; m++) {
        if (budgets->of[m].exception_lines > budgets_hole_lines(terms)) (void)member_set_add(&muted, m);
        if (budgets->of[m].resting_lines > budgets_resting_common(terms) / 8 * 7)
            (void)member_set_add(&crowded, m);
        else
            has_room_again |= member_set_has(&budgets->crowded, m);
    }
    bool has_changed = memcmp(&muted, &budgets->muted, sizeof muted) != 0;
    budgets->muted = muted;
    budgets->crowded = crowded;
    return has_changed || has_room_again;
}

/* Payers. */

/* The member's other holes can't crowd out its exceptions. Those have room beyond the budget too, for the blocks until a sweep has
 * ended its muted covers. */
static bool budgets_fits_hole(const struct budget_claim *claim, const struct charges *charges, uint32_t member,
                              uint64_t lines) {
    const struct budget_use *use = &claim->budgets->of[member];
    uint64_t budget = budgets_hole_lines(claim->terms);
    uint64_t hole_lines = use->hole_lines + (claim->paid->is_hole && claim->paid->cutter == member ? 0 : lines);
    return hole_lines <= (member_set_has(&charges->excepting, member) ? 2 * budget : budget);
}

bool budgets_pay_hole(const struct budget_claim *claim, const struct member_set *cutters, struct charges *charges) {
    if (charges->is_hole) return true;
    uint64_t lines = budgets_price_of(claim->subject).hole_lines;
    for (uint32_t m = member_set_next(cutters, 0); m < MEMBERS_MAX; m = member_set_next(cutters, m + 1)) {
        if (!budgets_fits_hole(claim, charges, m, lines) || (charges->is_hole && m != claim->paid->cutter)) continue;
        charges->is_hole = true;
        charges->cutter = m;
    }
    return charges->is_hole;
}

static bool budgets_note_resting(uint32_t reporter, uint32_t coverer, struct charges *charges) {
    charges->reporter = reporter;
    charges->coverer = coverer;
    return charges->is_resting = true;
}

/* The set is not empty. */
static uint32_t budgets_least_used(const uint32_t lines[MEMBERS_MAX], const struct member_set *coverers) {
    uint32_t least = member_set_next(coverers, 0);
    for (uint32_t m = least; m < MEMBERS_MAX; m = member_set_next(coverers, m + 1))
        if (lines[m] < lines[least]) least = m;
    return least;
}

/* An entry keeps its coverer even when that cover has gone. Liars could otherwise move entries into honest members' shares. */
bool budgets_pay_resting(const struct budget_claim *claim, const struct member_set *reporters,
                         const struct member_set *coverers, struct charges *charges) {
    const struct budgets *budgets = claim->budgets;
    const struct charges *paid = claim->paid;
    uint64_t budget = budgets_resting_lines(claim->terms), common = budgets_resting_common(claim->terms);
    if (charges->is_resting) return true;
    if (paid->is_resting && member_set_has(reporters, paid->reporter) &&
        budgets->of[paid->reporter].resting_lines <= budget)
        return budgets_note_resting(paid->reporter, paid->coverer, charges);
    uint64_t lines = budgets_price_of(claim->subject).resting_lines, share = (budget - common) / claim->heads;
    for (uint32_t m = member_set_next(reporters, 0); m < MEMBERS_MAX; m = member_set_next(reporters, m + 1)) {
        uint32_t coverer = budgets_least_used(budgets->resting_lines[m], coverers);
        if (budgets->of[m].resting_lines + lines <= common || budgets->resting_lines[m][coverer] + lines <= share)
            return budgets_note_resting(m, coverer, charges);
    }
    return false;
}
