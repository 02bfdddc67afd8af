package io.mainstay.cli.kv;

import static io.mainstay.cli.kv.JsonServer.json;
import static io.mainstay.cli.kv.JsonServer.number;
import static io.mainstay.cli.kv.JsonServer.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;

/// `mainstay kv import-consul`
@Command(
        name = "import-consul",
        description =
                "Copies the keys of a running Consul with their flags and indexes, and optionally its services. Reads Consul's token from CONSUL_HTTP_TOKEN.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay kv import-consul old-consul:8500 --services-to localhost:8500"})
final class ImportConsulCommand extends KvImportCommand {
    /// Half of Consul's limit for one transaction, so that the largest values fit in one response.
    private static final int READ_KEYS = 32;

    @Option(
            names = "--services-to",
            paramLabel = "LISTENER",
            description =
                    "Also registers external services, and those without checks, at this address of Mainstay's Consul listener.")
    private @Nullable String listener;

    ImportConsulCommand() {
        super("consul");
    }

    @Override
    boolean copy(JsonServer source, KvImportWriter writer, AdminClient client) {
        source.setHeader("X-Consul-Token", System.getenv("CONSUL_HTTP_TOKEN"));
        checkToken(source);
        Listing before = list(source);
        writer.raiseRevision(before.index());
        for (List<?> names :
                before.names().stream().gather(Gatherers.windowFixed(READ_KEYS)).toList()) {
            copyKeys(source, writer, names);
        }
        writer.flush();
        if (listener != null) {
            JsonServer target = new JsonServer(listener, client.sslContext());
            target.setHeader("Authorization", client.authorization());
            counts.put(
                    "instance",
                    new ConsulServiceCopier(source, target, namespace.selected(), warnings).copy());
        }
        Listing after = list(source);
        return after.names().equals(before.names())
                && (after.names().isEmpty() || after.index() == before.index());
    }

    /// Consul omits what a token may not read, and versions before 1.11 do not report that.
    private void checkToken(JsonServer source) {
        JsonServer.Response response = source.send("GET", "/v1/acl/token/self", null);
        if (response.status() == 403
                || (response.status() == 200 && System.getenv("CONSUL_HTTP_TOKEN") == null)) {
            throw new CliException(
                    ExitCode.AUTH,
                    "Consul has ACLs: set CONSUL_HTTP_TOKEN to a token that can read everything");
        }
        if (response.status() == 200
                && CliJson.list(json(response), "Policies").stream()
                        .noneMatch(policy -> text(policy, "Name").equals("global-management"))) {
            warnings.add(
                    "the token lacks the policy global-management, so Consul may have hidden keys and services");
        }
    }

    private record Listing(long index, List<?> names) {}

    private Listing list(JsonServer source) {
        JsonServer.Response response =
                source.send(
                        "GET",
                        "/v1/kv/" + AdminClient.encodeSegment(prefix) + "?keys&consistent",
                        null);
        List<?> names = response.status() == 404 ? List.of() : CliJson.list(json(response), "");
        if (response.header().apply("X-Consul-Results-Filtered-By-ACLs") != null) {
            throw new CliException(ExitCode.AUTH, "CONSUL_HTTP_TOKEN cannot read all keys");
        }
        String index = response.header().apply("X-Consul-Index");
        if (index == null) {
            throw new CliException(
                    ExitCode.FAILED,
                    "the response has no X-Consul-Index: is this the HTTP port of Consul?");
        }
        return new Listing(Long.parseLong(index), names);
    }

    private void copyKeys(JsonServer source, KvImportWriter writer, List<?> names) {
        JsonServer.Response response =
                source.send(
                        "PUT",
                        "/v1/txn?consistent",
                        names.stream()
                                .map(name -> Map.of("KV", Map.of("Verb", "get", "Key", name)))
                                .toList());
        if (response.status() != 409) {
            List<?> results = CliJson.list(json(response), "Results");
            if (results.size() != names.size()) {
                throw new CliException(ExitCode.AUTH, "CONSUL_HTTP_TOKEN cannot read all keys");
            }
            results.forEach(result -> copyKey(source, writer, CliJson.member(result, "KV")));
        } else if (names.size() > 1) {
            // One deleted key fails the whole transaction.
            names.forEach(name -> copyKeys(source, writer, List.of(name)));
        } else {
            warnings.add("skipped key '" + names.getFirst() + "': " + JsonServer.errorOf(response));
        }
    }

    /// Treats a locked key as the end of its session would.
    private void copyKey(JsonServer source, KvImportWriter writer, @Nullable Object key) {
        String session = text(key, "Session");
        if (!session.isEmpty()) {
            boolean isEphemeral =
                    CliJson.list(
                                    json(
                                            source.send(
                                                    "GET",
                                                    "/v1/session/info/"
                                                            + AdminClient.encodeSegment(session),
                                                    null)),
                                    "")
                            .stream()
                            .anyMatch(info -> text(info, "Behavior").equals("delete"));
            warnings.add(
                    "key '%s' is locked by a session, and is %s"
                            .formatted(
                                    text(key, "Key"),
                                    isEphemeral ? "skipped" : "copied without its lock"));
            if (isEphemeral) {
                return;
            }
        }
        writer.addKey(
                Base64.getEncoder().encodeToString(text(key, "Key").getBytes(UTF_8)),
                text(key, "Value"),
                Map.of(
                        "createRevision",
                        number(key, "CreateIndex"),
                        "modRevision",
                        number(key, "ModifyIndex"),
                        "version",
                        1L,
                        "flags",
                        number(key, "Flags"),
                        "lockIndex",
                        number(key, "LockIndex")));
    }
}
