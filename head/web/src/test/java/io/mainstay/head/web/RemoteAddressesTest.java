package io.mainstay.head.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.head.base.GuestRule;
import io.vertx.core.net.SocketAddress;

import org.junit.jupiter.api.Test;

import java.net.InetSocketAddress;

class RemoteAddressesTest {

    @Test
    void ipAddressIsConvertedUnchanged() {
        for (String address : new String[] {"127.0.0.1", "10.0.0.1", "2001:db8:0:0:0:0:0:1"}) {
            assertThat(RemoteAddresses.of(SocketAddress.inetSocketAddress(7, address)))
                    .isInstanceOfSatisfying(
                            InetSocketAddress.class,
                            remote -> {
                                assertThat(remote.getAddress().getHostAddress()).isEqualTo(address);
                                assertThat(remote.getPort()).isEqualTo(7);
                            });
        }
    }

    @Test
    void nonNetworkSocketHasNoAddress() {
        assertThat(RemoteAddresses.of(SocketAddress.domainSocketAddress("/tmp/here"))).isNull();
    }

    @Test
    void guestRuleAppliesToTheConvertedAddress() {
        assertThat(
                        GuestRule.isAllowed(
                                "guest",
                                RemoteAddresses.of(SocketAddress.inetSocketAddress(1, "::1"))))
                .isTrue();
        assertThat(
                        GuestRule.isAllowed(
                                "guest",
                                RemoteAddresses.of(SocketAddress.inetSocketAddress(1, "10.0.0.1"))))
                .isFalse();
    }
}
