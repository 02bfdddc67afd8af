package io.mainstay.head.http.topics;

import java.util.List;

/// The outcomes of produced records, in the order of the request.
record ProducedRecordsJson(List<ProducedRecordJson> items) {}
