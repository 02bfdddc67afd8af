package io.mainstay.cli.log;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;

/// Reads the committed records of one partition, a page at a time, in the admin API's JSON.
final class RecordPager {

    private static final int PAGE_RECORDS = 1_000;
    private static final int MAX_FIELD_BYTES = 4 << 20;

    private final AdminClient client;
    private final String path;
    private final int partition;
    private Iterator<?> page = Collections.emptyIterator();
    private @Nullable Object cursor;
    private boolean isLastPage;

    /// @param topicPath the topic's path in the admin API
    RecordPager(AdminClient client, String topicPath, int partition) {
        this.client = client;
        this.path = topicPath + "/scan";
        this.partition = partition;
    }

    /// Returns null at the end that the partition had at the first call.
    @Nullable Map<?, ?> next() {
        while (!page.hasNext() && !isLastPage) {
            readPage();
        }
        return page.hasNext() ? (Map<?, ?>) page.next() : null;
    }

    private void readPage() {
        Map<String, Object> request =
                new HashMap<>(
                        Map.of(
                                "partition",
                                partition,
                                "count",
                                PAGE_RECORDS,
                                "bodyBytes",
                                MAX_FIELD_BYTES));
        if (cursor != null) {
            request.put("cursor", cursor);
        }
        Object response = client.post(path, request);
        if (CliJson.number(response, "deleted") > 0) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "records of partition " + partition + " were deleted while it was read");
        }
        page = CliJson.list(response, "items").iterator();
        cursor = CliJson.member(response, "cursor");
        isLastPage = CliJson.number(response, "remaining") == 0;
    }
}
