package io.mainstay.client.internal;

import io.mainstay.registry.v1.ClientFrame;
import io.mainstay.registry.v1.Hello;
import io.mainstay.registry.v1.Leave;
import io.mainstay.registry.v1.Redirect;
import io.mainstay.registry.v1.ServerFrame;
import io.mainstay.registry.v1.Welcome;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;

/// Moves a [Link] to another node after a Redirect, without a moment in which no node renews its leases.
///
/// ```
/// idle ── Redirect ──> connecting ── Welcome of a target ──> overlapping ── registered ──> idle
///                          └── any failure: the link stays where it is
/// ```
/// While overlapping, the link uses the new stream, and the old one still gets heartbeats.
/// Confined to the event loop.
final class NodeHandover {
    private static final Logger LOG = LoggerFactory.getLogger(NodeHandover.class);
    private static final ClientFrame LEAVE =
            ClientFrame.newBuilder().setLeave(Leave.getDefaultInstance()).build();
    private static final long TIMEOUT_MS = 5_000;

    /// The time for the new node's first heartbeats to reach the leaders, and between checks.
    private static final long OVERLAP_MS = 2_000;

    private static final int MAX_OVERLAP_CHECKS = 15;

    interface Owner {
        /// Returns whether the link is connected and waits for no response.
        boolean isSettled();

        /// Switches the link to the stream, and returns the listener for its further events.
        Transport.Listener adopt(String address, Transport.Stream stream, Welcome welcome);
    }

    private final Loop loop;
    private final Transport transport;
    private final List<String> configured;
    private final Owner owner;
    private @Nullable Candidate candidate;
    private Transport.@Nullable Stream previous;
    private boolean hasAdvertisedFailed;

    NodeHandover(Loop loop, Transport transport, List<String> configured, Owner owner) {
        this.loop = loop;
        this.transport = transport;
        this.configured = configured;
        this.owner = owner;
    }

    void start(Redirect redirect, String currentAddress, Transport.Stream current, Hello hello) {
        if (candidate != null || previous != null || redirect.getTargetsCount() == 0) {
            return;
        }
        Candidate started =
                new Candidate(
                        chooseAddress(redirect, currentAddress),
                        redirect,
                        hello.getClusterId(),
                        current);
        try {
            started.stream = transport.open(started.address, started);
        } catch (RuntimeException e) {
            LOG.debug("Cannot open a connection to {}", started.address, e);
            return;
        }
        candidate = started;
        started.stream.send(ClientFrame.newBuilder().setHello(hello).build());
        loop.schedule(TIMEOUT_MS, started::discard);
    }

    /// A client that reaches its node through a proxy must not bypass it, so only a directly
    /// connected one uses an advertised address.
    private String chooseAddress(Redirect redirect, String currentAddress) {
        boolean usesAdvertised =
                !hasAdvertisedFailed && redirect.getAddress().equalsIgnoreCase(currentAddress);
        // Cleared if the move succeeds.
        hasAdvertisedFailed = usesAdvertised;
        List<String> choices =
                usesAdvertised
                        ? redirect.getTargetsList().stream()
                                .map(Redirect.Target::getAddress)
                                .toList()
                        : configured.stream()
                                .filter(address -> !address.equals(currentAddress))
                                .toList();
        // A single address may be a load balancer, or a name of several nodes.
        return choices.isEmpty()
                ? currentAddress
                : choices.get((int) (loop.random() * choices.size()));
    }

    void sendToPrevious(ClientFrame heartbeat) {
        if (previous != null) {
            previous.send(heartbeat);
        }
    }

    /// Stops connecting. An overlap continues, and keeps the leases while the link reconnects.
    void cancel() {
        if (candidate != null) {
            candidate.discard();
        }
    }

    void close() {
        cancel();
        leavePrevious();
    }

    private void endOverlapLater(int checks) {
        loop.schedule(
                OVERLAP_MS,
                () -> {
                    if (owner.isSettled() || checks == MAX_OVERLAP_CHECKS) {
                        leavePrevious();
                    } else if (previous != null) {
                        endOverlapLater(checks + 1);
                    }
                });
    }

    private void leavePrevious() {
        if (previous != null) {
            leave(previous);
            previous = null;
        }
    }

    private void leave(Transport.Stream stream) {
        stream.send(LEAVE);
        loop.schedule(TIMEOUT_MS, stream::abandon);
    }

    private final class Candidate implements Transport.Listener {
        private final String address;
        private final Redirect redirect;
        private final String clusterId;
        private final Transport.Stream replaced;
        private Transport.@Nullable Stream stream;
        private Transport.@Nullable Listener adopted;

        Candidate(String address, Redirect redirect, String clusterId, Transport.Stream replaced) {
            this.address = address;
            this.redirect = redirect;
            this.clusterId = clusterId;
            this.replaced = replaced;
        }

        @Override
        public void received(ServerFrame frame) {
            if (adopted != null) {
                adopted.received(frame);
            } else if (candidate == this
                    && stream != null
                    && isTarget(frame.getWelcome())
                    && owner.isSettled()) {
                candidate = null;
                hasAdvertisedFailed = false;
                previous = replaced;
                adopted = owner.adopt(address, stream, frame.getWelcome());
                endOverlapLater(1);
            } else {
                discard();
            }
        }

        private boolean isTarget(Welcome welcome) {
            return welcome.getClusterId().equals(clusterId)
                    && redirect.getTargetsList().stream()
                            .anyMatch(target -> target.getNodeNumber() == welcome.getNodeNumber());
        }

        @Override
        public void ended(boolean rejected, String reason) {
            if (adopted != null) {
                adopted.ended(rejected, reason);
            } else {
                LOG.debug("Did not move to {}: {}", address, reason);
                discard();
            }
        }

        void discard() {
            if (candidate == this && stream != null) {
                candidate = null;
                leave(stream);
            }
        }
    }
}
