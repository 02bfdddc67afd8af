package io.mainstay.demo;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.DemoServiceProcess;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/// The demo's steps, in order: start the services, send orders, add an instance, drain one, kill
/// one, kill an order consumer, kill and restart the registry (or one node of a cluster), and
/// account for every order. On a server without queues, the services call each other directly and
/// the messaging steps are skipped. A short run only kills the registry.
final class DemoScenario implements AutoCloseable {
    private static final int STEPS = 9;
    private static final int SHORT_STEPS = 5;
    private static final String SCALED = "inventory";
    private static final String CONSUMER = "payment";
    private static final List<String> SERVICES =
            List.of("order", "notification", CONSUMER, CONSUMER, SCALED, SCALED);
    private static final List<String> SHORT_RUN_SERVICES =
            List.of("order", "notification", CONSUMER, SCALED);
    private static final int FIRST_ORDERS = 20;

    /// Large enough that a payment instance has unacked orders when it is killed.
    private static final int BURST_SIZE = 60;

    private final ProgressPrinter progress;
    private final ScenarioReport report;
    private final RegistryUnderTest registry;
    private final ShopServices shop;
    private final boolean shortRun;
    private final OrderLoadGenerator load;
    private final DemoServiceProcess spare;

    /// The timeout for every wait. It grows with the shop's startup time, because the machine may
    /// be busy.
    private Duration timeout;

    private DemoScenario(
            ProgressPrinter progress,
            ScenarioReport report,
            RegistryUnderTest registry,
            ShopServices shop,
            boolean shortRun) {
        this.progress = progress;
        this.report = report;
        this.registry = registry;
        this.shop = shop;
        this.shortRun = shortRun;
        this.timeout = registry.stepTimeout();
        this.spare = startServices();
        this.load = startOrders();
    }

    static int steps(boolean shortRun) {
        return shortRun ? SHORT_STEPS : STEPS;
    }

    /// Starts the registry, the services and the order load.
    static DemoScenario begin(
            ProgressPrinter progress,
            ScenarioReport report,
            Supplier<RegistryUnderTest> start,
            ClientLibrary library,
            Path directory,
            boolean shortRun) {
        progress.step("starting the registry");
        double from = progress.seconds();
        RegistryUnderTest registry = start.get();
        progress.note(
                "%s is up after %.1f s: %s"
                        .formatted(
                                registry.name(), progress.seconds() - from, registry.consoleUrl()));
        ShopServices shop = new ShopServices(library, registry, directory);
        try {
            return new DemoScenario(progress, report, registry, shop, shortRun);
        } catch (RuntimeException | Error e) {
            shop.close();
            registry.close();
            throw e;
        }
    }

    private DemoServiceProcess startServices() {
        progress.step(
                (shortRun
                                ? "starting order, notification, payment and inventory with "
                                : "starting order, notification, two payment and two inventory instances with ")
                        + shop.library().displayName());
        double from = progress.seconds();
        List<DemoServiceProcess> services =
                (shortRun ? SHORT_RUN_SERVICES : SERVICES).stream().map(shop::launch).toList();
        services.forEach(DemoServiceProcess::awaitStarted);
        Duration took = Duration.ofMillis((long) (1_000 * (progress.seconds() - from)));
        timeout = Collections.max(List.of(timeout, took.multipliedBy(2)));
        for (DemoServiceProcess client : services) {
            awaitSeen(client, ids(services));
        }
        progress.note(
                "all instances discovered each other after %.1f s"
                        .formatted(progress.seconds() - from));
        return services.getLast();
    }

    private OrderLoadGenerator startOrders() {
        progress.step(
                hasQueues()
                        ? "sending orders: order calls inventory by name and publishes to a queue;"
                                + " payment consumes it and publishes to notification"
                        : "sending orders: order calls inventory, payment and notification by name");
        OrderLoadGenerator orders = new OrderLoadGenerator(shop.running().getFirst().url());
        Conditions.await("the first orders", timeout, () -> orders.acceptedCount() >= FIRST_ORDERS);
        report.addCheck(
                "the first orders succeeded",
                orders.failures(0, Long.MAX_VALUE).isEmpty(),
                orders.sent() + " sent, " + orders.acceptedCount() + " succeeded");
        return orders;
    }

    /// Runs the remaining steps.
    void run() throws IOException, InterruptedException {
        if (!shortRun) {
            drainInstance(addInstance());
            killInstance(spare);
            if (hasQueues()) {
                killConsumer();
            }
        }
        killRegistry();
        auditOrders();
    }

    private boolean hasQueues() {
        return !registry.amqpAddresses().isEmpty();
    }

    private DemoServiceProcess addInstance() throws IOException, InterruptedException {
        progress.step("adding a third inventory instance");
        long fromMs = System.currentTimeMillis();
        DemoServiceProcess added = shop.launch(SCALED);
        // Measure from the registration, so that JVM startup is not counted.
        awaitRegistry(added, true);
        long registeredMs = System.currentTimeMillis();
        progress.note("registered %d ms after its launch".formatted(registeredMs - fromMs));
        Map<String, Long> seen = new TreeMap<>();
        for (DemoServiceProcess client : otherInstances(added)) {
            seen.put(
                    client.id(),
                    Math.max(0, awaitSighting(client, added, true, fromMs) - registeredMs));
        }
        recordChange("instance added", 0, seen, fromMs, "18 s");
        checkNoFailures("no order failed while an instance was added", fromMs);
        return added;
    }

    private void drainInstance(DemoServiceProcess leaving)
            throws IOException, InterruptedException {
        progress.step("draining " + leaving.id() + ": out of service, then a graceful shutdown");
        long fromMs = System.currentTimeMillis();
        registry.overrideStatus(SCALED, leaving.id(), "OUT_OF_SERVICE");
        long registryMs = awaitRegistry(leaving, false) - fromMs;
        Map<String, Long> seen = new TreeMap<>();
        for (DemoServiceProcess client : otherInstances(leaving)) {
            seen.put(client.id(), awaitSighting(client, leaving, false, fromMs) - fromMs);
        }
        leaving.process().terminate();
        recordChange("instance drained", registryMs, seen, fromMs, "30 s");
        checkNoFailures("no order failed while an instance was drained and stopped", fromMs);
    }

    private void killInstance(DemoServiceProcess victim) throws IOException, InterruptedException {
        progress.step("SIGKILL to " + victim.id() + ": " + shop.library().failureDetection());
        long fromMs = System.currentTimeMillis();
        victim.process().kill();
        long registryMs = awaitRegistry(victim, false) - fromMs;
        Map<String, Long> seen = new TreeMap<>();
        for (DemoServiceProcess client : otherInstances(victim)) {
            seen.put(client.id(), awaitSighting(client, victim, false, fromMs) - fromMs);
        }
        long propagatedAtMs =
                fromMs + seen.values().stream().mapToLong(Long::longValue).max().orElse(0);
        long orders = load.sent();
        Conditions.await("orders after the kill", timeout, () -> load.sent() > orders + 5);
        recordChange("instance killed", registryMs, seen, fromMs, "57 s, 488 orders failed");
        report.addCheck(
                "no order failed after the clients had dropped the dead instance",
                load.failures(propagatedAtMs, Long.MAX_VALUE).isEmpty(),
                load.failures(fromMs, propagatedAtMs).size()
                        + " failed before that, because the shop does not retry");
    }

    private void killConsumer() throws IOException, InterruptedException {
        DemoServiceProcess victim =
                shop.running().stream()
                        .filter(service -> service.id().startsWith(CONSUMER))
                        .findFirst()
                        .orElseThrow();
        progress.step("SIGKILL to " + victim.id() + " while it has unacked orders");
        long fromMs = System.currentTimeMillis();
        load.sendBurst(BURST_SIZE);
        Set<Long> accepted = load.accepted();
        victim.process().kill();
        long killedMs = System.currentTimeMillis();
        Set<Long> unpaid = load.accepted();
        unpaid.removeAll(shop.ledger().recordedOrders("paid"));
        long registryMs = awaitRegistry(victim, CONSUMER, false) - killedMs;
        Map<String, Long> seen = new TreeMap<>();
        for (DemoServiceProcess client : otherInstances(victim)) {
            seen.put(client.id(), awaitSighting(client, victim, false, fromMs) - killedMs);
        }
        Conditions.await(
                "the other payment instance to pay the orders",
                timeout,
                () -> shop.ledger().recordedOrders("paid").containsAll(accepted));
        recordChange("consumer killed", registryMs, seen, fromMs, "-");
        progress.note(
                "%d orders were unpaid, %d of them unacked on the killed instance; the other instance paid all of them"
                        .formatted(
                                unpaid.size(), shop.ledger().recordedOrders("redelivered").size()));
        checkNoFailures("no order failed while a payment instance was killed", fromMs);
    }

    private void killRegistry() throws IOException, InterruptedException {
        boolean clustered = registry.survivesNodeLoss();
        progress.step(
                "SIGKILL to the "
                        + (clustered
                                ? "node that all clients are connected to"
                                : hasQueues()
                                        ? "node, which hosts both the registry and the queues"
                                        : "registry"));
        Set<String> before = registeredInstances(registry.eurekaUrl());
        long fromMs = System.currentTimeMillis();
        registry.kill();
        if (clustered) {
            awaitWritesAccepted();
        } else {
            registry.restart();
        }
        long recoveryMs = System.currentTimeMillis() - fromMs;
        Set<String> first = registeredInstances(registry.eurekaUrl());
        progress.note(
                clustered
                        ? "the other nodes accept writes for every service after %d ms"
                                .formatted(recoveryMs)
                        : "it responds again after %d ms".formatted(recoveryMs));
        report.addCheck(
                clustered
                        ? "the other nodes listed every instance after the kill"
                        : "the registry listed every instance in its first response after the kill",
                first.equals(before),
                first.size() + " of " + before.size());
        // After two lease periods every client has fetched again, and a lost lease would have
        // expired.
        long orders = load.sent();
        Conditions.await(
                "two lease periods to pass",
                timeout,
                () ->
                        System.currentTimeMillis() > fromMs + recoveryMs + 6_000
                                && load.sent() > orders);
        if (clustered) {
            restartNode(before);
        }
        Set<String> lost = new TreeSet<>();
        for (DemoServiceProcess client : shop.running()) {
            for (DemoServiceProcess.DiscoveryEvent sighting : client.discoveryEvents()) {
                if (!sighting.present() && sighting.atMs() >= fromMs) {
                    lost.add(sighting.id() + " at " + client.id());
                }
            }
        }
        report.addCheck(
                "no client lost an instance because of the kill",
                lost.isEmpty(),
                lost.isEmpty() ? "none was lost" : String.join(", ", lost));
        Set<String> now = registeredInstances(registry.eurekaUrl());
        report.addCheck(
                "every lease was renewed after the kill",
                now.equals(before),
                now.size() + " of " + before.size());
        recordChange(
                hasQueues() ? "node killed" : "registry killed",
                recoveryMs,
                Map.of(),
                fromMs,
                "lost all four, 109 failed");
        checkNoFailures("no order failed while the registry was down", fromMs);
    }

    /// Waits until every service accepts a write, because the killed node may have led any of them.
    /// Overriding the status with its current value has no visible effect.
    private void awaitWritesAccepted() {
        for (DemoServiceProcess service : shop.running()) {
            String name = service.id().substring(0, service.id().indexOf(':'));
            Conditions.await(
                    "a write to service " + name,
                    timeout,
                    () -> {
                        registry.overrideStatus(name, service.id(), "UP");
                        return true;
                    });
        }
    }

    private void restartNode(Set<String> before) throws IOException, InterruptedException {
        long fromMs = System.currentTimeMillis();
        registry.restart();
        progress.note(
                "the node restarted after %d ms".formatted(System.currentTimeMillis() - fromMs));
        Set<String> first = registeredInstances(registry.restartedUrl());
        report.addCheck(
                "the node listed every instance in its first response after its restart",
                first.equals(before),
                first.size() + " of " + before.size());
    }

    /// Stops sending orders, waits for the pending ones, and checks the totals.
    private void auditOrders() throws IOException {
        progress.step("accounting for every order");
        load.close();
        Set<Long> accepted = load.accepted();
        if (!hasQueues()) {
            report.setOrderSummary(load.sent() + " sent, " + accepted.size() + " succeeded");
            return;
        }
        OrderLedger ledger = shop.ledger();
        boolean completed = true;
        try {
            Conditions.await(
                    "the last order to be paid and notified",
                    timeout,
                    () ->
                            ledger.recordedOrders("notified").containsAll(accepted)
                                    && ledger.recordedOrders("paid")
                                            .equals(ledger.recordedOrders("notified")));
        } catch (AssertionError e) {
            completed = false;
        }
        Set<Long> paid = ledger.recordedOrders("paid");
        Set<Long> notified = ledger.recordedOrders("notified");
        report.setOrderSummary(
                "%d sent, %d accepted, %d paid, %d notified"
                        .formatted(load.sent(), accepted.size(), paid.size(), notified.size()));
        report.addCheck(
                "every accepted order was paid exactly once",
                paid.containsAll(accepted),
                "%d of %d; %d were redelivered after the kills, %d of them already paid"
                        .formatted(
                                accepted.stream().filter(paid::contains).count(),
                                accepted.size(),
                                ledger.recordedOrders("redelivered").size(),
                                ledger.recordedOrders("recognised").size()));
        report.addCheck(
                "every paid order was notified",
                completed && notified.equals(paid),
                notified.size() + " of " + paid.size());
    }

    private void recordChange(
            String description,
            long registryMs,
            Map<String, Long> seen,
            long fromMs,
            String stockEurekaResult) {
        long failed = load.failures(fromMs, Long.MAX_VALUE).size();
        ChangeTiming change =
                new ChangeTiming(description, registryMs, seen, failed, stockEurekaResult);
        report.addChange(change);
        if (!seen.isEmpty()) {
            progress.note(
                    "registry after %d ms, last client after %d ms"
                            .formatted(registryMs, change.slowestClientMs()));
        }
    }

    private void checkNoFailures(String description, long fromMs) {
        List<OrderLoadGenerator.Failure> failures = load.failures(fromMs, Long.MAX_VALUE);
        report.addCheck(
                description,
                failures.isEmpty(),
                failures.isEmpty()
                        ? "0 failed"
                        : failures.size() + " failed, first: " + failures.getFirst().reason());
    }

    private long awaitRegistry(DemoServiceProcess service, boolean present) {
        return awaitRegistry(service, SCALED, present);
    }

    private long awaitRegistry(DemoServiceProcess service, String name, boolean present) {
        Conditions.await(
                "the registry to " + (present ? "show " : "drop ") + service.id(),
                timeout,
                () -> registry.upInstances(name).contains(service.id()) == present);
        return System.currentTimeMillis();
    }

    private long awaitSighting(
            DemoServiceProcess client, DemoServiceProcess service, boolean present, long fromMs) {
        return Conditions.awaitValue(
                client.id() + " to see " + service.id() + (present ? " appear" : " disappear"),
                timeout,
                () -> {
                    for (DemoServiceProcess.DiscoveryEvent sighting : client.discoveryEvents()) {
                        if (sighting.atMs() >= fromMs
                                && sighting.present() == present
                                && sighting.id().equals(service.id())) {
                            return sighting.atMs();
                        }
                    }
                    return null;
                });
    }

    private void awaitSeen(DemoServiceProcess client, Set<String> ids) {
        Conditions.await(
                client.id() + " to see " + ids,
                timeout,
                () -> client.visibleInstances().containsAll(ids));
    }

    private Set<String> registeredInstances(String url) throws IOException, InterruptedException {
        Set<String> all = new TreeSet<>();
        for (String service : new TreeSet<>(SERVICES)) {
            all.addAll(registry.upInstances(url, service));
        }
        return all;
    }

    private List<DemoServiceProcess> otherInstances(DemoServiceProcess one) {
        return shop.running().stream().filter(service -> service != one).toList();
    }

    private static Set<String> ids(List<DemoServiceProcess> services) {
        Set<String> ids = new TreeSet<>();
        services.forEach(service -> ids.add(service.id()));
        return ids;
    }

    /// Prints the URLs and process ids, for exploring the running demo.
    void printEndpoints(PrintStream out) {
        out.printf(
                "%n%s: %s   clients: %s%n",
                registry.name(), registry.consoleUrl(), registry.clientUrls());
        for (DemoServiceProcess service : shop.running()) {
            out.printf(
                    "  %-22s %s/sightings   pid %d%n",
                    service.id(), service.url(), service.process().pid());
        }
        out.println("Orders keep running. Press Ctrl-C to stop everything.");
        out.flush();
    }

    @Override
    public void close() {
        load.close();
        shop.close();
        registry.close();
    }
}
