package io.mainstay.topics.command;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicChange.Configure;
import io.mainstay.topics.api.TopicChange.Create;
import io.mainstay.topics.api.TopicChange.Delete;
import io.mainstay.topics.api.TopicChange.Grow;
import io.mainstay.topics.command.TopicMetadataCommand.AssignSerials;
import io.mainstay.topics.command.TopicMetadataCommand.AssignedChange;
import io.mainstay.topics.command.TopicMetadataCommand.Change;
import io.mainstay.topics.command.TopicMetadataCommand.LegacyChange;
import io.mainstay.topics.command.TopicMetadataCommand.MarkArrivals;
import io.mainstay.topics.command.TopicMetadataCommand.Pin;
import io.mainstay.topics.command.TopicMetadataCommand.Reassign;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/// Encodes and decodes a [TopicMetadataCommand]: id (two numbers), kind, topic name, then the
/// fields of that kind.
final class TopicMetadataCommandCodec {

    private static final int CREATE = 1;
    private static final int DELETE = 2;
    private static final int GROW = 3;
    private static final int CONFIGURE = 4;

    /// Added to the kinds above to encode a [Change], which needs format level 5.
    private static final int ENFORCED = 4;

    private static final int MARK_ARRIVALS = 9;

    /// Followed by the pins, then the kind, name and fields of a [Change].
    private static final int ASSIGNED_CHANGE = 10;

    /// Has a zero id and no name.
    private static final int REASSIGN = 11;

    /// Has a zero id and nothing else.
    private static final int ASSIGN_SERIALS = 12;

    private static final UUID NO_ID = new UUID(0, 0);
    private static final FieldCodec<Pin> PIN = FieldCodec.of(Pin.class);

    private TopicMetadataCommandCodec() {}

    static void write(FieldWriter out, TopicMetadataCommand command) {
        switch (command) {
            case Change(UUID id, TopicChange change) -> writeChange(out.uuid(id), change, ENFORCED);
            case LegacyChange(UUID id, TopicChange change) -> writeChange(out.uuid(id), change, 0);
            case AssignedChange(UUID id, TopicChange change, List<Pin> partitions) -> {
                PIN.writeAll(out.uuid(id).number(ASSIGNED_CHANGE), partitions);
                writeChange(out, change, ENFORCED);
            }
            case AssignSerials _ -> out.uuid(NO_ID).number(ASSIGN_SERIALS);
            case Reassign reassign ->
                    Reassign.FIELDS_CODEC.write(out.uuid(NO_ID).number(REASSIGN), reassign);
            case MarkArrivals(UUID id, String name, var marks) ->
                    MarkArrivals.MARKS_CODEC.write(
                            out.uuid(id).number(MARK_ARRIVALS).text(name), marks);
        }
    }

    static TopicMetadataCommand read(FieldReader in) {
        UUID id = in.uuid();
        int kind = (int) in.number();
        return switch (kind) {
            case MARK_ARRIVALS ->
                    new MarkArrivals(id, in.text(), MarkArrivals.MARKS_CODEC.read(in));
            case ASSIGN_SERIALS -> new AssignSerials();
            case REASSIGN -> Reassign.FIELDS_CODEC.read(in);
            case ASSIGNED_CHANGE -> {
                List<Pin> partitions = PIN.readAll(in);
                yield new AssignedChange(id, readChange((int) in.number(), in), partitions);
            }
            default ->
                    kind <= CONFIGURE
                            ? new LegacyChange(id, readChange(kind, in))
                            : new Change(id, readChange(kind, in));
        };
    }

    private static void writeChange(FieldWriter out, TopicChange change, int kindOffset) {
        switch (change) {
            case Create(String name, int partitions, var settings, int factor) -> {
                out.number(CREATE + kindOffset).text(name).number(partitions);
                writeSettings(settings, out);
                if (factor != 0 && kindOffset == ENFORCED) {
                    out.number(factor);
                }
            }
            case Delete(String name) -> out.number(DELETE + kindOffset).text(name);
            case Grow(String name, int partitions) ->
                    out.number(GROW + kindOffset).text(name).number(partitions);
            case Configure(String name, var settings) -> {
                out.number(CONFIGURE + kindOffset).text(name);
                writeSettings(settings, out);
            }
        }
    }

    private static void writeSettings(
            Map<String, ? extends @Nullable String> settings, FieldWriter out) {
        out.number(settings.size());
        new TreeMap<>(settings).forEach((key, value) -> out.text(key).textOrNull(value));
    }

    private static TopicChange readChange(int kind, FieldReader in) {
        String name = in.text();
        return switch (kind <= CONFIGURE ? kind : kind - ENFORCED) {
            case CREATE ->
                    new Create(
                            name,
                            (int) in.number(),
                            withoutNulls(readSettings(in)),
                            in.hasMore() ? (int) in.number() : 0);
            case DELETE -> new Delete(name);
            case GROW -> new Grow(name, (int) in.number());
            case CONFIGURE -> new Configure(name, readSettings(in));
            default -> throw new Check.InvariantViolation("Unknown topic command kind " + kind);
        };
    }

    private static Map<String, @Nullable String> readSettings(FieldReader in) {
        Map<String, @Nullable String> settings = new TreeMap<>();
        for (int left = in.count(2); left > 0; left--) {
            settings.put(in.text(), in.textOrNull());
        }
        return settings;
    }

    private static Map<String, String> withoutNulls(Map<String, @Nullable String> settings) {
        Map<String, String> nonNull = new TreeMap<>();
        settings.forEach(
                (key, value) -> {
                    if (value != null) {
                        nonNull.put(key, value);
                    }
                });
        return nonNull;
    }
}
