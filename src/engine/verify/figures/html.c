/* All styles are bound to a report's one element, so that a notebook can show that among its own. */
#include "figures/html.h"

static const char *const html_styles[] = {
    "{--ink:#1d1c1a;--soft:#5d5a53;--rule:#e3dfd6;--wash:#f8f7f4;--good:#0d6e66;--open:#2d5aa8;--late:#8fb0e6;--idle:#cfcabf;--bad:#c8402f;--paper:#fff;--alarm:#fbf0da}",
    "{max-width:820px;margin:0 auto;padding:32px 24px;background:var(--paper);color:var(--ink);print-color-adjust:exact}",
    "{font:15px/1.55 system-ui,'Noto Sans',sans-serif;overflow-wrap:break-word}",
    "h1{font:600 30px/1.25 Georgia,'Noto Serif',serif;margin:4px 0 12px}",
    "h2{font-size:18px;margin:36px 0 8px;padding-top:20px;border-top:1px solid var(--rule);break-after:avoid}",
    "p{margin:8px 0}",
    ":is(small,.note,thead th){color:var(--soft);font-size:13px;font-weight:400}",
    ".warning{background:var(--alarm);border-left:4px solid #c98a12;padding:10px 14px;margin:14px 0}",
    ".tiles{display:flex;flex-wrap:wrap;gap:12px;margin:20px 0}",
    ".tiles div{flex:1 1 190px;background:var(--wash);border-radius:10px;padding:14px 16px}",
    ".tiles b{display:block;font-size:28px;font-weight:600}",
    ".tiles small{display:block}",
    ".key{display:flex;flex-wrap:wrap;gap:2px 20px;font-size:13px}",
    ".key i{display:inline-block;width:10px;height:10px;border-radius:2px;margin-right:6px}",
    ".wide{overflow-x:auto;margin:14px 0}",
    ".caption b{color:var(--ink)}",
    "table{width:100%;border-collapse:collapse;font-size:14px;font-variant-numeric:tabular-nums}",
    ":is(td,th){padding:7px 0 7px 16px;border-bottom:1px solid var(--rule);text-align:right;white-space:nowrap}",
    "th:first-child{padding-left:0;text-align:left;white-space:normal;overflow-wrap:anywhere;min-width:7em}",
    "thead th{white-space:normal}",
    ".plot{width:28%}",
    "svg{display:block;width:100%;overflow:visible}",
    "text{font-size:12px;fill:var(--soft)}",
    "text.here{font-size:13px;font-weight:600;fill:var(--ink);stroke:var(--paper);stroke-width:4px;paint-order:stroke}",
    "code{font-size:12px;overflow-wrap:anywhere}",
};

/* On a phone the curve shrinks, so its letters grow, and the tables do without their plots. */
static const char html_narrow_styles[] =
    "@media (max-width:600px){.spot-report{padding:16px 8px}.spot-report .plot{display:none}"
    ".spot-report :is(td,th){padding-left:6px;font-size:12px;white-space:normal}.spot-report text{font-size:23px}.spot-report text.here{font-size:24px}"
    ".spot-report .fates{overflow-x:auto;direction:rtl}.spot-report .fates svg{width:640px;direction:ltr}.spot-report .fates text{font-size:16px}}";

/* Only on a page of its own, since a notebook has its own theme. */
static const char html_dark_styles[] =
    "\n@media screen and (prefers-color-scheme:dark){html:has(body>.spot-report:only-child){background:#191816}body>.spot-report:only-child"
    "{--ink:#ece9e2;--soft:#b3aea3;--rule:#3b3833;--wash:#24221f;--good:#52c2b5;--open:#8fb0e6;--late:#45669c;--idle:#5d5a53;--bad:#f08273;--paper:#191816;--alarm:#3a2e16}}";

void html_put_start(struct prose *prose) {
    prose_put(
        prose,
        "<!doctype html>\n<html lang='en'><meta charset='utf-8'><meta name='viewport' content='width=device-width,initial-scale=1'>\n"
        "<title>");
}

void html_put_styles(struct prose *prose) {
    prose_put(prose, "</title>\n<style>\n");
    for (size_t i = 0; i < sizeof html_styles / sizeof *html_styles; i++) {
        writer_put_text(&prose->writer, ".spot-report ");
        writer_put_text(&prose->writer, html_styles[i]);
    }
    writer_put_text(&prose->writer, html_narrow_styles);
    writer_put_text(&prose->writer, html_dark_styles);
    prose_put(prose, "\n</style>\n<main class='spot-report'>\n");
}

static double html_ratio(uint64_t part, uint64_t whole) { return whole > 0 ? (double)part / (double)whole : 0; }

void html_put_stack(struct prose *prose, const struct html_part *parts, size_t count, int height) {
    uint64_t whole = 0, before = 0;
    for (size_t i = 0; i < count; i++) whole += parts[i].count;
    prose_put(prose, "<svg height='%d' style='height:%dpx' aria-hidden='true'>", height, height);
    for (size_t i = 0; i < count; before += parts[i++].count)
        prose_put(prose, "<rect x='%.2f%%' width='%.2f%%' height='100%%' fill='var(--%s)'/>",
                  100 * html_ratio(before, whole), 100 * html_ratio(parts[i].count, whole), parts[i].colour);
    prose_put(prose, "</svg>");
}

void html_put_key(struct prose *prose, const struct html_part *parts, size_t count) {
    prose_put(prose, "<p class='key'>");
    for (size_t i = 0; i < count; i++)
        if (parts[i].count > 0)
            prose_put(prose, "<span><i style='background:var(--%s)'></i>%ju %s</span>", parts[i].colour,
                      parts[i].count, parts[i].name);
    prose_put(prose, "</p>\n");
}

void html_put_percent(struct prose *prose, const char *tag, uint64_t part, uint64_t whole) {
    if (whole > 0)
        prose_put(prose, "<%s>%.1f&nbsp;%%</%s>", tag, 100 * html_ratio(part, whole), tag);
    else
        prose_put(prose, "<%s>&ndash;</%s>", tag, tag);
}
