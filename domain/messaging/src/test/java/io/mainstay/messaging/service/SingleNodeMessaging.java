package io.mainstay.messaging.service;

import static io.mainstay.messaging.topology.TopologyFixture.VHOST;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.topology.service.TopologyService;
import io.mainstay.messaging.topology.state.TopologyMachine;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/// Runs messaging on real raft groups with a journal in a directory. The groups are `meta`, one
/// data group, and one group for non-durable queues.
final class SingleNodeMessaging implements AutoCloseable {

    static final int MEMORY_GROUP = GroupKind.SCRATCH.id(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    final MessagingService messaging;
    final TopologyService topology;
    final Platform platform;
    private final SegmentedJournal journal;
    private final RaftGroups groups;

    /// @param wrapped decorates the journal that the groups use
    SingleNodeMessaging(Path directory, Duration consumerTimeout, UnaryOperator<Journal> wrapped)
            throws Exception {
        platform = RealPlatform.at(directory);
        SlotMap slots = new SlotMap(1);
        TopologyMachine machine = new TopologyMachine(() -> slots);
        journal = SegmentedJournal.open(new JournalConfig(16 << 20, 0), platform);
        messaging = new MessagingService(platform, consumerTimeout);
        groups =
                RaftGroups.open(
                        new RaftGroupsConfig(
                                1, 1, 0, true, Long.MAX_VALUE, Duration.ofHours(1), 16L << 20),
                        platform,
                        wrapped.apply(journal),
                        group ->
                                List.of(
                                        group.kind() == GroupKind.META
                                                ? machine
                                                : messaging.machineFor(group)));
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
    }

    QueueView declare(String name, boolean durable, Map<String, Object> arguments)
            throws Exception {
        DeclareQueue request =
                new DeclareQueue(VHOST, name, durable, false, "", new FieldTable(arguments));
        return Objects.requireNonNull(
                ((Result.Applied<TopologyUpdate>)
                                topology.change(request).get(60, TimeUnit.SECONDS))
                        .value()
                        .queue());
    }

    @Override
    public void close() throws Exception {
        messaging.close();
        groups.close();
        journal.close();
    }
}
