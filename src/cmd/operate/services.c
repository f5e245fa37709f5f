#include "cmd/operate/services.h"

#include "taxii/taxii.h"

const struct service *const member_services[] = {&taxii_service, NULL};
