package io.mainstay.server.traffic;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.head.base.traffic.ConnectionSnapshot;
import io.mainstay.head.base.traffic.FlowReport;
import io.mainstay.head.base.traffic.ProtocolReport;
import io.mainstay.head.base.traffic.TrafficPage;
import io.mainstay.kernel.rpc.RpcMethod;

/// The requests with which a node reads the traffic of another.
final class TrafficRpc {

    /// @param scope the protocol of connections, or the namespace of flows
    @Encoded
    record PageRequest(String scope, String search, long cursor) {}

    static final RpcMethod<PageRequest, TrafficPage<ProtocolReport>> PROTOCOLS =
            method(RpcMethod.Numbers.TRAFFIC_PROTOCOLS, FieldCodec.of(ProtocolReport.class));
    static final RpcMethod<PageRequest, TrafficPage<ConnectionSnapshot>> CONNECTIONS =
            method(RpcMethod.Numbers.TRAFFIC_CONNECTIONS, FieldCodec.of(ConnectionSnapshot.class));
    static final RpcMethod<PageRequest, TrafficPage<FlowReport>> FLOWS =
            method(RpcMethod.Numbers.TRAFFIC_FLOWS, FieldCodec.of(FlowReport.class));

    private TrafficRpc() {}

    private static <T> RpcMethod<PageRequest, TrafficPage<T>> method(
            int number, FieldCodec<T> items) {
        return new RpcMethod<>(
                number,
                RpcMethod.DEFAULT_TIMEOUT_MS,
                FieldCodec.of(PageRequest.class),
                FieldCodec.ofFields(
                        (out, page) -> {
                            items.writeAll(out, page.items());
                            out.number(page.next()).flag(page.hasOverflowed());
                        },
                        in -> new TrafficPage<>(items.readAll(in), in.number(), in.flag())));
    }
}
