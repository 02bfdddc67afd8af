package io.mainstay.head.http.topics;

import java.util.List;

/// A reset of the offsets of a consumer group.
record OffsetResetJson(boolean dryRun, List<OffsetChangeJson> partitions) {}
