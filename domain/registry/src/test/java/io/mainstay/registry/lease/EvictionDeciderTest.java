package io.mainstay.registry.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.registry.RegistryTestData;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryView.Kind;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.command.RegistryCommand.Register;
import io.mainstay.registry.lease.EvictionDecider.Decision;
import io.mainstay.registry.lease.InstanceProbe.ProbeResult;
import io.mainstay.registry.state.AppliedChanges;
import io.mainstay.registry.state.RegistryMachine;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// Runs eviction scenarios in virtual time. Times are in milliseconds.
class EvictionDeciderTest {
    private static final long NANOS = 1_000_000L;
    private static final LeaseTerms SHORT = new LeaseTerms(1_000, 3_000);

    private long now = 1_000;
    private long offset;
    private final LeaseTable table = new LeaseTable(() -> now * NANOS);
    private final RegistryMachine machine = new RegistryMachine(table);
    private final TreeMap<InstanceKey, Long> nextHeartbeat = new TreeMap<>();
    private final TreeMap<InstanceKey, Integer> intervals = new TreeMap<>();
    private final TreeMap<InstanceKey, Long> lastHeartbeat = new TreeMap<>();
    private final TreeMap<InstanceKey, Long> evictedAt = new TreeMap<>();
    private final Set<InstanceKey> dead = new HashSet<>();
    private ProbeResult probeResult = ProbeResult.INCONCLUSIVE;
    private EvictionDecider decider = decider(ProtectionConfig.DEFAULT);
    private List<EvictionDecider.Scope> scopes = List.of();
    private boolean everSuspended;
    private final EvictionLogAggregator report = new EvictionLogAggregator();
    private final List<String> log = new ArrayList<>();

    private static EvictionDecider decider(ProtectionConfig config) {
        return new EvictionDecider(config);
    }

    private InstanceKey add(String service, int number, LeaseTerms lease, long firstHeartbeatInMs) {
        InstanceKey key = RegistryTestData.key(service, "i" + number);
        machine.apply(
                ++offset,
                now,
                new Register(RegistryTestData.registration(key, ServiceInstanceStatus.UP, lease)));
        machine.publish(offset);
        nextHeartbeat.put(key, now + firstHeartbeatInMs);
        intervals.put(key, lease.intervalMs());
        lastHeartbeat.put(key, now);
        return key;
    }

    private void service(String name, int size, LeaseTerms lease) {
        for (int i = 0; i < size; i++) {
            add(name, i, lease, (long) lease.intervalMs() * i / size);
        }
    }

    /// Advances time in ticks of 100 ms, with heartbeats from the live instances.
    private void run(long ms) {
        for (long end = now + ms; now < end; ) {
            now += 100;
            sendHeartbeats();
            tick();
        }
    }

    private void sendHeartbeats() {
        for (InstanceKey key : nextHeartbeat.keySet()) {
            LeaseSlot slot = table.find(key);
            if (!dead.contains(key) && slot != null && of(nextHeartbeat, key) <= now) {
                if (slot.renew(now * NANOS)) {
                    lastHeartbeat.put(key, now);
                }
                nextHeartbeat.put(key, now + of(intervals, key));
            }
        }
    }

    private static <T> T of(TreeMap<InstanceKey, T> map, InstanceKey key) {
        return Objects.requireNonNull(map.get(key));
    }

    private void tick() {
        Decision decision = decider.tick(now * NANOS, table.services());
        scopes = decision.scopes();
        everSuspended |= scopes.stream().anyMatch(EvictionDecider.Scope::tripped);
        report.tick(now * NANOS, decision).forEach(line -> log.add(line.text()));
        decision.probes().forEach(slot -> decider.onProbeResult(slot, probeResult));
        for (LeaseSlot slot : decision.evictions()) {
            assertThat(slot.renew(now * NANOS)).isFalse();
            evictedAt.put(slot.key(), now);
            remove(slot);
        }
    }

    private void remove(LeaseSlot slot) {
        RegisteredInstance[] found = new RegisteredInstance[1];
        RegistryMachine copy =
                new RegistryMachine(applied -> found[0] = applied.changes().getFirst().instance());
        copy.apply(
                slot.registration(),
                now,
                new Register(
                        RegistryTestData.registration(
                                slot.key(), ServiceInstanceStatus.UP, SHORT)));
        copy.publish(slot.registration());
        table.applied(
                new AppliedChanges(
                        List.of(), List.of(new AppliedChanges.Entry(Kind.DELETED, found[0], now))));
    }

    private void kill(InstanceKey... keys) {
        dead.addAll(List.of(keys));
    }

    private List<InstanceKey> keys(String service) {
        return nextHeartbeat.keySet().stream()
                .filter(key -> key.service().equals(service))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void singleCrashIsEvictedOnTimeWithoutAffectingOthers(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int[] intervalsMs = {500, 1_000, 5_000, 30_000};
        for (int s = 0; s < 6; s++) {
            int interval = intervalsMs[random.nextInt(intervalsMs.length)];
            service("S" + s, 1 + random.nextInt(8), new LeaseTerms(interval, 3 * interval));
        }
        run(random.nextInt(60_000));
        InstanceKey victim =
                new ArrayList<>(nextHeartbeat.keySet()).get(random.nextInt(nextHeartbeat.size()));
        kill(victim);
        run(100_000);
        assertThat(evictedAt).as("seed %d", seed).containsOnlyKeys(victim);
        long lived = of(evictedAt, victim) - of(lastHeartbeat, victim);
        assertThat(lived).isBetween(3L * of(intervals, victim), 3L * of(intervals, victim) + 200);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5, 10, 50, 200})
    void evictionsAreSuspendedWhenAllHeartbeatsStop(int size) {
        service("A", size, SHORT);
        run(5_000);
        keys("A").forEach(this::kill);
        run(100_000);
        assertThat(evictedAt).isEmpty();
        assertThat(scopes.stream().filter(EvictionDecider.Scope::tripped)).isNotEmpty();
        assertThat(table.of(new io.mainstay.registry.api.ServiceName("default", "A")))
                .allMatch(slot -> !slot.suspendReason().isEmpty());
    }

    @Test
    void protectionClearsWhenHeartbeatsResume() {
        service("A", 10, SHORT);
        run(5_000);
        keys("A").forEach(this::kill);
        run(20_000);
        dead.clear();
        run(12_000);
        assertThat(scopes).noneMatch(EvictionDecider.Scope::tripped);
        assertThat(evictedAt).isEmpty();
        InstanceKey victim = keys("A").getFirst();
        kill(victim);
        run(4_500);
        assertThat(evictedAt).containsOnlyKeys(victim);
    }

    @Test
    void refusedProbesEvictAnyNumberOfInstancesAtLeaseExpiry() {
        service("A", 10, SHORT);
        run(5_000);
        probeResult = ProbeResult.REFUSED;
        keys("A").subList(0, 9).forEach(this::kill);
        run(3_300);
        assertThat(evictedAt).hasSize(9);
        assertThat(log)
                .anyMatch(line -> line.contains("suspended") && line.contains("of 10 missing"));
        run(20_000);
        assertThat(evictedAt).hasSize(9);
        assertThat(log).anyMatch(line -> line.contains("Evictions resumed"));
    }

    @Test
    void suspensionHasTimeLimit() {
        service("A", 6, SHORT);
        run(5_000);
        keys("A").forEach(this::kill);
        run(295_000);
        assertThat(evictedAt).isEmpty();
        run(30_000);
        assertThat(evictedAt).hasSize(6);
    }

    @Test
    void missingInstancesAcrossServicesTripGlobalRule() {
        for (int s = 0; s < 20; s++) {
            service("S" + s, 3, SHORT);
        }
        run(5_000);
        for (int s = 0; s < 12; s++) {
            kill(RegistryTestData.key("S" + s, "i0"));
        }
        run(20_000);
        assertThat(evictedAt).isEmpty();
        assertThat(scopes.getFirst().tripped()).isTrue();
        assertThat(scopes.getFirst().explanation()).contains("12 of 60");
    }

    @Test
    void suspensionIsReportedWithPeakCounts() {
        service("A", 10, SHORT);
        run(5_000);
        probeResult = ProbeResult.REFUSED;
        keys("A").stream().skip(1).forEach(this::kill);
        run(5_000);
        // They are confirmed dead and evicted; the suspension ends a few seconds later.
        assertThat(evictedAt).hasSize(9);
        assertThat(scopes.getLast().explanation()).contains("9 of 10");
    }

    @Test
    void allLeasesExpireWithProtectionOff() {
        decider = decider(ProtectionConfig.DEFAULT.withEnabled(false));
        service("A", 10, SHORT);
        run(5_000);
        keys("A").forEach(this::kill);
        run(3_200);
        assertThat(evictedAt).hasSize(10);
    }

    @Test
    void operatorCanResumeSuspendedEvictions() {
        service("A", 10, SHORT);
        run(5_000);
        keys("A").subList(0, 8).forEach(this::kill);
        run(20_000);
        assertThat(evictedAt).isEmpty();
        decider.resumeEvictions(table.services().iterator().next(), now * NANOS);
        run(100);
        assertThat(evictedAt).hasSize(8);
    }

    /// Each host runs one instance of each service.
    private void hosts(int hosts, int services, LeaseTerms lease) {
        SplittableRandom random = new SplittableRandom(hosts);
        for (int s = 0; s < services; s++) {
            for (int h = 0; h < hosts; h++) {
                InstanceKey key = add("S" + s, h, lease, random.nextInt(lease.intervalMs()));
                Objects.requireNonNull(table.find(key))
                        .recordOrigin(new ClientOrigin("192.0.2." + h), 1, now * NANOS);
            }
        }
    }

    private void killHosts(int from, int to) {
        for (InstanceKey key : nextHeartbeat.keySet()) {
            int host = Integer.parseInt(key.instanceId().substring(1));
            if (host >= from && host < to) {
                kill(key);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 1000, 3000", "3, 1000, 5000", "10, 1000, 3000", "4, 30000, 90000"})
    void instancesOfFailedHostAreEvictedAtLeaseExpiry(int hosts, int interval, int duration) {
        hosts(hosts, 12, new LeaseTerms(interval, duration));
        run(2L * duration);
        killHosts(0, 1);
        run(duration + 200);
        assertThat(evictedAt).hasSize(12).allSatisfy((key, at) -> assertThat(dead).contains(key));
        assertThat(everSuspended).isFalse();
        if (hosts < 5) {
            // With few missing instances among many, host failure detection does not run.
            assertThat(log).anyMatch(line -> line.contains("192.0.2.0"));
        }
        run(2L * duration);
        assertThat(evictedAt).hasSize(12);
    }

    @Test
    void consecutiveHostFailuresAreDetectedSeparately() {
        hosts(5, 12, SHORT);
        run(5_000);
        killHosts(0, 1);
        run(4_000);
        killHosts(1, 2);
        run(3_200);
        assertThat(evictedAt).hasSize(24);
        assertThat(everSuspended).isFalse();
    }

    /// Two of many hosts count as host failures, but two of five may be a switch failure.
    @ParameterizedTest
    @CsvSource({"20, 24", "5, 0"})
    void twoSimultaneousHostFailuresAreDetectedAmongManyHosts(int hosts, int evictions) {
        hosts(hosts, 12, SHORT);
        run(5_000);
        killHosts(0, 2);
        run(30_000);
        assertThat(evictedAt).hasSize(evictions);
        assertThat(everSuspended).isEqualTo(evictions == 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 4, 10, 20})
    void losingHalfTheHostsIsTreatedAsNetworkFault(int hosts) {
        hosts(hosts, 12, SHORT);
        run(5_000);
        killHosts(0, hosts / 2);
        run(30_000);
        assertThat(evictedAt).isEmpty();
        assertThat(everSuspended).isTrue();
    }

    /// Heartbeats arrive only from the node's own machine, or from one more host next to it.
    @ParameterizedTest
    @CsvSource({"4, 0", "4, 1", "20, 1", "20, 2"})
    void switchFailureInFrontOfNodeIsTreatedAsNetworkFault(int hosts, int reachable) {
        hosts(hosts, 12, SHORT);
        run(5_000);
        killHosts(reachable, hosts);
        run(30_000);
        assertThat(evictedAt).isEmpty();
        dead.clear();
        run(13_000);
        assertThat(scopes).noneMatch(EvictionDecider.Scope::tripped);
        assertThat(evictedAt).isEmpty();
    }

    /// One host has short leases, so its instances are missing long before the others.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void switchFailureIsNotMistakenForFailureOfShortLeaseHost(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        for (int h = 0; h < 5; h++) {
            LeaseTerms lease = h == 0 ? SHORT : new LeaseTerms(10_000, 30_000);
            for (int s = 0; s < 12; s++) {
                InstanceKey key = add("S" + s, h, lease, random.nextInt(lease.intervalMs()));
                Objects.requireNonNull(table.find(key))
                        .recordOrigin(new ClientOrigin("192.0.2." + h), 1, now * NANOS);
            }
        }
        run(40_000 + random.nextInt(10_000));
        killHosts(0, 5);
        run(60_000);
        assertThat(evictedAt).as("seed %d", seed).isEmpty();
    }

    @Test
    void onlyHostIsProtectedUntilProbesAreRefused() {
        hosts(1, 12, SHORT);
        run(5_000);
        killHosts(0, 1);
        run(20_000);
        assertThat(evictedAt).isEmpty();
        probeResult = ProbeResult.REFUSED;
        run(10_200);
        assertThat(evictedAt).hasSize(12);
    }

    @Test
    void machineMetadataGroupsInstancesAcrossAddresses() {
        for (int i = 0; i < 36; i++) {
            InstanceKey key = RegistryTestData.key("S" + i % 12, "i" + i);
            InstanceRegistration plain =
                    RegistryTestData.registration(key, ServiceInstanceStatus.UP, SHORT);
            machine.apply(
                    ++offset,
                    now,
                    new Register(RegistryTestData.onMachine(plain, "node-" + i / 12)));
            machine.publish(offset);
            Objects.requireNonNull(table.find(key))
                    .recordOrigin(new ClientOrigin("198.51.100." + i), 1, now * NANOS);
            nextHeartbeat.put(key, now + i * 25L);
            intervals.put(key, SHORT.intervalMs());
        }
        run(5_000);
        keys().filter(key -> Integer.parseInt(key.instanceId().substring(1)) < 12)
                .forEach(this::kill);
        run(3_200);
        assertThat(evictedAt).hasSize(12);
        assertThat(everSuspended).isFalse();
    }

    private java.util.stream.Stream<InstanceKey> keys() {
        return List.copyOf(nextHeartbeat.keySet()).stream();
    }

    @Test
    void manyEvictionsAreMergedIntoOneLogLine() {
        hosts(10, 200, SHORT);
        run(5_000);
        killHosts(0, 1);
        run(10_000);
        assertThat(evictedAt).hasSize(200);
        assertThat(log).hasSizeLessThan(6);
    }

    /// After a heartbeat times out, stock clients wait up to ten intervals before the next one.
    @ParameterizedTest
    @ValueSource(longs = {300, 1_500, 3_500, 10_000})
    void serverStallCausesNoEvictions(long stallMs) {
        service("A", 3, SHORT);
        service("B", 1, new LeaseTerms(1_000, 2_000));
        run(5_000);
        now += stallMs;
        tick();
        for (InstanceKey key : nextHeartbeat.keySet()) {
            long backOff = stallMs > 1_000 ? Math.min(10_000, 2 * stallMs + 2_000) : 0;
            nextHeartbeat.put(key, now + backOff);
        }
        run(60_000);
        assertThat(evictedAt).isEmpty();
    }

    @Test
    void stallSoonAfterAnotherIsCreditedBeforeALeaseExpires() {
        service("A", 1, new LeaseTerms(200, 600));
        run(5_000);
        now += 400;
        run(700);
        now += 900;
        nextHeartbeat.put(keys("A").getFirst(), now + 300);
        run(5_000);
        assertThat(evictedAt).isEmpty();
    }

    @Test
    void deadInstancesAreStillEvictedAfterStall() {
        service("A", 3, SHORT);
        run(5_000);
        now += 2_000;
        InstanceKey victim = keys("A").getFirst();
        kill(victim);
        run(14_000);
        assertThat(evictedAt).containsOnlyKeys(victim);
        assertThat(of(evictedAt, victim) - of(lastHeartbeat, victim))
                .isLessThanOrEqualTo(3_000 + 2_000 + 6_000 + 200);
    }

    @Test
    void heartbeatPreventsEvictionOnlyBeforeItBegins() {
        InstanceKey key = add("A", 1, SHORT, 0);
        LeaseSlot slot = Objects.requireNonNull(table.find(key));
        LeaseSlot.State look = Objects.requireNonNull(slot.inspect(now * NANOS));
        assertThat(slot.renew((now + 1) * NANOS)).isTrue();
        assertThat(slot.beginEviction(look.lastHeartbeat())).isFalse();
        assertThat(slot.beginEviction((now + 1) * NANOS)).isTrue();
        assertThat(slot.renew((now + 2) * NANOS)).isFalse();
        slot.restartLease((now + 3) * NANOS);
        assertThat(slot.renew((now + 4) * NANOS)).isTrue();
    }
}
