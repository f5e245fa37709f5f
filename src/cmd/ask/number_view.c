#include "cmd/ask/number_view.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cli/client/client.h"
#include "cli/terminal/screen.h"
#include "codec/rfc3339.h"
#include "home/config.h"

enum { TEXT_BYTES = 256, FAR_NAMED = 5 };

static const json_t *number_view_json(const json_t *belief) { return json_object_get(belief, "number"); }

bool number_view_is(const json_t *belief) { return json_is_object(number_view_json(belief)); }

/* A value and its unit. */
static const char *number_view_amount(const json_t *belief, const char *value, char text[TEXT_BYTES]) {
    char unit[TEXT_BYTES / 2];
    const char *said = reply_text(number_view_json(belief), "unit", "");
    (void)snprintf(text, TEXT_BYTES, "%.40s%s%s", value, *said != '\0' ? " " : "",
                   screen_cleaned(said, unit, sizeof unit));
    return text;
}

bool number_view_text(const json_t *belief, char *ret_text, size_t bytes) {
    char text[TEXT_BYTES];
    const char *value = reply_text(belief, "outcome", reply_text(number_view_json(belief), "value", NULL));
    if (value == NULL) return false;
    (void)snprintf(ret_text, bytes, "%s", number_view_amount(belief, value, text));
    return true;
}

static void print_range(const json_t *belief, const char *name) {
    char low[TEXT_BYTES], high[TEXT_BYTES];
    const json_t *range = json_object_get(json_object_get(number_view_json(belief), "ranges"), name);
    long long members = reply_whole(range, "members");
    const char *least = reply_text(range, "low", NULL), *most = reply_text(range, "high", NULL);
    if (members == 0) return;
    bool is_round = reply_text(belief, "topic", NULL) != NULL;
    if (is_round)
        (void)printf("  Without any %lld of the readings, ", members);
    else
        (void)printf("  Whatever any %lld member%s, ", members, members == 1 ? " says" : "s say");
    if (least == NULL || most == NULL)
        (void)printf("it could be anything%s.\n", is_round ? "" : ": that is half of those who reported");
    else
        (void)printf("it stays between %s and %s.\n", number_view_amount(belief, least, low),
                     number_view_amount(belief, most, high));
}

/* Skips a range whose number of liars has already been shown. */
static void print_ranges(const json_t *belief) {
    const json_t *ranges = json_object_get(number_view_json(belief), "ranges");
    print_range(belief, "live");
    if (reply_whole(json_object_get(ranges, "live"), "members") !=
        reply_whole(json_object_get(ranges, "safe"), "members"))
        print_range(belief, "safe");
}

static double decimal_of(const json_t *object, const char *name) {
    return strtod(reply_text(object, name, "0"), NULL);
}

/* Lists the outliers: broken sensors or liars. */
static void print_far(const json_t *belief) {
    char text[TEXT_BYTES], name[TEXT_BYTES];
    double value = decimal_of(number_view_json(belief), "value"),
           tolerance = decimal_of(number_view_json(belief), "tolerance");
    const json_t *readings = json_object_get(belief, "readings");
    size_t far = 0;
    for (size_t i = 0; i < json_array_size(readings); i++) {
        const json_t *reading = json_array_get(readings, i);
        if (fabs(decimal_of(reading, "value") - value) <= tolerance || far++ >= FAR_NAMED) continue;
        (void)printf("%s%s reported %s", far == 1 ? "  Outliers: " : ", ",
                     screen_cleaned(reply_text(reading, "name", "?"), name, sizeof name),
                     number_view_amount(belief, reply_text(reading, "value", "?"), text));
    }
    if (far > FAR_NAMED) (void)printf(" and %zu more", far - FAR_NAMED);
    if (far > 0) (void)printf(".\n");
}

void number_view_print(const json_t *belief, unsigned members) {
    char text[TEXT_BYTES], tolerance[TEXT_BYTES];
    const char *value = reply_text(number_view_json(belief), "value", NULL);
    if (value == NULL) {
        (void)printf("  No number yet.\n\n");
        return;
    }
    (void)printf("  %s\n\n", number_view_amount(belief, reply_text(belief, "outcome", value), text));
    (void)printf("  %lld of %u members would have to lie to move this by more than %s.\n",
                 reply_whole(belief, "flip_margin"), members,
                 number_view_amount(belief, reply_text(number_view_json(belief), "tolerance", "?"), tolerance));
    print_ranges(belief);
    print_far(belief);
}

void number_view_print_reading(const json_t *belief) {
    char text[TEXT_BYTES];
    const char *value = reply_text(number_view_json(belief), "value", NULL);
    if (value == NULL || reply_text(belief, "topic", NULL) != NULL) return;
    long long observed_us = reply_whole(number_view_json(belief), "observed_us");
    (void)printf("  The newest reading is %s", number_view_amount(belief, value, text));
    if (observed_us > 0) (void)printf(", from %s", rfc3339_put((uint64_t)observed_us, RFC3339_MICROS, text));
    (void)printf(".\n");
}

void number_view_print_duration(double seconds) {
    static const struct {
        long long seconds;
        const char *name;
    } units[] = {{86400, "day"}, {3600, "hour"}, {60, "minute"}, {1, "second"}};
    for (size_t i = 0; i < sizeof units / sizeof units[0]; i++) {
        long long whole = (long long)seconds;
        if ((double)whole != seconds || whole % units[i].seconds != 0) continue;
        whole /= units[i].seconds;
        (void)printf("%lld %s%s", whole, units[i].name, whole == 1 ? "" : "s");
        return;
    }
    (void)printf("%g seconds", seconds);
}

void number_view_print_life(const json_t *belief) {
    char time[RFC3339_BYTES];
    const json_t *standing = json_object_get(belief, "standing");
    const json_t *lifetime = json_object_get(standing, "lifetime");
    if (!json_is_object(standing)) return;
    if (json_is_true(json_object_get(standing, "closed"))) {
        (void)printf("  It has been closed and takes no more evidence.\n");
        return;
    }
    (void)printf("  It stays open");
    if (reply_whole(standing, "since_height") > 0) {
        rfc3339_put((uint64_t)reply_whole(standing, "since_us"), RFC3339_MICROS, time);
        (void)printf("; unchanged since %s", time);
    }
    if (json_is_number(lifetime)) {
        (void)printf("; evidence counts for ");
        number_view_print_duration(json_number_value(lifetime));
    }
    (void)printf(".\n");
}
