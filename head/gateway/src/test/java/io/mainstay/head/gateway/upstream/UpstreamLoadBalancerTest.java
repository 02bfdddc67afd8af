package io.mainstay.head.gateway.upstream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.gateway.filter.LoadBalancingPolicy;
import io.mainstay.gateway.filter.PlanSettings;
import io.mainstay.gateway.filter.TargetUrl;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceInstancesView;

import org.junit.jupiter.api.Test;

import java.lang.ref.WeakReference;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Checks how a thousand requests are distributed over instances, in virtual time.
class UpstreamLoadBalancerTest {

    private long nowMs = 1_000_000;
    private final TreeMap<String, ServiceInstancesView> services = new TreeMap<>();
    private final UpstreamLoadBalancer balancer =
            new UpstreamLoadBalancer(
                    (_, name) -> services.get(name),
                    "near",
                    new Clock() {
                        @Override
                        public long wallMs() {
                            return nowMs;
                        }

                        @Override
                        public long nanoTime() {
                            return nowMs * 1_000_000;
                        }
                    });

    private static RegisteredInstance instance(int port, String zone, long upSinceMs) {
        return new RegisteredInstance(
                new InstanceKey("default", "ORDERS", "i" + port),
                "",
                "localhost",
                "127.0.0.1",
                new RegisteredInstance.Endpoint(port, true),
                new RegisteredInstance.Endpoint(0, false),
                "",
                "",
                zone,
                100,
                new TreeMap<>(),
                new TreeMap<>(Map.of("pool", port == 3 ? "reports" : "shop")),
                new TreeMap<>(),
                ServiceInstanceStatus.UP,
                null,
                new LeaseTerms(30_000, 90_000),
                upSinceMs,
                upSinceMs,
                0,
                0,
                1,
                1);
    }

    private Map<Integer, Integer> distribute(String... metadata) throws Exception {
        TreeMap<String, String> given = new TreeMap<>();
        for (int i = 0; i < metadata.length; i += 2) {
            given.put(metadata[i], metadata[i + 1]);
        }
        LoadBalancingPolicy balance =
                LoadBalancingPolicy.of(new PlanSettings(given), new PlanSettings(new TreeMap<>()));
        GatewayRequest request =
                new GatewayRequest(
                        "GET",
                        "/",
                        null,
                        new HeaderFields(),
                        new InetSocketAddress(1),
                        false,
                        0,
                        nowMs);
        Map<Integer, Integer> counts = new TreeMap<>();
        for (int i = 0; i < 1_000; i++) {
            BackendInstance chosen =
                    balancer.choose(TargetUrl.of("lb://orders", true), balance, request, Set.of());
            counts.merge(chosen.port(), 1, Integer::sum);
        }
        return counts;
    }

    @Test
    void anIdleRouteRetainsNoRemovedInstance() throws Exception {
        register(instance(1, "near", 0));
        assertThat(distribute()).containsOnlyKeys(1);
        var removed = new WeakReference<>(services.remove("ORDERS"));

        await().until(
                        () -> {
                            System.gc();
                            return removed.refersTo(null);
                        });
    }

    @Test
    void backendsOfInstancesThatLeftAreEvicted() throws Exception {
        BackendInstance stays = balancer.backend("127.0.0.1", 1, false, false);
        BackendInstance leaves = balancer.backend("127.0.0.1", 2, false, false);
        for (int first = 2; first < 12_000; first += 1_000) {
            register(
                    IntStream.concat(IntStream.of(1), IntStream.range(first, first + 1_000))
                            .mapToObj(port -> instance(port, "near", 0))
                            .toArray(RegisteredInstance[]::new));
            distribute();
        }

        assertThat(balancer.backend("127.0.0.1", 1, false, false)).isSameAs(stays);
        assertThat(balancer.backend("127.0.0.1", 2, false, false)).isNotSameAs(leaves);
    }

    private void register(RegisteredInstance... instances) {
        services.put(
                "ORDERS",
                new ServiceInstancesView("default", "ORDERS", 1, List.of(instances), Map.of()));
    }

    @Test
    void newInstanceRampsUpDuringSlowStart() throws Exception {
        register(instance(1, "", 0), instance(2, "", nowMs));
        for (String balance : List.of("turns", "least-requests")) {
            long cameMs = nowMs;
            register(instance(1, "", 0), instance(2, "", cameMs));
            String[] slowly = {"balance", balance, "slow-start", "100s"};
            assertThat(distribute(slowly).getOrDefault(2, 0)).as(balance).isLessThan(100);
            nowMs = cameMs + 50_000;
            if (balance.equals("turns")) {
                assertThat(distribute(slowly).get(2)).isBetween(200, 300);
            }
            nowMs = cameMs + 100_000;
            assertThat(distribute(slowly).get(2)).as(balance).isBetween(490, 510);
        }
        register(instance(1, "", 0), instance(2, "", nowMs));
        assertThat(distribute().get(2)).isEqualTo(500);
    }

    @Test
    void ownZoneIsPreferredWhileItHasAHealthyInstance() throws Exception {
        register(instance(1, "near", 0), instance(2, "far", 0), instance(3, "near", 0));
        assertThat(distribute("zone-first", "true")).containsOnlyKeys(1, 3);
        assertThat(distribute()).containsOnlyKeys(1, 2, 3);
        balancer.backend("127.0.0.1", 1, false, false).recordFailure(true, nowMs * 1_000_000);
        assertThat(distribute("zone-first", "true")).containsOnlyKeys(3);
        balancer.backend("127.0.0.1", 3, false, false).recordFailure(true, nowMs * 1_000_000);
        assertThat(distribute("zone-first", "true")).containsOnlyKeys(2);
        nowMs += 1_000;
        assertThat(distribute("zone-first", "true")).containsOnlyKeys(1, 3);
    }

    @Test
    void routeCanSelectASubsetOfInstances() throws Exception {
        register(instance(1, "", 0), instance(2, "", 0), instance(3, "", 0));
        assertThat(distribute("instances", "pool=reports")).containsOnlyKeys(3);
        assertThat(distribute("instances", "pool=shop")).containsOnlyKeys(1, 2);
        assertThat(distribute()).containsOnlyKeys(1, 2, 3);
    }

    @Test
    void userStaysOnItsInstanceUntilThatIsRemoved() throws Exception {
        register(instance(1, "", 0), instance(2, "", 0), instance(3, "", 0));
        TreeMap<String, Integer> homes = new TreeMap<>();
        for (int user = 0; user < 300; user++) {
            homes.put("u" + user, instanceFor("u" + user));
            assertThat(instanceFor("u" + user)).isEqualTo(homes.get("u" + user));
        }
        assertThat(homes.values()).contains(1, 2, 3);
        register(instance(1, "", 0), instance(3, "", 0));
        homes.forEach(
                (user, before) -> {
                    if (before != 2) {
                        assertThat(instanceFor(user)).as(user).isEqualTo(before);
                    }
                });
    }

    private int instanceFor(String user) {
        HeaderFields fields = new HeaderFields();
        fields.add("X-User", user);
        try {
            return balancer.choose(
                            TargetUrl.of("lb://orders", true),
                            LoadBalancingPolicy.of(
                                    new PlanSettings(Map.of("balance", "hash:header:X-User")),
                                    new PlanSettings(Map.of())),
                            new GatewayRequest(
                                    "GET",
                                    "/",
                                    null,
                                    fields,
                                    new InetSocketAddress(1),
                                    false,
                                    0,
                                    nowMs),
                            Set.of())
                    .port();
        } catch (io.mainstay.gateway.clause.BadClauseException bad) {
            throw new AssertionError(bad);
        }
    }
}
