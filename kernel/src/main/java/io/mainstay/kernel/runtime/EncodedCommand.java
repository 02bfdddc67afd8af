package io.mainstay.kernel.runtime;

import java.nio.ByteBuffer;

/// A command in the form in which it enters the log.
///
/// @param level the [format level][io.mainstay.kernel.group.FormatLevel] of the encoding
/// @param freesSpace whether it removes data or finishes work, so that it is accepted when the disk
///     is full
public record EncodedCommand(int level, ByteBuffer bytes, boolean freesSpace) {}
