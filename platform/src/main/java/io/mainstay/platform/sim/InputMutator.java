package io.mainstay.platform.sim;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/// Derives inputs for the [Fuzzer] from samples. The same seed gives the same inputs.
final class InputMutator {

    private static final int MAX_MUTATIONS = 3;
    private static final int MAX_RANGE_BYTES = 24;
    private static final int MAX_REPEATED_BYTES = 16 << 10;

    /// Extreme lengths and counts, as fixed-size integers and as varints.
    private static final List<byte[]> NUMBERS =
            Stream.of(
                            "00 7f 80 ff 0000 7fff 8000 ffff 00000000 00ffffff 03000000 7fffffff"
                                    + " 80000000 ffffffff 7fffffffffffffff 8000000000000000"
                                    + " feffff1f feffffff0f ffffffff07 ffffffffffffffffff01")
                    .flatMap(all -> Arrays.stream(all.split(" ")))
                    .map(HexFormat.of()::parseHex)
                    .toList();

    /// Extreme values and delimiters of text formats.
    private static final List<byte[]> TOKENS =
            Stream.of(
                            "0",
                            "-1",
                            "2147483648",
                            "99999999999999999999",
                            "1e999",
                            "null",
                            "[]",
                            "{}",
                            "[",
                            "{",
                            "(",
                            "${",
                            "}",
                            "\"",
                            "\\",
                            "*",
                            "/",
                            ",",
                            ":",
                            "=",
                            "%",
                            "&",
                            "<",
                            " ",
                            "\r\n",
                            "\n",
                            "\u00e9")
                    .map(token -> token.getBytes(StandardCharsets.UTF_8))
                    .toList();

    private final List<byte[]> samples;
    private final SplittableRandom random;

    InputMutator(List<byte[]> samples, long seed) {
        this.samples = samples;
        this.random = new SplittableRandom(seed);
    }

    byte[] next() {
        byte[] input = pick(samples);
        for (int left = 1 + random.nextInt(MAX_MUTATIONS); left > 0 && input.length > 0; left--) {
            input = mutate(input);
        }
        return input;
    }

    private byte[] mutate(byte[] input) {
        int at = random.nextInt(input.length);
        return switch (random.nextInt(16)) {
            case 0, 1 -> replace(input, at, 1, new byte[] {(byte) random.nextInt()});
            case 2, 3 ->
                    replace(
                            input,
                            at,
                            1,
                            new byte[] {(byte) (input[at] ^ (1 << random.nextInt(8)))});
            case 4, 5, 6, 7 -> {
                byte[] number = pick(NUMBERS);
                yield replace(input, at, number.length, number);
            }
            case 8, 9, 10 -> replace(input, at, random.nextInt(3), pick(TOKENS));
            case 11 -> replace(input, at, 1 + random.nextInt(MAX_RANGE_BYTES), new byte[0]);
            case 12 -> Arrays.copyOf(input, at);
            case 13, 14 -> {
                byte[] other = pick(samples);
                yield replace(input, at, 0, range(other, random.nextInt(other.length)));
            }
            // Deep nesting, long names and long lists.
            default ->
                    replace(
                            input,
                            at,
                            0,
                            repeat(random.nextBoolean() ? range(input, at) : pick(TOKENS)));
        };
    }

    private byte[] pick(List<byte[]> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private byte[] range(byte[] input, int from) {
        return Arrays.copyOfRange(
                input, from, Math.min(input.length, from + 1 + random.nextInt(MAX_RANGE_BYTES)));
    }

    private byte[] repeat(byte[] part) {
        int bytes = MAX_REPEATED_BYTES >> random.nextInt(10);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        while (out.size() < bytes) {
            out.writeBytes(part);
        }
        return out.toByteArray();
    }

    private static byte[] replace(byte[] input, int at, int length, byte[] replacement) {
        int end = Math.min(input.length, at + length);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(input, 0, at);
        out.writeBytes(replacement);
        out.write(input, end, input.length - end);
        return out.toByteArray();
    }
}
