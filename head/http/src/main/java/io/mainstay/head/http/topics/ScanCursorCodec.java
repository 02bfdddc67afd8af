package io.mainstay.head.http.topics;

import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.topics.api.TopicScan;
import io.mainstay.topics.api.TopicView;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Encodes the position of a scan as the topic's id, followed by `,partition:from:to:time` for each
/// partition.
final class ScanCursorCodec {
    private ScanCursorCodec() {}

    static String encode(TopicView topic, List<TopicScan.Range> ranges) {
        return topic.id()
                + ranges.stream()
                        .map(
                                each ->
                                        ","
                                                + each.partition()
                                                + ":"
                                                + each.from()
                                                + ":"
                                                + each.to()
                                                + ":"
                                                + each.timeMs())
                        .collect(Collectors.joining());
    }

    static List<TopicScan.Range> decode(TopicView topic, String cursor) throws BadRequestException {
        String[] parts = cursor.split(",", topic.partitions() + 1);
        if (!parts[0].equals(topic.id().toString())) {
            throw new BadRequestException(
                    "cursor",
                    "the cursor is not for topic '%s', which may have been deleted and created again"
                            .formatted(topic.name()),
                    "");
        }
        List<TopicScan.Range> ranges = new ArrayList<>();
        for (int i = 1; i < parts.length; i++) {
            ranges.add(decodeRange(topic, parts[i].split(":", 4)));
        }
        return ranges;
    }

    private static TopicScan.Range decodeRange(TopicView topic, String[] fields)
            throws BadRequestException {
        try {
            if (fields.length == 4) {
                var range =
                        new TopicScan.Range(
                                Integer.parseInt(fields[0]),
                                Long.parseLong(fields[1]),
                                Long.parseLong(fields[2]),
                                Long.parseLong(fields[3]));
                if (topic.hasPartition(range.partition())
                        && range.from() >= 0
                        && range.from() <= range.to()) {
                    return range;
                }
            }
        } catch (NumberFormatException malformed) {
            // Rejected below.
        }
        throw new BadRequestException(
                "cursor", "the cursor is malformed", "a cursor of an earlier response");
    }
}
