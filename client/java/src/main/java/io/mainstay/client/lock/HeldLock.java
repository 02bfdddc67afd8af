package io.mainstay.client.lock;

/// A lock, or permits of it, until it is closed or lost.
public final class HeldLock implements AutoCloseable {

    private final LockSession session;
    private final String name;
    private final String holder;
    private final long token;

    HeldLock(LockSession session, String name, String holder, long token) {
        this.session = session;
        this.name = name;
        this.holder = holder;
        this.token = token;
    }

    /// Grows with each time that the lock is given to somebody. A process that stood still may believe that it has a lock which others have: so whatever the lock guards
    /// remembers the highest token that it saw and refuses lower ones.
    public long token() {
        return token;
    }

    /// False when the node was silent for so long that others may have the lock.
    public boolean isHeld() {
        return !session.isLost();
    }

    /// Runs once when the lock is lost, on the thread that keeps the session; at once if it is lost already.
    public void onLost(Runnable callback) {
        session.onLost(callback);
    }

    /// Gives it back; the next in line has it then.
    @Override
    public void close() {
        session.release(name, holder);
    }

    @Override
    public String toString() {
        return "lock " + name + " with token " + token;
    }
}
