#include "cmd/operate/services.h"

#include "hosts/service.h"
#include "taxii/taxii.h"

const struct service *const member_services[] = {&hosts_service, &taxii_service, NULL};
