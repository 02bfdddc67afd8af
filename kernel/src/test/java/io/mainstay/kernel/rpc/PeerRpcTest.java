package io.mainstay.kernel.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.codec.Codec;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.rpc.PagedGather.NodePages;
import io.mainstay.platform.sim.SimClock;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Tests three nodes in virtual time.
class PeerRpcTest {

    static final Codec<String> TEXT =
            new Codec<>() {
                @Override
                public ByteBuffer encode(String value) {
                    return ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8));
                }

                @Override
                public String decode(ByteBuffer bytes) {
                    String text = StandardCharsets.UTF_8.decode(bytes).toString();
                    if (text.contains("unreadable")) {
                        throw new IllegalArgumentException(text);
                    }
                    return text;
                }
            };
    private static final RpcMethod<String, String> ECHO =
            new RpcMethod<>(900, RpcMethod.DEFAULT_TIMEOUT_MS, TEXT, TEXT);

    private final SimClock clock = new SimClock(1_700_000_000_000L);
    private final InProcessNodes nodes = new InProcessNodes(clock, 3);
    private final TreeMap<Integer, PeerRpc> rpcs = new TreeMap<>();
    private final List<Optional<String>> received = new ArrayList<>();

    @BeforeEach
    void open() {
        for (int node = 1; node <= 3; node++) {
            int self = node;
            rpcs.put(node, new PeerRpc(nodes.link(node)));
            of(node).serve(
                            ECHO,
                            (from, question, done) ->
                                    done.accept(self + " to " + from + ": " + question));
        }
    }

    private PeerRpc of(int node) {
        return java.util.Objects.requireNonNull(rpcs.get(node));
    }

    private void run(long ms) {
        for (long i = 0; i < ms; i += 100) {
            clock.advance(Duration.ofMillis(100));
            nodes.deliver();
        }
    }

    @Test
    void remoteAndLocalNodesRespond() {
        of(1).call(2, ECHO, "grüß dich", received::add);
        of(1).call(1, ECHO, "me", received::add);
        run(100);
        assertThat(received)
                .containsExactly(Optional.of("1 to 1: me"), Optional.of("2 to 1: grüß dich"));
    }

    @Test
    void nodeThatTimesOutIsReportedAsUnresponsive() {
        nodes.partition(3, 1);
        List<RpcResponses<String>> all = new ArrayList<>();
        of(1).callAll(ECHO, "who?", all::add);
        run(1_500);
        assertThat(all).isEmpty();
        run(1_000);
        assertThat(all).hasSize(1);
        assertThat(all.getFirst().byNode()).containsOnlyKeys(1, 2);
        assertThat(all.getFirst().unresponsive()).containsExactly(3);
    }

    @Test
    void lateResponseIsIgnored() {
        nodes.delay(1_500);
        of(1).call(2, ECHO, "slow", received::add);
        run(5_000);
        assertThat(received).containsExactly(Optional.empty());
    }

    /// Simulates requests from another release.
    @Test
    void unknownOrMalformedRequestFailsImmediately() {
        of(1).call(
                        2,
                        new RpcMethod<>(901, RpcMethod.DEFAULT_TIMEOUT_MS, TEXT, TEXT),
                        "new",
                        received::add);
        of(1).call(2, ECHO, "unreadable", received::add);
        of(2).serve(ECHO, (_, _, done) -> done.accept("an unreadable answer"));
        of(1).call(2, ECHO, "and back", received::add);
        of(1).call(7, ECHO, "nobody", received::add);
        run(100);
        assertThat(received).hasSize(4).containsOnly(Optional.empty());
    }

    @Test
    void oversizedPayloadYieldsNoResponse() {
        of(2).serve(ECHO, (_, _, done) -> done.accept("x".repeat(PeerRpc.MAX_BYTES + 1)));
        of(1).call(2, ECHO, "more", received::add);
        run(100);
        assertThat(received).containsExactly(Optional.empty());
    }

    @Test
    void invalidRequestsAreRejectedWithoutAffectingOthers() {
        List<Boolean> refused = new ArrayList<>();
        for (int length : new int[] {0, 1, 3, 4, 40}) {
            nodes.link(2)
                    .call(1, ByteBuffer.allocate(length), Duration.ofSeconds(1))
                    .whenComplete((_, failure) -> refused.add(failure != null));
        }
        of(1).call(2, ECHO, "still there", received::add);
        run(100);
        assertThat(refused).hasSize(5).containsOnly(true);
        assertThat(received).containsExactly(Optional.of("2 to 1: still there"));
    }

    /// Nodes of different releases call each other, so two methods with one number would handle
    /// each other's requests.
    @Test
    void methodNumbersAreUnique() throws IllegalAccessException {
        List<Integer> numbers = new ArrayList<>();
        for (Field field : RpcMethod.Numbers.class.getFields()) {
            int number = field.getInt(null);
            int kinds = number == RpcMethod.Numbers.COORDINATION_HEARTBEATS ? 8 : 1;
            for (int i = 0; i < kinds; i++) {
                numbers.add(number + i);
            }
        }
        assertThat(numbers).hasSizeGreaterThan(10).doesNotHaveDuplicates();
    }

    @Test
    void pagedGatherReadsEveryPageAndReportsAMissingNode() {
        RpcMethod<Integer, Integer> count =
                new RpcMethod<>(999, RpcMethod.DEFAULT_TIMEOUT_MS, FieldCodec.INT, FieldCodec.INT);
        for (int node = 1; node <= 3; node++) {
            // This node has more pages than a stack has frames.
            int last = node == 1 ? 50_000 : 3;
            of(node).serve(
                            count,
                            (_, after, done) -> done.accept(after + 1 == last ? -1 : after + 1));
        }
        nodes.partition(3, 1);
        CompletableFuture<List<NodePages<Integer>>> all =
                new PagedGather<>(
                                of(1),
                                count,
                                0,
                                pages -> pages.getLast() < 0 ? null : pages.getLast())
                        .from(List.of(3, 2, 1));
        run(3_000);
        assertThat(all).isCompleted();
        assertThat(all.join().get(0).pages()).hasSize(50_000);
        assertThat(all.join().subList(1, 3))
                .containsExactly(
                        new NodePages<>(2, List.of(1, 2, -1), true),
                        new NodePages<>(3, List.of(), false));
    }
}
