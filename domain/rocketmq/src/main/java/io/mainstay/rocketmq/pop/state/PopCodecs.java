package io.mainstay.rocketmq.pop.state;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NumberedEnum;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.rpc.RpcMethod.Codec;
import io.mainstay.kernel.timer.ClockReading;
import io.mainstay.rocketmq.pop.state.PopCommand.Drop;
import io.mainstay.rocketmq.pop.state.PopCommand.Parked;
import io.mainstay.rocketmq.pop.state.PopCommand.Seek;
import io.mainstay.rocketmq.pop.state.PopCommand.Settle;
import io.mainstay.rocketmq.pop.state.PopCommand.Settlement;
import io.mainstay.rocketmq.pop.state.PopCommand.Take;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The stored and peer formats of pop consumption.
public final class PopCodecs {
    public static final int LEVEL = FormatLevel.V0_3;

    private static final int SEEK = 1;
    private static final int DROP = 2;
    private static final int TAKE = 3;
    private static final int SETTLE = 4;

    public static final Codec<PopCommand> COMMAND =
            Codec.ofFields(PopCodecs::writeCommand, PopCodecs::readCommand);

    public static final Codec<PopReply> REPLY =
            Codec.ofFields(
                    (out, reply) -> out.number(reply.status().number()).number(reply.receipt()),
                    in ->
                            new PopReply(
                                    NumberedEnum.of(PopReply.Status.class, in.number()),
                                    in.number()));

    static final Codec<CursorView.Request> REQUEST =
            Codec.ofFields(
                    (out, request) -> {
                        writeKey(out, request.key()).number(request.topic());
                        writeList(out, request.otherFilters(), out::number);
                        out.number(request.nowMs());
                    },
                    in ->
                            new CursorView.Request(
                                    readKey(in),
                                    (int) in.number(),
                                    readList(in, in::number),
                                    in.number()));

    static final Codec<CursorView> VIEW = Codec.ofFields(PopCodecs::writeView, PopCodecs::readView);

    private PopCodecs() {}

    private static void writeView(FieldWriter out, CursorView view) {
        out.number(view.epoch()).number(view.version()).number(view.next()).number(view.floor());
        out.number(view.room()).flag(view.hasInvisible());
        writeList(out, view.visible(), one -> out.number(one.offset()).number(one.deliveries()));
    }

    private static CursorView readView(FieldReader in) {
        return new CursorView(
                in.number(),
                in.number(),
                in.number(),
                in.number(),
                (int) in.number(),
                in.flag(),
                readList(in, () -> new CursorView.Visible(in.number(), (int) in.number())));
    }

    private static void writeCommand(FieldWriter out, PopCommand command) {
        writeKey(out, command.key());
        switch (command) {
            case Seek(var _, long expected, long epoch, long offset) ->
                    out.number(SEEK).number(expected).number(epoch).number(offset);
            case Drop drop -> out.number(DROP).number(drop.version());
            case Take take -> {
                out.number(TAKE).number(take.version()).number(take.start()).number(take.next());
                out.flag(take.isOrdered()).number(take.invisibleMs());
                out.number(take.clock().earliestMs()).number(take.clock().localMs());
                writeList(out, take.delivered(), out::number);
                writeList(
                        out,
                        take.parked(),
                        one -> out.number(one.offset()).number(one.topic()).number(one.filter()));
                writeList(out, take.skipped(), out::number);
            }
            case Settle settle -> {
                out.number(SETTLE).number(settle.receipt());
                out.number(settle.settlement().number()).number(settle.invisibleMs());
                out.number(settle.clock().earliestMs()).number(settle.clock().localMs());
                writeList(out, settle.offsets(), out::number);
            }
        }
    }

    private static PopCommand readCommand(FieldReader in) {
        CursorKey key = readKey(in);
        int kind = (int) in.number();
        return switch (kind) {
            case SEEK -> new Seek(key, in.number(), in.number(), in.number());
            case DROP -> new Drop(key, in.number());
            case TAKE ->
                    new Take(
                            key,
                            in.number(),
                            in.number(),
                            in.number(),
                            in.flag(),
                            in.number(),
                            new ClockReading(in.number(), in.number()),
                            readList(in, in::number),
                            readList(
                                    in,
                                    () -> new Parked(in.number(), (int) in.number(), in.number())),
                            readList(in, in::number));
            case SETTLE ->
                    new Settle(
                            key,
                            in.number(),
                            NumberedEnum.of(Settlement.class, in.number()),
                            in.number(),
                            new ClockReading(in.number(), in.number()),
                            readList(in, in::number));
            default -> throw new Check.InvariantViolation("Unknown pop command " + kind);
        };
    }

    static FieldWriter writeKey(FieldWriter out, CursorKey key) {
        return out.number(key.partition()).text(key.group());
    }

    static CursorKey readKey(FieldReader in) {
        return new CursorKey(in.number(), in.text());
    }

    private static <T> void writeList(FieldWriter out, List<T> items, Consumer<T> writer) {
        out.number(items.size());
        items.forEach(writer);
    }

    private static <T> List<T> readList(FieldReader in, Supplier<T> reader) {
        return Stream.generate(reader).limit(in.count(1)).toList();
    }
}
