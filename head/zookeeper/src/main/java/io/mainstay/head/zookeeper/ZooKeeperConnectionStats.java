package io.mainstay.head.zookeeper;

import io.mainstay.coordination.watch.WatchEvent;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;

/// Packet counts and latencies of one connection, or the sum over all connections. Only the
/// connection's event loop writes them. Any thread may read them and may see slightly stale values.
final class ZooKeeperConnectionStats {

    private static final int RECEIVED = 0;
    private static final int SENT = 1;
    private static final int OUTSTANDING = 2;
    private static final int RESPONSES = 3;
    private static final int LATENCY_SUM = 4;
    private static final int LATENCY_MIN = 5;
    private static final int LATENCY_MAX = 6;
    private static final int LATENCY_LAST = 7;
    private static final int LAST_TYPE = 8;
    private static final int LAST_XID = 9;
    private static final int LAST_ZXID = 10;
    private static final int LAST_AT = 11;
    private static final int RECEIVED_BYTES = 12;
    private static final int READS = 13;
    private static final int READ_LATENCY_SUM = 14;
    private static final int WRITES = 15;
    private static final int WRITE_LATENCY_SUM = 16;
    private static final int CREATED_EVENTS = 17;
    private static final int DELETED_EVENTS = 18;
    private static final int DATA_EVENTS = 19;
    private static final int CHILDREN_EVENTS = 20;
    private static final int RESUMED_SESSIONS = 21;
    private static final int SIZE_MIN = 22;
    private static final int SIZE_MAX = 23;
    private static final int SIZE_LAST = 24;

    /// The totals that only Prometheus reads, by ZooKeeper's names.
    private static final Map<String, Integer> TOTALS =
            Map.of(
                    "bytes_received_count",
                    RECEIVED_BYTES,
                    "readlatency_count",
                    READS,
                    "readlatency_sum",
                    READ_LATENCY_SUM,
                    "updatelatency_count",
                    WRITES,
                    "updatelatency_sum",
                    WRITE_LATENCY_SUM,
                    "node_created_watch_count_sum",
                    CREATED_EVENTS,
                    "node_deleted_watch_count_sum",
                    DELETED_EVENTS,
                    "node_changed_watch_count_sum",
                    DATA_EVENTS,
                    "node_children_watch_count_sum",
                    CHILDREN_EVENTS,
                    "revalidate_count",
                    RESUMED_SESSIONS);

    private final AtomicLongArray values = new AtomicLongArray(SIZE_LAST + 1);

    private long get(int index) {
        return values.getOpaque(index);
    }

    private void add(int index, long delta) {
        values.setOpaque(index, values.getPlain(index) + delta);
    }

    /// Records a request. `xid` is negative for the client library's internal requests, such as
    /// pings.
    void received(int type, int xid) {
        add(RECEIVED, 1);
        values.setOpaque(LAST_TYPE, type);
        if (xid >= 0) {
            values.setOpaque(LAST_XID, xid);
        }
    }

    void recordReceivedBytes(int bytes) {
        add(RECEIVED_BYTES, bytes);
    }

    void recordEvent(WatchEvent.Kind kind) {
        add(
                switch (kind) {
                    case CREATED -> CREATED_EVENTS;
                    case DELETED -> DELETED_EVENTS;
                    case DATA_CHANGED -> DATA_EVENTS;
                    case CHILDREN_CHANGED -> CHILDREN_EVENTS;
                },
                1);
    }

    void recordSessionResume() {
        add(RESUMED_SESSIONS, 1);
    }

    /// @param bytes without the length prefix
    void recordResponseSize(int bytes) {
        lowerMinSize(bytes);
        values.setOpaque(SIZE_MAX, Math.max(bytes, get(SIZE_MAX)));
        values.setOpaque(SIZE_LAST, bytes);
    }

    /// No response is empty, so 0 stands for none.
    private void lowerMinSize(long bytes) {
        if (bytes > 0 && (get(SIZE_MIN) == 0 || bytes < get(SIZE_MIN))) {
            values.setOpaque(SIZE_MIN, bytes);
        }
    }

    void recordSent() {
        add(SENT, 1);
    }

    /// @param latencyMs the time since the request arrived
    void recordResponse(long zxid, long latencyMs, long atMs, boolean isWrite) {
        add(isWrite ? WRITES : READS, 1);
        add(isWrite ? WRITE_LATENCY_SUM : READ_LATENCY_SUM, latencyMs);
        if (get(RESPONSES) == 0 || latencyMs < get(LATENCY_MIN)) {
            values.setOpaque(LATENCY_MIN, latencyMs);
        }
        add(RESPONSES, 1);
        add(LATENCY_SUM, latencyMs);
        values.setOpaque(LATENCY_MAX, Math.max(latencyMs, get(LATENCY_MAX)));
        values.setOpaque(LATENCY_LAST, latencyMs);
        values.setOpaque(LAST_ZXID, zxid);
        values.setOpaque(LAST_AT, atMs);
    }

    void outstanding(int requests) {
        values.setOpaque(OUTSTANDING, requests);
    }

    /// Adds the stats of another connection, except those of its last request.
    void add(ZooKeeperConnectionStats other) {
        if (other.get(RESPONSES) > 0) {
            long min = other.get(LATENCY_MIN);
            values.setOpaque(
                    LATENCY_MIN, get(RESPONSES) == 0 ? min : Math.min(min, get(LATENCY_MIN)));
        }
        for (int index : new int[] {RECEIVED, SENT, OUTSTANDING, RESPONSES, LATENCY_SUM}) {
            add(index, other.get(index));
        }
        TOTALS.values().forEach(index -> add(index, other.get(index)));
        lowerMinSize(other.get(SIZE_MIN));
        values.setOpaque(SIZE_MAX, Math.max(other.get(SIZE_MAX), get(SIZE_MAX)));
        if (other.get(LAST_AT) > get(LAST_AT)) {
            values.setOpaque(LAST_AT, other.get(LAST_AT));
            values.setOpaque(SIZE_LAST, other.get(SIZE_LAST));
        }
        values.setOpaque(LATENCY_MAX, Math.max(other.get(LATENCY_MAX), get(LATENCY_MAX)));
    }

    /// Resets the stats. A concurrent update may survive the reset.
    void reset() {
        for (int index = 0; index < values.length(); index++) {
            if (index != OUTSTANDING) {
                values.setOpaque(index, 0);
            }
        }
    }

    long received() {
        return get(RECEIVED);
    }

    /// Returns the number of responses and watch events sent.
    long sentFrames() {
        return get(SENT);
    }

    /// Returns the number of outstanding requests.
    long outstanding() {
        return get(OUTSTANDING);
    }

    /// Returns the totals that only Prometheus reads, under ZooKeeper's names.
    Map<String, Long> requestTotals() {
        Map<String, Long> totals = new HashMap<>();
        TOTALS.forEach((name, index) -> totals.put(name, get(index)));
        totals.put("min_client_response_size", get(SIZE_MIN));
        totals.put("max_client_response_size", get(SIZE_MAX));
        totals.put("last_client_response_size", get(SIZE_LAST));
        return totals;
    }

    long minLatencyMs() {
        return get(LATENCY_MIN);
    }

    double avgLatencyMs() {
        return get(RESPONSES) == 0 ? 0 : (double) get(LATENCY_SUM) / get(RESPONSES);
    }

    long maxLatencyMs() {
        return get(LATENCY_MAX);
    }

    long lastLatencyMs() {
        return get(LATENCY_LAST);
    }

    int lastType() {
        return (int) get(LAST_TYPE);
    }

    long lastXid() {
        return get(LAST_XID);
    }

    long lastZxid() {
        return get(LAST_ZXID);
    }

    /// Returns the Unix time of the last response.
    long lastResponseTimeMs() {
        return get(LAST_AT);
    }
}
