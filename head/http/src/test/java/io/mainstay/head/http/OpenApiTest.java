package io.mainstay.head.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/// Checks that the OpenAPI description matches the implemented API.
class OpenApiTest {

    private static final TreeSet<String> METHODS =
            new TreeSet<>(List.of("get", "put", "post", "delete", "patch"));

    @TempDir Path directory;

    private AdminFixture api;
    private Map<String, Object> described;

    @BeforeEach
    void open() throws Exception {
        api = new AdminFixture(directory);
        var response = api.get("/openapi.yaml").http();
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("Content-Type")).contains("application/yaml");
        described = map(new Load(LoadSettings.builder().build()).loadFromString(response.body()));
    }

    @AfterEach
    void close() throws Exception {
        api.close();
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> map(Object value) {
        return (Map<String, Object>) value;
    }

    private TreeSet<String> describedRoutes() {
        TreeSet<String> calls = new TreeSet<>();
        map(described.get("paths"))
                .forEach(
                        (path, item) ->
                                map(item).keySet().stream()
                                        .filter(METHODS::contains)
                                        .forEach(method -> calls.add(path + " " + method)));
        return calls;
    }

    @Test
    void describedRoutesMatchImplementedRoutes() {
        TreeSet<String> dispatched = new TreeSet<>();
        api.routes()
                .forEach(
                        route ->
                                dispatched.add(
                                        route.path()
                                                + " "
                                                + route.method()
                                                        .name()
                                                        .toLowerCase(java.util.Locale.ROOT)));
        assertThat(describedRoutes()).isEqualTo(dispatched);
    }

    @Test
    void everyDescribedRouteResponds() throws Exception {
        assertThat(api.raw("GET /api/v1/registry/events HTTP/1.1\r\nHost: localhost\r\n\r\n"))
                .contains(" 200 ");
        api.createUsers();
        List<String> missing = new ArrayList<>();
        for (String call : describedRoutes()) {
            String[] parts = call.split(" ");
            String path = "/" + parts[0].replaceAll("\\{[^}]*}", "x");
            if (path.endsWith("/events")) {
                // An event stream never completes.
                continue;
            }
            var response =
                    api.send(
                            parts[1].toUpperCase(java.util.Locale.ROOT),
                            path,
                            "",
                            AdminFixture.root());
            assertThat(response.status()).as(call).isNotEqualTo(403);
            if (response.status() == 405 || response.code().equals("not-found")) {
                missing.add(call);
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void everyReferenceResolves() {
        List<String> broken = new ArrayList<>();
        collectBrokenReferences(described, broken);
        assertThat(broken).isEmpty();
        assertThat(described).containsEntry("openapi", "3.1.0");
    }

    private void collectBrokenReferences(Object value, List<String> broken) {
        if (value instanceof Map<?, ?> object) {
            if (object.get("$ref") instanceof String reference) {
                Object at = described;
                for (String name : reference.substring(2).split("/")) {
                    at = at instanceof Map<?, ?> inner ? inner.get(name) : null;
                }
                if (at == null) {
                    broken.add(reference);
                }
            }
            object.values().forEach(inner -> collectBrokenReferences(inner, broken));
        } else if (value instanceof List<?> list) {
            list.forEach(inner -> collectBrokenReferences(inner, broken));
        }
    }

    @Test
    void openPortServesOnlyListedResourcesAnonymouslyOnceUsersExist() throws Exception {
        api.createUsers();
        api.put("/access", "{\"open\":[\"http\"]}", AdminFixture.root());
        List<String> open =
                List.of(
                        "livez",
                        "readyz",
                        "may-stop",
                        "metrics",
                        "overview",
                        "history",
                        "openapi.yaml",
                        "session",
                        "access",
                        "cluster",
                        "registry",
                        "gateway");
        assertThat(anonymousResources()).containsExactlyInAnyOrderElementsOf(open);

        api.put("/access", "{\"open\":[\"zookeeper\"]}", AdminFixture.root());
        assertThat(anonymousResources())
                .containsAll(open)
                .contains("coordination", "commands")
                .hasSize(open.size() + 2);
    }

    @Test
    void openPortServesZooKeeperProbesAnonymouslyWhileTheZooKeeperPortIsClosed() throws Exception {
        api.createUsers();
        assertThat(commandStatus("ruok")).as("closed http port").contains(" 401 ");

        api.put("/access", "{\"open\":[\"http\"]}", AdminFixture.root());
        for (String probe :
                List.of(
                        "ruok",
                        "isro",
                        "is_read_only",
                        "srvr",
                        "server_stats",
                        "mntr",
                        "monitor")) {
            // The fixture has no ZooKeeper listener, so an authorized command is not found.
            assertThat(commandStatus(probe)).as(probe).contains(" 404 ");
        }
        for (String command : List.of("dump", "stat", "stats", "cons", "conf", "srst", "wchp")) {
            assertThat(commandStatus(command)).as(command).contains(" 401 ");
        }
    }

    private String commandStatus(String command) throws Exception {
        return api.raw("GET /commands/" + command + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
    }

    /// Calls every route without credentials. Returns the resources with a route that is served.
    private TreeSet<String> anonymousResources() throws Exception {
        TreeSet<String> resources = new TreeSet<>();
        for (String call : describedRoutes()) {
            String[] parts = call.split(" ");
            String path = parts[0].replaceAll("\\{[^}]*}", "x");
            String method = parts[1].toUpperCase(java.util.Locale.ROOT);
            String status =
                    api.raw(
                            method
                                    + " "
                                    + path
                                    + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\n\r\n");
            if (!status.contains(" 401 ")) {
                resources.add(path.replaceFirst("^(/api/v1)?/([^/]+).*", "$2"));
            }
        }
        return resources;
    }
}
