package io.mainstay.head.rabbitmq;

import io.mainstay.access.api.AuditLog;
import io.mainstay.access.api.UserSecret;
import io.mainstay.access.api.UserTags;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.VhostProfile;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// Imports definitions in dependency order: users, virtual hosts, permissions, parameters,
/// policies, exchanges, queues, bindings.
///
/// The whole file is parsed before the first change, so a malformed file changes nothing. Every
/// item is then attempted, and a rejected item does not stop the others. An existing object of the
/// same name is left unchanged, as in RabbitMQ.
final class DefinitionsImport {

    private static final Logger LOG = LoggerFactory.getLogger(DefinitionsImport.class);

    /// Maximum number of concurrent changes. They share the raft group's proposals and fsyncs.
    private static final int MAX_CONCURRENCY = 64;

    /// Maximum number of messages in a response. The log contains all of them.
    private static final int MAX_REPORTED = 20;

    private static final String QUEUE_TYPE = "x-queue-type";

    /// Prefix of RabbitMQ's internal exchanges, such as the one for its log. `rabbitmqctl` exports
    /// them too.
    private static final String SYSTEM_EXCHANGE_PREFIX = "amq.rabbitmq.";

    /// Fields that describe the source virtual host of an export.
    private static final Set<String> VHOST_METADATA_FIELDS = Set.of("metadata", "tags", "limits");

    private final ManagementServices services;
    private final ManagementUser caller;
    private final Executor loop;
    private final @Nullable String targetVhost;
    private final List<List<Item>> sections = new ArrayList<>();
    private final Set<String> knownSections = new HashSet<>();
    private final List<String> notes = Collections.synchronizedList(new ArrayList<>());
    private final List<String> failures = Collections.synchronizedList(new ArrayList<>());

    /// @param work completes with an error message, or an empty string on success
    /// @param runsFirst whether the item must precede the others in its section
    private record Item(
            String description, boolean runsFirst, Supplier<CompletableFuture<String>> work) {
        Item(String description, Supplier<CompletableFuture<String>> work) {
            this(description, false, work);
        }
    }

    /// The result of an import.
    ///
    /// @param items the total number of items
    /// @param notes items that were skipped or that differ from the file
    /// @param failures items that were rejected
    record Result(int items, List<String> notes, List<String> failures) {

        void log() {
            for (String note : notes) {
                LOG.warn("Definitions: {}", AuditLog.sanitize(note));
            }
            for (String failure : failures) {
                LOG.warn("Definitions: rejected: {}", AuditLog.sanitize(failure));
            }
        }

        String summarize(List<String> messages) {
            String summary =
                    String.join("; ", messages.subList(0, Math.min(MAX_REPORTED, messages.size())));
            int more = messages.size() - MAX_REPORTED;
            return more <= 0 ? summary : summary + "; and " + more + " more, see the node's log";
        }
    }

    /// @param targetVhost the virtual host to import everything into, or `null` to use each item's
    ///     own
    private DefinitionsImport(
            ManagementServices services,
            ManagementUser caller,
            Executor loop,
            @Nullable String targetVhost) {
        this.services = services;
        this.caller = caller;
        this.loop = loop;
        this.targetVhost = targetVhost;
    }

    /// @param loop runs the asynchronous steps
    /// @throws ManagementApiException if the file is malformed; nothing is changed then
    static CompletableFuture<Result> run(
            ManagementServices services,
            ManagementUser caller,
            Executor loop,
            RabbitJsonBody body,
            @Nullable String targetVhost)
            throws ManagementApiException {
        return parse(services, caller, loop, body, targetVhost).run();
    }

    /// Parses the file, and changes nothing yet.
    static DefinitionsImport parse(
            ManagementServices services,
            ManagementUser caller,
            Executor loop,
            RabbitJsonBody body,
            @Nullable String targetVhost)
            throws ManagementApiException {
        DefinitionsImport work = new DefinitionsImport(services, caller, loop, targetVhost);
        work.parse(body);
        return work;
    }

    private interface ItemParser {
        @Nullable Item parse(RabbitJsonBody item) throws ManagementApiException;
    }

    private void parse(RabbitJsonBody body) throws ManagementApiException {
        if (targetVhost == null) {
            List<Item> users = parseSection(body, "users", this::parseUser);
            // Create an administrator first, because other users cannot be created without one.
            users.sort((a, b) -> Boolean.compare(b.runsFirst(), a.runsFirst()));
            sections.add(users);
            sections.add(parseSection(body, "vhosts", this::parseVhost));
            sections.add(parseSection(body, "permissions", this::parsePermission));
            sections.add(parseSection(body, "topic_permissions", this::parseTopicPermission));
            parseSection(body, "global_parameters", this::parseGlobalParameter);
        }
        sections.add(parseSection(body, "parameters", this::parseParameter));
        sections.add(parseSection(body, "policies", item -> parsePolicy(item, item, false)));
        sections.add(parseSection(body, "exchanges", this::parseExchange));
        sections.add(parseSection(body, "queues", this::parseQueue));
        sections.add(parseSection(body, "bindings", this::parseBinding));
        for (String name : body.nonEmptyContainerNames()) {
            if (!knownSections.contains(name) && !VHOST_METADATA_FIELDS.contains(name)) {
                notes.add(
                        targetVhost == null
                                ? name + " skipped: unknown section"
                                : name + " skipped: cannot be imported into a single virtual host");
            }
        }
    }

    private List<Item> parseSection(RabbitJsonBody body, String name, ItemParser parser)
            throws ManagementApiException {
        JsonNode list = body.node(name);
        knownSections.add(name);
        List<Item> items = new ArrayList<>();
        if (list == null) {
            return items;
        }
        if (!list.isArray()) {
            throw RabbitJsonBody.invalidField(name, list, "a list");
        }
        for (JsonNode one : list) {
            if (!(one instanceof ObjectNode object)) {
                throw RabbitJsonBody.invalidField(name, one, "objects");
            }
            Item item;
            try {
                item = parser.parse(new RabbitJsonBody(object));
            } catch (ManagementApiException rejected) {
                throw ManagementApiException.badRequest(
                        "%s[%d]: %s".formatted(name, items.size(), rejected.reason()));
            }
            if (item != null) {
                items.add(item);
            }
        }
        return items;
    }

    private String vhostOf(RabbitJsonBody item) throws ManagementApiException {
        return targetVhost == null ? item.requiredString("vhost") : targetVhost;
    }

    private Item parseUser(RabbitJsonBody item) throws ManagementApiException {
        String name = item.requiredString("name");
        List<String> tags = RabbitUserJson.parseTags(item);
        UserSecret secret = RabbitUserJson.parseSecret(item);
        List<TopologyChange> limits = RabbitLimitCalls.userLimits(name, item.node("limits"));
        boolean admin = tags.contains(UserTags.ADMINISTRATOR);
        return new Item(
                "user " + name,
                admin,
                () ->
                        RabbitUserCalls.put(services, name, tags, secret, limits)
                                .thenApply(outcome -> outcome.message()));
    }

    private Item parseVhost(RabbitJsonBody item) throws ManagementApiException {
        String name = item.requiredString("name");
        VhostProfile profile =
                RabbitVhostJson.parseProfile(item, VhostProfile.of(services.view().vhost(name)));
        String typeName = RabbitVhostJson.queueTypeName(item);
        if (typeName != null) {
            QueueView.Type type = RabbitVhostJson.parseQueueType(typeName);
            if (type == null && !typeName.equals(RabbitVhostJson.UNDEFINED)) {
                notes.add(
                        "default queue type %s of virtual host %s is not supported: queues are classic unless they specify a type"
                                .formatted(typeName, name));
            }
            profile = RabbitVhostJson.withQueueType(profile, type);
        }
        if (item.bool("tracing", false)) {
            notes.add("tracing of virtual host " + name + " is not supported");
        }
        if (RabbitVhostJson.isProtected(item)) {
            notes.add(
                    "virtual host "
                            + name
                            + " is not protected from deletion: the feature is not supported");
        }
        List<TopologyChange> changes = new ArrayList<>();
        changes.add(new TopologyChange.PutVhost(name, profile));
        changes.addAll(RabbitLimitCalls.vhostLimitChanges(name, item.node("limits")));
        return new Item("virtual host " + name, () -> applyInOrder(changes));
    }

    private static CompletableFuture<String> failure(String error) {
        return CompletableFuture.completedFuture(error);
    }

    /// Applies the changes sequentially and stops at the first rejection.
    private CompletableFuture<String> applyInOrder(List<TopologyChange> changes) {
        CompletableFuture<String> all = success();
        for (TopologyChange change : changes) {
            all = all.thenCompose(error -> error.isEmpty() ? applyChange(change) : failure(error));
        }
        return all;
    }

    private static CompletableFuture<String> success() {
        return CompletableFuture.completedFuture("");
    }

    private CompletableFuture<String> applyChange(TopologyChange change) {
        return services.messaging()
                .topology()
                .change(change)
                .thenApply(outcome -> outcome.message());
    }

    private Item changeItem(String description, TopologyChange change) {
        return new Item(description, () -> applyChange(change));
    }

    private Item parsePermission(RabbitJsonBody item) throws ManagementApiException {
        String user = item.requiredString("user");
        String vhost = item.requiredString("vhost");
        return changeItem(
                "permissions of %s in vhost %s".formatted(user, vhost),
                new TopologyChange.PutPermission(
                        user,
                        vhost,
                        item.requiredString("configure"),
                        item.requiredString("write"),
                        item.requiredString("read")));
    }

    private Item parseTopicPermission(RabbitJsonBody item) throws ManagementApiException {
        String user = item.requiredString("user");
        String vhost = item.requiredString("vhost");
        return changeItem(
                "topic permissions of %s in vhost %s".formatted(user, vhost),
                new TopologyChange.PutTopicPermission(
                        user,
                        vhost,
                        item.string("exchange", ""),
                        item.requiredString("write"),
                        item.requiredString("read")));
    }

    private @Nullable Item parseGlobalParameter(RabbitJsonBody item) throws ManagementApiException {
        String name = item.requiredString("name");
        JsonNode value = item.node("value");
        boolean emptyTags = name.equals("cluster_tags") && value != null && value.isEmpty();
        if (!name.equals("internal_cluster_id") && !name.equals("cluster_name") && !emptyTags) {
            notes.add("global parameter " + name + " skipped: global parameters are not supported");
        }
        return null;
    }

    private @Nullable Item parseParameter(RabbitJsonBody item) throws ManagementApiException {
        String component = item.requiredString("component");
        JsonNode value = item.node("value");
        if ((component.equals(RabbitParameterCalls.OPERATOR_POLICY) || component.equals("policy"))
                && value instanceof ObjectNode object) {
            return parsePolicy(
                    item,
                    new RabbitJsonBody(object),
                    component.equals(RabbitParameterCalls.OPERATOR_POLICY));
        }
        if (component.equals(RabbitParameterCalls.VHOST_LIMITS)) {
            String vhost = vhostOf(item);
            List<TopologyChange> limits = RabbitLimitCalls.vhostLimitChanges(vhost, value);
            return new Item("limits of virtual host " + vhost, () -> applyInOrder(limits));
        }
        notes.add(
                "parameter %s of component %s skipped: the component is not supported"
                        .formatted(item.string("name", ""), component));
        return null;
    }

    private Item parsePolicy(RabbitJsonBody item, RabbitJsonBody value, boolean operator)
            throws ManagementApiException {
        String vhost = vhostOf(item);
        String name = item.requiredString("name");
        return changeItem(
                "policy %s in vhost %s".formatted(name, vhost),
                RabbitPolicyCalls.parseChange(vhost, name, value, operator));
    }

    private @Nullable Item parseExchange(RabbitJsonBody item) throws ManagementApiException {
        String vhost = vhostOf(item);
        String name = item.requiredString("name");
        if (name.startsWith(SYSTEM_EXCHANGE_PREFIX)) {
            return null;
        }
        TopologyChange.DeclareExchange declared =
                new TopologyChange.DeclareExchange(
                        vhost,
                        name,
                        item.string("type", "direct"),
                        item.bool("durable", true),
                        item.bool("auto_delete", false),
                        item.bool("internal", false),
                        item.table("arguments"));
        String description = "exchange %s in vhost %s".formatted(name, vhost);
        return new Item(
                description,
                () -> {
                    VhostView vhostView = services.view().vhost(vhost);
                    ExchangeView existing = vhostView == null ? null : vhostView.exchange(name);
                    if (existing == null) {
                        return applyChange(declared);
                    }
                    if (!existing.type().equals(declared.type())
                            || existing.durable() != declared.durable()
                            || !argumentsEqual(existing.arguments(), declared.arguments())) {
                        notes.add(
                                description
                                        + " already exists with different properties and was left unchanged");
                    }
                    return success();
                });
    }

    private Item parseQueue(RabbitJsonBody item) throws ManagementApiException {
        String vhost = vhostOf(item);
        String name = item.requiredString("name");
        FieldTable arguments = item.table("arguments");
        boolean durable = item.bool("durable", true);
        boolean autoDelete = item.bool("auto_delete", false);
        Object type = arguments.get(QUEUE_TYPE);
        String typeName =
                type instanceof String declaredType ? declaredType : item.string("type", "");
        String description = "queue %s in vhost %s".formatted(name, vhost);
        return new Item(
                description,
                () -> {
                    VhostView vhostView = services.view().vhost(vhost);
                    QueueView existing = vhostView == null ? null : vhostView.queue(name);
                    if (existing == null) {
                        TopologyChange.DeclareQueue declaration =
                                new TopologyChange.DeclareQueue(
                                        vhost, name, durable, autoDelete, "", arguments);
                        boolean keepArguments =
                                type != null
                                        || typeName.isEmpty()
                                        || VhostProfile.of(vhostView).defaultTypeFor(declaration)
                                                == RabbitVhostJson.parseQueueType(typeName);
                        return applyChange(
                                keepArguments
                                        ? declaration
                                        : declaration.with(QUEUE_TYPE, typeName));
                    }
                    if (existing.durable() != durable
                            || !typeName.isEmpty()
                                    && RabbitVhostJson.parseQueueType(typeName) != existing.type()
                            || !argumentsEqual(existing.arguments(), arguments)) {
                        notes.add(
                                description
                                        + " already exists with different properties and was left unchanged");
                    }
                    return success();
                });
    }

    /// Compares arguments as JSON, so numbers of different widths are equal. The queue type is
    /// compared separately.
    private static boolean argumentsEqual(FieldTable left, FieldTable right) {
        Map<String, @Nullable Object> one = FieldTableJson.toDefinitionsJson(left);
        Map<String, @Nullable Object> other = FieldTableJson.toDefinitionsJson(right);
        one.remove(QUEUE_TYPE);
        other.remove(QUEUE_TYPE);
        return one.toString().equals(other.toString());
    }

    private Item parseBinding(RabbitJsonBody item) throws ManagementApiException {
        String vhost = vhostOf(item);
        String source = item.requiredString("source");
        String destination = item.requiredString("destination");
        boolean toExchange = item.string("destination_type", "queue").equals("exchange");
        return changeItem(
                "binding from %s to %s in vhost %s".formatted(source, destination, vhost),
                new TopologyChange.Bind(
                        vhost,
                        source,
                        destination,
                        toExchange,
                        item.string("routing_key", ""),
                        item.table("arguments")));
    }

    private CompletableFuture<Result> run() {
        int items = sections.stream().mapToInt(List::size).sum();
        CompletableFuture<Void> all = CompletableFuture.completedFuture(null);
        boolean first = true;
        for (List<Item> section : sections) {
            // Import users sequentially, because the first user determines whether others can be
            // created.
            int concurrency = first && targetVhost == null ? 1 : MAX_CONCURRENCY;
            first = false;
            all = all.thenCompose(ignored -> runSection(new ArrayDeque<>(section), concurrency));
        }
        return all.thenApply(
                ignored -> {
                    Result result = new Result(items, List.copyOf(notes), List.copyOf(failures));
                    AuditLog.log(
                            caller.name(),
                            "import of %d definitions, %d rejected, %d skipped"
                                    .formatted(items, failures.size(), notes.size()),
                            "done");
                    return result;
                });
    }

    private CompletableFuture<Void> runSection(Deque<Item> waiting, int concurrency) {
        List<CompletableFuture<Void>> workers = new ArrayList<>();
        for (int i = 0; i < Math.min(concurrency, waiting.size()); i++) {
            workers.add(runWorker(waiting));
        }
        return CompletableFuture.allOf(workers.toArray(CompletableFuture[]::new));
    }

    /// Runs items sequentially until none is left. Items that complete immediately are handled in a
    /// loop, because recursing over thousands could overflow the stack.
    private CompletableFuture<Void> runWorker(Deque<Item> waiting) {
        while (true) {
            Item item;
            synchronized (waiting) {
                item = waiting.poll();
            }
            if (item == null) {
                return CompletableFuture.completedFuture(null);
            }
            CompletableFuture<Void> done =
                    item.work().get().thenAccept(error -> recordFailure(item, error));
            if (!done.isDone()) {
                return done.thenComposeAsync(ignored -> runWorker(waiting), loop);
            }
        }
    }

    private void recordFailure(Item item, String error) {
        if (!error.isEmpty()) {
            failures.add(item.description() + ": " + error);
        }
    }
}
