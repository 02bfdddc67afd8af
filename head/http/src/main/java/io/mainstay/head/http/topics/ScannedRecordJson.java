package io.mainstay.head.http.topics;

import com.fasterxml.jackson.annotation.JsonInclude;

import io.mainstay.topics.api.RecordSearch;
import io.mainstay.topics.api.TopicScan;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/// A record with its position, in a form that can be produced again without loss.
///
/// @param bytes size of the whole value
record ScannedRecordJson(
        int partition,
        long offset,
        long timeMs,
        @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable String key,
        String keyEncoding,
        @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable String payload,
        String encoding,
        List<RecordHeaderJson> headers,
        int bytes,
        boolean truncated) {

    static ScannedRecordJson of(TopicScan.Match match) {
        RecordSearch.RecordPreview record = match.record();
        RecordField key = RecordField.of(record.key(), false);
        byte[] prefix = record.value();
        RecordField value =
                RecordField.of(prefix, prefix != null && prefix.length < record.bytes());
        List<RecordHeaderJson> headers = new ArrayList<>();
        for (RecordSearch.Header header : record.headers()) {
            RecordField field = RecordField.of(header.value(), false);
            headers.add(new RecordHeaderJson(header.name(), field.value(), field.encoding()));
        }
        return new ScannedRecordJson(
                match.partition(),
                record.offset(),
                record.timeMs(),
                key.value(),
                key.encoding(),
                value.value(),
                value.encoding(),
                headers,
                record.bytes(),
                record.truncated());
    }
}
