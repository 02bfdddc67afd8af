package io.mainstay.head.gateway.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.head.base.Endpoint;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.util.List;

/// Tests the guard's decisions only; nothing opens a connection.
class UpstreamAddressGuardTest {

    private static final List<Endpoint> OWN =
            List.of(new Endpoint("http", "http", "127.0.0.1", 8700));

    private static UpstreamAddressGuard guard(boolean loopback) {
        return new UpstreamAddressGuard(() -> OWN, loopback, InetAddress::isLoopbackAddress);
    }

    private static InetAddress address(int... bytes) throws Exception {
        byte[] raw = new byte[bytes.length];
        for (int i = 0; i < bytes.length; i++) {
            raw[i] = (byte) bytes[i];
        }
        return InetAddress.getByAddress(raw);
    }

    @Test
    void ownPortsAreForbiddenEvenIfConfigured() throws Exception {
        for (boolean loopback : new boolean[] {true, false}) {
            assertThat(guard(loopback).rejectionReason(address(127, 0, 0, 1), 8700, true))
                    .isEqualTo("port 8700 is one of this node's own ports");
        }
        assertThat(guard(false).rejectionReason(address(192, 0, 2, 1), 8700, false)).isEmpty();
    }

    @Test
    void loopbackIsAllowedOnlyForALoopbackGatewayOrAConfiguredAddress() throws Exception {
        InetAddress loopback = address(127, 0, 0, 2);
        assertThat(guard(true).rejectionReason(loopback, 80, false)).isEmpty();
        assertThat(guard(false).rejectionReason(loopback, 80, true)).isEmpty();
        assertThat(guard(false).rejectionReason(loopback, 80, false))
                .contains("its own machine only");
        InetAddress mapped = address(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255, 127, 0, 0, 1);
        assertThat(guard(false).rejectionReason(mapped, 80, false))
                .contains("its own machine only");
    }

    @Test
    void nonServerAddressesAreRejected() throws Exception {
        UpstreamAddressGuard guard = guard(true);
        assertThat(guard.rejectionReason(address(169, 254, 1, 1), 80, true)).contains("link-local");
        assertThat(guard.rejectionReason(address(224, 0, 0, 1), 80, true)).contains("no server");
        assertThat(guard.rejectionReason(address(0, 0, 0, 0), 80, true)).contains("no server");
        assertThat(
                        guard.rejectionReason(
                                address(0xfe, 0x80, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1),
                                80,
                                true))
                .contains("link-local");
    }
}
