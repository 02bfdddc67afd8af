package io.mainstay.it.access;

import static io.mainstay.it.access.SecuredNode.ROOT;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;

import io.mainstay.access.api.Role;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.it.access.MarkerReaders.Reader;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.server.modules.ServerModules;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Checks that permission belongs to the data, whichever way it is read. It stores a [Marker] in
/// every store and secret field, and reads through every listener and every GET route of the admin
/// API with every role. A new state machine or head fails it until it is listed.
class MarkerTest {

    /// The state machines that hold only names, numbers and settings.
    private static final Set<MachineId> WITHOUT_VALUES =
            EnumSet.of(
                    MachineId.PLACEMENT,
                    MachineId.TOPOLOGY,
                    MachineId.MEMBERS,
                    MachineId.ROW_LOCKS,
                    MachineId.TOPICS,
                    MachineId.CONSUMERS,
                    MachineId.PRODUCERS,
                    MachineId.ACLS,
                    MachineId.QUOTAS,
                    MachineId.SHARES,
                    MachineId.GROUP_SETTINGS,
                    MachineId.FINDINGS,
                    MachineId.DATA_GROUPS,
                    MachineId.SIGNING_KEY,
                    MachineId.TIERS,
                    MachineId.QUEUE_LOCKS,
                    MachineId.KEYSPACE_GROUP,
                    MachineId.POP,
                    MachineId.TABLES,
                    MachineId.KEY_DIRECTORY,
                    MachineId.REGISTRY_SHARDS,
                    MachineId.PROBE);

    /// The heads that have no logins, or no request that returns a stored value. RocketMQ's gRPC
    /// port uses the same sessions as its remoting ports, and has rows in [AccessProbes].
    private static final Set<String> WITHOUT_READER =
            Set.of("dns", "gateway", "seata", "dtm-grpc", "rocketmq-grpc");

    /// Their responses are endless or large. [AccessProbes] and the tests of the admin API cover them.
    private static final Set<String> STREAMS = Set.of("/api/v1/backup", "/api/v1/registry/events");

    /// The values of path parameters, where `marked` is not the only one.
    private static final Map<String, List<String>> PARAMETERS =
            Map.of(
                    "topic",
                    Stream.concat(
                                    MarkerPlanter.TOPICS.stream(),
                                    Stream.of("%25DLQ%25marked", "%25RETRY%25marked"))
                            .toList(),
                    "queue",
                    MarkerPlanter.TOPICS,
                    "route",
                    List.of("marked", "near"),
                    "document",
                    List.of("application.properties"),
                    "id",
                    List.of("marked", "marked@127.0.0.1"),
                    "namespace",
                    List.of("default"),
                    "database",
                    List.of("0"),
                    "partition",
                    List.of("0"),
                    "command",
                    List.of("dump", "conf", "cons", "mntr"));

    /// Each route is called with each of these.
    private static final List<String> QUERIES =
            List.of(
                    "",
                    "?namespace=default&vhost=private&path=/guarded&store=etcd",
                    "?namespace=default&name=marked&key=marked&path=/marked&store=consul");

    private static final Pattern GET_ROUTE =
            Pattern.compile("(?m)^  (/\\S+):\n(?:    .*\n)*?    get:");
    private static final Pattern PARAMETER = Pattern.compile("\\{(\\w+)}");

    @AutoClose private static SecuredNode node;
    private static HttpServer service;
    private static final List<Reader> READERS = new ArrayList<>();
    private static final List<String> REVISIONS = new ArrayList<>();

    @BeforeAll
    static void plant(@TempDir Path directory) throws Exception {
        service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext(
                "/",
                exchange -> {
                    byte[] body =
                            exchange.getRequestURI().getPath().equals("/health")
                                    ? new byte[1]
                                    : Marker.BRANCH_RESPONSE.toString().getBytes(UTF_8);
                    exchange.sendResponseHeaders(body.length == 1 ? 200 : 500, body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
        service.start();
        node = new SecuredNode(directory, Map.of());
        new MarkerPlanter(node, "127.0.0.1:" + service.getAddress().getPort()).plantAll();
        for (String versions :
                List.of("/gateway/versions", "/documents/marked/application.properties/versions")) {
            Pattern.compile("\"revision\":(\\d+)")
                    .matcher(node.api(ROOT, "GET " + versions, "", 200))
                    .results()
                    .forEach(each -> REVISIONS.add(each.group(1)));
        }
        READERS.addAll(new MarkerReaders(node).all());
        addAdminReaders();
    }

    @AfterAll
    static void stop() {
        service.stop(0);
    }

    private static void addAdminReaders() throws Exception {
        List<String> routes =
                GET_ROUTE
                        .matcher(node.api(ROOT, "GET /openapi.yaml", "", 200))
                        .results()
                        .map(each -> each.group(1))
                        .toList();
        assertThat(routes).containsAll(STREAMS).contains("/api/v1/jobs/{job}");
        routes.stream()
                .filter(route -> !STREAMS.contains(route))
                .flatMap(MarkerTest::expand)
                .forEach(path -> QUERIES.forEach(query -> addAdminReader("GET", path + query, "")));
        addAdminReader("POST", "/api/v1/gateway/explain", "{'url':'http://shop.example/marked/a'}");
        addAdminReader(
                "POST",
                "/api/v1/redis/databases/0/command?namespace=default",
                "{'arguments':['GET','marked']}");
        for (String path : List.of("/marked", "/guarded")) {
            addAdminReader(
                    "POST",
                    "/api/v1/coordination/znodes/export?namespace=default",
                    "{'path':'" + path + "'}");
        }
        expand("/api/v1/messaging/topics/{topic}/scan?namespace=default")
                .forEach(path -> addAdminReader("POST", path, "{}"));
    }

    private static Stream<String> expand(String path) {
        Matcher parameter = PARAMETER.matcher(path);
        if (!parameter.find()) {
            return Stream.of(path);
        }
        String name = parameter.group(1);
        return (name.equals("revision")
                        ? REVISIONS
                        : PARAMETERS.getOrDefault(name, List.of("marked")))
                .stream().flatMap(value -> expand(path.replace("{" + name + "}", value)));
    }

    private static void addAdminReader(String method, String path, String json) {
        READERS.add(
                new Reader(
                        "http",
                        method + " " + path,
                        user -> node.http(user, "http", method, path, json).body()));
    }

    @Test
    void everyStateMachineHasAMarker() {
        Set<MachineId> unmarked = EnumSet.allOf(MachineId.class);
        Stream.of(Marker.values()).forEach(marker -> unmarked.remove(marker.store));

        assertThat(unmarked)
                .as("add a marker, unless the machine stores no values")
                .isEqualTo(WITHOUT_VALUES);
    }

    /// A reader that finds nothing even for an admin would prove nothing.
    @Test
    void everyHeadHasAReaderThatFindsAMarker() {
        Set<String> working = new TreeSet<>(WITHOUT_READER);
        // These only show that a marker is absent.
        working.add("rabbitmq-metrics");
        for (Reader reader : READERS) {
            if (!working.contains(reader.listener()) && !Marker.in(read(reader, ROOT)).isEmpty()) {
                working.add(reader.listener());
            }
        }

        assertThat(working)
                .containsExactlyInAnyOrderElementsOf(
                        ServerModules.MAINSTAY.heads().stream().map(HeadFactory::name).toList());
    }

    @ParameterizedTest
    @EnumSource(names = {"ADMIN", "OPERATOR"})
    void unboundRoleReadsOnlyItsOwnMarkers(Role role) throws Exception {
        String user = role.name().toLowerCase(Locale.ROOT);
        node.createUser(user, role.name());

        assertReadsExactly(user, role);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ADMIN")
    void roleInTheNamespaceReadsOnlyItsOwnMarkers(Role role) throws Exception {
        String user = "own-" + role.number();
        node.createUser(user, role.name(), "default");

        assertReadsExactly(user, role);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ADMIN")
    void roleInAnotherNamespaceReadsNone(Role role) throws Exception {
        String user = "other-" + role.number();
        node.createTeamUser(user, role.name(), "team-a");
        node.permit(user);

        assertThat(readAll(user)).isEmpty();
    }

    @Test
    void searchDoesNotRevealAMaskedSecret() throws Exception {
        node.createUser("searcher", "VIEWER");

        for (String search :
                List.of("/transactions?search=MARK", "/gateway/routes?name=MARKROUTE")) {
            assertThat(node.api(ROOT, "GET " + search, "", 200)).contains("\"marked\"");
            assertThat(node.api("searcher", "GET " + search, "", 200)).doesNotContain("\"marked\"");
        }
        assertThat(node.api("searcher", "GET /transactions?search=127.0.0.1", "", 200))
                .contains("\"marked\"");
    }

    private static void assertReadsExactly(String user, Role role) throws Exception {
        node.permit(user);
        Map<Marker, List<String>> found = readAll(user);
        List<Marker> allowed =
                Stream.of(Marker.values()).filter(marker -> marker.readers.contains(role)).toList();

        assertThat(found)
                .as("the requests that reveal a marker")
                .allSatisfy(
                        (marker, requests) ->
                                assertThat(allowed).as("%s", requests).contains(marker));
        assertThat(found.keySet()).as("the markers that can be read").containsAll(allowed);
    }

    /// Returns the requests that have shown each marker.
    private static Map<Marker, List<String>> readAll(String user) {
        Map<Marker, List<String>> found = new EnumMap<>(Marker.class);
        for (Reader reader : READERS) {
            for (Marker marker : Marker.in(read(reader, user))) {
                found.computeIfAbsent(marker, _ -> new ArrayList<>())
                        .add(reader.listener() + " " + reader.request());
            }
        }
        return found;
    }

    private static String read(Reader reader, String user) {

        try {
            return String.valueOf(reader.read().as(user));
        } catch (Exception denied) {
            return denied.toString();
        }
    }
}
