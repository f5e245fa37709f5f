/* The public form of a track record's counts, for a certificate and for a backtest. */
#ifndef LIBRARY_TRACK_COUNTS_H
#define LIBRARY_TRACK_COUNTS_H

#include "base/num.h"
#include "credimus/track.h"
#include "wire/questions/track_record.h"

static inline struct credimus_track_counts library_track_counts(const struct track_counts *of) {
    return (struct credimus_track_counts){of->answered,
                                          of->wrong,
                                          of->right,
                                          of->mistaken,
                                          of->overdue,
                                          of->forfeited,
                                          of->credit > 0 ? (uint32_t)num_min_u64((uint64_t)of->credit, UINT32_MAX)
                                                         : 0};
}

#endif
