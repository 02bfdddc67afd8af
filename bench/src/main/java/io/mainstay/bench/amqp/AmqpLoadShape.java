package io.mainstay.bench.amqp;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The parameters of one AMQP load. Messages are persistent and confirmed, and consumers ack them
/// one by one, as applications do.
///
/// @param bytes the body size
/// @param window max unconfirmed messages per publisher
/// @param prefetch the prefetch count of each consumer
record AmqpLoadShape(int bytes, Layout layout, int window, int prefetch) {

    private static final int MULTI_QUEUE_COUNT = 10;
    private static final String QUEUE = "bench";

    /// The arrangement of publishers, queues and consumers.
    enum Layout {
        /// One publisher, one queue, one consumer.
        Q1,
        /// Ten publishers, ten queues, ten consumers.
        Q10,
        /// One publisher, a fanout exchange, ten queues with a consumer each.
        FANOUT
    }

    /// Returns every combination of size, layout, window and prefetch.
    static List<AmqpLoadShape> all() {
        List<AmqpLoadShape> all = new ArrayList<>();
        for (int bytes : new int[] {16, 1_024, 65_536}) {
            for (Layout layout : Layout.values()) {
                for (int window : new int[] {1, 100, 1_000}) {
                    for (int prefetch : new int[] {1, 100}) {
                        all.add(new AmqpLoadShape(bytes, layout, window, prefetch));
                    }
                }
            }
        }
        return all;
    }

    /// Returns the shapes that match a pattern such as `1KiB/q1/*/p100`.
    static List<AmqpLoadShape> matching(String pattern) {
        String[] patternParts = pattern.split("/", -1);
        return all().stream()
                .filter(shape -> matches(shape.name().split("/", -1), patternParts))
                .toList();
    }

    private static boolean matches(String[] parts, String[] patternParts) {
        boolean all = patternParts.length == parts.length;
        for (int i = 0; all && i < parts.length; i++) {
            all = patternParts[i].equals("*") || patternParts[i].equalsIgnoreCase(parts[i]);
        }
        return all;
    }

    String name() {
        return "%s/%s/w%d/p%d"
                .formatted(
                        bytes < 1_024 ? bytes + "B" : bytes / 1_024 + "KiB",
                        layout.name().toLowerCase(Locale.ROOT),
                        window,
                        prefetch);
    }

    /// Returns the names of the queues that the load creates and leaves behind.
    List<String> queues() {
        if (layout == Layout.Q1) {
            return List.of(QUEUE);
        }
        List<String> queues = new ArrayList<>();
        for (int i = 1; i <= MULTI_QUEUE_COUNT; i++) {
            queues.add(QUEUE + "-" + i);
        }
        return queues;
    }

    /// Returns the PerfTest arguments for this shape.
    List<String> arguments() {
        List<String> arguments = new ArrayList<>(baseArguments(bytes, window, prefetch));
        switch (layout) {
            case Q1 -> arguments.addAll(List.of("--queue", QUEUE));
            case Q10 ->
                    arguments.addAll(multiQueueArguments("--producers", "10", "--consumers", "10"));
            case FANOUT ->
                    arguments.addAll(
                            multiQueueArguments(
                                    "--type",
                                    "fanout",
                                    "--exchange",
                                    "bench-fanout",
                                    "--producers",
                                    "1",
                                    "--consumers",
                                    "10"));
        }
        return arguments;
    }

    /// Returns the PerfTest arguments for one queue, followed by `extra`.
    static List<String> singleQueueArguments(int bytes, int window, int prefetch, String... extra) {
        List<String> arguments = new ArrayList<>(baseArguments(bytes, window, prefetch));
        arguments.addAll(List.of("--queue", QUEUE));
        arguments.addAll(List.of(extra));
        return arguments;
    }

    private static List<String> multiQueueArguments(String... extra) {
        List<String> arguments = new ArrayList<>();
        arguments.addAll(List.of("--queue-pattern", QUEUE + "-%d"));
        arguments.addAll(List.of("--queue-pattern-from", "1"));
        arguments.addAll(List.of("--queue-pattern-to", Integer.toString(MULTI_QUEUE_COUNT)));
        arguments.addAll(List.of(extra));
        return arguments;
    }

    private static List<String> baseArguments(int bytes, int window, int prefetch) {
        return List.of(
                "--size",
                Integer.toString(bytes),
                "--confirm",
                Integer.toString(window),
                "--qos",
                Integer.toString(prefetch));
    }
}
