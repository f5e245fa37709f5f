/* A member's own hosts and sources, and the views of lists that go by them, as a service (http/service.h). */
#ifndef HOSTS_SERVICE_H
#define HOSTS_SERVICE_H

#include "http/service.h"

extern const struct service hosts_service;

#endif
