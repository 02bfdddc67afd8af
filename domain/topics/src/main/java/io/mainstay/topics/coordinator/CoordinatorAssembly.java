package io.mainstay.topics.coordinator;

import com.yammer.metrics.core.MetricsRegistry;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorEventProcessor;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataImage;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRuntime;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.coordinator.group.metrics.GroupCoordinatorMetrics;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.util.PartitionMetadataClient;
import org.apache.kafka.server.util.timer.Timer;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.invoke.VarHandle;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ExecutorService;

/// Assembles Kafka's group coordinator from Kafka's components and ours. Kafka's public builder
/// would start its own threads, so this class calls the underlying constructor by reflection.
///
/// @param service handles requests
/// @param runtime executes the requests, and is notified of topic changes
/// @param settings the per-group settings
record CoordinatorAssembly(
        GroupCoordinatorService service,
        CoordinatorRuntime<GroupCoordinatorShard, CoordinatorRecord> runtime,
        GroupConfigManager settings) {

    /// The time that the first members of a group wait for others to join. Each later member causes
    /// a rebalance for all.
    private static final int INITIAL_REBALANCE_DELAY_MS = 200;

    static final int MAX_BUFFER_BYTES = 1 << 20;

    /// The components that Mainstay supplies.
    record Parts(
            PlatformTime time,
            Timer timer,
            CoordinatorEventProcessor events,
            PartitionWriter writer,
            CoordinatorLoader<CoordinatorRecord> loader,
            ExecutorService background,
            SharePersister shares) {}

    /// @param keepsWriteBuffers whether each partition keeps its write buffer between batches
    static CoordinatorAssembly of(int partitions, boolean keepsWriteBuffers, Parts parts) {
        GroupCoordinatorConfig config =
                new HeldRetentionConfig(
                        parts.time().clock(),
                        Map.of(
                                GroupCoordinatorConfig.OFFSETS_TOPIC_PARTITIONS_CONFIG,
                                partitions,
                                GroupCoordinatorConfig.GROUP_INITIAL_REBALANCE_DELAY_MS_CONFIG,
                                INITIAL_REBALANCE_DELAY_MS));
        GroupConfigManager groups =
                new GroupConfigManager(config, ShareGroupConfig.fromProps(Map.of()));
        GroupCoordinatorMetrics metrics =
                new GroupCoordinatorMetrics(new MetricsRegistry(), new Metrics());
        LogContext log = new LogContext("[consumer groups] ");
        CoordinatorRuntime<GroupCoordinatorShard, CoordinatorRecord> runtime =
                new CoordinatorRuntime.Builder<GroupCoordinatorShard, CoordinatorRecord>()
                        .withTime(parts.time)
                        .withTimer(parts.timer)
                        .withLogPrefix("consumer groups")
                        .withLogContext(log)
                        .withEventProcessor(parts.events)
                        .withPartitionWriter(parts.writer)
                        .withLoader(parts.loader)
                        .withCoordinatorShardBuilderSupplier(
                                () ->
                                        new GroupCoordinatorShard.Builder(config, groups)
                                                .withAuthorizerPlugin(
                                                        Optional.of(PatternAuthorizer.plugin())))
                        .withWriteTimeout(Duration.ofMillis(config.offsetCommitTimeoutMs()))
                        .withCoordinatorRuntimeMetrics(new NoopCoordinatorMetrics())
                        .withCoordinatorMetrics(metrics)
                        .withSerializer(new GroupCoordinatorRecordSerde())
                        .withCompression(Compression.NONE)
                        // No linger is needed: the raft group batches the writes that arrive while
                        // it is syncing.
                        .withAppendLingerMs(OptionalInt.of(0))
                        .withExecutorService(parts.background)
                        .withCachedBufferMaxBytesSupplier(
                                () -> keepsWriteBuffers ? MAX_BUFFER_BYTES : 0)
                        .build();
        return new CoordinatorAssembly(
                service(log, config, runtime, metrics, groups, parts), runtime, groups);
    }

    /// The service keeps its own metadata image for share group offsets, and its public setter
    /// accepts only another type.
    private static final VarHandle IMAGE = image();

    private static VarHandle image() {
        try {
            return MethodHandles.privateLookupIn(
                            GroupCoordinatorService.class, MethodHandles.lookup())
                    .findVarHandle(
                            GroupCoordinatorService.class,
                            "metadataImage",
                            CoordinatorMetadataImage.class);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "Incompatible Kafka version: cannot access GroupCoordinatorService.metadataImage",
                    e);
        }
    }

    void onTopicsChanged(TopicImage.Delta delta) {
        CoordinatorMetadataImage image = delta.image();
        IMAGE.setVolatile(service, image);
        runtime.onMetadataUpdate(delta, image);
    }

    private static GroupCoordinatorService service(
            LogContext log,
            GroupCoordinatorConfig config,
            CoordinatorRuntime<GroupCoordinatorShard, CoordinatorRecord> runtime,
            GroupCoordinatorMetrics metrics,
            GroupConfigManager groups,
            Parts parts) {
        try {
            MethodHandle constructor =
                    MethodHandles.privateLookupIn(
                                    GroupCoordinatorService.class, MethodHandles.lookup())
                            .findConstructor(
                                    GroupCoordinatorService.class,
                                    MethodType.methodType(
                                            void.class,
                                            LogContext.class,
                                            GroupCoordinatorConfig.class,
                                            CoordinatorRuntime.class,
                                            GroupCoordinatorMetrics.class,
                                            GroupConfigManager.class,
                                            Persister.class,
                                            Timer.class,
                                            PartitionMetadataClient.class,
                                            Optional.class,
                                            Time.class));
            return (GroupCoordinatorService)
                    constructor.invoke(
                            log,
                            config,
                            runtime,
                            metrics,
                            groups,
                            parts.shares,
                            parts.timer,
                            parts.shares,
                            Optional.empty(),
                            parts.time);
        } catch (Throwable e) {
            throw new IllegalStateException(
                    "Incompatible Kafka version: cannot construct GroupCoordinatorService", e);
        }
    }
}
