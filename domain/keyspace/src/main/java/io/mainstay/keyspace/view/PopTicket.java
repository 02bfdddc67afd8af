package io.mainstay.keyspace.view;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.collection.Weighted;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.view.collection.KeyHasher;

import java.util.List;
import java.util.function.Consumer;

/// The replicated state of one blocking pop or `XREADGROUP`.
///
/// ```
/// waiting ── a push ──► served ── its node claims the elements ──► claimed ──► released
/// ```
/// A client receives only claimed elements, so those of any other ticket can safely return to their
/// key. A pop that finds elements at once starts as claimed.
///
/// @param popped empty while the ticket waits. Only `XREADGROUP` takes from several keys
/// @param error the reply, if the command failed when it was served; otherwise empty
public record PopTicket(
        Id id, Request request, List<PoppedElements> popped, String error, boolean isClaimed)
        implements Weighted {
    private static final FieldCodec<Request> REQUEST = FieldCodec.of(Request.class);

    public record Id(long run, long number) implements Comparable<Id> {
        @Override
        public int compareTo(Id other) {
            return run != other.run
                    ? Long.compare(run, other.run)
                    : Long.compare(number, other.number);
        }
    }

    /// @param order its place among all waiters
    /// @param type that of the values which it waits for
    /// @param group the consumer group, if it waits for streams
    @Encoded
    public record Request(
            long order,
            String namespace,
            int database,
            List<byte[]> command,
            String type,
            List<byte[]> keys,
            byte[] group) {}

    PopTicket withoutFields() {
        return new PopTicket(
                id,
                request,
                popped.stream().map(PoppedElements::withoutFields).toList(),
                error,
                isClaimed);
    }

    public boolean isWaiting() {
        return popped.isEmpty() && error.isEmpty();
    }

    /// Returns the heap without that of the elements.
    public long requestBytes() {
        long bytes = 320;
        for (byte[] argument : request.command) {
            bytes += 48 + 2L * argument.length;
        }
        return bytes;
    }

    @Override
    public long usedBytes() {
        long bytes = requestBytes() + error.length();
        for (PoppedElements each : popped) {
            bytes += each.elements().usedBytes();
        }
        return bytes;
    }

    void write(FieldWriter out, Consumer<FieldWriter> drain) {
        REQUEST.write(out.number(id.run).number(id.number), request);
        out.number(popped.size());
        popped.forEach(each -> each.write(out, drain));
        drain.accept(out.bytes(Bytes.latin1(error)).flag(isClaimed));
    }

    static PopTicket read(FieldReader in, KeyHasher hasher) {
        return new PopTicket(
                new Id(in.number(), in.number()),
                REQUEST.read(in),
                in.list(() -> PoppedElements.read(in, hasher)),
                Bytes.latin1(in.bytes()),
                in.flag());
    }
}
