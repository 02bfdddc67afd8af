package io.mainstay.it.amqp.differential;

import com.rabbitmq.client.AMQP.BasicProperties;

import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Generates a script from a seed. It uses few names, so that steps affect each other. One step in
/// ten is invalid on purpose.
final class ScriptMaker {

    private static final List<String> KEYS = List.of("a", "b", "a.b", "a.b.c", "");
    private static final List<String> PATTERNS = List.of("a", "b", "a.*", "a.#", "#", "*.b", "");
    private static final List<String> TYPES = List.of("direct", "fanout", "topic", "headers");

    /// One script in sixteen focuses on requeues, as do all scripts from the seed below upwards.
    private static final int REQUEUE_HEAVY = 9;

    private static final long ALL_REQUEUE_HEAVY_FROM = 1_000_000;

    private final Random random;
    private final String prefix;
    private final QueueArgumentsGenerator queueArguments;
    private final List<ScriptChannel.Mode> modes;
    private final boolean globalPrefetch;
    private final PolicySteps policies;

    /// Whether messages are delivered and requeued repeatedly, mostly in transactions.
    private final boolean requeueHeavy;

    private final List<ScriptStep> declarations = new ArrayList<>();
    private int bodies;

    private ScriptMaker(long seed) {
        random = new Random(seed);
        requeueHeavy = seed % 16 == REQUEUE_HEAVY || seed >= ALL_REQUEUE_HEAVY_FROM;
        prefix = "script-" + seed + "-";
        modes =
                List.of(
                        ScriptChannel.Mode.CONFIRM,
                        ScriptChannel.Mode.PLAIN,
                        oneIn(2) || requeueHeavy
                                ? ScriptChannel.Mode.TRANSACTION
                                : ScriptChannel.Mode.PLAIN,
                        ScriptChannel.Mode.PLAIN);
        // Only some scripts have quorum queues, which are slow to create, or expiring messages,
        // which are slow to wait for.
        queueArguments =
                new QueueArgumentsGenerator(random, prefix, oneIn(5), oneIn(4), oneIn(4), oneIn(4));
        globalPrefetch = oneIn(2);
        policies = new PolicySteps(random, prefix, queueArguments);
    }

    static AmqpScript of(long seed, int steps) {
        ScriptMaker maker = new ScriptMaker(seed);
        List<ScriptStep> made = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            made.add(maker.declareQueue(i));
        }
        made.add(maker.declareExchange(0));
        while (made.size() < steps) {
            made.add(maker.step());
        }
        return new AmqpScript(
                seed,
                maker.prefix,
                IntStream.range(0, QueueArgumentsGenerator.QUEUES)
                        .mapToObj(i -> maker.prefix + "q" + i)
                        .toList(),
                maker.exchanges(),
                maker.policies.names(),
                maker.modes,
                true,
                maker.queueArguments.quorum()
                        ? AmqpScript.ComparedCounts.MESSAGES
                        : AmqpScript.ComparedCounts.ALL,
                maker.queueArguments.expiring() ? 120 : 0,
                AmqpScript.withoutPrefix(maker.prefix, made));
    }

    private List<String> exchanges() {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < QueueArgumentsGenerator.EXCHANGES; i++) {
            names.add(prefix + "e" + i);
        }
        names.add(prefix + HashExchangeSteps.EXCHANGE);
        return names;
    }

    private ScriptStep requeueHeavyStep() {
        return switch (random.nextInt(20)) {
            case 0, 1, 2, 3 -> oneIn(2) ? publishTogether() : publish();
            case 4, 5 -> consume();
            case 6, 7 -> get();
            case 8, 9, 10, 11, 12, 13 -> settle();
            case 14 -> recover();
            case 15 -> oneIn(3) ? closeChannel() : qos();
            default -> transaction();
        };
    }

    private ScriptStep step() {
        if (requeueHeavy) {
            return requeueHeavyStep();
        }
        if (queueArguments.policies() && oneIn(12)) {
            return policies.step();
        }
        return switch (random.nextInt(43)) {
            case 0 -> declareQueue(random.nextInt(QueueArgumentsGenerator.QUEUES));
            case 1 ->
                    oneIn(2)
                            ? declareAgain()
                            : declareQueue(random.nextInt(QueueArgumentsGenerator.QUEUES));
            case 2 -> declareExchange(random.nextInt(QueueArgumentsGenerator.EXCHANGES));
            case 3, 4, 5 -> bind();
            case 6 -> oneIn(2) ? unbind() : bindExchanges();
            case 7, 8, 9, 10, 11, 12, 13, 14, 15 -> publish();
            case 16, 17, 18, 19 -> get();
            case 20, 21 -> consume();
            case 22 -> cancel();
            case 23, 24, 25, 26, 27, 28, 29 -> settle();
            case 30 -> recover();
            case 31 -> qos();
            case 32, 33 -> transaction();
            case 34 -> oneIn(2) ? purge() : passive();
            case 35 -> deleteQueue();
            case 36 -> oneIn(3) ? deleteExchange() : closeChannel();
            case 37 -> new HashExchangeSteps(random, prefix).step(channel());
            case 38, 39 -> queueArguments.rejecting() ? publish() : publishTogether();
            default -> invalidStep();
        };
    }

    private ScriptStep declareQueue(int number) {
        String queue = prefix + "q" + number;
        Map<String, Object> arguments = queueArguments.generate();
        boolean durable = !oneIn(4);
        boolean exclusive = oneIn(8);
        boolean autoDelete = oneIn(8);
        ScriptStep declaration =
                declareQueue(number, queue, durable, exclusive, autoDelete, arguments);
        declarations.add(declaration);
        return declaration;
    }

    /// Repeats a declaration, as a client does each time it starts.
    private ScriptStep declareAgain() {
        return pick(declarations);
    }

    private static ScriptStep declareQueue(
            int number,
            String queue,
            boolean durable,
            boolean exclusive,
            boolean autoDelete,
            Map<String, Object> arguments) {
        return new ScriptStep(
                "declare %s%s%s%s %s"
                        .formatted(
                                queue,
                                durable ? " durable" : "",
                                exclusive ? " exclusive" : "",
                                autoDelete ? " auto-delete" : "",
                                MessageText.value(arguments)),
                client -> {
                    var ok =
                            client.raw(channelFor(number))
                                    .queueDeclare(queue, durable, exclusive, autoDelete, arguments);
                    return ok.getQueue() + " " + ok.getMessageCount() + " " + ok.getConsumerCount();
                });
    }

    private static int channelFor(int number) {
        return number % ScriptClient.CHANNELS;
    }

    private ScriptStep declareExchange(int number) {
        String exchange = prefix + "e" + number;
        String type = oneIn(20) ? "bogus" : pick(TYPES);
        boolean durable = oneIn(2);
        boolean autoDelete = oneIn(6);
        boolean internal = oneIn(10);
        Map<String, Object> arguments =
                oneIn(4)
                        ? Map.of("alternate-exchange", oneIn(5) ? (Object) 5 : exchange())
                        : Map.of();
        return new ScriptStep(
                "declare exchange %s %s%s%s%s %s"
                        .formatted(
                                exchange,
                                type,
                                durable ? " durable" : "",
                                autoDelete ? " auto-delete" : "",
                                internal ? " internal" : "",
                                MessageText.value(arguments)),
                client -> {
                    client.raw(0)
                            .exchangeDeclare(
                                    exchange, type, durable, autoDelete, internal, arguments);
                    return "ok";
                });
    }

    private Map<String, Object> bindingArguments() {
        if (!oneIn(3)) {
            return Map.of();
        }
        Map<String, Object> arguments = new TreeMap<>();
        arguments.put("x-match", oneIn(12) ? "some" : pick(List.of("all", "any")));
        arguments.put("colour", pick(List.of("red", "blue")));
        if (oneIn(2)) {
            arguments.put("size", random.nextInt(2));
        }
        return arguments;
    }

    private ScriptStep bind() {
        String queue = queue();
        String exchange = exchange();
        String key = pick(PATTERNS);
        Map<String, Object> arguments = bindingArguments();
        return new ScriptStep(
                "bind %s to %s with '%s' %s"
                        .formatted(queue, exchange, key, MessageText.value(arguments)),
                client -> {
                    client.raw(1).queueBind(queue, exchange, key, arguments);
                    return "ok";
                });
    }

    private ScriptStep unbind() {
        String queue = queue();
        String exchange = exchange();
        String key = pick(PATTERNS);
        return new ScriptStep(
                "unbind %s from %s with '%s'".formatted(queue, exchange, key),
                client -> {
                    client.raw(1).queueUnbind(queue, exchange, key);
                    return "ok";
                });
    }

    private ScriptStep bindExchanges() {
        String to = exchange();
        String from = exchange();
        String key = pick(PATTERNS);
        Map<String, Object> arguments = bindingArguments();
        return new ScriptStep(
                "bind exchange %s to %s with '%s' %s"
                        .formatted(to, from, key, MessageText.value(arguments)),
                client -> {
                    client.raw(1).exchangeBind(to, from, key, arguments);
                    return "ok";
                });
    }

    private ScriptStep publish() {
        boolean direct = oneIn(2);
        String exchange = direct ? "" : oneIn(5) ? "amq." + pick(TYPES) : exchange();
        String key = direct ? queue() : pick(KEYS);
        boolean mandatory = oneIn(3);
        BasicProperties properties = properties();
        String body = "m" + bodies++ + "-" + "x".repeat(random.nextInt(6));
        int channel = channel();
        return new ScriptStep(
                "%s: publish %s to '%s' with '%s'%s"
                        .formatted(
                                channel,
                                MessageText.of(
                                        exchange,
                                        key,
                                        false,
                                        properties,
                                        body.getBytes(java.nio.charset.StandardCharsets.UTF_8)),
                                exchange,
                                key,
                                mandatory ? " mandatory" : ""),
                client ->
                        client.channel(channel)
                                .publish(exchange, key, mandatory, properties, body));
    }

    private ScriptStep publishTogether() {
        String queue = queue();
        List<String> together = new ArrayList<>();
        for (int i = 2 + random.nextInt(5); i > 0; i--) {
            together.add("m" + bodies++);
        }
        int channel = channel();
        return new ScriptStep(
                "%s: publish %s to %s".formatted(channel, together, queue),
                client -> client.channel(channel).publishTogether(queue, together));
    }

    private BasicProperties properties() {
        BasicProperties.Builder made = new BasicProperties.Builder();
        if (oneIn(2)) {
            made.deliveryMode(1 + random.nextInt(2));
        }
        if (oneIn(3)) {
            Map<String, Object> headers = new TreeMap<>();
            headers.put("colour", pick(List.of("red", "blue")));
            headers.put("size", random.nextInt(2));
            if (oneIn(3)) {
                headers.put("list", List.of(1L, "two", Map.of("three", true)));
            }
            if (oneIn(6)) {
                headers.put("CC", oneIn(6) ? (Object) "text" : List.of(queue(), pick(KEYS)));
            }
            if (oneIn(6)) {
                headers.put("BCC", List.of(queue()));
            }
            made.headers(headers);
        }
        if (oneIn(4)) {
            made.priority(random.nextInt(8));
        }
        if (queueArguments.expiring() && oneIn(4)) {
            made.expiration(pick(List.of("0", "1", "5", "60000")));
        }
        if (oneIn(30)) {
            made.expiration(pick(List.of("-1", "soon", "5.5", "")));
        }
        if (oneIn(30)) {
            made.userId(pick(List.of("guest", "somebody")));
        }
        if (oneIn(4)) {
            made.contentType("text/plain")
                    .contentEncoding("utf-8")
                    .correlationId("c")
                    .replyTo("r")
                    .messageId("id")
                    .timestamp(new Date(1_700_000_000_000L))
                    .type("t")
                    .appId("app");
        }
        return made.build();
    }

    private ScriptStep get() {
        String queue = queue();
        // RabbitMQ counts a `basic.get` against a channel prefetch that is set later, but does not
        // count its ack.
        boolean autoAck = usesAutoAck() || globalPrefetch;
        int channel = channel();
        return new ScriptStep(
                "%s: get from %s%s".formatted(channel, queue, autoAck ? " acknowledged" : ""),
                client -> client.channel(channel).get(queue, autoAck));
    }

    private ScriptStep consume() {
        String queue = queue();
        int channel = channel();
        // One tag per channel, so a second consumer is an error. The delivery order across two
        // consumers is unspecified.
        String tag = "consumer-" + channel;
        boolean autoAck = usesAutoAck();
        // RabbitMQ's quorum queues ignore this flag, and Mainstay's honor it.
        boolean exclusive = oneIn(8) && !queueArguments.quorum();
        Map<String, Object> arguments =
                oneIn(6)
                        ? Map.of("x-priority", oneIn(4) ? (Object) "high" : random.nextInt(5) - 2)
                        : Map.of();
        return new ScriptStep(
                "%s: consume %s%s%s %s"
                        .formatted(
                                channel,
                                queue,
                                autoAck ? " acknowledged" : "",
                                exclusive ? " exclusive" : "",
                                MessageText.value(arguments)),
                client ->
                        client.channel(channel).consume(queue, tag, autoAck, exclusive, arguments));
    }

    /// Returns whether to use auto-ack. Rejecting queues always do: Mainstay counts unacked
    /// messages against their limit, and RabbitMQ does not.
    private boolean usesAutoAck() {
        return queueArguments.rejecting() || oneIn(3);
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

    private ScriptStep settle() {
        int channel = channel();
        int place = random.nextInt(4);
        boolean multiple = oneIn(4);
        boolean requeue = oneIn(2);
        return switch (random.nextInt(3)) {
            case 0 ->
                    new ScriptStep(
                            "from %s: ack %s%s"
                                    .formatted(channel, place, multiple ? " multiple" : ""),
                            client ->
                                    client.holder(channel)
                                            .settle(
                                                    place,
                                                    multiple,
                                                    (raw, tag) -> raw.basicAck(tag, multiple)));
            case 1 ->
                    new ScriptStep(
                            "from %s: nack %s%s%s"
                                    .formatted(
                                            channel,
                                            place,
                                            multiple ? " multiple" : "",
                                            requeue ? " requeue" : ""),
                            client ->
                                    client.holder(channel)
                                            .settle(
                                                    place,
                                                    multiple,
                                                    (raw, tag) ->
                                                            raw.basicNack(tag, multiple, requeue)));
            default ->
                    new ScriptStep(
                            "from %s: reject %s%s"
                                    .formatted(channel, place, requeue ? " requeue" : ""),
                            client ->
                                    client.holder(channel)
                                            .settle(
                                                    place,
                                                    false,
                                                    (raw, tag) -> raw.basicReject(tag, requeue)));
        };
    }

    private ScriptStep recover() {
        int channel = channel();
        return new ScriptStep(channel + ": recover", client -> client.channel(channel).recover());
    }

    private ScriptStep qos() {
        int channel = channel();
        int count = random.nextInt(4);
        boolean global = globalPrefetch && oneIn(2);
        return new ScriptStep(
                "%s: qos %s%s".formatted(channel, count, global ? " global" : ""),
                client -> {
                    client.raw(channel).basicQos(count, global);
                    return "ok";
                });
    }

    private ScriptStep transaction() {
        return oneIn(3)
                ? new ScriptStep("2: rollback", client -> client.channel(2).rollback())
                : new ScriptStep("2: commit", client -> client.channel(2).commit());
    }

    private ScriptStep purge() {
        String queue = queue();
        return new ScriptStep(
                "purge " + queue,
                client -> "purged " + client.raw(1).queuePurge(queue).getMessageCount());
    }

    private ScriptStep passive() {
        boolean exchange = oneIn(2);
        String name = exchange ? exchange() : queue();
        return new ScriptStep(
                "is there " + name,
                client -> {
                    if (exchange) {
                        client.raw(1).exchangeDeclarePassive(name);
                        return "yes";
                    }
                    return "yes, " + client.raw(1).queueDeclarePassive(name).getMessageCount();
                });
    }

    private ScriptStep deleteQueue() {
        String queue = queue();
        // RabbitMQ's quorum queues do not support conditional deletes, and Mainstay's do.
        boolean ifUnused = oneIn(3) && !queueArguments.quorum();
        boolean ifEmpty = oneIn(3) && !queueArguments.quorum();
        return new ScriptStep(
                "delete %s%s%s"
                        .formatted(queue, ifUnused ? " if unused" : "", ifEmpty ? " if empty" : ""),
                client ->
                        "deleted "
                                + client.raw(1)
                                        .queueDelete(queue, ifUnused, ifEmpty)
                                        .getMessageCount());
    }

    private ScriptStep deleteExchange() {
        String exchange = exchange();
        boolean ifUnused = oneIn(2);
        return new ScriptStep(
                "delete exchange %s%s".formatted(exchange, ifUnused ? " if unused" : ""),
                client -> {
                    client.raw(1).exchangeDelete(exchange, ifUnused);
                    return "ok";
                });
    }

    private ScriptStep closeChannel() {
        int channel = channel();
        return new ScriptStep(
                channel + ": close",
                client -> {
                    client.raw(channel).close();
                    return "ok";
                });
    }

    private ScriptStep invalidStep() {
        return new InvalidSteps(random, prefix).step(channel());
    }

    private String queue() {
        return prefix + "q" + random.nextInt(QueueArgumentsGenerator.QUEUES);
    }

    private String exchange() {
        return prefix + "e" + random.nextInt(QueueArgumentsGenerator.EXCHANGES);
    }

    private int channel() {
        return requeueHeavy && !oneIn(4) ? 2 : random.nextInt(ScriptClient.CHANNELS);
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    private <T> T pick(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }
}
