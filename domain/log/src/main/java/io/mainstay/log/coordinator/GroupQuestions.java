package io.mainstay.log.coordinator;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.question.RpcMethod;
import io.mainstay.log.api.Groups.Details;
import io.mainstay.log.api.Groups.Group;
import io.mainstay.log.api.Groups.Member;
import io.mainstay.log.api.Groups.Move;
import io.mainstay.log.api.Groups.Position;
import io.mainstay.log.api.Groups.Reset;
import io.mainstay.log.api.Groups.Target;
import io.mainstay.log.api.ProducerTransactions.Producer;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// What nodes ask each other about consumer groups, each of the one that coordinates it.
final class GroupQuestions {

    private static final int USUAL_BYTES = 512;

    private GroupQuestions() {}

    /// @param topic its name
    record Wish(String group, String topic, Target to, boolean dryRun) {}

    /// @param partition of consumer groups
    record End(int partition, Producer producer, boolean commit) {}

    static final RpcMethod<Boolean, List<Group>> ALL =
            new RpcMethod<>(
                    RpcMethod.Numbers.LOG_GROUPS,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    RpcMethod.ACK,
                    form(
                            (out, groups) -> {
                                out.number(groups.size());
                                groups.forEach(
                                        one ->
                                                out.text(one.name())
                                                        .text(one.state())
                                                        .text(one.protocol()));
                            },
                            in -> each(in, () -> new Group(in.text(), in.text(), in.text()))));

    static final RpcMethod<String, Details> DETAILS =
            new RpcMethod<>(
                    RpcMethod.Numbers.LOG_GROUP,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    form(FieldWriter::text, FieldReader::text),
                    form(GroupQuestions::write, GroupQuestions::details));

    static final RpcMethod<Wish, Reset> RESET =
            new RpcMethod<>(
                    RpcMethod.Numbers.LOG_RESET,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    form(GroupQuestions::write, GroupQuestions::wish),
                    form(GroupQuestions::write, GroupQuestions::reset));

    /// Answered when that is on the disk, or is not to be.
    static final RpcMethod<End, Boolean> END =
            new RpcMethod<>(
                    RpcMethod.Numbers.LOG_END,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    form(
                            (out, end) ->
                                    out.number(end.partition)
                                            .number(end.producer.id())
                                            .number(end.producer.epoch())
                                            .flag(end.commit),
                            in ->
                                    new End(
                                            (int) in.number(),
                                            new Producer(in.number(), (short) in.number()),
                                            in.flag())),
                    form(FieldWriter::flag, FieldReader::flag));

    private static <T> RpcMethod.Codec<T> form(
            BiConsumer<FieldWriter, T> write, Function<FieldReader, T> read) {
        return new RpcMethod.Codec<>() {
            @Override
            public ByteBuffer write(T value) {
                FieldWriter out = new FieldWriter(USUAL_BYTES);
                write.accept(out, value);
                return out.finish();
            }

            @Override
            public T read(ByteBuffer bytes) {
                return read.apply(new FieldReader(bytes));
            }
        };
    }

    private static <T> List<T> each(FieldReader in, java.util.function.Supplier<T> one) {
        List<T> all = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            all.add(one.get());
        }
        return all;
    }

    private static void write(FieldWriter out, Details details) {
        out.text(details.name()).number(details.members().size());
        details.members().forEach(one -> out.text(one.id()).text(one.client()).text(one.host()));
        out.number(details.positions().size());
        for (Position one : details.positions()) {
            out.text(one.topic()).number(one.partition()).number(one.offset()).number(one.end());
        }
    }

    private static Details details(FieldReader in) {
        return new Details(
                in.text(),
                each(in, () -> new Member(in.text(), in.text(), in.text())),
                each(
                        in,
                        () ->
                                new Position(
                                        in.text(), (int) in.number(), in.number(), in.number())));
    }

    private static void write(FieldWriter out, Wish wish) {
        out.text(wish.group).text(wish.topic).flag(wish.dryRun);
        switch (wish.to) {
            case Target.Earliest() -> out.number(0);
            case Target.Latest() -> out.number(1);
            case Target.Offset(long offset) -> out.number(2).number(offset);
            case Target.Since(long unixMs) -> out.number(3).number(unixMs);
        }
    }

    private static Wish wish(FieldReader in) {
        String group = in.text();
        String topic = in.text();
        boolean dryRun = in.flag();
        int kind = (int) in.number();
        Target to =
                switch (kind) {
                    case 0 -> new Target.Earliest();
                    case 1 -> new Target.Latest();
                    case 2 -> new Target.Offset(in.number());
                    case 3 -> new Target.Since(in.number());
                    default -> throw new IllegalArgumentException("target " + kind);
                };
        return new Wish(group, topic, to, dryRun);
    }

    private static void write(FieldWriter out, Reset reset) {
        switch (reset) {
            case Reset.Refused(String message) -> out.flag(false).text(message);
            case Reset.Done(List<Move> moves) -> {
                out.flag(true).number(moves.size());
                moves.forEach(
                        one -> out.number(one.partition()).number(one.from()).number(one.to()));
            }
        }
    }

    private static Reset reset(FieldReader in) {
        return in.flag()
                ? new Reset.Done(
                        each(in, () -> new Move((int) in.number(), in.number(), in.number())))
                : new Reset.Refused(in.text());
    }
}
