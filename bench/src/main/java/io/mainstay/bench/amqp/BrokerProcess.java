package io.mainstay.bench.amqp;

import io.mainstay.bench.registry.ProcessUsage;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/// A broker's processes on loopback.
interface BrokerProcess extends AutoCloseable {

    /// Of AMQP.
    int port();

    Process process();

    @Override
    void close();

    /// What the process and its children have used since their start.
    default BrokerUsage usage() throws IOException {
        double cpu = cpuSeconds();
        double switches = sumOverProcesses(ProcessUsage::voluntarySwitches);
        return new BrokerUsage(cpu, switches, Double.NaN, Double.NaN, Double.NaN);
    }

    /// User and system seconds of the process and its children since their start.
    default double cpuSeconds() throws IOException {
        return sumOverProcesses(ProcessUsage::cpuSeconds);
    }

    /// Resident memory of the process and its children.
    default long residentKiB() throws IOException {
        return (long) sumOverProcesses(ProcessUsage::residentKiB);
    }

    /// Asks `process` to end, and makes it.
    static void terminate(Process process) {
        process.destroy();
        try {
            if (!process.waitFor(20, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            process.destroyForcibly();
        }
    }

    /// Of the process and its children. RabbitMQ starts some that end after a moment: they count as nothing.
    private double sumOverProcesses(ProcessMetric metric) throws IOException {
        double sum = metric.read(process().pid());
        for (ProcessHandle child : process().descendants().toList()) {
            try {
                sum += metric.read(child.pid());
            } catch (IOException e) {
                if (child.isAlive()) {
                    throw e;
                }
            }
        }
        return sum;
    }

    /// A figure of a process by its id.
    interface ProcessMetric {
        double read(long pid) throws IOException;
    }
}
