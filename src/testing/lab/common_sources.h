/* A group's list takes a third of its members, so common sources help only while enough honest members report the same entry.
 * But real members are careless. Here sixteen follow five generated lists on the real machine, and report what two of them have.
 * Each honest one lacks a list and misses a day in five, and the liars report nothing true (docs/trust/evaluation.md, "Lists"). */
#ifndef LAB_COMMON_SOURCES_H
#define LAB_COMMON_SOURCES_H

#include <stdint.h>

enum { COMMON_MEMBERS = 16, COMMON_LIARS_BORNE = 5 };

struct common_figures {
    uint64_t whole;    /* the subjects that two lists have had: the list without any fault */
    uint64_t listed;   /* of those, at the end */
    uint64_t invented; /* other entries: the most after any day */
};

struct common_figures common_sources_run(uint32_t liars, uint64_t seed);

#endif
