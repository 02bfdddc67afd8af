package io.mainstay.rocketmq.pop.state;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NumberedEnum;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.timer.ClockReading;
import io.mainstay.rocketmq.pop.state.PopCommand.Drop;
import io.mainstay.rocketmq.pop.state.PopCommand.Parked;
import io.mainstay.rocketmq.pop.state.PopCommand.Seek;
import io.mainstay.rocketmq.pop.state.PopCommand.Settle;
import io.mainstay.rocketmq.pop.state.PopCommand.Settlement;
import io.mainstay.rocketmq.pop.state.PopCommand.Take;

/// Encodes a [PopCommand]. Its key comes before its number.
final class PopCommandCodec {

    private static final int SEEK = 1;
    private static final int DROP = 2;
    private static final int TAKE = 3;
    private static final int SETTLE = 4;

    private static final FieldCodec<Parked> PARKED = FieldCodec.of(Parked.class);

    private PopCommandCodec() {}

    static void write(FieldWriter out, PopCommand command) {
        CursorKey.CODEC.write(out, command.key());
        switch (command) {
            case Seek(var _, long expected, long epoch, long offset) ->
                    out.number(SEEK).number(expected).number(epoch).number(offset);
            case Drop drop -> out.number(DROP).number(drop.version());
            case Take take -> {
                out.number(TAKE).number(take.version()).number(take.start()).number(take.next());
                out.flag(take.isOrdered()).number(take.invisibleMs());
                ClockReading.CODEC.write(out, take.clock());
                FieldCodec.LONG.writeAll(out, take.delivered());
                PARKED.writeAll(out, take.parked());
                FieldCodec.LONG.writeAll(out, take.skipped());
            }
            case Settle settle -> {
                out.number(SETTLE).number(settle.receipt());
                out.number(settle.settlement().number()).number(settle.invisibleMs());
                ClockReading.CODEC.write(out, settle.clock());
                FieldCodec.LONG.writeAll(out, settle.offsets());
            }
        }
    }

    static PopCommand read(FieldReader in) {
        CursorKey key = CursorKey.CODEC.read(in);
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
                            ClockReading.CODEC.read(in),
                            FieldCodec.LONG.readAll(in),
                            PARKED.readAll(in),
                            FieldCodec.LONG.readAll(in));
            case SETTLE ->
                    new Settle(
                            key,
                            in.number(),
                            NumberedEnum.of(Settlement.class, in.number()),
                            in.number(),
                            ClockReading.CODEC.read(in),
                            FieldCodec.LONG.readAll(in));
            default -> throw new Check.InvariantViolation("Unknown pop command " + kind);
        };
    }
}
