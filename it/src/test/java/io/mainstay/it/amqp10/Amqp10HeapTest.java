package io.mainstay.it.amqp10;

import static io.mainstay.it.amqp10.RawAmqp10Client.flow;
import static io.mainstay.it.amqp10.RawAmqp10Client.receiver;
import static io.mainstay.it.amqp10.RawAmqp10Client.sender;
import static io.mainstay.it.amqp10.RawAmqp10Client.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Sends large messages through a node with a small heap.
@LongTest
class Amqp10HeapTest {
    private static final int FRAME_BYTES = 56_000;

    private final byte[] message = RawAmqp10Client.encode(new Data(new byte[15 << 20]));
    private final List<RawAmqp10Client> clients = new ArrayList<>();
    private NodeProcess node;

    @BeforeEach
    void start(@TempDir Path home) throws Exception {
        node =
                NodeProcess.start(
                        JavaProcess.sameJava(),
                        List.of(
                                "-Xmx256m",
                                "-XX:+ExitOnOutOfMemoryError",
                                NodeProcess.C1_ONLY_FLAG),
                        home);
    }

    @AfterEach
    void stop() throws IOException {
        for (RawAmqp10Client client : clients) {
            client.close();
        }
        node.close();
    }

    @Test
    void concurrentUploadsAreAcceptedOrGetAnError() throws Exception {
        List<Callable<Object>> uploads = new ArrayList<>();
        for (int i = 0; i < 24; i++) {
            RawAmqp10Client client = publisher();
            uploads.add(() -> outcome(upload(client, true)));
        }
        try (ExecutorService senders = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Object> result : senders.invokeAll(uploads)) {
                assertThat(result.get())
                        .isIn(Accepted.getInstance(), AmqpError.RESOURCE_LIMIT_EXCEEDED);
            }
        }
        assertThat(outcome(upload(publisher(), true))).isEqualTo(Accepted.getInstance());
    }

    @Test
    void stalledUploadsMakeRoomForOthers() throws Exception {
        for (int i = 0; i < 4; i++) {
            upload(publisher(), false);
        }
        assertThat(outcome(clients.getFirst())).isEqualTo(AmqpError.RESOURCE_LIMIT_EXCEEDED);
        assertThat(outcome(upload(publisher(), true))).isEqualTo(Accepted.getInstance());
    }

    @Test
    void stalledConsumersMakeRoomForOthers() throws Exception {
        List<RawAmqp10Client> consumers = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            assertThat(outcome(upload(publisher(), true))).isEqualTo(Accepted.getInstance());
        }
        // The sixth gets its first frame only after another has been closed.
        for (int i = 0; i < 6; i++) {
            RawAmqp10Client client = connect();
            consumers.add(client);
            client.send(receiver(0, new Source().setAddress("large"))).expect(Attach.class);
            client.send(flow(0, 1).setHandle(0).setLinkCredit(1)).expect(Transfer.class);
        }
        assertThat(outcome(consumers.getFirst())).isEqualTo(AmqpError.RESOURCE_LIMIT_EXCEEDED);
    }

    private RawAmqp10Client connect() throws Exception {
        clients.add(RawAmqp10Client.open(node.port("amqp"), 0));
        return clients.getLast();
    }

    private RawAmqp10Client publisher() throws Exception {
        RawAmqp10Client client = connect();
        client.send(sender(0, new Target().setAddress("large"))).expect(Attach.class);
        long credit;
        do {
            credit = client.expect(Flow.class).getLinkCredit();
        } while (credit == 0);
        return client;
    }

    private RawAmqp10Client upload(RawAmqp10Client client, boolean complete) {
        try {
            for (int from = 0; from < message.length; from += FRAME_BYTES) {
                int to = Math.min(message.length, from + FRAME_BYTES);
                client.send(
                        transfer(0, 0).setMore(to < message.length || !complete),
                        Arrays.copyOfRange(message, from, to));
            }
        } catch (IOException closed) {
            // The error is still readable.
        }
        return client;
    }

    private static Object outcome(RawAmqp10Client client) throws Exception {
        return switch (client.expect(Object.class)) {
            case Disposition disposition -> disposition.getState();
            case Close close -> close.getError().getCondition();
            default -> outcome(client);
        };
    }
}
