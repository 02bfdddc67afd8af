package io.mainstay.bench.amqp;

/// The resources that a broker has used since it started, or in an interval.
///
/// @param cpuSeconds user and system CPU time
/// @param switches voluntary context switches; every handoff to a sleeping thread begins or ends
///     with one
/// @param journalBytes bytes appended to the journal. This and the following components are NaN if
///     unknown. (The operating system's count of bytes written by a process includes whole folios
///     and is up to twenty times higher.)
/// @param syncs journal syncs
/// @param allocatedBytes bytes allocated on the heap
record BrokerUsage(
        double cpuSeconds,
        double switches,
        double journalBytes,
        double syncs,
        double allocatedBytes) {

    BrokerUsage minus(BrokerUsage before) {
        return new BrokerUsage(
                cpuSeconds - before.cpuSeconds,
                switches - before.switches,
                journalBytes - before.journalBytes,
                syncs - before.syncs,
                allocatedBytes - before.allocatedBytes);
    }

    BrokerUsage withMetrics(double appended, double journalSyncs, double allocated) {
        return new BrokerUsage(cpuSeconds, switches, appended, journalSyncs, allocated);
    }
}
