package io.mainstay.bench.kernel;

import java.lang.management.ManagementFactory;

/// The result of one throughput measurement.
///
/// @param commands the number of completed commands
/// @param payloadBytes the payload size of each
/// @param cpuSeconds the CPU time of the whole process, including the load generator
public record ThroughputResult(long commands, int payloadBytes, double seconds, double cpuSeconds) {

    public double perSecond() {
        return commands / seconds;
    }

    double megabytesPerSecond() {
        return perSecond() * payloadBytes / 1e6;
    }

    double cpuSecondsPerMillion() {
        return cpuSeconds * 1e6 / commands;
    }

    static double processCpuSeconds() {
        var system =
                (com.sun.management.OperatingSystemMXBean)
                        ManagementFactory.getOperatingSystemMXBean();
        return system.getProcessCpuTime() / 1e9;
    }
}
