package io.mainstay.access.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.util.List;

class NetworkRulesTest {

    private static NetworkClient kafka(String address) {
        return new NetworkClient(ClientProtocol.KAFKA, InetAddress.ofLiteral(address));
    }

    private static NetworkRule rule(String network, Role role, String namespace) {
        return new NetworkRule(
                ClientProtocol.KAFKA, NetworkRule.normalize(network), role, namespace);
    }

    @Test
    void theMostSpecificRuleOfTheProtocolDecides() {
        NetworkRules rules =
                NetworkRules.NONE.with(
                        List.of(
                                rule("10.0.0.0/8", Role.VIEWER, "default"),
                                rule("10.1.0.0/16", Role.SERVICE, "team-a"),
                                rule("fd00::/8", Role.OPERATOR, "team-b")));

        Principal admitted = rules.admit(kafka("10.1.2.3"));

        assertThat(admitted.role()).isEqualTo(Role.SERVICE);
        assertThat(admitted.home()).isEqualTo("team-a");
        assertThat(admitted.namespaces()).containsExactly("team-a");
        assertThat(rules.admit(kafka("10.2.0.1")).role()).isEqualTo(Role.VIEWER);
        assertThat(rules.admit(kafka("fd00::7")).home()).isEqualTo("team-b");
        assertThat(rules.admit(kafka("11.1.2.3"))).isNull();
        assertThat(
                        rules.admit(
                                new NetworkClient(
                                        ClientProtocol.DTM, InetAddress.ofLiteral("10.1.2.3"))))
                .isNull();
    }

    @Test
    void aNetworkHasOneSpellingAndNoHostBits() {
        assertThat(NetworkRule.normalize("10.1.2.3")).isEqualTo("10.1.2.3/32");
        assertThat(NetworkRule.normalize("FD00:0::/8"))
                .isEqualTo(NetworkRule.normalize("fd00::/8"));
        for (String invalid : List.of("10.1.2.0/2", "10.1.0.0/33", "example.com", "")) {
            assertThatThrownBy(() -> NetworkRule.normalize(invalid))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }
}
