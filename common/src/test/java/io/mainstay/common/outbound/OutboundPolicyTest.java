package io.mainstay.common.outbound;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;

/// Tests the policy's decisions only: nothing resolves a name or opens a connection.
class OutboundPolicyTest {

    private static final InetAddress LOCAL_ADDRESS = InetAddress.ofLiteral("192.0.2.10");

    private static final List<IpNetwork> PROBE_NETWORKS =
            Stream.of("198.51.100.0/25", "169.254.0.0/16", "2001:db8::/33")
                    .map(IpNetwork::parse)
                    .toList();

    private static OutboundPolicy policy(boolean loopbackOnly, String... allowList) {
        return new OutboundPolicy(
                List.of(allowList), loopbackOnly, port -> port == 8700, LOCAL_ADDRESS::equals);
    }

    @ParameterizedTest
    @CsvSource({
        // address, port, node on loopback only, named by an operator, allowed
        "192.0.2.7, 8700, false, false, true",
        "10.0.0.7, 80, true, false, true",
        "192.0.2.7, 0, true, true, false",
        "169.254.10.20, 80, true, true, false",
        "fe80::9, 80, true, true, false",
        "224.0.0.9, 80, true, true, false",
        "0.0.0.0, 80, true, true, false",
        "127.0.0.1, 8700, true, true, false",
        "127.0.0.2, 8700, false, true, false",
        "192.0.2.10, 8700, false, true, false",
        "192.0.2.10, 80, false, false, true",
        "127.0.0.2, 80, true, false, true",
        "127.0.0.2, 80, false, true, true",
        "127.0.0.2, 80, false, false, false",
        "::ffff:127.0.0.1, 80, false, false, false"
    })
    void withoutAnAllowListOnlyTheFixedRulesApply(
            String address, int port, boolean loopbackOnly, boolean configured, boolean allowed) {
        assertThat(
                        policy(loopbackOnly)
                                .rejectionReason(
                                        "orders", InetAddress.ofLiteral(address), port, configured)
                                .isEmpty())
                .isEqualTo(allowed);
    }

    @ParameterizedTest
    @CsvSource({
        // host, the address that it resolved to, port, allowed
        "orders, 10.1.2.3, 80, true",
        "orders, 10.2.0.1, 80, false",
        "10.1.2.3, 10.2.0.1, 80, false",
        "orders, 192.0.2.1, 8080, true",
        "orders, 192.0.2.1, 8081, false",
        "orders, fd00::1, 443, true",
        "orders, fd00::1, 80, false",
        "orders, 2001:db8::1, 80, true",
        "LOGIN.example, 203.0.113.1, 443, true",
        "login.example, 203.0.113.1, 80, false",
        "x.login.example, 203.0.113.1, 443, false",
        "login.example, 169.254.10.20, 443, false",
        "login.example, 127.0.0.1, 443, false"
    })
    void anAllowListNarrowsTheFixedRules(String host, String address, int port, boolean allowed) {
        OutboundPolicy policy =
                policy(
                        false,
                        "10.1.0.0/16",
                        "192.0.2.1:8080",
                        "[fd00::/8]:443",
                        "2001:db8::1",
                        "login.example:443",
                        "169.254.0.0/16");

        assertThat(
                        policy.rejectionReason(host, InetAddress.ofLiteral(address), port, false)
                                .isEmpty())
                .isEqualTo(allowed);
    }

    @Test
    void anUnresolvedHostMustBeListedByName() {
        assertThat(policy(false).unresolvedRejectionReason("a.example", 443)).isEmpty();
        assertThat(policy(false, "a.example").unresolvedRejectionReason("a.example", 443))
                .isEmpty();
        assertThat(policy(false, "0.0.0.0/0").unresolvedRejectionReason("a.example", 443))
                .isPresent();
    }

    @ParameterizedTest
    @CsvSource({
        // declared address, source address, whether it is probed
        "192.0.2.1, 192.0.2.1, true",
        "192.0.2.1, 192.0.2.2, false",
        "192.0.2.1, '', false",
        "127.0.0.1, 127.0.0.1, true",
        "127.0.0.1, 192.0.2.1, false",
        "127.0.0.2, 127.0.0.1, false",
        "192.0.2.10, 127.0.0.1, true",
        "192.0.2.10, 192.0.2.1, false",
        "::1, 0:0:0:0:0:0:0:1, true",
        "198.51.100.7, 192.0.2.1, true",
        "198.51.100.200, 192.0.2.1, false",
        "2001:db8::7, '', true",
        "2001:db8:8000::7, '', false",
        "169.254.169.254, 169.254.169.254, false",
        "::ffff:169.254.169.254, '', false",
        "fe80::1, fe80::1, false",
        "224.0.0.1, 224.0.0.1, false",
        "0.0.0.0, 0.0.0.0, false",
        "255.255.255.255, 255.255.255.255, false",
        "localhost, 127.0.0.1, false",
        "some.example, 192.0.2.1, false",
        "'', 127.0.0.1, false"
    })
    void probesGoOnlyToTheHeartbeatSourceOrListedNetworks(
            String declared, String source, boolean probed) {
        assertThat(policy(false).probeTarget(declared, 80, source, PROBE_NETWORKS).isPresent())
                .isEqualTo(probed);
    }

    @Test
    void probesFollowTheAllowList() {
        OutboundPolicy policy = policy(false, "192.0.2.1");

        assertThat(policy.probeTarget("192.0.2.1", 80, "192.0.2.1", PROBE_NETWORKS)).isPresent();
        assertThat(policy.probeTarget("192.0.2.2", 80, "192.0.2.2", PROBE_NETWORKS)).isEmpty();
        assertThat(policy.probeTarget("198.51.100.7", 80, "", PROBE_NETWORKS)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.0/33", "10.0.0.0/-1", "10.0.0.0/x", "shop.example/8", "", "/"})
    void invalidNetworksAreRejected(String text) {
        assertThatThrownBy(() -> IpNetwork.parse(text)).hasMessageContaining("allowed:");
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.256", "a:0", "a:65536", "*.example", "http://a", ":80"})
    void invalidTargetsAreRejected(String text) {
        assertThatThrownBy(() -> policy(false, text)).hasMessageContaining("allowed:");
    }
}
