package io.mainstay.messaging.service;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.messaging.api.ClientConnections.ChannelInfo;
import io.mainstay.messaging.api.ClientConnections.ClientConnection;
import io.mainstay.messaging.api.ClientConnections.ConnectionInfo;
import io.mainstay.messaging.api.ClientConnections.ConsumerInfo;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;

/// One page of a node's client connections, sorted by id, as it is sent to other nodes.
///
/// Lists are terminated by a flag instead of prefixed with a count, because the number of elements
/// that fit is not known in advance.
///
/// @param more whether further connections follow the last one
record ConnectionPage(List<ConnectionSnapshot> clients, boolean more) {

    private static final FieldCodec<ConnectionInfo> INFO_CODEC =
            FieldCodec.of(ConnectionInfo.class);

    private static final FieldCodec<ConsumerInfo> CONSUMER_CODEC =
            FieldCodec.of(ConsumerInfo.class);

    /// The maximum number of connections collected for one response; roughly as many as fit.
    private static final int MAX_CONNECTIONS = 1_000;

    /// No further connection is added once the page has reached this size.
    private static final int PAGE_BYTES = 350 << 10;

    /// A connection's remaining channels and consumers are omitted once the page exceeds this size.
    private static final int CONNECTION_BYTES = 700 << 10;

    /// Requests the connections after an id. An empty id requests the first page.
    static final RpcMethod<String, ConnectionPage> RPC =
            new RpcMethod<>(
                    RpcMethod.Numbers.MESSAGING_CLIENTS,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.TEXT,
                    FieldCodec.ofFields((out, page) -> page.write(out), ConnectionPage::read));

    /// The state of one connection at one point in time.
    record ConnectionSnapshot(String id, ConnectionInfo info, List<ChannelInfo> channels) {}

    /// Collects up to [#MAX_CONNECTIONS] connections after an id. Those that do not fit when the
    /// page is encoded are left for the next page.
    static ConnectionPage after(String id, Iterable<ClientConnection> all) {
        TreeMap<String, ClientConnection> next = new TreeMap<>();
        boolean more = false;
        for (ClientConnection connection : all) {
            if (connection.id().compareTo(id) > 0) {
                next.put(connection.id(), connection);
                if (next.size() > MAX_CONNECTIONS) {
                    next.pollLastEntry();
                    more = true;
                }
            }
        }
        List<ConnectionSnapshot> clients = new ArrayList<>();
        next.values()
                .forEach(
                        connection ->
                                clients.add(
                                        new ConnectionSnapshot(
                                                connection.id(),
                                                connection.info(),
                                                connection.channels())));
        return new ConnectionPage(clients, more);
    }

    private void write(FieldWriter out) {
        Iterator<ConnectionSnapshot> remaining = clients.iterator();
        while (remaining.hasNext() && out.bytesWritten() < PAGE_BYTES) {
            out.flag(true);
            write(out, remaining.next());
        }
        out.flag(false).flag(remaining.hasNext() || more);
    }

    private static ConnectionPage read(FieldReader in) {
        List<ConnectionSnapshot> clients = new ArrayList<>();
        while (in.flag()) {
            clients.add(new ConnectionSnapshot(in.text(), INFO_CODEC.read(in), readChannels(in)));
        }
        return new ConnectionPage(clients, in.flag());
    }

    private static void write(FieldWriter out, ConnectionSnapshot snapshot) {
        INFO_CODEC.write(out.text(snapshot.id), snapshot.info);
        for (ChannelInfo channel : snapshot.channels) {
            if (out.bytesWritten() > CONNECTION_BYTES) {
                break;
            }
            out.flag(true);
            write(out, channel);
        }
        out.flag(false);
    }

    private static void write(FieldWriter out, ChannelInfo channel) {
        out.text(channel.name())
                .number(channel.number())
                .text(channel.state())
                .flag(channel.confirm())
                .flag(channel.transactional())
                .number(channel.prefetch())
                .number(channel.globalPrefetch())
                .number(channel.unacked())
                .number(channel.unconfirmed())
                .number(channel.published())
                .number(channel.delivered())
                .number(channel.acked());
        for (ConsumerInfo consumer : channel.consumers()) {
            if (out.bytesWritten() > CONNECTION_BYTES) {
                break;
            }
            CONSUMER_CODEC.write(out.flag(true), consumer);
        }
        out.flag(false);
    }

    private static List<ChannelInfo> readChannels(FieldReader in) {
        List<ChannelInfo> channels = new ArrayList<>();
        while (in.flag()) {
            channels.add(
                    new ChannelInfo(
                            in.text(),
                            (int) in.number(),
                            in.text(),
                            in.flag(),
                            in.flag(),
                            (int) in.number(),
                            (int) in.number(),
                            in.number(),
                            in.number(),
                            in.number(),
                            in.number(),
                            in.number(),
                            readConsumers(in)));
        }
        return channels;
    }

    private static List<ConsumerInfo> readConsumers(FieldReader in) {
        List<ConsumerInfo> consumers = new ArrayList<>();
        while (in.flag()) {
            consumers.add(CONSUMER_CODEC.read(in));
        }
        return consumers;
    }
}
