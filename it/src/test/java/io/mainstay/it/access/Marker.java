package io.mainstay.it.access;

import static io.mainstay.access.api.Role.ADMIN;
import static io.mainstay.access.api.Role.OPERATOR;
import static io.mainstay.access.api.Role.SERVICE;
import static io.mainstay.access.api.Role.VIEWER;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mainstay.access.api.Role;
import io.mainstay.kernel.group.MachineId;

import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A string that [MarkerPlanter] stores in the namespace `default`, with the roles that may read it there.
enum Marker {
    PASSWORD(MachineId.ACCESS),
    INSTANCE(MachineId.REGISTRY, ADMIN, OPERATOR, SERVICE, VIEWER),
    CHECK_HEADER(MachineId.REGISTRY, ADMIN, OPERATOR),
    CHECK_TARGET(MachineId.REGISTRY, ADMIN, OPERATOR, SERVICE),
    /// In the definition of a check that was registered through the catalog.
    CATALOG_CHECK(MachineId.REGISTRY, ADMIN, OPERATOR, SERVICE),
    DOCUMENT(MachineId.DOCUMENTS, ADMIN, OPERATOR, SERVICE),
    ETCD_VALUE(MachineId.KV, ADMIN, OPERATOR, SERVICE),
    CONSUL_VALUE(MachineId.KV, ADMIN, OPERATOR, SERVICE),
    REDIS_VALUE(MachineId.KEYSPACE, ADMIN, OPERATOR, SERVICE, VIEWER),
    ZNODE(MachineId.COORDINATION, ADMIN, OPERATOR, SERVICE, VIEWER),
    ZNODE_WITH_ACL(MachineId.COORDINATION, ADMIN),
    CACHE_ENTRY(MachineId.COORDINATION, ADMIN, OPERATOR, SERVICE),
    RECORD(MachineId.LOGS, ADMIN, OPERATOR, SERVICE, VIEWER),
    /// Also in the retries and dead letters of RocketMQ, and the dead letters of a share group.
    RECORD_WITH_ACL(MachineId.LOGS, ADMIN),
    RECORD_WITH_REVOKED_ACL(MachineId.LOGS, ADMIN),
    /// In a virtual host where no user has permissions, like the next two.
    MESSAGE(MachineId.QUEUES, ADMIN),
    RETAINED_MESSAGE(MachineId.MQTT, ADMIN),
    HALF_MESSAGE(MachineId.TRANSACTIONS, ADMIN),
    /// Also in an unfinished run, like the next.
    JOB_TARGET(MachineId.JOBS, ADMIN, OPERATOR),
    JOB_PAYLOAD(MachineId.JOBS, ADMIN, OPERATOR),
    BRANCH_TARGET(MachineId.TRANSACTIONS, ADMIN, OPERATOR, SERVICE),
    BRANCH_PAYLOAD(MachineId.TRANSACTIONS, ADMIN, OPERATOR, SERVICE),
    BRANCH_HEADER(MachineId.TRANSACTIONS, ADMIN, OPERATOR, SERVICE),
    CUSTOM_DATA(MachineId.TRANSACTIONS, ADMIN, OPERATOR, SERVICE),
    ROLLBACK_REASON(MachineId.TRANSACTIONS, ADMIN, OPERATOR, SERVICE),
    BRANCH_RESPONSE(MachineId.TRANSACTIONS, ADMIN, OPERATOR),
    /// Whoever has it can run the compensation.
    COMPENSATION_TOKEN(MachineId.TRANSACTIONS, ADMIN),
    WORKFLOW_STEP(MachineId.TRANSACTIONS, ADMIN, OPERATOR, SERVICE),
    SEATA_BRANCH(MachineId.TRANSACTIONS, ADMIN, OPERATOR, SERVICE),
    SUBSCRIBER(MachineId.MESSAGE_TOPICS, ADMIN, OPERATOR, SERVICE),
    ROUTE_URI(MachineId.ROUTES, ADMIN, OPERATOR),
    ROUTE_PREDICATE(MachineId.ROUTES, ADMIN, OPERATOR),
    ROUTE_FILTER(MachineId.ROUTES, ADMIN, OPERATOR),
    ROUTE_METADATA(MachineId.ROUTES, ADMIN, OPERATOR),
    /// An operator has published it to everyone, through a route and in a namespace of `dns.namespaces`.
    PUBLISHED(MachineId.ROUTES, Role.values());

    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]{12,}");

    final MachineId store;

    @SuppressWarnings("ImmutableEnumChecker")
    final List<Role> readers;

    Marker(MachineId store, Role... readers) {
        this.store = store;
        this.readers = List.of(readers);
    }

    /// Returns the stored string, which needs no escaping in any format.
    @Override
    public String toString() {
        return "MARK" + name().replace("_", "") + "END";
    }

    String base64() {
        return Base64.getEncoder().encodeToString(toString().getBytes(ISO_8859_1));
    }

    private static String decodeRuns(String text) {
        return BASE64.matcher(text)
                .results()
                .map(run -> run.group().length() % 4 == 1 ? run.group() + "A" : run.group())
                .map(run -> new String(Base64.getDecoder().decode(run), ISO_8859_1))
                .collect(Collectors.joining(" "));
    }

    /// Returns the markers in a response, also those that are encoded in Base64 once or twice.
    static Set<Marker> in(String response) {
        String decoded = decodeRuns(response);
        String text = response + decoded + decodeRuns(decoded);
        Set<Marker> found = EnumSet.allOf(Marker.class);
        found.removeIf(marker -> !text.contains(marker.toString()));
        return found;
    }
}
