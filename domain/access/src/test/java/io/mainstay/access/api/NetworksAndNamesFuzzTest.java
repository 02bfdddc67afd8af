package io.mainstay.access.api;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.common.QualifiedName;
import io.mainstay.common.outbound.OutboundPolicy;
import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

import java.util.List;

/// Also fuzzes parsers of `common`, which cannot depend on the fuzzer.
class NetworksAndNamesFuzzTest {

    @Test
    void networksHaveOneSpelling() throws Exception {
        Fuzzer.ofText("10.1.0.0/16", "fd00::/8", "127.0.0.1", "::ffff:10.0.0.0/8")
                .rejectingWith(IllegalArgumentException.class)
                .run(
                        2_000,
                        input -> {
                            String network = NetworkRule.normalize(new String(input, UTF_8));
                            assertThat(NetworkRule.normalize(network)).isEqualTo(network);
                        });
    }

    @Test
    void allowedTargets() throws Exception {
        Fuzzer.ofText("10.1.0.0/16", "[fd00::/8]:443", "login.example.com:443")
                .run(1_000, input -> OutboundPolicy.validate(List.of(new String(input, UTF_8))));
    }

    @Test
    void qualifiedNamesStayInTheirNamespace() throws Exception {
        Fuzzer.ofText("orders", "a\1team-b\1orders")
                .run(
                        2_000,
                        input -> {
                            String name = new String(input, UTF_8);
                            for (String namespace :
                                    QualifiedName.isReserved(name)
                                            ? List.of("team-a")
                                            : List.of("team-a", "default")) {
                                String stored = QualifiedName.of(namespace, name);
                                assertThat(QualifiedName.namespaceOf(stored)).isEqualTo(namespace);
                                assertThat(QualifiedName.nameOf(stored)).isEqualTo(name);
                                assertThat(QualifiedName.isIn("team-b", stored)).isFalse();
                            }
                        });
    }
}
