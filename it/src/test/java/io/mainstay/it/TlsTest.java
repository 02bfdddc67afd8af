package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.DemoServiceProcess;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.TestCertificate;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/// Tests TLS on both ports, configured with two keys, and clients that trust a private CA.
@Tag("access")
class TlsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir Path directory;

    private TestNode start(TestCertificate certificate) {
        return EmbeddedNode.start(
                directory.resolve("node"),
                "tls.certificate=" + certificate.certificate(),
                "tls.key=" + certificate.key());
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSA", "EC"})
    @LongTest
    void commandsTrustTheCaTheyAreGivenAndNoOther(String algorithm) throws Exception {
        TestCertificate certificate = TestCertificate.create(directory.resolve("tls"), algorithm);
        InProcessCli program = new InProcessCli(Map.of());
        try (TestNode node = start(certificate)) {
            assertThat(node.httpUrl()).startsWith("https://");
            String ca = certificate.certificate().toString();
            CliRunner.Result trusted =
                    program.run("status", "--server", node.httpUrl(), "--ca", ca);
            assertThat(trusted.exitCode()).as(trusted.err()).isZero();
            assertThat(
                            new CliRunner(directory)
                                    .run(
                                            Map.of("MAINSTAY_CA", ca),
                                            "status",
                                            "--server",
                                            node.httpUrl())
                                    .exitCode())
                    .isZero();
            CliRunner.Result untrusted = program.run("status", "--server", node.httpUrl());
            assertThat(untrusted.exitCode()).isEqualTo(3);
            assertThat(untrusted.err()).contains("is not trusted").contains("--ca");
            CliRunner.Result plain =
                    program.run("status", "--server", node.httpUrl().replace("https", "http"));
            assertThat(plain.exitCode()).isEqualTo(3);
            assertThat(plain.err()).contains("requires TLS", "--server " + node.httpUrl());
        }
    }

    @Test
    @LongTest
    void aStockApplicationRegistersOverTls() throws Exception {
        TestCertificate certificate = TestCertificate.create(directory.resolve("tls"), "RSA");
        try (TestNode node = start(certificate);
                DemoServiceProcess inventory =
                        DemoServiceProcess.launch(
                                JavaProcess.sameJava(),
                                ExamplePaths.demoService(),
                                directory,
                                "inventory",
                                node.eurekaUrl(),
                                "--eureka.client.tls.enabled=true",
                                "--eureka.client.tls.trust-store=file:" + certificate.trustStore(),
                                "--eureka.client.tls.trust-store-type=PKCS12",
                                "--eureka.client.tls.trust-store-password="
                                        + TestCertificate.PASSWORD)) {
            inventory.awaitStarted();
            Conditions.await(
                    "the application to see itself",
                    TIMEOUT,
                    () -> inventory.visibleInstances().equals(Set.of(inventory.id())));
        }
    }

    @Test
    void aFileThatIsMissingIsNamed() throws Exception {
        TestCertificate certificate = TestCertificate.create(directory.resolve("tls"), "EC");
        Path missing = directory.resolve("missing.pem");
        CliRunner.Result ended =
                new CliRunner(directory)
                        .run(
                                Map.of(),
                                "start",
                                "--data",
                                directory.resolve("data").toString(),
                                "-X",
                                "tls.certificate=" + certificate.certificate(),
                                "-X",
                                "tls.key=" + missing);
        assertThat(ended.exitCode()).isEqualTo(1);
        assertThat(ended.err())
                .isEqualTo("mainstay: tls.key: the file " + missing + " does not exist\n");
    }
}
