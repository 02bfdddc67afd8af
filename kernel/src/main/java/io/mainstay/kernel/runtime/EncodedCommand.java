package io.mainstay.kernel.runtime;

import io.mainstay.common.Check;
import io.mainstay.common.codec.Codec;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.Proposal;

import java.nio.ByteBuffer;

/// A command in the form in which it enters the log.
///
/// @param level the [format level][io.mainstay.kernel.group.FormatLevel] of the encoding
/// @param freesSpace whether it removes data or finishes work, so that it is accepted when the disk
///     is full
public record EncodedCommand(int level, ByteBuffer bytes, boolean freesSpace) {

    public static <C> EncodedCommand of(Codec<C> codec, C command, boolean freesSpace) {
        int level = codec.levelOf(command);
        Check.that(
                level >= FormatLevel.FIRST,
                "%s has no format level: add @Since",
                command.getClass());
        return new EncodedCommand(level, codec.encode(command), freesSpace);
    }

    /// Adds this command to a log entry.
    public void addTo(Proposal entry, MachineId machine) {
        entry.add(machine, level, bytes);
    }

    /// Decodes a command of the log. Fails a check if the bytes are not exactly one command.
    ///
    /// @throws io.mainstay.kernel.group.NewerFormatException if a later release wrote it
    public static <C> C decode(Codec<C> codec, int level, ByteBuffer bytes) {
        FormatLevel.requireSupported(level);
        C command = codec.decode(bytes);
        Check.that(
                !bytes.hasRemaining(),
                "%s is followed by %d bytes",
                command.getClass(),
                bytes.remaining());
        return command;
    }
}
