package io.mainstay.it.kafka.differential;

import static io.mainstay.it.kafka.differential.KafkaMessage.NULL;
import static io.mainstay.it.kafka.differential.KafkaMessage.of;
import static io.mainstay.it.kafka.differential.RequestEpisode.ANY;

import org.apache.kafka.common.protocol.ApiKeys;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/// Authenticates, and manages ACLs, quotas and SCRAM credentials.
final class SecurityWorkload {

    /// A user that exists on the node, which keeps credentials only for its users.
    static final String SCRAM_USER = "scram";

    private final RequestEpisode e;

    SecurityWorkload(RequestEpisode episode) {
        this.e = episode;
    }

    void run() {
        for (int i = 0; i < 30; i++) {
            e.<Runnable>pick(
                            this::createAcls,
                            this::createAcls,
                            this::describeAcls,
                            this::deleteAcls,
                            this::alterQuotas,
                            this::alterQuotas,
                            this::describeQuotas,
                            this::alterScram,
                            this::describeScram,
                            this::authenticate)
                    .run();
        }
    }

    /// Removes what does not carry the name of the episode.
    void cleanUp() {
        KafkaMessage everything =
                of(
                        "resource_type_filter",
                        1,
                        "pattern_type_filter",
                        1,
                        "operation",
                        1,
                        "permission_type",
                        1);
        for (KafkaWireConnection server : List.of(e.servers.kafka, e.servers.node)) {
            server.send(ApiKeys.DELETE_ACLS, 3, of("filters", List.of(everything)));
            for (int mechanism = 1; mechanism <= 2; mechanism++) {
                KafkaMessage deletion = of("name", SCRAM_USER, "mechanism", mechanism);
                server.send(
                        ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                        0,
                        of("deletions", List.of(deletion)));
            }
        }
        e.servers.awaitKafkaMetadata();
    }

    private void createAcls() {
        KafkaMessage acl =
                of(
                        "resource_type", e.pick(2, 3, 5),
                        "resource_name", e.name(e.pick("a", "ab")),
                        "resource_pattern_type", e.pick(3, 4),
                        "principal", e.pick("User:ann", "User:*"),
                        "host", e.pick("*", "127.0.0.1"),
                        "operation", e.pick(2, 3, 4, 8),
                        "permission_type", e.pick(2, 3));
        e.fuzz(ApiKeys.CREATE_ACLS, of("creations", List.of(acl)));
    }

    private KafkaMessage aclFilter() {
        return of(
                "resource_type_filter", e.pick(1, 1, 2, 3),
                "resource_name_filter", e.pick(NULL, e.name("a"), e.name("ab")),
                "pattern_type_filter", e.pick(1, 2, 3, 4),
                "principal_filter", e.pick(NULL, NULL, "User:ann"),
                "host_filter", e.pick(NULL, NULL, "*"),
                "operation", e.pick(1, 1, 3),
                "permission_type", e.pick(1, 1, 3));
    }

    private void describeAcls() {
        e.fuzz(ApiKeys.DESCRIBE_ACLS, aclFilter());
    }

    private void deleteAcls() {
        e.fuzz(ApiKeys.DELETE_ACLS, of("filters", List.of(aclFilter())));
    }

    private void alterQuotas() {
        KafkaMessage user = of("entity_type", "user", "entity_name", e.name("u"));
        KafkaMessage client = of("entity_type", "client-id", "entity_name", e.name("c"));
        List<KafkaMessage> entity =
                e.pick(
                        List.of(user),
                        List.of(client),
                        List.of(user, client),
                        List.of(user, client.with("entity_name", NULL)));
        KafkaMessage operation =
                of(
                        "key",
                                e.pick(
                                        "producer_byte_rate",
                                        "consumer_byte_rate",
                                        "request_percentage"),
                        "value", e.pick(1e6, 2e6, 50.0),
                        "remove", e.oneIn(4));
        KafkaMessage entry =
                of(
                        "entity",
                        entity,
                        "ops",
                        e.oneIn(8) ? List.of(operation, operation) : List.of(operation));
        e.fuzz(
                ApiKeys.ALTER_CLIENT_QUOTAS,
                of("entries", List.of(entry), "validate_only", e.oneIn(5)));
    }

    private void describeQuotas() {
        KafkaMessage user = of("entity_type", "user", "match_type", 0, "match", e.name("u"));
        KafkaMessage client = of("entity_type", "client-id", "match_type", e.pick(1, 2));
        e.fuzz(
                ApiKeys.DESCRIBE_CLIENT_QUOTAS,
                of(
                        "components",
                        e.pick(
                                List.of(),
                                List.of(user),
                                List.of(client),
                                List.of(user, client),
                                List.of(user, user)),
                        "strict",
                        e.oneIn(2)));
    }

    private void alterScram() {
        KafkaMessage deletion = of("name", SCRAM_USER, "mechanism", e.pick(1, 1, 2, 2, 3));
        KafkaMessage upsertion =
                deletion.with(
                        "iterations",
                        e.pick(4096, 8192, 8192, 100),
                        "salt",
                        "salt",
                        "salted_password",
                        "password");
        e.send(
                ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                0,
                ANY,
                e.pick(
                        of("deletions", List.of(deletion)),
                        of("upsertions", List.of(upsertion)),
                        of("upsertions", List.of(upsertion)),
                        of("upsertions", List.of(upsertion.with("name", ""))),
                        of(
                                "upsertions",
                                List.of(
                                        upsertion.with("mechanism", 1, "iterations", 4096),
                                        upsertion))));
    }

    private void describeScram() {
        KafkaMessage user = of("name", SCRAM_USER);
        e.fuzz(
                ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
                of("users", e.pick(NULL, List.of(user), List.of(user, user))));
    }

    private void authenticate() {
        try (KafkaWireConnection kafka = new KafkaWireConnection(e.servers.kafka.port(), false);
                KafkaWireConnection node = new KafkaWireConnection(e.servers.node.port(), false)) {
            String mechanism = e.oneIn(5) ? "GSSAPI" : "PLAIN";
            int version = exchange(kafka, node, ApiKeys.SASL_HANDSHAKE, of("mechanism", mechanism));
            // After version 0 the token follows without a request header.
            if (version > 0 && mechanism.equals("PLAIN")) {
                exchange(
                        kafka,
                        node,
                        ApiKeys.SASL_AUTHENTICATE,
                        KafkaWireConnection.plainToken(
                                e.oneIn(4) ? "wrong" : KafkaWireConnection.PASSWORD));
            }
        } catch (IOException closing) {
            throw new UncheckedIOException(closing);
        }
    }

    private int exchange(
            KafkaWireConnection kafka,
            KafkaWireConnection node,
            ApiKeys api,
            KafkaMessage request) {
        int version = e.servers.useVersion(api, 0, ANY, e.random);
        e.compare(
                api,
                version,
                request,
                kafka.send(api, version, request),
                node.send(api, version, request));
        return version;
    }
}
