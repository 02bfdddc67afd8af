package io.mainstay.server.golden;

import io.mainstay.configuration.api.DocumentContent;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldValue;
import io.mainstay.messaging.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/// Generates seeded values of records, sealed interfaces and enums. Only the recorder uses it.
final class ValueGenerator {

    /// Exchange `x`, routing key `k`, no properties, body `body`.
    static final String MESSAGE = "0178016b000000020000626f6479";

    private static final int MAX_DEPTH = 8;

    private final Random random;

    /// Whether values come from a few names and numbers, so that commands refer to each other.
    private final boolean related;

    private final List<Long> ids = new ArrayList<>(List.of(0L, 1L, 1L, 1L, 2L));

    /// The arguments of the generic records that are being generated.
    private final Map<Type, Type> typeArguments = new HashMap<>();

    ValueGenerator(long seed, boolean related) {
        this.random = new Random(seed);
        this.related = related;
    }

    /// Offers a number from a state machine's reply, such as a session id, for later values.
    void offer(long id) {
        if (!ids.contains(id)) {
            ids.add(id);
        }
    }

    Object next(Type type) throws ReflectiveOperationException {
        return value(type, "", 0);
    }

    private Object value(Type type, String field, int depth) throws ReflectiveOperationException {
        if (depth > MAX_DEPTH) {
            throw new IllegalArgumentException("nested too deeply");
        }
        if (type instanceof TypeVariable<?>) {
            return value(Objects.requireNonNull(typeArguments.get(type)), field, depth);
        }
        if (type instanceof ParameterizedType generic) {
            return container(generic, field, depth);
        }
        Class<?> raw = (Class<?>) type;
        if (raw.isEnum()) {
            return pick(List.of(raw.getEnumConstants()));
        }
        if (raw.isArray()) {
            Object array = Array.newInstance(raw.componentType(), raw == byte[].class ? 16 : 2);
            for (int i = 0; i < Array.getLength(array); i++) {
                Array.set(array, i, value(raw.componentType(), field, depth));
            }
            return array;
        }
        if (raw == FieldTable.class) {
            return related || random.nextInt(8) > 0 ? FieldTable.EMPTY : table();
        }
        if (raw.isRecord()) {
            return record(raw, depth);
        }
        if (raw.getName().startsWith("io.mainstay.") && raw.isSealed()) {
            return value(pick(List.of(raw.getPermittedSubclasses())), field, depth);
        }
        return scalar(raw, field);
    }

    private Object scalar(Class<?> type, String field) {
        long small = related ? pick(List.of(0, 1, 1, 1, 2)) : 1 + random.nextInt(120);
        return switch (type.getSimpleName()) {
            case "boolean", "Boolean" -> random.nextBoolean();
            case "byte" -> (byte) (related ? 1 : small);
            case "short", "Short" -> (short) small;
            case "int", "Integer" -> (int) (field.endsWith("Ms") ? 1000 * (1 + small) : small);
            case "long", "Long" ->
                    field.endsWith("Ms")
                            ? 1000 * (1 + small)
                            : related ? pick(ids) : (small << 33) + random.nextInt(1000);
            case "double", "Double" -> small + 0.5;
            case "String" -> string(field);
            case "UUID" -> new UUID(random.nextLong(), random.nextLong());
            case "ByteBuffer" -> ByteBuffer.wrap(new byte[] {1, 2, (byte) small});
            case "DocumentContent" -> DocumentContent.of(string(field));
            case "SlotMap" -> new SlotMap(1 + (int) small % 4);
            case "StoredMessage" -> new StoredMessage(GoldenSample.bytes(MESSAGE));
            default -> throw new UnsupportedOperationException("cannot generate a " + type);
        };
    }

    private String string(String field) {
        if (!related) {
            return field + "-" + random.nextInt(100);
        }
        String name = pick(List.of("a", "a", "b"));
        return field.startsWith("path") ? "/" + name : name;
    }

    /// Has a value of every type that AMQP's field tables know.
    private static FieldTable table() {
        FieldTable table = FieldTable.EMPTY;
        for (Object value :
                List.of(
                        true,
                        (byte) -1,
                        (short) -2,
                        -3,
                        -4L,
                        0.5f,
                        0.25,
                        new BigDecimal("1.25"),
                        "text",
                        List.of(1, "two"),
                        FieldTable.EMPTY.with("inner", 1),
                        new FieldValue.UnsignedByte(200),
                        new FieldValue.UnsignedShort(60_000),
                        new FieldValue.UnsignedInt(4_000_000_000L),
                        new FieldValue.Timestamp(1_700_000_000L),
                        new FieldValue.Bytes(new byte[] {1, 2}),
                        FieldValue.Void.VOID)) {
            table = table.with("k" + table.values().size(), value);
        }
        return table;
    }

    private Object record(Class<?> type, int depth) throws ReflectiveOperationException {
        RecordComponent[] components = type.getRecordComponents();
        Object[] values = new Object[components.length];
        for (int i = 0; i < values.length; i++) {
            RecordComponent component = components[i];
            AnnotatedType annotated = component.getAnnotatedType();
            boolean absent = annotated.isAnnotationPresent(Nullable.class) && random.nextBoolean();
            values[i] =
                    absent
                            ? null
                            : value(component.getGenericType(), component.getName(), depth + 1);
        }
        Constructor<?> constructor =
                type.getDeclaredConstructor(
                        Arrays.stream(components)
                                .map(RecordComponent::getType)
                                .toArray(Class<?>[]::new));
        constructor.setAccessible(true);
        return constructor.newInstance(values);
    }

    /// Maps and sets get one element at most: some are decoded into collections without an order.
    private Object container(ParameterizedType type, String field, int depth)
            throws ReflectiveOperationException {
        Type raw = type.getRawType();
        Type[] arguments = type.getActualTypeArguments();
        if (raw instanceof Class<?> generic && generic.isRecord()) {
            for (int i = 0; i < arguments.length; i++) {
                typeArguments.put(generic.getTypeParameters()[i], arguments[i]);
            }
            return record(generic, depth);
        }
        boolean empty = random.nextInt(4) == 0;
        if (raw == Map.class || raw == SequencedMap.class || raw == SortedMap.class) {
            Map<Object, Object> map =
                    raw == SortedMap.class ? new TreeMap<>() : new LinkedHashMap<>();
            if (!empty) {
                map.put(value(arguments[0], field, depth), value(arguments[1], field, depth));
            }
            return map;
        }
        Collection<Object> all;
        if (raw == List.class) {
            all = new ArrayList<>();
        } else if (raw == Set.class || raw == SortedSet.class) {
            all = raw == Set.class ? new LinkedHashSet<>() : new TreeSet<>();
        } else {
            throw new UnsupportedOperationException("cannot generate a " + type);
        }
        int count = empty ? 0 : raw == List.class ? 1 + random.nextInt(2) : 1;
        for (int i = 0; i < count; i++) {
            all.add(value(arguments[0], field, depth));
        }
        return all;
    }

    private <T> T pick(List<T> options) {
        return options.get(random.nextInt(options.size()));
    }
}
