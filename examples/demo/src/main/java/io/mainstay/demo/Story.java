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

/// What happens in the demo, in this order: start, orders, one instance more, one drained, one killed, a consumer of orders
/// killed, the registry killed and started, or one node of it while the others go on, and a count of every order. On a server without queues orders are calls from
/// service to service, and nothing of messages happens. Told shortly it is the kill of the registry only.
final class Story implements AutoCloseable {
    private static final int STEPS = 9;
    private static final int SHORT_STEPS = 5;
    private static final String SCALED = "inventory";
    private static final String CONSUMER = "payment";
    private static final List<String> PARTS =
            List.of("order", "notification", CONSUMER, CONSUMER, SCALED, SCALED);
    private static final List<String> FEWER_PARTS =
            List.of("order", "notification", CONSUMER, SCALED);
    private static final int FIRST_ORDERS = 20;

    /// So many that payments have some in hand when one of them is killed.
    private static final int RUSH = 60;

    private final Progress progress;
    private final Report report;
    private final Registry registry;
    private final Shop shop;
    private final boolean shortly;
    private final OrderLoad load;
    private final DemoServiceProcess spare;

    /// How long anything may take. Grows with what the start of the shop took: the machine may have other work.
    private Duration patience;

    private Story(Progress progress, Report report, Registry registry, Shop shop, boolean shortly) {
        this.progress = progress;
        this.report = report;
        this.registry = registry;
        this.shop = shop;
        this.shortly = shortly;
        this.patience = registry.patience();
        this.spare = openShop();
        this.load = openDoors();
    }

    static int steps(boolean shortly) {
        return shortly ? SHORT_STEPS : STEPS;
    }

    /// Starts the registry, the shop on it and the orders.
    static Story begin(
            Progress progress,
            Report report,
            Supplier<Registry> start,
            Clients clients,
            Path folder,
            boolean shortly) {
        progress.step("starting the registry");
        double from = progress.seconds();
        Registry registry = start.get();
        progress.seen(
                "%s answers after %.1f s: %s"
                        .formatted(
                                registry.name(), progress.seconds() - from, registry.consoleUrl()));
        Shop shop = new Shop(clients, registry, folder);
        try {
            return new Story(progress, report, registry, shop, shortly);
        } catch (RuntimeException | Error e) {
            shop.close();
            registry.close();
            throw e;
        }
    }

    private DemoServiceProcess openShop() {
        progress.step(
                (shortly
                                ? "starting order, notification, payment and inventory with "
                                : "starting order, notification, two payments and two inventories with ")
                        + shop.clients().shown());
        double from = progress.seconds();
        List<DemoServiceProcess> services =
                (shortly ? FEWER_PARTS : PARTS).stream().map(shop::launch).toList();
        services.forEach(DemoServiceProcess::awaitStarted);
        Duration took = Duration.ofMillis((long) (1_000 * (progress.seconds() - from)));
        patience = Collections.max(List.of(patience, took.multipliedBy(2)));
        for (DemoServiceProcess client : services) {
            awaitSeen(client, ids(services));
        }
        progress.seen("each sees all of them after %.1f s".formatted(progress.seconds() - from));
        return services.getLast();
    }

    private OrderLoad openDoors() {
        progress.step(
                queues()
                        ? "sending orders: order calls inventory by name and sends the order to a queue;"
                                + " payment takes it from there and tells notification"
                        : "sending orders: order calls inventory, payment and notification by name");
        OrderLoad orders = new OrderLoad(shop.running().getFirst().url());
        Conditions.await("the first orders", patience, () -> orders.done() >= FIRST_ORDERS);
        report.check(
                "the first orders went through",
                orders.failures(0, Long.MAX_VALUE).isEmpty(),
                orders.sent() + " sent, " + orders.done() + " done");
        return orders;
    }

    /// Tells the rest.
    void go() throws IOException, InterruptedException {
        if (!shortly) {
            drain(add());
            kill(spare);
            if (queues()) {
                killConsumer();
            }
        }
        killRegistry();
        count();
    }

    private boolean queues() {
        return !registry.amqpAddresses().isEmpty();
    }

    private DemoServiceProcess add() throws IOException, InterruptedException {
        progress.step("adding a third inventory");
        long fromMs = System.currentTimeMillis();
        DemoServiceProcess added = shop.launch(SCALED);
        // The start of a JVM is nobody's delay: the clock runs from the registration.
        awaitRegistry(added, true);
        long registeredMs = System.currentTimeMillis();
        progress.seen("registered %d ms after its launch".formatted(registeredMs - fromMs));
        Map<String, Long> seen = new TreeMap<>();
        for (DemoServiceProcess client : others(added)) {
            seen.put(
                    client.id(),
                    Math.max(0, awaitSighting(client, added, true, fromMs) - registeredMs));
        }
        changed("a new instance", 0, seen, fromMs, "18 s");
        noFailures("no order failed while an instance was added", fromMs);
        return added;
    }

    private void drain(DemoServiceProcess leaving) throws IOException, InterruptedException {
        progress.step("draining " + leaving.id() + ": out of service, then an ordinary end");
        long fromMs = System.currentTimeMillis();
        registry.overrideStatus(SCALED, leaving.id(), "OUT_OF_SERVICE");
        long registryMs = awaitRegistry(leaving, false) - fromMs;
        Map<String, Long> seen = new TreeMap<>();
        for (DemoServiceProcess client : others(leaving)) {
            seen.put(client.id(), awaitSighting(client, leaving, false, fromMs) - fromMs);
        }
        leaving.process().terminate();
        changed("an instance drained", registryMs, seen, fromMs, "30 s");
        noFailures("no order failed while an instance was drained and ended", fromMs);
    }

    private void kill(DemoServiceProcess victim) throws IOException, InterruptedException {
        progress.step("SIGKILL to " + victim.id() + ": " + shop.clients().death());
        long fromMs = System.currentTimeMillis();
        victim.process().kill();
        long registryMs = awaitRegistry(victim, false) - fromMs;
        Map<String, Long> seen = new TreeMap<>();
        for (DemoServiceProcess client : others(victim)) {
            seen.put(client.id(), awaitSighting(client, victim, false, fromMs) - fromMs);
        }
        long spreadMs = fromMs + seen.values().stream().mapToLong(Long::longValue).max().orElse(0);
        long orders = load.sent();
        Conditions.await("orders after it", patience, () -> load.sent() > orders + 5);
        changed("an instance killed", registryMs, seen, fromMs, "57 s, 488 orders failed");
        report.check(
                "no order failed once the clients had seen the dead instance go",
                load.failures(spreadMs, Long.MAX_VALUE).isEmpty(),
                load.failures(fromMs, spreadMs).size()
                        + " failed before: the shop does not call again");
    }

    private void killConsumer() throws IOException, InterruptedException {
        DemoServiceProcess victim =
                shop.running().stream()
                        .filter(service -> service.id().startsWith(CONSUMER))
                        .findFirst()
                        .orElseThrow();
        progress.step("SIGKILL to " + victim.id() + " with orders in its hands");
        long fromMs = System.currentTimeMillis();
        load.rush(RUSH);
        Set<Long> taken = load.taken();
        victim.process().kill();
        long killedMs = System.currentTimeMillis();
        Set<Long> open = load.taken();
        open.removeAll(shop.books().entered("paid"));
        long registryMs = awaitRegistry(victim, CONSUMER, false) - killedMs;
        Map<String, Long> seen = new TreeMap<>();
        for (DemoServiceProcess client : others(victim)) {
            seen.put(client.id(), awaitSighting(client, victim, false, fromMs) - killedMs);
        }
        Conditions.await(
                "the other payment to pay them",
                patience,
                () -> shop.books().entered("paid").containsAll(taken));
        changed("a payment killed", registryMs, seen, fromMs, "-");
        progress.seen(
                "%d orders were open, %d of them in its hands: the other one has paid all"
                        .formatted(open.size(), shop.books().entered("redelivered").size()));
        noFailures("no order failed while a payment was killed", fromMs);
    }

    private void killRegistry() throws IOException, InterruptedException {
        boolean others = registry.outlivesANode();
        progress.step(
                "SIGKILL to the "
                        + (others
                                ? "node that all clients talk to"
                                : queues() ? "node: registry and queues at once" : "registry"));
        Set<String> before = registered(registry.eurekaUrl());
        long fromMs = System.currentTimeMillis();
        registry.kill();
        if (others) {
            awaitChanges();
        } else {
            registry.startAgain();
        }
        long backMs = System.currentTimeMillis() - fromMs;
        Set<String> first = registered(registry.eurekaUrl());
        progress.seen(
                others
                        ? "the others take changes of every service after %d ms".formatted(backMs)
                        : "it answers after %d ms".formatted(backMs));
        report.check(
                others
                        ? "the other nodes knew every instance after the kill"
                        : "the registry knew every instance in its first answer after the kill",
                first.equals(before),
                first.size() + " of " + before.size());
        // Two leases later every client has fetched again, and a lease that was lost would have
        // ended.
        long orders = load.sent();
        Conditions.await(
                "two leases to pass",
                patience,
                () -> System.currentTimeMillis() > fromMs + backMs + 6_000 && load.sent() > orders);
        if (others) {
            revive(before);
        }
        Set<String> gone = new TreeSet<>();
        for (DemoServiceProcess client : shop.running()) {
            for (DemoServiceProcess.DiscoveryEvent sighting : client.discoveryEvents()) {
                if (!sighting.present() && sighting.atMs() >= fromMs) {
                    gone.add(sighting.id() + " at " + client.id());
                }
            }
        }
        report.check(
                "no client lost an instance because of it",
                gone.isEmpty(),
                gone.isEmpty() ? "none was lost" : String.join(", ", gone));
        Set<String> now = registered(registry.eurekaUrl());
        report.check(
                "every lease was renewed after it",
                now.equals(before),
                now.size() + " of " + before.size());
        changed(
                queues() ? "the node killed" : "the registry killed",
                backMs,
                Map.of(),
                fromMs,
                "forgot all four, 109 failed");
        noFailures("no order failed while the registry was away", fromMs);
    }

    /// Each service may have been led by the node that is gone. An override that says what is so already changes nothing for anybody.
    private void awaitChanges() {
        for (DemoServiceProcess service : shop.running()) {
            String name = service.id().substring(0, service.id().indexOf(':'));
            Conditions.await(
                    "a change of " + name,
                    patience,
                    () -> {
                        registry.overrideStatus(name, service.id(), "UP");
                        return true;
                    });
        }
    }

    private void revive(Set<String> before) throws IOException, InterruptedException {
        long fromMs = System.currentTimeMillis();
        registry.startAgain();
        progress.seen(
                "the node is back after %d ms".formatted(System.currentTimeMillis() - fromMs));
        Set<String> first = registered(registry.revivedUrl());
        report.check(
                "the node knew every instance in its first answer after its return",
                first.equals(before),
                first.size() + " of " + before.size());
    }

    /// No more orders come, and those that are there go their way to the end.
    private void count() throws IOException {
        progress.step("counting");
        load.close();
        Set<Long> taken = load.taken();
        if (!queues()) {
            report.orders(load.sent() + " sent, " + taken.size() + " done");
            return;
        }
        Books books = shop.books();
        boolean ended = true;
        try {
            Conditions.await(
                    "the last order to be paid and told of",
                    patience,
                    () ->
                            books.entered("notified").containsAll(taken)
                                    && books.entered("paid").equals(books.entered("notified")));
        } catch (AssertionError e) {
            ended = false;
        }
        Set<Long> paid = books.entered("paid");
        Set<Long> notified = books.entered("notified");
        report.orders(
                "%d sent, %d taken, %d paid, %d notified"
                        .formatted(load.sent(), taken.size(), paid.size(), notified.size()));
        report.check(
                "every order that was taken is paid, once",
                paid.containsAll(taken),
                "%d of %d; %d were delivered again after the kills, %d of them recognised as paid"
                        .formatted(
                                taken.stream().filter(paid::contains).count(),
                                taken.size(),
                                books.entered("redelivered").size(),
                                books.entered("recognised").size()));
        report.check(
                "every paid order is notified",
                ended && notified.equals(paid),
                notified.size() + " of " + paid.size());
    }

    private void changed(
            String what, long registryMs, Map<String, Long> seen, long fromMs, String stock) {
        long failed = load.failures(fromMs, Long.MAX_VALUE).size();
        Change change = new Change(what, registryMs, seen, failed, stock);
        report.change(change);
        if (!seen.isEmpty()) {
            progress.seen(
                    "registry after %d ms, last client after %d ms"
                            .formatted(registryMs, change.slowestClientMs()));
        }
    }

    private void noFailures(String what, long fromMs) {
        List<OrderLoad.Failure> failures = load.failures(fromMs, Long.MAX_VALUE);
        report.check(
                what,
                failures.isEmpty(),
                failures.isEmpty()
                        ? "0 failed"
                        : failures.size() + " failed, first: " + failures.getFirst().why());
    }

    private long awaitRegistry(DemoServiceProcess service, boolean present) {
        return awaitRegistry(service, SCALED, present);
    }

    private long awaitRegistry(DemoServiceProcess service, String name, boolean present) {
        Conditions.await(
                "the registry to " + (present ? "show " : "drop ") + service.id(),
                patience,
                () -> registry.up(name).contains(service.id()) == present);
        return System.currentTimeMillis();
    }

    private long awaitSighting(
            DemoServiceProcess client, DemoServiceProcess service, boolean present, long fromMs) {
        return Conditions.awaitValue(
                client.id() + " to see " + service.id() + (present ? " come" : " go"),
                patience,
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
                client.id() + " to see " + ids, patience, () -> client.visibleInstances().containsAll(ids));
    }

    private Set<String> registered(String url) throws IOException, InterruptedException {
        Set<String> all = new TreeSet<>();
        for (String service : new TreeSet<>(PARTS)) {
            all.addAll(registry.up(url, service));
        }
        return all;
    }

    private List<DemoServiceProcess> others(DemoServiceProcess one) {
        return shop.running().stream().filter(service -> service != one).toList();
    }

    private static Set<String> ids(List<DemoServiceProcess> services) {
        Set<String> ids = new TreeSet<>();
        services.forEach(service -> ids.add(service.id()));
        return ids;
    }

    /// Where everything is, for somebody who wants to look around.
    void describe(PrintStream out) {
        out.printf(
                "%n%s: %s   clients: %s%n",
                registry.name(), registry.consoleUrl(), registry.clientUrls());
        for (DemoServiceProcess service : shop.running()) {
            out.printf(
                    "  %-22s %s/sightings   pid %d%n",
                    service.id(), service.url(), service.process().pid());
        }
        out.println("Orders go on. Ctrl-C ends everything.");
        out.flush();
    }

    @Override
    public void close() {
        load.close();
        shop.close();
        registry.close();
    }
}
