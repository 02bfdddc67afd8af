package io.mainstay.it.access;

import static io.mainstay.it.access.SecuredNode.ROOT;

import io.mainstay.it.access.MarkerReaders.Reader;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Reads through the admin API. It takes the routes from the OpenAPI description, so a new GET route is read without a change here.
final class AdminMarkerReaders {

    private static final String PREFIX = "/api/v1";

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

    /// The bodies for the POST routes that return stored values.
    private static final Map<String, List<String>> BODIES =
            Map.of(
                    "/gateway/explain", List.of("{'url':'http://shop.example/marked/a'}"),
                    "/gateway/routes/{route}/preview",
                            List.of("{'uri':'no://op','predicates':['Path=/marked/**']}"),
                    "/documents/{group}/{document}/preview", List.of("{'content':'a=1'}"),
                    "/redis/databases/{database}/command",
                            List.of("{'arguments':['GET','marked']}"),
                    "/coordination/znodes/export",
                            List.of("{'path':'/marked'}", "{'path':'/guarded'}"),
                    "/coordination/caches/{cache}/{key}", List.of("{}"),
                    "/messaging/topics/{topic}/scan", List.of("{}"),
                    "/transactions/{gid}/retry", List.of("{}"));

    private static final Set<String> STREAMS = Set.of("/backup", "/registry/events");
    private static final Pattern PATH_OR_METHOD =
            Pattern.compile("(?m)^  (/\\S+):|^    (get|put|post|delete|patch|head):");
    private static final Pattern PARAMETER = Pattern.compile("\\{(\\w+)}");

    private final SecuredNode node;
    private final Map<String, List<String>> parameters = new HashMap<>(PARAMETERS);
    private final List<Reader> all = new ArrayList<>();
    private final List<String> unreadRoutes = new ArrayList<>();

    AdminMarkerReaders(SecuredNode node, List<String> gids) throws Exception {
        this.node = node;
        parameters.put("gid", gids);
        List<String> revisions = new ArrayList<>();
        for (String versions :
                List.of("/gateway/versions", "/documents/marked/application.properties/versions")) {
            revisions.addAll(findAll(node, versions, "\"revision\":(\\d+)"));
        }
        parameters.put("revision", revisions);

        Matcher line = PATH_OR_METHOD.matcher(node.api(ROOT, "GET /openapi.yaml", "", 200));
        String route = "";
        while (line.find()) {
            if (line.group(1) != null) {
                route = line.group(1);
            } else {
                addRoute(line.group(2).toUpperCase(Locale.ROOT), route);
            }
        }
    }

    /// Returns the first group of each match in a response to an admin.
    static List<String> findAll(SecuredNode node, String path, String regex) throws Exception {
        return Pattern.compile(regex)
                .matcher(node.api(ROOT, "GET " + path, "", 200))
                .results()
                .map(each -> each.group(1))
                .toList();
    }

    List<Reader> all() {
        return all;
    }

    List<String> unreadRoutes() {
        return unreadRoutes;
    }

    private void addRoute(String method, String route) {
        String name = route.replace(PREFIX, "");
        if (method.equals("GET") && !STREAMS.contains(name)) {
            expand(route).forEach(path -> QUERIES.forEach(query -> add(method, path + query, "")));
        } else if (method.equals("POST") && BODIES.containsKey(name)) {
            for (String query : List.of("", "?namespace=default")) {
                expand(route)
                        .forEach(
                                path ->
                                        BODIES.get(name)
                                                .forEach(json -> add(method, path + query, json)));
            }
        } else {
            unreadRoutes.add(method + " " + name);
        }
    }

    private Stream<String> expand(String path) {
        Matcher parameter = PARAMETER.matcher(path);
        if (!parameter.find()) {
            return Stream.of(path);
        }
        String name = parameter.group(1);
        return parameters.getOrDefault(name, List.of("marked")).stream()
                .flatMap(value -> expand(path.replace("{" + name + "}", value)));
    }

    private void add(String method, String path, String json) {
        all.add(
                new Reader(
                        "http",
                        method + " " + path,
                        user -> node.http(user, "http", method, path, json).body()));
    }
}
