package io.mainstay.head.amqp;

/// Normalizes queue and exchange names.
final class AmqpResourceNames {

    private AmqpResourceNames() {}

    /// Removes line breaks from a name, as RabbitMQ does.
    static String stripLineBreaks(String name) {
        return name.indexOf('\n') < 0 && name.indexOf('\r') < 0
                ? name
                : name.replace("\n", "").replace("\r", "");
    }
}
