package io.mainstay.server.health;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.host.RaftGroups;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A node's response to a cluster status request.
///
/// @param wallMs the node's clock, in Unix milliseconds
/// @param writtenBytes the entry bytes written since the node started, by raft group id; empty from
///     a node of an earlier release
/// @param capacity the node's capacity for data replicas
record NodeReport(
        List<RaftGroupReport> groups,
        long wallMs,
        Map<Integer, Long> writtenBytes,
        NodeCapacity capacity) {

    static NodeReport of(RaftGroups groups, long wallMs, NodeCapacity capacity) {
        Map<Integer, Long> bytes = new TreeMap<>();
        for (RaftGroup group : groups.hosted()) {
            bytes.put(group.id(), group.status().appendedBytes());
        }
        return new NodeReport(RaftGroupReport.of(groups), wallMs, bytes, capacity);
    }

    ByteBuffer write() {
        FieldWriter out = new FieldWriter(1_000);
        RaftGroupReport.CODEC.writeAll(out, groups);
        out.number(wallMs).number(writtenBytes.size());
        writtenBytes.forEach((group, bytes) -> out.number(group).number(bytes));
        NodeCapacity.CODEC.write(out, capacity);
        return out.finish();
    }

    static NodeReport read(ByteBuffer response) {
        FieldReader in = new FieldReader(response);
        List<RaftGroupReport> groups = RaftGroupReport.CODEC.readAll(in);
        long wallMs = in.hasMore() ? in.number() : 0;
        Map<Integer, Long> bytes = new TreeMap<>();
        for (int remaining = in.hasMore() ? in.count(2) : 0; remaining > 0; remaining--) {
            bytes.put((int) in.number(), in.number());
        }
        return new NodeReport(
                groups,
                wallMs,
                bytes,
                in.hasMore() ? NodeCapacity.CODEC.read(in) : NodeCapacity.UNKNOWN);
    }

    /// Estimates how far the node's clock is ahead, assuming that it responded halfway through the
    /// round trip.
    ///
    /// @param requestMs when the request was sent, by the caller's clock
    /// @param responseMs when the response arrived, by the caller's clock
    long clockOffsetMs(long requestMs, long responseMs) {
        return wallMs == 0 ? 0 : wallMs - (requestMs + responseMs) / 2;
    }
}
