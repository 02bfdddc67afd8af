package io.mainstay.head.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.head.zookeeper.ReplyOrder.PendingRequest;
import io.mainstay.platform.sim.SimClock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/// Tests when requests start and in which order responses are sent.
class ReplyOrderTest {

    private final List<Integer> sent = new ArrayList<>();
    private final List<String> started = new ArrayList<>();
    private final List<PendingRequest> open = new ArrayList<>();
    private boolean writable = true;
    private boolean mayWrite = true;
    private final ReplyOrder order =
            new ReplyOrder(
                    new SimClock(0),
                    () -> writable,
                    _ -> mayWrite,
                    (response, waited, _) -> sent.add((int) response.readByte()));

    private static ByteBuf response(int number) {
        return Unpooled.wrappedBuffer(new byte[] {(byte) number});
    }

    private void change(String name) {
        order.submitAsync(request -> begin(name, request));
    }

    private void begin(String name, PendingRequest request) {
        started.add(name);
        open.add(request);
    }

    private void read(String name, int number) {
        order.submitRead(
                () -> {
                    started.add(name);
                    return response(number);
                });
    }

    private void complete(int index, int number) {
        open.get(index).complete(response(number));
        order.advance();
    }

    @Test
    void writesArePipelinedAndRespondedToInOrder() {
        change("a");
        change("b");
        assertThat(started).containsExactly("a", "b");
        complete(1, 2);
        assertThat(sent).isEmpty();
        complete(0, 1);
        assertThat(sent).containsExactly(1, 2);
    }

    @Test
    void readWaitsForEarlierWritesAndBlocksLaterOnes() {
        change("a");
        read("read", 2);
        change("b");
        assertThat(started).containsExactly("a");
        complete(0, 1);
        assertThat(started).containsExactly("a", "read", "b");
        assertThat(sent).containsExactly(1, 2);
    }

    @Test
    void writeWaitsForCapacityAndBlocksLaterRequests() {
        order.submitWrite(10, request -> begin("a", request));
        mayWrite = false;
        order.submitWrite(20, request -> begin("b", request));
        change("sync");
        complete(0, 1);
        assertThat(started).containsExactly("a");
        assertThat(sent).containsExactly(1);
        assertThat(order.waitingBytes()).isEqualTo(20);

        mayWrite = true;
        order.advance();
        assertThat(started).containsExactly("a", "b", "sync");
        assertThat(order.waitingBytes()).isZero();
    }

    @Test
    void readsPauseWhileTheChannelIsUnwritable() {
        change("a");
        read("read", 2);
        change("b");
        writable = false;
        complete(0, 1);
        assertThat(started).containsExactly("a");
        assertThat(sent).containsExactly(1);
        writable = true;
        order.advance();
        assertThat(started).containsExactly("a", "read", "b");
        assertThat(sent).containsExactly(1, 2);
    }

    @Test
    void pendingAuthenticationBlocksLaterRequests() {
        change("a");
        order.submitExclusive(request -> begin("proof", request));
        change("b");
        read("read", 4);
        assertThat(started).containsExactly("a");
        complete(0, 1);
        assertThat(started).containsExactly("a", "proof");
        complete(1, 2);
        assertThat(started).containsExactly("a", "proof", "b");
        complete(2, 3);
        assertThat(sent).containsExactly(1, 2, 3, 4);
    }

    @Test
    void lateResponseIsReleased() {
        change("a");
        order.discardAll();
        ByteBuf late = response(1);
        open.getFirst().complete(late);
        assertThat(late.refCnt()).isZero();
        assertThat(order.size()).isZero();
    }
}
