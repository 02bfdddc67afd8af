package io.mainstay.it.access;

import static io.mainstay.it.access.SecuredNode.ROOT;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;

import io.mainstay.access.api.Role;
import io.mainstay.cli.CliJson;
import io.mainstay.head.base.DerivedPort;
import io.mainstay.head.base.HeadPort;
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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Checks that permission belongs to the data, whichever way it is read. It stores a [Marker] in
/// every store and secret field, and reads through every listener and the admin API with
/// every role. A new state machine, listener or admin route fails it until it is covered.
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
                    MachineId.LOGINS,
                    MachineId.TIERS,
                    MachineId.QUEUE_LOCKS,
                    MachineId.KEYSPACE_GROUP,
                    MachineId.POP,
                    MachineId.TABLES,
                    MachineId.KEY_DIRECTORY,
                    MachineId.REGISTRY_SHARDS,
                    MachineId.PROBE);

    /// The listeners that add TLS, WebSocket or a second port to the handlers of another.
    private static final Set<String> ALIASES =
            Set.of(
                    "amqps",
                    "dtm-grpc-tls",
                    "gateway-tls",
                    "grpc-tls",
                    "kafka-tls",
                    "zookeeper-tls",
                    "stomp-ws",
                    "mqtt-ws",
                    "rocketmq-vip");

    /// Their readers only show that every marker is absent.
    private static final Set<String> WITHOUT_DATA = Set.of("rabbitmq-metrics", "redis-sentinel");

    @AutoClose private static SecuredNode node;
    private static HttpServer service;
    private static final List<Reader> READERS = new ArrayList<>();
    private static AdminMarkerReaders admin;

    @BeforeAll
    static void plant(@TempDir Path directory) throws Exception {
        service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext(
                "/",
                exchange -> {
                    if (exchange.getRequestURI().getPath().startsWith("/broken")) {
                        exchange.close();
                        return;
                    }
                    byte[] body =
                            exchange.getRequestURI().getPath().equals("/health")
                                    ? new byte[1]
                                    : Marker.BRANCH_RESPONSE.toString().getBytes(UTF_8);
                    exchange.sendResponseHeaders(body.length == 1 ? 200 : 500, body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
        service.start();
        node =
                new SecuredNode(
                        directory,
                        Map.of(
                                "rocketmq-grpc.enabled",
                                "true",
                                "dns.enabled",
                                "true",
                                "dns.namespaces",
                                MarkerPlanter.DNS_NAMESPACE));
        new MarkerPlanter(node, "127.0.0.1:" + service.getAddress().getPort()).plantAll();
        List<String> gids = AdminMarkerReaders.findAll(node, "/transactions", "\"gid\":\"([^\"]+)");
        admin = new AdminMarkerReaders(node, gids);
        READERS.addAll(new MarkerReaders(node).all());
        READERS.addAll(new TransactionMarkerReaders(node, gids).all());
        READERS.addAll(admin.all());
    }

    @AfterAll
    static void stop() {
        service.stop(0);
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
    void everyListenerHasAReaderThatFindsAMarker() {
        Set<String> working = new TreeSet<>(ALIASES);
        working.addAll(WITHOUT_DATA);
        for (Reader reader : READERS) {
            if (!working.contains(reader.listener()) && !Marker.in(read(reader, ROOT)).isEmpty()) {
                working.add(reader.listener());
            }
        }

        assertThat(working)
                .containsExactlyInAnyOrderElementsOf(
                        ServerModules.MAINSTAY.heads().stream()
                                .flatMap(
                                        head ->
                                                Stream.concat(
                                                        head.ports().stream().map(HeadPort::id),
                                                        head.derivedPorts().stream()
                                                                .map(DerivedPort::id)))
                                .toList());
    }

    @Test
    void everyAdminRouteIsReadOrListed() throws Exception {
        List<String> listed =
                Files.readAllLines(Path.of("src/test/resources/admin-routes-without-marker.txt"))
                        .stream()
                        .filter(line -> !line.startsWith("#"))
                        .toList();

        assertThat(admin.unreadRoutes())
                .as(
                        "add a reader, unless the response has no stored value that the caller could not read with GET")
                .containsExactlyInAnyOrderElementsOf(listed);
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
    void roleInAnotherNamespaceReadsOnlyWhatIsPublished(Role role) throws Exception {
        String user = "other-" + role.number();
        node.createTeamUser(user, role.name(), "team-a");
        node.permit(user);

        assertThat(readAll(READERS, user)).containsOnlyKeys(Marker.PUBLISHED);
    }

    @Test
    void anonymousCallerCannotRedirectTheSecretsThatFiltersAdd() throws Exception {
        String addDefault = "POST /gateway/import?add=true";
        String file = "{'spring':{'cloud':{'gateway':{'default-filters':['%s']}}}}";
        String own = "{'uri':'lb://own','predicates':['Path=/own/**']}";
        node.api(ROOT, "PUT /access", "{'open':['http']}", 200);
        try {
            node.api("", addDefault, file.formatted("RequestHeaderToRequestUri=X-To"), 403);

            String saved = node.api("", "PUT /gateway/routes/own", own, 200);

            node.api(ROOT, addDefault, file.formatted("AddRequestHeader=X-Key, s3cret"), 200);
            assertThat(
                            node.api(
                                    "",
                                    "PUT /gateway/routes/own",
                                    own.replace("lb://own", "lb://other"),
                                    403))
                    .contains("redirect");

            node.api(
                    ROOT,
                    "POST /gateway/versions/" + CliJson.member(CliJson.parse(saved), "revision"),
                    "",
                    200);
            node.api("", "DELETE /gateway/routes/own", "", 200);
        } finally {
            node.api(ROOT, "PUT /access", "{'close':['http']}", 200);
        }
    }

    @Test
    void anonymousCallerOfAnOpenAdminPortIsSubjectToAclsAndReadsNoSecrets() throws Exception {
        node.api(ROOT, "PUT /access", "{'open':['http','zookeeper']}", 200);
        try {
            assertThat(readAll(admin.all(), ""))
                    .containsOnlyKeys(Marker.INSTANCE, Marker.ZNODE, Marker.CACHE_ENTRY);
            node.api("", "PUT /coordination/znodes?path=/guarded", "{'text':'overwritten'}", 403);
            node.api("", "POST /coordination/znodes/import", "{'zxid':1,'items':[]}", 403);
            node.api(
                    "",
                    "PUT /gateway/routes/marked",
                    "{'uri':'lb://shop','predicates':['Path=/marked/**'],'metadata':{'api-key':'***'}}",
                    403);
        } finally {
            node.api(ROOT, "PUT /access", "{'close':['http','zookeeper']}", 200);
        }
    }

    @Test
    void searchDoesNotRevealAMaskedSecret() throws Exception {
        node.createUser("searcher", "VIEWER");

        for (String search :
                List.of(
                        "/transactions?search=MARK",
                        "/transactions?search=MARKCUSTOM",
                        "/gateway/routes?name=MARKROUTE")) {
            assertThat(node.api(ROOT, "GET " + search, "", 200)).contains("\"marked\"");
            assertThat(node.api("searcher", "GET " + search, "", 200)).doesNotContain("\"marked\"");
        }
        node.createUser("searching-operator", "OPERATOR");
        String token = "GET /transactions?search=MARKCOMP";
        assertThat(node.api(ROOT, token, "", 200)).contains("\"compensated\"");
        assertThat(node.api("searching-operator", token, "", 200))
                .doesNotContain("\"compensated\"");
        assertThat(node.api("searcher", "GET /transactions?search=127.0.0.1", "", 200))
                .contains("\"marked\"");
    }

    private static void assertReadsExactly(String user, Role role) throws Exception {
        node.permit(user);
        Map<Marker, List<String>> found = readAll(READERS, user);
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
    private static Map<Marker, List<String>> readAll(List<Reader> readers, String user) {
        Map<Marker, List<String>> found = new EnumMap<>(Marker.class);
        for (Reader reader : readers) {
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
