package io.mainstay.messaging.queue.remote;

import io.mainstay.common.Check;
import io.mainstay.common.NumberedEnum;
import io.mainstay.kernel.group.Durability;
import io.mainstay.messaging.api.ConsumerOptions;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.Settlement;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Encodes and decodes a [SessionRequest]: a kind number, then the record's fields in order.
final class SessionRequestCodec {

    private static final int OPEN = 1;
    private static final int CONSUME = 2;
    private static final int SETTLE = 3;
    private static final int CREDIT = 4;
    private static final int CANCEL = 5;
    private static final int GET = 6;
    private static final int SETTLE_GOT = 7;
    private static final int PEEK = 8;
    private static final int PURGE = 9;
    private static final int INSPECT = 10;
    private static final int CHECK_DELETE = 11;
    private static final int COMMIT = 12;
    private static final int CLOSE = 13;
    private static final int PROPOSE = 14;
    private static final int FORGET = 15;
    private static final int READY = 16;
    private static final int RESTORE_UNACKED = 17;
    private static final int LEADER_ELECTED = 18;
    private static final int ALL_READY = 19;
    private static final int FLOW = 20;
    private static final int GRANT = 21;
    private static final int GET_UP_TO = 22;

    private SessionRequestCodec() {}

    static ByteBuffer encode(SessionRequest request) {
        SessionFieldWriter out =
                new SessionFieldWriter(
                        request instanceof SessionRequest.Propose p
                                ? p.commands().remaining() + 32
                                : 64);
        switch (request) {
            case SessionRequest.Open(int group, long[] previousSessions) -> {
                out.number(OPEN).number(group);
                out.numbers(previousSessions);
            }
            case SessionRequest.Ready _ -> out.number(READY);
            case SessionRequest.LeaderElected(int group, int term) ->
                    out.number(LEADER_ELECTED).number(group).number(term);
            case SessionRequest.AllReady(int group, int term) ->
                    out.number(ALL_READY).number(group).number(term);
            case SessionRequest.Consume c -> {
                out.number(CONSUME).number(c.consumer()).number(c.queue());
                out.spec(c.spec());
                SessionRequest.Resume resume = c.resume();
                out.flag(resume != null);
                if (resume != null) {
                    out.number(resume.resumePoint())
                            .flag(resume.cancelled())
                            .number(resume.waitingBytes());
                    out.numbers(resume.unacked()).numbers(resume.acknowledged());
                }
                ConsumerOptions options = c.spec().options();
                if (!options.isNone()) {
                    out.flag(options.credited()).text(options.selector()).flag(options.grouped());
                    out.flag(options.browsing()).flag(options.singleActive());
                }
            }
            case SessionRequest.RestoreUnacked(long queue, long[] ranges) -> {
                out.number(RESTORE_UNACKED).number(queue);
                out.numbers(ranges);
            }
            case SessionRequest.Settle s -> {
                out.number(SETTLE).number(s.consumer()).number(s.settlement().number());
                out.numbers(s.ranges());
            }
            case SessionRequest.Credit(long consumer, long bytes) ->
                    out.number(CREDIT).number(consumer).number(bytes);
            case SessionRequest.Flow(long consumer, long limit, long drain) ->
                    out.number(FLOW).number(consumer).number(limit).number(drain);
            case SessionRequest.Cancel(long call, long consumer) ->
                    out.number(CANCEL).number(call).number(consumer);
            case SessionRequest.Forget(long consumer) -> out.number(FORGET).number(consumer);
            case SessionRequest.Get(long call, long queue, boolean autoAck) ->
                    out.number(GET).number(call).number(queue).flag(autoAck);
            case SessionRequest.GetUpTo(long call, long queue, boolean autoAck, int maxBodyBytes) ->
                    out.number(GET_UP_TO)
                            .number(call)
                            .number(queue)
                            .flag(autoAck)
                            .number(maxBodyBytes);
            case SessionRequest.Grant(long consumer, long offer) ->
                    out.number(GRANT).number(consumer).number(offer);
            case SessionRequest.SettleGot s -> {
                out.number(SETTLE_GOT).number(s.queue()).number(s.settlement().number());
                out.numbers(s.sequences());
            }
            case SessionRequest.Peek p ->
                    out.number(PEEK)
                            .number(p.call())
                            .number(p.queue())
                            .number(p.max())
                            .number(p.maxBytes());
            case SessionRequest.Purge(long call, long queue) ->
                    out.number(PURGE).number(call).number(queue);
            case SessionRequest.Inspect(long call, long queue) ->
                    out.number(INSPECT).number(call).number(queue);
            case SessionRequest.CheckDelete d -> {
                out.number(CHECK_DELETE).number(d.call()).number(d.queue());
                out.flag(d.ifUnused()).flag(d.ifEmpty());
            }
            case SessionRequest.Commit c -> encode(out, c);
            case SessionRequest.Close(long call) -> out.number(CLOSE).number(call);
            case SessionRequest.Propose p -> {
                out.number(PROPOSE).number(p.call()).number(p.sender()).number(p.number());
                out.number(p.newestQueue()).number(p.revision()).number(p.level().number());
                out.bytes(p.commands());
            }
        }
        return out.finish();
    }

    private static void encode(SessionFieldWriter out, SessionRequest.Commit commit) {
        out.number(COMMIT).number(commit.call()).number(commit.sender()).number(commit.number());
        out.number(commit.level().number());
        out.number(commit.messages().size());
        for (SessionRequest.Published item : commit.messages()) {
            out.message(item.message()).numbers(item.targets());
        }
        out.number(commit.settles().size());
        for (SessionRequest.Settled item : commit.settles()) {
            out.number(item.queue()).number(item.consumer()).number(item.sequence());
            out.number(item.settlement().number());
        }
        out.number(commit.revision());
    }

    static SessionRequest decode(ByteBuffer bytes) {
        SessionFieldReader in = new SessionFieldReader(bytes);
        int kind = in.integer();
        return switch (kind) {
            case OPEN -> new SessionRequest.Open(in.integer(), in.numbers());
            case READY -> new SessionRequest.Ready();
            case LEADER_ELECTED -> new SessionRequest.LeaderElected(in.integer(), in.integer());
            case ALL_READY -> new SessionRequest.AllReady(in.integer(), in.integer());
            case CONSUME -> decodeConsume(in);
            case FLOW -> new SessionRequest.Flow(in.number(), in.number(), in.number());
            case RESTORE_UNACKED -> new SessionRequest.RestoreUnacked(in.number(), in.numbers());
            case SETTLE ->
                    new SessionRequest.Settle(in.number(), decodeSettlement(in), in.numbers());
            case CREDIT -> new SessionRequest.Credit(in.number(), in.number());
            case CANCEL -> new SessionRequest.Cancel(in.number(), in.number());
            case FORGET -> new SessionRequest.Forget(in.number());
            case GET -> new SessionRequest.Get(in.number(), in.number(), in.flag());
            case GET_UP_TO ->
                    new SessionRequest.GetUpTo(in.number(), in.number(), in.flag(), in.integer());
            case GRANT -> new SessionRequest.Grant(in.number(), in.number());
            case SETTLE_GOT ->
                    new SessionRequest.SettleGot(in.number(), decodeSettlement(in), in.numbers());
            case PEEK ->
                    new SessionRequest.Peek(in.number(), in.number(), in.integer(), in.number());
            case PURGE -> new SessionRequest.Purge(in.number(), in.number());
            case INSPECT -> new SessionRequest.Inspect(in.number(), in.number());
            case CHECK_DELETE ->
                    new SessionRequest.CheckDelete(in.number(), in.number(), in.flag(), in.flag());
            case COMMIT -> decodeCommit(in);
            case CLOSE -> new SessionRequest.Close(in.number());
            case PROPOSE ->
                    new SessionRequest.Propose(
                            in.number(),
                            in.number(),
                            in.number(),
                            in.number(),
                            in.number(),
                            NumberedEnum.of(Durability.class, in.integer()),
                            in.slice());
            default ->
                    throw new Check.InvariantViolation(
                            "Unknown queue session request kind " + kind);
        };
    }

    private static SessionRequest decodeConsume(SessionFieldReader in) {
        long consumer = in.number();
        long queue = in.number();
        ConsumerSpec spec = in.spec();
        SessionRequest.Resume resume = in.flag() ? decodeResume(in) : null;
        if (in.hasMore()) {
            spec =
                    spec.withOptions(
                            new ConsumerOptions(
                                    in.flag(), in.text(), in.flag(), in.flag(), in.flag()));
        }
        return new SessionRequest.Consume(consumer, queue, spec, resume);
    }

    private static SessionRequest.Resume decodeResume(SessionFieldReader in) {
        return new SessionRequest.Resume(
                in.number(), in.flag(), in.number(), in.numbers(), in.numbers());
    }

    private static SessionRequest decodeCommit(SessionFieldReader in) {
        long call = in.number();
        long sender = in.number();
        long number = in.number();
        Durability durability = NumberedEnum.of(Durability.class, in.integer());
        List<SessionRequest.Published> messages = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            messages.add(new SessionRequest.Published(in.message(), in.numbers()));
        }
        List<SessionRequest.Settled> settles = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            settles.add(
                    new SessionRequest.Settled(
                            in.number(), in.number(), in.number(), decodeSettlement(in)));
        }
        // Earlier releases do not send the revision; 0 skips the check.
        long revision = in.hasMore() ? in.number() : 0;
        return new SessionRequest.Commit(
                call, sender, number, durability, messages, settles, revision);
    }

    private static Settlement decodeSettlement(SessionFieldReader in) {
        return NumberedEnum.of(Settlement.class, in.integer());
    }
}
