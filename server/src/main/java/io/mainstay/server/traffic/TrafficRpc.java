package io.mainstay.server.traffic;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NumberedEnum;
import io.mainstay.head.base.traffic.ClientIdentity;
import io.mainstay.head.base.traffic.ConnectionSnapshot;
import io.mainstay.head.base.traffic.CountAndRate;
import io.mainstay.head.base.traffic.FlowKey;
import io.mainstay.head.base.traffic.FlowKind;
import io.mainstay.head.base.traffic.FlowReport;
import io.mainstay.head.base.traffic.ProtocolReport;
import io.mainstay.head.base.traffic.TrafficPage;
import io.mainstay.kernel.rpc.RpcMethod;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// The requests with which a node reads the traffic of another. Format level 5.
final class TrafficRpc {

    /// @param scope the protocol of connections, or the namespace of flows
    record PageRequest(String scope, String search, long cursor) {}

    private static final RpcMethod.Codec<PageRequest> REQUEST =
            RpcMethod.Codec.ofFields(
                    (out, request) ->
                            out.text(request.scope).text(request.search).number(request.cursor),
                    in -> new PageRequest(in.text(), in.text(), in.number()));

    static final RpcMethod<PageRequest, TrafficPage<ProtocolReport>> PROTOCOLS =
            method(
                    RpcMethod.Numbers.TRAFFIC_PROTOCOLS,
                    TrafficRpc::writeProtocol,
                    TrafficRpc::readProtocol);
    static final RpcMethod<PageRequest, TrafficPage<ConnectionSnapshot>> CONNECTIONS =
            method(
                    RpcMethod.Numbers.TRAFFIC_CONNECTIONS,
                    TrafficRpc::writeConnection,
                    TrafficRpc::readConnection);
    static final RpcMethod<PageRequest, TrafficPage<FlowReport>> FLOWS =
            method(RpcMethod.Numbers.TRAFFIC_FLOWS, TrafficRpc::writeFlow, TrafficRpc::readFlow);

    private TrafficRpc() {}

    private static <T> RpcMethod<PageRequest, TrafficPage<T>> method(
            int number, BiConsumer<FieldWriter, T> writer, Function<FieldReader, T> reader) {
        return new RpcMethod<>(
                number,
                RpcMethod.DEFAULT_TIMEOUT_MS,
                REQUEST,
                RpcMethod.Codec.ofFields(
                        (out, page) -> {
                            out.number(page.items().size());
                            page.items().forEach(item -> writer.accept(out, item));
                            out.number(page.next()).flag(page.hasOverflowed());
                        },
                        in -> {
                            List<T> items = new ArrayList<>();
                            for (int left = in.count(1); left > 0; left--) {
                                items.add(reader.apply(in));
                            }
                            return new TrafficPage<>(items, in.number(), in.flag());
                        }));
    }

    private static void writeProtocol(FieldWriter out, ProtocolReport report) {
        out.text(report.protocol()).number(report.connections());
        writeRate(out, report.requests());
        writeRate(out, report.errors());
    }

    private static ProtocolReport readProtocol(FieldReader in) {
        return new ProtocolReport(in.text(), in.number(), readRate(in), readRate(in));
    }

    private static void writeConnection(FieldWriter out, ConnectionSnapshot report) {
        ClientIdentity client = report.client();
        out.number(report.id()).text(report.protocol()).text(report.host());
        out.number(report.port()).number(report.localPort()).number(report.connectedAtMs());
        out.text(client.user()).text(client.namespace()).text(client.vhost());
        out.text(client.name()).text(client.reference());
        writeRate(out, report.requests());
        writeRate(out, report.errors());
    }

    private static ConnectionSnapshot readConnection(FieldReader in) {
        return new ConnectionSnapshot(
                in.number(),
                in.text(),
                in.text(),
                (int) in.number(),
                (int) in.number(),
                in.number(),
                new ClientIdentity(in.text(), in.text(), in.text(), in.text(), in.text()),
                readRate(in),
                readRate(in));
    }

    private static void writeFlow(FieldWriter out, FlowReport report) {
        FlowKey key = report.key();
        out.number(key.kind().number()).text(key.scope()).text(key.source());
        out.text(key.user()).text(key.host()).text(key.target());
        writeRate(out, report.count());
        writeRate(out, report.errors());
    }

    private static FlowReport readFlow(FieldReader in) {
        FlowKind kind = NumberedEnum.of(FlowKind.class, in.number());
        return new FlowReport(
                new FlowKey(kind, in.text(), in.text(), in.text(), in.text(), in.text()),
                readRate(in),
                readRate(in));
    }

    private static void writeRate(FieldWriter out, CountAndRate rate) {
        out.number(rate.total()).number(rate.perKilosecond());
    }

    private static CountAndRate readRate(FieldReader in) {
        return new CountAndRate(in.number(), in.number());
    }
}
