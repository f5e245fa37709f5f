#include "questions/station.h"

#include "base/check.h"
#include "base/decimal.h"
#include "reader/evidence/vote.h"

static enum status station_take_row(void *context, const struct track_row *row, struct blame *ret_blame) {
    struct station *station = context;
    struct text *line = &station->line;
    (void)ret_blame;
    line->bytes = 0;
    text_put_text(line, "{\"topic\":");
    text_put_string(line, slice_of_text(station->topic));
    text_put_text(line, ",\"subject\":");
    text_put_string(line, row->subject);
    for (uint32_t h = 0; h < json_array_size(station->file.hypotheses); h++) {
        uint8_t nats[sizeof ":-50.123456789"];
        struct writer writer = writer_of(nats, sizeof nats);
        writer_put_u8(&writer, ':');
        decimal_put(&writer, row->quanta[h], 9);
        text_put_text(line, h > 0 ? "," : ",\"loglik\":{");
        text_put_string(line, vote_hypothesis(station->file.hypotheses, h));
        text_put(line, nats, writer.bytes);
    }
    text_put_text(line, "}}\n");
    CHECK(!line->failed);
    upload_add_line(row->upload, slice_of(line->data, line->bytes), row->line);
    return STATUS_OK;
}

void station_attach(struct station *station, struct upload_reading *reading) {
    station->topic = reply_text(reading->topic, "topic", "");
    station->file = (struct track_file){
        .hypotheses = json_object_get(reading->topic, "hypotheses"), .take = station_take_row, .context = station};
    track_file_attach(&station->file, reading);
}

void station_free(struct station *station) { text_free(&station->line); }
