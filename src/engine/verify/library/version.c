/* The library's release, which meson.build sets. */
#include "credimus/verify.h"

const char *credimus_version(void) { return CREDIMUS_VERSION; }
