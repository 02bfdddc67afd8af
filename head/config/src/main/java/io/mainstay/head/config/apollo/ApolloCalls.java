package io.mainstay.head.config.apollo;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;
import io.mainstay.common.NamespaceName;
import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentClient;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.head.config.ConfigCall;
import io.mainstay.head.config.ConfigRequestException;
import io.mainstay.head.config.ConfigResponse;
import io.mainstay.head.web.HttpTrafficMeter;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Routes and authenticates the requests of Apollo's clients, and serves configurations.
final class ApolloCalls {
    /// Excludes the colon, with which one application could name the group of another's cluster.
    private static final Pattern APP_ID = Pattern.compile("[\\p{L}\\p{N}_.-]{1,128}");

    private final ApolloServiceUrls serviceUrls;
    private final ApolloLongPolls polls;
    private final Clock clock;
    private final DocumentNameIndex names;

    record ServiceJson(String appName, String instanceId, String homepageUrl) {}

    record ConfigJson(
            String appId,
            String cluster,
            String namespaceName,
            Map<String, String> configurations,
            String releaseKey) {}

    ApolloCalls(
            ApolloServiceUrls serviceUrls,
            ApolloLongPolls polls,
            Clock clock,
            DocumentNameIndex names) {
        this.serviceUrls = serviceUrls;
        this.polls = polls;
        this.clock = clock;
        this.names = names;
    }

    void handle(ConfigCall call) {
        List<String> path = call.path();
        // The other routes end with /{appId}/{cluster}/{namespace}.
        int app = path.size() - 3;
        String route = app > 0 ? String.join("/", path.subList(0, app)) : "";
        if (path.equals(List.of("services", "config"))) {
            listServices(call);
        } else if (path.equals(List.of("notifications", "v2"))) {
            admit(
                    call,
                    call.parameter("appId", ""),
                    call.parameter("cluster", ""),
                    (application, reader) -> polls.start(call, application, reader));
        } else if (route.matches("configs|configfiles(/json|/raw)?")) {
            admit(
                    call,
                    path.get(app),
                    path.get(app + 1),
                    (application, reader) -> serve(call, route, application, reader));
        } else {
            throw new ConfigRequestException(
                    404,
                    "Unknown path: this port serves /services/config, /configs, /configfiles and /notifications/v2");
        }
    }

    /// Needs no login, because clients do not sign this request.
    private void listServices(ConfigCall call) {
        String namespace = call.namespace("");
        String prefix = namespace.isEmpty() ? "/" : "/ns/" + namespace + "/";
        List<String> urls = serviceUrls.of(call.request().isSSL(), call.header("Host"));
        call.respond(
                ConfigResponse.json(
                        urls.stream()
                                .map(
                                        url ->
                                                new ServiceJson(
                                                        "APOLLO-CONFIGSERVICE",
                                                        url,
                                                        url.replaceFirst("/$", "") + prefix))
                                .toList()));
    }

    private void admit(
            ConfigCall call,
            String appId,
            String cluster,
            BiConsumer<ApolloApplication, DocumentReader> next) {
        if (!APP_ID.matcher(appId).matches() || appId.equals(ApolloAccessKeys.GROUP)) {
            throw new ConfigRequestException(
                    400, "Invalid appId: expected 1 to 128 letters, digits, '_', '.' or '-'");
        }
        String label = call.parameter("label", "");
        String ip = call.parameter("ip", "");
        DocumentClient client =
                new DocumentClient(
                        "apollo",
                        ip.isEmpty() ? call.remoteAddress() : ip,
                        appId,
                        label.isEmpty() ? Map.of() : Map.of(DocumentClient.TAG_LABEL, label));
        authenticate(
                call,
                appId,
                principal -> {
                    String namespace = call.namespace(principal.home());
                    call.authorize(principal, new DocumentKey(namespace, appId, "*"));
                    call.read(
                            reader -> {
                                if (principal.equals(Principal.ANONYMOUS)
                                        && ApolloAccessKeys.find(reader, namespace, appId)
                                                != null) {
                                    call.rejectLogin(
                                            "The application has an access key: set apollo.access-key.secret");
                                } else {
                                    next.accept(
                                            new ApolloApplication(
                                                    namespace,
                                                    cluster,
                                                    call.parameter("dataCenter", ""),
                                                    client,
                                                    names),
                                            reader);
                                }
                            });
                });
    }

    private void authenticate(ConfigCall call, String appId, Consumer<Principal> next) {
        if (!call.header("Authorization").startsWith(ApolloAccessKeys.SCHEME)) {
            call.authenticate(next);
            return;
        }
        String namespace = call.namespace(NamespaceName.DEFAULT);
        call.read(
                reader -> {
                    Document secrets = ApolloAccessKeys.find(reader, namespace, appId);
                    if (secrets == null) {
                        // Like Apollo, ignore the signature. The other logins still apply.
                        call.request().headers().remove("Authorization");
                        call.authenticate(next);
                    } else if (ApolloAccessKeys.isSignedWith(secrets, call, clock.wallMs())) {
                        Principal principal =
                                new Principal("apollo:" + appId, Role.SERVICE, List.of(namespace))
                                        .withHome(namespace);
                        HttpTrafficMeter.identify(call.request(), principal);
                        next.accept(principal);
                    } else {
                        call.rejectLogin(ApolloAccessKeys.REJECTED);
                    }
                });
    }

    private static void serve(
            ConfigCall call, String route, ApolloApplication application, DocumentReader reader) {
        String name = call.path().getLast();
        List<Document> documents = application.documents(reader, name);
        if (documents.isEmpty()) {
            DocumentKey key = application.keys(name).getLast();
            throw ConfigRequestException.notFound(
                    reader,
                    "Document '%s' does not exist in group '%s'"
                            .formatted(key.name(), key.group()));
        }
        switch (route) {
            case "configs" -> serveRelease(call, application, documents, reader.isCurrent());
            case "configfiles/json" ->
                    call.render(() -> ConfigResponse.json(configurations(documents)));
            default ->
                    call.render(
                            () ->
                                    route.endsWith("raw") && ApolloApplication.isFile(name)
                                            ? raw(documents.getLast())
                                            : ConfigResponse.text(
                                                    toProperties(configurations(documents))));
        }
    }

    private static ConfigResponse raw(Document document) {
        String name = document.key().name().toLowerCase(Locale.ROOT);
        String type =
                switch (name.substring(name.lastIndexOf('.') + 1)) {
                    case "json" -> "application/json";
                    case "yml", "yaml" -> "application/yaml";
                    case "xml" -> "application/xml";
                    default -> "text/plain";
                };
        return new ConfigResponse(type + ";charset=UTF-8", text(document).getBytes(UTF_8));
    }

    private static void serveRelease(
            ConfigCall call,
            ApolloApplication application,
            List<Document> documents,
            boolean isCurrent) {
        String known = call.parameter("releaseKey", "");
        // The client may have a newer release from another node.
        if (!isCurrent && !known.isEmpty() && !known.equals("-1")) {
            throw ConfigRequestException.partitioned();
        }
        // Clients put the key in URLs and logs, so it is not derived from the content.
        String releaseKey =
                documents.stream()
                        .map(document -> document.timeMs() + "-" + document.revision())
                        .collect(Collectors.joining("."));
        if (releaseKey.equals(known)) {
            call.respondNotModified();
            return;
        }
        String[] group = documents.getLast().key().group().split(":", 2);
        String cluster =
                !group[0].equals(application.id())
                        ? application.cluster()
                        : group.length == 2 ? group[1] : "default";
        String name = call.path().getLast();
        call.render(
                () ->
                        ConfigResponse.json(
                                new ConfigJson(
                                        application.id(),
                                        cluster,
                                        name,
                                        configurations(documents),
                                        releaseKey)));
    }

    private static String text(Document document) {
        return document.content().textWithoutMark();
    }

    /// Keeps the order of the file, which clients use with `apollo.property.order.enable`.
    private static Map<String, String> configurations(List<Document> documents) {
        if (ApolloApplication.isFile(documents.getLast().key().name())) {
            return Map.of("content", text(documents.getLast()));
        }
        Map<String, String> values = new LinkedHashMap<>();
        Properties collector =
                new Properties() {
                    @Override
                    public synchronized @Nullable Object put(Object key, Object value) {
                        return values.put((String) key, (String) value);
                    }
                };
        for (Document document : documents) {
            try {
                collector.load(new StringReader(text(document)));
            } catch (IOException | IllegalArgumentException invalid) {
                throw new ConfigRequestException(
                        500,
                        "Cannot read document '%s': %s"
                                .formatted(document.key(), invalid.getMessage()));
            }
        }
        return values;
    }

    private static String toProperties(Map<String, String> values) throws IOException {
        Properties properties = new Properties();
        properties.putAll(values);
        StringWriter text = new StringWriter();
        properties.store(text, null);
        // The first line is a comment with the date.
        return text.getBuffer().substring(text.getBuffer().indexOf("\n") + 1);
    }
}
