package io.mainstay.head.http;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AccessKeys;
import io.mainstay.access.service.AccessKeyService;
import io.mainstay.access.service.AccessService;
import io.mainstay.access.service.LoginStore;
import io.mainstay.access.state.AccessMachine;
import io.mainstay.access.state.LoginMachine;
import io.mainstay.common.NodeServices;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.head.base.AccessAuthenticator;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.BrokerDefinitions;
import io.mainstay.head.base.LoginPolicy;
import io.mainstay.head.base.NodeBackup;
import io.mainstay.head.base.NodeHeads;
import io.mainstay.head.base.NodeStatus;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.web.HttpEventLoops;
import io.mainstay.head.web.PublicUrl;
import io.mainstay.head.web.WebServerConfig;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.PublishAlarm;
import io.mainstay.messaging.service.MessagingService;
import io.mainstay.messaging.topology.service.TopologyService;
import io.mainstay.messaging.topology.state.TopologyMachine;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.lease.InstanceProbe;
import io.mainstay.registry.push.PushEngine;
import io.mainstay.registry.service.RegistryConfig;
import io.mainstay.registry.service.RegistryGroups;
import io.mainstay.registry.service.RegistryService;
import io.vertx.core.Vertx;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/// Runs the admin API on a free loopback port, over real domains, raft groups and disk.
public final class AdminFixture implements AutoCloseable {

    public static final String ROOT_PASSWORD = "root password";

    private static final JsonMapper MAPPER = JsonMapper.builder().build();
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    public final AccessService access;
    public final RegistryService registry;
    public final MessagingService messaging;
    public final RecordingDefinitions definitions = new RecordingDefinitions();

    /// The reason why publishers are blocked.
    public volatile String alarm = "";

    public volatile NodeBackup backup = (to, _, ended) -> ended.accept(null);

    private final Vertx vertx = HttpEventLoops.start(1);
    private final HttpClient client = HttpClient.newHttpClient();
    private final SegmentedJournal journal;
    private final RaftGroups groups;
    private final AdminContext context;
    private final HttpHead head;

    /// An HTTP response; the body is null if it is not JSON.
    public record Response(HttpResponse<String> http, JsonNode json) {
        public int status() {
            return http.statusCode();
        }

        public String header(String name) {
            return String.join("; ", http.headers().allValues(name));
        }

        public String code() {
            return json.path("code").asString("");
        }

        public String message() {
            return json.path("message").asString("");
        }

        public String text(String field) {
            return json.path(field).asString("");
        }
    }

    public AdminFixture(Path directory) throws Exception {
        this(directory, true);
    }

    /// @param loopback whether the head treats its address as loopback; it always listens on
    ///     loopback
    public AdminFixture(Path directory, boolean loopback) throws Exception {
        this(directory, loopback, null);
    }

    /// @param publicUrl the URL of a simulated reverse proxy
    public AdminFixture(Path directory, boolean loopback, @Nullable PublicUrl publicUrl)
            throws Exception {
        this(directory, loopback, publicUrl, WebServerConfig.plain("http", "127.0.0.1", 0));
    }

    public AdminFixture(
            Path directory, boolean loopback, @Nullable PublicUrl publicUrl, WebServerConfig config)
            throws Exception {
        Platform platform = RealPlatform.at(directory);
        journal = SegmentedJournal.open(new JournalConfig(1 << 20, 0), platform);
        AtomicReference<RaftGroups> opened = new AtomicReference<>();
        registry =
                RegistryService.open(
                        platform,
                        new RegistryGroups(
                                opened::get, () -> SlotMap.evenOver(GroupKind.SERVICES, 1)),
                        RegistryConfig.DEFAULT,
                        InstanceProbe.NONE,
                        MemoryTree.ofJvm(0));
        AccessMachine users = new AccessMachine();
        LoginMachine logins = new LoginMachine();
        SlotMap slots = new SlotMap(1);
        TopologyMachine topologyMachine = new TopologyMachine(() -> slots);
        messaging = new MessagingService(platform, Duration.ZERO);
        groups =
                RaftGroups.open(
                        new RaftGroupsConfig(
                                1, 1, 1, true, Long.MAX_VALUE, Duration.ofHours(1), 16L << 20),
                        platform,
                        journal,
                        group ->
                                switch (group.kind()) {
                                    case META -> List.of(users, logins, topologyMachine);
                                    case SERVICES -> List.of(registry.machineFor(group));
                                    case DATA, SCRATCH, SINGLE, KEYSPACE, REGISTRY, KEYS ->
                                            List.of(messaging.machineFor(group));
                                });
        opened.set(groups);
        groups.start();
        registry.start();
        if (!groups.awaitReady(TIMEOUT)) {
            throw new AssertionError("the raft groups were not ready");
        }
        access =
                AccessService.open(
                        platform, groups.meta(), users, FeatureGate.at(FormatLevel.NEWEST));
        TopologyService topology =
                new TopologyService(groups.meta(), groups.nodeId(), topologyMachine);
        topology.boot().get(60, TimeUnit.SECONDS);
        ServiceRuntime runtime = ServiceRuntime.standalone(groups, platform.clock());
        if (!messaging.start(runtime, groups, topology, topologyMachine::addWatcher, TIMEOUT)) {
            throw new AssertionError("messaging did not start");
        }
        NodeServices services = new NodeServices();
        services.register(ServiceRegistry.class, registry);
        services.register(PushEngine.class, registry.pushEngine());
        services.register(AccessControl.class, access);
        new LoginStore(
                        logins,
                        users,
                        groups.meta(),
                        FeatureGate.at(FormatLevel.NEWEST),
                        platform.clock())
                .serve(services, runtime, () -> "test");
        services.register(AccessKeys.class, new AccessKeyService(users, access));
        services.register(Messaging.class, messaging);
        services.register(BrokerDefinitions.class, definitions);
        services.register(NodeStatus.class, new StubNodeStatus());
        services.register(NodeHeads.class, new StubHeads());
        services.register(PublishAlarm.class, new SettableAlarm());
        services.register(
                NodeBackup.class, (to, partial, ended) -> backup.write(to, partial, ended));
        context =
                new AdminContext(services, platform.clock(), loopback, publicUrl, LoginPolicy.NONE);
        head =
                HttpHead.start(
                        config,
                        context,
                        ConsoleFiles.load("some-page"),
                        new AccessAuthenticator(access, !loopback),
                        vertx);
        registry.onListenersOpened();
    }

    private final class SettableAlarm implements PublishAlarm {
        @Override
        public String reason(String vhost) {
            return alarm;
        }

        @Override
        public void addListener(Runnable listener) {
            // The admin API reads the alarm for each request.
        }
    }

    /// Returns all routes that the head serves.
    List<AdminRoute> routes() {
        return new AdminCalls(
                        context,
                        ConsoleFiles.none(),
                        Authenticator.allowAll(),
                        WebServerConfig.plain("http", "127.0.0.1", 0))
                .routes();
    }

    public int port() {
        return head.port();
    }

    public String base() {
        return "http://127.0.0.1:" + port();
    }

    /// Creates the admin `root` and one user per other role, named after the role in lower case.
    /// All have the same password.
    public void createUsers() throws Exception {
        put("/users/root", "{\"password\":\"" + ROOT_PASSWORD + "\"}");
        for (String role : List.of("OPERATOR", "VIEWER", "SERVICE")) {
            send(
                    "PUT",
                    "/users/" + role.toLowerCase(java.util.Locale.ROOT),
                    "{\"role\":\"%s\",\"password\":\"%s\"}".formatted(role, ROOT_PASSWORD),
                    root());
        }
    }

    public static String[] root() {
        return as("root");
    }

    public static String[] as(String user) {
        return basic(user, ROOT_PASSWORD);
    }

    public static String[] basic(String user, String password) {
        String pair = user + ":" + password;
        return new String[] {
            "Authorization",
            "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8))
        };
    }

    public Response get(String path, String... headers) throws Exception {
        return send("GET", path, "", headers);
    }

    public Response put(String path, String body, String... headers) throws Exception {
        return send("PUT", path, body, headers);
    }

    public Response post(String path, String body, String... headers) throws Exception {
        return send("POST", path, body, headers);
    }

    public Response delete(String path, String... headers) throws Exception {
        return send("DELETE", path, "", headers);
    }

    /// @param path relative to `/api/v1`, or absolute if it starts with two slashes
    public Response send(String method, String path, String body, String... headers)
            throws Exception {
        String url = base() + (path.startsWith("//") ? path.substring(1) : "/api/v1" + path);
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(url))
                        .timeout(TIMEOUT)
                        .method(method, BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
        boolean json = response.body().startsWith("{");
        return new Response(response, MAPPER.readTree(json ? response.body() : "{\"text\":\"\"}"));
    }

    /// Sends a raw request and returns the status line, for headers that HTTP clients do not let a
    /// caller set.
    public String raw(String request) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port())) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            InputStream in = socket.getInputStream();
            StringBuilder line = new StringBuilder();
            for (int b = in.read(); b >= 0 && b != '\r'; b = in.read()) {
                line.append((char) b);
            }
            return line.toString();
        }
    }

    @Override
    public void close() throws Exception {
        head.close();
        client.close();
        vertx.close().toCompletionStage().toCompletableFuture().join();
        registry.close();
        messaging.close();
        groups.close();
        journal.close();
    }
}
