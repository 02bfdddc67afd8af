package io.mainstay.kernel.tier;

import io.mainstay.platform.ObjectStore;

import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Holds postpone the deletion of a cluster's garbage while a backup or a restored cluster refers to it.
///
/// A hold is an empty object, so one listing reads all of them:
/// ```
/// CLUSTER/holds/HOLDER.SINCE.EXPIRY     the times are Unix milliseconds
/// ```
/// It protects the objects that became garbage at or after `SINCE`. Thread-safe; all calls block.
public record DeletionHolds(ObjectStore store, String cluster) {

    private static final Pattern NAME = Pattern.compile("(.+)\\.(\\d{1,18})\\.(\\d{1,18})");

    /// Places a hold, and releases the holder's earlier ones.
    public void place(String holder, long sinceMs, long expiryMs) throws IOException {
        String name = holder + "." + Math.max(0, sinceMs) + "." + expiryMs;
        store.put(prefix() + name, new byte[0]);
        releaseExcept(holder, name);
    }

    public void release(String holder) throws IOException {
        releaseExcept(holder, "");
    }

    private void releaseExcept(String holder, String kept) throws IOException {
        for (Matcher hold : list()) {
            if (hold.group(1).equals(holder) && !hold.group().equals(kept)) {
                store.delete(prefix() + hold.group());
            }
        }
    }

    /// Returns the time from which garbage is held, or `Long.MAX_VALUE`. Deletes expired holds.
    public long heldSinceMs(long nowMs) throws IOException {
        long sinceMs = Long.MAX_VALUE;
        for (Matcher hold : list()) {
            if (Long.parseLong(hold.group(3)) < nowMs) {
                store.delete(prefix() + hold.group());
            } else {
                sinceMs = Math.min(sinceMs, Long.parseLong(hold.group(2)));
            }
        }
        return sinceMs;
    }

    /// Returns the latest expiry of the holds that protect an object, or 0.
    ///
    /// @param garbageMs the time at which it became garbage
    long heldUntilMs(long garbageMs) throws IOException {
        return list().stream()
                .filter(hold -> Long.parseLong(hold.group(2)) <= garbageMs)
                .mapToLong(hold -> Long.parseLong(hold.group(3)))
                .max()
                .orElse(0);
    }

    private List<Matcher> list() throws IOException {
        return store.list(prefix()).stream()
                .map(key -> NAME.matcher(key.substring(prefix().length())))
                .filter(Matcher::matches)
                .toList();
    }

    private String prefix() {
        return cluster + "/holds/";
    }
}
