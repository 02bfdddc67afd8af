package io.mainstay.coordination.state;

import io.mainstay.coordination.api.SessionView;

import org.jspecify.annotations.Nullable;

import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/// The sessions of a [CoordinationMachine] as readers see them. The apply thread changes them, and any
/// thread may read.
final class PublishedSessions {
    private final Map<Long, SessionView> views = new ConcurrentHashMap<>();
    private final Map<Long, byte[]> passwords = new ConcurrentHashMap<>();
    private final TreeSet<Long> changed = new TreeSet<>();

    void onChanged(long id) {
        changed.add(id);
    }

    /// Forgets the unpublished sessions without reporting them as ended: log replay creates them again.
    void onRestored(Collection<Long> restored) {
        changed.clear();
        changed.addAll(views.keySet());
        changed.addAll(restored);
    }

    /// Publishes the changes, and returns the ids of the sessions that have ended.
    List<Long> publish(Map<Long, SessionState> sessions) {
        List<Long> ended = new ArrayList<>();
        for (long id : changed) {
            SessionState session = sessions.get(id);
            if (session == null) {
                views.remove(id);
                passwords.remove(id);
                ended.add(id);
            } else {
                passwords.put(id, session.password);
                views.put(
                        id,
                        new SessionView(
                                id, session.timeoutMs, session.generation, session.namespace));
            }
        }
        changed.clear();
        return ended;
    }

    boolean isValid(long id, byte[] password) {
        byte[] expected = passwords.get(id);
        return expected != null && MessageDigest.isEqual(expected, password);
    }

    Collection<SessionView> all() {
        return views.values();
    }

    @Nullable SessionView find(long id) {
        return views.get(id);
    }
}
