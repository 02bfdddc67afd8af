package io.mainstay.bench.amqp;

import io.mainstay.bench.process.ListeningProcess;
import io.mainstay.bench.registry.ProcessUsage;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/// A running broker on loopback: its process and child processes.
interface BrokerProcess extends ListeningProcess {

    /// Returns the resources that the process and its children have used since they started.
    default BrokerUsage usage() throws IOException {
        double cpu = cpuSeconds();
        double switches = sumOverProcesses(ProcessUsage::voluntarySwitches);
        return new BrokerUsage(cpu, switches, Double.NaN, Double.NaN, Double.NaN);
    }

    /// Returns the user and system CPU time of the process and its children since they started.
    default double cpuSeconds() throws IOException {
        return sumOverProcesses(ProcessUsage::cpuSeconds);
    }

    /// Returns the resident memory of the process and its children.
    default long residentKiB() throws IOException {
        return (long) sumOverProcesses(ProcessUsage::residentKiB);
    }

    /// Stops `process` gracefully, and kills it if it does not exit in time.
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

    /// Sums a metric over the process and its children. RabbitMQ starts short-lived children; one
    /// that has exited counts as 0.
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

    /// Reads one metric of a process by pid.
    interface ProcessMetric {
        double read(long pid) throws IOException;
    }
}
