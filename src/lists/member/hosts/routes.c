/* The routes of the hosts' service (http/server/router.h). A test compares them with web/openapi.yaml. */
#include "hosts/allowed.h"
#include "hosts/hosts.h"
#include "http/lists/deltas.h"
#include "http/server/arguments.h"

/* clang-format off */
const struct route hosts_routes[] = {
    /* This member's hosts and other sources. */
    {"POST", "/v1/topics/{topic}/sightings", ROLE_REPORT, .handle = hosts_handle_sightings, .keys = {key_topic},
        .arguments = {{"for", &hosts_for, "1209600"}, {"ipv6", &hosts_ipv6, "64"}, {"jails", &hosts_jails, "false"}}},
    {"POST", "/v1/topics/{topic}/unbans", ROLE_REPORT, .handle = hosts_handle_unbans, .keys = {key_topic},
        ROUTE_TAKES_BACK(HTTP_DISK_FULL)},
    {"GET", "/v1/topics/{topic}/own", ROLE_OWN, .handle = own_lists_handle, .is_volatile = true, .keys = {key_topic},
        .arguments = {{"since", &own_lists_since, "0"}, {"wait", &deltas_wait, "false"}, {"version", &own_lists_version, "1"},
                      {"overrides", &own_lists_overrides, "0"}, {"height", &own_lists_height, "0"},
                      {"dropped", &own_lists_dropped, "0"}, {"applied", &own_lists_applied, "true"}, {"trouble", &own_lists_trouble, NULL}}},
    {"GET", "/v1/topics/{topic}/unblocks", ROLE_READ, .handle = unblocks_handle_list, .is_volatile = true, .keys = {key_topic}},
    {"POST", "/v1/topics/{topic}/unblocks", ROLE_WRITE, .handle = unblocks_handle_say, .keys = {key_topic},
        ROUTE_TAKES_BACK(HTTP_DISK_FULL), .arguments = {{"undo", &unblocks_undo, "false"}, {"below", &unblocks_below, "false"}}},
    {"GET", "/v1/hosts", ROLE_READ, .handle = host_records_handle, .is_volatile = true},
    {"POST", "/v1/check-in", ROLE_OWN, .handle = enrolment_handle_check_in, .has_body = true, .is_volatile = true},
    {"POST", "/v1/hosts/{host}", ROLE_ENROL, .handle = enrolment_handle, .keys = {hosts_key}},
    {"POST", "/v1/hosts/{host}/retract", ROLE_WRITE, .handle = hosts_handle_take_back, .keys = {hosts_key},
        ROUTE_TAKES_BACK(HTTP_DISK_FULL), .arguments = {{"forget", &hosts_forget, "false"}}},
    {"GET", "/v1/allowed", ROLE_READ, .handle = allowed_handle, .is_volatile = true},
    {"GET", "/v1/sources", ROLE_READ, .handle = sources_handle_list, .is_volatile = true},
    {"POST", "/v1/topics/{topic}/sources", ROLE_WRITE, .handle = sources_handle_run, .keys = {key_topic},
        .worst_disk = HTTP_DISK_FULL},

    /* Views of lists. */
    {"GET", "/v1/topics/{topic}/list", ROLE_LIST, .scope = SCOPE_TOPIC, .handle = list_file_handle, .keys = {key_topic}, .takes_basic = true,
        .arguments = {{"format", &list_file_format, "list"}, {"type", &list_file_type, NULL},
                      {"min_support", &list_file_support, "0"}, {"disputed", &list_file_disputed, "false"},
                      {"best", &list_file_best, NULL}, {"rank", &list_file_rank, "overlap"}}},
    {"GET", "/v1/topics/{topic}/overlap", ROLE_READ, .handle = stances_handle_overlap, .keys = {key_topic},
        .arguments = {{"cached", &stances_cached, "false"}}},
    {"GET", "/v1/topics/{topic}/bans", ROLE_OWN, .handle = bans_handle, .is_volatile = true, .keys = {key_topic},
        .arguments = {{"subject", &argument_subject, NULL}, {"text", &argument_text, NULL}, ROUTE_PAGED("100")}},
    {"POST", "/v1/topics/{topic}/bans/lookup", ROLE_OWN, .handle = bans_handle, .has_body = true, .is_volatile = true,
        .keys = {key_topic}},

    /* Who takes them, and who is invited to. */
    {"GET", "/v1/followers", ROLE_READ, .handle = followers_handle, .is_volatile = true},
    {"GET", "/v1/invitation", ROLE_LIST, .handle = invitation_handle, .is_volatile = true},
    {0},
};
/* clang-format on */
