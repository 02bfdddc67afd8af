package io.mainstay.head.base;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;

class GuestRuleTest {

    /// Parses an IP literal, without a DNS lookup.
    private static InetSocketAddress at(String address) throws UnknownHostException {
        return new InetSocketAddress(InetAddress.getByName(address), 1);
    }

    @Test
    void onlyGuestIsRestrictedToLoopback() throws Exception {
        for (String near : new String[] {"127.0.0.1", "127.8.8.8", "::1"}) {
            assertThat(GuestRule.isAllowed("guest", at(near))).isTrue();
        }
        for (String far : new String[] {"10.0.0.1", "192.168.1.2", "2001:db8::1"}) {
            assertThat(GuestRule.isAllowed("guest", at(far))).isFalse();
            assertThat(GuestRule.isAllowed("ann", at(far))).isTrue();
        }
    }
}
