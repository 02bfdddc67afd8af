package io.mainstay.head.http.topics;

import io.mainstay.topics.api.TopicScan;
import io.mainstay.topics.api.TopicView;

import java.util.List;

/// A page of a topic's records; see [TopicScan.Result].
///
/// @param remaining the number of offsets that are still to be scanned
record ScannedRecordsJson(
        List<ScannedRecordJson> items,
        String cursor,
        String endCursor,
        long remaining,
        long deleted) {

    static ScannedRecordsJson of(TopicView topic, TopicScan.Result page) {
        return new ScannedRecordsJson(
                page.matches().stream().map(ScannedRecordJson::of).toList(),
                ScanCursorCodec.encode(topic, page.remaining()),
                ScanCursorCodec.encode(topic, page.ends()),
                page.remaining().stream().mapToLong(range -> range.to() - range.from()).sum(),
                page.deleted());
    }
}
