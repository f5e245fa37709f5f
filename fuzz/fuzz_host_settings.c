/* Fuzz target: a host's settings as their owner may have left them. Whatever they are, an option that is set in good ones is found
 * again, and setting it once more changes nothing. */
#include <stdlib.h>
#include <string.h>

#include "lists_cli/follow/host_settings.h"
#include "require.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t bytes) {
    static struct host_settings settings;
    char fault[OPTIONS_ERROR_BYTES], once[LOCAL_SETTINGS_BYTES];
    if (bytes >= sizeof settings.text) return 0;
    settings = (struct host_settings){0};
    if (bytes > 0) memcpy(settings.text, data, bytes);
    bool was_good = host_settings_judge(&settings, fault);
    host_settings_set_option(&settings, "--ports", "22");
    memcpy(once, settings.text, sizeof once);
    host_settings_set_option(&settings, "--ports", "22");
    if (was_good && host_settings_judge(&settings, fault))
        require(strcmp(host_settings_option(&settings, "--ports"), "22") == 0 && strcmp(once, settings.text) == 0);
    host_settings_extend_option(&settings, "--spare-port", "80,443");
    host_settings_set_option(&settings, "--observe", "");
    host_settings_set_option(&settings, "--spare", NULL);
    host_settings_set_first(&settings, "MEMBERS", "https://alpha.example:8100,/token");
    require(strlen(settings.text) < sizeof settings.text);
    return 0;
}
