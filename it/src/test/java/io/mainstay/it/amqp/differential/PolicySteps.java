package io.mainstay.it.amqp.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Generates steps that put and delete policies. They never set a TTL: RabbitMQ applies a new TTL
/// policy only to later messages, and Mainstay also to existing ones.
///
/// @param queues determines whether the script has policy steps
record PolicySteps(Random random, String prefix, QueueArgumentsGenerator queues) {

    private static final int POLICIES = 2;

    /// Returns the names of all policies that the script may create.
    List<String> names() {
        List<String> names = new ArrayList<>();
        for (int i = 0; queues.policies() && i < POLICIES; i++) {
            names.add(name(i));
        }
        return names;
    }

    private String name(int number) {
        return prefix + "p" + number;
    }

    ScriptStep step() {
        int number = random.nextInt(POLICIES);
        String name = name(number);
        String path = "policies/%2F/" + name;
        if (random.nextInt(4) == 0) {
            return new ScriptStep(
                    "delete policy " + name,
                    client -> "answered " + client.broker().call("DELETE", path, ""));
        }
        boolean ofExchanges = random.nextInt(4) == 0;
        String json =
                """
                {"pattern":"^%s%s%d$","apply-to":"%s","priority":%d,"definition":{%s}}"""
                        .formatted(
                                prefix,
                                ofExchanges ? "e" : "q",
                                random.nextInt(3),
                                ofExchanges ? "exchanges" : "queues",
                                // Priorities are distinct, because it is unspecified which of two
                                // equal ones wins.
                                number + POLICIES * random.nextInt(2),
                                ofExchanges ? alternate() : ofQueues());
        return new ScriptStep(
                "put policy %s %s".formatted(name, json),
                client -> "answered " + client.broker().call("PUT", path, json));
    }

    private String alternate() {
        return "\"alternate-exchange\":\"%se%d\""
                .formatted(prefix, random.nextInt(QueueArgumentsGenerator.EXCHANGES));
    }

    private String ofQueues() {
        TreeMap<String, String> keys = new TreeMap<>();
        do {
            switch (random.nextInt(5)) {
                case 0 -> keys.put("max-length", Integer.toString(random.nextInt(3)));
                case 1 -> keys.put("max-length-bytes", Integer.toString(4 + random.nextInt(20)));
                case 2 ->
                        keys.put(
                                "overflow",
                                queues.rejecting() ? "\"reject-publish\"" : "\"drop-head\"");
                case 3 -> keys.put("dead-letter-exchange", "\"\"");
                default -> {
                    keys.put(
                            "dead-letter-exchange",
                            "\"%se%d\"".formatted(prefix, random.nextInt(2)));
                    keys.put(
                            "dead-letter-routing-key",
                            "\"%sq%d\"".formatted(prefix, random.nextInt(4)));
                }
            }
        } while (random.nextInt(2) == 0);
        return keys.entrySet().stream()
                .map(key -> "\"%s\":%s".formatted(key.getKey(), key.getValue()))
                .collect(Collectors.joining(","));
    }
}
