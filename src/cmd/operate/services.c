#include "cmd/operate/services.h"

#include "http/lists/taxii.h"

const struct service *const member_services[] = {&taxii_service, NULL};
