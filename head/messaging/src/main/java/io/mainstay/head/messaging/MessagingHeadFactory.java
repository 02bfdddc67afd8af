package io.mainstay.head.messaging;

import io.mainstay.common.setting.SettingValues;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadLogin;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.tcp.TcpConnection;
import io.mainstay.head.tcp.TcpLimits;
import io.mainstay.head.tcp.TcpPort;
import io.mainstay.head.tcp.TcpServer;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Opens the ports of a messaging protocol. The broker that the node replaces may still hold them, so a conflict on a port that is not configured only leaves that port closed.
public abstract class MessagingHeadFactory implements HeadFactory {

    /// The switch of the first port applies to all.
    @Override
    public boolean isEnabled(SettingValues values) {
        return ports().getFirst().isEnabled(values);
    }

    @Override
    public boolean toleratesPortConflict() {
        return true;
    }

    @Override
    public boolean isOptInAfterUpgrade() {
        return true;
    }

    @Override
    public HeadLogin login() {
        return HeadLogin.MESSAGING;
    }

    /// Listens on all enabled [#ports].
    ///
    /// @param connections creates the connection of a new socket, on its event loop
    protected final <C extends TcpConnection> Head listen(
            HeadContext context, MessagingListener listener, Function<HeadPort, C> connections)
            throws IOException {
        SettingValues values = context.settings();
        TcpServer<C> server =
                new TcpServer<>(
                        context.traffic(listener.protocol().externalName()),
                        new TcpLimits(listener.maxSockets(), Duration.ZERO));
        List<Endpoint> endpoints = new ArrayList<>();
        for (HeadPort port : ports()) {
            if (!port.isEnabled(values)) {
                continue;
            }
            String scheme = MessagingPorts.scheme(port, port.acceptsPlaintext(values));
            try {
                endpoints.add(
                        server.listen(
                                TcpPort.of(context, port, scheme), () -> connections.apply(port)));
            } catch (PortUnavailableException unavailable) {
                if (endpoints.isEmpty() || port.isConfigured(values)) {
                    server.close();
                    throw unavailable;
                }
                context.reportUnavailable(unavailable);
            }
        }
        return new Running(server, List.copyOf(endpoints));
    }

    private record Running(TcpServer<?> server, List<Endpoint> endpoints) implements Head {
        @Override
        public void close() {
            server.close();
        }
    }
}
