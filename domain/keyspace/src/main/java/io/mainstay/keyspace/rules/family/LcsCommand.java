package io.mainstay.keyspace.rules.family;

import static io.mainstay.keyspace.api.KeyPositions.FIRST_TWO;

import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.Arguments;
import io.mainstay.keyspace.rules.CommandException;
import io.mainstay.keyspace.rules.CommandTable;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.view.KeyEntry;
import io.mainstay.keyspace.view.StringValue;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// LCS: the longest common subsequence of two strings, by dynamic programming.
final class LcsCommand {

    /// A run of bytes that both strings have.
    private record Match(int firstStart, int secondStart, int length) {
        Reply reply(boolean withLength) {
            Reply first = Reply.array(Reply.of(firstStart), Reply.of(firstStart + length - 1L));
            Reply second = Reply.array(Reply.of(secondStart), Reply.of(secondStart + length - 1L));
            return withLength
                    ? Reply.array(first, second, Reply.of(length))
                    : Reply.array(first, second);
        }
    }

    private LcsCommand() {}

    static void register(CommandTable table) {
        table.add("lcs", -3, FIRST_TWO, LcsCommand::run);
    }

    private static Reply run(Execution execution, Arguments args) {
        byte[] first = operand(execution, args.bytes(1));
        byte[] second = operand(execution, args.bytes(2));
        Set<String> options = new HashSet<>();
        long minLength = 0;
        for (int i = 3; args.has(i); i++) {
            switch (args.option(i)) {
                case "LEN", "IDX", "WITHMATCHLEN" -> options.add(args.option(i));
                case "MINMATCHLEN" -> minLength = args.integer(++i);
                default -> throw CommandException.syntax();
            }
        }
        if (options.contains("LEN") && options.contains("IDX")) {
            throw CommandException.of(
                    "If you want both the length and indexes, please just use IDX.");
        }
        execution.budget().chargeCopy((first.length + 1L) * (second.length + 1L) * Integer.BYTES);
        ByteArrayOutputStream common = new ByteArrayOutputStream();
        List<Reply> ranges = new ArrayList<>();
        for (Match match : matches(first, second)) {
            common.write(first, match.firstStart, match.length);
            if (match.length >= minLength) {
                ranges.add(match.reply(options.contains("WITHMATCHLEN")));
            }
        }
        if (options.contains("IDX")) {
            return new Replies.Fields()
                    .add("matches", new Reply.Array(ranges.reversed()))
                    .add("len", common.size())
                    .build();
        }
        return options.contains("LEN") ? Reply.of(common.size()) : Reply.bulk(common.toByteArray());
    }

    private static byte[] operand(Execution execution, byte[] key) {
        KeyEntry entry = execution.entry(key);
        if ((entry == null ? StringValue.EMPTY : entry.value()) instanceof StringValue value) {
            return StringCommands.content(execution, value);
        }
        throw CommandException.of("The specified keys must contain string values");
    }

    private static List<Match> matches(byte[] first, byte[] second) {
        int width = second.length + 1;
        int[] lengths = new int[(first.length + 1) * width];
        for (int i = 1; i <= first.length; i++) {
            for (int j = 1; j < width; j++) {
                int cell = i * width + j;
                lengths[cell] =
                        first[i - 1] == second[j - 1]
                                ? lengths[cell - width - 1] + 1
                                : Math.max(lengths[cell - width], lengths[cell - 1]);
            }
        }
        List<Match> matches = new ArrayList<>();
        int i = first.length;
        int j = second.length;
        while (i > 0 && j > 0) {
            int end = i;
            while (i > 0 && j > 0 && first[i - 1] == second[j - 1]) {
                i--;
                j--;
            }
            if (i < end) {
                matches.add(new Match(i, j, end - i));
            } else if (lengths[(i - 1) * width + j] > lengths[i * width + j - 1]) {
                i--;
            } else {
                j--;
            }
        }
        return matches.reversed();
    }
}
