package io.mainstay.messaging.queue.remote;

import io.mainstay.common.Check;
import io.mainstay.common.NumberedEnum;
import io.mainstay.kernel.group.Durability;
import io.mainstay.messaging.api.QueueSession.Settlement;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The bytes of an [Ask]: a number for the kind, then the fields in the order of the record.
final class AskCodec {

    private static final int OPEN = 1;
    private static final int CONSUME = 2;
    private static final int SETTLE = 3;
    private static final int PASSED = 4;
    private static final int CANCEL = 5;
    private static final int GET = 6;
    private static final int SETTLE_GOT = 7;
    private static final int PEEK = 8;
    private static final int PURGE = 9;
    private static final int INSPECT = 10;
    private static final int MAY_DELETE = 11;
    private static final int COMMIT = 12;
    private static final int CLOSE = 13;
    private static final int PROPOSE = 14;
    private static final int FORGET = 15;
    private static final int READY = 16;
    private static final int HOLD = 17;
    private static final int LEADS = 18;
    private static final int ALL_READY = 19;

    private AskCodec() {}

    static ByteBuffer encode(Ask ask) {
        SessionWriter out =
                new SessionWriter(
                        ask instanceof Ask.Propose p ? p.commands().remaining() + 32 : 64);
        switch (ask) {
            case Ask.Open(int group, long[] before) -> {
                out.number(OPEN).number(group);
                out.numbers(before);
            }
            case Ask.Ready _ -> out.number(READY);
            case Ask.Leads(int group, int term) -> out.number(LEADS).number(group).number(term);
            case Ask.AllReady(int group, int term) ->
                    out.number(ALL_READY).number(group).number(term);
            case Ask.Consume c -> {
                out.number(CONSUME).number(c.consumer()).number(c.queue());
                out.spec(c.spec());
                Ask.Earlier earlier = c.earlier();
                out.flag(earlier != null);
                if (earlier != null) {
                    out.number(earlier.place()).flag(earlier.over()).number(earlier.waitingBytes());
                    out.numbers(earlier.inHand()).numbers(earlier.acknowledged());
                }
            }
            case Ask.Hold(long queue, long[] ranges) -> {
                out.number(HOLD).number(queue);
                out.numbers(ranges);
            }
            case Ask.Settle s -> {
                out.number(SETTLE).number(s.consumer()).number(s.settlement().number());
                out.numbers(s.ranges());
            }
            case Ask.Passed(long consumer, long bytes) ->
                    out.number(PASSED).number(consumer).number(bytes);
            case Ask.Cancel(long call, long consumer) ->
                    out.number(CANCEL).number(call).number(consumer);
            case Ask.Forget(long consumer) -> out.number(FORGET).number(consumer);
            case Ask.Get(long call, long queue, boolean autoAck) ->
                    out.number(GET).number(call).number(queue).flag(autoAck);
            case Ask.SettleGot s -> {
                out.number(SETTLE_GOT).number(s.queue()).number(s.settlement().number());
                out.numbers(s.sequences());
            }
            case Ask.Peek p ->
                    out.number(PEEK)
                            .number(p.call())
                            .number(p.queue())
                            .number(p.max())
                            .number(p.maxBytes());
            case Ask.Purge(long call, long queue) -> out.number(PURGE).number(call).number(queue);
            case Ask.Inspect(long call, long queue) ->
                    out.number(INSPECT).number(call).number(queue);
            case Ask.MayDelete d -> {
                out.number(MAY_DELETE).number(d.call()).number(d.queue());
                out.flag(d.ifUnused()).flag(d.ifEmpty());
            }
            case Ask.Commit c -> encode(out, c);
            case Ask.Close(long call) -> out.number(CLOSE).number(call);
            case Ask.Propose p -> {
                out.number(PROPOSE).number(p.call()).number(p.sender()).number(p.number());
                out.number(p.newestQueue()).number(p.revision()).number(p.level().number());
                out.bytes(p.commands());
            }
        }
        return out.finish();
    }

    private static void encode(SessionWriter out, Ask.Commit commit) {
        out.number(COMMIT).number(commit.call()).number(commit.sender()).number(commit.number());
        out.number(commit.level().number());
        out.number(commit.messages().size());
        for (Ask.Sent one : commit.messages()) {
            out.message(one.message()).numbers(one.targets());
        }
        out.number(commit.settles().size());
        for (Ask.Settled one : commit.settles()) {
            out.number(one.queue()).number(one.consumer()).number(one.sequence());
            out.number(one.settlement().number());
        }
        out.number(commit.revision());
    }

    static Ask decode(ByteBuffer bytes) {
        SessionReader in = new SessionReader(bytes);
        int kind = in.integer();
        return switch (kind) {
            case OPEN -> new Ask.Open(in.integer(), in.numbers());
            case READY -> new Ask.Ready();
            case LEADS -> new Ask.Leads(in.integer(), in.integer());
            case ALL_READY -> new Ask.AllReady(in.integer(), in.integer());
            case CONSUME ->
                    new Ask.Consume(
                            in.number(), in.number(), in.spec(), in.flag() ? earlier(in) : null);
            case HOLD -> new Ask.Hold(in.number(), in.numbers());
            case SETTLE -> new Ask.Settle(in.number(), settlement(in), in.numbers());
            case PASSED -> new Ask.Passed(in.number(), in.number());
            case CANCEL -> new Ask.Cancel(in.number(), in.number());
            case FORGET -> new Ask.Forget(in.number());
            case GET -> new Ask.Get(in.number(), in.number(), in.flag());
            case SETTLE_GOT -> new Ask.SettleGot(in.number(), settlement(in), in.numbers());
            case PEEK -> new Ask.Peek(in.number(), in.number(), in.integer(), in.number());
            case PURGE -> new Ask.Purge(in.number(), in.number());
            case INSPECT -> new Ask.Inspect(in.number(), in.number());
            case MAY_DELETE -> new Ask.MayDelete(in.number(), in.number(), in.flag(), in.flag());
            case COMMIT -> commit(in);
            case CLOSE -> new Ask.Close(in.number());
            case PROPOSE ->
                    new Ask.Propose(
                            in.number(),
                            in.number(),
                            in.number(),
                            in.number(),
                            in.number(),
                            NumberedEnum.of(Durability.class, in.integer()),
                            in.slice());
            default -> throw new Check.InvariantViolation("a question of kind " + kind);
        };
    }

    private static Ask.Earlier earlier(SessionReader in) {
        return new Ask.Earlier(in.number(), in.flag(), in.number(), in.numbers(), in.numbers());
    }

    private static Ask commit(SessionReader in) {
        long call = in.number();
        long sender = in.number();
        long number = in.number();
        Durability level = NumberedEnum.of(Durability.class, in.integer());
        List<Ask.Sent> messages = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            messages.add(new Ask.Sent(in.message(), in.numbers()));
        }
        List<Ask.Settled> settles = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            settles.add(new Ask.Settled(in.number(), in.number(), in.number(), settlement(in)));
        }
        // Earlier releases do not say it, and are taken at their word.
        long revision = in.hasMore() ? in.number() : 0;
        return new Ask.Commit(call, sender, number, level, messages, settles, revision);
    }

    private static Settlement settlement(SessionReader in) {
        return NumberedEnum.of(Settlement.class, in.integer());
    }
}
