/* The services that a member offers (http/service.h). */
#ifndef CMD_SERVICES_H
#define CMD_SERVICES_H

struct service;

/* Ended by NULL. */
extern const struct service *const member_services[];

#endif
