package io.mainstay.registry.service;

import io.mainstay.common.outbound.IpNetwork;
import io.mainstay.common.outbound.OutboundPolicy;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.platform.Threads;
import io.mainstay.registry.lease.InstanceProbe;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Probes an instance by opening a TCP connection to its port, if the [OutboundPolicy] allows it.
///
/// @param networks the networks that may be probed regardless of the heartbeats' source address
record TcpProbe(Threads threads, OutboundPolicy policy, List<IpNetwork> networks)
        implements InstanceProbe {

    private static final Logger LOG = LoggerFactory.getLogger(TcpProbe.class);
    private static final int TIMEOUT_MS = 1_000;

    /// The configuration key for additional networks that may be probed.
    static final String NETWORKS_KEY = "registry.probe.networks";

    @Override
    public void probe(String address, int port, String from, Consumer<ProbeResult> done) {
        Optional<InetAddress> target = policy.probeTarget(address, port, from, networks);
        if (target.isPresent()) {
            threads.startVirtual("probe", () -> done.accept(connect(target.get(), port)));
        } else {
            LOG.debug(
                    "Not probing {}, which is not an allowed target; its heartbeats come from {}",
                    address,
                    from);
            done.accept(ProbeResult.INCONCLUSIVE);
        }
    }

    @Override
    public void probeWithin(
            OutboundPolicy allowed, String host, int port, Consumer<ProbeResult> done) {
        threads.startVirtual("probe", () -> done.accept(resolveAndConnect(allowed, host, port)));
    }

    private static ProbeResult resolveAndConnect(OutboundPolicy allowed, String host, int port) {
        try {
            InetAddress address = InetAddress.getByName(host);
            return allowed.rejectionReason(host, address, port, false).isEmpty()
                    ? connect(address, port)
                    : ProbeResult.INCONCLUSIVE;
        } catch (UnknownHostException unresolved) {
            return ProbeResult.UNREACHABLE;
        }
    }

    static InstanceProbe of(SettingValues values, Threads threads) {
        return values.isOn("registry.probe.enabled")
                ? new TcpProbe(threads, OutboundPolicy.forProbes(values), networks(values))
                : InstanceProbe.NONE;
    }

    /// @throws IllegalArgumentException with a user-facing message, if a network cannot be parsed
    static List<IpNetwork> networks(SettingValues values) {
        return values.list(NETWORKS_KEY).stream().map(IpNetwork::parse).toList();
    }

    private static ProbeResult connect(InetAddress host, int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), TIMEOUT_MS);
            return ProbeResult.ALIVE;
        } catch (ConnectException refused) {
            return ProbeResult.REFUSED;
        } catch (IOException | IllegalArgumentException failure) {
            LOG.debug("Probe of {}:{} failed", host, port, failure);
            return ProbeResult.UNREACHABLE;
        }
    }
}
