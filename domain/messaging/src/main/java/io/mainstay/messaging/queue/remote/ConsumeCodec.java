package io.mainstay.messaging.queue.remote;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.messaging.api.ConsumerOptions;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.StreamOffset;

/// Encodes a [SessionRequest.Consume]. The options of its spec come last, and only if it has any.
final class ConsumeCodec {

    static final int TAG = 2;

    private static final FieldCodec<StreamOffset> OFFSET = FieldCodec.of(StreamOffset.class);
    private static final FieldCodec<SessionRequest.Resume> RESUME =
            FieldCodec.of(SessionRequest.Resume.class);
    private static final FieldCodec<ConsumerOptions> OPTIONS = FieldCodec.of(ConsumerOptions.class);

    private ConsumeCodec() {}

    static void write(FieldWriter out, SessionRequest.Consume consume) {
        ConsumerSpec spec = consume.spec();
        out.number(TAG).number(consume.consumer()).number(consume.queue());
        out.text(spec.tag()).flag(spec.autoAck()).flag(spec.exclusive());
        OFFSET.write(out.number(spec.prefetch()).number(spec.priority()), spec.offset());
        RESUME.writeNullable(out, consume.resume());
        if (!spec.options().isNone()) {
            OPTIONS.write(out, spec.options());
        }
    }

    static SessionRequest.Consume read(FieldReader in, int tag) {
        long consumer = in.number();
        long queue = in.number();
        ConsumerSpec spec =
                new ConsumerSpec(
                        in.text(),
                        in.flag(),
                        in.flag(),
                        (int) in.number(),
                        (int) in.number(),
                        null,
                        OFFSET.read(in));
        SessionRequest.Resume resume = RESUME.readNullable(in);
        return new SessionRequest.Consume(
                consumer, queue, in.hasMore() ? spec.withOptions(OPTIONS.read(in)) : spec, resume);
    }
}
