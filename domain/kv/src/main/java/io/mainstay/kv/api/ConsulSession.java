package io.mainstay.kv.api;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.kernel.group.FormatLevel;

import java.nio.ByteBuffer;
import java.util.List;

/// The attributes of a lease that is a Consul session.
///
/// @param requiresNode whether it ends when its node leaves the catalog. The node of the client's own host need not be there
/// @param ttl as the client wrote it
@Encoded
@Since(FormatLevel.V0_4)
public record ConsulSession(
        String name,
        String node,
        boolean requiresNode,
        String ttl,
        List<String> nodeChecks,
        List<String> serviceChecks) {
    public static final FieldCodec<ConsulSession> CODEC = FieldCodec.of(ConsulSession.class);

    /// An imported lease has no attributes.
    public static ConsulSession of(KvLease lease) {
        byte[] attributes = lease.terms().attributes();
        return attributes.length == 0
                ? new ConsulSession("", "", false, "", List.of(), List.of())
                : CODEC.decode(ByteBuffer.wrap(attributes));
    }

    public byte[] encode() {
        ByteBuffer encoded = CODEC.encode(this);
        byte[] bytes = new byte[encoded.remaining()];
        encoded.get(bytes);
        return bytes;
    }
}
