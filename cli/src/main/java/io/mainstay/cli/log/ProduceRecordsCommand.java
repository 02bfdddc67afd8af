package io.mainstay.cli.log;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.QuantityFormatter;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.File;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `mainstay topic produce`
@Command(
        name = "produce",
        description =
                "Produces records, and returns when they are durable. Without VALUE or --file, reads standard input. A key gets the same partition as from Kafka's Java producer.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay topic produce orders hello --key customer-7",
            "  mainstay topic produce orders --file orders.txt --key-separator :",
            "  mainstay topic produce images --file logo.png --format raw",
            "  mainstay topic consume a -o json | mainstay topic produce b --format json"
        })
final class ProduceRecordsCommand extends AdminCommand {
    private static final int MAX_BATCH_RECORDS = 1_000;
    private static final int MAX_BATCH_CHARS = 1 << 20;

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Name of the topic.")
    private String topic = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "VALUE",
            description = "The value of one record, as text.")
    private @Nullable String value;

    @Option(
            names = "--tombstone",
            description = "Produces one record without a value. Requires --key.")
    private boolean tombstone;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Reads this file; - is standard input. May be repeated.")
    private List<String> files = new ArrayList<>();

    @Option(
            names = "--format",
            paramLabel = "INPUT",
            description =
                    "lines: a record per non-blank line (default). raw: a record per file, byte for byte. json: the output of 'consume -o json', with keys, headers, partitions and timestamps.")
    private RecordInputReader.Format input = RecordInputReader.Format.LINES;

    @Option(
            names = "--charset",
            paramLabel = "CHARSET",
            description =
                    "Encoding of text without a byte order mark (default: UTF-8). Text is produced as UTF-8.")
    private Charset charset = StandardCharsets.UTF_8;

    @Option(names = "--key", paramLabel = "KEY", description = "The key of every record.")
    private @Nullable String key;

    @Option(
            names = "--key-separator",
            paramLabel = "TEXT",
            description =
                    "Splits each line into key and value at the first occurrence; \\t is a tab.")
    private @Nullable String keySeparator;

    @Option(
            names = "--header",
            paramLabel = "NAME=VALUE",
            description = "Adds a header to every record; may be repeated.")
    private List<String> headers = new ArrayList<>();

    @Option(
            names = "--partition",
            paramLabel = "N",
            description = "The partition of every record (default: by key).")
    private @Nullable Integer partition;

    @Option(names = "--repartition", description = "Ignores the partitions in JSON input.")
    private boolean repartition;

    private final List<Object> batch = new ArrayList<>();
    private int batchChars;
    private long produced;
    private @Nullable Object lastStored;

    @Override
    protected void prepare() {
        if (value != null) {
            exclude("VALUE", "--tombstone", "--file", "--format", "--charset", "--key-separator");
        }
        if (tombstone) {
            exclude("--tombstone", "--file", "--format", "--charset", "--key-separator");
        }
        if (key != null) {
            exclude("--key", "--key-separator");
        }
        if (input != RecordInputReader.Format.LINES) {
            exclude("--format " + input, "--key-separator");
        }
        if (input == RecordInputReader.Format.RAW) {
            exclude("--format raw", "--charset");
        }
        require(
                !(value + key + headers).contains("\uFFFD"),
                "an argument is not valid in the locale's encoding: set LC_ALL=C.UTF-8, or use --file");
        require(!tombstone || key != null, "--tombstone requires --key");
        require(!"".equals(keySeparator), "--key-separator is empty");
        headers.forEach(
                header ->
                        require(
                                header.contains("="),
                                "--header must be NAME=VALUE, but is '" + header + "'"));
    }

    private void exclude(String given, String... options) {
        for (String option : options) {
            require(!isOnCommandLine(option), given + " cannot be combined with " + option);
        }
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new CliException(ExitCode.USAGE, message);
        }
    }

    @Override
    protected int run(AdminClient client) {
        try {
            if (value != null || tombstone) {
                Map<String, @Nullable Object> record = new LinkedHashMap<>();
                record.put("payload", value);
                add(client, record);
            } else {
                readInput(client);
            }
            flush(client);
        } catch (CliException failure) {
            throw produced == 0
                    ? failure
                    : new CliException(
                            failure.exitCode(),
                            failure.getMessage()
                                    + " ("
                                    + QuantityFormatter.plural(produced, "record")
                                    + " confirmed as stored)",
                            failure);
        }
        printResult(
                Map.of("produced", produced),
                "produced "
                        + QuantityFormatter.plural(produced, "record")
                        + (produced == 1
                                ? " to partition %s at offset %s"
                                        .formatted(
                                                CliJson.member(lastStored, "partition"),
                                                CliJson.member(lastStored, "offset"))
                                : ""));
        return ExitCode.OK;
    }

    private void readInput(AdminClient client) {
        RecordInputReader reader =
                new RecordInputReader(
                        input, "\\t".equals(keySeparator) ? "\t" : keySeparator, charset);
        // A malformed file is found before anything is produced. A pipe can be read only once.
        for (String file : files) {
            File path = new File(file);
            if (!file.equals("-") && (path.isFile() || !path.exists())) {
                reader.read(file, _ -> {}, () -> {});
            }
        }
        // Reports a missing topic or permission before waiting for input.
        send(client);
        for (String file : files.isEmpty() ? List.of("-") : files) {
            reader.read(file, record -> add(client, record), () -> flush(client));
        }
    }

    private void add(AdminClient client, Map<String, @Nullable Object> record) {
        if (key != null) {
            record.put("key", key);
            record.remove("keyEncoding");
        }
        if (partition != null || repartition) {
            record.put("partition", partition);
        }
        if (!headers.isEmpty()) {
            require(
                    record.get("headers") == null || record.get("headers") instanceof List,
                    "the headers of a record must be a list");
            List<Object> all = new ArrayList<>(CliJson.list(record, "headers"));
            for (String header : headers) {
                String[] parts = header.split("=", 2);
                all.add(Map.of("name", parts[0], "value", parts[1]));
            }
            record.put("headers", all);
        }
        int chars = CliJson.write(record).length();
        if (batch.size() == MAX_BATCH_RECORDS || batchChars + chars > MAX_BATCH_CHARS) {
            flush(client);
        }
        batch.add(record);
        batchChars += chars;
    }

    private void flush(AdminClient client) {
        if (!batch.isEmpty()) {
            send(client);
        }
    }

    /// Never retries, because that could store records twice.
    private void send(AdminClient client) {
        Object response =
                client.post(
                        "/messaging/topics/" + AdminClient.encodeSegment(topic) + "/records",
                        Map.of("records", batch));
        batch.clear();
        batchChars = 0;
        long number = produced;
        for (Object result : CliJson.list(response, "items")) {
            number++;
            Object outcome = CliJson.member(result, "outcome");
            if ("stored".equals(outcome)) {
                produced++;
                lastStored = result;
            } else {
                err().println(
                                "record %d %s: %s"
                                        .formatted(
                                                number,
                                                "unknown".equals(outcome)
                                                        ? "may have been stored"
                                                        : "was rejected",
                                                TextTable.printableMessage(
                                                        CliJson.member(result, "error"))));
            }
        }
        if (produced < number) {
            throw new CliException(ExitCode.FAILED, "stopped after record " + number);
        }
    }
}
