package io.mainstay.head.rabbitmq;

import io.mainstay.access.service.AccessService;
import io.mainstay.access.state.AccessMachine;
import io.mainstay.head.base.AccessAuthenticator;
import io.mainstay.head.base.ClusterAdmin.StopCheck;
import io.mainstay.head.base.PeerNodeStats;
import io.mainstay.head.base.ProcessStats;
import io.mainstay.head.rabbitmq.RabbitNodeInfo.Listener;
import io.mainstay.head.web.HttpEventLoops;
import io.mainstay.head.web.WebServerConfig;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.messaging.service.MessagingService;
import io.mainstay.messaging.service.MessagingTotals;
import io.mainstay.messaging.topology.service.TopologyService;
import io.mainstay.messaging.topology.state.TopologyMachine;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;
import io.vertx.core.Vertx;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Runs the management API on free loopback ports, with real users, topology and queues on a real
/// disk.
final class RabbitFixture implements AutoCloseable {

    static final String GUEST = "guest:guest";
    static final String NODE = "rabbit@here";

    private static final JsonMapper MAPPER = JsonMapper.builder().build();
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    final AccessService access;
    final MessagingService messaging;
    volatile boolean diskAlarm;
    volatile StopCheck stopCheck = new StopCheck(true, false, "the only node");

    /// The reason why publishers are blocked.
    volatile String alarm = "";

    private final Vertx vertx = HttpEventLoops.start(1);
    private final HttpClient client = HttpClient.newHttpClient();
    private final SegmentedJournal journal;
    private final RaftGroups groups;
    private final RabbitHead head;
    private final RabbitMetricsHead metricsHead;

    /// @param json the parsed body; a missing node if the body is not JSON
    record Response(HttpResponse<String> http, JsonNode json) {
        int status() {
            return http.statusCode();
        }

        String header(String name) {
            return http.headers().firstValue(name).orElse("");
        }

        String error() {
            return json.path("error").asString("");
        }

        String reason() {
            return json.path("reason").asString("");
        }
    }

    RabbitFixture(Path directory) throws Exception {
        Platform platform = RealPlatform.at(directory);
        journal = SegmentedJournal.open(new JournalConfig(4 << 20, 0), platform);
        AccessMachine users = new AccessMachine();
        SlotMap slots = new SlotMap(1);
        TopologyMachine topologyMachine = new TopologyMachine(() -> slots);
        messaging = new MessagingService(platform, Duration.ZERO);
        groups =
                RaftGroups.open(
                        new RaftGroupsConfig(
                                1, 1, 0, true, Long.MAX_VALUE, Duration.ofHours(1), 16L << 20),
                        platform,
                        journal,
                        group ->
                                switch (group.kind()) {
                                    case META -> List.of(users, topologyMachine);
                                    case SERVICES -> List.of();
                                    case DATA, SCRATCH, SINGLE, KEYSPACE, REGISTRY, KEYS ->
                                            List.of(messaging.machineFor(group));
                                });
        groups.start();
        if (!groups.awaitReady(TIMEOUT)) {
            throw new AssertionError("the raft groups were not ready");
        }
        access =
                AccessService.open(
                        platform, groups.meta(), users, FeatureGate.at(FormatLevel.NEWEST));
        TopologyService topology =
                new TopologyService(groups.meta(), groups.nodeId(), topologyMachine);
        topology.boot().get(60, TimeUnit.SECONDS);
        if (!messaging.start(
                ServiceRuntime.standalone(groups, platform.clock()),
                groups,
                topology,
                topologyMachine::addWatcher,
                TIMEOUT)) {
            throw new AssertionError("messaging did not start");
        }
        RabbitHeadConfig config =
                new RabbitHeadConfig(
                        WebServerConfig.plain("rabbitmq", "127.0.0.1", 0),
                        true,
                        NODE,
                        "shop",
                        "3.13.7",
                        "0.1.0",
                        1 << 20,
                        1_800_000,
                        _ -> alarm,
                        this::nodeInfo,
                        () -> CompletableFuture.completedFuture(stopCheck),
                        () ->
                                CompletableFuture.completedFuture(
                                        List.of(
                                                new PeerNodeStats.Member(
                                                        "here", true, true, false, null))));
        MessagingTotals totals = new MessagingTotals(messaging, platform.clock());
        AccessAuthenticator authenticator = new AccessAuthenticator(access, false);
        head =
                RabbitHead.start(
                        config,
                        messaging,
                        totals,
                        access,
                        authenticator,
                        () -> "http://127.0.0.1:8700/",
                        platform.clock(),
                        vertx);
        metricsHead =
                RabbitMetricsHead.start(
                        WebServerConfig.plain("rabbitmq-metrics", "127.0.0.1", 0),
                        config,
                        messaging,
                        totals,
                        platform.clock(),
                        authenticator,
                        vertx);
    }

    /// Makes the raft groups of all queues unavailable.
    void takeQueuesDown() throws InterruptedException {
        List<RaftGroup> holders = new ArrayList<>(groups.hosted(GroupKind.DATA));
        holders.addAll(groups.hosted(GroupKind.SCRATCH));
        CountDownLatch down = new CountDownLatch(holders.size());
        for (RaftGroup group : holders) {
            group.execute(
                    () -> {
                        messaging.dispatcher(group.id()).onLeadershipLost();
                        down.countDown();
                    },
                    () -> {});
        }
        if (!down.await(60, TimeUnit.SECONDS)) {
            throw new AssertionError("the raft group does not go on");
        }
    }

    /// Far in the future, unless a test overrides it.
    volatile long certificateExpiresMs = Long.MAX_VALUE;

    private RabbitNodeInfo nodeInfo() {
        return new RabbitNodeInfo(
                1,
                100,
                1000,
                false,
                5000,
                50,
                diskAlarm,
                true,
                List.of(
                        new Listener("amqp", "127.0.0.1", 5672, false),
                        new Listener("amqp/ssl", "127.0.0.1", 5671, true),
                        new Listener("http", "127.0.0.1", 15672, false)),
                new ProcessStats(
                        30,
                        1024,
                        40,
                        4096,
                        0,
                        7,
                        1 << 20,
                        5_000,
                        12,
                        6_000_000,
                        new ProcessStats.Memory(300, 400, 100, 50, 1_000)),
                100,
                new RabbitNodeInfo.Certificate("/etc/node.pem", certificateExpiresMs),
                List.of());
    }

    String url() {
        return "http://127.0.0.1:" + head.port();
    }

    String metricsUrl() {
        return "http://127.0.0.1:" + metricsHead.port() + "/metrics";
    }

    /// Sends the request as guest.
    Response get(String path) throws Exception {
        return call(GUEST, "GET", path, null);
    }

    Response put(String path, String body) throws Exception {
        return call(GUEST, "PUT", path, body);
    }

    Response post(String path, String body) throws Exception {
        return call(GUEST, "POST", path, body);
    }

    Response delete(String path) throws Exception {
        return call(GUEST, "DELETE", path, null);
    }

    /// @param credentials `name:password`, or `null` for none
    /// @param path a path that starts with `/api`, or a full URL
    Response call(@Nullable String credentials, String method, String path, @Nullable String body)
            throws Exception {
        return call(credentials, method, path, body, Map.of());
    }

    Response call(
            @Nullable String credentials,
            String method,
            String path,
            @Nullable String body,
            Map<String, String> headers)
            throws Exception {
        HttpRequest.Builder request =
                HttpRequest.newBuilder()
                        .uri(URI.create(path.startsWith("http") ? path : url() + path))
                        .method(
                                method,
                                body == null
                                        ? BodyPublishers.noBody()
                                        : BodyPublishers.ofString(body));
        headers.forEach(request::header);
        if (credentials != null) {
            request.header(
                    "Authorization",
                    "Basic "
                            + Base64.getEncoder()
                                    .encodeToString(credentials.getBytes(StandardCharsets.UTF_8)));
        }
        HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
        JsonNode json;
        try {
            json = MAPPER.readTree(response.body());
        } catch (JacksonException notJson) {
            json = MissingNode.getInstance();
        }
        return new Response(response, json);
    }

    static String resource(String name) throws IOException {
        try (var in = RabbitFixture.class.getResourceAsStream(name)) {
            if (in == null) {
                throw new IOException("no resource " + name);
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Override
    public void close() throws Exception {
        metricsHead.close();
        head.close();
        messaging.close();
        groups.close();
        journal.close();
        client.close();
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }
}
