package io.mainstay.cli.log;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.PollDelay;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Base class for the commands that print a topic's records. They join no consumer group.
abstract class RecordScanCommand extends AdminCommand {
    private static final int PAGE_SIZE = 1_000;
    private static final long POLL_INTERVAL_MS = 250;
    private static final long RETRY_BACKOFF_MS = 1_000;
    private static final int MAX_RETRIES = 30;

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Name of the topic.")
    private String topic = "";

    @Option(
            names = "--partition",
            paramLabel = "N",
            description = "Only this partition (default: all).")
    private @Nullable Integer partition;

    @Option(names = "--key", paramLabel = "KEY", description = "Only records with this key.")
    private @Nullable String key;

    @Option(
            names = "--contains",
            paramLabel = "TEXT",
            description =
                    "Only records with this text in the key, the value or a header. Ignores ASCII case.")
    private @Nullable String contains;

    @Option(
            names = "--uncommitted",
            description = "Includes the records of open and aborted transactions.")
    private boolean uncommitted;

    @Option(
            names = {"-n", "--count", "--limit"},
            paramLabel = "N",
            description = "Exits after this many records.")
    private long limit = Long.MAX_VALUE;

    @Option(
            names = "--raw",
            description = "Prints only the values, byte for byte. A tombstone is empty.")
    private boolean raw;

    @Option(
            names = "--delimiter",
            paramLabel = "TEXT",
            description =
                    "Follows each value with --raw (default: a newline); \\n, \\t and \\0 are a newline, a tab and a zero byte.")
    private String delimiter = "\n";

    private long printed;

    @Override
    protected void prepare() {
        if (limit < 1) {
            throw new CliException(ExitCode.USAGE, "--count must be at least 1");
        }
        if (raw && isJsonOutput()) {
            throw new CliException(ExitCode.USAGE, "--raw cannot be combined with -o json");
        }
        if (!raw && isOnCommandLine("--delimiter")) {
            throw new CliException(ExitCode.USAGE, "--delimiter requires --raw");
        }
        delimiter = delimiter.replace("\\n", "\n").replace("\\t", "\t").replace("\\0", "\0");
    }

    /// Prints the records from a position on.
    ///
    /// @param start the request fields of that position
    final int printFrom(AdminClient client, Map<String, Object> start, boolean follow) {
        Map<String, Object> position = start;
        while (printed < limit) {
            Object page = scan(client, position, limit - printed);
            print(CliJson.list(page, "items"));
            if (out().checkError() || System.out.checkError()) {
                // The pipe is closed, or the disk is full.
                return ExitCode.FAILED;
            }
            if (printed < limit && !hasMore(page)) {
                if (!follow) {
                    break;
                }
                PollDelay.sleep(POLL_INTERVAL_MS);
            }
            position = Map.of("cursor", string(page, "cursor"), "follow", follow);
        }
        return ExitCode.OK;
    }

    /// Reads a page. A scan that has started outlasts a failover or a restart of the node.
    final @Nullable Object scan(AdminClient client, Map<String, Object> position, long count) {
        Map<String, @Nullable Object> body = new LinkedHashMap<>(position);
        body.put("partition", partition);
        body.put("key", key);
        body.put("contains", contains);
        body.put("uncommitted", uncommitted);
        body.put("count", Math.min(count, PAGE_SIZE));
        body.put("bodyBytes", RecordInputReader.MAX_VALUE_BYTES);
        for (int retries = 0; ; retries++) {
            try {
                Object page =
                        client.post(
                                "/messaging/topics/" + AdminClient.encodeSegment(topic) + "/scan",
                                body);
                if (!string(page, "deleted").equals("0")) {
                    warn(
                            string(page, "deleted")
                                    + " offsets were deleted before they could be read");
                }
                return page;
            } catch (CliException failure) {
                if (!failure.isRetriable()
                        || !position.containsKey("cursor")
                        || retries == MAX_RETRIES) {
                    throw failure;
                }
                if (retries == 0) {
                    warn("retrying: " + failure.getMessage());
                }
                PollDelay.sleep(RETRY_BACKOFF_MS);
            }
        }
    }

    private void warn(String message) {
        err().println("mainstay: " + TextTable.printableMessage(message));
        err().flush();
    }

    static boolean hasMore(@Nullable Object page) {
        return !string(page, "remaining").equals("0");
    }

    static String string(@Nullable Object json, String name) {
        return Objects.toString(CliJson.member(json, name), "");
    }

    final void print(List<?> records) {
        for (Object record : records.subList(0, (int) Math.min(records.size(), limit - printed))) {
            if (Boolean.TRUE.equals(CliJson.member(record, "truncated"))) {
                out().flush();
                throw new CliException(
                        ExitCode.FAILED,
                        "the record at offset %s of partition %s exceeds 4 MiB or the limits on headers: use a Kafka client"
                                .formatted(string(record, "offset"), string(record, "partition")));
            }
            printed++;
            if (isQuiet()) {
                continue;
            }
            if (raw) {
                String payload = string(record, "payload");
                System.out.writeBytes(
                        string(record, "encoding").equals("base64")
                                ? Base64.getDecoder().decode(payload)
                                : payload.getBytes(StandardCharsets.UTF_8));
                System.out.writeBytes(delimiter.getBytes(StandardCharsets.UTF_8));
            } else {
                out().println(isJsonOutput() ? asciiJson(record) : line(record));
            }
        }
        out().flush();
        System.out.flush();
    }

    private static String line(Object record) {
        return String.join(
                "\t",
                string(record, "partition"),
                string(record, "offset"),
                Instant.ofEpochMilli(Long.parseLong(string(record, "timeMs"))).toString(),
                field(record, "key", "keyEncoding"),
                field(record, "payload", "encoding"));
    }

    private static String field(Object record, String name, String encoding) {
        return (string(record, encoding).equals("base64") ? "base64:" : "")
                + TextTable.text(CliJson.member(record, name));
    }

    /// Escapes other characters, which the encoding of standard output might replace.
    private static String asciiJson(Object record) {
        StringBuilder ascii = new StringBuilder();
        CliJson.write(record)
                .chars()
                .forEach(
                        c -> {
                            if (c < 0x7f) {
                                ascii.append((char) c);
                            } else {
                                ascii.append("\\u").append(HexFormat.of().toHexDigits((char) c));
                            }
                        });
        return ascii.toString();
    }
}
