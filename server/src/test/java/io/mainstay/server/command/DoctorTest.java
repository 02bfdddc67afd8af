package io.mainstay.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.head.base.ConfiguredPort;
import io.mainstay.head.base.UserWarningFile;
import io.mainstay.head.rabbitmq.LegacyManagementUsers;
import io.mainstay.server.command.DoctorFinding.Level;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.config.NodeConfig;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/// Triggers each check once. Every failed check must suggest a fix.
class DoctorTest {

    private static final Instant NOW = Instant.parse("2026-03-01T00:00:00Z");

    private static NodeConfig config(Map<String, String> flags) throws Exception {
        return ConfigLoader.load(null, flags, Map.of());
    }

    private static void assertFinding(DoctorFinding finding, String id, Level level) {
        assertThat(finding.id()).isEqualTo(id);
        assertThat(finding.level()).as(finding.cause()).isEqualTo(level);
        assertThat(finding.cause()).isNotBlank();
        assertThat(finding.fix().isEmpty()).isEqualTo(level == Level.OK);
    }

    @Test
    void machineIsChecked() {
        assertFinding(MachineChecks.checkJdk(21), "jdk", Level.BAD);
        assertFinding(MachineChecks.checkJdk(25), "jdk", Level.OK);
        assertFinding(MachineChecks.checkHeap(64 << 20), "heap", Level.WARN);
        assertFinding(MachineChecks.checkProcessors(1), "processors", Level.WARN);
        assertFinding(MachineChecks.checkClock(Instant.EPOCH), "clock", Level.BAD);
        assertFinding(MachineChecks.checkEncoding("ISO-8859-1"), "encoding", Level.WARN);
    }

    @Test
    void openFileLimitIsParsed() {
        String line = "Max open files            %s                 524288               files\n";
        assertFinding(
                MachineChecks.checkOpenFiles(line.formatted("1024")), "open-files", Level.WARN);
        assertFinding(
                MachineChecks.checkOpenFiles(line.formatted("65536")), "open-files", Level.OK);
        assertFinding(
                MachineChecks.checkOpenFiles(line.formatted("unlimited")), "open-files", Level.OK);
        assertFinding(MachineChecks.checkOpenFiles(""), "open-files", Level.OK);
    }

    @Test
    void diskIsChecked(@TempDir Path directory) {
        assertFinding(
                DiskChecks.checkSpace(100 << 20, 256 << 20, 64 << 20), "disk-space", Level.BAD);
        assertFinding(
                DiskChecks.checkSpace(300 << 20, 256 << 20, 64 << 20), "disk-space", Level.WARN);
        assertFinding(DiskChecks.checkSyncLatency(50), "disk-sync", Level.WARN);
        Path missing = directory.resolve("missing");
        assertFinding(DiskChecks.checkWritable(missing, missing), "data-dir", Level.BAD);
        assertThat(DiskChecks.checkAll(missing, 0, 1 << 20)).hasSize(3);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void importedManagementViewersAreNamed(@TempDir Path directory) throws Exception {
        assertThat(UserChecks.checkAll(directory)).isEmpty();
        Files.writeString(directory.resolve(LegacyManagementUsers.FILE), "ann\nbob\n");
        DoctorFinding finding = UserChecks.checkAll(directory).getFirst();
        assertFinding(finding, "management-users", Level.WARN);
        assertThat(finding.cause()).contains("ann, bob");
    }

    @Test
    void usersWithoutRightsInTheirHomeAreNamed(@TempDir Path directory) throws Exception {
        Files.writeString(directory.resolve(UserWarningFile.NO_RIGHTS_IN_HOME.file()), "shop\n");
        DoctorFinding finding = UserChecks.checkAll(directory).getFirst();
        assertFinding(finding, "home-namespaces", Level.WARN);
        assertThat(finding.cause()).endsWith(": shop");
    }

    @Test
    void configurationIsChecked() throws Exception {
        NodeConfig open = config(Map.of("bind", "0.0.0.0", "http.enabled", "false"));
        assertFinding(ConfigChecks.checkBind(open), "bind", Level.WARN);
        assertFinding(ConfigChecks.checkTls(open, NOW), "tls", Level.WARN);
        assertFinding(ConfigChecks.checkConsole(open), "admin", Level.WARN);
        NodeConfig noFile =
                config(Map.of("tls.certificate", "/nowhere/c.pem", "tls.key", "/nowhere/k.pem"));
        assertFinding(ConfigChecks.checkTls(noFile, NOW), "tls", Level.BAD);
    }

    @Test
    void expiringCertificateIsReportedEarly() {
        assertFinding(ConfigChecks.checkExpiry(NOW.minusSeconds(1), NOW), "tls", Level.BAD);
        assertFinding(
                ConfigChecks.checkExpiry(NOW.plus(Duration.ofDays(13)), NOW), "tls", Level.WARN);
        assertFinding(
                ConfigChecks.checkExpiry(NOW.plus(Duration.ofDays(15)), NOW), "tls", Level.OK);
    }

    @Test
    void portInUseIsReported() throws Exception {
        try (ServerSocket owner = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertFinding(
                    ConfigChecks.checkPort(
                            new ConfiguredPort("http", "http.port", owner.getLocalPort()),
                            "127.0.0.1"),
                    "port-http",
                    Level.WARN);
        }
        assertFinding(
                ConfigChecks.checkPort(new ConfiguredPort("http", "http.port", 0), "127.0.0.1"),
                "port-http",
                Level.OK);
    }

    @Test
    void portsOfAllEnabledHeadsAreChecked() throws Exception {
        assertThat(ConfigChecks.checkAll(config(Map.of()), NOW))
                .extracting(DoctorFinding::id)
                .filteredOn(id -> id.startsWith("port-"))
                .contains(
                        "port-http",
                        "port-eureka",
                        "port-grpc",
                        "port-amqp",
                        "port-rabbitmq",
                        "port-rabbitmq-metrics",
                        "port-kafka",
                        "port-zookeeper");
    }
}
