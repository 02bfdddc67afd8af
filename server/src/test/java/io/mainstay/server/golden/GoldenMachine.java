package io.mainstay.server.golden;

import io.mainstay.common.codec.Codec;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;

import tools.jackson.databind.JsonNode;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/// A state machine with the format of its commands.
record GoldenMachine<C>(Supplier<StateMachine<C, ?>> factory, GoldenFormat<C> commands) {

    private static final long FIRST_TIME_MS = 1_700_000_000_000L;
    private static final long ENTRY_BYTES = 4_096;

    /// A machine whose commands are `@Encoded`.
    static <C> GoldenMachine<C> of(Supplier<StateMachine<C, ?>> factory, Class<C> type) {
        return of(factory, type, FieldCodec.of(type));
    }

    static <C> GoldenMachine<C> of(
            Supplier<StateMachine<C, ?>> factory, Class<C> type, Codec<C> codec) {
        return of(factory, type, codec::encode, codec::levelOf);
    }

    static <C> GoldenMachine<C> of(
            Supplier<StateMachine<C, ?>> factory,
            Class<C> type,
            GoldenFormat.Encoder<C> encoder,
            ToIntFunction<C> level) {
        StateMachine<C, ?> decoder = factory.get();
        return new GoldenMachine<>(
                factory,
                new GoldenFormat<>(
                        "commands/" + fileName(decoder.id()),
                        type,
                        encoder,
                        (version, bytes) -> decoder.decode(version, bytes, 0),
                        level,
                        List.of(),
                        Set.of()));
    }

    /// Gives the recorder commands that it cannot generate, in an order in which they apply.
    GoldenMachine<C> withExamples(List<C> values) {
        return new GoldenMachine<>(factory, commands.withExamples(values));
    }

    GoldenMachine<C> exempting(String... names) {
        return new GoldenMachine<>(factory, commands.exempting(names));
    }

    MachineId id() {
        return factory.get().id();
    }

    String snapshots() {
        return "snapshots/" + fileName(id());
    }

    private static String fileName(MachineId id) {
        return id.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Returns a new machine that has applied the entries, each written as `level:hex`.
    StateMachine<C, ?> replay(Iterable<JsonNode> entries) {
        StateMachine<C, ?> machine = factory.get();
        int offset = 0;
        for (JsonNode entry : entries) {
            apply(machine, ++offset, entry.asString());
        }
        return machine;
    }

    /// Applies one entry at a time and address that follow from its offset; returns the reply.
    Object apply(StateMachine<C, ?> machine, int offset, String entry) {
        int colon = entry.indexOf(':');
        C command =
                machine.decode(
                        Integer.parseInt(entry.substring(0, colon)),
                        GoldenSample.bytes(entry.substring(colon + 1)),
                        offset * ENTRY_BYTES);
        Object reply = machine.apply(offset, FIRST_TIME_MS + 100L * offset, command).reply();
        machine.publish(offset);
        return reply;
    }

    static String snapshot(StateMachine<?, ?> machine) {
        StringBuilder hex = new StringBuilder();
        machine.snapshot((ByteBuffer piece) -> hex.append(GoldenSample.hex(piece)));
        return hex.toString();
    }
}
