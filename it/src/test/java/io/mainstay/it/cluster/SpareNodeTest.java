package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.Program;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Of four nodes three have copies of queues. The fourth takes the place of one of them, or its copies only, and leaders go where there is less to do, while clients publish and consume.
@EnabledIfSystemProperty(named = "mainstay.long", matches = "true")
class SpareNodeTest {

    private static final Duration LONG = Duration.ofSeconds(120);
    private static final int PER_SECOND = 300;

    private static final Pattern MOVED =
            Pattern.compile("\"name\"\\s*:\\s*\"one\",\\s*\"copies\"\\s*:\\s*false");

    @TempDir Path folder;

    private Program.Ended ask(NodeProcess node, String... command) throws Exception {
        Program.Ended ended =
                new Program(folder).run(Map.of("MAINSTAY_SERVER", node.httpUrl()), command);
        assertThat(ended.exitCode()).as(ended.toString()).isZero();
        return ended;
    }

    @Test
    void takesThePlaceOfAnother() throws Exception {
        try (ThreeNodes cluster = new ThreeNodes(folder)) {
            NodeProcess one = cluster.nodes().get(0);
            NodeProcess two = cluster.nodes().get(1);
            NodeProcess three = cluster.nodes().get(2);
            NodeProcess four = cluster.join("four");
            try (CheckedQueue queue =
                    new CheckedQueue("orders", one.amqpPort(), three.amqpPort(), PER_SECOND)) {
                assertThat(ask(one, "cluster", "replace", "two", "--dry-run").out())
                        .contains("four takes its place");
                ask(one, "cluster", "replace", "two", "--yes");
                Conditions.await("the end of its process", LONG, () -> !two.process().isAlive());
                assertThat(four.process().log()).contains("this one starts anew");
                cluster.awaitVoters();
                cluster.awaitHealth();
                assertThat(ask(one, "cluster", "rebalance", "--dry-run").out())
                        .containsAnyOf("WILL BE LED BY", "about the same");
                ask(three, "cluster", "rebalance");
                ask(three, "cluster", "drain", "one");
                queue.end();
                assertThat(queue.noticed).isEmpty();
            }
        }
    }

    @Test
    void takesTheCopiesOfAnotherThatStays() throws Exception {
        try (ThreeNodes cluster = new ThreeNodes(folder)) {
            NodeProcess one = cluster.nodes().get(0);
            NodeProcess two = cluster.nodes().get(1);
            NodeProcess three = cluster.nodes().get(2);
            NodeProcess four = cluster.join("four");
            String[] move = {"cluster", "move-copies", "one", "--to", "four"};
            try (CheckedQueue queue =
                    new CheckedQueue("orders", two.amqpPort(), three.amqpPort(), PER_SECOND)) {
                assertThat(ask(two, with(move, "--dry-run")).out()).contains("four starts anew");
                ask(two, with(move, "--yes", "--no-wait"));
                awaitLog(four, "this one starts anew, and gets them");
                awaitLog(one, "this one starts anew, without them");
                awaitMoved(two);
                assertThat(ask(two, "cluster", "move-copies", "--dry-run").out())
                        .containsPattern("one +no ")
                        .containsPattern("four +yes ");
                queue.end();
                assertThat(queue.noticed).isEmpty();
            }
            // A start does not bring them back.
            assertThat(one.terminate()).isTrue();
            one.restart();
            awaitMoved(two);
        }
    }

    /// Somebody takes the move back, then the node that gets the copies is killed, and the one that gives them.
    @Test
    void aMoveOutlivesTheNodesThatItConcerns() throws Exception {
        try (ThreeNodes cluster = new ThreeNodes(folder, "cluster.copy-bytes-per-second=1MiB")) {
            NodeProcess one = cluster.nodes().get(0);
            NodeProcess two = cluster.nodes().get(1);
            NodeProcess three = cluster.nodes().get(2);
            NodeProcess four = cluster.join("four");
            try (Ballast ballast = new Ballast(three.amqpPort());
                    CheckedQueue queue =
                            new CheckedQueue(
                                    "orders", two.amqpPort(), three.amqpPort(), PER_SECOND)) {
                String[] move = {"cluster", "move-copies", "one", "--to", "four", "--yes"};
                Program.Started waiting =
                        new Program(folder)
                                .start(Map.of("MAINSTAY_SERVER", two.httpUrl()), null, move);
                awaitHalfWay(two);
                ask(two, "cluster", "move-copies", "one", "--undo");
                assertThat(waiting.await().err()).contains("the copies of one stay there");
                awaitMoving(two, "\"moving\":\"\"");
                cluster.awaitHealth();

                ask(two, with(move, "--no-wait"));
                awaitHalfWay(two);
                four.kill();
                awaitMoving(two, "Itisaway:theymoveonwhenitisback.");
                assertThat(ask(two, "cluster", "status").out())
                        .contains("mainstay cluster move-copies one --undo");
                four.restart();
                awaitHalfWay(two);
                one.kill();
                awaitMoving(two, "\"name\":\"one\",\"state\":\"away\"");
                one.restart();
                awaitMoved(two);
                queue.end();
                assertThat(queue.noticed).isEmpty();
                ballast.awaitWhole();
            }
        }
    }

    /// The fourth node has some of the copies, and not all.
    private static void awaitHalfWay(NodeProcess asked) {
        awaitMoving(asked, "movetofour,whichhasthoseof[1-7]of8raftgroups");
    }

    private static void awaitMoving(NodeProcess asked, String pattern) {
        Pattern sought = Pattern.compile(pattern);
        Conditions.await(
                pattern,
                LONG,
                () ->
                        sought.matcher(
                                        TestHttp.get(asked.httpUrl() + "/api/v1/cluster")
                                                .body()
                                                .replaceAll("\\s", ""))
                                .find());
    }

    /// All nodes are there, and the first one has no copies.
    private static void awaitMoved(NodeProcess asked) {
        Conditions.await(
                "copies that are elsewhere",
                LONG,
                () -> {
                    String places = TestHttp.get(asked.httpUrl() + "/api/v1/cluster/copies").body();
                    return places.replaceAll("\\s", "").contains("\"objection\":\"\"")
                            && MOVED.matcher(places).find();
                });
    }

    private static String[] with(String[] words, String... more) {
        return Stream.concat(Stream.of(words), Stream.of(more)).toArray(String[]::new);
    }

    private static void awaitLog(NodeProcess node, String sentence) {
        Conditions.await(sentence, LONG, () -> node.process().log().contains(sentence));
    }
}
