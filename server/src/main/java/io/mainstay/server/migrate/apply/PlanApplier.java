package io.mainstay.server.migrate.apply;

import static io.mainstay.cli.AdminClient.encodeSegment;

import io.mainstay.access.api.NetworkRule;
import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.common.NamespaceName;
import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentArchive;
import io.mainstay.configuration.api.DocumentAuthor;
import io.mainstay.configuration.api.DocumentContent;
import io.mainstay.server.migrate.apply.ApplyOutcome.Effect;
import io.mainstay.server.migrate.plan.MigrationPlan;
import io.mainstay.server.migrate.plan.MigrationPlan.PlannedDocument;
import io.mainstay.server.migrate.plan.MigrationPlan.PlannedNamespace;
import io.mainstay.server.migrate.plan.MigrationPlan.PlannedRoutes;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Creates the resources of a plan that a node lacks. Failures are [CliException]s.
///
/// Users and network rules come last, so that a node which requires a login admits no application
/// before its documents exist.
public final class PlanApplier {
    public static final List<String> LOOPBACK = List.of("127.0.0.0/8", "::1/128");

    static final Duration MIRROR_POLL_INTERVAL = Duration.ofSeconds(1);
    static final int MAX_MIRROR_POLLS = 60;

    private final MigrationPlan plan;
    private final AdminClient client;
    private final Consumer<ApplyOutcome> outcomes;

    public PlanApplier(MigrationPlan plan, AdminClient client, Consumer<ApplyOutcome> outcomes) {
        this.plan = plan;
        this.client = client;
        this.outcomes = outcomes;
    }

    /// Applies everything but settings, users and network rules.
    ///
    /// @param overwrite whether to replace documents that differ
    public void applyContent(boolean overwrite) {
        plan.namespaces().forEach(this::createNamespace);
        plan.documents().stream()
                .collect(
                        Collectors.groupingBy(
                                document -> document.key().namespace(),
                                TreeMap::new,
                                Collectors.toList()))
                .forEach(
                        (namespace, documents) -> importDocuments(namespace, documents, overwrite));
        for (String vhost : plan.vhosts()) {
            outcomes.accept(
                    ApplyOutcome.create(
                            client,
                            "/messaging/vhosts/" + encodeSegment(vhost),
                            Map.of(),
                            "virtual host " + vhost));
        }
        if (plan.redisMaxBytes() > 0) {
            setRedisLimit();
        }
        if (!plan.redisEviction().isEmpty()) {
            setRedisEviction();
        }
        if (!plan.redisEvents().isEmpty()) {
            Object response =
                    client.post(
                            "/redis/notifications?namespace=default",
                            Map.of("classes", plan.redisEvents()));
            report(
                    Boolean.TRUE.equals(CliJson.member(response, "changed"))
                            ? Effect.UPDATED
                            : Effect.UNCHANGED,
                    "Redis notify-keyspace-events " + plan.redisEvents());
        }
        plan.consulKeys().forEach((key, value) -> putConsulKey(key, value, overwrite));
        plan.routes().forEach(this::importRoutes);
    }

    private void putConsulKey(String key, String value, boolean overwrite) {
        String path = "/kv/keys/" + encodeSegment(key) + "?store=consul&namespace=default";
        ApplyOutcome outcome =
                ApplyOutcome.create(client, path, Map.of("value", value), "Consul key " + key);
        if (outcome.effect() == Effect.CREATED
                || value.equals(CliJson.member(client.get(path), "value"))) {
            outcomes.accept(outcome);
        } else if (overwrite) {
            client.put(path, Map.of("value", value));
            report(Effect.UPDATED, outcome.item());
        } else {
            report(Effect.DIFFERS, outcome.item() + ": 'migrate --apply --overwrite' replaces it");
        }
    }

    private void createNamespace(PlannedNamespace namespace) {
        String name = encodeSegment(namespace.name());
        String path = "/namespaces/" + name;
        if (!namespace.title().isBlank() && !ApplyOutcome.exists(client, path)) {
            Map<String, String> title = new HashMap<>(Map.of("title", namespace.title()));
            if (!namespace.description().isBlank()) {
                title.put("description", namespace.description());
            }
            client.put(
                    name.equals(NamespaceName.NACOS_DEFAULT)
                            ? "/document-namespaces/nacos-default"
                            : "/document-namespaces/title?namespace=" + name,
                    title);
        }
        outcomes.accept(
                ApplyOutcome.create(
                        client, path, Map.of("quotas", Map.of()), "namespace " + namespace.name()));
    }

    private void importDocuments(
            String namespace, List<PlannedDocument> documents, boolean overwrite) {
        // Nacos and Config Server also store documents with syntax errors.
        Object response =
                client.postBytes(
                        "/document-archive?skipCheck=true&namespace=%s&onConflict=%s"
                                .formatted(
                                        encodeSegment(namespace), overwrite ? "overwrite" : "skip"),
                        zip(documents));
        String prefix = "document " + namespace + "/";
        for (Effect effect : List.of(Effect.CREATED, Effect.UPDATED, Effect.UNCHANGED)) {
            CliJson.list(response, effect.name().toLowerCase(Locale.ROOT))
                    .forEach(path -> report(effect, prefix + path));
        }
        for (Object path : CliJson.list(response, "skipped")) {
            report(Effect.DIFFERS, prefix + path + ": 'migrate --apply --overwrite' replaces it");
        }
    }

    private static byte[] zip(List<PlannedDocument> documents) {
        List<Document> versions = new ArrayList<>();
        for (PlannedDocument each : documents) {
            versions.add(
                    new Document(
                            each.key(),
                            DocumentContent.of(each.content()),
                            each.metadata(),
                            1,
                            0,
                            new DocumentAuthor("", ""),
                            Document.Operation.CREATE,
                            null));
        }
        try {
            return DocumentArchive.write(versions, DocumentArchive.Format.V2);
        } catch (DocumentArchive.InvalidException tooLarge) {
            throw new CliException(ExitCode.USAGE, String.valueOf(tooLarge.getMessage()), tooLarge);
        }
    }

    private void setRedisLimit() {
        Object status = client.get("/redis");
        String item = "Redis maxmemory " + plan.redisMaxBytes();
        if (Boolean.FALSE.equals(CliJson.member(status, "automaticLimit"))) {
            boolean isSame =
                    CliJson.member(status, "maxBytes") instanceof Number bytes
                            && bytes.longValue() == plan.redisMaxBytes();
            report(isSame ? Effect.UNCHANGED : Effect.DIFFERS, item);
            return;
        }
        try {
            client.put("/redis/memory", Map.of("maxBytes", plan.redisMaxBytes()));
            report(Effect.UPDATED, item);
        } catch (CliException rejected) {
            if (rejected.isRetriable()) {
                throw rejected;
            }
            report(Effect.DIFFERS, item + ": " + rejected.getMessage());
        }
    }

    private void setRedisEviction() {
        String item = "Redis maxmemory-policy " + plan.redisEviction();
        Effect effect = Effect.UNCHANGED;
        for (Object database : CliJson.list(client.get("/redis?namespace=default"), "databases")) {
            Object number = CliJson.member(database, "number");
            Object current = CliJson.member(database, "eviction");
            if (plan.redisEviction().equals(current)) {
                continue;
            }
            // Existing keys may belong to an application that relies on keeping them.
            if ("noeviction".equals(current)
                    && Objects.equals(CliJson.member(database, "keys"), 0)) {
                client.put(
                        "/redis/databases/" + number + "?namespace=default",
                        Map.of("eviction", plan.redisEviction()));
                effect = Effect.UPDATED;
            } else {
                report(
                        Effect.DIFFERS,
                        "%s: database %s is in use with %s".formatted(item, number, current));
            }
        }
        report(effect, item);
    }

    /// Imports only into an unused gateway. A second import would remove the access checks that an
    /// operator has added to the routes, or change the default filters of other routes.
    private void importRoutes(PlannedRoutes routes) {
        String scope =
                routes.namespace().equals(NamespaceName.DEFAULT)
                        ? ""
                        : "&namespace=" + encodeSegment(routes.namespace());
        if (Objects.equals(CliJson.member(client.get("/gateway/routes"), "revision"), 0)) {
            client.postBytes(
                    "/gateway/import?file=" + encodeSegment(routes.file()) + scope,
                    routes.content().getBytes(StandardCharsets.UTF_8));
            routes.ids().forEach(id -> report(Effect.CREATED, "route " + id));
            return;
        }
        if (routes.ids().isEmpty()) {
            report(Effect.NOTE, routes.file() + " is not imported: the gateway is in use");
        }
        for (String id : routes.ids()) {
            if (ApplyOutcome.exists(client, "/gateway/routes/" + encodeSegment(id))) {
                report(Effect.UNCHANGED, "route " + id + " exists; not compared");
            } else {
                report(
                        Effect.DIFFERS,
                        "route %s: the gateway is in use. Review %s of 'migrate --out', and add it with 'route import --add'"
                                .formatted(id, routes.file()));
            }
        }
    }

    /// Admits the clients without credentials from these networks, and reports those that a node with
    /// users will reject.
    public void openListeners(List<String> networks) {
        openListeners(networks, true);
    }

    /// @param includesClosed whether to also open the listeners that have no rule
    void openListeners(List<String> networks, boolean includesClosed) {
        Object access = client.get("/access");
        plan.anonymousListeners()
                .forEach(
                        (listener, namespace) -> {
                            Map<Object, Object> namespaces = new HashMap<>();
                            for (Object rule : CliJson.list(access, "networks")) {
                                if (listener.equals(CliJson.member(rule, "port"))) {
                                    namespaces.put(
                                            CliJson.member(rule, "network"),
                                            CliJson.member(rule, "namespace"));
                                }
                            }
                            if (namespaces.isEmpty() && !includesClosed) {
                                return;
                            }
                            for (String network : networks) {
                                open(
                                        listener,
                                        namespace,
                                        network,
                                        namespaces.get(NetworkRule.normalize(network)));
                            }
                            if (networks.isEmpty()
                                    && !namespaces.containsValue(namespace)
                                    && Boolean.TRUE.equals(CliJson.member(access, "users"))) {
                                report(
                                        Effect.DIFFERS,
                                        "listener "
                                                + listener
                                                + ": its clients have no credentials. Admit them with --open-network or migration.open-networks");
                            }
                        });
    }

    private void open(
            String listener, String namespace, String network, @Nullable Object currentNamespace) {
        String item =
                "access to %s in namespace %s from %s without credentials"
                        .formatted(listener, namespace, network);
        if (currentNamespace != null) {
            report(namespace.equals(currentNamespace) ? Effect.UNCHANGED : Effect.DIFFERS, item);
            return;
        }
        client.put(
                "/access",
                Map.of(
                        "open",
                        List.of(listener),
                        "networks",
                        List.of(network),
                        "role",
                        "SERVICE",
                        "namespace",
                        namespace));
        report(Effect.CREATED, item);
    }

    /// Stores the plan's settings on every node, opens their closed listeners, and waits for a Git mirror.
    ///
    /// @param overwrite whether to replace the values of an earlier plan
    public void applySettings(boolean overwrite) {
        Map<String, Object> items = new TreeMap<>();
        Set<String> changed = new HashSet<>();
        for (int polls = 0; polls < MAX_MIRROR_POLLS; polls++) {
            Object response =
                    client.post(
                            "/cluster/settings?overwrite=" + overwrite,
                            Map.of("settings", plan.settings()));
            for (Object item : CliJson.list(response, "items")) {
                String id = CliJson.member(item, "key") + " on " + CliJson.member(item, "node");
                items.put(id, item);
                if (!hasState(item, "UNCHANGED")) {
                    changed.add(id);
                }
            }
            if (items.values().stream().noneMatch(item -> hasState(item, "STARTING"))) {
                break;
            }
            LockSupport.parkNanos(MIRROR_POLL_INTERVAL.toNanos());
        }
        for (Map.Entry<String, Object> entry : items.entrySet()) {
            Object item = entry.getValue();
            String key = String.valueOf(CliJson.member(item, "key"));
            Effect effect =
                    switch (String.valueOf(CliJson.member(item, "state"))) {
                        case "UNCHANGED", "APPLIED" ->
                                changed.contains(entry.getKey())
                                        ? Effect.UPDATED
                                        : Effect.UNCHANGED;
                        // Nodes that share a machine, or are behind a load balancer, have other
                        // ports.
                        case "OVERRIDDEN" -> key.endsWith(".port") ? Effect.NOTE : Effect.DIFFERS;
                        default -> Effect.DIFFERS;
                    };
            Object detail = CliJson.member(item, "detail");
            report(effect, "setting " + entry.getKey() + ("".equals(detail) ? "" : ": " + detail));
        }
    }

    private static boolean hasState(Object item, String state) {
        return state.equals(CliJson.member(item, "state"));
    }

    private void report(Effect effect, String item) {
        outcomes.accept(new ApplyOutcome(effect, item));
    }
}
