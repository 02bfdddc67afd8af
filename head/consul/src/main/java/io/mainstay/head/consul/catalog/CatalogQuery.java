package io.mainstay.head.consul.catalog;

import io.mainstay.access.api.SecretRedactor;
import io.mainstay.head.consul.http.ConsulCall;
import io.mainstay.head.consul.wire.KeyedResponse;
import io.mainstay.head.consul.wire.ResponseFields;
import io.mainstay.registry.api.ConsulCheck;
import io.mainstay.registry.api.ConsulHealth;
import io.mainstay.registry.api.ConsulNode;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.consul.CatalogEntry;
import io.mainstay.registry.consul.CatalogSnapshot;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The parameters of a catalog or health read, and its result on a snapshot. Results are lazy, and may be consumed on any thread.
///
/// @param argument the name or state in the path
/// @param nodeMeta each as `key:value`
/// @param near the node that is listed first
record CatalogQuery(
        String datacenter,
        SecretRedactor redactor,
        CatalogSnapshot snapshot,
        String argument,
        List<String> tags,
        List<String> nodeMeta,
        String near,
        boolean isPassingOnly,
        Predicate<ResponseFields> filter) {

    private Stream<CatalogJson> entries() {
        Stream<CatalogEntry> entries =
                near.isEmpty()
                        ? snapshot.entries()
                        : Stream.concat(
                                snapshot.entries().filter(this::isNear),
                                snapshot.entries().filter(entry -> !isNear(entry)));
        return entries.filter(entry -> hasMeta(entry.instance().node()))
                .map(entry -> new CatalogJson(datacenter, redactor, entry));
    }

    private boolean isNear(CatalogEntry entry) {
        return entry.instance().node().name().equalsIgnoreCase(near);
    }

    private boolean hasMeta(ConsulNode node) {
        return nodeMeta.stream()
                .map(pair -> pair.split(":", 2))
                .allMatch(
                        pair -> (pair.length == 1 ? "" : pair[1]).equals(node.meta().get(pair[0])));
    }

    private Stream<CatalogJson> services() {
        return entries()
                .filter(
                        each ->
                                !each.instance().isNodeRecord()
                                        && tags.stream()
                                                .allMatch(each.instance().service()::hasTag));
    }

    /// Returns one entry of each node: its record if it has one.
    private Stream<CatalogJson> nodeEntries() {
        Set<String> seen = new HashSet<>();
        Map<String, RegisteredInstance> records =
                snapshot.nodeRecords()
                        .collect(
                                Collectors.toMap(
                                        entry -> entry.key().instanceId(), entry -> entry));
        return entries()
                .filter(each -> seen.add(nodeKey(each)))
                .map(
                        each ->
                                records.get(nodeKey(each)) instanceof RegisteredInstance record
                                        ? new CatalogJson(
                                                datacenter,
                                                redactor,
                                                CatalogEntry.effective(record))
                                        : each);
    }

    private static String nodeKey(CatalogJson entry) {
        return entry.instance().node().name().toLowerCase(Locale.ROOT);
    }

    private boolean isOnNode(CatalogJson entry) {
        ConsulNode node = entry.instance().node();
        return node.name().equalsIgnoreCase(argument) || node.id().equals(argument);
    }

    Object serviceTags() {
        Map<String, Set<String>> byService = new TreeMap<>();
        services()
                .filter(
                        each ->
                                filter.equals(ConsulCall.NO_FILTER)
                                        || filter.test(each.catalogService()))
                .map(each -> each.instance().service())
                .forEach(
                        service ->
                                byService
                                        .computeIfAbsent(service.name(), _ -> new TreeSet<>())
                                        .addAll(service.tags()));
        return byService;
    }

    Object catalogServices() {
        return services().map(CatalogJson::catalogService).filter(filter);
    }

    Object healthServices() {
        return services()
                .filter(each -> !isPassingOnly || each.instance().health() == ConsulHealth.PASSING)
                .map(CatalogJson::health)
                .filter(filter);
    }

    Object nodes() {
        return nodeEntries().map(CatalogJson::node).filter(filter);
    }

    Object nodeWithServiceMap() {
        KeyedResponse byId = new KeyedResponse("ID", servicesOfNode());
        return node().map(node -> new ResponseFields().with("Node", node).with("Services", byId));
    }

    Object nodeWithServiceList() {
        return new ResponseFields().with("Node", node()).with("Services", servicesOfNode());
    }

    private Optional<ResponseFields> node() {
        return nodeEntries().filter(this::isOnNode).findFirst().map(CatalogJson::node);
    }

    private Stream<ResponseFields> servicesOfNode() {
        return services().filter(this::isOnNode).map(CatalogJson::service).filter(filter);
    }

    Object checksOfService() {
        return services().flatMap(each -> each.ownChecks(_ -> true)).filter(filter);
    }

    Object checksOfNode() {
        return checks(this::isOnNode, _ -> true);
    }

    Object checksInState() {
        return checks(
                _ -> true,
                check -> argument.equals("any") || check.status().externalName().equals(argument));
    }

    private Stream<ResponseFields> checks(
            Predicate<CatalogJson> owners, Predicate<ConsulCheck> checks) {
        return Stream.concat(
                        nodeEntries().filter(owners).flatMap(each -> each.nodeChecks(checks)),
                        services().filter(owners).flatMap(each -> each.ownChecks(checks)))
                .filter(filter);
    }
}
