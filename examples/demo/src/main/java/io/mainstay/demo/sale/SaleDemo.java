package io.mainstay.demo.sale;

import io.mainstay.demo.Folders;
import io.mainstay.demo.Progress;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;

/// A flash sale: a node, five services on it, thousands of buyers, and SIGKILL in the middle. At the end the databases alone say whether everything is right.
@Command(
        name = "mainstay demo sale",
        mixinStandardHelpOptions = true,
        description = {
            "Sells 400 lamps to thousands of people at once: stock Spring Boot services with a database",
            "each, on one node that is their gateway, registry, queue and coordinator. Services and the",
            "node are killed in the middle; then the databases are compared.",
            "Takes about three minutes and 2 GiB of memory."
        },
        footer = {
            "",
            "Examples:",
            "  ./mainstay demo sale",
            "  ./mainstay demo sale --buyers 50000",
            "  ./mainstay demo sale --forgetful   with a stock that gives nothing back: the checks notice",
            "  ./mainstay demo sale --keep        opens the sale for you, in a browser"
        })
public final class SaleDemo implements Callable<Integer> {

    private static final int STEPS = 7;
    private static final String PRODUCT = "lamp";
    private static final Duration SETTLED = Duration.ofMinutes(3);
    private static final long PAY_WITHIN_MS = 40_000;
    private static final long HEAD_START_MS = 3_000;
    private static final long KEPT_START_MS = 20_000;
    private static final long NEVER_MS = 4_102_444_800_000L;

    @Option(names = "--java", hidden = true)
    private Path java = JavaProcess.sameJava();

    @Option(names = "--server-classpath", hidden = true, required = true)
    private String serverClasspath = "";

    @Option(names = "--node-flags", hidden = true, split = " ")
    private List<String> nodeFlags = List.of();

    @Option(names = "--sale-dir", hidden = true, required = true)
    private @Nullable Path target;

    @Option(names = "--buyers", description = "how many (default: ${DEFAULT-VALUE})")
    private int buyers = 5_000;

    @Option(names = "--lamps", description = "how many there are (default: ${DEFAULT-VALUE})")
    private int lamps = 400;

    @Option(
            names = "--forgetful",
            description = "the stock gives nothing back: the checks must fail")
    private boolean forgetful;

    @Option(names = "--keep", description = "nobody buys but you, until Ctrl-C")
    private boolean keep;

    private SaleDemo() {}

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new SaleDemo()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory("mainstay-sale-");
        Path its = Objects.requireNonNull(target);
        int port = ReservedPorts.reserve();
        Path routes = Files.writeString(folder.resolve("routes.yml"), Routes.TEXT);
        try (Progress progress = new Progress(System.out, STEPS)) {
            progress.step("starting a node: gateway, registry, queue, coordinator");
            try (NodeProcess node =
                            NodeProcess.start(
                                    java,
                                    nodeFlags.stream().filter(flag -> !flag.isBlank()).toList(),
                                    serverClasspath,
                                    folder.resolve("node"),
                                    "gateway.port=" + port,
                                    "gateway.config=" + routes);
                    Services services = services(folder, its, node)) {
                open(progress, node, services);
                String shop = "http://127.0.0.1:" + port;
                if (keep) {
                    call(services.url("product") + "/branch/opening?in-ms=" + KEPT_START_MS, "");
                    progress.close();
                    System.out.printf(
                            "The sale: %s   It opens in %d s; Ctrl-C ends everything.%n",
                            shop, KEPT_START_MS / 1_000);
                    Thread.currentThread().join();
                }
                sell(progress, node, services, shop);
                settle(progress, node, services);
            }
            progress.step("comparing the databases");
            int found = audit(folder, its);
            if (found == CommandLine.ExitCode.OK) {
                Folders.deleteAll(folder);
            }
            return found;
        } catch (AssertionError | IllegalStateException e) {
            System.out.println("The sale stopped: " + e.getMessage());
            System.out.println("Logs and databases: " + folder);
            return CommandLine.ExitCode.SOFTWARE;
        }
    }

    private Services services(Path folder, Path its, NodeProcess node) {
        return new Services(
                java,
                its,
                folder,
                node,
                Map.of(
                        "sale.product", PRODUCT,
                        "sale.amount", "" + lamps,
                        "sale.pay-within-ms", "" + PAY_WITHIN_MS,
                        "sale.opens-at-ms", "" + NEVER_MS,
                        "sale.secret", UUID.randomUUID().toString(),
                        "sale.forgetful", "" + forgetful));
    }

    private void open(Progress progress, NodeProcess node, Services services)
            throws IOException, InterruptedException {
        progress.step("starting five services, each with a database of its own");
        String coordination = node.httpUrl() + "/api/v1/coordination/";
        call(coordination + "counters/sale." + PRODUCT, "{\"add\":" + lamps + "}");
        call(coordination + "filters/sale.products", "{\"add\":[\"" + PRODUCT + "\"]}");
        Services.NAMES.forEach(services::launch);
        Services.NAMES.forEach(services::awaitStarted);
    }

    private static void call(String url, String json) throws IOException, InterruptedException {
        TestHttp.Response answer = TestHttp.call("POST", url, json);
        if (answer.status() != 200) {
            throw new IllegalStateException(url + " answered " + answer.body());
        }
    }

    private void sell(Progress progress, NodeProcess node, Services services, String address)
            throws IOException, InterruptedException {
        progress.step("waiting for the sale to open");
        Conditions.await(
                "the gateway to find the services",
                SETTLED,
                () ->
                        TestHttp.get(address + "/sale/question").status() == 200
                                && TestHttp.get(address + "/orders?order=none").status() != 503);
        call(services.url("product") + "/branch/opening?in-ms=" + HEAD_START_MS, "");
        int early = TestHttp.get(address + "/sale/way?ticket=1-a&answer=1").status();
        progress.seen("who asks for the way of orders before gets " + early);
        Thread.sleep(HEAD_START_MS);
        progress.step("%,d people want %,d lamps".formatted(buyers, lamps));
        Shop shop = new Shop(address);
        Buyers people = new Buyers(shop, PAY_WITHIN_MS);
        progress.watch(() -> Progress.share(people.ended(), buyers) + " of them know how it ended");
        people.begin(buyers);
        Conditions.await(
                "the first buyers to have paid",
                SETTLED,
                () -> people.ends().getOrDefault("paid", 0) > lamps / 10);
        die(progress, services, "payment");
        die(progress, services, "order");
        progress.seen("SIGKILL to the node");
        node.kill();
        progress.seen("it is back after %d ms".formatted(node.restart().toMillis()));
        people.awaitEnd();
        progress.seen(
                "%,d requests; it ended for them with %s"
                        .formatted(shop.requests(), people.ends()));
    }

    private static void die(Progress progress, Services services, String name) {
        progress.seen("SIGKILL to " + name);
        services.kill(name);
        services.launch(name);
        services.awaitStarted(name);
        progress.seen(name + " is back");
    }

    private static void settle(Progress progress, NodeProcess node, Services services) {
        progress.step("waiting until every order is decided and every transaction has ended");
        Conditions.await(
                "the last order",
                SETTLED,
                () ->
                        TestHttp.get(services.url("order") + "/branch/undecided")
                                        .body()
                                        .equals("{\"orders\":0}")
                                && TestHttp.get(node.httpUrl() + "/api/v1/transactions?state=open")
                                        .body()
                                        .contains("\"items\":[]"));
        progress.step("ending the services");
    }

    private int audit(Path folder, Path its) throws IOException, InterruptedException {
        Process audit =
                new ProcessBuilder(
                                java.toString(),
                                "-cp",
                                JavaProcess.classpathOf(its),
                                "io.mainstay.sale.Audit",
                                folder.toString())
                        .redirectErrorStream(true)
                        .start();
        System.out.print(new String(audit.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        boolean holds = audit.waitFor() == 0;
        System.out.println(
                holds
                        ? "Every check held."
                        : "Not every check held. Databases and logs: " + folder);
        return holds ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
    }
}
