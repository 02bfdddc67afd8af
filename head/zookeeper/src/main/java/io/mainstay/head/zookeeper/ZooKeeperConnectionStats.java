package io.mainstay.head.zookeeper;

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

    private final AtomicLongArray values = new AtomicLongArray(17);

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
        for (int index :
                new int[] {
                    RECEIVED,
                    SENT,
                    OUTSTANDING,
                    RESPONSES,
                    LATENCY_SUM,
                    RECEIVED_BYTES,
                    READS,
                    READ_LATENCY_SUM,
                    WRITES,
                    WRITE_LATENCY_SUM
                }) {
            add(index, other.get(index));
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
        return Map.of(
                "bytes_received_count",
                get(RECEIVED_BYTES),
                "readlatency_count",
                get(READS),
                "readlatency_sum",
                get(READ_LATENCY_SUM),
                "updatelatency_count",
                get(WRITES),
                "updatelatency_sum",
                get(WRITE_LATENCY_SUM));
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
