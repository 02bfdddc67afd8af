package io.mainstay.it.amqp.differential;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/// Generates a script for streams from a seed. It publishes one message at a time, because
/// RabbitMQ's chunking is visible to a reader that starts inside a chunk.
final class StreamScriptMaker {

    private static final int STREAMS = 2;
    private static final long SETTLE_MS = 40;

    private final Random random;
    private final String prefix;
    private int bodies;

    private StreamScriptMaker(long seed) {
        random = new Random(seed);
        prefix = "stream-" + seed + "-";
    }

    static AmqpScript of(long seed, int steps) {
        StreamScriptMaker maker = new StreamScriptMaker(seed);
        List<ScriptStep> made = new ArrayList<>();
        made.add(maker.declare(Map.of("x-queue-type", "stream"), 0, true, false, false));
        while (made.size() < steps) {
            made.add(maker.step());
        }
        return new AmqpScript(
                seed,
                maker.prefix,
                List.of(maker.prefix + "s0", maker.prefix + "s1"),
                List.of(),
                List.of(),
                List.of(
                        ScriptChannel.Mode.CONFIRM,
                        ScriptChannel.Mode.PLAIN,
                        ScriptChannel.Mode.TRANSACTION,
                        ScriptChannel.Mode.PLAIN),
                true,
                AmqpScript.ComparedCounts.NOTHING,
                SETTLE_MS,
                AmqpScript.withoutPrefix(maker.prefix, made));
    }

    private ScriptStep step() {
        return switch (random.nextInt(24)) {
            case 0 -> declare(arguments(), random.nextInt(STREAMS), true, false, false);
            case 1 ->
                    declare(
                            Map.of("x-queue-type", "stream"),
                            random.nextInt(STREAMS),
                            oneIn(2),
                            oneIn(2),
                            oneIn(2));
            case 2, 3, 4, 5, 6, 7 -> publish();
            case 8, 9, 10, 11 -> consume();
            case 12, 13 -> qos();
            case 14, 15, 16, 17 -> ack();
            case 18 -> cancel();
            case 19 -> oneIn(2) ? commit() : delete();
            case 20 -> passive();
            default -> rejectedStep();
        };
    }

    private ScriptStep declare(
            Map<String, Object> arguments,
            int number,
            boolean durable,
            boolean exclusive,
            boolean autoDelete) {
        String stream = prefix + "s" + number;
        return new ScriptStep(
                "declare %s%s%s%s %s"
                        .formatted(
                                stream,
                                durable ? " durable" : "",
                                exclusive ? " exclusive" : "",
                                autoDelete ? " auto-delete" : "",
                                MessageText.value(new TreeMap<>(arguments))),
                client ->
                        client.raw(number)
                                .queueDeclare(stream, durable, exclusive, autoDelete, arguments)
                                .getQueue());
    }

    private Map<String, Object> arguments() {
        Map<String, Object> arguments = new TreeMap<>(Map.of("x-queue-type", "stream"));
        switch (random.nextInt(14)) {
            case 0 -> arguments.put("x-max-length-bytes", 1_000_000);
            case 1 -> arguments.put("x-max-length-bytes", -1);
            case 2 -> arguments.put("x-max-age", "1h");
            case 3 -> arguments.put("x-max-age", "1 hour");
            case 4 -> arguments.put("x-max-age", 5);
            case 5 -> arguments.put("x-stream-max-segment-size-bytes", 1_000_000);
            case 6 -> arguments.put("x-stream-max-segment-size-bytes", 4_000_000_000L);
            case 7 -> arguments.put("x-initial-cluster-size", 1);
            case 8 -> arguments.put("x-initial-cluster-size", 0);
            case 9 -> arguments.put("x-message-ttl", 5);
            case 10 -> arguments.put("x-dead-letter-exchange", "amq.direct");
            case 11 -> arguments.put("x-max-length", 5);
            case 12 -> arguments.put("x-queue-leader-locator", "nowhere");
            default -> arguments.put("x-single-active-consumer", true);
        }
        return arguments;
    }

    private ScriptStep publish() {
        String stream = stream();
        String body = "m" + bodies++;
        return new ScriptStep(
                "publish %s to %s".formatted(body, stream),
                client ->
                        client.channel(0)
                                .publish("", stream, true, ScriptClient.NO_PROPERTIES, body));
    }

    private ScriptStep consume() {
        int channel = channel();
        String stream = stream();
        boolean autoAck = oneIn(10);
        boolean exclusive = oneIn(8);
        Map<String, Object> arguments = new TreeMap<>();
        switch (random.nextInt(6)) {
            case 0, 1 -> arguments.put("x-stream-offset", "first");
            case 2 -> arguments.put("x-stream-offset", "next");
            case 3, 4 -> arguments.put("x-stream-offset", random.nextInt(6));
            default -> {}
        }
        if (oneIn(12)) {
            arguments.put("x-priority", 1);
        }
        return new ScriptStep(
                "%s: consume %s%s%s %s"
                        .formatted(
                                channel,
                                stream,
                                autoAck ? " acknowledged" : "",
                                exclusive ? " exclusive" : "",
                                MessageText.value(arguments)),
                client -> {
                    if (setsPrefetch(channel)) {
                        client.raw(channel).basicQos(4);
                    }
                    return client.channel(channel)
                            .consume(stream, "consumer-" + channel, autoAck, exclusive, arguments);
                });
    }

    /// The broker rejects a stream consumer that has no prefetch.
    private static boolean setsPrefetch(int channel) {
        return channel != ScriptClient.CHANNELS - 1;
    }

    private ScriptStep qos() {
        int channel = channel();
        int count = random.nextInt(4);
        return new ScriptStep(
                "%s: qos %s".formatted(channel, count),
                client -> {
                    client.raw(channel).basicQos(count);
                    return "ok";
                });
    }

    private ScriptStep ack() {
        int channel = channel();
        int place = random.nextInt(4);
        boolean multiple = oneIn(2);
        return new ScriptStep(
                "from %s: ack %s%s".formatted(channel, place, multiple ? " multiple" : ""),
                client ->
                        client.holder(channel)
                                .settle(
                                        place,
                                        multiple,
                                        (raw, tag) -> raw.basicAck(tag, multiple)));
    }

    private ScriptStep commit() {
        return oneIn(3)
                ? new ScriptStep("2: rollback", client -> client.channel(2).rollback())
                : new ScriptStep("2: commit", client -> client.channel(2).commit());
    }

    private ScriptStep cancel() {
        int channel = channel();
        return new ScriptStep(
                channel + ": cancel",
                client -> {
                    client.raw(channel).basicCancel("consumer-" + channel);
                    return "ok";
                });
    }

    private ScriptStep delete() {
        String stream = stream();
        return new ScriptStep(
                "delete " + stream,
                client -> {
                    client.raw(0).queueDelete(stream);
                    return "ok";
                });
    }

    private ScriptStep passive() {
        String stream = stream();
        return new ScriptStep(
                "is there " + stream,
                client -> client.raw(1).queueDeclarePassive(stream).getQueue());
    }

    private ScriptStep rejectedStep() {
        int channel = channel();
        String stream = stream();
        return switch (random.nextInt(4)) {
            case 0 ->
                    new ScriptStep(
                            "%s: get from %s".formatted(channel, stream),
                            client -> client.channel(channel).get(stream, true));
            case 1 ->
                    new ScriptStep(
                            "purge " + stream,
                            client -> "" + client.raw(1).queuePurge(stream).getMessageCount());
            default ->
                    new ScriptStep(
                            "%s: publish to a stream that is not there".formatted(channel),
                            client -> {
                                client.raw(channel)
                                        .basicPublish(
                                                "",
                                                prefix + "none",
                                                true,
                                                ScriptClient.NO_PROPERTIES,
                                                "x".getBytes(StandardCharsets.UTF_8));
                                return "ok";
                            });
        };
    }

    private String stream() {
        return prefix + "s" + random.nextInt(oneIn(3) ? STREAMS : 1);
    }

    private int channel() {
        return random.nextInt(ScriptClient.CHANNELS);
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }
}
