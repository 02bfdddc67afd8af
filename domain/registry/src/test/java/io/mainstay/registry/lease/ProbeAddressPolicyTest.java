package io.mainstay.registry.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetAddress;
import java.util.List;

/// Opens no connections: the policy only decides which address would be probed.
class ProbeAddressPolicyTest {

    private static final InetAddress LOCAL_ADDRESS = InetAddress.ofLiteral("192.0.2.10");

    private static final ProbeAddressPolicy POLICY =
            new ProbeAddressPolicy(
                    List.of(
                            ProbeAddressPolicy.Network.parse("198.51.100.0/25"),
                            ProbeAddressPolicy.Network.parse("169.254.0.0/16"),
                            ProbeAddressPolicy.Network.parse("2001:db8::/33")),
                    LOCAL_ADDRESS::equals);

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
    void allowsOnlyHeartbeatSourceOrListedNetworks(String declared, String from, boolean probed) {
        assertThat(POLICY.target(declared, from).isPresent()).isEqualTo(probed);
    }

    @Test
    void singleAddressIsValidNetwork() {
        ProbeAddressPolicy.Network one = ProbeAddressPolicy.Network.parse("192.0.2.1");
        assertThat(one.contains(InetAddress.ofLiteral("192.0.2.1"))).isTrue();
        assertThat(one.contains(InetAddress.ofLiteral("192.0.2.0"))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.0/33", "10.0.0.0/-1", "10.0.0.0/x", "shop.example/8", "", "/"})
    void invalidNetworkIsRejectedWithMessage(String text) {
        assertThatThrownBy(() -> ProbeAddressPolicy.Network.parse(text))
                .hasMessageContaining("allowed:");
    }
}
