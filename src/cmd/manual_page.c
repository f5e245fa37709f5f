#include "cmd/manual_page.h"

#include <ctype.h>
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "cli/terminal/pager.h"
#include "cmd/commands.h"
#include "cmd/setup/site.h"

#define MANUAL_FOLDER "manual"

bool manual_page_parse(int count, char **words, struct manual_page *ret_page) {
    struct manual_page page = {0};
    if (count < 1 || count > 2) return false;
    const char *word = words[count - 1];
    const size_t bytes = strspn(word, "abcdefghijklmnopqrstuvwxyz-_");
    const char *rest = word + bytes;
    if (strncmp(word, "credimus", strlen("credimus")) != 0 || bytes >= sizeof page.name) return false;
    if (count == 2) {
        if (strlen(words[0]) != 1 || *rest != '\0') return false;
        page.section = words[0][0];
    } else if ((rest[0] == '.' && strlen(rest) == 2) || (rest[0] == '(' && strlen(rest) == 3 && rest[2] == ')')) {
        page.section = rest[1];
    } else if (*rest != '\0') {
        return false;
    }
    if (page.section != 0 && !isdigit((unsigned char)page.section)) return false;
    memcpy(page.name, word, bytes);
    *ret_page = page;
    return true;
}

/* A minimised system's `man` prints an apology whatever it is asked, and succeeds. */
static bool manual_page_is_minimised(void) {
    char said[BUFSIZ] = "";
    FILE *man = popen("man -w credimus 2>/dev/null", "re"); // NOLINT(cert-env33-c): the command is a constant.
    if (man == NULL) return false;
    said[fread(said, 1, sizeof said - 1, man)] = '\0';
    return pclose(man) == 0 && strstr(said, "has been minimized") != NULL;
}

static int manual_page_ask_man(const struct manual_page *page) {
    const char section[] = {page->section, '\0'};
    if (manual_page_is_minimised()) {
        (void)fputs(
            "credimus: this system's `man` is minimised, and shows no pages. Run `unminimize`, or use the wheel, which brings its own; `credimus COMMAND --help` has the options\n",
            stderr);
        return COMMAND_REFUSED;
    }
    (void)signal(SIGPIPE, SIG_DFL);
    (void)execlp("man", "man", page->section != 0 ? section : "--", page->name, (char *)NULL);
    (void)fprintf(stderr, "credimus: only the wheel shows its pages without `man`, which can't be run: %s\n",
                  strerror(errno));
    return COMMAND_REFUSED;
}

static FILE *manual_page_open(const struct manual_page *page) {
    char below[sizeof MANUAL_FOLDER + sizeof page->name + sizeof ".1.txt"];
    FILE *file = NULL;
    for (const char *section = "135"; *section != '\0' && file == NULL; section++) {
        (void)snprintf(below, sizeof below, MANUAL_FOLDER "/%s.%c.txt", page->name, *section);
        if (page->section == 0 || page->section == *section) file = fopen(site_installed(below).text, "re");
    }
    return file;
}

/* A reader may stop before the end, as `head` does. */
static void manual_page_copy(FILE *file) {
    char part[BUFSIZ];
    bool is_written = true;
    for (size_t bytes; is_written && (bytes = fread(part, 1, sizeof part, file)) > 0;)
        is_written = fwrite(part, 1, bytes, stdout) == bytes && fflush(stdout) == 0;
    if (!is_written && errno == EPIPE) clearerr(stdout);
}

int manual_page_show(const struct manual_page *page) {
    if (!site_has(site_installed(MANUAL_FOLDER "/credimus.1.txt").text)) return manual_page_ask_man(page);
    FILE *file = manual_page_open(page);
    if (file == NULL) {
        (void)fprintf(stderr, "credimus: there is no page %s%s; `credimus help credimus` names them all\n",
                      page->name, page->section != 0 ? " in that section" : "");
        return COMMAND_USAGE;
    }
    pager_begin();
    manual_page_copy(file);
    pager_end();
    const bool is_whole = ferror(file) == 0;
    (void)fclose(file);
    if (!is_whole) (void)fprintf(stderr, "credimus: the page %s can't be read to its end\n", page->name);
    return is_whole ? COMMAND_DONE : COMMAND_REFUSED;
}
