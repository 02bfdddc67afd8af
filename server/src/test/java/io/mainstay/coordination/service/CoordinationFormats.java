package io.mainstay.coordination.service;

import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.runtime.SessionHeartbeatResponse;
import io.mainstay.server.golden.GoldenFormat;

import java.nio.ByteBuffer;
import java.util.List;

/// The package-private formats of coordination, for the golden-byte tests.
public final class CoordinationFormats {

    public static final RpcMethod<List<Long>, SessionHeartbeatResponse> HEARTBEATS =
            SessionHeartbeatResponse.rpcType(RpcMethod.Numbers.COORDINATION_HEARTBEATS);

    /// The key-value store forwards its keep-alives in the same format.
    public static final RpcMethod<List<Long>, SessionHeartbeatResponse> KV_KEEP_ALIVES =
            SessionHeartbeatResponse.rpcType(RpcMethod.Numbers.KV_KEEP_ALIVES);

    public static final List<GoldenFormat<?>> ALL =
            List.of(
                    GoldenFormat.of(
                            "stored/cache-entry",
                            CacheEntry.class,
                            entry -> ByteBuffer.wrap(entry.encode()),
                            bytes -> CacheEntry.decode(bytes.array())));

    private CoordinationFormats() {}
}
