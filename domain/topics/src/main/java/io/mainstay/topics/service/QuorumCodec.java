package io.mainstay.topics.service;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.topics.api.ReplicationStatus.Quorum;
import io.mainstay.topics.api.ReplicationStatus.Replica;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Encodes a leader's report of its raft groups: the high watermark of each, and how far each
/// replica lags.
///
/// ```
/// report:  count, { group id, leader, epoch, high watermark, count, replica… }…
/// replica: node, voter flag, end offset, ms since fetch, ms of lag
/// ```
final class QuorumCodec implements RpcMethod.Codec<Map<Integer, Quorum>> {

    private static final int EXPECTED_BYTES = 256;

    @Override
    public ByteBuffer write(Map<Integer, Quorum> report) {
        FieldWriter out = new FieldWriter(EXPECTED_BYTES).number(report.size());
        report.forEach(
                (group, quorum) -> {
                    out.number(group).number(quorum.leader()).number(quorum.epoch());
                    out.number(quorum.highWatermark()).number(quorum.replicas().size());
                    for (Replica replica : quorum.replicas()) {
                        out.number(replica.node()).flag(replica.voter());
                        out.number(replica.endOffset());
                        out.number(replica.sinceFetchMs()).number(replica.lagMs());
                    }
                });
        return out.finish();
    }

    @Override
    public Map<Integer, Quorum> read(ByteBuffer bytes) {
        FieldReader in = new FieldReader(bytes);
        Map<Integer, Quorum> report = new TreeMap<>();
        for (int groups = in.count(1); groups > 0; groups--) {
            int group = (int) in.number();
            int leader = (int) in.number();
            int epoch = (int) in.number();
            long highWatermark = in.number();
            List<Replica> replicas = new ArrayList<>();
            for (int left = in.count(1); left > 0; left--) {
                replicas.add(
                        new Replica(
                                (int) in.number(),
                                in.flag(),
                                in.number(),
                                in.number(),
                                in.number()));
            }
            report.put(group, new Quorum(leader, epoch, highWatermark, replicas));
        }
        return report;
    }
}
