package io.mainstay.head.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.JvmMemory;
import io.mainstay.common.memory.MemoryTree;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Tests [LoginGuard] and [BufferGuard] in virtual time.
class ConnectionGuardsTest {

    private static final int MIB = 1 << 20;

    /// Allows 1 MiB before logins, 2 MiB of unread output each, and 5.3 MiB in total.
    private final MemoryTree tree = new MemoryTree(JvmMemory.ofHeap(16 * MIB), 0);

    private final ConnectionMemory memory = new ConnectionMemory(tree, "test");

    private final class Client implements TcpConnection {
        final EmbeddedChannel channel = new EmbeddedChannel();
        boolean authenticated;
        long incomplete;
        long flowControlled;
        boolean blocksResponses;

        Client(boolean authenticated) {
            this(authenticated, memory);
        }

        Client(boolean authenticated, ConnectionMemory memory) {
            this.authenticated = authenticated;
            channel.freezeTime();
            channel.pipeline()
                    .addLast(
                            new LoginGuard("test", this, memory),
                            new BufferGuard("test", this, memory));
        }

        Client send(int bytes) {
            incomplete += bytes;
            channel.writeInbound(Unpooled.wrappedBuffer(new byte[bytes]));
            return this;
        }

        boolean isRead() {
            return channel.config().isAutoRead();
        }

        @Override
        public boolean isAuthenticated() {
            return authenticated;
        }

        @Override
        public long incompleteInputBytes() {
            return incomplete;
        }

        @Override
        public long flowControlledBytes() {
            return flowControlled;
        }

        @Override
        public boolean blocksResponses() {
            return blocksResponses;
        }

        @Override
        public void addHandlers(ChannelPipeline pipeline) {}

        @Override
        public void onShutdown() {}
    }

    private static void pass(long seconds, Client... clients) {
        for (int i = 0; i < seconds; i++) {
            for (Client client : clients) {
                client.channel.advanceTimeBy(1, TimeUnit.SECONDS);
                client.channel.runPendingTasks();
            }
        }
    }

    @Test
    void onlyAClientThatDoesNotLogInIsClosedAtTheDeadline() {
        Client silent = new Client(false);
        Client user = new Client(false);
        user.authenticated = true;

        pass(LoginGuard.DEFAULT_TIMEOUT_SECONDS - 1, silent, user);
        assertThat(silent.send(1).channel.isOpen()).isTrue();
        pass(1, silent, user);

        assertThat(silent.channel.isOpen()).isFalse();
        assertThat(user.channel.isOpen()).isTrue();
    }

    @Test
    void inputBehindTheCredentialsWaitsForTheLogin() {
        Client client = new Client(false).send(LoginGuard.MAX_BYTES);
        client.channel.config().setAutoRead(true);
        assertThat(client.isRead()).isFalse();

        client.authenticated = true;
        client.channel.flush();

        assertThat(client.send(4 * MIB).isRead()).isTrue();
        assertThat(client.channel.pipeline().get(LoginGuard.class)).isNull();
    }

    @Test
    void clientsWithoutLoginShareALimitThatSparesOrdinaryLogins() {
        List<Client> crowd =
                Stream.generate(() -> new Client(false).send(MIB / 5)).limit(7).toList();

        assertThat(crowd)
                .extracting(Client::isRead)
                .containsExactly(true, true, true, true, true, false, false);
        assertThat(crowd).allMatch(client -> client.channel.isOpen());
        assertThat(new Client(false).send(LoginGuard.ALLOWANCE_BYTES).isRead()).isTrue();

        Client verified = crowd.get(5);
        verified.authenticated = true;
        verified.channel.flush();
        assertThat(verified.isRead()).isTrue();

        pass(1, crowd.getLast());
        assertThat(crowd.getLast().isRead()).isFalse();
        crowd.getFirst().channel.close();
        pass(1, crowd.getLast());
        assertThat(crowd.getLast().isRead()).isTrue();
    }

    @Test
    void readsAreSmallUntilTheLogin() {
        Client client = new Client(false);
        LoginReadAllocator reads = new LoginReadAllocator();
        client.channel.config().setRecvByteBufAllocator(reads);
        RecvByteBufAllocator.ExtendedHandle handle = reads.newHandle();
        handle.attemptedBytesRead(handle.guess());
        handle.lastBytesRead(handle.guess());
        assertThat(handle.allocate(UnpooledByteBufAllocator.DEFAULT).capacity())
                .isLessThan(LoginGuard.ALLOWANCE_BYTES);

        client.authenticated = true;
        client.channel.flush();

        assertThat(handle.allocate(UnpooledByteBufAllocator.DEFAULT).capacity())
                .isGreaterThan(LoginGuard.ALLOWANCE_BYTES);
    }

    @Test
    void aClientThatDoesNotReadIsThrottledUntilItDoes() {
        Client client = new Client(true);
        client.channel.write(Unpooled.wrappedBuffer(new byte[MIB]));
        assertThat(client.send(1).isRead()).isTrue();

        client.channel.write(Unpooled.wrappedBuffer(new byte[2 * MIB]));
        client.send(1).channel.config().setAutoRead(true);
        assertThat(client.isRead()).isFalse();

        client.channel.flush();
        assertThat(client.isRead()).isTrue();
    }

    /// Closing it would lose the messages that it has acked automatically.
    @Test
    void aSlowConsumerWithinItsFlowControlIsNeitherThrottledNorClosed() {
        Client consumer = new Client(true);
        consumer.flowControlled = 30 * MIB;
        consumer.channel.write(Unpooled.wrappedBuffer(new byte[30 * MIB]));

        pass(2 * BufferGuard.STALL_SECONDS, consumer.send(1));

        assertThat(consumer.isRead()).isTrue();
        assertThat(consumer.channel.isOpen()).isTrue();
    }

    @Test
    void aCrowdOfSmallIncompleteRequestsIsBoundedAndThenClosed() {
        Client[] crowd =
                Stream.generate(() -> new Client(true).send(60 << 10))
                        .limit(1_000)
                        .toArray(Client[]::new);
        assertThat(memory.held().usedBytes()).isBetween(16L * MIB, 22L * MIB);
        assertThat(crowd[0].channel.isOpen()).isTrue();
        assertThat(crowd[999].channel.isOpen()).isFalse();
        assertThat(new Client(true).send(1_000).channel.isOpen()).isTrue();

        pass(BufferGuard.STALL_SECONDS, crowd);
        assertThat(memory.held().isFull()).isFalse();
    }

    @Test
    void aNewRequestWaitsForACrowdOnlyUntilThereIsRoomOrItHasWaitedLong() {
        memory.held().add(15 * MIB);
        Client patient = new Client(true).send(5 << 10);
        assertThat(patient.isRead()).isFalse();
        pass(BufferGuard.STALL_SECONDS, patient);
        assertThat(patient.send(2 << 10).isRead()).isTrue();

        Client lucky = new Client(true).send(5 << 10);
        assertThat(lucky.isRead()).isFalse();
        memory.held().release(15 * MIB);
        pass(1, lucky);
        assertThat(lucky.isRead()).isTrue();
        pass(1, lucky);
        assertThat(memory.held().usedBytes()).isZero();
    }

    @Test
    void aClientThatBlocksResponsesIsClosedOnceItStopsReading() {
        Client client = new Client(true);
        client.blocksResponses = true;
        client.channel.write(Unpooled.wrappedBuffer(new byte[MIB]));
        var output = client.channel.unsafe().outboundBuffer();
        output.addFlush();
        for (int second = 0; second < BufferGuard.STALL_SECONDS; second++) {
            output.progress(BufferGuard.ALLOWANCE_BYTES);
            pass(1, client);
        }
        assertThat(client.channel.isOpen()).isTrue();

        pass(BufferGuard.TURN_SECONDS, client);
        assertThat(client.channel.isOpen()).isFalse();
    }

    @Test
    void aStalledClientIsKeptWhileMemoryIsPlentiful() {
        Client stalled = new Client(true).send(MIB);
        pass(10 * BufferGuard.STALL_SECONDS, stalled);

        assertThat(stalled.channel.isOpen()).isTrue();
    }

    @Test
    void underPressureOnlyLargeClientsThatStallAreClosed() {
        Client stalled = new Client(true).send(MIB * 2 / 3);
        Client small = new Client(true).send(MIB / 10);
        Client progressing = new Client(true).send(MIB * 2 / 3);
        Client backpressured = new Client(true).send(MIB * 2 / 3);
        backpressured.channel.config().setAutoRead(false);

        for (int second = 0; second < BufferGuard.STALL_SECONDS; second++) {
            assertThat(stalled.send(1).channel.isOpen()).isTrue();
            progressing.send(BufferGuard.ALLOWANCE_BYTES / 2);
            pass(1, small, progressing, backpressured, stalled);
        }

        assertThat(List.of(stalled, small, progressing, backpressured))
                .extracting(client -> client.channel.isOpen())
                .containsExactly(false, true, true, true);
        List.of(small, progressing, backpressured).forEach(client -> client.channel.close());
        assertThat(memory.held().usedBytes()).isZero();
    }

    @Test
    void aPausedClientIsClosedOnlyWhileItKeepsThePoolFull() {
        Client paused = new Client(true).send(2 * MIB);
        paused.channel.config().setAutoRead(false);
        pass(2 * BufferGuard.PAUSE_SECONDS, paused);
        assertThat(paused.channel.isOpen()).isTrue();

        memory.held().add(2 * MIB);
        pass(BufferGuard.PAUSE_SECONDS, paused);
        assertThat(paused.channel.isOpen()).isFalse();
    }

    @Test
    void whileMemoryIsFullLargeRequestsAreReadInTurn() {
        memory.held().add(6 * MIB);
        Client first = new Client(true).send(MIB);
        Client second = new Client(true).send(MIB);
        Client third = new Client(true).send(MIB);
        Client small = new Client(true).send(1_000);
        assertThat(List.of(first, second, third, small))
                .extracting(Client::isRead)
                .containsExactly(true, false, false, true);

        first.incomplete = 0;
        first.send(1);
        pass(1, second, third);

        assertThat(List.of(first, second, third))
                .extracting(Client::isRead)
                .containsExactly(true, true, false);
    }

    @Test
    void aClientThatStallsInItsTurnIsClosedButNotThoseThatWait() {
        memory.held().add(6 * MIB);
        Client stalled = new Client(true).send(MIB / 4);
        Client waiting = new Client(true).send(MIB);
        Client last = new Client(true).send(MIB);

        pass(BufferGuard.TURN_SECONDS, waiting, last, stalled);
        waiting.channel.runPendingTasks();
        assertThat(List.of(stalled, waiting, last))
                .extracting(client -> client.channel.isOpen())
                .containsExactly(false, true, true);
        assertThat(List.of(waiting, last)).extracting(Client::isRead).containsExactly(true, false);

        memory.held().release(6 * MIB);
        last.channel.runPendingTasks();
        assertThat(last.isRead()).isTrue();
    }

    @Test
    void aNewClientDoesNotWaitBehindAStalledCrowd() {
        memory.held().add(6 * MIB);
        List<Client> all = new ArrayList<>();
        for (int i = 0; i <= 50; i++) {
            all.add(new Client(true).send(MIB / 8));
        }

        pass(2 * BufferGuard.TURN_SECONDS, all.toArray(Client[]::new));

        assertThat(all.getLast().channel.isOpen()).isTrue();
        assertThat(all.getLast().isRead()).isTrue();
        assertThat(all.get(2).isRead()).isFalse();
    }

    @Test
    void protocolsTakeTurnsOnlyWhileDirectMemoryIsShort() {
        ConnectionMemory other = new ConnectionMemory(tree, "other");
        memory.held().add(5 * MIB);
        Client first = new Client(true).send(MIB / 4);
        Client second = new Client(true, other).send(MIB * 2 / 5);
        assertThat(other.held().isFull()).isTrue();
        assertThat(List.of(first, second)).allMatch(Client::isRead);

        first.send(MIB);
        second.send(MIB);
        assertThat(List.of(first, second)).extracting(Client::isRead).containsExactly(true, false);

        pass(BufferGuard.TURN_SECONDS, second, first);
        second.channel.runPendingTasks();
        assertThat(first.channel.isOpen()).isFalse();
        assertThat(second.channel.isOpen()).isTrue();
        assertThat(second.isRead()).isTrue();
    }
}
