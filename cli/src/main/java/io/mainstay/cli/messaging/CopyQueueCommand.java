package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.QuantityFormatter;
import io.mainstay.cli.SourceOption;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// `mainstay queue copy`
///
/// The target deduplicates by the queue's id and each message's sequence number in the source, which
/// every restore of that source keeps.
@Command(
        name = "copy",
        description = {
            "Copies a queue or stream from another Mainstay node, with its arguments, bindings and messages. The messages follow those that the queue has here. Requires the ADMIN role.",
            "Repeat the command to continue after an interruption: the same user copies no message twice within 7 days."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay queue copy orders --source localhost:8800",
            "  mainstay queue copy orders --source localhost:8800 --as orders.old"
        })
final class CopyQueueCommand extends MessagingAdminCommand {

    private static final int BATCH_MESSAGES = 500;
    private static final int BATCH_BYTES = 512 << 10;
    private static final int MAX_MESSAGE_BYTES = 129 << 20;
    private static final int END = -1;

    @Mixin private SourceOption sourceOption = new SourceOption();

    @Parameters(paramLabel = "QUEUE", description = "Name of the queue in the source.")
    private String queue = "";

    @Option(
            names = "--as",
            paramLabel = "NAME",
            description = "Name of the copy, which then gets no bindings (default: the same).")
    private @Nullable String newName;

    private final List<String> warnings = new ArrayList<>();

    /// The frames of the export that are not imported yet.
    private final List<byte[]> batch = new ArrayList<>();

    private long copied;
    private long present;

    @Override
    protected int run(AdminClient client) {
        AdminClient source = sourceClient(sourceOption);
        Object original = SourceOption.read(() -> source.get(path("queues", queue)));
        if (name().equals(queue) && Objects.equals(clusterOf(client), clusterOf(source))) {
            throw new CliException(
                    ExitCode.USAGE,
                    "--source is a node of this cluster; choose another name with --as");
        }
        if (CliJson.member(CliJson.member(original, "arguments"), "x-topic") != null) {
            throw new CliException(
                    ExitCode.USAGE,
                    "the stream's messages belong to a topic; use 'mainstay topic copy'");
        }
        declare(client, original);
        long bindings;
        try {
            copyMessages(source, client);
            checkCount(source);
            // Last, so that new messages follow the copied ones.
            bindings = name().equals(queue) ? copyBindings(source, client) : 0;
        } catch (CliException failure) {
            throw new CliException(
                    failure.exitCode(),
                    "the copy is incomplete after %s; run it again: %s"
                            .formatted(
                                    QuantityFormatter.plural(copied + present, "message"),
                                    failure.getMessage()),
                    failure);
        }
        Map<String, Object> result =
                new TreeMap<>(
                        Map.of(
                                "copied",
                                copied,
                                "present",
                                present,
                                "bindings",
                                bindings,
                                "warnings",
                                warnings));
        printWarnings(result);
        printResult(
                result,
                "copied %s and %s to %s%s"
                        .formatted(
                                QuantityFormatter.plural(copied, "message"),
                                QuantityFormatter.plural(bindings, "binding"),
                                TextTable.text(name()),
                                present == 0 ? "" : "; " + present + " copied before"));
        return ExitCode.OK;
    }

    private String name() {
        return newName == null ? queue : newName;
    }

    private static @Nullable Object clusterOf(AdminClient node) {
        return CliJson.member(node.get("/cluster"), "cluster");
    }

    private void declare(AdminClient client, @Nullable Object original) {
        Object existing = client.find(path("queues", name()));
        if (existing == null) {
            Map<String, @Nullable Object> body = select(original, "durable", "autoDelete");
            Map<Object, @Nullable Object> arguments = new LinkedHashMap<>();
            if (CliJson.member(original, "arguments") instanceof Map<?, ?> given) {
                arguments.putAll(given);
            }
            if (!"classic".equals(CliJson.member(original, "type"))) {
                arguments.putIfAbsent("x-queue-type", CliJson.member(original, "type"));
            }
            body.put("arguments", arguments);
            client.put(path("queues", name()), body);
        } else if (!select(existing, "type", "durable", "settings")
                .equals(select(original, "type", "durable", "settings"))) {
            warnings.add("the queue exists here with other arguments or policies, and keeps them");
        }
    }

    private static Map<String, @Nullable Object> select(@Nullable Object json, String... fields) {
        Map<String, @Nullable Object> selected = new HashMap<>();
        for (String field : fields) {
            selected.put(field, CliJson.member(json, field));
        }
        return selected;
    }

    private void copyMessages(AdminClient source, AdminClient client) {
        try (DataInputStream export =
                new DataInputStream(
                        new BufferedInputStream(
                                SourceOption.read(
                                        () -> source.stream(path("queues", queue, "export")))))) {
            String importPath =
                    path("queues", name(), "import")
                            + "&publisher="
                            + AdminClient.encodeSegment("copy:" + export.readLong() + ":" + queue);
            long batchBytes = 0;
            for (int length = export.readInt(); length != END; length = export.readInt()) {
                if (length < 0 || length > MAX_MESSAGE_BYTES) {
                    throw new IOException("invalid message length " + length);
                }
                if (batch.size() == BATCH_MESSAGES || batchBytes + length > BATCH_BYTES) {
                    flush(client, importPath);
                    batchBytes = 0;
                }
                byte[] frame =
                        ByteBuffer.allocate(Integer.BYTES + Long.BYTES + length)
                                .putInt(length)
                                .array();
                export.readFully(frame, Integer.BYTES, Long.BYTES + length);
                batch.add(frame);
                batchBytes += length;
            }
            flush(client, importPath);
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.FAILED, "source: the export ended early (" + e + ")", e);
        }
    }

    /// An export skips expired and unreadable messages.
    private void checkCount(AdminClient source) {
        Object stats = SourceOption.read(() -> source.get(path("queues", queue)));
        long skipped =
                CliJson.number(stats, "ready")
                        + CliJson.number(stats, "unacked")
                        - copied
                        - present;
        if (skipped > 0) {
            warnings.add(
                    "the source has %s more, which are new, expired or unreadable"
                            .formatted(QuantityFormatter.plural(skipped, "message")));
        }
    }

    private void flush(AdminClient client, String importPath) {
        while (!batch.isEmpty()) {
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            batch.forEach(body::writeBytes);
            Object response = client.postBytes(importPath, body.toByteArray());
            int accepted = (int) CliJson.number(response, "accepted");
            if (accepted == 0) {
                throw new CliException(
                        ExitCode.CONFLICT, TextTable.text(CliJson.member(response, "stopped")));
            }
            present += CliJson.number(response, "duplicates");
            copied += accepted - CliJson.number(response, "duplicates");
            batch.subList(0, accepted).clear();
        }
    }

    /// Returns the number of bindings that were missing. An auto-delete exchange may be missing too.
    private long copyBindings(AdminClient source, AdminClient client) {
        long added = 0;
        for (Object binding :
                CliJson.list(
                        SourceOption.read(
                                () ->
                                        source.get(
                                                path("bindings")
                                                        + "&destination="
                                                        + AdminClient.encodeSegment(queue))),
                        "items")) {
            if (CliJson.member(binding, "source") instanceof String exchange
                    && !exchange.isEmpty()) {
                String exchangePath = path("exchanges", exchange);
                if (client.find(exchangePath) == null) {
                    client.put(
                            exchangePath,
                            select(
                                    SourceOption.read(() -> source.get(exchangePath)),
                                    "type",
                                    "durable",
                                    "autoDelete",
                                    "internal",
                                    "arguments"));
                }
                Object response =
                        client.post(
                                path("bindings"),
                                select(
                                        binding,
                                        "source",
                                        "destination",
                                        "routingKey",
                                        "arguments"));
                added += Objects.equals(CliJson.member(response, "changed"), true) ? 1 : 0;
            }
        }
        return added;
    }
}
