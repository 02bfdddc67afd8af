package io.mainstay.head.amqp;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/// Frames as RabbitMQ's Java client sends them, from `frames.hex`.
final class AmqpFrameCorpus {

    private AmqpFrameCorpus() {}

    static byte[][] frames() {
        return of("/frames.hex");
    }

    /// Reads lines of hexadecimal digits. Lines that start with `#` are comments.
    static byte[][] of(String resource) {
        try (var in = AmqpFrameCorpus.class.getResourceAsStream(resource)) {
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(line -> HexFormat.of().parseHex(line.replace(" ", "")))
                    .toArray(byte[][]::new);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
