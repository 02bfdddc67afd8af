package io.mainstay.keyspace.api;

/// The setting `notify-keyspace-events` as a bit set, which is stored in snapshots.
///
/// The class `m` (key misses) is not supported, because reads do not go through the log.
public final class NotifyFlags {

    public static final int GENERIC = 1;
    public static final int STRING = 1 << 1;
    public static final int LIST = 1 << 2;
    public static final int SET = 1 << 3;
    public static final int HASH = 1 << 4;
    public static final int SORTED_SET = 1 << 5;
    public static final int EXPIRED = 1 << 6;
    public static final int EVICTED = 1 << 7;
    public static final int STREAM = 1 << 8;
    public static final int NEW = 1 << 10;
    public static final int KEYSPACE = 1 << 11;
    public static final int KEYEVENT = 1 << 12;

    /// The letter of each bit, lowest first.
    private static final String LETTERS = "g$lshzxetdnKE";

    /// The letters that `A` abbreviates.
    private static final String ALL = "g$lshzxetd";

    private NotifyFlags() {}

    /// Returns the flags, or -1 if a letter is not supported.
    public static int parse(String letters) {
        int flags = 0;
        for (int i = 0; i < letters.length(); i++) {
            int bit = LETTERS.indexOf(letters.charAt(i));
            if (bit < 0 && letters.charAt(i) != 'A') {
                return -1;
            }
            flags |= bit < 0 ? (1 << ALL.length()) - 1 : 1 << bit;
        }
        return flags;
    }

    public static String format(int flags) {
        StringBuilder letters = new StringBuilder();
        for (int bit = 0; bit < LETTERS.length(); bit++) {
            if ((flags & (1 << bit)) != 0) {
                letters.append(LETTERS.charAt(bit));
            }
        }
        return letters.toString().replace(ALL, "A");
    }
}
