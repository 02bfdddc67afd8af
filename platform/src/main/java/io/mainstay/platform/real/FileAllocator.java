package io.mainstay.platform.real;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/// Allocates disk space without writing it. The JDK has no API for that, so this class calls libc.
///
/// Source: the manual of fallocate(2), "Allocating disk space".
final class FileAllocator {

    private static final int O_RDWR = 2;

    private FileAllocator() {}

    /// @param path an existing file
    /// @return false if the system or disk does not support this, or lacks the space; part of it
    ///     may then be allocated
    static boolean allocate(Path path, long bytes) {
        Linker linker = Linker.nativeLinker();
        if (linker.defaultLookup().find("fallocate").isEmpty()) {
            return false;
        }
        try (Arena arena = Arena.ofConfined()) {
            int descriptor =
                    (int)
                            libc(linker, "open", JAVA_INT, ADDRESS, JAVA_INT)
                                    .invoke(arena.allocateFrom(path.toString()), O_RDWR);
            if (descriptor < 0) {
                return false;
            }
            int result =
                    (int)
                            libc(
                                            linker,
                                            "fallocate",
                                            JAVA_INT,
                                            JAVA_INT,
                                            JAVA_INT,
                                            JAVA_LONG,
                                            JAVA_LONG)
                                    .invokeExact(descriptor, 0, 0L, bytes);
            int closed = (int) libc(linker, "close", JAVA_INT, JAVA_INT).invokeExact(descriptor);
            return result == 0 && closed == 0;
        } catch (Throwable failure) {
            throw new IllegalStateException("Cannot call libc to allocate disk space", failure);
        }
    }

    private static MethodHandle libc(
            Linker linker, String function, MemoryLayout result, MemoryLayout... arguments) {
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(function),
                FunctionDescriptor.of(result, arguments));
    }
}
