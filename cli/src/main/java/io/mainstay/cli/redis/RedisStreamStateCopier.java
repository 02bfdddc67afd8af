package io.mainstay.cli.redis;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Copies what a stream has besides its entries: its last id, consumer groups, consumers and pending
/// entries. The counters that Redis 7 added are copied if the source has them.
///
/// @param targetKey the name of the stream in the target
record RedisStreamStateCopier(
        RedisSourceConnection source,
        RedisImportTarget target,
        RedisImportReport report,
        String key,
        String targetKey) {

    void copy() {
        RedisSourceReply stream = source.call("XINFO", "STREAM", key);
        if (stream.isError() && source.call("EXISTS", key).number() == 0) {
            target.add("DEL", targetKey);
            return;
        }
        // Creates the stream if it has no entries.
        target.add("XGROUP", "CREATE", targetKey, "import", "0", "MKSTREAM");
        target.add("XGROUP", "DESTROY", targetKey, "import");
        List<String> command =
                new ArrayList<>(List.of("XSETID", targetKey, stream.field("last-generated-id")));
        addOption(command, "ENTRIESADDED", stream.field("entries-added"));
        addOption(command, "MAXDELETEDID", stream.field("max-deleted-entry-id"));
        target.add(command.toArray());
        source.call("XINFO", "GROUPS", key).items().forEach(this::copyGroup);
    }

    private void copyGroup(RedisSourceReply info) {
        String group = info.field("name");
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "XGROUP",
                                "CREATE",
                                targetKey,
                                group,
                                info.field("last-delivered-id")));
        addOption(command, "ENTRIESREAD", info.field("entries-read"));
        target.add(command.toArray());
        for (RedisSourceReply consumer : source.call("XINFO", "CONSUMERS", key, group).items()) {
            target.add("XGROUP", "CREATECONSUMER", targetKey, group, consumer.field("name"));
        }
        String cursor = "0";
        do {
            RedisSourceReply page =
                    source.call(
                            "XPENDING", key, group, cursor, "+", RedisDatabaseCopier.PAGE_SIZE + 1);
            cursor = RedisDatabaseCopier.forEachEntry(page, pending -> copyPending(group, pending));
        } while (!cursor.equals("0"));
    }

    private void copyPending(String group, List<RedisSourceReply> pending) {
        String id = pending.get(0).text();
        String consumer = pending.get(1).text();
        long idleMs = pending.get(2).number();
        long deliveries = pending.get(3).number();
        target.add(
                List.of(
                        "XCLAIM",
                        targetKey,
                        group,
                        consumer,
                        0,
                        id,
                        "IDLE",
                        idleMs,
                        "RETRYCOUNT",
                        deliveries,
                        "FORCE",
                        "JUSTID"),
                claimed -> {
                    if (claimed == 0) {
                        report.warnings.add(
                                "pending ids whose stream entries were already deleted were not copied");
                    }
                });
    }

    private static void addOption(List<String> command, String option, String value) {
        if (!value.isEmpty()) {
            Collections.addAll(command, option, value);
        }
    }
}
