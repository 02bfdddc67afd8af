package io.mainstay.head.http.topics;

import java.util.List;

/// Records of a partition.
///
/// @param next the first offset that was not scanned
record TopicRecordsJson(List<TopicRecordJson> items, long next) {}
