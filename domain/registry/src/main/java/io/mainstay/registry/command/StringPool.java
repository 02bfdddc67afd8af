package io.mainstay.registry.command;

/// Interns decoded strings. Most of an instance's two dozen strings (attribute names, zone,
/// service, but not the URLs of its ports) are the same for all instances of a service. Without
/// sharing they take more than half of its memory.
///
/// The table has a fixed size, and a new string overwrites its slot. A flood of unique strings
/// therefore only reduces sharing. So does a race between threads.
public final class StringPool {
    private static final int SIZE = 4_096;

    /// The table outlives the instances, and no store counts it.
    private static final int MAX_CHARS = 256;

    private final String[] strings = new String[SIZE];

    public StringPool() {
        java.util.Arrays.fill(strings, "");
    }

    /// Returns an equal string, which is the pooled object if there is one.
    public String intern(String text) {
        if (text.isEmpty()) {
            return "";
        }
        if (text.length() > MAX_CHARS) {
            return text;
        }
        int hash = text.hashCode();
        int index = (hash ^ hash >>> 15) & SIZE - 1;
        String pooled = strings[index];
        if (pooled.equals(text)) {
            return pooled;
        }
        strings[index] = text;
        return text;
    }
}
