/* In place of cmd/operate/services.c, for a credimus-member that is linked without any service. */
#include <stddef.h>

#include "cmd/operate/services.h"

const struct service *const member_services[] = {NULL};
