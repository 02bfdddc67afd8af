package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.server.Main;
import io.mainstay.server.node.ServerNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.GZIPOutputStream;

/// Tests `mainstay backup` of a node under client load, and `mainstay restore` of the result.
@Tag("cluster-storage")
class BackupTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String[] QUEUES = {"orders", "invoices", "mails"};

    /// Large enough that the node stores the queue's index in files and has taken a snapshot.
    private static final int BACKLOG = 40_000;

    @TempDir static Path directory;

    @SuppressWarnings("NullAway.Init")
    private static TestNode node;

    @BeforeAll
    static void setUp() throws Exception {
        node = EmbeddedNode.start(directory.resolve("node"), "journal.segment-bytes=16MiB");
        try (Connection connection = connect(node);
                Channel channel = connection.createChannel()) {
            channel.queueDeclare("backlog", true, false, false, null);
            channel.confirmSelect();
            byte[] body = new byte[600];
            for (int i = 0; i < BACKLOG; i++) {
                channel.basicPublish("", "backlog", MessageProperties.PERSISTENT_BASIC, body);
            }
            channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
        }
    }

    @AfterAll
    static void tearDown() {
        if (node != null) {
            node.close();
        }
    }

    private static Connection connect(TestNode to) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHandshakeTimeout((int) TIMEOUT.toMillis());
        factory.setHost("127.0.0.1");
        factory.setPort(to.amqpPort());
        return factory.newConnection();
    }

    private record CommandResult(int exitCode, String output) {}

    private static CommandResult run(String... arguments) {
        StringWriter said = new StringWriter();
        PrintWriter to = new PrintWriter(said, true);
        int code = Main.commandLine(ServerNode::start).setOut(to).setErr(to).execute(arguments);
        return new CommandResult(code, said.toString());
    }

    private static Path backup(String name) {
        Path file = directory.resolve(name);
        CommandResult ended = run("backup", file.toString(), "--server", node.httpUrl());
        assertThat(ended.exitCode()).as(ended.output()).isZero();
        return file;
    }

    private static CommandResult restore(Path file, Path data) {
        return run("restore", file.toString(), "--data", data.toString());
    }

    private static String clusterOf(Path home) throws IOException {
        return Files.readAllLines(home.resolve("data/identity")).stream()
                .filter(line -> line.startsWith("cluster="))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void backupHasEveryConfirmedMessageWithoutGaps() throws Exception {
        AtomicInteger confirmed = new AtomicInteger();
        AtomicInteger stop = new AtomicInteger();
        try (Connection connection = connect(node);
                Channel channel = connection.createChannel()) {
            channel.exchangeDeclare("all", "fanout", true);
            for (String queue : QUEUES) {
                channel.queueDeclare(queue, true, false, false, null);
                channel.queueBind(queue, "all", "");
            }
            channel.confirmSelect();
            Thread publisher = Thread.ofVirtual().start(() -> publish(channel, confirmed, stop));
            Conditions.await("some messages", TIMEOUT, () -> confirmed.get() > 200);
            int before = confirmed.get();
            Path file = backup("under-load.backup");
            stop.set(1);
            publisher.join();

            Path home = directory.resolve("restored");
            // The state left by a restore that was rejected for lack of disk space.
            Files.createDirectories(home.resolve("data"));
            Files.createFile(home.resolve("data/lock"));
            CommandResult restored = restore(file, home.resolve("data"));
            assertThat(restored.exitCode()).as(restored.output()).isZero();
            assertThat(restored.output()).contains("4 queues with ");
            try (TestNode second = EmbeddedNode.start(home)) {
                assertThat(clusterOf(home)).isNotEqualTo(clusterOf(directory.resolve("node")));
                try (Connection reading = connect(second);
                        Channel reader = reading.createChannel()) {
                    for (String queue : QUEUES) {
                        assertThat(drain(reader, queue)).as(queue).isGreaterThanOrEqualTo(before);
                    }
                    assertThat(reader.messageCount("backlog")).isEqualTo(BACKLOG);
                    // The backlog is read from the heap, from index files and from old segments.
                    assertThat(reader.basicGet("backlog", true).getBody()).hasSize(600);
                }
            }
        }
    }

    private static void publish(Channel channel, AtomicInteger confirmed, AtomicInteger stop) {
        try {
            while (stop.get() == 0) {
                int last = confirmed.get() + 20;
                for (int i = confirmed.get(); i < last; i++) {
                    byte[] body = Integer.toString(i).getBytes(StandardCharsets.UTF_8);
                    channel.basicPublish("all", "", MessageProperties.PERSISTENT_BASIC, body);
                }
                channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
                confirmed.set(last);
            }
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /// Drains the queue, checks that the messages are numbered 0, 1, 2 and so on, and returns their
    /// count.
    private static int drain(Channel reader, String queue) throws IOException {
        int count = 0;
        for (GetResponse next = reader.basicGet(queue, true);
                next != null;
                next = reader.basicGet(queue, true)) {
            assertThat(new String(next.getBody(), StandardCharsets.UTF_8)).isEqualTo("" + count);
            count++;
        }
        return count;
    }

    @Test
    @LongTest
    void incompleteBackupIsRejectedAndNothingIsReplaced() throws Exception {
        Path whole = backup("whole.backup");
        assertThat(run("restore", "--check", whole.toString()).output()).contains("is complete");
        assertThat(run("backup", whole.toString(), "--server", node.httpUrl()).output())
                .contains("already exists");

        byte[] bytes = Files.readAllBytes(whole);
        Path other = directory.resolve("other.backup");
        Files.write(other, Arrays.copyOf(bytes, bytes.length - 9));
        assertThat(run("restore", "--check", other.toString()).output()).contains("is truncated");
        byte[] flipped = bytes.clone();
        flipped[bytes.length / 2] ^= 1;
        Files.write(other, flipped);
        assertThat(run("restore", "--check", other.toString()).output()).contains("is corrupt");
        assertThat(restore(other, directory.resolve("partial")).output())
                .contains("is corrupt", "holds an unfinished restore");
        assertThat(run("restore", "--check", directory.toString()).output())
                .contains(directory + " is a directory");
        Files.writeString(other, "{\"queues\": []}");
        assertThat(run("restore", "--check", other.toString()).output())
                .contains("is not a Mainstay backup");
        try (var compressed = new GZIPOutputStream(Files.newOutputStream(other))) {
            compressed.write(bytes);
        }
        assertThat(run("restore", "--check", other.toString()).output())
                .contains("compressed with gzip");
        assertThat(run("restore", "--check", directory.resolve("none").toString()).exitCode())
                .isEqualTo(5);

        Path used = directory.resolve("node/data");
        assertThat(restore(whole, used).output()).contains("is not empty");
    }

    /// The restore reads from a pipe, so the test can keep it half-finished for as long as it
    /// needs.
    @Test
    @LongTest
    void killedRestoreLeavesNoNodeAndCanBeRepeated() throws Exception {
        byte[] whole = Files.readAllBytes(backup("killed.backup"));
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
        Path home = directory.resolve("killed");
        Path data = home.resolve("data");
        CliRunner.RunningCommand restoring =
                new CliRunner(directory)
                        .start(
                                Map.of(),
                                null,
                                "restore",
                                pipe.toString(),
                                "--data",
                                data.toString());
        try (OutputStream half = Files.newOutputStream(pipe)) {
            half.write(whole, 0, whole.length / 2);
            Conditions.await(
                    "the journal to be written",
                    TIMEOUT,
                    () -> Files.exists(data.resolve("journal")));
            restoring.process().destroyForcibly().waitFor();
        } catch (IOException killedWhileItWasWritten) {
            assertThat(restoring.process().isAlive()).isFalse();
        }

        assertThat(run("start", "--data", data.toString()).output())
                .contains("a restore into")
                .contains("did not finish");
        CommandResult again = restore(directory.resolve("killed.backup"), data);
        assertThat(again.exitCode()).as(again.output()).isZero();
        assertThat(again.output()).contains("queues with ");
    }

    @Test
    @LongTest
    void clientThatDisconnectsMidBackupDoesNotBlockTheNextBackup() throws Exception {
        try (Socket socket = new Socket("127.0.0.1", port())) {
            socket.setReceiveBufferSize(4096);
            OutputStream out = socket.getOutputStream();
            out.write(
                    "GET /api/v1/backup HTTP/1.1\r\nHost: localhost\r\n\r\n"
                            .getBytes(StandardCharsets.US_ASCII));
            InputStream in = socket.getInputStream();
            assertThat(new String(in.readNBytes(12), StandardCharsets.US_ASCII)).endsWith(" 200");
            assertThat(TestHttp.get(node.httpUrl() + "/api/v1/backup").body())
                    .contains("is already in progress");
        }
        Conditions.await(
                "the node to notice",
                TIMEOUT,
                () ->
                        run(
                                                "backup",
                                                "--force",
                                                directory.resolve("next.backup").toString(),
                                                "--server",
                                                node.httpUrl())
                                        .exitCode()
                                == 0);
    }

    private static int port() {
        return java.net.URI.create(node.httpUrl()).getPort();
    }
}
