package io.mainstay.keyspace.rules;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.ScriptCall;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Collects the first commands that a request's scripts run. Results never depend on it.
public final class ScriptCallLog {
    private static final int MAX_BYTES = 256 << 10;
    private static final int ARGUMENT_BYTES = 32;
    private static final byte[][] OMITTED = {Bytes.latin1("... (more commands)")};

    private final List<ScriptCall> calls = new ArrayList<>();
    private long freeBytes;
    private int script = -1;

    ScriptCallLog(long maxBytes) {
        freeBytes = Math.clamp(maxBytes, 0, MAX_BYTES);
    }

    void onScript() {
        script++;
    }

    void add(int database, byte[][] arguments) {
        if (freeBytes >= 0) {
            freeBytes -= bytesOf(arguments);
            calls.add(new ScriptCall(script, database, freeBytes < 0 ? OMITTED : arguments));
        }
    }

    List<ScriptCall> calls() {
        return calls;
    }

    public static long bytesOf(byte[][] arguments) {
        return Arrays.stream(arguments).mapToLong(each -> ARGUMENT_BYTES + each.length).sum();
    }
}
