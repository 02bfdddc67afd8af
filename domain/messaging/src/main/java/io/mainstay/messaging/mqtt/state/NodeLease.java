package io.mainstay.messaging.mqtt.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.messaging.mqtt.command.BatchReply;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// The connections of one node, and the position in its sequence of batches.
final class NodeLease {
    final long id;
    final TreeMap<Long, StoredSession> sessionsByConnection = new TreeMap<>();
    final List<Long> evicted = new ArrayList<>();
    long lastNumber;

    /// Returned again if the node repeats its last batch.
    BatchReply lastReply = BatchReply.EMPTY;

    NodeLease(long id) {
        this.id = id;
    }

    void write(FieldWriter out) {
        BatchReply.CODEC.write(out.number(id).number(lastNumber), lastReply);
        FieldCodec.LONG.writeAll(out, evicted);
    }

    static NodeLease read(FieldReader in) {
        NodeLease lease = new NodeLease(in.number());
        lease.lastNumber = in.number();
        lease.lastReply = BatchReply.CODEC.read(in);
        lease.evicted.addAll(FieldCodec.LONG.readAll(in));
        return lease;
    }
}
