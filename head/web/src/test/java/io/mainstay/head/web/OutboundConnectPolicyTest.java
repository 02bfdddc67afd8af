package io.mainstay.head.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.head.base.Endpoint;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/// Tests which addresses the policy allows. No connections are made.
class OutboundConnectPolicyTest {

    private static final List<Endpoint> OWN =
            List.of(new Endpoint("http", "http", "127.0.0.1", 8700));

    private final OutboundConnectPolicy loopbackNode =
            new OutboundConnectPolicy(true, () -> OWN, List.of());
    private final OutboundConnectPolicy reachableNode =
            new OutboundConnectPolicy(false, () -> OWN, List.of("Localhost:8080", "127.0.0.1"));

    private static InetAddress address(int... bytes) throws UnknownHostException {
        byte[] all = new byte[bytes.length];
        for (int i = 0; i < bytes.length; i++) {
            all[i] = (byte) bytes[i];
        }
        return InetAddress.getByAddress(all);
    }

    private static String rejectionReason(
            OutboundConnectPolicy rule, String host, int port, int... bytes)
            throws UnknownHostException {
        return rule.rejectionReason(host, address(bytes), port).orElse("");
    }

    @Test
    void remoteAddressesAreAllowed() throws UnknownHostException {
        assertThat(rejectionReason(reachableNode, "orders", 8700, 192, 0, 2, 7)).isEmpty();
        assertThat(rejectionReason(loopbackNode, "orders", 80, 10, 0, 0, 7)).isEmpty();
    }

    @Test
    void linkLocalMulticastAndUnspecifiedAddressesAreRejected() throws UnknownHostException {
        assertThat(rejectionReason(loopbackNode, "a", 80, 169, 254, 10, 20)).contains("link-local");
        assertThat(rejectionReason(loopbackNode, "a", 80, 224, 0, 0, 9)).contains("multicast");
        assertThat(rejectionReason(loopbackNode, "a", 80, 0, 0, 0, 0)).contains("unspecified");
        int[] linkLocal = {0xfe, 0x80, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 9};
        assertThat(rejectionReason(loopbackNode, "a", 80, linkLocal)).contains("link-local");
    }

    @Test
    void ownPortsAreRejected() throws UnknownHostException {
        assertThat(rejectionReason(loopbackNode, "localhost", 8700, 127, 0, 0, 1))
                .contains("port of this node");
        assertThat(rejectionReason(reachableNode, "localhost", 8700, 127, 0, 0, 1))
                .contains("port of this node");
    }

    @Test
    void loopbackIsAllowedOnALoopbackNodeOrIfListed() throws UnknownHostException {
        assertThat(rejectionReason(loopbackNode, "localhost", 9000, 127, 0, 0, 1)).isEmpty();
        assertThat(rejectionReason(reachableNode, "localhost", 9000, 127, 0, 0, 1))
                .contains("is not an allowed target");
        assertThat(rejectionReason(reachableNode, "LOCALHOST", 8080, 127, 0, 0, 1)).isEmpty();
        assertThat(rejectionReason(reachableNode, "127.0.0.1", 9000, 127, 0, 0, 1)).isEmpty();
    }
}
