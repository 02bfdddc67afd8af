package io.mainstay.head.zookeeper;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Supplier;

/// Exports the JVM metrics that ZooKeeper's dashboard and alerts read. Micrometer names them differently.
final class ZooKeeperJvmMetrics {

    private ZooKeeperJvmMetrics() {}

    static void register(MetricRegistry meters) {
        meters.gauge(
                Metric.of("jvm.classes.loaded", "Loaded classes"),
                ManagementFactory.getClassLoadingMXBean()::getLoadedClassCount);
        registerThreads(meters, ManagementFactory.getThreadMXBean());
        registerArea(meters, "heap", ManagementFactory.getMemoryMXBean()::getHeapMemoryUsage);
        registerArea(meters, "nonheap", ManagementFactory.getMemoryMXBean()::getNonHeapMemoryUsage);
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            meters.gauge(
                    Metric.of("jvm.memory.pool.bytes.used", "Used bytes of the memory pool")
                            .withLabel("pool", pool.getName()),
                    () -> pool.getUsage().getUsed());
        }
        for (GarbageCollectorMXBean gc : ManagementFactory.getGarbageCollectorMXBeans()) {
            meters.gauge(
                    Metric.of("jvm.gc.collection.seconds.count", "Garbage collections")
                            .withLabel("gc", gc.getName()),
                    gc::getCollectionCount);
            meters.gauge(
                    Metric.of("jvm.gc.collection.seconds.sum", "Total time of garbage collections")
                            .withLabel("gc", gc.getName()),
                    () -> gc.getCollectionTime() / 1e3);
        }
    }

    private static void registerArea(
            MetricRegistry meters, String area, Supplier<MemoryUsage> usage) {
        meters.gauge(
                Metric.of("jvm.memory.bytes.used", "Used bytes of the memory area")
                        .withLabel("area", area),
                () -> usage.get().getUsed());
        meters.gauge(
                Metric.of("jvm.memory.bytes.max", "Max bytes of the memory area")
                        .withLabel("area", area),
                () -> usage.get().getMax());
    }

    private static void registerThreads(MetricRegistry meters, ThreadMXBean threads) {
        meters.gauge(Metric.of("jvm.threads.current", "Live threads"), threads::getThreadCount);
        meters.gauge(
                Metric.of("jvm.threads.deadlocked", "Deadlocked threads"),
                () -> threads.findDeadlockedThreads() instanceof long[] ids ? ids.length : 0);
        meters.gauges(
                Metric.of("jvm.threads.state", "Threads by state"),
                series -> {
                    ThreadInfo[] all = threads.getThreadInfo(threads.getAllThreadIds());
                    for (Thread.State state : Thread.State.values()) {
                        series.accept(
                                Map.of("state", state.name()),
                                Arrays.stream(all)
                                        .filter(
                                                each ->
                                                        each != null
                                                                && each.getThreadState() == state)
                                        .count());
                    }
                });
    }
}
