package io.mainstay.keyspace.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.keyspace.api.Bytes;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Generates seeded commands from the grammar in `redis-commands.txt`.
public final class RandomRedisCommands {

    /// Replaces or follows an argument in some commands, to reach the syntax errors.
    public static final String JUNK = "junk";

    private static final Pattern SYMBOL = Pattern.compile("<(\\w+)>");
    private static final Map<String, List<String>> SYMBOLS = new HashMap<>();
    private static final List<List<List<String>>> SECTIONS = new ArrayList<>();

    static {
        try (InputStream in =
                RandomRedisCommands.class.getResourceAsStream("/redis-commands.txt")) {
            new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .forEach(RandomRedisCommands::parse);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private final SplittableRandom random;
    private int sequence;

    private RandomRedisCommands(long seed) {
        random = new SplittableRandom(seed);
    }

    /// Returns at least `count` commands. Consecutive seeds favour different families.
    public static List<List<String>> episode(long seed, int count) {
        RandomRedisCommands generator = new RandomRedisCommands(seed);
        List<List<String>> favoured = SECTIONS.get(Math.floorMod(seed, SECTIONS.size()));
        List<List<String>> commands = new ArrayList<>();
        while (commands.size() < count) {
            commands.addAll(generator.next(favoured));
        }
        return commands;
    }

    public static byte[][] encode(List<String> command) {
        return command.stream().map(Bytes::latin1).toArray(byte[][]::new);
    }

    private static void parse(String line) {
        List<String> words = List.of(line.split(" "));
        if (line.startsWith("[")) {
            SECTIONS.add(new ArrayList<>());
        } else if (line.contains(" = ")) {
            SYMBOLS.put(words.getFirst(), words.subList(2, words.size()));
        } else if (Character.isDigit(line.charAt(0))) {
            SECTIONS.getLast()
                    .addAll(
                            Collections.nCopies(
                                    Integer.parseInt(words.getFirst()),
                                    words.subList(1, words.size())));
        } else {
            SECTIONS.getLast().add(words);
        }
    }

    private List<List<String>> next(List<List<String>> favoured) {
        List<List<String>> commands = new ArrayList<>(List.of(new ArrayList<>()));
        for (String word : pick(random.nextInt(5) == 0 ? pick(SECTIONS) : favoured)) {
            if (word.equals(";")) {
                commands.add(new ArrayList<>());
            } else {
                addArguments(word, commands.getLast());
            }
        }
        List<String> first = commands.getFirst();
        if (commands.size() == 1 && random.nextInt(12) == 0) {
            int at = 1 + random.nextInt(first.size());
            first.subList(at, random.nextBoolean() ? first.size() : Math.min(first.size(), at + 1))
                    .clear();
            first.add(at, JUNK);
        }
        return commands;
    }

    private void addArguments(String word, List<String> command) {
        String choices = word.replaceFirst("(\\?|\\++)$", "");
        int times =
                switch (word.substring(choices.length())) {
                    case "?" -> random.nextInt(2);
                    case "+" -> 1 + random.nextInt(4);
                    case "++" -> 150;
                    default -> 1;
                };
        for (int i = 0; i < times; i++) {
            for (String argument : expand(pick(List.of(choices.split("\\|")))).split(",", -1)) {
                command.add(argument.replace("<comma>", ","));
            }
        }
    }

    private String expand(String text) {
        return SYMBOL.matcher(text)
                .replaceAll(match -> Matcher.quoteReplacement(valueOf(match.group(1))));
    }

    private String valueOf(String symbol) {
        return switch (symbol) {
            case "rand" -> Integer.toString(random.nextInt(1000));
            case "seq" -> Integer.toString(++sequence);
            case "recent" -> Integer.toString(Math.max(0, sequence - random.nextInt(8)));
            case "empty" -> "";
            case "long" -> "0123456789".repeat(500);
            case "space" -> " ";
            case "comma" -> "<comma>";
            default -> expand(pick(SYMBOLS.get(symbol)));
        };
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
