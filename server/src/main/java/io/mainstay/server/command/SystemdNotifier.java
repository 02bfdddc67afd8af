package io.mainstay.server.command;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import org.jspecify.annotations.Nullable;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;

/// Reports the node's state to systemd, for units with `Type=notify`, by sending a datagram to the
/// socket in `NOTIFY_SOCKET`.
///
/// The JDK has no Unix datagram sockets, so this class calls libc. It does nothing if the variable
/// is not set, and ignores a service manager that is not listening.
///
/// Source: the manual of sd_notify(3), "Notes".
final class SystemdNotifier {

    private static final int AF_UNIX = 1;
    private static final int SOCK_DGRAM = 2;

    /// The size of `sun_path`.
    private static final int MAX_PATH_BYTES = 108;

    private final @Nullable String socket;

    SystemdNotifier(@Nullable String socket) {
        this.socket = socket;
    }

    static SystemdNotifier ofThisProcess() {
        return new SystemdNotifier(System.getenv("NOTIFY_SOCKET"));
    }

    void notifyReady() {
        sendState("READY=1");
    }

    void notifyStopping() {
        sendState("STOPPING=1");
    }

    private void sendState(String state) {
        if (socket == null || socket.isEmpty()) {
            return;
        }
        byte[] path = socket.getBytes(StandardCharsets.UTF_8);
        if (path.length >= MAX_PATH_BYTES) {
            return;
        }
        // A leading @ denotes an abstract socket name, whose first byte is 0.
        if (path[0] == '@') {
            path[0] = 0;
        }
        try (Arena arena = Arena.ofConfined()) {
            send(arena, path, state.getBytes(StandardCharsets.UTF_8));
        } catch (Throwable failure) {
            throw new IllegalStateException("Cannot call libc to notify systemd", failure);
        }
    }

    private static void send(Arena arena, byte[] path, byte[] state) throws Throwable {
        int descriptor =
                (int)
                        libc("socket", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT)
                                .invokeExact(AF_UNIX, SOCK_DGRAM, 0);
        if (descriptor < 0) {
            return;
        }
        MemorySegment address = arena.allocate(Short.BYTES + path.length, Short.BYTES);
        address.set(JAVA_SHORT, 0, (short) AF_UNIX);
        MemorySegment.copy(path, 0, address, JAVA_BYTE, Short.BYTES, path.length);
        MemorySegment text = arena.allocateFrom(JAVA_BYTE, state);
        libc("sendto", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT)
                .invoke(descriptor, text, text.byteSize(), 0, address, (int) address.byteSize());
        libc("close", JAVA_INT, JAVA_INT).invoke(descriptor);
    }

    private static MethodHandle libc(
            String function, MemoryLayout result, MemoryLayout... arguments) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(function),
                FunctionDescriptor.of(result, arguments));
    }
}
