package io.mainstay.it.amqp.differential;

import com.rabbitmq.client.MessageProperties;

import java.util.Map;
import java.util.Random;

/// Generates steps for a consistent-hash exchange. Only one queue is ever bound to it, because each
/// broker maps keys to queues differently.
///
/// @param prefix the prefix of the script's names
record HashExchangeSteps(Random random, String prefix) {

    /// RabbitMQ quotes this exchange's type in its error messages, so no other exchange shares its
    /// name.
    static final String EXCHANGE = "hash";

    private static final String TYPE = "x-consistent-hash";

    ScriptStep step(int channel) {
        String exchange = prefix + EXCHANGE;
        String queue = prefix + "q1";
        return switch (random.nextInt(6)) {
            case 0 -> declare(channel, Map.of());
            case 1 -> declare(channel, Map.of("hash-header", "colour"));
            case 2 -> {
                int weight = 1 + random.nextInt(3);
                yield new ScriptStep(
                        "%s: bind %s to the hash with %s".formatted(channel, queue, weight),
                        client -> {
                            client.raw(channel)
                                    .queueBind(queue, exchange, Integer.toString(weight));
                            return "ok";
                        });
            }
            default -> {
                String key = "k" + random.nextInt(10);
                yield new ScriptStep(
                        "%s: publish to the hash with '%s'".formatted(channel, key),
                        client ->
                                client.channel(channel)
                                        .publish(
                                                exchange,
                                                key,
                                                true,
                                                MessageProperties.MINIMAL_BASIC,
                                                key));
            }
        };
    }

    private ScriptStep declare(int channel, Map<String, Object> arguments) {
        return new ScriptStep(
                "%s: declare a hash %s".formatted(channel, MessageText.value(arguments)),
                client -> {
                    client.raw(channel)
                            .exchangeDeclare(prefix + EXCHANGE, TYPE, true, false, arguments);
                    return "ok";
                });
    }
}
