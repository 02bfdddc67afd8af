package io.mainstay.registry.relay;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.Codec;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.LeaseView;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Encodes and decodes the leases of one service. The service name is written once, and a suspend
/// reason only if it differs from that of the previous lease.
public final class LeaseViewsCodec implements Codec<List<LeaseView>> {

    private static final int LEASE_BYTES = 48;

    /// Returns an upper bound for the encoded size of one lease.
    public static long maxBytes(LeaseView lease) {
        return LEASE_BYTES
                + 3L * (lease.key().instanceId().length() + lease.suspendReason().length());
    }

    @Override
    public ByteBuffer encode(List<LeaseView> leases) {
        FieldWriter out = new FieldWriter(64 + LEASE_BYTES * leases.size());
        out.number(leases.size());
        if (!leases.isEmpty()) {
            InstanceKey first = leases.getFirst().key();
            out.text(first.namespace()).text(first.service());
        }
        String suspendReason = "";
        for (LeaseView lease : leases) {
            out.text(lease.key().instanceId());
            out.number(lease.lastHeartbeatAgeMs())
                    .number(lease.remainingMs())
                    .number(lease.heartbeats());
            out.flag(!lease.suspendReason().equals(suspendReason));
            if (!lease.suspendReason().equals(suspendReason)) {
                suspendReason = lease.suspendReason();
                out.text(suspendReason);
            }
        }
        return out.finish();
    }

    @Override
    public List<LeaseView> decode(ByteBuffer bytes) {
        FieldReader in = new FieldReader(bytes);
        int count = in.count(5);
        List<LeaseView> leases = new ArrayList<>(count);
        String namespace = count == 0 ? "" : in.text();
        String service = count == 0 ? "" : in.text();
        String suspendReason = "";
        for (int i = 0; i < count; i++) {
            InstanceKey key = new InstanceKey(namespace, service, in.text());
            long ageMs = in.number();
            long remainingMs = in.number();
            long heartbeats = in.number();
            suspendReason = in.flag() ? in.text() : suspendReason;
            leases.add(new LeaseView(key, ageMs, remainingMs, suspendReason, heartbeats));
        }
        return leases;
    }
}
