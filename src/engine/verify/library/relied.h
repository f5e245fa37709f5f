/* credimus_rely, but for computing a spot check again, which the room `arrays` adds. */
#ifndef LIBRARY_RELIED_H
#define LIBRARY_RELIED_H

#include "credimus/rely.h"
#include "verifier/judge.h"

/* The sizes of both structs are checked. `repeat` may be NULL without `checked_since_s`. */
int library_rely(const struct credimus_trust *trust, struct slice file, const struct credimus_reliance *reliance,
                 judge_repeater *repeat, void *context, void *scratch, size_t scratch_size,
                 struct credimus_judgement *judgement);

#endif
