package io.mainstay.messaging.topology.state;

import static io.mainstay.messaging.topology.TopologyFixture.VHOST;
import static io.mainstay.messaging.topology.TopologyFixture.bind;
import static io.mainstay.messaging.topology.TopologyFixture.declare;
import static io.mainstay.messaging.topology.TopologyFixture.exchange;
import static io.mainstay.messaging.topology.TopologyFixture.exclusive;
import static io.mainstay.messaging.topology.TopologyFixture.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result;
import io.mainstay.common.Result.Rejected;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange.DeclareExchange;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyChange.DeleteQueue;
import io.mainstay.messaging.api.TopologyChange.DeleteVhost;
import io.mainstay.messaging.api.TopologyChange.PutVhost;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.topology.TopologyFixture;
import io.mainstay.messaging.topology.command.TopologyCommand;
import io.mainstay.messaging.topology.command.TopologyCommand.ApplyChange;
import io.mainstay.messaging.topology.command.TopologyCommand.Boot;
import io.mainstay.messaging.topology.command.TopologyCommand.ConnectionClosed;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

class QueuesTest {

    private final TopologyFixture topology = new TopologyFixture();

    private static DeclareQueue transientQueue(String name) {
        return new DeclareQueue(VHOST, name, false, false, "", FieldTable.EMPTY);
    }

    @Test
    void outcomeContainsTheCurrentQueue() {
        TopologyUpdate first =
                ((Result.Applied<TopologyUpdate>) topology.change(declare("q"))).value();
        assertThat(first.changed()).isTrue();
        assertThat(first.queue()).isEqualTo(topology.queue("q"));
        assertThat(topology.change(declare("q")))
                .isEqualTo(new Result.Applied<>(new TopologyUpdate(first.queue(), false)));
    }

    @Test
    void queueIdsAreNeverReused() {
        Set<Long> ids = new HashSet<>();
        for (int i = 0; i < 50; i++) {
            topology.assertApplied(declare("q"));
            QueueView queue = topology.queue("q");
            assertThat(ids.add(queue.id())).isTrue();
            assertThat(topology.view().queue(queue.id())).isEqualTo(queue);
            topology.assertApplied(new DeleteQueue(VHOST, "q", queue.id()));
            assertThat(topology.view().queue(queue.id())).isNull();
        }
    }

    @Test
    void queuesOfOneEntryHaveDistinctIds() {
        SlotMap slots = new SlotMap(8);
        TopologyMachine machine = new TopologyMachine(() -> slots);
        for (int i = 0; i < 100; i++) {
            machine.apply(7, 0, new ApplyChange(1, declare("q" + i)));
        }
        machine.publish(7);
        Set<Long> ids = new HashSet<>();
        machine.view().vhost(VHOST).queues().forEach(queue -> ids.add(queue.id()));
        assertThat(ids).hasSize(100);
    }

    @Test
    void queueNameDeterminesItsRaftGroup() {
        SlotMap slots = new SlotMap(8);
        Set<Integer> groups = new HashSet<>();
        for (int i = 0; i < 200; i++) {
            topology.assertApplied(declare("q" + i));
            int group = topology.queue("q" + i).group();
            assertThat(group).isEqualTo(slots.groupOf(VHOST, "q" + i));
            groups.add(group);
        }
        assertThat(groups).containsExactlyInAnyOrder(1, 2, 3, 4, 5, 6, 7, 8);
    }

    @Test
    void deleteAffectsOnlyTheGivenIncarnation() {
        topology.assertApplied(declare("q"));
        long first = topology.queue("q").id();
        topology.assertApplied(new DeleteQueue(VHOST, "q", first));
        topology.assertApplied(declare("q"));
        assertThat(topology.change(new DeleteQueue(VHOST, "q", first)))
                .isEqualTo(TopologyUpdate.UNCHANGED);
        assertThat(topology.vhost().queue("q")).isNotNull();
        assertThat(topology.change(new DeleteQueue(VHOST, "none", 1)))
                .isEqualTo(TopologyUpdate.UNCHANGED);
        assertThat(topology.change(new DeleteQueue("none", "q", 1)))
                .isEqualTo(TopologyUpdate.UNCHANGED);
    }

    @Test
    void aQueueOfAnotherConnectionIsLocked() {
        topology.assertApplied(exclusive("q", "connection 1"));
        assertThat(topology.queue("q").durable()).isFalse();
        assertThat(topology.change(exclusive("q", "connection 1")))
                .isInstanceOf(Result.Applied.class);
        String locked =
                "cannot obtain exclusive access to locked queue 'q' in vhost '/'. It could be originally declared on another connection or the"
                        + " exclusive property value does not match that of the original declaration.";
        topology.assertRejected(
                exclusive("q", "connection 2"), MessagingError.RESOURCE_LOCKED, locked);
        topology.assertRejected(transientQueue("q"), MessagingError.RESOURCE_LOCKED, locked);
    }

    @Test
    void inequivalenceIsReportedInRabbitmqWording() {
        topology.assertApplied(declare("q", table("x-message-ttl", 1000)));
        topology.assertRejected(
                new DeclareQueue(VHOST, "q", false, false, "", table("x-message-ttl", 1000)),
                MessagingError.PRECONDITION_FAILED,
                "inequivalent arg 'durable' for queue 'q' in vhost '/': received 'false' but current is 'true'");
        topology.assertRejected(
                new DeclareQueue(VHOST, "q", true, true, "", table("x-message-ttl", 1000)),
                MessagingError.PRECONDITION_FAILED,
                "inequivalent arg 'auto_delete' for queue 'q' in vhost '/': received 'true' but current is 'false'");
        topology.assertRejected(
                declare("q", table("x-message-ttl", 2000L)),
                MessagingError.PRECONDITION_FAILED,
                "inequivalent arg 'x-message-ttl' for queue 'q' in vhost '/': received '2000' but current is '1000'");
        topology.assertRejected(
                declare("q"),
                MessagingError.PRECONDITION_FAILED,
                "inequivalent arg 'x-message-ttl' for queue 'q' in vhost '/': received none but current is the value '1000' of type 'signedint'");
        topology.assertRejected(
                declare("q", table("x-message-ttl", 1000).with("x-queue-type", "quorum")),
                MessagingError.PRECONDITION_FAILED,
                "inequivalent arg 'x-queue-type' for queue 'q' in vhost '/': received 'quorum' but current is 'classic'");
    }

    @Test
    void firstReportedDifferenceMatchesRabbitmq() {
        FieldTable several =
                table("x-message-ttl", 1000)
                        .with("x-dead-letter-exchange", "e")
                        .with("x-max-length", 5);
        topology.assertApplied(declare("classic"));
        assertDifferenceReported(declare("classic", several), "x-message-ttl");
        topology.assertApplied(declare("quorum", table("x-queue-type", "quorum")));
        assertDifferenceReported(
                declare("quorum", several.with("x-queue-type", "quorum")),
                "x-dead-letter-exchange");
    }

    private void assertDifferenceReported(DeclareQueue again, String argument) {
        assertThat(topology.change(again))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejection ->
                                assertThat(rejection.message())
                                        .startsWith("inequivalent arg '" + argument + "'"));
    }

    @Test
    void numbersAreComparedByValueAndUnknownArgumentsNotAtAll() {
        topology.assertApplied(declare("q", table("x-message-ttl", 1000)));
        assertThat(topology.change(declare("q", table("x-message-ttl", 1000L))))
                .isEqualTo(new Result.Applied<>(new TopologyUpdate(topology.queue("q"), false)));
        assertThat(
                        topology.change(
                                declare(
                                        "q",
                                        table("x-message-ttl", (short) 1000)
                                                .with("x-mine", "?")
                                                .with("x-queue-type", "classic"))))
                .isEqualTo(new Result.Applied<>(new TopologyUpdate(topology.queue("q"), false)));
    }

    @Test
    void bootDeletesNonDurableResources() {
        topology.assertApplied(declare("durable"));
        topology.assertApplied(transientQueue("transient"));
        topology.assertApplied(exclusive("exclusive", "c"));
        topology.assertApplied(exchange("e", "direct"));
        topology.assertApplied(
                new DeclareExchange(VHOST, "t", "direct", false, false, false, FieldTable.EMPTY));
        topology.assertApplied(bind("e", "durable", "k"));
        topology.assertApplied(bind("e", "transient", "k"));
        topology.assertApplied(bind("t", "durable", "k"));
        topology.assertApplied(bind("amq.fanout", "exclusive", ""));
        assertThat(topology.apply(new Boot(2, false))).isEqualTo(TopologyUpdate.UNCHANGED);
        assertThat(topology.apply(new Boot(1))).isEqualTo(TopologyUpdate.CHANGED);
        assertThat(topology.vhost().queues())
                .extracting(QueueView::name)
                .containsExactly("durable");
        assertThat(topology.vhost().exchange("t")).isNull();
        assertThat(topology.vhost().bindings()).hasSize(1);
        assertThat(topology.route("e", "k")).containsExactly("durable");
        assertThat(topology.apply(new Boot(1))).isEqualTo(TopologyUpdate.UNCHANGED);
    }

    @Test
    void exclusiveQueuesAreDeletedWithTheirConnectionInEveryVhost() {
        topology.assertApplied(new PutVhost("shop", ""));
        topology.assertApplied(exclusive("a", "c1"));
        topology.assertApplied(new DeclareQueue("shop", "b", false, false, "c1", FieldTable.EMPTY));
        topology.assertApplied(exclusive("other", "c2"));
        assertThat(topology.apply(new ConnectionClosed("c1"))).isEqualTo(TopologyUpdate.CHANGED);
        assertThat(topology.vhost().queues()).extracting(QueueView::name).containsExactly("other");
        assertThat(topology.view().vhost("shop").queues()).isEmpty();
        assertThat(topology.apply(new ConnectionClosed("c1"))).isEqualTo(TopologyUpdate.UNCHANGED);
    }

    @Test
    void deletingAVhostDeletesItsContents() {
        topology.assertApplied(new PutVhost("shop", ""));
        topology.assertApplied(new DeclareQueue("shop", "b", true, false, "", FieldTable.EMPTY));
        long id = topology.view().vhost("shop").queue("b").id();
        topology.assertApplied(new DeleteVhost("shop"));
        assertThat(topology.view().vhost("shop")).isNull();
        assertThat(topology.view().queue(id)).isNull();
        assertThat(topology.change(new DeleteVhost("shop"))).isEqualTo(TopologyUpdate.UNCHANGED);
        topology.assertApplied(new PutVhost("shop", ""));
        assertThat(topology.view().vhost("shop").queues()).isEmpty();
    }

    @Test
    void watchersAreNotifiedExactlyOncePerChange() {
        List<TopologyView> heard = new ArrayList<>();
        topology.machine.addWatcher(heard::add);
        topology.assertApplied(declare("q"));
        topology.assertApplied(declare("q"));
        assertThat(heard).containsExactly(topology.view());
        TopologyCommand both = new ApplyChange(1, declare("r"));
        topology.machine.apply(100, 0, both);
        topology.machine.apply(101, 0, new ApplyChange(1, declare("s")));
        topology.machine.publish(101);
        assertThat(heard).hasSize(2);
        assertThat(topology.view().revision()).isEqualTo(101);
    }

    @Test
    void anUnchangedVirtualHostIsTheSameObjectInTheNextView() {
        topology.assertApplied(new PutVhost("shop", ""));
        var before = topology.view().vhost("shop");
        topology.assertApplied(declare("q"));
        assertThat(topology.view().vhost("shop")).isSameAs(before);
    }
}
