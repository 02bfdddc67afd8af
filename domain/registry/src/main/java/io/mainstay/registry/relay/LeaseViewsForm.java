package io.mainstay.registry.relay;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.question.RpcMethod;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.LeaseView;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The bytes of the leases of one service: its name once, and why evictions are held only where that is not what stands before.
public final class LeaseViewsForm implements RpcMethod.Codec<List<LeaseView>> {

    private static final int LEASE_BYTES = 48;

    @Override
    public ByteBuffer write(List<LeaseView> leases) {
        FieldWriter out = new FieldWriter(64 + LEASE_BYTES * leases.size());
        out.number(leases.size());
        if (!leases.isEmpty()) {
            InstanceKey first = leases.getFirst().key();
            out.text(first.namespace()).text(first.service());
        }
        String held = "";
        for (LeaseView lease : leases) {
            out.text(lease.key().instanceId());
            out.number(lease.lastBeatAgeMs()).number(lease.leaseLeftMs()).number(lease.beats());
            out.flag(!lease.held().equals(held));
            if (!lease.held().equals(held)) {
                held = lease.held();
                out.text(held);
            }
        }
        return out.finish();
    }

    @Override
    public List<LeaseView> read(ByteBuffer bytes) {
        FieldReader in = new FieldReader(bytes);
        int count = in.count(5);
        List<LeaseView> leases = new ArrayList<>(count);
        String namespace = count == 0 ? "" : in.text();
        String service = count == 0 ? "" : in.text();
        String held = "";
        for (int i = 0; i < count; i++) {
            InstanceKey key = new InstanceKey(namespace, service, in.text());
            long ageMs = in.number();
            long leftMs = in.number();
            long beats = in.number();
            held = in.flag() ? in.text() : held;
            leases.add(new LeaseView(key, ageMs, leftMs, held, beats));
        }
        return leases;
    }
}
