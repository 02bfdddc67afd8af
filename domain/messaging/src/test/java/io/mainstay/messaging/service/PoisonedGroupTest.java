package io.mainstay.messaging.service;

import static io.mainstay.messaging.topology.TopologyFixture.VHOST;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.CountOutcome;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.topology.service.TopologyService;
import io.mainstay.messaging.topology.state.TopologyMachine;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Tests a raft group with an entry that cannot be applied. Clients wait while the group is
/// rebuilt, and get an error once it has failed permanently. Other queues are unaffected.
class PoisonedGroupTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir Path directory;

    /// The number of further commands that fail in the raft group of the durable queues.
    private final AtomicInteger poisoned = new AtomicInteger();

    private final ExecutorService eventLoop = Executors.newSingleThreadExecutor();
    private SegmentedJournal journal;
    private RaftGroups groups;
    private MessagingService messaging;
    private TopologyService topology;
    private QueueSession session;

    @BeforeEach
    void open() throws Exception {
        Platform platform = RealPlatform.at(directory);
        SlotMap slots = new SlotMap(1);
        TopologyMachine machine = new TopologyMachine(() -> slots);
        journal = SegmentedJournal.open(new JournalConfig(16 << 20, 0), platform);
        messaging = new MessagingService(platform, Duration.ZERO);
        groups =
                RaftGroups.open(
                        new RaftGroupsConfig(
                                1, 1, 0, true, Long.MAX_VALUE, Duration.ofHours(1), 16L << 20),
                        platform,
                        journal,
                        group ->
                                List.of(
                                        switch (group.kind()) {
                                            case META -> machine;
                                            case DATA -> poisonable(messaging.machineFor(group));
                                            case SERVICES,
                                                    SCRATCH,
                                                    SINGLE,
                                                    KEYSPACE,
                                                    REGISTRY,
                                                    KEYS ->
                                                    messaging.machineFor(group);
                                        }));
        groups.start();
        assertThat(groups.awaitReady(TIMEOUT)).isTrue();
        topology = new TopologyService(groups.meta(), groups.nodeId(), machine);
        topology.boot().get(60, TimeUnit.SECONDS);
        assertThat(
                        messaging.start(
                                ServiceRuntime.standalone(groups, platform.clock()),
                                groups,
                                topology,
                                machine::addWatcher,
                                TIMEOUT))
                .isTrue();
        session = messaging.openSession(eventLoop, "test");
    }

    @AfterEach
    void close() throws Exception {
        messaging.close();
        groups.close();
        journal.close();
        eventLoop.shutdown();
    }

    private StateMachine<?, ?> poisonable(StateMachine<?, ?> real) {
        return (StateMachine<?, ?>)
                Proxy.newProxyInstance(
                        StateMachine.class.getClassLoader(),
                        new Class<?>[] {StateMachine.class},
                        (proxy, method, arguments) -> {
                            if (method.getName().equals("apply")
                                    && poisoned.getAndUpdate(n -> Math.max(0, n - 1)) > 0) {
                                throw new IllegalStateException("poison");
                            }
                            try {
                                return method.invoke(real, arguments);
                            } catch (InvocationTargetException e) {
                                throw Objects.requireNonNull(e.getCause());
                            }
                        });
    }

    private QueueView declare(String name, boolean durable) throws Exception {
        DeclareQueue request =
                new DeclareQueue(
                        VHOST, name, durable, false, "", new FieldTable(java.util.Map.of()));
        return Objects.requireNonNull(
                ((Result.Applied<TopologyUpdate>)
                                topology.change(request).get(60, TimeUnit.SECONDS))
                        .value()
                        .queue());
    }

    private PublishOutcome publish(QueueView queue) throws Exception {
        CompletableFuture<PublishOutcome> result = new CompletableFuture<>();
        eventLoop.execute(
                () -> {
                    session.publish(
                            new ComposedMessage(
                                    "", "q", MessageProperties.NONE, new byte[1], -1, null),
                            List.of(queue),
                            (sequence, outcome) -> result.complete(outcome),
                            0);
                    session.flush();
                });
        return result.get(60, TimeUnit.SECONDS);
    }

    private GetOutcome get(QueueView queue) throws Exception {
        CompletableFuture<GetOutcome> result = new CompletableFuture<>();
        eventLoop.execute(() -> session.get(queue, true, result::complete));
        return result.get(60, TimeUnit.SECONDS);
    }

    @Test
    void requestsWaitWhileTheGroupIsRebuilt() throws Exception {
        QueueView durable = declare("durable", true);
        assertThat(publish(durable)).isEqualTo(PublishOutcome.CONFIRMED);
        poisoned.set(1);
        assertThat(publish(durable)).isEqualTo(PublishOutcome.FAILED);
        // The second publish took effect after all.
        assertThat(get(durable)).isInstanceOf(GetOutcome.Fetched.class);
        assertThat(get(durable)).isInstanceOf(GetOutcome.Fetched.class);
        assertThat(groups.group(1).status().rebuilds()).isOne();
    }

    @Test
    void requestsToAFailedGroupAreRejectedAndOtherQueuesContinue() throws Exception {
        QueueView durable = declare("durable", true);
        QueueView passing = declare("passing", false);
        poisoned.set(Integer.MAX_VALUE);
        assertThat(publish(durable)).isEqualTo(PublishOutcome.FAILED);
        assertThat(get(durable))
                .isInstanceOfSatisfying(
                        GetOutcome.Failed.class,
                        failed -> {
                            assertThat(failed.reason()).isEqualTo(MessagingError.INACCESSIBLE);
                            assertThat(failed.message())
                                    .isEqualTo(
                                            "queue 'durable' in vhost '/' is down or inaccessible: its raft group 1 is out of service");
                        });
        assertThat(groups.group(1).isPermanentlyFenced()).isTrue();
        CompletableFuture<CountOutcome> deleted = new CompletableFuture<>();
        eventLoop.execute(() -> session.delete(durable, false, false, deleted::complete));
        assertThat(deleted.get(60, TimeUnit.SECONDS)).isInstanceOf(CountOutcome.Rejected.class);
        assertThat(publish(passing)).isEqualTo(PublishOutcome.CONFIRMED);
        assertThat(get(passing)).isInstanceOf(GetOutcome.Fetched.class);
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        eventLoop.execute(() -> session.close(() -> closed.complete(true)));
        assertThat(closed.get(60, TimeUnit.SECONDS)).isTrue();
    }
}
