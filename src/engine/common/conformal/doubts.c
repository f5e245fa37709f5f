#include "conformal/doubts.h"

/* A class is rare if an even share would be over so many times its own. */
enum { DOUBTS_RARITY = 3 };
/* A model hardly ever answers a class that is true over so many times as often, in enough cases to tell. */
enum { DOUBTS_NEGLECT = 3, DOUBTS_NEGLECTED_MIN = 10 };

static int32_t doubts_rarest(const struct conformal_calibration *calibration, int32_t but) {
    int32_t rarest = but == 0;
    for (int32_t truth = 0; truth < (int32_t)calibration->classes; truth++)
        if (truth != but && calibration->known_of[truth] < calibration->known_of[rarest]) rarest = truth;
    return rarest;
}

/* Of the classes that have well under an even share; negative if there is none. */
static int32_t doubts_neglected(const struct conformal_calibration *calibration) {
    const double voting = (double)(calibration->right + calibration->mistakes) / calibration->known;
    for (int32_t truth = 0; truth < (int32_t)calibration->classes; truth++) {
        const uint64_t cases = calibration->known_of[truth];
        if (cases >= DOUBTS_NEGLECTED_MIN &&
            (double)calibration->said_of[truth] * DOUBTS_NEGLECT < voting * (double)cases &&
            3 * cases * calibration->classes <= 2 * (uint64_t)calibration->known)
            return truth;
    }
    return -1;
}

uint32_t doubts_of_known(const struct conformal_calibration *calibration, bool is_by_class, uint64_t needed,
                         struct credimus_doubt ret_doubts[CREDIMUS_DOUBTS_MAX]) {
    const uint32_t known = calibration->known, *of = calibration->known_of;
    if (known == 0 || known < needed) {
        ret_doubts[0] = (struct credimus_doubt){CREDIMUS_DOUBT_FEW_KNOWN, -1, known, (double)needed};
        return 1;
    }
    const int32_t rarest = doubts_rarest(calibration, -1), next = doubts_rarest(calibration, rarest),
                  neglected = doubts_neglected(calibration);
    const struct {
        bool holds;
        struct credimus_doubt doubt;
    } all[] = {
        {is_by_class && of[rarest] == 0, {CREDIMUS_DOUBT_UNKNOWN_CLASS, rarest, 0, (double)needed}},
        {is_by_class && of[rarest] > 0 && of[rarest] < needed,
         {CREDIMUS_DOUBT_SHORT_CLASS, rarest, of[rarest], (double)needed}},
        {is_by_class && of[next] < needed, {CREDIMUS_DOUBT_SHORT_CLASS, next, of[next], (double)needed}},
        {!is_by_class && (uint64_t)of[rarest] * calibration->classes * DOUBTS_RARITY < known,
         {CREDIMUS_DOUBT_RARE_CLASS, rarest, of[rarest], known}},
        {calibration->mistakes == 0 && calibration->right > 0,
         {CREDIMUS_DOUBT_NO_MISTAKE, -1, calibration->right, known}},
        {(uint64_t)calibration->right * (calibration->classes - 1) <= calibration->mistakes,
         {CREDIMUS_DOUBT_CHANCE, -1, calibration->right, known}},
    };
    _Static_assert(sizeof all / sizeof *all < CREDIMUS_DOUBTS_MAX, "there is room for all");
    uint32_t count = 0;
    for (size_t i = 0; i < sizeof all / sizeof *all; i++)
        if (all[i].holds) ret_doubts[count++] = all[i].doubt;
    if (neglected >= 0)
        ret_doubts[count++] = (struct credimus_doubt){CREDIMUS_DOUBT_NEGLECTED_CLASS, neglected,
                                                      calibration->said_of[neglected], of[neglected]};
    return count;
}
