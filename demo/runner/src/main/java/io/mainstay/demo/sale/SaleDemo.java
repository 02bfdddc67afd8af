package io.mainstay.demo.sale;

import io.mainstay.demo.DirectoryCleaner;
import io.mainstay.demo.ProgressPrinter;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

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

/// The `mainstay demo sale` command: a flash sale with one node, five services, thousands of
/// buyers, and SIGKILL midway. The final audit uses only the services' databases.
@Command(
        name = "mainstay demo sale",
        mixinStandardHelpOptions = true,
        description = {
            "Sells 400 lamps to thousands of concurrent buyers. Stock Spring Boot services, each with its own",
            "database, use one node as gateway, registry, queue and transaction coordinator. Services and the",
            "node are killed midway; the databases are then checked for consistency.",
            "Takes about three minutes and 2 GiB of memory."
        },
        footer = {
            "",
            "Examples:",
            "  ./mainstay demo sale",
            "  ./mainstay demo sale --buyers 50000",
            "  ./mainstay demo sale --forgetful   plants a bug in the stock service, which the checks detect",
            "  ./mainstay demo sale --keep        opens the sale for you to try in a browser"
        })
public final class SaleDemo implements Callable<Integer> {

    private static final int STEPS = 7;
    private static final String PRODUCT = "lamp";
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(3);
    private static final long PAY_WITHIN_MS = 40_000;
    private static final long OPENING_DELAY_MS = 3_000;
    private static final long KEEP_OPENING_DELAY_MS = 20_000;
    private static final long NEVER_MS = 4_102_444_800_000L;

    @Option(names = "--java", hidden = true)
    private Path java = JavaProcess.sameJava();

    @Option(names = "--server-classpath", hidden = true, required = true)
    private String serverClasspath = "";

    @Option(names = "--node-flags", hidden = true, split = " ")
    private List<String> nodeFlags = List.of();

    @Option(names = "--sale-dir", hidden = true, required = true)
    private @Nullable Path target;

    @Option(names = "--buyers", description = "Number of buyers (default: ${DEFAULT-VALUE}).")
    private int buyers = 5_000;

    @Option(
            names = "--lamps",
            description = "Number of lamps in stock (default: ${DEFAULT-VALUE}).")
    private int lamps = 400;

    @Option(
            names = "--forgetful",
            description =
                    "Make the stock service skip releasing reservations, so that the checks must fail.")
    private boolean forgetful;

    @Option(
            names = "--keep",
            description = "Simulate no buyers, and keep the sale running until Ctrl-C.")
    private boolean keep;

    @Option(
            names = "--rocketmq",
            description = "Send orders as RocketMQ transactional messages instead of over AMQP.")
    private boolean rocketMq;

    @Option(
            names = "--redis",
            description = "Count the stock with Lua scripts over the Redis protocol.")
    private boolean redis;

    private SaleDemo() {}

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new SaleDemo()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("mainstay-sale-");
        Path saleDirectory = Objects.requireNonNull(target);
        int port = ReservedPorts.reserve();
        Path routes = Files.writeString(directory.resolve("routes.yml"), SaleGatewayRoutes.YAML);
        try (ProgressPrinter progress = new ProgressPrinter(System.out, STEPS)) {
            progress.step("starting a node: gateway, registry, queue, coordinator");
            try (NodeProcess node =
                            NodeProcess.start(
                                    java,
                                    nodeFlags.stream().filter(flag -> !flag.isBlank()).toList(),
                                    serverClasspath,
                                    directory.resolve("node"),
                                    "gateway.port=" + port,
                                    "gateway.config=" + routes);
                    SaleServices services = services(directory, saleDirectory, node)) {
                startServices(progress, node, services);
                String shop = "http://127.0.0.1:" + port;
                if (keep) {
                    call(
                            services.url("product")
                                    + "/branch/opening?in-ms="
                                    + KEEP_OPENING_DELAY_MS,
                            "");
                    progress.close();
                    System.out.printf(
                            "The sale: %s   It opens in %d s. Press Ctrl-C to stop everything.%n",
                            shop, KEEP_OPENING_DELAY_MS / 1_000);
                    System.out.printf("The service map: %s/#/map%n", node.httpUrl());
                    Thread.currentThread().join();
                }
                runSale(progress, node, services, shop);
                awaitSettled(progress, node, services);
            }
            progress.step("comparing the databases");
            int exitCode = audit(directory, saleDirectory);
            if (exitCode == CommandLine.ExitCode.OK) {
                DirectoryCleaner.deleteRecursively(directory);
            }
            return exitCode;
        } catch (AssertionError | IllegalStateException e) {
            System.out.println("The sale failed: " + e.getMessage());
            System.out.println("Logs and databases: " + directory);
            return CommandLine.ExitCode.SOFTWARE;
        }
    }

    private SaleServices services(Path directory, Path saleDirectory, NodeProcess node) {
        return new SaleServices(
                java,
                saleDirectory,
                directory,
                node,
                Map.of(
                        "sale.product",
                        PRODUCT,
                        "sale.orders",
                        rocketMq ? "rocketmq" : "amqp",
                        "sale.stock",
                        redis ? "redis" : "counter",
                        "sale.amount",
                        "" + lamps,
                        "sale.pay-within-ms",
                        "" + PAY_WITHIN_MS,
                        "sale.opens-at-ms",
                        "" + NEVER_MS,
                        "sale.secret",
                        UUID.randomUUID().toString(),
                        "sale.forgetful",
                        "" + forgetful));
    }

    private void startServices(ProgressPrinter progress, NodeProcess node, SaleServices services)
            throws IOException, InterruptedException {
        progress.step("starting five services, each with its own database");
        String coordination = node.httpUrl() + "/api/v1/coordination/";
        call(coordination + "counters/sale." + PRODUCT, "{\"add\":" + lamps + "}");
        call(coordination + "filters/sale.products", "{\"add\":[\"" + PRODUCT + "\"]}");
        SaleServices.NAMES.forEach(services::launch);
        SaleServices.NAMES.forEach(services::awaitStarted);
    }

    private static void call(String url, String json) throws IOException, InterruptedException {
        TestHttp.Response response = TestHttp.call("POST", url, json);
        if (response.status() != 200) {
            throw new IllegalStateException(url + " returned " + response.body());
        }
    }

    private void runSale(
            ProgressPrinter progress, NodeProcess node, SaleServices services, String address)
            throws IOException, InterruptedException {
        progress.step("waiting for the sale to open");
        Conditions.await(
                "the gateway to discover the services",
                STEP_TIMEOUT,
                () ->
                        TestHttp.get(address + "/sale/question").status() == 200
                                && TestHttp.get(address + "/orders?order=none").status() != 503);
        call(services.url("product") + "/branch/opening?in-ms=" + OPENING_DELAY_MS, "");
        int early = TestHttp.get(address + "/sale/way?ticket=1-a&answer=1").status();
        progress.note("requesting the order path before the opening returns HTTP " + early);
        Thread.sleep(OPENING_DELAY_MS);
        progress.step("%,d buyers compete for %,d lamps".formatted(buyers, lamps));
        SaleHttpClient shop = new SaleHttpClient(address);
        BuyerSimulator simulator = new BuyerSimulator(shop, PAY_WITHIN_MS);
        progress.setStatusSupplier(
                () ->
                        ProgressPrinter.progressBar(simulator.finishedCount(), buyers)
                                + " of the buyers have finished");
        simulator.start(buyers);
        Conditions.await(
                "the first buyers to have paid",
                STEP_TIMEOUT,
                () -> simulator.outcomeCounts().getOrDefault("paid", 0) > lamps / 10);
        killAndRestart(progress, services, "payment");
        killAndRestart(progress, services, "order");
        progress.note("SIGKILL to the node");
        node.kill();
        progress.note("the node restarted after %d ms".formatted(node.restart().toMillis()));
        simulator.awaitFinished();
        progress.note(
                "%,d requests; buyer outcomes: %s"
                        .formatted(shop.requests(), simulator.outcomeCounts()));
    }

    private static void killAndRestart(
            ProgressPrinter progress, SaleServices services, String name) {
        progress.note("SIGKILL to " + name);
        services.kill(name);
        services.launch(name);
        services.awaitStarted(name);
        progress.note(name + " restarted");
    }

    private static void awaitSettled(
            ProgressPrinter progress, NodeProcess node, SaleServices services) {
        progress.step("waiting until every order is decided and every transaction has finished");
        Conditions.await(
                "the last order",
                STEP_TIMEOUT,
                () ->
                        TestHttp.get(services.url("order") + "/branch/undecided")
                                        .body()
                                        .equals("{\"orders\":0}")
                                && TestHttp.get(node.httpUrl() + "/api/v1/transactions?state=open")
                                        .body()
                                        .contains("\"items\":[]"));
        progress.step("stopping the services");
    }

    private int audit(Path directory, Path saleDirectory) throws IOException, InterruptedException {
        Process audit =
                new ProcessBuilder(
                                java.toString(),
                                "-cp",
                                JavaProcess.classpathOf(saleDirectory),
                                "io.mainstay.sale.Audit",
                                directory.toString())
                        .redirectErrorStream(true)
                        .start();
        System.out.print(new String(audit.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
        boolean passed = audit.waitFor() == 0;
        System.out.println(
                passed
                        ? "Every check held."
                        : "Not every check held. Databases and logs: " + directory);
        return passed ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
    }
}
