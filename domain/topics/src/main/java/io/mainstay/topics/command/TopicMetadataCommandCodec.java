package io.mainstay.topics.command;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.topics.api.ArrivalMark;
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
import io.mainstay.topics.command.TopicMetadataCommand.PartitionName;
import io.mainstay.topics.command.TopicMetadataCommand.Pin;
import io.mainstay.topics.command.TopicMetadataCommand.Reassign;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/// Encodes and decodes a [TopicMetadataCommand]: id (two numbers), kind, topic name, then the
/// fields of that kind.
public final class TopicMetadataCommandCodec {

    /// The format level of a [LegacyChange].
    public static final int LEVEL = 2;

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

    private TopicMetadataCommandCodec() {}

    /// The format level that a command needs.
    public static int level(TopicMetadataCommand command) {
        return command instanceof LegacyChange ? LEVEL : FormatLevel.V0_3;
    }

    public static ByteBuffer encode(TopicMetadataCommand command) {
        return switch (command) {
            case Change(UUID id, TopicChange change) -> encodeChange(begin(id), change, ENFORCED);
            case LegacyChange(UUID id, TopicChange change) -> encodeChange(begin(id), change, 0);
            case AssignedChange(UUID id, TopicChange change, List<Pin> partitions) -> {
                FieldWriter out = begin(id).number(ASSIGNED_CHANGE);
                FieldLists.write(out, partitions, TopicMetadataCommandCodec::writePin);
                yield encodeChange(out, change, ENFORCED);
            }
            case AssignSerials _ -> begin(new UUID(0, 0)).number(ASSIGN_SERIALS).finish();
            case Reassign reassign -> {
                FieldWriter out = begin(new UUID(0, 0)).number(REASSIGN);
                writeReassign(out, reassign);
                yield out.finish();
            }
            case MarkArrivals(UUID id, String name, var marks) -> {
                FieldWriter out = begin(id).number(MARK_ARRIVALS).text(name);
                writeMarks(marks, out);
                yield out.finish();
            }
        };
    }

    private static FieldWriter begin(UUID id) {
        return new FieldWriter(128)
                .number(id.getMostSignificantBits())
                .number(id.getLeastSignificantBits());
    }

    /// Writes the number of marks, then the partition, end offset and time of each.
    public static void writeMarks(Map<Integer, ArrivalMark> marks, FieldWriter out) {
        out.number(marks.size());
        new TreeMap<>(marks)
                .forEach(
                        (partition, mark) ->
                                out.number(partition)
                                        .number(mark.endOffset())
                                        .number(mark.timeMs()));
    }

    public static Map<Integer, ArrivalMark> readMarks(FieldReader in) {
        Map<Integer, ArrivalMark> marks = new TreeMap<>();
        for (int left = in.count(3); left > 0; left--) {
            marks.put((int) in.number(), new ArrivalMark(in.number(), in.number()));
        }
        return Collections.unmodifiableMap(marks);
    }

    private static void writePin(FieldWriter out, Pin pin) {
        FieldLists.write(out.number(pin.group()), pin.nodes(), (_, node) -> out.number(node));
    }

    private static Pin readPin(FieldReader in) {
        return new Pin((int) in.number(), FieldLists.readInts(in));
    }

    public static void writeReassign(FieldWriter out, Reassign reassign) {
        writePin(out, reassign.pin());
        FieldLists.write(
                out,
                reassign.partitions(),
                (_, each) -> out.text(each.topic()).number(each.index()));
    }

    public static Reassign readReassign(FieldReader in) {
        return new Reassign(
                readPin(in),
                FieldLists.read(in, _ -> new PartitionName(in.text(), (int) in.number())));
    }

    private static ByteBuffer encodeChange(FieldWriter out, TopicChange change, int kindOffset) {
        switch (change) {
            case Create(String name, int partitions, var settings, int factor) -> {
                out.number(CREATE + kindOffset).text(name).number(partitions);
                write(settings, out);
                if (factor != 0 && kindOffset == ENFORCED) {
                    out.number(factor);
                }
            }
            case Delete(String name) -> out.number(DELETE + kindOffset).text(name);
            case Grow(String name, int partitions) ->
                    out.number(GROW + kindOffset).text(name).number(partitions);
            case Configure(String name, var settings) -> {
                out.number(CONFIGURE + kindOffset).text(name);
                write(settings, out);
            }
        }
        return out.finish();
    }

    static void write(Map<String, ? extends @Nullable String> settings, FieldWriter out) {
        out.number(settings.size());
        new TreeMap<>(settings)
                .forEach(
                        (key, value) ->
                                out.text(key)
                                        .bytesOrNull(
                                                value == null
                                                        ? null
                                                        : value.getBytes(StandardCharsets.UTF_8)));
    }

    public static TopicMetadataCommand decode(int version, ByteBuffer bytes) {
        FormatLevel.requireSupported(version);
        FieldReader in = new FieldReader(bytes);
        UUID id = new UUID(in.number(), in.number());
        int kind = (int) in.number();
        return switch (kind) {
            case MARK_ARRIVALS -> new MarkArrivals(id, in.text(), readMarks(in));
            case ASSIGN_SERIALS -> new AssignSerials();
            case REASSIGN -> readReassign(in);
            case ASSIGNED_CHANGE -> {
                List<Pin> partitions = FieldLists.read(in, TopicMetadataCommandCodec::readPin);
                yield new AssignedChange(id, readChange((int) in.number(), in), partitions);
            }
            default ->
                    kind <= CONFIGURE
                            ? new LegacyChange(id, readChange(kind, in))
                            : new Change(id, readChange(kind, in));
        };
    }

    private static TopicChange readChange(int kind, FieldReader in) {
        String name = in.text();
        return switch (kind <= CONFIGURE ? kind : kind - ENFORCED) {
            case CREATE ->
                    new Create(
                            name,
                            (int) in.number(),
                            withoutNulls(read(in)),
                            in.hasMore() ? (int) in.number() : 0);
            case DELETE -> new Delete(name);
            case GROW -> new Grow(name, (int) in.number());
            case CONFIGURE -> new Configure(name, read(in));
            default -> throw new Check.InvariantViolation("Unknown topic command kind " + kind);
        };
    }

    static Map<String, @Nullable String> read(FieldReader in) {
        Map<String, @Nullable String> settings = new TreeMap<>();
        for (int left = in.count(2); left > 0; left--) {
            String key = in.text();
            byte[] value = in.bytesOrNull();
            settings.put(key, value == null ? null : new String(value, StandardCharsets.UTF_8));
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
