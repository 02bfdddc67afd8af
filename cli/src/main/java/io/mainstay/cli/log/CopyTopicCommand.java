package io.mainstay.cli.log;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.QuantityFormatter;
import io.mainstay.cli.SourceOption;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Gatherers;

/// `mainstay topic copy`
///
/// ```
/// create the topic with COPY_SETTINGS → copy each partition → commit the groups' offsets → set the source's settings
/// ```
/// So a topic has [#MARKER] exactly while its copy is unfinished. The command changes no other topic.
@Command(
        name = "copy",
        description = {
            "Copies a topic from another Mainstay node, with its settings, committed records and the offsets of its consumer groups. Stop its clients first.",
            "Repeat the command to continue after an interruption. Exit code 6 if the topic exists with other records."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay topic copy orders --source localhost:8800",
            "  mainstay topic copy orders --source localhost:8800 --as orders.old"
        })
final class CopyTopicCommand extends AdminCommand {

    private static final String MARKER_KEY = "message.timestamp.before.max.ms";

    /// Allows every timestamp, like the default, which is one higher.
    private static final String MARKER = Long.toString(Long.MAX_VALUE - 1);

    /// Accept every record as it is, and delete none.
    private static final Map<String, String> COPY_SETTINGS =
            Map.of(
                    MARKER_KEY,
                    MARKER,
                    "message.timestamp.after.max.ms",
                    "-1",
                    "message.timestamp.type",
                    "CreateTime",
                    "max.message.bytes",
                    "34603008",
                    "cleanup.policy",
                    "delete",
                    "retention.ms",
                    "-1",
                    "retention.bytes",
                    "-1",
                    "flush.mode",
                    "sync");

    private static final int OFFSETS_PER_REQUEST = 500;

    @Mixin private NamespaceOption namespace = new NamespaceOption();
    @Mixin private SourceOption sourceOption = new SourceOption();

    @Parameters(paramLabel = "TOPIC", description = "Name of the topic in the source.")
    private String topic = "";

    @Option(
            names = "--as",
            paramLabel = "NAME",
            description = "Name of the copy (default: the same).")
    private @Nullable String newName;

    private record Committed(int partition, long offset) {}

    private final List<String> warnings = new ArrayList<>();

    /// For each partition, the target's offsets by the committed ones of the source.
    private final Map<Integer, NavigableMap<Long, Long>> translations = new HashMap<>();

    @Override
    protected int run(AdminClient client) {
        AdminClient source = sourceClient(sourceOption);
        Object original = SourceOption.read(() -> source.get(pathOf(topic)));
        Map<String, List<Committed>> groups = SourceOption.read(() -> readGroups(source));
        boolean isUnfinished = prepare(client, original);
        long total = 0;
        long copied = 0;
        try {
            for (int partition = 0; partition < partitionsOf(original); partition++) {
                PartitionCopier copier = new PartitionCopier(client, pathOf(name()), partition);
                copier.copy(
                        new RecordPager(source, pathOf(topic), partition),
                        isUnfinished,
                        translationOf(partition));
                total += copier.total();
                copied += copier.copied();
            }
            if (isUnfinished) {
                groups.forEach((group, offsets) -> commit(client, group, offsets));
                finish(client, original);
            }
        } catch (CliException failure) {
            throw isUnfinished
                    ? new CliException(
                            failure.exitCode(),
                            "the copy is incomplete: " + failure.getMessage(),
                            failure)
                    : failure;
        }
        report(copied, total - copied, isUnfinished ? groups.size() : 0);
        return ExitCode.OK;
    }

    private String name() {
        return newName == null ? topic : newName;
    }

    private static String pathOf(String name) {
        return "/messaging/topics/" + AdminClient.encodeSegment(name);
    }

    private static int partitionsOf(@Nullable Object details) {
        return CliJson.list(details, "partitions").size();
    }

    private NavigableMap<Long, Long> translationOf(int partition) {
        return translations.computeIfAbsent(partition, _ -> new TreeMap<>());
    }

    private Map<String, List<Committed>> readGroups(AdminClient source) {
        Map<String, List<Committed>> groups = new TreeMap<>();
        for (Object listed :
                CliJson.list(
                        source.get("/messaging/groups?topic=" + AdminClient.encodeSegment(topic)),
                        "items")) {
            String group = String.valueOf(CliJson.member(listed, "name"));
            for (Object position :
                    CliJson.list(
                            source.get("/messaging/groups/" + AdminClient.encodeSegment(group)),
                            "positions")) {
                Committed committed =
                        new Committed(
                                (int) CliJson.number(position, "partition"),
                                CliJson.number(position, "offset"));
                if (topic.equals(CliJson.member(position, "topic"))
                        && committed.offset() >= 0
                        && !Boolean.FALSE.equals(CliJson.member(position, "committed"))) {
                    groups.computeIfAbsent(group, _ -> new ArrayList<>()).add(committed);
                    translationOf(committed.partition()).put(committed.offset(), 0L);
                }
            }
        }
        return groups;
    }

    /// Creates the topic if it is missing. Returns whether it is an unfinished copy.
    private boolean prepare(AdminClient client, @Nullable Object original) {
        Object existing = client.find(pathOf(name()));
        if (existing == null) {
            Map<String, Object> settings = changedSettings(original);
            settings.putAll(COPY_SETTINGS);
            client.create(
                    pathOf(name()),
                    Map.of(
                            "partitions",
                            partitionsOf(original),
                            "replicationFactor",
                            CliJson.number(original, "replicationFactor"),
                            "settings",
                            settings));
            return true;
        }
        if (partitionsOf(existing) != partitionsOf(original)) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "the topic exists here with %s instead of %d. Stop its clients and delete it, or choose another name with --as"
                            .formatted(
                                    QuantityFormatter.plural(partitionsOf(existing), "partition"),
                                    partitionsOf(original)));
        }
        return MARKER.equals(changedSettings(existing).get(MARKER_KEY));
    }

    private static Map<String, Object> changedSettings(@Nullable Object details) {
        Map<String, Object> settings = new TreeMap<>();
        if (CliJson.member(details, "changed") instanceof Map<?, ?> changed) {
            changed.forEach((key, value) -> settings.put(key.toString(), value));
        }
        return settings;
    }

    private void commit(AdminClient client, String group, List<Committed> offsets) {
        String path =
                "/messaging/groups/%s/topics/%s"
                        .formatted(
                                AdminClient.encodeSegment(group),
                                AdminClient.encodeSegment(name()));
        List<Committed> translated =
                offsets.stream()
                        .map(
                                each ->
                                        new Committed(
                                                each.partition(),
                                                translationOf(each.partition())
                                                        .getOrDefault(each.offset(), 0L)))
                        .toList();
        for (List<Committed> batch :
                translated.stream().gather(Gatherers.windowFixed(OFFSETS_PER_REQUEST)).toList()) {
            Object response =
                    client.post(
                            path,
                            Map.of(
                                    "offsets",
                                    batch.stream()
                                            .map(
                                                    each ->
                                                            Map.of(
                                                                    "partition",
                                                                    each.partition(),
                                                                    "offset",
                                                                    each.offset()))
                                            .toList()));
            for (Object change : CliJson.list(response, "partitions")) {
                Committed stored =
                        new Committed(
                                (int) CliJson.number(change, "partition"),
                                CliJson.number(change, "to"));
                if (!batch.contains(stored)) {
                    warnings.add(
                            "group '%s' has committed offset %d in partition %d meanwhile, and keeps it"
                                    .formatted(group, stored.offset(), stored.partition()));
                }
            }
        }
    }

    private void finish(AdminClient client, @Nullable Object original) {
        Map<String, Object> settings = changedSettings(original);
        settings.keySet().retainAll(COPY_SETTINGS.keySet());
        keepSizeIfLarger(client, original, settings);
        List<String> reset =
                COPY_SETTINGS.keySet().stream().filter(key -> !settings.containsKey(key)).toList();
        client.put(pathOf(name()), Map.of("settings", settings, "reset", reset));
    }

    /// The copy is not compressed, so the source's limit could delete records at once.
    private void keepSizeIfLarger(
            AdminClient client, @Nullable Object original, Map<String, Object> settings) {
        long limit = Long.parseLong(settings.getOrDefault("retention.bytes", "-1").toString());
        if (limit >= 0
                && largestPartition(client.get(pathOf(name())))
                        > Math.max(limit, largestPartition(original))) {
            settings.put("retention.bytes", "-1");
            warnings.add(
                    "the copy is larger than retention.bytes=%d, so that limit is off. Set it with 'mainstay topic update' once the consumers have caught up"
                            .formatted(limit));
        }
    }

    private static long largestPartition(@Nullable Object details) {
        return CliJson.list(details, "partitions").stream()
                .mapToLong(partition -> CliJson.number(partition, "bytes"))
                .max()
                .orElse(0);
    }

    private void report(long copied, long present, int groups) {
        Map<String, Object> result =
                new TreeMap<>(
                        Map.of(
                                "copied",
                                copied,
                                "present",
                                present,
                                "groups",
                                groups,
                                "warnings",
                                warnings));
        printWarnings(result);
        printResult(
                result,
                "copied %s and the offsets of %s to %s%s"
                        .formatted(
                                QuantityFormatter.plural(copied, "record"),
                                QuantityFormatter.plural(groups, "group"),
                                TextTable.text(name()),
                                present == 0 ? "" : "; " + present + " copied before"));
    }
}
