/* The public form of a certificate's answers (credimus/answers.h). */
#ifndef LIBRARY_ANSWERS_H
#define LIBRARY_ANSWERS_H

#include "credimus/answers.h"
#include "verifier/verify.h"

void library_fill_answers(struct credimus_answers *answers, const struct verify_result *result);

#endif
